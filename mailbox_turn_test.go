// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/core/sched"
)

func TestGoexitInHandler(t *testing.T) {
	for _, options := range [][]Option{nil, {Inline()}} {
		n := startNode(t, Config{}, Virtual[probe]("probe", options...))
		ref := ID("probe", 1)
		require.NoError(t, n.Call(bg, ref, "Note", nil, 1))
		errs := make(chan error, 1)
		go func() {
			defer close(errs)
			errs <- do(t, n, ref, func(context.Context, *probe) error { runtime.Goexit(); return nil })
		}()
		if err, ok := <-errs; ok {
			require.ErrorIs(t, err, ErrPanic)
		} else {
			require.NotEmpty(t, options, "an inline handler takes its caller along")
		}
		require.NoError(t, n.Call(bg, ref, "Note", nil, 2))
		var log []int64
		require.NoError(t, n.Call(bg, ref, "Log", &log))
		require.Equal(t, []int64{2}, log)
	}
}

// A handler of a reentrant kind may be run by a plain send, a timer, a
// continuation or on the caller's goroutine (Inline), and call from there.
func TestReentrantCallsFromEveryKindOfTurn(t *testing.T) {
	hooks := &probeHooks{}
	n := startWith(t, Config{}, hooks, Virtual[probe]("probe", Reentrant(), Inline()), Virtual[probe]("other"))
	done := make(chan error, 1)
	callBack := func(ctx context.Context, p *probe) error {
		return CallFrom(ctx, p, ID("other", 1), "Run", nil, func(ctx context.Context, o *probe) error {
			return CallFrom(ctx, o, p.Ref(), "Note", nil, 1)
		})
	}
	report := func(ctx context.Context, p *probe) error {
		done <- callBack(ctx, p)
		return nil
	}
	require.NoError(t, n.Send(ID("probe", 1), "Run", report))
	require.NoError(t, <-done, "send")
	require.NoError(t, do(t, n, ID("probe", 1), report))
	require.NoError(t, <-done, "inline")
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		p.After(time.Millisecond, func(ctx context.Context) { _ = report(ctx, p) })
		return nil
	}))
	require.NoError(t, <-done, "timer")
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
		return p.Do(func(ctx context.Context) { _ = report(ctx, p) })
	}))
	require.NoError(t, <-done, "Do")
}

// Messages that wait in a row are handled under one frame. Whichever way one of them
// ends, it costs itself only, and its caller hears of it.
func TestFailuresInARowOfMessages(t *testing.T) {
	refused := errors.New("refused")
	ends := []struct {
		run  func(context.Context, *probe) error
		want error
	}{
		{func(context.Context, *probe) error { return nil }, nil},
		{func(context.Context, *probe) error { return refused }, refused},
		{panics, ErrPanic},
		{func(context.Context, *probe) error { runtime.Goexit(); return nil }, ErrPanic},
	}
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", Supervise(Supervision{Directive: Resume})))
		ref, release := ID("probe", 1), make(chan struct{})
		require.NoError(t, n.Send(ref, "Run", func(context.Context, *probe) error { <-release; return nil }))
		outcomes := make([]error, len(ends))
		for i, end := range ends {
			go func() { outcomes[i] = do(t, n, ref, end.run) }()
			synctest.Wait()
			require.NoError(t, n.Send(ref, "Note", 2*i))
			require.NoError(t, n.Send(ref, "Run", end.run))
			require.NoError(t, n.Send(ref, "Note", 2*i+1))
		}
		close(release)
		var log []int64
		require.NoError(t, n.Call(bg, ref, "Log", &log))
		require.Equal(t, []int64{0, 1, 2, 3, 4, 5, 6, 7}, log)
		synctest.Wait()
		for i, end := range ends {
			require.ErrorIs(t, outcomes[i], end.want)
		}
		require.EqualValues(t, 4, n.Count("probe", CountPanics))
	})
}

func TestInlinePanicPrecedesQueuedWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", Inline()))
		ref, ran := ID("probe", 1), false
		require.NoError(t, n.Call(bg, ref, "Note", nil, 1))
		synctest.Wait()
		require.ErrorIs(t, do(t, n, ref, func(ctx context.Context, p *probe) error {
			require.NoError(t, p.Do(func(context.Context) { ran = true }))
			return panics(ctx, p)
		}), ErrPanic)
		synctest.Wait()
		require.False(t, ran, "it could save the handler's unfinished changes")
	})
}

