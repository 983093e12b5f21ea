// SPDX-License-Identifier: MIT

// Package game is the game of "troupe new -arena" at commit af935beb, with a longer grace time. world.go,
// controls.go and puzzle.go add a choice of the database, a family of boards, and a room without a tick.
//
// The package is frozen. That includes the output of that commit's generator
// ("troupe gen -go bots/game.go") and the worlds that it stored (testdata/v7 and testdata/standalone/v7).
// Every later version must build the program and open the worlds; see CONTRIBUTING.md.
package game

import (
	"path/filepath"
	"slices"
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
			account.Part(account.Config{
				Passwords:   account.StrongPasswords,
				SendConfirm: sendConfirm, SendReset: sendReset, SendNotice: sendNotice,
			}),
			account.MailPart(),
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

// Types returns the document types of the program and its parts.
func Types() []*orm.Type {
	cfg := Standalone("", nil)
	types := slices.Clone(cfg.Documents)
	for _, p := range cfg.Parts {
		types = append(types, p.Documents...)
	}
	return orm.Distinct(types)
}
