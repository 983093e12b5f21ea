// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// TestClusterStopUnderLoad stops nodes gracefully while the others send: every
// message runs once, in order, and no call fails.
func TestClusterStopUnderLoad(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		l := StartLoad(c, []int{0, 1, 2}, SomeRefs(12), true)
		time.Sleep(300 * time.Millisecond)
		c.Stop(3)
		time.Sleep(300 * time.Millisecond)
		RequireNoErrors(t, l.End())
		time.Sleep(time.Second)
		w.CheckOrder(true)
		l.CheckAll(w)
		for _, r := range w.Snapshot()[max(0, w.Count()-36):] {
			require.NotEqual(t, "n3", r.node)
		}
	})
}

// TestClusterJoinUnderLoad adds two nodes: actors move to them, nothing is lost.
func TestClusterJoinUnderLoad(t *testing.T) {
	testlevel.Long(t, "virtual minutes of load")
	InCluster(t, troupetest.Config{}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		refs := SomeRefs(20)
		for shard := range 16 {
			refs = append(refs, troupe.ID("shard", int64(shard)))
		}
		time.Sleep(10 * time.Second) // the shards are where they belong
		l := StartLoad(c, []int{0, 1, 2}, refs, true)
		time.Sleep(300 * time.Millisecond)
		moved := shardMoves(t, c, func() { c.Add() })
		require.LessOrEqual(t, moved, 16/4*5/4+1)
		require.Positive(t, moved)
		moved = shardMoves(t, c, func() { c.Add() })
		require.LessOrEqual(t, moved, 16/5*5/4+2)
		require.Positive(t, moved)
		RequireNoErrors(t, l.End())
		time.Sleep(time.Second)
		w.CheckOrder(true)
		l.CheckAll(w)
		on := map[string]int{}
		for _, ref := range refs[:20] {
			at, err := Where(c.Node(0), ref)
			require.NoError(t, err)
			on[at]++
		}
		require.Greater(t, on["n3"]+on["n4"], 2, "nothing moved to the new nodes: %v", on)
	})
}

// shardMoves counts the shards that change their node because of f.
func shardMoves(t *testing.T, c *troupetest.Cluster, f func()) int {
	t.Helper()
	before := shardNodes(t, c, 0)
	f()
	time.Sleep(10 * time.Second)
	after := shardNodes(t, c, 1)
	moves := 0
	for i := range before {
		if before[i] != after[i] {
			moves++
		}
	}
	return moves
}

func shardNodes(t *testing.T, c *troupetest.Cluster, from int) [16]string {
	t.Helper()
	var at [16]string
	for shard := range at {
		var err error
		at[shard], err = Where(c.Node(from), troupe.ID("shard", int64(shard)))
		require.NoError(t, err)
	}
	return at
}

// TestClusterRollingRestart restarts all nodes one by one under load from the
// ones that run.
func TestClusterRollingRestart(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	InCluster(t, troupetest.Config{Nodes: 4, Disk: true}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		l := StartLoad(c, []int{3}, SomeRefs(15), true)
		time.Sleep(200 * time.Millisecond)
		for i := range 3 {
			c.Stop(i)
			time.Sleep(200 * time.Millisecond)
			c.Restart(i)
			c.WaitMembers(4)
			time.Sleep(time.Second)
		}
		RequireNoErrors(t, l.End())
		time.Sleep(time.Second)
		w.CheckOrder(true)
		l.CheckAll(w)
		// The state went from hand to hand.
		var n int64
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("notes", 1), "Count", &n))
		require.Equal(t, l.sent[4001], n)
	})
}

