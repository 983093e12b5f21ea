// SPDX-License-Identifier: MIT

// Package game has the actors of the worlds that commit af935beb stored. It is the game of that commit's
// "troupe new -arena", with a longer grace time, a family of boards, and a room without a tick.
package game

import (
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

const (
	// Weekly has the coins of ranked matches.
	Weekly = weekly
	// Levels has a board for each level. The first three ranks of a season get 60, 30 and 20 gold.
	Levels leaderboard.Family = "level"

	// retention keeps the stored seasons from expiring.
	retention = 999 * 7 * 24 * time.Hour
	// nodeAddr is stored in the Raft log. It exists only on an in-memory network.
	nodeAddr = "127.0.0.1:1"
)

// Standalone returns a standalone node. The caller provides *Controls before the start.
func Standalone(dir string, store orm.Store) server.Config {
	return server.Config{
		Name: "mygame", HTTP: "127.0.0.1:0", DataDir: dir, Store: store,
		Kinds:     append(Kinds(), troupe.Virtual[Puzzle]("puzzle")),
		Documents: append(Documents(), orm.Document[PuzzleData]("puzzle", orm.ShortLived())),
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
			Rooms(), Matchmaker(), allBoards(),
			console.Part(console.Config{}),
		},
	}
}

// Voter is Standalone for the only voter of a cluster.
func Voter(dir string, store orm.Store) server.Config {
	network := memory.New(1)
	c := Standalone(dir, store)
	c.Node.Name = "n1"
	c.Node.Cluster = &troupe.ClusterConfig{
		Name: c.Name, Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(dir, "raft"),
		Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
		Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
	}
	return c
}

func allBoards() server.Part {
	return leaderboard.Part(leaderboard.Config{
		Boards:   map[leaderboard.Board]leaderboard.Rules{weekly: {Scoring: leaderboard.Sum, Reset: "0 0 * * MON", Keep: retention}},
		Families: map[leaderboard.Family]leaderboard.Rules{Levels: {Scoring: leaderboard.Sum, Keep: retention, Reward: reward, Winners: 3}},
	})
}

func reward(from troupe.Caller, _ leaderboard.Season, winner leaderboard.Entry) troupe.Step {
	return PlayerAt(from, winner.Player).StepAddGold(60 / winner.Rank)
}
