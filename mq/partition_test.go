// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
)

// broadcast sends a text to several ledgers in one turn.
func (w *world) broadcast(keys []string, text string) {
	w.t.Helper()
	w.do("a", func(_ context.Context, l *ledger) (err error) {
		for _, key := range keys {
			err = errors.Join(err, l.post(key, 0, entry{Text: text}))
		}
		return err
	})
}

func TestRaiseUnderLoadKeepsOrder(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		keys, texts := numbered("r", 8), numbered("", 30)
		for _, key := range keys[:4] {
			w.faults.Store(key, failing)
		}
		w.faults.Store(keys[4], taking(300*time.Millisecond))
		w.faults.Store("save "+logTable, taking(70*time.Millisecond))
		w.start()
		var raises sync.WaitGroup
		for i, count := range []int{2, 8, 8, 32} {
			raises.Go(func() {
				time.Sleep(time.Duration(1+(i+1)/2) * time.Second)
				assert.NoError(t, w.queue().RaisePartitions(t.Context(), count))
			})
		}
		for _, text := range texts {
			w.broadcast(keys, text)
			time.Sleep(200 * time.Millisecond)
		}
		raises.Wait()
		time.Sleep(10 * time.Second)
		o := overviewOf(t, w.server())
		require.Equal(t, []int{32, 4 * len(texts), 4}, []int{o.Partitions, o.Waiting, o.InTrouble})

		w.faults.Clear()
		time.Sleep(30 * time.Second)
		for _, key := range keys {
			w.wantAfter(0, key, texts...)
		}
		wantEmptyTables(t, w.store)
	})
}

func TestFailingReceiversAreCountedOnceAfterARaise(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.faults.Store("text 1", failing)
		w.start().broadcast(numbered("r", 10), "1")
		time.Sleep(time.Minute)
		w.raise(4)
		time.Sleep(time.Second)
		require.Equal(t, 10, overviewOf(t, w.server()).InTrouble)
	})
}

func TestRaiseCompletesAfterACrash(t *testing.T) {
	for commits := range int64(5) {
		t.Run(fmt.Sprint(commits), func(t *testing.T) {
			inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
				keys := numbered("r", 16)
				w.faults.Store("text 1", failing)
				w.faults.Store("carried a", failing)
				w.start().broadcast(keys, "1")
				time.Sleep(moment)
				saved := w.count("saved "+logTable, nil)
				w.faults.Store("save "+logTable, func() error {
					if saved.Load() > commits {
						return errBug
					}
					return nil
				})
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				require.ErrorIs(t, w.queue().RaisePartitions(ctx, 16), mq.ErrNotReady)
				w.crash()
				w.faults.Clear()
				w.start().broadcast(keys, "2")
				time.Sleep(10 * time.Second)
				for _, key := range keys {
					w.wantAfter(0, key, "1", "2")
				}
				o := overviewOf(t, w.server())
				require.Equal(t, mq.Overview{Status: mq.Status{Reader: o.Reader}, Ready: true, Partitions: 16}, o)
			})
		})
	}
}

func TestInvalidRaiseIsRefused(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.start().raise(4)
		for _, count := range []int{-1, 0, 1, 2, 6, 64} {
			require.ErrorIs(t, w.queue().RaisePartitions(t.Context(), count), mq.ErrConfig, count)
		}
		w.raise(4)
	})
}

func TestPartitionsSpreadOverTheNodes(t *testing.T) {
	testlevel.Landing(t, "a cluster of 12 nodes")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		c, keys := w.startCluster(3), numbered("r", 40)
		w.raise(8)
		require.Len(t, queueNodes(c), 3)
		w.broadcast(keys, "1")
		for range 9 {
			c.Add()
		}
		time.Sleep(40 * time.Second)
		require.GreaterOrEqual(t, len(queueNodes(c)), 7, "the first partition is a singleton, which can share its node")

		w.broadcast(keys, "2")
		for _, node := range queueNodes(c) {
			if node >= 3 && node%2 == 0 {
				c.Crash(node)
			}
		}
		time.Sleep(10 * time.Second)
		w.broadcast(keys, "3")
		time.Sleep(10 * time.Second)
		for _, key := range keys {
			w.wantAfter(0, key, "1", "2", "3")
		}
		require.True(t, overviewOf(t, w.server()).Ready)
	})
}
