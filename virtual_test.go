// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestIdlePassivation(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(time.Minute)))
		for i := range 10 {
			require.NoError(t, n.Call(bg, ID("probe", int64(i)), "Note", nil, 1))
		}
		for range 5 {
			time.Sleep(40 * time.Second)
			require.NoError(t, n.Call(bg, ID("probe", 3), "Note", nil, 1))
		}
		synctest.Wait()
		require.Equal(t, 1, n.Active("probe"), "only the one in use stays")
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		require.Equal(t, 0, n.Active("probe"))
		require.EqualValues(t, 10, n.Count("probe", CountDeactivations))
	})
}

func TestFailedDeactivationKeepsTheActor(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var down atomic.Bool
		down.Store(true)
		n := startWith(t, cfg, &probeHooks{deactivate: func(context.Context, *probe) error {
			if down.Load() {
				return errors.New("cannot save")
			}
			return nil
		}}, Virtual[probe]("probe", IdleAfter(time.Minute)))
		require.NoError(t, n.Call(bg, ID("probe", 1), "Note", nil, 7))
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		require.Equal(t, 1, n.Active("probe"))
		down.Store(false)
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		require.Equal(t, 0, n.Active("probe"))
	})
}

func TestMaxActive(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", MaxActive(3)))
		for _, id := range []int64{1, 2, 3, 1, 4} {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
			synctest.Wait() // a use is noted after its reply
		}
		require.Equal(t, 3, n.Active("probe"))
		time.Sleep(time.Second) // a cluster first releases the claim
		k := n.kindOf("probe")
		require.Nil(t, k.registry.get(2, ""), "the least recently used")
		require.NotNil(t, k.registry.get(1, ""))
	})
}

type heavy struct {
	Actor
	size int64
}

func (h *heavy) Grow(_ context.Context, n int64) error { h.size = n; return nil }

func (h *heavy) StateBytes() int64 { return h.size }

func TestMaxActiveBytes(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[heavy]("heavy", MaxActiveBytes(1000)))
		for i := range 5 {
			require.NoError(t, n.Call(bg, ID("heavy", int64(i)), "Grow", nil, 400))
			synctest.Wait() // a size is noted after the reply
		}
		require.Equal(t, 2, n.Active("heavy"))
	})
}

// An actor that ends by itself while Stop asks it to: its end and the request
// are entries of one batch of the system lane, and the request must be answered
// all the same, or Stop waits for nobody.
func TestStopRequestBehindAnEnd(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startWith(t, cfg, &probeHooks{}, Virtual[probe]("probe"))
		stopped := make(chan struct{})
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			c := p.actorBase().cell
			c.pushSystem(func(c *cell) { c.terminate(nil, true) })
			c.stopThen(nil, func() { close(stopped) })
			return nil
		}))
		select {
		case <-stopped:
		case <-time.After(30 * time.Second):
			t.Fatal("the stop request was not answered")
		}
	})
}

// No message may be lost between passivation and re-activation, whatever the
// interleaving: every note is either in the log that an instance took along
// or in the last one's.
func TestPassivationLosesNothing(t *testing.T) {
	var kept sync.Map
	var total atomic.Int64
	hooks := &probeHooks{deactivate: func(_ context.Context, p *probe) error {
		for _, v := range p.log {
			if _, dup := kept.LoadOrStore(v, true); dup {
				return fmt.Errorf("%d twice", v)
			}
		}
		total.Add(int64(len(p.log)))
		return nil
	}}
	n, err := New(Config{})
	require.NoError(t, err)
	Provide(n, hooks)
	require.NoError(t, n.Register(Virtual[probe]("probe")))
	require.NoError(t, n.Start(bg))
	const senders, each, lives = 4, 3000, 10
	var wg sync.WaitGroup
	var sent atomic.Int64
	stop := make(chan struct{})
	passivator := make(chan struct{})
	go func() {
		defer close(passivator)
		for {
			select {
			case <-stop:
				return
			default:
			}
			if c := n.kindOf("probe").registry.get(1, ""); c != nil {
				c.passivate()
			}
			runtime.Gosched()
		}
	}()
	for range senders {
		wg.Add(1)
		go func() {
			defer wg.Done()
			// A busy machine may hardly let the passivator run: go on until it did.
			for i := 0; i < each || n.Count("probe", CountActivations) < lives; i++ {
				if err := n.Send(ID("probe", 1), "Note", sent.Add(1)); err != nil {
					t.Error(err)
					return
				}
				if i >= each {
					time.Sleep(time.Millisecond) // or the senders keep the mailbox full, and the log grows without end
				}
				if i%20 == 0 { // let the mailbox run empty
					if err := n.Call(bg, ID("probe", 1), "Log", nil); err != nil {
						t.Error(err)
						return
					}
				}
			}
		}()
	}
	wg.Wait()
	close(stop)
	<-passivator
	require.NoError(t, n.Stop(bg))
	require.Equal(t, sent.Load(), total.Load())
	require.GreaterOrEqual(t, n.Count("probe", CountActivations), int64(lives))
	require.Equal(t, n.Count("probe", CountActivations), n.Count("probe", CountDeactivations))
}

