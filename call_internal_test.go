// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// An OnActivate that calls the actor whose call activates it waits for itself.
func TestCallCycleThroughActivation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var err error
		hooks := &probeHooks{activate: func(ctx context.Context, p *probe) error {
			if p.ID() == 2 {
				err = CallFrom(ctx, p, ID("probe", 1), "Note", nil, 1)
			}
			return nil
		}}
		n := startWith(t, Config{}, hooks, Virtual[probe]("probe"))
		start := time.Now()
		require.NoError(t, do(t, n, ID("probe", 1), func(ctx context.Context, p *probe) error {
			return CallFrom(ctx, p, ID("probe", 2), "Note", nil, 1)
		}))
		require.ErrorIs(t, err, ErrCallCycle)
		require.Zero(t, time.Since(start), "it fails at once")
	})
}

// The same with Spawn, which waits for OnActivate.
func TestCallCycleThroughSpawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var err error
		hooks := &probeHooks{activate: func(ctx context.Context, p *probe) error {
			if p.Ref().Kind == "child" {
				err = CallFrom(ctx, p, ID("probe", 1), "Note", nil, 1)
			}
			return nil
		}}
		n := startWith(t, Config{}, hooks, Virtual[probe]("probe"), Local[probe]("child"))
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			_, err := Spawn[probe](p, "child", nil)
			return err
		}))
		require.ErrorIs(t, err, ErrCallCycle)
	})
}

// lateContext has a deadline that its Done notices late, as happens when the
// machine is busy.
type lateContext struct {
	context.Context
	at time.Time
}

func (l lateContext) Deadline() (time.Time, bool) { return l.at, true }

// Retries counts for calls that run inline, too.
func TestRetriesOfInlineCalls(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe", Inline(), Retries(2), Supervise(Supervision{Backoff: time.Millisecond})))
	ref := ID("probe", 1)
	require.NoError(t, n.Call(bg, ref, "Note", nil, 1)) // active and soon idle
	var tries atomic.Int32
	for range 3 {
		tries.Store(0)
		err := do(t, n, ref, func(context.Context, *probe) error {
			if tries.Add(1) == 1 {
				panic("once")
			}
			return nil
		})
		require.NoError(t, err)
	}
}

// echoer answers when it likes, which is often when its caller gives up.
type echoer struct{ Actor }

func (e *echoer) Small(_ context.Context, v int64, spin int) (int64, error) {
	for range spin {
		runtime.Gosched()
	}
	return -v, nil
}

func (e *echoer) Large(ctx context.Context, v int64, spin int) (string, int64, error) {
	_, _ = e.Small(ctx, v, spin)
	return strings.Repeat("x", int(v%50)), v, nil
}

// TestCallsHammer: callers give up at the moment of the reply, again and again, while
// the records of their calls are used for others. A reply is that of the call or there
// is none (C1 to C3).
func TestCallsHammer(t *testing.T) {
	n := startNode(t, Config{}, Virtual[echoer]("echoer"), Virtual[echoer]("inline", Inline()))
	const callers, each = 8, 1500
	var answered, gaveUp [callers]int
	var wg sync.WaitGroup
	for caller := range callers {
		wg.Go(func() {
			r := rand.New(rand.NewPCG(1, uint64(caller)))
			for i := range int64(each) {
				v := i*callers + int64(caller)
				ref := ID("echoer", r.Int64N(4))
				if r.IntN(4) == 0 {
					ref.Kind = "inline"
				}
				ctx, cancel := context.WithCancel(bg)
				if r.IntN(3) > 0 {
					time.AfterFunc(time.Duration(r.IntN(60))*time.Microsecond, cancel)
				}
				var small, id int64
				var text string
				var err error
				if r.IntN(2) == 0 {
					err = n.Call(ctx, ref, "Small", &small, v, r.IntN(20))
					id = -small
				} else if err = n.Call(ctx, ref, "Large", Results(&text, &id), v, r.IntN(20)); err == nil && len(text) != int(v%50) {
					t.Errorf("call %d got a text of %d bytes", v, len(text))
				}
				cancel()
				switch {
				case err == nil && id != v:
					t.Errorf("call %d got the reply of %d", v, id)
				case err == nil:
					answered[caller]++
				case errors.Is(err, ErrCanceled):
					gaveUp[caller]++
				default:
					t.Errorf("call %d: %v", v, err)
				}
			}
		})
	}
	wg.Wait()
	for caller := range callers {
		require.Positive(t, answered[caller])
		require.Positive(t, gaveUp[caller], "nobody gave up: the test shows nothing")
	}
}

