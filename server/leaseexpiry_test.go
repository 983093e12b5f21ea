// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type tallyData struct{ Count int64 }

// tally changes its document, and leaves the save to the flusher.
type tally struct {
	troupe.Actor
	doc orm.Doc[tallyData]
}

func (a *tally) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

// Add counts after a delay, and returns the epoch of the activation.
func (a *tally) Add(_ context.Context, delay time.Duration) (uint64, error) {
	time.Sleep(delay)
	a.doc.Data.Count++
	store, _ := troupe.Service[*tallyStore](a)
	store.added.Add(1)
	return a.Fence().Epoch, nil
}

// tallyStore is the database of a test. It also knows the total that the documents should have.
type tallyStore struct {
	*ormtest.Memory
	added     atomic.Int64
	saveDelay atomic.Int64 // a time.Duration
}

func (s *tallyStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	select {
	case <-time.After(time.Duration(s.saveDelay.Load())):
		return s.Memory.Save(ctx, groups)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *tallyStore) requireAllSaved(t *testing.T) {
	t.Helper()
	var total int64
	for _, document := range s.Documents("tally") {
		var count int64
		_, err := fmt.Sscanf(document, `{"Count":%d}`, &count)
		require.NoError(t, err, document)
		total += count
	}
	require.Positive(t, total)
	require.Equal(t, s.added.Load(), total)
}

const tallyTTL = troupe.DefaultTTL

// startTallies starts servers with tallies and a rollout keeper, whose OnDeactivate is optional.
func startTallies(t *testing.T, nodes, voters int, flushEvery time.Duration) (*troupetest.Cluster, *tallyStore) {
	store := &tallyStore{Memory: ormtest.NewMemory()}
	store.saveDelay.Store(int64(20 * time.Millisecond))
	c := troupetest.Start(t, troupetest.Config{
		Nodes: nodes, Voters: voters, TTL: tallyTTL, Store: store,
		Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[tally]("tally", troupe.PlaceBy(troupe.PlaceLocal))},
				Documents: append(rollout.Documents(), orm.Document[tallyData]("tally")),
				DB:        orm.Config{FlushEvery: flushEvery},
			}
		},
		Setup: func(_ int, n *troupe.Node) {
			troupe.Provide(n, store)
			_, err := rollout.Join(n, "rules")
			require.NoError(t, err)
		},
	})
	return c, store
}

func addToTally(n *troupe.Node, id int, delay time.Duration) (epoch uint64, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), tallyTTL)
	defer cancel()
	err = n.Call(ctx, troupe.ID("tally", int64(id)), "Add", &epoch, delay)
	return epoch, err
}

// keepAdding calls a tally through each node until the test ends.
func keepAdding(t *testing.T, c *troupetest.Cluster) {
	var callers sync.WaitGroup
	t.Cleanup(callers.Wait)
	for i := range c.Size() {
		n := c.Node(i)
		callers.Go(func() {
			for t.Context().Err() == nil {
				_, _ = addToTally(n, i, 0) // tallyStore counts the calls that were handled
				time.Sleep(70 * time.Millisecond)
			}
		})
	}
}

// TestSequentialStopLosesNothing: the servers that outlast the quorum save before their leases expire (D11).
func TestSequentialStopLosesNothing(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	gaps := []time.Duration{0, time.Second, 3 * time.Second, 4 * time.Second, 4500 * time.Millisecond, 5 * time.Second, time.Minute}
	if !testlevel.IsLong() {
		gaps = []time.Duration{6 * time.Second}
	}
	for name, cluster := range map[string]struct {
		voters int
		order  []int
	}{
		"three voters":     {3, []int{0, 1, 2}},
		"reversed":         {3, []int{2, 1, 0}},
		"five voters":      {5, []int{3, 0, 4, 1, 2}},
		"non-voters last":  {3, []int{0, 1, 2, 3, 4}},
		"non-voters first": {3, []int{4, 3, 1, 2, 0}},
		"one voter":        {1, []int{0, 1, 2}},
	} {
		for _, gap := range gaps {
			t.Run(fmt.Sprint(name, "/", gap), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c, store := startTallies(t, len(cluster.order), cluster.voters, 0)
					keepAdding(t, c)
					time.Sleep(time.Second)
					for _, node := range cluster.order {
						c.Stop(node)
						time.Sleep(gap)
					}
					store.requireAllSaved(t)
				})
			})
		}
	}
}

// TestBusyActorIsSavedBeforeExpiry: D11 holds for a mailbox that is never empty, and for any FlushEvery.
func TestBusyActorIsSavedBeforeExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, store := startTallies(t, 3, 3, time.Hour)
		for range 20 { // one run of turns, which ends at the gate
			require.NoError(t, c.Node(2).Send(troupe.ID("tally", 1), "Add", tallyTTL/10))
		}
		time.Sleep(time.Second)
		c.Isolate(2)
		time.Sleep(2 * tallyTTL)
		store.requireAllSaved(t)
		c.Stop(2)
	})
}

// TestRenewalEndsFinalSave: an actor continues with the same activation if the lease is renewed after all.
func TestRenewalEndsFinalSave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, store := startTallies(t, 4, 3, time.Hour)
		before, err := addToTally(c.Node(3), 1, 0)
		require.NoError(t, err)
		c.Isolate(3)
		for cut := time.Now(); len(store.Documents("tally")) == 0; time.Sleep(time.Millisecond) {
			require.Less(t, time.Since(cut), tallyTTL)
		}
		c.Heal()
		after, err := addToTally(c.Node(3), 1, 0)
		require.NoError(t, err)
		require.Equal(t, before, after)
	})
}

// TestStopReportsChangesDroppedEarlier: the final save can miss a change.
func TestStopReportsChangesDroppedEarlier(t *testing.T) {
	for name, test := range map[string]struct{ handler, save time.Duration }{
		"slow handler":  {handler: 2 * tallyTTL},
		"slow database": {save: 2 * tallyTTL},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, store := startTallies(t, 3, 3, 0)
				for id := range 2 {
					_, err := addToTally(c.Node(2), id, 0)
					require.NoError(t, err)
				}
				time.Sleep(2 * time.Second)
				c.Crash(0)
				c.Crash(1)
				store.saveDelay.Store(int64(test.save))
				require.NoError(t, c.Node(2).Send(troupe.ID("tally", 1), "Add", test.handler))
				time.Sleep(time.Minute)
				err := c.Server(2).Stop(t.Context())
				require.ErrorIs(t, err, troupe.ErrLeaseLost)
				require.ErrorContains(t, err, ": 1 actors were not saved")
			})
		})
	}
}
