// SPDX-License-Identifier: MIT

// Package b20e2b3 has the actors of the worlds that commit b20e2b3 stored. It uses durable messages,
// reminders, events, charts, rollouts, the gate and state synchronization.
package b20e2b3

import (
	"context"
	"embed"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/bots.go

//go:embed charts
var chartFiles embed.FS

// Retention applies to events and dead letters. The queue stores it with its streams, and
// the default values would expire the stored world within a month.
const Retention = 100 * 365 * 24 * time.Hour

// The node's address is stored in the Raft log. It exists only on an in-memory network.
const nodeAddr = "127.0.0.1:1"

// Types returns the document types of the program.
func Types() []*orm.Type {
	return slices.Concat([]*orm.Type{orm.Document[Account]("account")}, rollout.Documents())
}

// Config configures a World.
type Config struct {
	Dir    string // contains the Raft directory and the queue directory
	Store  orm.Store
	Logger *slog.Logger
}

// World is the only voter of a cluster, with its database, queue and gate.
type World struct {
	Node   *troupe.Node
	DB     *orm.DB
	Queue  *mq.Queue
	Charts *flow.Charts
	Quests *rollout.Set // versions of the charts
	Prices *rollout.Set // versions of prices.txt; Version.Value is the file's text
	Keys   *gate.Keys
	Gate   *gate.Gate
}

// New assembles a world. The caller starts its Node.
func New(ctx context.Context, cfg Config) (_ *World, err error) {
	w := &World{Keys: gate.NewKeys()}
	if w.DB, err = orm.Open(ctx, cfg.Store, orm.Config{Types: Types(), Logger: cfg.Logger}); err != nil {
		return nil, err
	}
	if err := w.join(cfg); err != nil {
		if w.Queue != nil {
			err = errors.Join(err, w.Queue.Stop(ctx))
		}
		return nil, errors.Join(err, w.DB.Close(ctx))
	}
	return w, nil
}

func (w *World) join(cfg Config) error {
	files, err := fs.Sub(chartFiles, "charts")
	if err != nil {
		return err
	}
	if w.Charts, err = flow.Open(flow.Config{Palettes: []flow.Palette{ChartPalette()}, Files: files, Logger: cfg.Logger}); err != nil {
		return err
	}
	network := memory.New(1)
	if w.Node, err = troupe.New(troupe.Config{Name: "n1", Logger: cfg.Logger, Cluster: &troupe.ClusterConfig{
		Name: "world", Listen: nodeAddr, Advertise: nodeAddr, Dev: true, Voter: true, DataDir: filepath.Join(cfg.Dir, "raft"),
		Ballast: -1, LowDisk: -1, Bootstrap: []troupe.Server{{Name: "n1", Addr: nodeAddr}},
		Transport: func(c transport.Config) transport.Config { return network.Config(nodeAddr, c) },
	}}); err != nil {
		return err
	}
	troupe.Provide(w.Node, w.DB)
	troupe.Provide(w.Node, w.Charts)
	if err := w.Node.Register(troupe.Virtual[Player]("player"), troupe.Virtual[Zone]("zone")); err != nil {
		return err
	}
	w.Queue, err = mq.Join(w.Node, mq.Config{KeepDead: Retention, KeepEvents: Retention})
	if err != nil {
		return err
	}
	gates, err := gate.Join(w.Node)
	if err != nil {
		return err
	}
	if w.Gate, err = gates.NewGate(gate.Config{Keys: w.Keys, Logger: cfg.Logger}); err != nil {
		return err
	}
	if w.Prices, err = rollout.Join(w.Node, "prices", rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) {
		return string(files["prices.txt"]), nil
	})); err != nil {
		return err
	}
	w.Quests, err = w.Charts.Join(w.Node)
	return err
}

// OnPurchase handles the Purchase events of a consumer group.
func (w *World) OnPurchase(group string, handle func(Purchase)) error {
	return mq.Work(w.Queue, group, "purchase", func(_ context.Context, p Purchase) error {
		handle(p)
		return nil
	})
}

// Sell sends a gift from outside any actor. The order number is the deduplication id.
func (w *World) Sell(ctx context.Context, order string, to int64, g Gift) error {
	return PlayerOf(w.Node, to).With(w.Queue.As(ctx, "shop", order)).DurableReceive(g)
}

// Close shuts the world down gracefully.
func (w *World) Close(ctx context.Context) error {
	return errors.Join(w.Gate.Stop(ctx), w.Node.Stop(ctx), w.Queue.Stop(ctx), w.DB.Close(ctx))
}
