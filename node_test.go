// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// What is queued when an actor stops is handled first; what comes later is
// refused, not forgotten.
func TestStopAnswersEverybody(t *testing.T) {
	n := startNode(t, Config{}, Local[probe]("probe"))
	ref, err := Spawn[probe](n, "probe", nil)
	require.NoError(t, err)
	started, release := make(chan struct{}), make(chan struct{})
	require.NoError(t, n.Send(ref, "Run", func(_ context.Context, p *probe) error {
		close(started)
		<-release
		p.Stop()
		return nil
	}))
	<-started
	results := make(chan error, 20)
	for range 10 {
		go func() { results <- n.Call(bg, ref, "Note", nil, 1) }()
	}
	close(release)
	for range 10 {
		if err := <-results; err != nil {
			require.True(t, errors.Is(err, ErrActorStopped) || errors.Is(err, ErrNoActor), "%v", err)
		}
	}
}

// Stop drains: actors handle what is queued and what they send each other.
func TestStopDrains(t *testing.T) {
	var handled atomic.Int64
	n, err := New(Config{})
	require.NoError(t, err)
	Provide(n, &probeHooks{})
	require.NoError(t, n.Register(Virtual[probe]("probe")))
	require.NoError(t, n.Start(bg))
	var hop func(left int) func(context.Context, *probe) error
	hop = func(left int) func(context.Context, *probe) error {
		return func(_ context.Context, p *probe) error {
			handled.Add(1)
			if left == 0 {
				return nil
			}
			return SendFrom(p, ID("probe", int64(left)), "Run", hop(left-1))
		}
	}
	for range 10 {
		require.NoError(t, n.Send(ID("probe", 0), "Run", hop(99)))
	}
	require.NoError(t, n.Stop(bg))
	require.EqualValues(t, 1000, handled.Load())
	require.Zero(t, n.Active("probe"))
}

func TestStopGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := New(Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		require.NoError(t, n.Register(Virtual[probe]("probe")))
		require.NoError(t, n.Start(bg))
		started := make(chan struct{})
		result := make(chan error, 2)
		go func() {
			result <- do(t, n, ID("probe", 1), func(ctx context.Context, _ *probe) error {
				close(started)
				<-ctx.Done()
				return ctx.Err()
			})
		}()
		<-started
		go func() { result <- n.Call(bg, ID("probe", 1), "Log", nil) }()
		synctest.Wait()
		require.Positive(t, n.kindOf("probe").registry.get(1, "").depth())
		ctx, cancel := context.WithTimeout(bg, 20*time.Millisecond)
		defer cancel()
		require.ErrorIs(t, n.Stop(ctx), context.DeadlineExceeded)
		require.Error(t, <-result)
		require.Error(t, <-result)
	})
}

// Start says why a shard could not be activated.
func TestStartNamesTheCause(t *testing.T) {
	cause := errors.New("database is down")
	hooks := &probeHooks{activate: func(context.Context, *probe) error { return cause }}
	n, err := New(Config{})
	require.NoError(t, err)
	Provide(n, hooks)
	require.NoError(t, n.Register(Stub[probe]("stub", Shards(2))))
	err = n.Start(bg)
	require.ErrorIs(t, err, ErrActivation)
	require.ErrorIs(t, err, cause)
}

// Stop ends with its context, also when off-turn work does not listen to its own.
func TestStopIsBoundedByOffTurnWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := New(Config{})
		require.NoError(t, err)
		require.NoError(t, n.Register(Virtual[probe]("probe")))
		require.NoError(t, n.Start(bg))
		gate := make(chan struct{})
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			return Go(p, func(context.Context) (int, error) { <-gate; return 0, nil }, func(int, error) {})
		}))
		ctx, cancel := context.WithTimeout(bg, time.Second)
		defer cancel()
		stopped := make(chan error, 1)
		go func() { stopped <- n.Stop(ctx) }()
		time.Sleep(time.Minute)
		synctest.Wait()
		select {
		case err := <-stopped:
			require.ErrorIs(t, err, context.DeadlineExceeded)
		default:
			t.Error("Stop takes more than a minute")
		}
		close(gate)
	})
}

