// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// unsendable has handlers whose types have no form on the wire.
type unsendable struct{ Notes }

// Take has an argument that cannot travel.
func (a *unsendable) Take(_ context.Context, c chan int) error {
	a.n++
	if c != nil {
		close(c)
	}
	return nil
}

// Give has a result that cannot travel.
func (a *unsendable) Give(context.Context) (func(), error) {
	a.n++
	return func() {}, nil
}

// TestClusterEncoding: handlers with types that cannot be encoded work on their
// own node. From another one they fail with ErrEncoding, do not run if it is an
// argument, and leave connection and actor as they were.
func TestClusterEncoding(t *testing.T) {
	kinds := func(int) []troupe.Kind {
		return []troupe.Kind{troupe.Virtual[unsendable]("unsendable", OnNode("n1"))}
	}
	InCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := troupe.ID("unsendable", 1)
		count := func() (n int64) {
			require.NoError(t, c.Node(0).Call(bg, ref, "Count", &n))
			return n
		}
		at, err := Where(c.Node(0), ref)
		require.NoError(t, err)
		require.Equal(t, "n1", at)

		done := make(chan int)
		require.NoError(t, c.Node(1).Call(bg, ref, "Take", nil, done))
		<-done
		var f func()
		require.NoError(t, c.Node(1).Call(bg, ref, "Give", &f))
		require.NotNil(t, f)
		require.EqualValues(t, 2, count())

		err = c.Node(0).Call(bg, ref, "Take", nil, make(chan int))
		require.ErrorIs(t, err, troupe.ErrEncoding)
		var ce *troupe.CallError
		require.ErrorAs(t, err, &ce)
		require.True(t, ce.SafeToRetry(), "it was not sent: %v", err)
		require.EqualValues(t, 2, count())

		require.ErrorIs(t, c.Node(0).Call(bg, ref, "Give", &f), troupe.ErrEncoding)
		require.EqualValues(t, 3, count(), "only its result could not travel")

		err = c.Node(0).Send(ref, "Take", make(chan int))
		if err == nil { // it was queued, and refused when it was to be written
			time.Sleep(time.Second)
			w.Mu.Lock()
			require.Len(t, w.lost, 1)
			err = w.lost[0].Reason
			w.Mu.Unlock()
		}
		require.ErrorIs(t, err, troupe.ErrEncoding)
		require.EqualValues(t, 3, count())
	})
}

// TestClusterErrors: errors keep their identity from another node.
func TestClusterErrors(t *testing.T) {
	cfg := troupetest.Config{Kinds: RemoteKinds, Roles: func(i int) []string {
		if i == 2 {
			return []string{"gm"}
		}
		return nil
	}}
	InCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *World) {
		n, ref := c.Node(0), troupe.ID("remote", 1)
		at, err := Where(n, ref)
		require.NoError(t, err)
		require.Equal(t, "n1", at)
		fail := func(ref troupe.Ref, method string, args ...any) *troupe.CallError {
			t.Helper()
			err := n.Call(bg, ref, method, nil, args...)
			var ce *troupe.CallError
			require.ErrorAs(t, err, &ce)
			return ce
		}
		err = fail(ref, "Fail", "code")
		var ue *troupe.UserError
		require.ErrorAs(t, err, &ue)
		require.EqualValues(t, 7, ue.Code)
		require.Equal(t, "not enough gold", ue.Text)
		require.False(t, fail(ref, "Fail", "code").SafeToRetry())
		require.ErrorAs(t, fail(ref, "Fail", "plain"), &ue)
		require.ErrorIs(t, fail(ref, "Fail", "sentinel"), troupe.ErrNoActor)
		require.ErrorIs(t, fail(ref, "Fail", "panic"), troupe.ErrPanic)
		tooLarge := fail(ref, "Echo", strings.Repeat("x", 2<<20))
		require.ErrorIs(t, tooLarge, troupe.ErrTooLarge)
		require.Contains(t, tooLarge.Error(), "Config.MaxMessageBytes")
		require.Equal(t, 1, strings.Count(tooLarge.Error(), "too large"))
		require.True(t, fail(ref, "Echo", strings.Repeat("x", 2<<20)).SafeToRetry())
		require.ErrorIs(t, fail(ref, "Bytes", 3<<20), troupe.ErrTooLarge)
		require.ErrorIs(t, fail(troupe.ID("nobody", 1), "Where"), troupe.ErrNoHost)
		at, err = Where(n, troupe.ID("gm", 5))
		require.NoError(t, err)
		require.Equal(t, "n2", at)

		ctx, cancel := context.WithTimeout(bg, 300*time.Millisecond)
		defer cancel()
		var left int64
		require.NoError(t, n.Call(ctx, ref, "Deadline", &left))
		require.InDelta(t, 300*time.Millisecond, left, float64(20*time.Millisecond))
		err2 := n.Call(ctx, ref, "Block", nil)
		require.ErrorIs(t, err2, troupe.ErrTimeout)
		require.ErrorIs(t, err2, context.DeadlineExceeded)
	})
}