func TestActivationFailureReachesEveryCaller(t *testing.T) {
	var tries atomic.Int32
	release := make(chan struct{})
	errDown := errors.New("database is down")
	n, err := New(Config{})
	require.NoError(t, err)
	Provide(n, &probeHooks{activate: func(context.Context, *probe) error {
		if tries.Add(1) == 1 {
			<-release
			return errDown
		}
		return nil
	}})
	require.NoError(t, n.Register(Virtual[probe]("probe")))
	require.NoError(t, n.Start(bg))
	defer func() { require.NoError(t, n.Stop(bg)) }()
	errs := make(chan error, 5)
	for range 5 {
		go func() { errs <- n.Call(bg, ID("probe", 1), "Note", nil, 1) }()
	}
	c := n.kindOf("probe")
	for c.registry.get(1, "") == nil || c.registry.get(1, "").depth() < 4 {
		runtime.Gosched()
	}
	close(release)
	for range 5 {
		err := <-errs
		require.ErrorIs(t, err, ErrActivation)
		require.ErrorIs(t, err, errDown)
		var ce *CallError
		require.ErrorAs(t, err, &ce)
		require.True(t, ce.SafeToRetry())
	}
	require.NoError(t, n.Call(bg, ID("probe", 1), "Note", nil, 1), "the next message tries again")
}

func TestPanicInActivate(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	Provide(n, &probeHooks{activate: func(context.Context, *probe) error { panic("no") }})
	require.NoError(t, n.Register(Virtual[probe]("probe"), Local[probe]("local")))
	require.NoError(t, n.Start(bg))
	err = n.Call(bg, ID("probe", 1), "Note", nil, 1)
	require.ErrorIs(t, err, ErrActivation)
	require.ErrorIs(t, err, ErrPanic)
	_, err = Spawn[probe](n, "local", nil)
	require.ErrorIs(t, err, ErrPanic)
	require.NoError(t, n.Stop(bg))
	require.Zero(t, n.Active("probe"))
	require.Zero(t, n.Active("local"))
}

func BenchmarkSpawn(b *testing.B) {
	n := startNode(b, Config{}, Local[adder]("adder"))
	b.ReportAllocs()
	for range b.N {
		if _, err := Spawn[adder](n, "adder", nil); err != nil {
			b.Fatal(err)
		}
	}
	b.StopTimer()
}

// A hook that waits for ever is ended by its context.
func TestHookTimeout(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		cfg.HookTimeout = 3 * time.Second
		n := startWith(t, cfg, &probeHooks{activate: func(ctx context.Context, _ *probe) error {
			<-ctx.Done()
			return ctx.Err()
		}}, Virtual[probe]("probe"))
		begun := time.Now()
		require.ErrorIs(t, n.Call(bg, ID("probe", 1), "Log", nil), ErrActivation)
		require.Equal(t, 3*time.Second, time.Since(begun))
	})
}

// What belongs to an instance does not reach the next one.
func TestNextInstanceHearsNothing(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe"))
		ref := ID("probe", 1)
		var old *probe
		heard := ""
		require.NoError(t, do(t, n, ref, func(_ context.Context, p *probe) error {
			old = p
			return Go(p, func(context.Context) (int, error) { time.Sleep(time.Second); return 0, nil },
				func(int, error) { heard += "go " })
		}))
		require.ErrorIs(t, do(t, n, ref, panics), ErrPanic)
		require.NoError(t, n.Call(bg, ref, "Note", nil, 1), "the next instance")
		require.NoError(t, old.Do(func(context.Context) { heard += "do " }))
		time.Sleep(time.Minute)
		synctest.Wait()
		require.Empty(t, heard)
	})
}

// A storage that has seen a newer activation ends this one: no hook runs, and what
// is queued is refused.
func TestFenced(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var deactivated atomic.Bool
		letters := make(chan DeadLetter, 1)
		cfg.DeadLetter = func(d DeadLetter) { letters <- d }
		n := startWith(t, cfg, &probeHooks{deactivate: func(context.Context, *probe) error {
			deactivated.Store(true)
			return nil
		}}, Virtual[probe]("probe"))
		ref := ID("probe", 1)
		require.NoError(t, do(t, n, ref, func(_ context.Context, p *probe) error {
			p.log = []int64{1}
			p.Fenced()
			return SendFrom(p, ref, "Note", 5)
		}))
		letter := <-letters
		require.ErrorIs(t, letter.Reason, ErrFenced)
		want := DeadLetter{To: ref, Method: "Note", Reason: letter.Reason}
		if cfg.Cluster != nil {
			want.From = ref
		}
		require.Equal(t, want, letter)
		var log []int64
		require.NoError(t, n.Call(bg, ref, "Log", &log))
		require.Empty(t, log, "a new instance")
		require.False(t, deactivated.Load())
	})
}