// TestWhileDraining: what runs beside the actors can speak from many goroutines,
// to an actor and on a topic, until the node has nothing left to do; what it
// says reaches actors. The node itself is refused from the beginning of Stop.
func TestWhileDraining(t *testing.T) {
	var heard []int64
	hooks := &probeHooks{activate: func(_ context.Context, p *probe) error {
		_, err := Subscribe(p, "news", func(_ context.Context, v int64) { heard = append(heard, v) })
		return err
	}}
	n, err := New(Config{})
	require.NoError(t, err)
	Provide(n, hooks)
	require.NoError(t, n.Register(Virtual[probe]("probe"), Virtual[probe]("busy")))
	require.ErrorIs(t, Publish(n.WhileDraining(), "news", int64(0)), ErrStopped, "not started")
	require.NoError(t, n.Start(bg))
	ref := ID("probe", 1)
	require.NoError(t, n.Call(bg, ref, "Note", nil, 1))

	release := make(chan struct{})
	require.NoError(t, n.Send(ID("busy", 1), "Run", func(context.Context, *probe) error { <-release; return nil }))
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop(bg) }()
	for !n.draining.Load() {
		runtime.Gosched() // a few steps of the goroutine above
	}
	require.ErrorIs(t, Publish(n, "news", int64(0)), ErrStopped)
	require.ErrorIs(t, Post(HandleOf(n, ref), wake, wakeArgs{}), ErrStopped)

	late := n.WhileDraining()
	var speakers sync.WaitGroup
	for i := range int64(4) {
		speakers.Go(func() {
			for j := range int64(100) {
				if err := Publish(late, "news", i*100+j); err != nil {
					t.Error(err)
				}
			}
		})
	}
	speakers.Wait()
	_, err = Invoke(bg, HandleOf(late, ref), wake, wakeArgs{})
	require.NoError(t, err)
	require.Len(t, heard, 400, "the call came last")
	next := make(map[int64]int64)
	for _, v := range heard {
		require.Equal(t, next[v/100], v%100, "order of one speaker")
		next[v/100]++
	}
	close(release)
	require.NoError(t, <-stopped)
	require.ErrorIs(t, Publish(late, "news", int64(0)), ErrStopped)
}

type wakeArgs struct{}

// wake is a method by which a test meets an actor in its turn.
var wake = &Method[wakeArgs, struct{}]{
	Name: "Wake", Number: 90,
	Invoke: func(context.Context, any, *wakeArgs, *struct{}) error { return nil },
}

// insider calls what must not be called from where it is.
type insider struct{ Actor }

func (i *insider) Attached(context.Context) error {
	i.Attach(brittleEnd{})
	return nil
}

func (i *insider) StopNode(context.Context) error { return i.Node().Stop(context.Background()) }

func (i *insider) StopOther(ctx context.Context, other *Node) error { return other.Stop(ctx) }

func (i *insider) AbortNode(context.Context) error {
	i.Node().Abort()
	return nil
}

// StopInWork stops the node in off-turn work, and tells how that went.
func (i *insider) StopInWork(_ context.Context, told chan error) error {
	n := i.Node()
	return Go(i, func(context.Context) (int, error) { return 0, n.Stop(context.Background()) },
		func(_ int, err error) { told <- err })
}

// ExitWork ends the goroutine of off-turn work, as testing.T.FailNow does.
func (i *insider) ExitWork(_ context.Context, told chan error) error {
	return Go(i, func(context.Context) (int, error) { runtime.Goexit(); return 0, nil },
		func(_ int, err error) { told <- err })
}

// Block closes begun and waits for until.
func (i *insider) Block(_ context.Context, begun, until chan struct{}) error {
	close(begun)
	<-until
	return nil
}

