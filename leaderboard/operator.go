// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"fmt"
	"strconv"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/server"
)

// addCommand implements the operator's command "leaderboard remove BOARD SEASON PLAYER".
//
//nolint:staticcheck // HandleCommand is deprecated for games, because it accepts only the library's commands
func addCommand(s *server.Server) {
	s.HandleCommand("leaderboard remove", func(ctx context.Context, c server.Command) (string, error) {
		number, err := strconv.ParseInt(c.Args[1], 10, 64)
		if err != nil {
			return "", fmt.Errorf("%w: the season must be a number, or 0 for the current season", ErrInvalid)
		}
		player, err := admin.ParseRef(c.Args[2])
		if err != nil {
			return "", err
		}
		board := Board(c.Args[0])
		removed, err := board.Season(number).Remove(ctx, s.Node(), player)
		if err != nil {
			return "", err
		}
		if !removed {
			return "", fmt.Errorf("nothing was removed: %v has no entry in this season of %s", player, board)
		}
		return fmt.Sprintf("Removed the entry of %v from %s.", player, board), nil
	})
}
