// SPDX-License-Identifier: MIT

// Package game has the actors of the worlds that commit 977a3622 stored. It runs as a standalone node or
// as a cluster. It uses accounts with confirmed addresses, the console with its audit log, a renamed field
// with history, durable messages and reminders.
package game

import (
	"log/slog"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/bots.go

// retention keeps the stored messages and dead letters from expiring.
const retention = 100 * 365 * 24 * time.Hour

// The voter's address is stored in the Raft log. It exists only on an in-memory network.
const nodeAddr = "127.0.0.1:1"

// Standalone returns a standalone node. The caller sets its database and its directory with flags.
func Standalone(logger *slog.Logger) server.Config { return assemble(logger) }

// Voter returns the only voter of a cluster. dir contains the Raft directory and the queue directory.
func Voter(logger *slog.Logger, dir string, store orm.Store) server.Config {
	network := memory.New(1)
	c := assemble(logger)
	c.HTTP, c.DataDir, c.Store, c.Node.Name = "127.0.0.1:0", dir, store, "n1"
	c.Node.Cluster = &troupe.ClusterConfig{
		Name: c.Name, Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(dir, "raft"),
		Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
		Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
	}
	return c
}

func assemble(logger *slog.Logger) server.Config {
	return server.Config{
		Name:      "world",
		Node:      troupe.Config{Logger: logger},
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[Profile]("profile")},
		Parts: []server.Part{
			postgres.Part(postgres.Options{}),
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
			console.Part(console.Config{}),
			history.Part(history.Config{Keep: history.Forever}),
			mq.Part(mq.Config{KeepDead: retention, GiveUp: retention}),
		},
	}
}
