// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
	"github.com/troupe-go/troupe/wire"
)

// unsendable has handlers whose types have no form on the wire.
type unsendable struct{ notes }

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
		return []troupe.Kind{troupe.Virtual[unsendable]("unsendable", onNode("n1"))}
	}
	inCluster(t, troupetest.Config{Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		ref := troupe.ID("unsendable", 1)
		count := func() (n int64) {
			require.NoError(t, c.Node(0).Call(bg, ref, "Count", &n))
			return n
		}
		at, err := where(c.Node(0), ref)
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
			w.mu.Lock()
			require.Len(t, w.lost, 1)
			err = w.lost[0].Reason
			w.mu.Unlock()
		}
		require.ErrorIs(t, err, troupe.ErrEncoding)
		require.EqualValues(t, 3, count())
	})
}

// remote is an actor to be called from another node.
type remote struct {
	troupe.Actor
	gate chan struct{}
}

type codeError struct{ code int32 }

func (e *codeError) Error() string { return "not enough gold" }

func (e *codeError) ErrorCode() int32 { return e.code }

func (r *remote) Where(context.Context) (string, error) { return r.Node().Name(), nil }

func (r *remote) Key2(context.Context) (string, error) { return r.Key(), nil }

func (r *remote) Fail(_ context.Context, how string) error {
	switch how {
	case "code":
		return &codeError{7}
	case "plain":
		return errors.New("something else")
	case "sentinel":
		return troupe.ErrNoActor
	case "panic":
		panic("as asked")
	}
	return nil
}

func (r *remote) Echo(_ context.Context, s string) (string, error) { return s, nil }

func (r *remote) Bytes(_ context.Context, n int) ([]byte, error) { return make([]byte, n), nil }

func (r *remote) Deadline(ctx context.Context) (int64, error) {
	d, _ := ctx.Deadline()
	return int64(time.Until(d)), nil
}

// Linger says where the actor is, after a while.
func (r *remote) Linger(_ context.Context, millis int64) (string, error) {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	return r.Node().Name(), nil
}