// blocked returns a node's actor that is busy until free is called, at the latest at the
// end of the test.
func blocked(t *testing.T, n *Node) (ref Ref, free func()) {
	ref = ID("insider", 1)
	begun, until := make(chan struct{}), make(chan struct{})
	free = sync.OnceFunc(func() { close(until) })
	t.Cleanup(free)
	require.NoError(t, n.Send(ref, "Block", begun, until))
	<-begun
	return ref, free
}

// TestStopFromInside: who would wait for itself is told so, whatever its context says.
func TestStopFromInside(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[insider]("insider"), Virtual[insider]("inline", Inline()))
		other := startNode(t, Config{Name: "other"})
		one := ID("insider", 1)
		require.ErrorIs(t, n.Call(bg, one, "StopNode", nil), ErrCallCycle)
		require.ErrorIs(t, n.Call(bg, ID("inline", 1), "StopNode", nil), ErrCallCycle) // makes it
		require.ErrorIs(t, n.Call(bg, ID("inline", 1), "StopNode", nil), ErrCallCycle) // on this goroutine
		told := make(chan error, 1)
		require.NoError(t, n.Call(bg, one, "StopInWork", nil, told))
		require.ErrorIs(t, <-told, ErrCallCycle)
		require.NoError(t, n.Call(bg, one, "StopOther", nil, other))
		require.Equal(t, "stopped", other.Health().State)
		require.Equal(t, "running", n.Health().State)
	})
}

// TestAbortFromInside: it does not wait, and the node ends.
func TestAbortFromInside(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[insider]("insider"))
		began := time.Now()
		_ = n.Call(bg, ID("insider", 1), "AbortNode", nil) // it may hear of the end first
		require.Less(t, time.Since(began), stopGrace)
		<-n.stopped
	})
}

// TestProvideLate: it comes too late for some actors, and harms none.
func TestProvideLate(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	stop := make(chan struct{})
	go func() {
		defer close(stop)
		for range 100 {
			Provide(n, &probeHooks{})
		}
	}()
	for id := range int64(100) {
		require.NoError(t, n.Call(bg, ID("probe", id), "Log", nil))
	}
	<-stop
}

// retiring runs a test with a node that it stops itself, in virtual time. Its probes need
// save to be saved, and count as saved if their context lasts as long.
func retiring(t *testing.T, save time.Duration, test func(t *testing.T, n *Node, saved *atomic.Int64)) {
	synctest.Test(t, func(t *testing.T) {
		var saved atomic.Int64
		n, err := New(Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		Provide(n, &probeHooks{deactivate: func(ctx context.Context, _ *probe) error {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(save):
				saved.Add(1)
				return nil
			}
		}})
		require.NoError(t, n.Register(Virtual[probe]("probe")))
		require.NoError(t, n.Start(bg))
		defer func() { _ = n.Stop(bg) }() // if the test ended before it did
		test(t, n, &saved)
	})
}

// stopIn stops n with a deadline, and returns how long it took, and the error.
func stopIn(n *Node, patience time.Duration) (took time.Duration, err error) {
	ctx, cancel := context.WithTimeout(bg, patience)
	defer cancel()
	began := time.Now()
	err = n.Stop(ctx)
	return time.Since(began), err
}

