// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

const day = 24 * time.Hour

var shortLivedType = orm.Document[player]("player", orm.ShortLived())

// purgeCounter counts the requests of the purge, and can fail them.
type purgeCounter struct {
	*ormtest.Memory
	finds, listings atomic.Int64
	// failAt is the number of the listing that fails.
	failAt atomic.Int64
}

func (s *purgeCounter) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	s.finds.Add(1)
	return s.Memory.Find(ctx, t, q)
}

func (s *purgeCounter) EmptyRows(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, string, error) {
	if s.listings.Add(1) == s.failAt.Load() {
		return nil, "", errors.New("connection lost")
	}
	return s.Memory.EmptyRows(ctx, t, after, limit)
}

// purgingNode is a DB that runs the purge.
type purgingNode struct {
	db    *orm.DB
	clock *clustertime.Clock
	stop  func()
}

func startPurge(t *testing.T, store orm.Store) purgingNode {
	db := openDB(t, store, orm.Config{
		Types: []*orm.Type{shortLivedType, itemsType}, FlushEvery: time.Hour, MaxUnsavedAge: -1, Logger: slog.New(slog.DiscardHandler),
	})
	require.True(t, private.Of(db).Purges())
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	node := purgingNode{db: db, clock: clustertime.New(nil), stop: func() { cancel(); running.Wait() }}
	running.Go(func() { private.Of(db).RunPurge(ctx, node.clock) })
	t.Cleanup(node.stop)
	return node
}

// addEmptyRows creates rows as the loads of any version do.
func addEmptyRows(t *testing.T, store orm.Store, typ *orm.Type, n int) {
	for i := range n {
		_, err := store.LoadFence(t.Context(), typ.Table(), fmt.Sprint("old/", i), orm.FirstToken(orm.Fence{}, 1))
		require.NoError(t, err)
	}
}

func TestPurgeRemovesOnlyEmptyRowsOfShortLivedTypes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &purgeCounter{Memory: ormtest.NewMemory()}
		node := startPurge(t, store)
		addEmptyRows(t, store, shortLivedType, 1200)
		addEmptyRows(t, store, itemsType, 3)
		_, err := store.LoadFence(t.Context(), shortLivedType.Table(), "troupe:generation", orm.Token{Generation: 2})
		require.NoError(t, err)
		h := newHero(t, node.db, 1, 0, 0)
		h.run(func() { h.doc.Data.Gold = 5 })
		require.NoError(t, h.deactivate(t.Context()))

		time.Sleep(day)
		require.Len(t, store.RowTokens("player"), 1202)
		time.Sleep(10 * time.Minute)
		require.Len(t, store.RowTokens("player"), 2)
		require.Contains(t, store.RowTokens("player"), "troupe:generation")
		require.Len(t, store.Documents("player"), 1)
		require.Len(t, store.RowTokens("items"), 4)
		require.Len(t, store.RowTokens("troupe_purge"), 1, "the pages are removed")

		before := store.finds.Load() + store.listings.Load()
		time.Sleep(day)
		require.EqualValues(t, 3, store.finds.Load()+store.listings.Load()-before, "the reads of a day at rest")
	})
}

func TestActiveOwnerKeepsItsEmptyRow(t *testing.T) {
	for _, generation := range []uint64{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			memory := ormtest.NewMemory()
			node := startPurge(t, memory.Late())
			deleted, unsaved := newHero(t, node.db, 1, generation, 1), newHero(t, node.db, 2, generation, 1)
			deleted.run(func() { require.NoError(t, deleted.doc.Delete(t.Context())) })
			time.Sleep(4 * day)
			require.Empty(t, memory.Documents("player"))
			for _, h := range []*hero{deleted, unsaved} {
				h.run(func() {
					require.False(t, h.doc.Exists())
					h.doc.Data.Gold = 7
					require.NoError(t, h.doc.Save(t.Context()))
				})
			}
			require.Len(t, memory.Documents("player"), 2)
		})
	}
}