func TestCallCycle(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"), Virtual[probe]("again", Reentrant()))
	a, b := ID("probe", 1), ID("probe", 2)
	err := do(t, n, a, func(ctx context.Context, pa *probe) error {
		return CallFrom(ctx, pa, b, "Run", nil, func(ctx context.Context, pb *probe) error {
			// Through the node, too: the context knows who waits.
			return pb.Node().Call(ctx, a, "Log", nil)
		})
	})
	require.ErrorIs(t, err, ErrCallCycle)
	require.ErrorContains(t, err, "probe/1 -> probe/2 -> probe/1")
	err = do(t, n, a, func(ctx context.Context, pa *probe) error {
		return CallFrom(ctx, pa, a, "Log", nil)
	})
	require.ErrorIs(t, err, ErrCallCycle, "itself")

	r := ID("again", 1)
	var log []int64
	err = do(t, n, r, func(ctx context.Context, p *probe) error {
		p.log = append(p.log, 1)
		err := CallFrom(ctx, p, b, "Run", nil, func(ctx context.Context, pb *probe) error {
			return CallFrom(ctx, pb, r, "Note", nil, 2)
		})
		p.log = append(p.log, 3)
		return err
	})
	require.NoError(t, err)
	require.NoError(t, n.Call(bg, r, "Log", &log))
	require.Equal(t, []int64{1, 2, 3}, log)
}

func TestDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{CallTimeout: time.Second}, Virtual[probe]("probe"))
		slow := func(ctx context.Context, p *probe) error {
			<-ctx.Done()
			return ctx.Err()
		}
		start := time.Now()
		err := n.Call(bg, ID("probe", 1), "Run", nil, slow)
		require.ErrorIs(t, err, ErrTimeout)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.InDelta(t, time.Second, time.Since(start), float64(50*time.Millisecond))
		var ce *CallError
		require.ErrorAs(t, err, &ce)
		require.False(t, ce.SafeToRetry(), "in doubt")

		ctx, cancel := context.WithTimeout(bg, 200*time.Millisecond)
		start = time.Now()
		err = n.Call(ctx, ID("probe", 2), "Run", nil, func(ctx context.Context, p *probe) error {
			// The deadline travels: the inner call gives up with the outer.
			return CallFrom(ctx, p, ID("probe", 3), "Run", nil, slow)
		})
		cancel()
		require.ErrorIs(t, err, ErrTimeout)
		require.InDelta(t, 200*time.Millisecond, time.Since(start), float64(50*time.Millisecond))

		ctx, cancel = context.WithCancel(bg)
		go func() { time.Sleep(100 * time.Millisecond); cancel() }()
		err = n.Call(ctx, ID("probe", 4), "Run", nil, slow)
		require.ErrorIs(t, err, ErrCanceled)
		require.ErrorIs(t, err, context.Canceled)
	})
}

// A caller that gave up must not have its message handled later.
func TestExpiredCallsAreNotHandled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var dead []DeadLetter
		n := startNode(t, Config{DeadLetter: letters(&dead, &mu)}, Virtual[probe]("probe"))
		release := make(chan struct{})
		go func() {
			_ = do(t, n, ID("probe", 1), func(context.Context, *probe) error { <-release; return nil })
		}()
		synctest.Wait()
		ctx, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		require.ErrorIs(t, n.Call(ctx, ID("probe", 1), "Note", nil, 1), ErrTimeout)
		close(release)
		var log []int64
		require.NoError(t, n.Call(bg, ID("probe", 1), "Log", &log))
		require.Empty(t, log)
		mu.Lock()
		defer mu.Unlock()
		require.Len(t, dead, 1)
		require.ErrorIs(t, dead[0].Reason, ErrTimeout)
	})
}