// TestStopAndWorkWithoutEnd: what makes work for itself does not keep a node from
// stopping, with or without a deadline, and everybody can save.
func TestStopAndWorkWithoutEnd(t *testing.T) {
	rooms := int64(50)
	if !testlevel.IsLong() {
		rooms = 10
	}
	busy := func(context.Context) { time.Sleep(2 * time.Millisecond) }
	for name, tc := range map[string]struct {
		begin func(ctx context.Context, p *probe) error
		most  time.Duration // that Stop may take
	}{
		"timers": {func(_ context.Context, p *probe) error {
			_, err := p.Every(50*time.Millisecond, busy, StartAfter(time.Duration(p.ID())*time.Millisecond))
			return err
		}, 100 * time.Millisecond},
		"cron": {func(_ context.Context, p *probe) error {
			_, err := p.Cron("@every 1s", nil, func(context.Context) { time.Sleep(time.Second) })
			return err
		}, 1100 * time.Millisecond},
		"a circle of messages": {func(ctx context.Context, p *probe) error {
			var pass func(ctx context.Context, p *probe) error
			pass = func(ctx context.Context, p *probe) error {
				busy(ctx)
				return SendFrom(p, ID("probe", (p.ID()+1)%rooms), "Run", pass)
			}
			return pass(ctx, p)
		}, maxFinishTime + time.Second},
	} {
		for _, patience := range []time.Duration{time.Hour, 5 * time.Second} {
			t.Run(name+" "+patience.String(), func(t *testing.T) {
				retiring(t, time.Millisecond, func(t *testing.T, n *Node, saved *atomic.Int64) {
					for id := range rooms {
						require.NoError(t, do(t, n, ID("probe", id), tc.begin))
					}
					time.Sleep(time.Second)
					took, err := stopIn(n, patience)
					require.NoError(t, err)
					require.LessOrEqual(t, took, min(tc.most, patience))
					require.Equal(t, rooms, saved.Load())
				})
			})
		}
	}
}

// TestStopAndHandlerWithoutEnd: one handler that does not return costs the others nothing.
func TestStopAndHandlerWithoutEnd(t *testing.T) {
	retiring(t, 5*time.Millisecond, func(t *testing.T, n *Node, saved *atomic.Int64) {
		for id := range int64(100) {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
		}
		release := make(chan struct{})
		require.NoError(t, n.Send(ID("probe", 100), "Run", func(context.Context, *probe) error { <-release; return nil }))
		took, err := stopIn(n, 3*time.Second)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "1 actor ")
		require.Less(t, took, 4*time.Second)
		require.Equal(t, int64(100), saved.Load())
		close(release)
	})
}

// TestStopInGroups: an actor's time to save begins when it is its turn, so many are saved
// as few are.
func TestStopInGroups(t *testing.T) {
	const actors = 2*stopAtOnce + 100
	retiring(t, DefaultHookTimeout*9/10, func(t *testing.T, n *Node, saved *atomic.Int64) {
		for id := range int64(actors) {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
		}
		took, err := stopIn(n, time.Hour)
		require.NoError(t, err)
		require.Equal(t, 3*DefaultHookTimeout*9/10, took, "three groups")
		require.Equal(t, int64(actors), saved.Load())
	})
}

// TestStopSaysWhatIsNotSaved: by a database that refuses, and for want of time.
func TestStopSaysWhatIsNotSaved(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	errFull := errors.New("the disk is full")
	retiring(t, 0, func(t *testing.T, n *Node, _ *atomic.Int64) {
		Provide(n, &probeHooks{deactivate: func(_ context.Context, p *probe) error {
			if p.ID()%2 == 1 {
				return errFull
			}
			return nil
		}})
		for id := range int64(10) {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
		}
		err := n.Stop(bg)
		require.ErrorIs(t, err, errFull)
		require.ErrorContains(t, err, "5 actors")
	})
	const actors = 5 * stopAtOnce
	retiring(t, time.Minute, func(t *testing.T, n *Node, saved *atomic.Int64) {
		for id := range int64(actors) {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
		}
		took, err := stopIn(n, 100*time.Second)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.Less(t, took, 101*time.Second)
		require.Positive(t, saved.Load())
		require.Less(t, saved.Load(), int64(actors))
	})
}

// brittleMetrics panic at every call.
type brittleMetrics struct{ NoMetrics }

func (brittleMetrics) Add(Counter, string, int64) { panic("Add") }

func (brittleMetrics) Observe(Sample, string, float64) { panic("Observe") }

// brittleEnd is an attachment that panics after a turn.
type brittleEnd struct{}

func (brittleEnd) TurnEnd() { panic("TurnEnd") }

func (brittleEnd) Deactivate(context.Context) error { return nil }

