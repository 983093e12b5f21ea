// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world is one node with the game and a database file that outlives it.
type world struct {
	t      *testing.T
	path   string
	server *server.Server
	node   *troupe.Node
	db     *orm.DB
	gone   bool
	down   atomic.Bool // the database refuses to write

	queue *troupetest.Queue
	cut   atomic.Bool // the queue takes no letters

	maxDocBytes int
}

// store is a database that can be down.
type store struct {
	orm.Store
	down *atomic.Bool
}

func (s *store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.down.Load() {
		return nil, errors.New("the database is down")
	}
	return s.Store.Save(ctx, groups)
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
	file, err := bolt.Open(w.path, bolt.Options{})
	require.NoError(w.t, err)
	tables, err := content.Open("")
	require.NoError(w.t, err)
	charts, err := Charts(tables)
	require.NoError(w.t, err)
	w.server, err = server.New(w.t.Context(), server.Config{
		Kinds: Kinds(), Documents: Documents(), Parts: []server.Part{room.Part(room.Config{PublicRooms: true})},
		Store: &store{file, &w.down}, DB: orm.Config{MaxDocBytes: w.maxDocBytes}, DataDir: filepath.Dir(w.path), Offline: true,
		Node: troupe.Config{Logger: slog.New(slog.DiscardHandler)},
	})
	require.NoError(w.t, err)
	w.node, w.db, w.gone = w.server.Node(), w.server.DB(), false
	_, err = gate.Join(w.node)
	require.NoError(w.t, err)
	ids, err := w.node.NewIDSource(w.t.Context(), "ids", troupe.SnowflakeConfig{Worker: 1})
	require.NoError(w.t, err)
	w.queue.Join(w.node)
	troupe.Provide(w.node, tables)
	troupe.Provide(w.node, charts)
	troupe.Provide(w.node, ids)
	require.NoError(w.t, w.server.Start(w.t.Context()))
}

// stop ends the node in order.
func (w *world) stop() {
	if w.gone {
		return
	}
	w.gone = true
	require.NoError(w.t, w.server.Stop(context.Background()))
}

// crash ends the node so that nothing is written any more: what is in the
// database afterwards is what was there when crash was called.
func (w *world) crash() {
	w.gone = true
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	_ = w.db.Close(ended)    // writes that wait are given up: that is the point
	_ = w.server.Stop(ended) // what actors want to flush has nowhere to go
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
