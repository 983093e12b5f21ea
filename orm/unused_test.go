// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// withDonorCluster runs a test on a standalone node and in a cluster, each with and without deferred fences.
func withDonorCluster(t *testing.T, test func(t *testing.T, w *donorCluster)) {
	for _, nodes := range []int{1, 3} {
		for _, defersFences := range []bool{false, true} {
			t.Run(fmt.Sprintf("%d nodes, FenceLater %t", nodes, defersFences), func(t *testing.T) {
				if nodes > 1 {
					testlevel.Landing(t, "minutes of a cluster's virtual time")
				}
				synctest.Test(t, func(t *testing.T) { test(t, startDonorCluster(t, nodes, defersFences)) })
			})
		}
	}
}

type donorCluster struct {
	donors
	log         lockedLog
	deadLetters atomic.Int64 // of one-way messages
}

func startDonorCluster(t *testing.T, nodes int, defersFences bool) *donorCluster {
	w := &donorCluster{t: t, store: ormtest.NewMemory()}
	var store orm.Store = w.store
	if defersFences {
		store = w.store.Late()
	}
	c := troupetest.Start(t, troupetest.Config{
		Nodes: nodes, Store: store, Logger: slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelWarn})),
		Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[donor]("donor", troupe.IdleAfter(10*time.Second))},
				Documents: []*orm.Type{orm.Document[donorData]("donor")},
			}
		},
		Setup: func(_ int, n *troupe.Node) {
			troupe.Provide(n, noStartingGold{})
			troupe.Provide(n, &w.script)
			queue, _ := server.Shared[*troupetest.Queue](server.Of(n))
			queue.Join(n)
		},
		Node: func(_ int, cfg *troupe.Config) {
			cfg.DeadLetter = func(troupe.DeadLetter) { w.deadLetters.Add(1) }
		},
	})
	w.node, w.db, w.queue = c.Node(0), c.Server(0).DB(), c.Queue()
	return w
}

func (w *donors) create(id int64) {
	require.NoError(w.t, w.run(id, func(ctx context.Context, d *donor) error {
		d.doc.Data.Gold = startingGold
		return d.doc.Save(ctx)
	}))
}

func (w *donors) rows() []string { return slices.Sorted(maps.Keys(w.store.RowTokens("donor"))) }

func TestUnknownActorLeavesNoRow(t *testing.T) {
	withDonorCluster(t, func(t *testing.T, w *donorCluster) {
		w.create(1)
		w.create(2)
		require.NoError(t, w.run(2, func(ctx context.Context, d *donor) error { return d.doc.Delete(ctx) }))
		step := func(id, gold int64) troupe.Step {
			return troupe.StepOf(donorOf(w.node, id), donorBook, donation{Gold: gold})
		}

		w.activate(10)
		_, err := troupe.Invoke(t.Context(), donorOf(w.node, 11), donorRefund, donation{})
		require.ErrorIs(t, err, troupe.ErrNoActor)
		require.NoError(t, troupe.Post(donorOf(w.node, 12), donorRefund, donation{}))
		require.NoError(t, troupe.Atomically(t.Context(), w.node, step(1, 0), step(13, 0)))
		require.Error(t, troupe.Atomically(t.Context(), w.node, step(14, 5), step(15, -5), step(16, 5)))
		require.NoError(t, errors.Join(w.give(1, 17, donorRefund, ""), w.give(1, 18, donorGift, ""), w.give(1, 2, donorGift, "")))
		w.activate(19) // active when its messages arrive
		require.NoError(t, w.give(1, 19, donorGift, ""))
		require.NoError(t, w.run(20, func(ctx context.Context, d *donor) error { return d.doc.Delete(ctx) }))
		require.ErrorContains(t, w.run(refusedDonor, nil), errRefusedDonor.Error())

		time.Sleep(3 * time.Minute)
		require.Equal(t, []string{"donor/1", "donor/2"}, w.rows(), "only a deleted document keeps its row (O6)")
		require.Equal(t, map[int64]int64{1: startingGold - 1}, w.stored())
	})
}

func TestActorIsCreatedWhileItsUnusedRowIsRemoved(t *testing.T) {
	withDonorCluster(t, func(t *testing.T, w *donorCluster) {
		for id := range int64(5) {
			require.NoError(t, troupe.Post(donorOf(w.node, id), donorRefund, donation{}))
			w.create(id)
		}
		time.Sleep(time.Minute)
		require.Len(t, w.stored(), 5)
		require.NotContains(t, w.log.String(), "fenced")
	})
}

// slowPurge is a store whose Purge takes a while, and which counts the requests of loads.
type slowPurge struct {
	orm.FenceLater
	memory   *ormtest.Memory
	delay    time.Duration
	failures atomic.Int64 // of the next calls of Purge
	requests atomic.Int64
}