// TestGivenFunctionsPanic: a function that the program gave to the node costs nobody
// anything but itself.
func TestGivenFunctionsPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{
			Metrics: brittleMetrics{}, DeadLetter: func(DeadLetter) { panic("DeadLetter") },
		}, Virtual[insider]("insider", MailboxLimit(1)), Virtual[counter]("counter"))
		one, free := blocked(t, n)
		var err error
		for err == nil { // the mailbox fills up, and its sender is told
			err = n.Send(one, "Attached")
		}
		require.ErrorIs(t, err, ErrMailboxFull)
		free()
		for range 2 * sampleEvery {
			require.NoError(t, n.Call(bg, ID("counter", 1), "Add", nil, 1))
			synctest.Wait() // a run for each
		}
		require.Greater(t, n.Count("", CountPanics), int64(sampleEvery))
		require.Zero(t, n.Count("counter", CountPanics))
	})
}

// TestDeadLetterThatSends: what it sends is a dead letter itself, and so on; the stack
// has an end.
func TestDeadLetterThatSends(t *testing.T) {
	var n *Node
	told := 0
	n = startNode(t, Config{DeadLetter: func(d DeadLetter) {
		told++
		_ = n.Send(d.To, "Attached")
	}}, Virtual[insider]("insider", MailboxLimit(1)))
	one, free := blocked(t, n)
	for told == 0 {
		_ = n.Send(one, "Attached")
	}
	require.Equal(t, maxDeadLetterCalls, told)
	free() // before the node stops, whose dead letters would be told, too
}

type recorder struct {
	NoMetrics
	mu     sync.Mutex
	counts map[Counter]int64
	values map[Sample]int
}

func (r *recorder) Add(c Counter, _ string, n int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts[c] += n
}

func (r *recorder) Observe(s Sample, _ string, v float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.values[s]++
}

func TestMetrics(t *testing.T) {
	r := &recorder{counts: map[Counter]int64{}, values: map[Sample]int{}}
	n := startNode(t, Config{Metrics: r}, Virtual[probe]("probe"))
	// Nothing is sampled at node time 0, which lasts for milliseconds on Windows.
	require.Eventually(t, func() bool { return n.now() > 0 }, time.Minute, time.Millisecond)
	for range 2000 {
		require.NoError(t, n.Call(bg, ID("probe", 1), "Note", nil, 1))
	}
	require.NoError(t, n.Stop(bg))
	require.EqualValues(t, 2000, r.counts[CountTurns])
	require.EqualValues(t, 1, r.counts[CountActivations])
	require.EqualValues(t, 1, r.counts[CountDeactivations])
	require.NotZero(t, r.values[SampleTurnSeconds])
	require.NotZero(t, r.values[SampleMailboxAgeSeconds])
}

// TestLate: a node whose CPUs are busy detects its scheduler latency, queues calls, and recovers.
func TestLate(t *testing.T) {
	n := startNode(t, Config{CallTimeout: time.Minute}, Virtual[probe]("probe"))
	var spin atomic.Bool
	spin.Store(true)
	for range 16 * runtime.GOMAXPROCS(0) {
		go func() {
			for spin.Load() { // keeps a CPU busy
			}
		}()
	}
	until := func(what string, condition func() bool) {
		t.Helper()
		for limit := time.Now().Add(time.Minute); !condition(); time.Sleep(time.Millisecond) {
			if time.Now().After(limit) {
				spin.Store(false)
				t.Fatal(what)
			}
		}
	}
	until("the node has not detected the overload", func() bool {
		n.discardCall(n.beginCall(nil, 0, nil)) // the node samples only while calls begin
		return n.monitor.Local.Active() && n.Health().Late > DefaultLate
	})
	if err := n.Call(t.Context(), ID("probe", 1), "Log", nil); err != nil {
		t.Errorf("a call while the node is overloaded: %v", err)
	}
	spin.Store(false)
	until("the node still queues calls", func() bool { return !n.monitor.Local.Active() })
}

// unsampledNode returns a node that is not started, so that the test supplies all latency samples.
func unsampledNode(t *testing.T, cfg Config) *Node {
	t.Helper()
	cfg.Logger = slog.New(slog.DiscardHandler)
	n, err := New(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, n.Stop(bg)) })
	return n
}