// TestClusterMailboxFull: the bound of a mailbox on another node.
func TestClusterMailboxFull(t *testing.T) {
	InCluster(t, troupetest.Config{Kinds: RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := troupe.ID("small", 1)
		_, err := Where(c.Node(0), ref)
		require.NoError(t, err)
		for range 20 {
			synctest.Wait() // the last one has left this node
			require.NoError(t, c.Node(0).Send(ref, "Sleep", 1000))
		}
		err = c.Node(0).Call(bg, ref, "Where", nil)
		require.ErrorIs(t, err, troupe.ErrMailboxFull)
		var ce *troupe.CallError
		require.ErrorAs(t, err, &ce)
		require.True(t, ce.SafeToRetry())
		time.Sleep(10 * time.Second)
		_, err = Where(c.Node(0), ref)
		require.NoError(t, err)
	})
}

// TestClusterCycles: a call that comes back is refused, or handled beside the
// one that waits if the kind is reentrant, however many nodes lie between.
func TestClusterCycles(t *testing.T) {
	InCluster(t, troupetest.Config{Kinds: RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		for _, ids := range [][]int64{{10, 11, 10}, {10, 11, 12, 10}, {10, 20, 11, 10}, {10, 11, 20, 21, 20}} {
			begin := time.Now()
			err := c.Node(0).Call(bg, troupe.ID("spread", ids[0]), "Relay", nil, ids[1:])
			require.ErrorIs(t, err, troupe.ErrCallCycle, "%v", ids)
			var got string
			require.NoError(t, c.Node(0).Call(bg, troupe.ID("again", ids[0]), "Relay", &got, ids[1:]), "%v", ids)
			require.Len(t, strings.Fields(got), len(ids))
			require.Less(t, time.Since(begin), time.Second)
		}
	})
}

// TestClusterNames: string keys travel. Those that are too long are refused at once, and
// cost nobody else an answer.
func TestClusterNames(t *testing.T) {
	InCluster(t, troupetest.Config{Kinds: RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		for i, size := range []int{1025, 2000, 70_000} {
			begin := time.Now()
			ref := troupe.Name("remote", strings.Repeat("k", size))
			require.ErrorIs(t, c.Node(i).Call(bg, ref, "Key2", nil), troupe.ErrBadArguments)
			require.ErrorIs(t, c.Node(i).Send(ref, "Key2"), troupe.ErrBadArguments)
			require.Less(t, time.Since(begin), time.Second)
		}
		for _, key := range []string{"a", "Größe/1", strings.Repeat("k", 1024)} {
			for i := range 3 {
				var got string
				require.NoError(t, c.Node(i).Call(bg, troupe.Name("remote", key), "Key2", &got))
				require.Equal(t, key, got)
			}
		}
	})
}

// TestClusterSingleton: one in the cluster, and again one after a crash.
func TestClusterSingleton(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4, Kinds: RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(5 * time.Second)
		at := map[string]bool{}
		victim := -1
		for i := range 4 {
			node, err := Where(c.Node(i), troupe.ID("single", 0))
			require.NoError(t, err)
			at[node] = true
			for j := range 4 {
				if c.Name(j) == node {
					victim = j
				}
			}
		}
		require.Len(t, at, 1)
		c.Crash(victim)
		AwayFor(t, c.Node((victim+1)%4), troupe.ID("single", 0), 3*TTL)
	})
}

