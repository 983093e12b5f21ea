// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

// cutStore is one node's way to a database that it may lose. One that is readOnly
// still reads.
type cutStore struct {
	*ormtest.Memory
	down, readOnly atomic.Bool
}

var errCut = errors.New("no way to the database")

func (s *cutStore) cannotWrite() bool { return s.down.Load() || s.readOnly.Load() }

func (s *cutStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if s.cannotWrite() {
		return orm.Row{}, errCut
	}
	return s.Memory.LoadFence(ctx, t, key, first)
}

func (s *cutStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.cannotWrite() {
		return nil, errCut
	}
	return s.Memory.Save(ctx, groups)
}

func (s *cutStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if s.down.Load() {
		return nil, errCut
	}
	return s.Memory.Find(ctx, t, q)
}

// cutLater is a cutStore whose loads do not wait for their fences.
type cutLater struct {
	*cutStore
	later orm.FenceLater
}

func (s cutLater) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if s.down.Load() {
		return orm.Row{}, errCut
	}
	return s.later.Read(ctx, t, key)
}

func (s cutLater) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	if s.cannotWrite() {
		return nil, errCut
	}
	return s.later.Install(ctx, fences)
}

// At returns the node of the keeper.
func (k *keeper) At(context.Context) (string, error) { return k.Node().Name(), nil }

// purse is a keeper with one document: it loads nothing that would hurry its fence.
type purse struct {
	troupe.Actor
	doc orm.Doc[player]
}

func (p *purse) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }
func (p *purse) At(context.Context) (string, error)   { return p.Node().Name(), nil }

func (p *purse) Earn(_ context.Context, gold int64) error {
	p.doc.Data.Gold += gold
	return nil
}

// cutLimit is how long a node that cannot save keeps its actors.
const cutLimit = 10 * time.Second

// cutCluster is three nodes, each with a way of its own to one database.
type cutCluster struct {
	*troupetest.Cluster
	t      *testing.T
	memory *ormtest.Memory
	stores []*cutStore
}

func inCutCluster(t *testing.T, kind troupe.Kind, open func(*cutStore) orm.Store, test func(c *cutCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cutCluster{t: t, memory: ormtest.NewMemory()}
		var dbs []*orm.DB
		for range 3 {
			s := &cutStore{Memory: c.memory}
			db, err := orm.Open(t.Context(), open(s), orm.Config{Types: []*orm.Type{playerType, itemsType}})
			if err != nil {
				t.Fatal(err)
			}
			c.stores, dbs = append(c.stores, s), append(dbs, db)
		}
		t.Cleanup(func() {
			for _, db := range dbs {
				_ = db.Close(context.Background())
			}
		})
		c.Cluster = troupetest.Start(t, troupetest.Config{
			Kinds: func(int) []troupe.Kind { return []troupe.Kind{kind} },
			Node:  func(_ int, cfg *troupe.Config) { cfg.Cluster.UnsavedLimit = cutLimit },
			Setup: func(i int, n *troupe.Node) { troupe.Provide(n, dbs[i]) },
		})
		test(c)
	})
}

// call calls a player from the first node.
func (c *cutCluster) call(ref troupe.Ref, method string, reply any, args ...any) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), 4*time.Second)
	defer cancel()
	return c.Node(0).Call(ctx, ref, method, reply, args...)
}

