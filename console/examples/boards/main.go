// SPDX-License-Identifier: MIT

// Boards serves the console with filled leaderboards, for web/test/leaderboards.mjs.
package main

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

const (
	yearly leaderboard.Board  = "yearly"
	guilds leaderboard.Family = "guild"
)

// Player owns the entries.
type Player struct{ troupe.Actor }

// Play is the handler that a kind needs.
func (*Player) Play(context.Context) error { return nil }

func main() {
	server.Main(server.Config{
		Dev:   true,
		Kinds: []troupe.Kind{troupe.Virtual[Player]("player")},
		Parts: []server.Part{
			console.Part(console.Config{}),
			leaderboard.Part(leaderboard.Config{
				Boards:   map[leaderboard.Board]leaderboard.Rules{yearly: {Reset: "@yearly"}},
				Families: map[leaderboard.Family]leaderboard.Rules{guilds: {}},
			}),
			{Name: "scores", After: []string{"leaderboard"}, Start: submitScores},
		},
	})
}

func submitScores(ctx context.Context, s *server.Server) error {
	for id := int64(1); id <= 60; id++ {
		score := leaderboard.Score{Player: troupe.ID("player", id), ID: "match", Value: 1000 - id, Label: fmt.Sprint("Racer ", id)}
		if id == 1 {
			score.Value, score.Label = 1<<53+1, "<b>Speedy</b>"
		}
		for _, board := range []leaderboard.Board{yearly, guilds.Board(fmt.Sprintf("<i>a/b&c %02d", id))} {
			_, err := board.Submit(ctx, s.Node(), score)
			if err != nil {
				return err
			}
		}
	}
	return nil
}