// TestClusterFrameFaults: frames that are lost, doubled or out of order make
// calls fail, never hang or answer the wrong caller.
func TestClusterFrameFaults(t *testing.T) {
	for name, f := range map[string]memory.Faults{
		"lost": {Drop: .05}, "doubled": {Duplicate: .3}, "out of order": {Reorder: .3}, "all": {Drop: .02, Duplicate: .1, Reorder: .1},
	} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{Kinds: RemoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				c.Network().SetAll(f)
				var wg sync.WaitGroup
				for caller := range 12 {
					wg.Go(func() {
						for i := range 40 {
							want := strings.Repeat("x", caller*100+i)
							ctx, cancel := context.WithTimeout(bg, time.Second)
							var got string
							err := c.Node(caller%3).Call(ctx, troupe.ID("spread", int64(10+i%7)), "Echo", &got, want)
							cancel()
							if err == nil && got != want {
								t.Errorf("asked for %d bytes, got %d", len(want), len(got))
							}
							if err != nil && f.Drop == 0 {
								t.Error(err)
							}
						}
					})
				}
				wg.Wait()
				c.Network().SetAll(memory.Faults{})
				_, err := Where(c.Node(0), troupe.ID("spread", 11))
				require.NoError(t, err)
			})
		})
	}
}

// keepBusy makes an actor's handler take d.
func keepBusy(t *testing.T, n *troupe.Node, ref troupe.Ref, d time.Duration) {
	t.Helper()
	require.NoError(t, n.Send(ref, "PassAfter", int64(1), int64(0), int64(0), d.Milliseconds()))
}

// TestClusterMajorityLostInDrain cuts a node off in the middle of its hand-over:
// what it could not hand over is saved here while the lease lasts, and Stop fails
// only if that was too short.
func TestClusterMajorityLostInDrain(t *testing.T) {
	for name, busy := range map[string]time.Duration{"in time": TTL / 2, "too late": 2 * TTL} {
		t.Run(name, func(t *testing.T) {
			InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
				refs := OwnedBy(t, c, 0, c.Name(3), 2)
				for _, ref := range refs {
					require.NoError(t, c.Node(0).Call(bg, ref, "Note", nil, int64(1), int64(1)))
				}
				node := c.Node(3)
				keepBusy(t, node, refs[1], busy)
				stopped := make(chan error, 1)
				go func() {
					ctx, cancel := context.WithTimeout(bg, time.Minute)
					defer cancel()
					stopped <- node.Stop(ctx)
				}()
				time.Sleep(TTL / 10)
				c.Isolate(3)
				cut := time.Now()
				err := <-stopped
				require.Less(t, time.Since(cut), max(busy, TTL)+3*time.Second)
				saved := int64(1)
				if name == "in time" {
					require.NoError(t, err)
				} else {
					saved = 0
					require.ErrorIs(t, err, troupe.ErrLeaseLost)
					require.ErrorContains(t, err, "1 actors were not saved")
				}
				for i, want := range []int64{1, saved} {
					AwayFor(t, c.Node(1), refs[i], 2*TTL)
					var count int64
					require.NoError(t, c.Node(1).Call(bg, refs[i], "Count", &count))
					require.Equal(t, want, count, "%v", refs[i])
				}
			})
		})
	}
}

// TestClusterSlowMoves adds a node while half of the actors and of the shards are
// in a handler that takes long: the others move all the same.
func TestClusterSlowMoves(t *testing.T) {
	oneASecond := func(_ int, cfg *troupe.Config) { cfg.Cluster.RebalanceRate = 1 }
	InCluster(t, troupetest.Config{Voters: IdleVoters(), Node: oneASecond}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		time.Sleep(10 * time.Second) // the shards are where they belong
		refs := SomeRefs(40)
		for shard := range 16 {
			refs = append(refs, troupe.ID("shard", int64(shard)))
		}
		var idle []troupe.Ref
		for i, ref := range refs {
			_, err := Where(c.Node(0), ref)
			require.NoError(t, err)
			if i%2 == 0 {
				keepBusy(t, c.Node(0), ref, 40*time.Second)
			} else {
				idle = append(idle, ref)
			}
		}
		added := c.Name(c.Add())
		onAdded := func() map[string]int {
			on := map[string]int{}
			for _, ref := range idle {
				at, err := Where(c.Node(0), ref)
				require.NoError(t, err, "%v", ref)
				if at == added {
					on[ref.Kind]++
				}
			}
			return on
		}
		time.Sleep(20 * time.Second)
		early := onAdded()
		require.Positive(t, early["notes"])
		require.Positive(t, early["shard"])
		time.Sleep(time.Minute)
		require.Equal(t, onAdded(), early, "some waited for those that were busy")
	})
}