func (c *cutCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// rich returns a player on the last node who has saved 100 gold, and the key.
func (c *cutCluster) rich() (ref troupe.Ref, key string) {
	c.t.Helper()
	for id, at := int64(1), ""; at != c.Name(2); id++ {
		ref = troupe.ID("player", id)
		c.must(c.call(ref, "At", &at))
	}
	c.must(c.call(ref, "Earn", nil, int64(100)))
	time.Sleep(3 * time.Second)
	key, err := orm.Key(ref)
	c.must(err)
	wantDoc(c.t, c.memory, "player", key, goldDoc(100))
	return ref, key
}

// TestCutFromDatabase: a node that lost its way to the database, and nothing else,
// acknowledges nothing after a moment, and its actors go on elsewhere with what was
// saved. What it still tries to write when the way is back is refused (I2, I6, I7).
func TestCutFromDatabase(t *testing.T) {
	inCutCluster(t, troupe.Virtual[keeper]("player"), func(s *cutStore) orm.Store { return s }, func(c *cutCluster) {
		ref, key := c.rich()
		var gold int64
		c.stores[2].down.Store(true)
		c.must(c.call(ref, "Earn", &gold, int64(1))) // acknowledged, and will be lost
		time.Sleep(5 * time.Second)
		if err := c.call(ref, "Earn", &gold, int64(1)); err == nil {
			t.Error("I7: acknowledged long after the last save")
		}
		time.Sleep(cutLimit)
		var at string
		c.must(c.call(ref, "At", &at))
		if at == c.Name(2) {
			t.Errorf("still on %s, which cannot save", at)
		}
		c.must(c.call(ref, "Buy", &gold, int32(7), int64(30)))
		if gold != 70 {
			t.Errorf("gold: got %d, want 70: what was saved, and nothing else", gold)
		}
		for _, m := range c.Node(0).Members() {
			if hosts := strings.Contains(strings.Join(m.Kinds, " "), "player"); hosts != (m.Name != c.Name(2)) {
				t.Errorf("%s hosts players: %v", m.Name, hosts)
			}
		}

		c.stores[2].down.Store(false)
		time.Sleep(20 * time.Second)
		wantDoc(t, c.memory, "player", key, goldDoc(70)) // the write of before was refused
		c.must(c.call(ref, "Earn", &gold, int64(0)))
		time.Sleep(10 * time.Second) // it is active, and moves to where the hash wants it
		c.must(c.call(ref, "At", &at))
		if at != c.Name(2) {
			t.Errorf("on %s, want it back on %s", at, c.Name(2))
		}
		c.must(c.call(ref, "Earn", &gold, int64(1)))
		if gold != 71 {
			t.Errorf("gold: got %d, want 71", gold)
		}
	})
}

// TestCutFromDatabaseRead: the same where loads do not wait for their fences, and the next
// owner has written nothing: it knows that the last one has not left in order.
func TestCutFromDatabaseRead(t *testing.T) {
	later := func(s *cutStore) orm.Store { return cutLater{cutStore: s, later: s.Late()} }
	inCutCluster(t, troupe.Virtual[purse]("player"), later, func(c *cutCluster) {
		ref, key := c.rich()
		c.stores[2].down.Store(true)
		c.must(c.call(ref, "Earn", nil, int64(1))) // will be lost
		time.Sleep(5*time.Second + cutLimit)
		var at string
		c.must(c.call(ref, "At", &at))
		if at == c.Name(2) {
			t.Errorf("still on %s, which cannot save", at)
		}
		time.Sleep(time.Second) // within FenceDelay, a retry of the old owner may win (docs/contributing/design/fencing.md)
		c.stores[2].down.Store(false)
		time.Sleep(20 * time.Second)
		wantDoc(t, c.memory, "player", key, goldDoc(100))
	})
}

// TestReadOnlyDatabase: while no node can write, actors stay where they are, with what
// they have in memory, though the database still reads.
func TestReadOnlyDatabase(t *testing.T) {
	later := func(s *cutStore) orm.Store { return cutLater{cutStore: s, later: s.Late()} }
	inCutCluster(t, troupe.Virtual[purse]("player"), later, func(c *cutCluster) {
		ref, key := c.rich()
		for _, s := range c.stores {
			s.readOnly.Store(true)
		}
		c.must(c.call(ref, "Earn", nil, int64(1)))
		time.Sleep(5*time.Second + 2*cutLimit)
		var at string
		if c.call(ref, "At", &at) == nil {
			t.Errorf("went on at %s with what was saved last", at)
		}
		for _, s := range c.stores {
			s.readOnly.Store(false)
		}
		time.Sleep(10 * time.Second)
		wantDoc(t, c.memory, "player", key, goldDoc(101))
		if n := len(c.memory.Documents("player")); n != 1 {
			t.Errorf("%d documents, want 1", n)
		}
	})
}