func TestStandaloneLoadsOfEmptyRowsShareTheirFences(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rows = 100
		store := newLaterStore()
		db := openDB(t, store, orm.Config{Types: []*orm.Type{shortLivedType}})
		addEmptyRows(t, store, shortLivedType, rows)
		store.onInstall = func() { time.Sleep(40 * time.Millisecond) }
		before := store.loads.Load() + store.installs.Load()

		var loads sync.WaitGroup
		for i := range rows {
			h, key := &hero{owner: newOwner(int64(i+1), 0, 0)}, fmt.Sprint("old/", i)
			h.doc.Use(db)
			loads.Go(func() {
				h.run(func() {
					assert.NoError(t, h.doc.LoadKey(t.Context(), h, key))
					assert.Equal(t, h.doc.Token(), store.memory.RowTokens("player")[key], "the load waits for its fence")
				})
			})
		}
		loads.Wait()
		require.LessOrEqual(t, store.loads.Load()+store.installs.Load()-before, int32(2), "transactions")
	})
}

func TestEmptyRowLoadsAfterItsSharedFenceIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newLaterStore()
		store.locked = "old/0"
		db := openDB(t, store, orm.Config{Types: []*orm.Type{shortLivedType}})
		addEmptyRows(t, store, shortLivedType, 1)
		h := &hero{owner: newOwner(1, 0, 0)}
		h.doc.Use(db)
		h.run(func() {
			require.NoError(t, h.doc.LoadKey(t.Context(), h, store.locked))
			h.doc.Data.Gold = 7
			require.NoError(t, h.doc.Save(t.Context()))
		})
		require.Len(t, store.memory.Documents("player"), 1)
	})
}

func TestPurgeContinuesAfterFailuresOnSeveralNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &purgeCounter{Memory: ormtest.NewMemory()}
		store.failAt.Store(2)
		nodes := []purgingNode{startPurge(t, store), startPurge(t, store), startPurge(t, store)}
		addEmptyRows(t, store, shortLivedType, 1200)
		time.Sleep(2 * time.Hour)
		require.EqualValues(t, 4, store.listings.Load(), "three pages and one failure")
		for _, node := range nodes {
			node.stop()
		}
		startPurge(t, store)
		time.Sleep(22 * time.Hour)
		require.EqualValues(t, 4, store.listings.Load(), "a start repeats no listing")
		require.Len(t, store.RowTokens("player"), 1200)
		time.Sleep(3 * time.Hour)
		require.Empty(t, store.RowTokens("player"))
	})
}

func TestPurgeFollowsTheReferenceTime(t *testing.T) {
	// jump sets the clock ahead, and leaves the reference.
	jump := func(clock *clustertime.Clock, d time.Duration) {
		clock.Skew(d)
		bounds, _ := clustertime.Compare([]time.Time{clock.Own()}, time.Now().UTC(), 0)
		clock.Update(bounds)
	}
	for name, right := range map[string]time.Duration{"during the listing": 0, "after the listing": time.Hour} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				memory := ormtest.NewMemory()
				node := startPurge(t, memory)
				addEmptyRows(t, memory, shortLivedType, 3)
				time.Sleep(right)
				jump(node.clock, 40*day)
				time.Sleep(time.Hour)
				jump(node.clock, 0)
				time.Sleep(20 * time.Hour)
				require.Len(t, memory.RowTokens("player"), 3)
				time.Sleep(5 * time.Hour)
				require.Empty(t, memory.RowTokens("player"))
			})
		})
	}
}

func TestTypeWithHistoryIsNeverShortLived(t *testing.T) {
	type purse struct {
		Gold int64 `orm:"history"`
	}
	_, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[purse]("purse", orm.ShortLived())}})
	require.ErrorIs(t, err, orm.ErrConfig)
}
