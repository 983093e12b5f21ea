// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/core/sched"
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

// TestWokenActorOfALentWorker: a blocked handler delays it for a limited time, and the longer period
// of a lent worker does not apply to the worker's next job.
func TestWokenActorOfALentWorker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Local[sprinter]("sprinter"))
		ran, blocks := make(chan struct{}, 1), false
		second, err := Spawn(n, "sprinter", func(r *sprinter) { r.do = func(*sprinter) { ran <- struct{}{} } })
		require.NoError(t, err)
		first, err := Spawn(n, "sprinter", func(r *sprinter) {
			r.do = func(r *sprinter) {
				require.NoError(t, SendFrom(r, second, "Baton"))
				if blocks {
					time.Sleep(time.Second)
				}
			}
		})
		require.NoError(t, err)
		lend := func() {
			synctest.Wait()
			turn, err := n.SendEncodedHere(first, n.Kinds()[0].Methods[0].Info().Number, nil, AccessSystem)
			require.NoError(t, err)
			go turn()
		}
		delay := func(send func()) time.Duration {
			begun := time.Now()
			send()
			<-ran
			synctest.Wait()
			return time.Since(begun)
		}
		send := func() { require.NoError(t, n.Send(first, "Baton")) }
		delay(send) // now there is a worker
		time.Sleep(time.Second)
		require.Zero(t, delay(lend))
		blocks = true
		require.LessOrEqual(t, delay(send), 2*sched.CheckPeriod)
		time.Sleep(time.Minute)
		require.Equal(t, 2*sched.LentCheckPeriod, delay(lend))
		time.Sleep(time.Minute)
	})
}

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
		require.LessOrEqual(t, turns.Load(), int32(sched.LentJobs))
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

func TestErrorsKeepTheirIdentity(t *testing.T) {
	for code, want := range sentinels {
		c, u, text := EncodeError(&CallError{To: ID("a", 1), Method: "M", Err: want})
		require.Equal(t, code, c)
		back := DecodeError(c, u, text)
		require.ErrorIs(t, back, want)
		require.Equal(t, text, back.Error())
	}
	poor := &UserError{Code: 7, Text: "not enough gold"}
	back := DecodeError(EncodeError(poor))
	require.ErrorIs(t, back, poor)
	require.False(t, errors.Is(DecodeError(EncodeError(errors.New("x"))), poor))
	require.ErrorIs(t, DecodeError(EncodeError(context.DeadlineExceeded)), context.DeadlineExceeded)
}

// TestErrorsOfInnerCalls: "it was not done" is said of one call, and not of the handler's that
// made it. Whatever else there is in its error is found, on the same node and from another.
func TestErrorsOfInnerCalls(t *testing.T) {
	poor := &UserError{Code: 7, Text: "not enough gold"}
	inner := func(cause error) error {
		return fmt.Errorf("buy: %w", &CallError{To: ID("bag", 1), Method: "Put", Err: cause})
	}
	fromNode := func(err error) error {
		status, err := replyStatus(err)
		require.Equal(t, byte(frame.ReplyFailed), status)
		return parseError(appendError(nil, err))
	}
	for name, arrive := range map[string]func(error) error{"here": func(err error) error { return err }, "from another node": fromNode} {
		outer := func(cause error) error {
			return &CallError{To: ID("shop", 1), Method: "Buy", Sent: true, Err: arrive(cause)}
		}
		for _, cause := range notDone {
			err := outer(inner(cause))
			require.NotErrorIs(t, err, cause, name)
			require.ErrorContains(t, err, cause.Error(), name)
			require.ErrorIs(t, outer(cause), cause, "%s: the handler says it itself", name)
		}
		require.ErrorIs(t, outer(inner(poor)), poor, name)
		require.ErrorIs(t, outer(inner(ErrTimeout)), context.DeadlineExceeded, name)
		require.ErrorIs(t, outer(inner(ErrCallCycle)), ErrCallCycle, name)
	}
	own := &CallError{To: ID("shop", 1), Method: "Buy", Err: &activationError{inner(ErrMailboxFull)}}
	require.ErrorIs(t, own, ErrActivation, "the handler did not run")
}

// TestNestedCallsPayOnce: a shop that was paid and finds the bag full is not paid again by a
// caller who repeats what was not done.
func TestNestedCallsPayOnce(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("shop"), Virtual[probe]("bag", MailboxLimit(1)))
	release, busy := make(chan struct{}), make(chan struct{})
	require.NoError(t, n.Send(ID("bag", 1), "Run", func(context.Context, *probe) error { close(busy); <-release; return nil }))
	<-busy
	require.NoError(t, n.Send(ID("bag", 1), "Note", 1))
	paid := 0
	buy := func(ctx context.Context, p *probe) error {
		paid++
		return CallFrom(ctx, p, ID("bag", 1), "Note", nil, 1)
	}
	err := do(t, n, ID("shop", 1), buy)
	close(release)
	require.ErrorContains(t, err, ErrMailboxFull.Error())
	require.NotErrorIs(t, err, ErrMailboxFull)
	require.Equal(t, 1, paid)
}

// nilError is what handlers return that declare var err *nilError.
type nilError struct{ text string }

func (e *nilError) Error() string { return e.text }

func TestSoundError(t *testing.T) {
	var none *nilError
	err := soundError(none)
	require.ErrorContains(t, err, "*troupe.nilError")
	sound := errors.New("sound")
	require.Equal(t, sound, soundError(sound))
	require.NoError(t, soundError(nil))
}