// TestClusterOldRefAfterRestart: a node that comes back under its name does not give the
// ids of its earlier Local actors to others.
func TestClusterOldRefAfterRestart(t *testing.T) {
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[Reader]("reader")} }
	InCluster(t, troupetest.Config{Disk: true, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		old, err := troupe.Spawn[Reader](c.Node(1), "reader", nil)
		require.NoError(t, err)
		c.Stop(1)
		c.Restart(1)
		c.WaitMembers(3)
		now, err := troupe.Spawn[Reader](c.Node(1), "reader", nil)
		require.NoError(t, err)
		require.NoError(t, c.Node(0).Call(bg, now, "Heard", nil))
		require.ErrorIs(t, c.Node(0).Call(bg, old, "Heard", nil), troupe.ErrNoActor)
	})
}

// farCounter starts two nodes that talk over TCP, and returns a handle on one
// of them to a counter on the other.
func farCounter(b *testing.B, options ...troupe.Option) troupe.Handle {
	addr := proctest.Addr(proctest.ReservePorts(b, 1))
	start := func(name, listen string, cfg troupe.ClusterConfig) *troupe.Node {
		cfg.Name, cfg.Listen, cfg.Dev = "bench", listen, true
		n, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: &cfg})
		require.NoError(b, err)
		require.NoError(b, n.Register(troupe.Virtual[counter]("counter",
			append(options, troupe.Role("far"), troupe.MailboxLimit(1<<22), troupe.MailboxBytes(1<<32))...)))
		require.NoError(b, n.Start(b.Context()))
		b.Cleanup(func() {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			_ = n.Stop(ctx) // the last one has nobody to tell
		})
		return n
	}
	start("far", addr, troupe.ClusterConfig{Voter: true, Bootstrap: []troupe.Server{{Name: "far", Addr: addr}}, Roles: []string{"far"}})
	near := start("near", "127.0.0.1:0", troupe.ClusterConfig{Join: []string{addr}})
	h := troupe.HandleOf(near, troupe.ID("counter", 42))
	_, err := troupe.Invoke(b.Context(), h, &counterNext, counterValue{1})
	require.NoError(b, err)
	return troupe.HandleOf(near, troupe.ID("counter", 42)) // knows the way
}

func BenchmarkRemoteCall(b *testing.B) {
	for _, c := range []struct {
		name    string
		callers int
		options []troupe.Option
	}{{"1", 1, nil}, {"64", 64, nil}, {"1/inline", 1, []troupe.Option{troupe.Inline()}}, {"64/inline", 64, []troupe.Option{troupe.Inline()}}} {
		b.Run(c.name, func(b *testing.B) {
			h := farCounter(b, c.options...)
			b.ReportAllocs()
			b.ResetTimer()
			var left atomic.Int64
			left.Store(int64(b.N))
			var wg sync.WaitGroup
			for range c.callers {
				wg.Go(func() {
					for left.Add(-1) >= 0 {
						r, err := troupe.Invoke(context.Background(), h, &counterNext, counterValue{7})
						if err != nil || r.V != 8 {
							b.Error(r.V, err)
							return
						}
					}
				})
			}
			wg.Wait()
		})
	}
}

func BenchmarkRemoteSend(b *testing.B) {
	h := farCounter(b)
	data := make([]byte, 32)
	b.ReportAllocs()
	b.ResetTimer()
	for range b.N {
		for {
			err := troupe.Post(h, &counterAdd, counterData{data})
			if err == nil {
				break
			}
			if !errors.Is(err, troupe.ErrBackpressure) {
				b.Fatal(err)
			}
			runtime.Gosched()
		}
	}
	ctx, cancel := context.WithTimeout(b.Context(), time.Minute)
	defer cancel()
	r, err := troupe.Invoke(ctx, h, &counterCount, CounterNone{})
	require.NoError(b, err)
	require.EqualValues(b, b.N, r.V)
}