// An actor that passes on the error of a callee which panicked has not panicked.
func TestPanicOfACalleeIsNotTheCallers(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("caller"), Virtual[probe]("callee"))
	for _, end := range []func(context.Context, *probe) error{panics, func(context.Context, *probe) error { runtime.Goexit(); return nil }} {
		require.ErrorIs(t, do(t, n, ID("caller", 1), func(ctx context.Context, p *probe) error {
			return CallFrom(ctx, p, ID("callee", 1), "Run", nil, end)
		}), ErrPanic)
	}
	// After a Goexit the caller hears of it before the callee restarts.
	require.NoError(t, n.Call(bg, ID("callee", 1), "Note", nil, 1))
	require.EqualValues(t, 2, n.Count("callee", CountRestarts))
	require.Zero(t, n.Count("caller", CountRestarts))
}

// Several goroutines of a reentrant actor's handler call at once, and some of the actors
// that they call call back.
func TestReentrantCallsInParallel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", Reentrant()), Virtual[probe]("other"))
		me := ID("probe", 1)
		inside := 0 // touched on the turn only
		back := func(ctx context.Context, p *probe) error {
			return CallFrom(ctx, p, me, "Run", nil, func(context.Context, *probe) error {
				inside++
				time.Sleep(10 * time.Millisecond)
				inside--
				require.Zero(t, inside, "one at a time")
				return nil
			})
		}
		wait := func(context.Context, *probe) error { time.Sleep(50 * time.Millisecond); return nil }
		for range 20 {
			start := time.Now()
			require.NoError(t, do(t, n, me, func(ctx context.Context, _ *probe) error {
				var wg sync.WaitGroup
				errs := make([]error, 8)
				for i := range errs {
					wg.Go(func() {
						time.Sleep(time.Duration(i) * time.Millisecond)
						call := back
						if i%2 == 1 {
							call = wait
						}
						errs[i] = n.Call(ctx, ID("other", int64(i)), "Run", nil, call)
					})
				}
				wg.Wait()
				inside++
				inside--
				return errors.Join(errs...)
			}))
			require.LessOrEqual(t, time.Since(start), 60*time.Millisecond)
		}
	})
}

// An actor whose handler panics while another of its handlers waits is restarted, too.
func TestPanicInCallBack(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe", Reentrant()), Virtual[probe]("other"))
	me := ID("probe", 1)
	require.ErrorIs(t, do(t, n, me, func(ctx context.Context, p *probe) error {
		p.log = []int64{1}
		return CallFrom(ctx, p, ID("other", 1), "Run", nil, func(ctx context.Context, o *probe) error {
			return CallFrom(ctx, o, me, "Run", nil, panics)
		})
	}), ErrPanic)
	var log []int64
	require.NoError(t, n.Call(bg, me, "Log", &log))
	require.Empty(t, log, "a new instance")
	require.EqualValues(t, 1, n.Count("probe", CountRestarts))
}

// An actor that always has mail lets other goroutines run after each Budget of
// messages, not when the runtime takes the processor away from it, 10 ms later.
func TestBudgetLetsOthersRun(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const messages = 20000
	n := startNode(t, Config{CallTimeout: time.Minute}, Virtual[probe]("probe", Budget(16)))
	var handled, seen, work atomic.Int64
	done := make(chan struct{})
	busy := func(context.Context, *probe) error {
		for range 400 { // about 2 us, which the clock of Windows cannot measure
			work.Add(1)
		}
		switch handled.Add(1) {
		case 100:
			go func() { seen.Store(handled.Load()) }()
		case messages:
			close(done)
		}
		return nil
	}
	require.NoError(t, do(t, n, ID("probe", 1), func(context.Context, *probe) error {
		for range messages {
			if err := n.Send(ID("probe", 1), "Run", busy); err != nil {
				return err
			}
		}
		return nil
	}))
	<-done
	require.Less(t, seen.Load(), int64(1000))
}

type runFunc = func(ctx context.Context, p *probe) error

// signals returns a handler that closes ch.
func signals(ch chan struct{}) runFunc {
	return func(context.Context, *probe) error { close(ch); return nil }
}