func TestParseRef(t *testing.T) {
	for text, want := range map[string]Ref{
		"player/42": ID("player", 42), "player/-1": ID("player", -1), `player/"42"`: Name("player", "42"),
		"guild/reds": Name("guild", "reds"), "match@n1/7": {Kind: "match", Node: "n1", ID: 7},
		"page/a/b c": Name("page", "a/b c"), `page/"\"x"`: Name("page", `"x`),
	} {
		got, err := ParseRef(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
		require.Equal(t, text, want.String())
	}
	for _, text := range []string{"", "player", "/1", "player/", `player/"1`} {
		_, err := ParseRef(text)
		require.ErrorIs(t, err, ErrBadArguments, text)
	}
}

func TestText(t *testing.T) {
	type point struct{ X, Y int }
	for text, want := range map[Text]any{
		"10": 10, "-3": int8(-3), "2.5": 2.5, "true": true, "bread": "bread", `"two words"`: "two words", "12": "12",
		"1h30m": 90 * time.Minute, "2026-01-02T03:04:05Z": time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
		`{"X":1,"Y":2}`: point{1, 2}, "[1,2]": []int{1, 2}, "null": (*point)(nil), `""`: "",
	} {
		got := reflect.New(reflect.TypeOf(want)).Elem()
		require.NoError(t, assign(got, text), text)
		require.Equal(t, want, got.Interface())
	}
	for text, want := range map[Text]any{"300": int8(0), "1.5": 0, "yes": false, "soon": time.Time{}, "": 0, "[1": []int{}, "5": time.Second} {
		require.Error(t, assign(reflect.New(reflect.TypeOf(want)).Elem(), text), "%q as %T", text, want)
	}
}

func TestByNameChecks(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	ref := ID("probe", 1)
	var sum int64
	var text string
	require.NoError(t, n.Call(bg, ref, "Sum", Results(&sum, &text), 1, 2, 3, "x"))
	require.Equal(t, int64(6), sum)
	require.Equal(t, "x!", text)
	var narrow int8
	require.NoError(t, n.Call(bg, ref, "Sum", Results(&narrow, &text), int64(1), uint64(2), float32(3), "x"))
	for name, tc := range map[string]struct {
		ref    Ref
		method string
		result any
		args   []any
		want   error
	}{
		"nobody":           {Ref{}, "Sum", nil, nil, ErrNoActor},
		"unknown kind":     {ID("ghost", 1), "Sum", nil, nil, ErrUnknownKind},
		"unknown method":   {ref, "Nope", nil, nil, ErrUnknownMethod},
		"hook":             {ref, "OnActivate", nil, nil, ErrUnknownMethod},
		"promoted":         {ref, "Stop", nil, nil, ErrUnknownMethod},
		"too few":          {ref, "Sum", nil, []any{1}, ErrBadArguments},
		"too many":         {ref, "Note", nil, []any{1, 2}, ErrBadArguments},
		"wrong type":       {ref, "Note", nil, []any{"one"}, ErrBadArguments},
		"nil number":       {ref, "Note", nil, []any{nil}, ErrBadArguments},
		"does not fit":     {ref, "Sum", nil, []any{int64(1) << 40, 0, 0, ""}, ErrBadArguments},
		"negative":         {ref, "Sum", nil, []any{1, -1, 0, ""}, ErrBadArguments},
		"fraction":         {ref, "Note", nil, []any{1.5}, ErrBadArguments},
		"one for two":      {ref, "Sum", &sum, []any{1, 2, 3, "x"}, ErrBadArguments},
		"not a pointer":    {ref, "Log", 5, nil, ErrBadArguments},
		"nil pointer":      {ref, "Log", (*[]int64)(nil), nil, ErrBadArguments},
		"other result":     {ref, "Log", new(string), nil, ErrBadArguments},
		"result for none":  {ref, "Note", new(int), []any{1}, ErrBadArguments},
		"shard of no stub": {Ref{Kind: "probe", Node: "elsewhere", ID: 1}, "Log", nil, nil, ErrUnreachable},
	} {
		err := n.Call(bg, tc.ref, tc.method, tc.result, tc.args...)
		require.ErrorIs(t, err, tc.want, name)
		var ce *CallError
		require.ErrorAs(t, err, &ce, name)
		require.True(t, ce.SafeToRetry(), name)
		if tc.result == nil {
			require.ErrorIs(t, n.Send(tc.ref, tc.method, tc.args...), tc.want, name)
		}
	}
}

func TestCallByName(t *testing.T) {
	n := startNode(t, Config{}, Virtual[counter]("counter"))
	var got int64
	for i := range 3 {
		require.NoError(t, n.Call(context.Background(), ID("counter", 7), "Add", &got, 2))
		require.Equal(t, int64(2*(i+1)), got)
	}
	err := n.Call(context.Background(), ID("counter", 7), "Boom", nil)
	require.ErrorIs(t, err, ErrPanic)
	require.NoError(t, n.Call(context.Background(), ID("counter", 7), "Add", &got, 1))
	require.Equal(t, int64(1), got, "a restart starts from a new instance")
	err = n.Call(context.Background(), ID("counter", 7), "Fail", nil)
	require.ErrorIs(t, err, errFail)
}

func BenchmarkCallByName(b *testing.B) {
	n := startNode(b, Config{}, Virtual[counter]("counter"))
	b.ReportAllocs()
	ref := ID("counter", 1)
	var out int64
	for range b.N {
		if err := n.Call(context.Background(), ref, "Add", &out, int64(1)); err != nil {
			b.Fatal(err)
		}
	}
}