// TestClusterStopCutOff stops a node that reaches nobody any more. While its lease
// lasts it stops its actors in good order, without handing them over; when the
// lease runs out meanwhile, Stop says so, and not that it was canceled.
func TestClusterStopCutOff(t *testing.T) {
	for name, test := range map[string]struct{ late, busy time.Duration }{
		"in time":       {},
		"in a hurry":    {late: TTL - TTL/8}, // it asks the majority for a part of what is left
		"turn too long": {late: TTL - TTL/8, busy: TTL / 4},
	} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				ref := OwnedBy(t, c, 0, c.Name(3), 1)[0]
				require.NoError(t, c.Node(0).Call(bg, ref, "Note", nil, 1, 1))
				node := c.Node(3)
				c.Isolate(3)
				cut := time.Now()
				time.Sleep(test.late)
				if test.busy > 0 {
					keepBusy(t, node, ref, test.busy)
				}
				ctx, cancel := context.WithTimeout(bg, time.Minute)
				defer cancel()
				err := node.Stop(ctx)
				require.Less(t, time.Since(cut), TTL+5*time.Second)
				saved := int64(1)
				if test.busy == 0 {
					require.NoError(t, err)
				} else {
					saved = 0
					require.ErrorIs(t, err, troupe.ErrLeaseLost)
					require.NotErrorIs(t, err, context.Canceled)
					require.NotErrorIs(t, err, troupe.ErrNoQuorum, "nobody asked for the session any more")
				}
				AwayFor(t, c.Node(1), ref, 2*TTL)
				var count int64
				require.NoError(t, c.Node(1).Call(bg, ref, "Count", &count))
				require.Equal(t, saved, count)
			})
		})
	}
}

// TestClusterDrainGaps: while one node after the other is restarted in good
// order, no actor is without an answer for longer than a few commits, whichever
// node asks. Voters that do not lead learn late what is committed.
func TestClusterDrainGaps(t *testing.T) {
	testlevel.Long(t, "virtual minutes of load")
	const size, limit = 5, 250 * time.Millisecond
	InCluster(t, troupetest.Config{Nodes: size, Disk: true}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		refs := SomeRefs(32)
		var mu sync.Mutex
		down := -1
		stop := make(chan struct{})
		var callers sync.WaitGroup
		ask := func(ref troupe.Ref, turn int) {
			mu.Lock()
			i := turn % size
			if i == down {
				i = (i + 1) % size
			}
			n := c.Node(i)
			mu.Unlock()
			begin := time.Now()
			if _, err := Where(n, ref); err != nil {
				t.Errorf("%v from %s: %v", ref, n.Name(), err)
			} else if away := time.Since(begin); away > limit {
				t.Errorf("%v was away for %v, asked by %s", ref, away, n.Name())
			}
		}
		for i, ref := range refs {
			callers.Go(func() {
				for turn := i; ; turn++ {
					select {
					case <-stop:
						return
					case <-time.After(5 * time.Millisecond):
						ask(ref, turn)
					}
				}
			})
		}
		time.Sleep(3 * time.Second)
		for i := range size {
			mu.Lock()
			down = i
			mu.Unlock()
			time.Sleep(limit) // what was asked there is answered
			c.Stop(i)
			time.Sleep(200 * time.Millisecond)
			c.Restart(i)
			c.WaitMembers(size)
			mu.Lock()
			down = -1
			mu.Unlock()
			time.Sleep(3 * time.Second)
		}
		close(stop)
		callers.Wait()
	})
}

// TestClusterDrainAtOnce: a node that stops hands over to all others at a time. Here
// a commit takes as long as on a busy disk.
func TestClusterDrainAtOnce(t *testing.T) {
	const size, leaving = 8, 7
	InCluster(t, troupetest.Config{Nodes: size}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		refs := OwnedBy(t, c, 0, c.Name(leaving), 40)
		c.Network().SetAll(memory.Faults{Delay: 10 * time.Millisecond})
		time.Sleep(time.Second)
		var callers sync.WaitGroup
		stopped := make(chan struct{})
		away := make([]time.Duration, len(refs)) // the longest time without an answer
		for i, ref := range refs {
			callers.Go(func() {
				for {
					begin := time.Now()
					_, err := Where(c.Node(i%leaving), ref)
					if err != nil {
						t.Errorf("%v: %v", ref, err)
					}
					away[i] = max(away[i], time.Since(begin))
					select {
					case <-stopped:
						return
					case <-time.After(time.Millisecond):
					}
				}
			})
		}
		time.Sleep(100 * time.Millisecond)
		c.Stop(leaving)
		close(stopped)
		callers.Wait()
		require.Less(t, slices.Max(away), 400*time.Millisecond) // one after the other took 0.7 s
	})
}