func newSlowPurge(delay time.Duration) *slowPurge {
	s := &slowPurge{memory: ormtest.NewMemory(), delay: delay}
	s.FenceLater = s.memory.Late()
	s.memory.OnLoad = func(context.Context, string) error {
		s.requests.Add(1)
		return nil
	}
	return s
}

func (s *slowPurge) EmptyRows(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, string, error) {
	return s.memory.EmptyRows(ctx, t, after, limit)
}

func (s *slowPurge) Purge(ctx context.Context, t *orm.Table, rows []orm.Row) error {
	s.requests.Add(1)
	time.Sleep(s.delay)
	if s.failures.Add(-1) >= 0 {
		return errors.New("connection lost")
	}
	return s.memory.Purge(ctx, t, rows)
}

func (s *slowPurge) open(t *testing.T) *orm.DB {
	return openDB(t, s, orm.Config{Logger: slog.New(slog.DiscardHandler)})
}

func (h *hero) saveNote(note string) (err error) {
	h.run(func() {
		h.doc.Data.Notes = append(h.doc.Data.Notes, note)
		err = h.doc.Save(context.Background())
	})
	return err
}

func TestStaleOwnerCannotWriteAfterTheRemovalOfItsRow(t *testing.T) {
	for _, generation := range []uint64{0, 1} {
		for _, fenceFirst := range []bool{false, true} {
			for _, isCreatedAgain := range []bool{false, true} {
				synctest.Test(t, func(t *testing.T) {
					store := newSlowPurge(0)
					load := func(epoch uint64) *hero { // in a new process
						db := openDB(t, store, orm.Config{FenceFirst: fenceFirst, Logger: slog.New(slog.DiscardHandler)})
						defer time.Sleep(time.Second)
						return newHero(t, db, 1, generation, epoch)
					}
					stale, visitor := load(1), load(2)
					visitor.run(visitor.end)
					time.Sleep(time.Second)
					require.Empty(t, store.memory.RowTokens("player"))
					if isCreatedAgain {
						require.NoError(t, load(3).saveNote("new"))
					}
					require.ErrorIs(t, stale.saveNote("stale"), orm.ErrFenced)
					require.NotContains(t, fmt.Sprint(store.memory.Documents("player")), "stale")
				})
			}
		}
	}
}

func TestLateRemovalSparesTheNextOwner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newSlowPurge(time.Second)
		first := newHero(t, store.open(t), 1, 1, 1)
		first.run(first.end)
		next := &windowOwner{hero: &hero{owner: newOwner(1, 1, 2)}, idle: true}
		next.doc.Use(store.open(t))
		next.run(func() { require.NoError(t, next.doc.Load(t.Context(), next)) })
		time.Sleep(2 * time.Second)
		require.NoError(t, next.saveNote("new"))
	})
}

func TestRemovalIsRepeatedAndPrecedesClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newSlowPurge(time.Second)
		store.failures.Store(2)
		db := store.open(t)
		first, last := newHero(t, db, 1, 1, 1), newHero(t, db, 2, 1, 1)
		first.run(first.end)
		time.Sleep(time.Minute)
		last.run(last.end)
		require.NoError(t, db.Close(t.Context()))
		require.Empty(t, store.memory.RowTokens("player"))
	})
}

func TestStoredActorKeepsItsEmptyRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newSlowPurge(0)
		db := store.open(t)
		for epoch := range uint64(2) {
			store.requests.Store(0)
			h := newHero(t, db, 1, 1, epoch+1)
			require.NoError(t, h.saveNote("stored"))
			h.run(h.end)
			time.Sleep(time.Second)
		}
		require.Len(t, store.memory.RowTokens(itemsType.Table().Name), 1)
		require.EqualValues(t, 2, store.requests.Load(), "one read for each document, and no removal")
	})
}

func TestUnsavedDocumentWithHistoryKeepsItsRow(t *testing.T) {
	type ledger struct {
		Gold int64 `orm:"history"`
	}
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		db := openDB(t, store, orm.Config{Types: []*orm.Type{orm.Document[ledger]("ledger")}})
		for id, gold := range []int64{0, 5} {
			var doc orm.Doc[ledger]
			doc.Use(db)
			o := newOwner(int64(id), 1, 1)
			o.run(func() {
				require.NoError(t, doc.Load(t.Context(), o))
				doc.Data.Gold = gold
				require.NoError(t, doc.Delete(t.Context()))
				o.att[0].(interface{ InstanceEnded() }).InstanceEnded()
			})
		}
		time.Sleep(time.Second)
		require.Len(t, store.RowTokens("ledger"), 1, "the token orders the entries of the second owner")
	})
}
