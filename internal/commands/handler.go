// SPDX-License-Identifier: MIT

package commands

import "context"

// Call is an operator's request to run a command on this server.
type Call struct {
	// Args has as many arguments as the command takes.
	Args      []string
	User, Why string
}

// Handler implements a command of Online on a server.
type Handler struct {
	Name string
	Run  func(context.Context, Call) (outcome string, err error)
}

// Server is a *server.Server.
type Server interface{ Share(v any) }

// Handle implements a command of Online, such as "charts apply". The server checks the permission
// Operate, and audits the action and the outcome that run returns.
func Handle(s Server, name string, run func(context.Context, Call) (outcome string, err error)) {
	s.Share(Handler{name, run})
}
