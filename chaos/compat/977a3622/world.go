// SPDX-License-Identifier: MIT

// Package game is a user program written against the API of commit 977a3622. It runs as a standalone
// node or as a cluster. It uses accounts with confirmed addresses, the console with its audit log, a
// renamed field with history, durable messages and reminders.
//
// The package is frozen. That includes the output of that commit's generator
// ("troupe gen -go bots/bots.go") and the worlds that it stored (testdata/v5 and testdata/standalone/v5).
// Every later version must build the program and open the worlds; see CONTRIBUTING.md.
package game

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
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

// retention keeps the stored messages and dead letters from expiring.
const retention = 100 * 365 * 24 * time.Hour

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
	// SendConfirm is account.Config.SendConfirm.
	SendConfirm func(ctx context.Context, a account.Account, token string) error
}

// Standalone returns a standalone node. The caller sets its database and its directory with flags.
func Standalone(cfg Config) server.Config { return assemble(cfg, mq.Config{}) }

// Voter returns the only voter of a cluster. dir contains the Raft directory and the queue directory.
// queuePort is a free loopback port for the embedded NATS server.
func Voter(cfg Config, dir string, store orm.Store, queuePort int) server.Config {
	network := memory.New(1)
	c := assemble(cfg, mq.Config{ClientPort: queuePort - nodePort, MaxBytes: 16 << 20})
	c.HTTP, c.DataDir, c.Store, c.Node.Name = "127.0.0.1:0", dir, store, "n1"
	c.Node.Cluster = &troupe.ClusterConfig{
		Name: c.Name, Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(dir, "raft"),
		Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
		Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
	}
	return c
}

func assemble(cfg Config, queue mq.Config) server.Config {
	queue.Tries, queue.KeepDead, queue.GiveUp = cfg.Tries, retention, retention
	return server.Config{
		Name:      "world",
		Node:      troupe.Config{Logger: cfg.Logger},
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[Profile]("profile")},
		Parts: []server.Part{
			postgres.Part(postgres.Options{}),
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{SendConfirm: cfg.SendConfirm}),
			console.Part(console.Config{}),
			history.Part(history.Config{Keep: history.Forever}),
			mq.Part(queue),
		},
	}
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