func (r *remote) Block(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func (r *remote) Sleep(_ context.Context, millis int64) error {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	return nil
}

// Relay calls the next in a list of actors of its kind, until one repeats.
func (r *remote) Relay(ctx context.Context, ids []int64) (string, error) {
	if len(ids) == 0 {
		return r.Node().Name(), nil
	}
	var rest string
	err := troupe.CallFrom(ctx, r, troupe.ID(r.Ref().Kind, ids[0]), "Relay", &rest, ids[1:])
	return r.Node().Name() + " " + rest, err
}

func onNode(node string) troupe.Option {
	return troupe.PlaceBy(func(_ troupe.Ref, hosts []troupe.Host, _ int) int {
		for i, h := range hosts {
			if h.Node == node {
				return i
			}
		}
		return 0
	})
}

// byID places id 10+i on node i.
func byID(id troupe.Ref, hosts []troupe.Host, _ int) int { return int(id.ID) % 10 % len(hosts) }

func remoteKinds(node int) []troupe.Kind {
	kinds := []troupe.Kind{
		troupe.Virtual[remote]("remote", onNode("n1")),
		troupe.Virtual[remote]("small", onNode("n1"), troupe.MailboxLimit(4)),
		troupe.Virtual[remote]("spread", troupe.PlaceBy(byID)),
		troupe.Virtual[remote]("again", troupe.PlaceBy(byID), troupe.Reentrant()),
		troupe.Virtual[remote]("gm", troupe.Role("gm")),
		troupe.Virtual[remote]("nobody", troupe.Role("nobody")),
		troupe.Singleton[remote]("single"),
	}
	if node == 0 { // only n0 knows it
		kinds = append(kinds, troupe.Virtual[remote]("only0", onNode("n1")))
	}
	return kinds
}

// TestClusterErrors: errors keep their identity from another node.
func TestClusterErrors(t *testing.T) {
	cfg := troupetest.Config{Kinds: remoteKinds, Roles: func(i int) []string {
		if i == 2 {
			return []string{"gm"}
		}
		return nil
	}}
	inCluster(t, cfg, func(t *testing.T, c *troupetest.Cluster, w *world) {
		n, ref := c.Node(0), troupe.ID("remote", 1)
		at, err := where(n, ref)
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
		at, err = where(n, troupe.ID("gm", 5))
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
	inCluster(t, troupetest.Config{Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		ref := troupe.ID("small", 1)
		_, err := where(c.Node(0), ref)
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
		_, err = where(c.Node(0), ref)
		require.NoError(t, err)
	})
}

// TestClusterCycles: a call that comes back is refused, or handled beside the
// one that waits if the kind is reentrant, however many nodes lie between.
func TestClusterCycles(t *testing.T) {
	inCluster(t, troupetest.Config{Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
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
	inCluster(t, troupetest.Config{Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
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
	inCluster(t, troupetest.Config{Nodes: 4, Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		time.Sleep(5 * time.Second)
		at := map[string]bool{}
		victim := -1
		for i := range 4 {
			node, err := where(c.Node(i), troupe.ID("single", 0))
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
		awayFor(t, c.Node((victim+1)%4), troupe.ID("single", 0), 3*ttl)
	})
}

// TestClusterFrameFaults: frames that are lost, doubled or out of order make
// calls fail, never hang or answer the wrong caller.
func TestClusterFrameFaults(t *testing.T) {
	for name, f := range map[string]memory.Faults{
		"lost": {Drop: .05}, "doubled": {Duplicate: .3}, "out of order": {Reorder: .3}, "all": {Drop: .02, Duplicate: .1, Reorder: .1},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, troupetest.Config{Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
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
				_, err := where(c.Node(0), troupe.ID("spread", 11))
				require.NoError(t, err)
			})
		})
	}
}

// TestClusterCallEndsWhileSent: a call whose connection breaks while it is being sent is
// over, and what its caller calls next has nothing to do with it.
func TestClusterCallEndsWhileSent(t *testing.T) {
	inCluster(t, troupetest.Config{Kinds: remoteKinds}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		n, far, near := c.Node(0), troupe.ID("spread", 11), troupe.ID("spread", 10)
		for _, ref := range []troupe.Ref{far, near} {
			_, err := where(n, ref)
			require.NoError(t, err)
		}
		sends, broken := troupe.SlowLink(n, far)
		first, second := make(chan error, 1), make(chan error, 1)
		go func() { first <- n.Call(bg, far, "Echo", nil, "first") }()
		direct := <-sends // holds the turn, so that the second is queued
		next := make(chan string, 1)
		go func() {
			second <- n.Call(bg, far, "Echo", nil, "second")
			var at string
			if err := n.Call(bg, near, "Linger", &at, int64(100)); err != nil {
				at = err.Error()
			}
			next <- at
		}()
		time.Sleep(time.Millisecond)
		direct <- transport.ErrBackpressure
		require.ErrorIs(t, <-first, troupe.ErrBackpressure)
		queued := <-sends
		broken()
		require.ErrorIs(t, <-second, troupe.ErrUnreachable)
		time.Sleep(time.Millisecond) // the next call is under way
		queued <- transport.ErrBackpressure
		require.Equal(t, c.Name(0), <-next)
	})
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
	for name, busy := range map[string]time.Duration{"in time": ttl / 2, "too late": 2 * ttl} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *world) {
				refs := ownedBy(t, c, 0, c.Name(3), 2)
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
				time.Sleep(ttl / 10)
				c.Isolate(3)
				cut := time.Now()
				err := <-stopped
				require.Less(t, time.Since(cut), max(busy, ttl)+3*time.Second)
				saved := int64(1)
				if name == "in time" {
					require.NoError(t, err)
				} else {
					saved = 0
					require.ErrorIs(t, err, troupe.ErrLeaseLost)
					require.ErrorContains(t, err, "1 actors were not saved")
				}
				for i, want := range []int64{1, saved} {
					awayFor(t, c.Node(1), refs[i], 2*ttl)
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
	inCluster(t, troupetest.Config{Node: oneASecond}, func(t *testing.T, c *troupetest.Cluster, w *world) {
		time.Sleep(10 * time.Second) // the shards are where they belong
		refs := someRefs(40)
		for shard := range 16 {
			refs = append(refs, troupe.ID("shard", int64(shard)))
		}
		var idle []troupe.Ref
		for i, ref := range refs {
			_, err := where(c.Node(0), ref)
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
				at, err := where(c.Node(0), ref)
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
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Local[reader]("reader")} }
	inCluster(t, troupetest.Config{Disk: true, Kinds: kinds}, func(t *testing.T, c *troupetest.Cluster, _ *world) {
		old, err := troupe.Spawn[reader](c.Node(1), "reader", nil)
		require.NoError(t, err)
		c.Stop(1)
		c.Restart(1)
		c.WaitMembers(3)
		now, err := troupe.Spawn[reader](c.Node(1), "reader", nil)
		require.NoError(t, err)
		require.NoError(t, c.Node(0).Call(bg, now, "Heard", nil))
		require.ErrorIs(t, c.Node(0).Call(bg, old, "Heard", nil), troupe.ErrNoActor)
	})
}

// counter is an actor with the dispatcher that the generator would write.
type counter struct {
	troupe.Actor
	count int64
}

func (*counter) Next(_ context.Context, v int64) (int64, error) { return v + 1, nil }

func (c *counter) Add(context.Context, []byte) error {
	c.count++
	return nil
}

func (c *counter) Count(context.Context) (int64, error) { return c.count, nil }

type (
	counterValue struct{ V int64 }
	counterData  struct{ Data []byte }
	counterNone  struct{}
)

func appendValue(b []byte, v *counterValue) []byte {
	return wire.AppendVarint(append(b, 8), uint64(v.V))
}

func parseValue(b []byte, v *counterValue) error {
	n, _ := wire.Varint(b[1:])
	v.V = int64(n)
	return nil
}

func appendNone(b []byte, _ *counterNone) []byte { return b }

func parseNone([]byte, *counterNone) error { return nil }

var (
	counterNext = troupe.Method[counterValue, counterValue]{
		MethodInfo: troupe.MethodInfo{Name: "Next", Number: 1},
		Invoke: func(ctx context.Context, self any, a *counterValue, r *counterValue) (err error) {
			r.V, err = self.(*counter).Next(ctx, a.V)
			return err
		},
		AppendArgs: appendValue, ParseArgs: parseValue, AppendReply: appendValue, ParseReply: parseValue,
	}
	counterAdd = troupe.Method[counterData, counterNone]{
		MethodInfo: troupe.MethodInfo{Name: "Add", Number: 2},
		Invoke: func(ctx context.Context, self any, a *counterData, _ *counterNone) error {
			return self.(*counter).Add(ctx, a.Data)
		},
		AppendArgs: func(b []byte, a *counterData) []byte { return wire.AppendBytes(append(b, 10), a.Data) },
		ParseArgs: func(b []byte, a *counterData) error {
			a.Data = append([]byte(nil), b[2:]...)
			return nil
		},
		AppendReply: appendNone, ParseReply: parseNone,
	}
	counterCount = troupe.Method[counterNone, counterValue]{
		MethodInfo: troupe.MethodInfo{Name: "Count", Number: 3},
		Invoke: func(ctx context.Context, self any, _ *counterNone, r *counterValue) (err error) {
			r.V, err = self.(*counter).Count(ctx)
			return err
		},
		AppendArgs: appendNone, ParseArgs: parseNone, AppendReply: appendValue, ParseReply: parseValue,
	}
	counterMethods = []troupe.AnyMethod{&counterNext, &counterAdd, &counterCount}
)

// TroupeMethods implements troupe.Dispatcher.
func (*counter) TroupeMethods() []troupe.AnyMethod { return counterMethods }

// farCounter starts two nodes that talk over TCP, and returns a handle on one
// of them to a counter on the other.
func farCounter(b *testing.B, options ...troupe.Option) troupe.Handle {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(b, err)
	addr := l.Addr().String()
	require.NoError(b, l.Close())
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
	_, err = troupe.Invoke(b.Context(), h, &counterNext, counterValue{1})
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
	r, err := troupe.Invoke(ctx, h, &counterCount, counterNone{})
	require.NoError(b, err)
	require.EqualValues(b, b.N, r.V)
}
