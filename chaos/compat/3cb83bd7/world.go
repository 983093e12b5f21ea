// SPDX-License-Identifier: MIT

// Package room is examples/room of commit 3cb83bd7, as a package that tests can import. world.go and
// inbox.go add what the example lacks: a choice of the database, a board with seasons, and the queue.
//
// The package is frozen. That includes the output of that commit's generator
// ("troupe gen -go bots/game.go") and the worlds that it stored (testdata/v6 and testdata/standalone/v6).
// Every later version must build the program and open the worlds; see CONTRIBUTING.md.
package room

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// Retention keeps the stored messages and dead letters from expiring.
const Retention = 100 * 365 * 24 * time.Hour

// League is the board with seasons.
const League leaderboard.Board = "league"

// The voter's address is stored in the Raft log. It exists only on an in-memory network.
const (
	nodeAddr = "127.0.0.1:1"
	nodePort = 1
)

// Config configures Standalone and Voter.
type Config struct {
	Logger *slog.Logger
	// Tries is mq.Config.Tries.
	Tries int
	// League has the rules of the board League.
	League leaderboard.Rules
	// BeginError, if set, is the result of matchmaking.Config.Begin for the matches that it selects.
	BeginError func(matchmaking.Match[Ticket]) error
}

// Standalone returns a standalone node. The caller sets its database and its directory.
func Standalone(cfg Config) server.Config { return extend(cfg, mq.Config{}) }

// Voter returns the only voter of a cluster. dir contains the Raft directory and the queue directory.
// queuePort is a free loopback port for the embedded NATS server.
func Voter(cfg Config, dir string, store orm.Store, queuePort int) server.Config {
	network := memory.New(1)
	c := extend(cfg, mq.Config{ClientPort: queuePort - nodePort, MaxBytes: 16 << 20})
	c.DataDir, c.Store, c.Node.Name = dir, store, "n1"
	c.Node.Cluster = &troupe.ClusterConfig{
		Name: c.Name, Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(dir, "raft"),
		Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
		Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
	}
	return c
}

// extend returns the example's server with the additions of this file.
func extend(cfg Config, queue mq.Config) server.Config {
	queue.Tries, queue.KeepDead, queue.GiveUp = cfg.Tries, Retention, Retention
	c := assembly("the secret of game masters")
	c.HTTP, c.Database, c.Node.Logger = "127.0.0.1:0", "", cfg.Logger
	c.Kinds = append(c.Kinds, troupe.Virtual[Inbox]("inbox"))
	c.Documents = append(c.Documents, orm.Document[InboxData]("inbox"))
	c.Parts = append(c.Parts, postgres.Part(postgres.Options{}), mq.Part(queue))
	replacePart(c.Parts, leaderboard.Part(leaderboard.Config{
		Boards: map[leaderboard.Board]leaderboard.Rules{allTime: {Scoring: leaderboard.Sum}, League: cfg.League},
	}))
	if cfg.BeginError != nil {
		replacePart(c.Parts, failingMatchmaker(cfg.BeginError))
	}
	return c
}

func replacePart(parts []server.Part, part server.Part) {
	parts[slices.IndexFunc(parts, func(p server.Part) bool { return p.Name == part.Name })] = part
}

func failingMatchmaker(beginError func(matchmaking.Match[Ticket]) error) server.Part {
	return matchmaking.Part(matchmaking.Config[Ticket]{
		Rule: matchmaking.ByRating[Ticket](nil, matchmaking.RatingRule{Size: maxSeats, MinSize: 1, FewerAfter: waitTime}),
		Begin: func(ctx context.Context, node *troupe.Node, match matchmaking.Match[Ticket]) error {
			if err := beginError(match); err != nil {
				return err
			}
			return openRoom(ctx, node, match)
		},
	})
}

// Types returns the document types of the program and its parts.
func Types() []*orm.Type {
	cfg := Standalone(Config{})
	types := slices.Clone(cfg.Documents)
	for _, p := range cfg.Parts {
		types = append(types, p.Documents...)
	}
	return orm.Distinct(types)
}

// BestColour returns the best move of the player whose turn it is.
func (d *RoomData) BestColour() int32 { return int32(d.Board.best(int(d.Turn), len(d.Seats))) }
