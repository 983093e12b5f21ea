// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
)

func TestAsStoresAMessageOnceWithinKeep(t *testing.T) {
	inWorld(t, mq.Config{Keep: 2 * time.Minute}, func(t *testing.T, w *world) {
		w.start()
		w.faults.Store("save "+logTable, taking(time.Second))
		var senders sync.WaitGroup
		for i := range 20 {
			senders.Go(func() {
				time.Sleep(time.Duration(i) * 100 * time.Millisecond)
				assert.NoError(t, w.sendAs("order", "b", "1"))
			})
		}
		senders.Wait()
		require.NoError(t, w.sendAs("order", "b", "2"))
		w.faults.Clear()
		time.Sleep(100 * time.Second)
		w.crash()
		w.start().raise(4)
		require.NoError(t, w.sendAs("order", "b", "1"))
		w.wantAfter(2*time.Minute, "b", "1", "2")
		wantEmptyTables(t, w.store)

		require.NoError(t, w.sendAs("order", "b", "1"))
		w.wantAfter(moment, "b", "1", "2", "1")
	})
}

func TestAsCanBeRepeatedAfterAnError(t *testing.T) {
	for _, fault := range []string{"save " + logTable, "saved " + logTable, "find " + itemsTable} {
		t.Run(fault, func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				require.NoError(t, w.start().queue().Wait(t.Context()))
				w.faults.Store(fault, failing)
				ctx := w.queue().As(t.Context(), "shop", "order")
				for range 2 {
					require.ErrorIs(t, w.sendWith(ctx, "b", entry{Text: "1"}), mq.ErrNotReady)
				}
				w.faults.Clear()
				require.NoError(t, w.sendWith(ctx, "b", entry{Text: "1"}))
				w.wantAfter(time.Minute, "b", "1")
			})
		})
	}
}

func TestAsOnSeveralNodesDuringADeploy(t *testing.T) {
	testlevel.Landing(t, "a cluster")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		c, ids := w.startCluster(3), numbered("", 30)
		victim := queueNodes(c)[0]
		var senders sync.WaitGroup
		for _, node := range []int{(victim + 1) % 3, (victim + 2) % 3} {
			s := c.Server(node)
			senders.Go(func() {
				for _, id := range ids {
					to := troupe.HandleOf(s.Node(), troupe.Name(w.kind, "b")).With(queueOf(s).As(t.Context(), "shop", id))
					assert.NoError(t, troupe.PostDurable(to, record, time.Time{}, entry{Text: id}))
					time.Sleep(100 * time.Millisecond)
				}
			})
		}
		time.Sleep(time.Second)
		c.Stop(victim)
		senders.Wait()
		w.wantAfter(5*time.Second, "b", ids...)
	})
}

func TestAsTakesAnyRoleAndID(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		long := strings.Repeat(".", 5000)
		ids := []string{long + "1", long + "2", "\xff", "\xfe", "a\x00\r\n b", "*", strings.Repeat("é", 300)}
		w.start()
		for range 2 {
			for _, id := range ids {
				require.NoError(t, w.sendAs(id, "b", ""))
				require.NoError(t, w.sendWith(w.queue().As(t.Context(), id, "1"), "b", entry{}))
			}
		}
		time.Sleep(moment)
		require.Len(t, w.got("b"), 2*len(ids))
		require.Empty(t, w.log.String())
	})
}

func TestAsRefusesInvalidMessages(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		ctx := w.start().queue().As(t.Context(), "shop", "order")
		require.ErrorIs(t, w.sendAs("", "b", "1"), mq.ErrConfig)
		require.ErrorIs(t, w.sendWith(w.queue().As(t.Context(), "", "1"), "b", entry{}), mq.ErrConfig)
		require.ErrorIs(t, w.sendWith(ctx, strings.Repeat("b", 300), entry{}), troupe.ErrBadArguments)
		require.ErrorIs(t, w.sendWith(ctx, "b", entry{Padding: make([]byte, 1<<20)}), troupe.ErrBadArguments)
		to := troupe.HandleOf(w.server().Node(), troupe.Name(w.kind, "b")).With(ctx)
		require.ErrorIs(t, troupe.PostDurable(to, record, time.Now().Add(time.Hour), entry{}), troupe.ErrNoOutbox)

		largest := entry{Text: "largest", Padding: make([]byte, 1<<20-100)}
		require.NoError(t, w.sendWith(ctx, "b", largest))
		err := w.sendWith(ctx, "b", largest)
		require.ErrorIs(t, err, troupe.ErrBadArguments)
		require.ErrorContains(t, err, "give each an id of its own")
		w.wantAfter(moment, "b", "largest")
		require.Empty(t, w.dead())
	})
}

func TestMissingQueueOrDatabaseIsNamed(t *testing.T) {
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	require.NoError(t, node.Register(troupe.Virtual[ledger]("ledger")))
	withoutDatabase, err := mq.Join(node, mq.Config{})
	require.NoError(t, err)
	defer func() {
		require.NoError(t, node.Stop(t.Context()))
		require.NoError(t, withoutDatabase.Stop(t.Context()))
	}()
	for cause, q := range map[string]*mq.Queue{"mq.Part": nil, "no database": withoutDatabase} {
		to := troupe.HandleOf(node, troupe.Name("ledger", "b")).With(q.As(t.Context(), "shop", "order"))
		err := troupe.PostDurable(to, record, time.Time{}, entry{})
		require.ErrorIs(t, err, mq.ErrConfig)
		require.ErrorContains(t, err, cause)
	}
	require.ErrorContains(t, mq.Work(nil, "audit", "loot", func(context.Context, int) error { return nil }), "mq.Part")
}
