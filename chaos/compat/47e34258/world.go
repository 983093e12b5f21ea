// SPDX-License-Identifier: MIT

// Package game has the actors of the worlds that commit 47e34258 stored. It uses accounts, history, jobs
// and a queue with partitions.
package game

import (
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/bots.go

// retention keeps the stored queue and the grace period from expiring.
const retention = 100 * 365 * 24 * time.Hour

// The node's address is stored in the Raft log. It exists only on an in-memory network.
const nodeAddr = "127.0.0.1:1"

// Config configures Assembly.
type Config struct {
	Dir    string // contains the Raft directory and the queue directory
	Store  orm.Store
	Logger *slog.Logger
}

// Assembly returns the only voter of a cluster. The provider "platform" takes a ticket for the user's ID.
func Assembly(cfg Config) server.Config {
	network := memory.New(1)
	return server.Config{
		Name: "world", HTTP: "127.0.0.1:0", DataDir: cfg.Dir, Store: cfg.Store,
		Node: troupe.Config{Name: "n1", Logger: cfg.Logger, Cluster: &troupe.ClusterConfig{
			Name: "world", Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(cfg.Dir, "raft"),
			Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
			Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
		}},
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[Profile]("profile"), orm.Document[Mailbox]("mailbox")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{Grace: retention, Tickets: map[string]account.TicketFunc{
				"platform": func(_ context.Context, ticket string) (string, error) { return ticket, nil },
			}}),
			mq.Part(mq.Config{KeepDead: retention, KeepEvents: retention, Tries: 1000}),
			history.Part(history.Config{Keep: history.Forever}),
			jobs.Part(jobs.Config{}),
		},
	}
}