// TestFull: a node that is late for a moment is not full, and one that was full stays so for a while.
func TestFull(t *testing.T) {
	n := unsampledNode(t, Config{})
	for _, s := range []struct {
		late  time.Duration
		beats int
		full  bool
	}{{time.Second, 6, false}, {0, 600, false}, {time.Second, 40, true}, {0, 300, true}, {0, 200, false}} {
		var next time.Duration
		for range s.beats {
			next = n.monitor.Sample(overload.Sample{Yield: s.late}, n.now(), n.log)
		}
		if s.full && next != overload.SamplePeriod {
			t.Error("a full node has to find out that it is not any more")
		}
		if n.Health().Full != s.full {
			t.Errorf("after %d beats of %v: full is not %v", s.beats, s.late, s.full)
		}
	}
}

// TestFullAt: a node can be full before any call has to wait.
func TestFullAt(t *testing.T) {
	const ms = time.Millisecond
	for _, s := range []struct {
		cfg        Config
		late       time.Duration
		full, line bool
	}{
		{Config{}, 6 * ms, false, false},
		{Config{FullAt: 4 * ms}, 3 * ms, false, false},
		{Config{FullAt: 4 * ms}, 6 * ms, true, false},
		{Config{FullAt: time.Hour}, 20 * ms, true, true},
		{Config{FullAt: 4 * ms, Late: -1}, time.Second, false, false},
	} {
		n := unsampledNode(t, s.cfg)
		for range 20 {
			n.monitor.Sample(overload.Sample{Yield: s.late}, n.now(), n.log)
		}
		if full, line := n.Health().Full, n.monitor.Local.Active(); full != s.full || line != s.line {
			t.Errorf("FullAt %v, Late %v, late by %v: full %v, line %v", s.cfg.FullAt, s.cfg.Late, s.late, full, line)
		}
	}
	if _, err := New(Config{FullAt: -1}); !errors.Is(err, ErrBadConfig) {
		t.Errorf("a negative FullAt: %v", err)
	}
}

// A call that the limiter does not admit fails with a public error and never reaches the actor.
func TestAdmissionErrors(t *testing.T) {
	const wait = 100 * time.Millisecond
	for _, tc := range []struct {
		name string
		ctx  func() (context.Context, context.CancelFunc)
		want []error // the sentinel, then the errors that it wraps
	}{
		{"deadline", func() (context.Context, context.CancelFunc) {
			return context.WithTimeout(bg, wait)
		}, []error{ErrBusy, ErrTimeout, context.DeadlineExceeded}},
		{"CallTimeout", func() (context.Context, context.CancelFunc) {
			return bg, func() {}
		}, []error{ErrBusy, ErrTimeout, context.DeadlineExceeded}},
		{"canceled", func() (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithCancel(bg)
			time.AfterFunc(wait, cancel)
			return ctx, cancel
		}, []error{ErrCanceled, context.Canceled}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := Config{}
				if tc.name == "CallTimeout" {
					cfg.CallTimeout = wait
				}
				n := startNode(t, cfg, Virtual[probe]("probe"))
				n.monitor.Local.Saturate(n.now(), 1<<20)
				ctx, cancel := tc.ctx()
				defer cancel()

				begun := time.Now()
				err := n.Call(ctx, ID("probe", 1), "Note", nil, int64(1))
				require.Equal(t, wait, time.Since(begun))
				var failed *CallError
				require.ErrorAs(t, err, &failed)
				require.Same(t, tc.want[0], failed.Err)
				for _, want := range tc.want {
					require.ErrorIs(t, err, want)
				}
				require.False(t, failed.Sent)
				require.Equal(t, errors.Is(err, ErrBusy), failed.After >= time.Second, "After is %v", failed.After)

				n.monitor.Local.Stop()
				var notes []int64
				require.NoError(t, n.Call(bg, ID("probe", 1), "Log", &notes))
				require.Empty(t, notes)
			})
		})
	}
}