// sleeper does not look at its context.
type sleeper struct{ Actor }

// Nap takes a minute if it is to be long.
func (s *sleeper) Nap(_ context.Context, long bool) (int64, error) {
	if long {
		time.Sleep(time.Minute)
	}
	return 5, nil
}

// sprinter does what the test says, with each baton.
type sprinter struct {
	Actor
	do func(*sprinter)
}

func (r *sprinter) Baton(context.Context) error { r.do(r); return nil }

func TestSendEncodedHere(t *testing.T) {
	// run has a row of idle sprinters, and send sends to the first.
	run := func(name string, sprinters int, do func(), test func(t *testing.T, n *Node, send func() func())) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := startNode(t, Config{}, Local[sprinter]("sprinter"), Virtual[sleeper]("sleeper"))
				var first Ref
				for range sprinters {
					next := first
					pass := func(r *sprinter) {
						if do(); !next.IsZero() {
							require.NoError(t, SendFrom(r, next, "Baton"))
						}
					}
					ref, err := Spawn(n, "sprinter", func(r *sprinter) { r.do = pass })
					require.NoError(t, err)
					first = ref
				}
				require.NoError(t, n.Send(ID("sleeper", 1), "Nap", false)) // now there is a worker
				test(t, n, func() func() {
					synctest.Wait()
					turn, err := n.SendEncodedHere(first, n.Kinds()[1].Methods[0].Info().Number, nil, AccessSystem)
					require.NoError(t, err)
					return turn
				})
			})
		})
	}
	var turns atomic.Int32
	slow := func() { time.Sleep(time.Second); turns.Add(1) }
	run("what comes meanwhile waits", 1, slow, func(t *testing.T, _ *Node, send func() func()) {
		turn := send()
		require.Nil(t, send(), "it is not idle")
		time.Sleep(time.Minute)
		require.Zero(t, turns.Load())
		turn()
		require.EqualValues(t, 2, turns.Swap(0))
	})
	run("a worker goes on with a long row", 10, slow, func(t *testing.T, _ *Node, send func() func()) {
		send()()
		require.LessOrEqual(t, turns.Load(), int32(lentCells))
		time.Sleep(time.Minute)
		require.EqualValues(t, 10, turns.Swap(0))
	})
	run("Stop waits for the turn", 1, slow, func(t *testing.T, n *Node, send func() func()) {
		go send()()
		require.NoError(t, n.Stop(t.Context()))
		require.EqualValues(t, 1, turns.Swap(0))
	})
	run("the handler ends the goroutine", 1, func() { turns.Add(1); runtime.Goexit() }, func(t *testing.T, n *Node, send func() func()) {
		for range 2 {
			go send()()
			time.Sleep(time.Minute)
		}
		require.NoError(t, n.Stop(t.Context()))
		require.EqualValues(t, 2, turns.Swap(0))
	})
}

// CallEncodedHere runs the turn of an idle actor itself, and ends with it; for a busy one it
// waits as CallEncoded does.
func TestCallEncodedHere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[sleeper]("sleeper"))
		ref := ID("sleeper", 1)
		require.NoError(t, n.Call(t.Context(), ref, "Nap", nil, false))
		nap := n.Kinds()[0].Methods[0].Info().Number
		long := []byte{1 << 3, 1} // field 1: true
		call := func(f func(context.Context, Ref, int32, []byte, Access) ([]byte, error)) (took time.Duration, err error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			begun := time.Now()
			_, err = f(ctx, ref, nap, long, AccessSystem)
			return time.Since(begun), err
		}
		synctest.Wait() // until the actor is idle
		took, err := call(n.CallEncodedHere)
		require.NoError(t, err)
		require.Equal(t, time.Minute, took)
		took, err = call(n.CallEncoded)
		require.ErrorIs(t, err, ErrTimeout)
		require.Less(t, took, 2*time.Second)
		took, err = call(n.CallEncodedHere)
		require.ErrorIs(t, err, ErrTimeout)
		require.Less(t, took, 2*time.Second)
	})
}