// saver is an actor whose end is counted.
type saver struct {
	troupe.Actor
	ends *ends
}

type ends struct {
	mu sync.Mutex
	at map[time.Time]int
}

func (s *saver) OnActivate(context.Context) error {
	s.ends, _ = troupe.Service[*ends](s)
	return nil
}

func (s *saver) OnDeactivate(context.Context) error {
	s.ends.mu.Lock()
	defer s.ends.mu.Unlock()
	s.ends.at[time.Now()]++
	return nil
}

// Hello does nothing.
func (s *saver) Hello(context.Context) error { return nil }

// TestClusterDrainSomeAtATime: actors of a node that stops end when it is their turn to
// move, and not all at once to wait for it.
func TestClusterDrainSomeAtATime(t *testing.T) {
	const savers = 4000
	e := &ends{at: map[time.Time]int{}}
	InCluster(t, troupetest.Config{
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[saver]("saver", troupe.PlaceBy(troupe.PlaceLocal))}
		},
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, e) },
	}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		var calls sync.WaitGroup
		for g := range 500 {
			calls.Go(func() {
				for i := g; i < savers; i += 500 {
					if err := c.Node(2).Call(bg, troupe.ID("saver", int64(i)), "Hello", nil); err != nil {
						t.Error(err)
					}
				}
			})
		}
		calls.Wait()
		c.Network().SetAll(memory.Faults{Delay: 5 * time.Millisecond}) // so that the log takes a while
		c.Stop(2)
		all, most := 0, 0
		for _, n := range e.at {
			all, most = all+n, max(most, n)
		}
		require.Equal(t, savers, all)
		require.LessOrEqual(t, most, savers/3, "as many as two entries carry, to each of two nodes")
	})
}

// fragile is an actor that panics when it is told to.
type fragile struct {
	troupe.Actor
	w *World
}

func (f *fragile) OnActivate(context.Context) error {
	f.w, _ = troupe.Service[*World](f)
	return nil
}

// Note records a message, and panics after a while if that is wanted.
func (f *fragile) Note(_ context.Context, seq int64, panics bool) error {
	f.w.note(run{ref: f.Ref(), node: f.Node().Name(), epoch: f.Fence().Epoch, Sender: 1, Seq: seq})
	time.Sleep(50 * time.Millisecond)
	if panics {
		panic("as told")
	}
	return nil
}

// TestClusterPanicInHandOff: an actor moves although it panics at every message, and the
// end of its backoff does not bring it back while its claim leaves.
func TestClusterPanicInHandOff(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[fragile]("fragile", troupe.PlaceBy(troupe.PlaceLocal),
			troupe.Supervise(troupe.Supervision{MaxRestarts: -1, Backoff: 5 * time.Millisecond, MaxBackoff: 5 * time.Millisecond}))}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref, seq := troupe.ID("fragile", 1), int64(0)
		note := func(from int, panics bool) {
			seq++
			if err := c.Node(from).Send(ref, "Note", seq, panics); err != nil {
				t.Error(err)
			}
		}
		note(2, false)
		time.Sleep(100 * time.Millisecond)
		note(0, false) // which has looked for it then
		time.Sleep(time.Second)
		c.Network().SetAll(memory.Faults{Delay: 10 * time.Millisecond}) // so that the log takes a while
		note(0, true)
		note(0, true)
		time.Sleep(30 * time.Millisecond)
		var stop sync.WaitGroup
		stop.Go(func() { c.Stop(2) })
		time.Sleep(60 * time.Millisecond)
		for range 20 { // some of them behind what is to be handled here
			time.Sleep(5 * time.Millisecond)
			note(0, true)
		}
		stop.Wait()
		time.Sleep(5 * time.Second)
		w.CheckOrder(true)
		require.EqualValues(t, seq, w.Count())
		runs := w.Snapshot()
		require.NotEqual(t, "n2", runs[len(runs)-1].node)
	})
}
