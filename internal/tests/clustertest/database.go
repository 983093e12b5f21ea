// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// Database is what one node reaches of a database. It is a Saver.
type Database struct {
	World *World

	mu    sync.Mutex
	since time.Time // of a cut
}

func (d *Database) Cut() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.since = time.Now()
}

func (d *Database) Heal() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.since = time.Time{}
}

func (d *Database) CannotSaveSince() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.since
}

var errNoDatabase = errors.New("no database")

func (d *Database) CheckSave(context.Context) error {
	if d.CannotSaveSince().IsZero() {
		return nil
	}
	return errNoDatabase
}

// saved is an actor that is kept in a database, when it is deactivated and by Save.
type saved struct {
	troupe.Actor
	db *Database
	n  int64

	once, cron int64
}

func (a *saved) OnActivate(ctx context.Context) error {
	a.db, _ = troupe.Service[*Database](a)
	if err := a.db.CheckSave(ctx); err != nil {
		return err
	}
	a.Attach(attached{a})
	a.db.World.Mu.Lock()
	defer a.db.World.Mu.Unlock()
	a.n = a.db.World.KV[a.Ref().String()]
	return nil
}

// attached saves an actor at its end.
type attached struct{ a *saved }

func (attached) TurnEnd() {}

func (x attached) Deactivate(ctx context.Context) error { return x.a.write(ctx) }

// Add counts, in memory.
func (a *saved) Add(context.Context) (int64, error) { a.n++; return a.n, nil }

// Save keeps the count, and says where.
func (a *saved) Save(ctx context.Context) (string, error) {
	if err := a.write(ctx); err != nil {
		return "", err
	}
	return a.Node().Name(), nil
}

// Linger keeps the actor busy.
func (a *saved) Linger(_ context.Context, millis int64) error {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	return nil
}

// Wait sets a timer for 3 s from now, and one for every second.
func (a *saved) Wait(context.Context) error {
	a.After(3*time.Second, func(context.Context) { a.once++ })
	_, err := a.Cron("* * * * * *", nil, func(context.Context) { a.cron++ })
	return err
}

// Panic has a function panic on the actor's turn after a while.
func (a *saved) Panic(_ context.Context, millis int64) error {
	time.AfterFunc(time.Duration(millis)*time.Millisecond, func() {
		_ = a.Do(func(context.Context) { panic("as asked") })
	})
	return nil
}

// Fired returns how often they have fired.
func (a *saved) Fired(context.Context) (once, cron int64, err error) { return a.once, a.cron, nil }

func (a *saved) write(ctx context.Context) error {
	if err := a.db.CheckSave(ctx); err != nil {
		return err
	}
	a.db.World.Mu.Lock()
	defer a.db.World.Mu.Unlock()
	a.db.World.KV[a.Ref().String()] = a.n
	return nil
}

const UnsavedLimit = 10 * time.Second

// SavedCluster runs a test with four nodes, each with a database, and ids of saved
// actors that live on the last node, each with one saved and one unsaved message.
func SavedCluster(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, dbs []*Database, refs []troupe.Ref)) {
	var mu sync.Mutex
	dbs := make([]*Database, 4)
	InCluster(t, troupetest.Config{
		Nodes: 4, Voters: IdleVoters(),
		Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[saved]("saved")} },
		Node:  func(_ int, cfg *troupe.Config) { cfg.Cluster.UnsavedLimit = UnsavedLimit },
		Setup: func(i int, n *troupe.Node) {
			mu.Lock()
			defer mu.Unlock()
			w, _ := troupe.Service[*World](n)
			dbs[i] = &Database{World: w}
			troupe.Provide(n, dbs[i])
		},
	}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		var refs []troupe.Ref
		for id := int64(1); len(refs) < 5; id++ {
			require.Less(t, id, int64(1000))
			ref := troupe.ID("saved", id)
			if add(t, c.Node(0), ref) != 1 {
				t.Fatal("not the first")
			}
			var at string
			require.NoError(t, c.Node(0).Call(bg, ref, "Save", &at))
			if at == c.Name(3) {
				require.EqualValues(t, 2, add(t, c.Node(0), ref))
				refs = append(refs, ref)
			}
		}
		test(t, c, dbs, refs)
	})
}

func add(t *testing.T, n *troupe.Node, ref troupe.Ref) (count int64) {
	t.Helper()
	require.NoError(t, n.Call(bg, ref, "Add", &count), "%v", ref)
	return count
}

// Answers reports whether an actor answers within a second.
func Answers(n *troupe.Node, ref troupe.Ref) bool {
	ctx, cancel := context.WithTimeout(bg, time.Second)
	defer cancel()
	var count int64
	return n.Call(ctx, ref, "Add", &count) == nil
}
