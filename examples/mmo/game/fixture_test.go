// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/troupetest"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world is one node with the game and a database file that outlives it.
type world struct {
	t    *testing.T
	path string
	node *troupe.Node
	db   *orm.DB
	gone bool
	down atomic.Bool // the database refuses to write

	queue *troupetest.Queue
	cut   atomic.Bool // the queue takes no letters

	maxDocBytes int
	attack      atomic.Int32 // of the player whom a zone heard of last
}

// heardZone is a zone that tells the test of its visitors.
type heardZone struct{ Zone }

func (z *heardZone) Enter(ctx context.Context, v Visitor) error {
	if attack, ok := troupe.Service[*atomic.Int32](z); ok {
		attack.Store(v.Attack)
	}
	return z.Zone.Enter(ctx, v)
}

// store is a database that can be down.
type store struct {
	orm.TokenSwapper
	down *atomic.Bool
}

func (s *store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.down.Load() {
		return nil, errors.New("the database is down")
	}
	return s.TokenSwapper.Save(ctx, groups)
}

func newWorld(t *testing.T) *world { return newSmallWorld(t, 0) }

// newSmallWorld is newWorld with documents of at most maxDocBytes; 0 for the default.
func newSmallWorld(t *testing.T, maxDocBytes int) *world {
	w := &world{t: t, path: filepath.Join(t.TempDir(), "test.db"), maxDocBytes: maxDocBytes, queue: troupetest.NewQueue(t)}
	w.queue.Before = func(troupe.Ref, []troupe.Letter) error {
		if w.cut.Load() {
			return errors.New("the queue is away")
		}
		return nil
	}
	w.start()
	t.Cleanup(w.stop)
	return w
}

func (w *world) start() {
	node, err := troupe.New(troupe.Config{})
	require.NoError(w.t, err)
	_, err = gate.Join(node)
	require.NoError(w.t, err)
	file, err := bolt.Open(w.path, bolt.Options{})
	require.NoError(w.t, err)
	w.db, err = orm.Open(w.t.Context(), &store{file, &w.down}, orm.Config{Types: Documents(), MaxDocBytes: w.maxDocBytes})
	require.NoError(w.t, err)
	tables, err := content.Open("")
	require.NoError(w.t, err)
	charts, err := Charts(tables)
	require.NoError(w.t, err)
	ids, err := node.NewIDSource(w.t.Context(), "ids", troupe.SnowflakeConfig{Worker: 1})
	require.NoError(w.t, err)
	troupe.Provide(node, w.db)
	w.queue.Join(node)
	troupe.Provide(node, tables)
	troupe.Provide(node, charts)
	troupe.Provide(node, ids)
	troupe.Provide(node, &w.attack)
	kinds := Kinds()
	kinds[1] = troupe.Virtual[heardZone](KindZone, troupe.IdleAfter(-1))
	require.NoError(w.t, node.Register(kinds...))
	require.NoError(w.t, node.Start(w.t.Context()))
	w.node, w.gone = node, false
}

// stop ends the node in order.
func (w *world) stop() {
	if w.gone {
		return
	}
	w.gone = true
	require.NoError(w.t, w.node.Stop(context.Background()))
	require.NoError(w.t, w.db.Close(context.Background()))
}

// crash ends the node so that nothing is written any more: what is in the
// database afterwards is what was there when crash was called.
func (w *world) crash() {
	w.gone = true
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	_ = w.db.Close(ended)  // writes that wait are given up: that is the point
	_ = w.node.Stop(ended) // what actors want to flush has nowhere to go
}

// hero makes a character.
func (w *world) hero(name string) int64 {
	id, err := ReserveName(w.t.Context(), w.node, name, "secret of "+name)
	require.NoError(w.t, err)
	require.NoError(w.t, PlayerOf(w.node, id).Born(w.t.Context(), name))
	return id
}

func (w *world) sheet(id int64) Self {
	self, err := PlayerOf(w.node, id).Sheet(w.t.Context())
	require.NoError(w.t, err)
	return self
}

func count(bag []Stack, item int32) int32 {
	for _, s := range bag {
		if s.Item == item {
			return s.Count
		}
	}
	return 0
}

// How long tests wait for what happens on another actor's turn. It bounds
// failures only.
const (
	patience = 30 * time.Second
	poll     = 5 * time.Millisecond
)