// TestWokenActorDoesNotWait has a handler that wakes another actor, which is
// then to run on the same worker, and waits for it in one way or another.
func TestWokenActorDoesNotWait(t *testing.T) {
	a, b, c := ID("probe", 1), ID("probe", 2), ID("probe", 3)
	for name, tc := range map[string]struct {
		run  func(n *Node, ran chan struct{}) runFunc
		most time.Duration
	}{
		"by a channel": {func(_ *Node, ran chan struct{}) runFunc {
			return func(_ context.Context, p *probe) error {
				err := SendFrom(p, b, "Run", signals(ran))
				<-ran
				return err
			}
		}, 2 * sched.CheckPeriod},
		"by a call": {func(_ *Node, ran chan struct{}) runFunc {
			return func(ctx context.Context, p *probe) error {
				if err := SendFrom(p, b, "Run", signals(ran)); err != nil {
					return err
				}
				return CallFrom(ctx, p, c, "Run", nil, func(context.Context, *probe) error { <-ran; return nil })
			}
		}, 0},
		"in its next message": {func(_ *Node, ran chan struct{}) runFunc {
			return func(_ context.Context, p *probe) error {
				if err := SendFrom(p, a, "Run", func(context.Context, *probe) error { <-ran; return nil }); err != nil {
					return err
				}
				return SendFrom(p, b, "Run", signals(ran))
			}
		}, 0},
		"in its system lane": {func(_ *Node, ran chan struct{}) runFunc {
			return func(_ context.Context, p *probe) error {
				if err := p.Do(func(context.Context) { <-ran }); err != nil {
					return err
				}
				return SendFrom(p, b, "Run", signals(ran))
			}
		}, 0},
		"not at all": {func(_ *Node, ran chan struct{}) runFunc {
			return func(_ context.Context, p *probe) error {
				_ = SendFrom(p, b, "Run", signals(ran))
				runtime.Goexit()
				return nil
			}
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := startNode(t, Config{}, Virtual[probe]("probe"))
				for _, ref := range []Ref{a, b, c} {
					require.NoError(t, do(t, n, ref, func(context.Context, *probe) error { return nil }))
				}
				ran, begin := make(chan struct{}), time.Now()
				require.NoError(t, n.Send(a, "Run", tc.run(n, ran)))
				<-ran
				require.LessOrEqual(t, time.Since(begin), tc.most)
			})
		})
	}
}

// TestWokenActorKeepsOrder has a handler that sends several messages to an idle
// actor: the first goes with the actor, the others through its mailbox.
func TestWokenActorKeepsOrder(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	for range 100 {
		var got []int
		done := make(chan struct{})
		require.NoError(t, n.Send(ID("probe", 1), "Run", runFunc(func(_ context.Context, p *probe) error {
			for i := range 4 {
				if err := SendFrom(p, ID("probe", 2), "Run", runFunc(func(context.Context, *probe) error {
					got = append(got, i)
					return nil
				})); err != nil {
					return err
				}
			}
			return SendFrom(p, ID("probe", 2), "Run", signals(done))
		})))
		<-done
		require.Equal(t, []int{0, 1, 2, 3}, got)
	}
}

// TestTurnContextEnds keeps the contexts of handlers beyond their turns.
func TestTurnContextEnds(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	for _, asked := range []bool{false, true} {
		var left context.Context
		require.NoError(t, do(t, n, ID("probe", 1), func(ctx context.Context, _ *probe) error {
			left = ctx
			if asked {
				require.NotNil(t, ctx.Done())
			}
			return ctx.Err()
		}))
		require.ErrorIs(t, left.Err(), context.Canceled)
		<-left.Done()
	}
}

// TestWokenActorsHammer has balls thrown from actor to actor, now and then by a
// handler that is slow, so that workers and checkSlots take cells from each other.
func TestWokenActorsHammer(t *testing.T) {
	const actors, balls, throws = 20, 8, 1500
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	var landed sync.WaitGroup
	landed.Add(balls)
	var throw func(left int) runFunc
	throw = func(left int) runFunc {
		return func(_ context.Context, p *probe) error {
			if left == 0 {
				landed.Done()
				return nil
			}
			err := SendFrom(p, ID("probe", rand.Int64N(actors)), "Run", throw(left-1))
			if left%500 == 0 {
				time.Sleep(2 * sched.CheckPeriod)
			}
			return err
		}
	}
	for range balls {
		require.NoError(t, n.Send(ID("probe", 0), "Run", throw(throws)))
	}
	landed.Wait()
	require.NoError(t, n.Stop(bg))
}

// TestDiscardEmptiesEnvelope: a worker that finds a message in its envelope
// takes it for one that was handed over with the next cell.
func TestDiscardEmptiesEnvelope(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[quietActor]("quiet")))
	k := n.kindOf("quiet")
	e := envelope{m: k.byName["Nothing"]}
	k.discard(ID("quiet", 1), &e, CountDropStopped, ErrStopped)
	require.Equal(t, envelope{}, e)
}

type quietActor struct{ Actor }

func (*quietActor) Nothing(context.Context) error { return nil }

// TestEndedCellForgetsItsWorker: a worker's slab of contexts refers to the cells that it has run. If
// those referred to their last workers, the garbage collector could free none of the chain.
func TestEndedCellForgetsItsWorker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe"))
		for id, end := range []func(*probe){(*probe).Passivate, (*probe).Stop} {
			var c *cell
			require.NoError(t, do(t, n, ID("probe", int64(id)), func(_ context.Context, p *probe) error {
				c = p.cell
				end(p)
				return nil
			}))
			synctest.Wait()
			require.Equal(t, stateGone, c.state)
			require.True(t, c.turn == nil, "the cell still refers to its worker")
		}
	})
}
