// SPDX-License-Identifier: MIT

// Package room has the actors of the worlds that commit 3cb83bd7 stored. It is the game of that commit's
// examples/room, with a board with seasons, and the queue.
package room

import (
	"log/slog"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

// Retention keeps the stored messages and dead letters from expiring.
const Retention = 100 * 365 * 24 * time.Hour

// League is the board with seasons.
const League leaderboard.Board = "league"

// The voter's address is stored in the Raft log. It exists only on an in-memory network.
const nodeAddr = "127.0.0.1:1"

// Config configures Standalone and Voter.
type Config struct {
	Logger *slog.Logger
	// League has the rules of the board League.
	League leaderboard.Rules
}

// Standalone returns a standalone node. The caller sets its database and its directory.
func Standalone(cfg Config) server.Config { return assemble(cfg) }

// Voter returns the only voter of a cluster. dir contains the Raft directory and the queue directory.
func Voter(cfg Config, dir string, store orm.Store) server.Config {
	network := memory.New(1)
	c := assemble(cfg)
	c.DataDir, c.Store, c.Node.Name = dir, store, "n1"
	c.Node.Cluster = &troupe.ClusterConfig{
		Name: c.Name, Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(dir, "raft"),
		Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
		Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
	}
	return c
}

func assemble(cfg Config) server.Config {
	boards := map[leaderboard.Board]leaderboard.Rules{allTime: {Scoring: leaderboard.Sum}, League: cfg.League}
	return server.Config{
		Name: "room", HTTP: "127.0.0.1:0", PlainText: true,
		Node:      troupe.Config{Name: "room", Logger: cfg.Logger},
		Kinds:     append(kinds(), troupe.Virtual[Inbox]("inbox")),
		Documents: append(documents(), orm.Document[InboxData]("inbox")),
		Parts: []server.Part{
			matchmaker(), leaderboard.Part(leaderboard.Config{Boards: boards}),
			gate.Part(gate.PartConfig{Authenticate: authenticate}),
			postgres.Part(postgres.Options{}), mq.Part(mq.Config{KeepDead: Retention, GiveUp: Retention}),
		},
	}
}

// BestColour returns the best move of the player whose turn it is.
func (d *RoomData) BestColour() int32 { return int32(d.Board.best(int(d.Turn), len(d.Seats))) }
