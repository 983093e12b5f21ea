// SPDX-License-Identifier: MIT

// The deployments of the model of restores.

package mq

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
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

// clusterGame is three voters in real time, which share one embedded store. A restore keeps their Raft logs.
type clusterGame struct {
	*world
	voters  []troupe.Server
	logs    string
	members []*member
}

func newClusterGame(w *world) *clusterGame {
	g := &clusterGame{world: w, logs: w.t.TempDir()}
	for i, port := range freePorts(w.t, 3) {
		g.voters = append(g.voters, troupe.Server{Name: fmt.Sprint("n", i+1), Addr: proctest.Addr(port)})
	}
	w.t.Cleanup(g.crash)
	return g
}

// borrowedStore stays open for the other nodes.
type borrowedStore struct{ *bolt.Store }

func (borrowedStore) Close() error { return nil }

func (g *clusterGame) setUp() (refusal error) {
	for _, v := range g.voters {
		cluster := &troupe.ClusterConfig{
			Name: "test", Dev: true, TTL: 3 * time.Second, Listen: v.Addr, LowDisk: -1, Ballast: -1,
			Voter: true, DataDir: filepath.Join(g.logs, v.Name), Bootstrap: g.voters,
		}
		queue := g.cfg
		queue.DataDir = filepath.Join(g.cfg.DataDir, v.Name)
		g.members = append(g.members, g.newPurseNode(borrowedStore{g.store.(*bolt.Store)}, troupe.Config{Name: v.Name, Cluster: cluster, CallTimeout: time.Minute}, queue))
	}
	g.node, g.db, g.queue = g.members[0].node, g.members[0].db, g.members[0].queue
	for _, m := range g.members {
		refusal = errors.Join(refusal, m.queue.checkNotEmpty(g.t.Context(), true))
	}
	return refusal
}

func (g *clusterGame) start() {
	ctx, cancel := context.WithTimeout(g.t.Context(), 2*time.Minute)
	defer cancel()
	g.onAll(func(m *member) { assert.NoError(g.t, errors.Join(m.node.Start(ctx), m.queue.Wait(ctx))) })
	require.False(g.t, g.t.Failed())
}

func (g *clusterGame) stop() {
	g.end(func(m *member) { m.stop(g.t) })
}

func (g *clusterGame) crash() { g.end((*member).crash) }

func (g *clusterGame) end(how func(*member)) {
	if g.members == nil {
		return
	}
	g.onAll(how)
	g.members, g.node = nil, nil
	require.NoError(g.t, g.store.Close())
}

func (g *clusterGame) onAll(f func(*member)) {
	var running sync.WaitGroup
	for _, m := range g.members {
		running.Go(func() { f(m) })
	}
	running.Wait()
}
