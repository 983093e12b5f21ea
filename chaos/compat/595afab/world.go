// SPDX-License-Identifier: MIT

// Package game has the actors of the worlds that commit 595afab stored. It uses package server, tables,
// transactions, durable messages and the gateway's stored token key.
package game

import (
	"context"
	"embed"
	"io/fs"
	"log/slog"
	"net/http"
	"path/filepath"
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

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/bots.go

//go:embed tables
var tableFiles embed.FS

// retention keeps the stored queue from expiring.
const retention = 100 * 365 * 24 * time.Hour

// The node's address is stored in the Raft log. It exists only on an in-memory network.
const nodeAddr = "127.0.0.1:1"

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
	Dir    string // contains the Raft directory and the queue directory
	Store  orm.Store
	Logger *slog.Logger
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
			mq.Part(mq.Config{KeepDead: retention, KeepEvents: retention, Tries: 1000}),
			table.Part[Tables](files),
		},
	}, err
}
