// SPDX-License-Identifier: MIT

// The deployments of the model of restores.

package mq

import (
	"log/slog"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// deployment runs the game on the world's store and files.
type deployment interface {
	// setUp sets the world's node, database and queue. It returns the refusal of Part, if there is one.
	setUp() error
	start()
	stop()
	crash()
}

// standaloneGame runs in virtual time.
type standaloneGame struct {
	*world
	// asCluster keeps the queue out of the database, so the node repairs its files as a cluster does.
	asCluster bool
}

func (g standaloneGame) setUp() error {
	store := g.store
	if g.asCluster {
		store = withoutCopy{store}
	}
	m := g.newPurseNode(store, troupe.Config{}, g.cfg)
	g.node, g.db, g.queue = m.node, m.db, m.queue
	return g.queue.checkNotEmpty(g.t.Context(), g.asCluster)
}

func (g standaloneGame) start() {
	require.NoError(g.t, g.node.Start(g.t.Context()))
	g.stream()
}

// newPurseNode returns a node that has not started.
func (w *world) newPurseNode(store orm.Store, node troupe.Config, queue Config) *member {
	node.Logger = slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	var m member
	var err error
	m.db, err = orm.Open(w.t.Context(), store, orm.Config{Types: append(Documents(), orm.Document[purseData](purseKind)), Logger: node.Logger})
	require.NoError(w.t, err)
	m.node, err = troupe.New(node)
	require.NoError(w.t, err)
	troupe.Provide(m.node, m.db)
	troupe.Provide(m.node, w)
	require.NoError(w.t, m.node.Register(troupe.Virtual[purse](purseKind, troupe.IdleAfter(time.Minute))))
	m.queue, err = Join(m.node, queue)
	require.NoError(w.t, err)
	return &m
}
