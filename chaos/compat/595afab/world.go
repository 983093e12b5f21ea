// SPDX-License-Identifier: MIT

// Package game is a user program written against the API of commit 595afab. It uses package
// server, tables, transactions, durable messages and the gateway's stored token key.
//
// The package is frozen. That includes the output of that commit's generator
// ("troupe gen -go bots/bots.go") and the world that it stored (testdata/v3). Every later
// version must build the program and open the world; see CONTRIBUTING.md.
package game

import (
	"context"
	"embed"
	"io/fs"
	"log/slog"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:embed tables
var tableFiles embed.FS

// retention keeps the stored queue from expiring.
const retention = 100 * 365 * 24 * time.Hour

// The node's address is stored in the Raft log. It exists only on an in-memory network.
const (
	nodeAddr = "127.0.0.1:1"
	nodePort = 1
)

// ItemID is the key of an Item.
type ItemID int32

// Item is a row of the table Items.
type Item struct {
	ID       ItemID `table:"key"`
	Name     string `table:"client"`
	Price    int64  `table:"client,min=1"`
	Cooldown time.Duration
}

// Tables is the schema of the game tables.
type Tables struct {
	Items table.Of[ItemID, Item]
}

// Config configures Assembly.
type Config struct {
	Dir       string // contains the Raft directory and the queue directory
	Store     orm.Store
	QueuePort int // free loopback port for the embedded NATS server
	Logger    *slog.Logger
	Accept    Policy // optional
}

// Assembly returns the only voter of a cluster. The query parameter "name" logs a player in.
func Assembly(cfg Config) (server.Config, error) {
	files, err := fs.Sub(tableFiles, "tables")
	network := memory.New(1)
	return server.Config{
		Name: "world", HTTP: "127.0.0.1:0", DataDir: cfg.Dir, Store: cfg.Store,
		Node: troupe.Config{Name: "n1", Logger: cfg.Logger, Cluster: &troupe.ClusterConfig{
			Name: "world", Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(cfg.Dir, "raft"),
			Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
			Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
		}},
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Guild]("guild", troupe.StepsLast())},
		Documents: []*orm.Type{orm.Document[Account]("account"), orm.Document[Vault]("vault")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{Authenticate: func(_ context.Context, r *http.Request) (gate.Identity, error) {
				return gate.Identity{Player: troupe.Name("player", r.URL.Query().Get("name"))}, nil
			}}),
			mq.Part(mq.Config{ClientPort: cfg.QueuePort - nodePort, MaxBytes: 16 << 20, KeepDead: retention, KeepEvents: retention, Tries: 1000}),
			table.Part[Tables](files),
			{Name: "policy", Setup: func(_ context.Context, s *server.Server) error {
				if cfg.Accept != nil {
					troupe.Provide(s.Node(), cfg.Accept)
				}
				return nil
			}},
		},
	}, err
}

// Types returns the document types of the program and its parts.
func Types() ([]*orm.Type, error) {
	cfg, err := Assembly(Config{})
	types := slices.Clone(cfg.Documents)
	for _, p := range cfg.Parts {
		types = append(types, p.Documents...)
	}
	return orm.Distinct(types), err
}
