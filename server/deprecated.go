// SPDX-License-Identifier: MIT

package server

import (
	"context"

	"github.com/troupe-go/troupe/internal/commands"
)

// Command is an operator's request to run an action on this server.
//
// Deprecated: See [Server.HandleCommand].
type Command struct {
	// Args has as many arguments as the command takes.
	Args      []string
	User, Why string
}

// HandleCommand implements one of the operator's commands that belong to a part, such as "charts apply".
//
// Deprecated: It accepts only the library's commands. Add a game's actions with admin.Desk.Mount.
func (s *Server) HandleCommand(name string, run func(ctx context.Context, c Command) (outcome string, err error)) {
	commands.Handle(s, name, func(ctx context.Context, c commands.Call) (string, error) { return run(ctx, Command(c)) })
}
