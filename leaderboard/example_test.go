// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

// Weekly adds up the points of a week.
const Weekly leaderboard.Board = "weekly"

func Example() {
	ctx := context.Background()
	s, stop := startExample(ctx, server.Config{Parts: []server.Part{
		leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{
			Weekly: {Scoring: leaderboard.Sum, Reset: "0 0 * * MON"},
		}}),
	}})
	defer stop()
	node := s.Node() // in a handler, pass the actor instead

	ann, bob, eve := troupe.ID("player", 1), troupe.ID("player", 2), troupe.ID("player", 3)
	for _, score := range []leaderboard.Score{
		{Player: ann, ID: "match-1", Value: 20, Label: "Ann"},
		{Player: bob, ID: "match-1", Value: 30, Label: "Bob"},
		{Player: eve, ID: "match-2", Value: 5, Label: "Eve"},
		{Player: ann, ID: "match-2", Value: 10},
		{Player: ann, ID: "match-2", Value: 10}, // a retry counts once
	} {
		_, err := Weekly.Submit(ctx, node, score)
		panicOn(err)
	}

	top, err := Weekly.Top(ctx, node, 2)
	panicOn(err)
	for _, e := range top.Entries {
		fmt.Println(e.Rank, e.Label, e.Score) // Bob has reached 30 first
	}
	around, err := Weekly.Rank(ctx, node, eve, 1)
	panicOn(err)
	fmt.Println("Eve is", around.Own.Rank, "of", around.Total, "behind", around.Entries[0].Label)
	// Output:
	// 1 Bob 30
	// 2 Ann 30
	// Eve is 3 of 3 behind Ann
}

// startExample starts a server in a temporary directory. A game calls server.Main instead.
func startExample(ctx context.Context, cfg server.Config) (s *server.Server, stop func()) {
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	cfg.DataDir = dir
	cfg.HTTP, cfg.AdminHTTP = "off", "off"
	s, err = server.New(ctx, cfg)
	panicOn(err)
	panicOn(s.Start(ctx))
	return s, func() { panicOn(errors.Join(s.Stop(ctx), os.RemoveAll(dir))) }
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