// An actor is idle from the end of its work on, whatever that was.
func TestWorkIsNotIdleTime(t *testing.T) {
	const idle, work = time.Minute, 3 * time.Minute
	for name, begin := range map[string]func(n *Node) error{
		"handler": func(n *Node) error {
			err := do(t, n, ID("probe", 1), func(context.Context, *probe) error { time.Sleep(work); return nil })
			require.ErrorIs(t, err, ErrTimeout) // it goes on
			return nil
		},
		"timer": func(n *Node) error {
			return do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
				p.After(time.Millisecond, func(context.Context) { time.Sleep(work) })
				return nil
			})
		},
		"off-turn work": func(n *Node) error {
			return do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
				return Go(p, func(context.Context) (int, error) { time.Sleep(work); return 0, nil }, func(int, error) {})
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(idle)))
				end := time.Now().Add(work)
				require.NoError(t, begin(n))
				time.Sleep(time.Until(end) + idle*9/10)
				synctest.Wait()
				require.Equal(t, 1, n.Active("probe"))
				time.Sleep(idle)
				synctest.Wait()
				require.Zero(t, n.Active("probe"))
			})
		})
	}
}

// Idle actors leave some at a time: each may have something to save.
func TestIdleLeaveInGroups(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		const all = 4 * leaveGroup
		var now, most atomic.Int64
		n := startWith(t, cfg, &probeHooks{deactivate: func(context.Context, *probe) error {
			for d, m := now.Add(1), most.Load(); d > m && !most.CompareAndSwap(m, d); m = most.Load() {
			}
			time.Sleep(5 * time.Millisecond)
			now.Add(-1)
			return nil
		}}, Virtual[probe]("probe", IdleAfter(time.Minute)))
		for i := range all {
			require.NoError(t, n.Send(ID("probe", int64(i)), "Note", 1))
		}
		time.Sleep(2 * time.Minute)
		synctest.Wait()
		require.Zero(t, n.Active("probe"))
		require.LessOrEqual(t, most.Load(), int64(3*leaveGroup/2))
	})
}

func TestStubsPoolsAndSingletons(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Stub[probe]("chat", Shards(8)), Singleton[probe]("world"), Pool[probe]("crew", Size(3)))
		if cfg.Cluster != nil {
			time.Sleep(time.Second) // it activates its shards after Start
		}
		require.Equal(t, 8, n.Active("chat"))
		require.Equal(t, 1, n.Active("world"))
		h := StubForName(n, "chat", "guild-7")
		require.Equal(t, h.Ref(), StubForName(n, "chat", "guild-7").Ref())
		require.ErrorIs(t, n.Call(bg, ID("chat", 8), "Log", nil), ErrNoActor)
		require.ErrorIs(t, n.Call(bg, Name("chat", "x"), "Log", nil), ErrNoActor)
		require.ErrorIs(t, n.Call(bg, ID("crew", 3), "Log", nil), ErrNoActor)
		seen := map[Ref]int{}
		for range 9 {
			seen[Pick(n, "crew").Ref()]++
		}
		require.Equal(t, map[Ref]int{ID("crew", 0): 3, ID("crew", 1): 3, ID("crew", 2): 3}, seen)
		require.Equal(t, PickFor(n, "crew", 99).Ref(), PickFor(n, "crew", 99).Ref())
		require.Error(t, Broadcast(n, "ghost", &addMethod, addArgs{}))
	})
}

func TestStartFailsWithItsShards(t *testing.T) {
	n, err := New(Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	Provide(n, &probeHooks{activate: func(context.Context, *probe) error { return errors.New("no table") }})
	require.NoError(t, n.Register(Singleton[probe]("world")))
	require.ErrorIs(t, n.Start(bg), ErrActivation)
	require.ErrorIs(t, n.Call(bg, ID("world", 0), "Log", nil), ErrStopped)
}

// Members of a pool that kinds before it have called are the ones that stay.
func TestPoolCalledBeforeItsStart(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		hooks := &probeHooks{activate: func(ctx context.Context, p *probe) error {
			if p.Ref().Kind == "a" {
				return CallFrom(ctx, p, ID("b", 0), "Note", nil, 7)
			}
			return nil
		}}
		n := startWith(t, cfg, hooks, Singleton[probe]("a"), Pool[probe]("b", Size(1)))
		require.NoError(t, n.Call(bg, ID("a", 0), "Log", nil)) // a cluster activates it after Start
		var log []int64
		require.NoError(t, n.Call(bg, ID("b", 0), "Log", &log))
		require.Equal(t, []int64{7}, log)
		require.NoError(t, n.Stop(bg))
		require.Equal(t, n.Count("b", CountActivations), n.Count("b", CountDeactivations))
	})
}
