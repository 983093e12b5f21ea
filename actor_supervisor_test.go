// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSupervisionDecides(t *testing.T) {
	s, err := Supervision{MaxRestarts: 4, Within: time.Minute, Backoff: time.Second, MaxBackoff: 3 * time.Second}.withDefaults()
	require.NoError(t, err)
	var r restartState
	var delays []time.Duration
	for i := range 4 {
		d, delay := s.decide(&r, time.Duration(i)*time.Second)
		require.Equal(t, Restart, d)
		delays = append(delays, delay)
	}
	require.Equal(t, []time.Duration{0, time.Second, 2 * time.Second, 3 * time.Second}, delays)
	d, _ := s.decide(&r, 5*time.Second)
	require.Equal(t, Stop, d, "the fifth within a minute")
	d, delay := s.decide(&r, 2*time.Minute)
	require.Equal(t, Restart, d, "a quiet time forgives")
	require.Zero(t, delay)
	_, err = Supervision{Directive: 9}.withDefaults()
	require.Error(t, err)
}

func TestPanicCostsOneMessage(t *testing.T) {
	for _, directive := range []Directive{Restart, Resume, Stop} {
		inBothModes(t, func(t *testing.T, cfg Config) {
			n := startNode(t, cfg, Virtual[probe]("probe", Supervise(Supervision{Directive: directive, Backoff: time.Millisecond})))
			ref := ID("probe", 1)
			require.NoError(t, n.Call(bg, ref, "Note", nil, 1))
			require.ErrorIs(t, do(t, n, ref, panics), ErrPanic)
			require.NoError(t, n.Call(bg, ref, "Note", nil, 2))
			var log []int64
			require.NoError(t, n.Call(bg, ref, "Log", &log))
			if directive == Resume {
				require.Equal(t, []int64{1, 2}, log)
			} else {
				require.Equal(t, []int64{2}, log)
			}
			require.EqualValues(t, 1, n.Count("probe", CountPanics))
		})
	}
}

// Messages queue during the backoff and are handled after it, in order.
func TestBackoffKeepsMessages(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", Supervise(Supervision{Backoff: time.Second})))
		ref := ID("probe", 1)
		for range 3 {
			require.NoError(t, n.Send(ref, "Run", panics))
		}
		start := time.Now()
		for i := range 5 {
			require.NoError(t, n.Send(ref, "Note", i))
		}
		var log []int64
		require.NoError(t, n.Call(bg, ref, "Log", &log))
		require.Equal(t, []int64{0, 1, 2, 3, 4}, log)
		// Restarts after 0 s, 1 s and 2 s.
		require.InDelta(t, 3*time.Second, time.Since(start), float64(100*time.Millisecond))
		require.EqualValues(t, 3, n.Count("probe", CountRestarts))
	})
}

func TestPoisonMessages(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var mu sync.Mutex
		var dead []DeadLetter
		cfg.DeadLetter = letters(&dead, &mu)
		n := startNode(t, cfg,
			Virtual[probe]("probe", Retries(2), Supervise(Supervision{Backoff: time.Millisecond})))
		var tries atomic.Int32
		err := do(t, n, ID("probe", 1), func(context.Context, *probe) error {
			tries.Add(1)
			panic("always")
		})
		require.ErrorIs(t, err, ErrPoison)
		require.ErrorIs(t, err, ErrPanic)
		require.EqualValues(t, 3, tries.Load())
		require.NoError(t, do(t, n, ID("probe", 1), func(context.Context, *probe) error { return nil }))
		tries.Store(0)
		err = do(t, n, ID("probe", 1), func(context.Context, *probe) error {
			if tries.Add(1) < 3 {
				panic("twice")
			}
			return nil
		})
		require.NoError(t, err, "the third try succeeds and answers the caller")
		require.NoError(t, n.Send(ID("probe", 1), "Run", panics))
		require.Eventually(t, func() bool { mu.Lock(); defer mu.Unlock(); return len(dead) == 2 }, 30*time.Second, time.Millisecond)
		require.ErrorIs(t, dead[0].Reason, ErrPoison)
		require.ErrorIs(t, dead[1].Reason, ErrPoison)
	})
}

// In a cluster, the messages wait for the actor's claim outside the mailbox.
func TestRetryPrecedesLaterMessages(t *testing.T) {
	for _, directive := range []Directive{Restart, Resume} {
		inBothModes(t, func(t *testing.T, cfg Config) {
			n := startNode(t, cfg, Virtual[probe]("probe", Retries(2), Supervise(Supervision{Directive: directive, Backoff: time.Millisecond})))
			ref, tries := ID("probe", 1), 0
			require.NoError(t, n.Send(ref, "Run", func(_ context.Context, p *probe) error {
				if tries++; tries < 3 { // the second restart has a backoff
					panic("twice")
				}
				p.log = append(p.log, 1)
				return nil
			}))
			require.NoError(t, n.Send(ref, "Note", 2))
			var log []int64
			require.NoError(t, n.Call(bg, ref, "Log", &log))
			require.Equal(t, []int64{1, 2}, log)
		})
	}
}

// The first message waits in the slot of the sender's worker while the tap begins.
func TestRetryPrecedesTheMessagesOfATap(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("sender"), Virtual[doer]("doer", Retries(1)))
		ref, handled, tapped := ID("doer", 1), make(chan string, 2), make(chan error, 1)
		_, err := Invoke(bg, HandleOf(n, ref), &doMethod, doArgs{func() error { return nil }})
		require.NoError(t, err)
		synctest.Wait()
		tries := 0
		first := func() error {
			if tries++; tries == 1 {
				panic("once")
			}
			handled <- "first"
			return nil
		}
		second := func() error { handled <- "second"; return nil }
		require.NoError(t, do(t, n, ID("sender", 1), func(_ context.Context, p *probe) error {
			h := HandleOf(p, ref)
			err := errors.Join(Post(h, &doMethod, doArgs{first}), Post(h, &doMethod, doArgs{second}))
			go func() {
				_, err := n.Inspect().Messages(bg, ref, 0)
				tapped <- err
			}()
			time.Sleep(time.Microsecond)
			return err
		}))
		require.NoError(t, <-tapped)
		require.Equal(t, []string{"first", "second"}, []string{<-handled, <-handled})
	})
}

func TestEscalationAndWatch(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		ended := make(chan error, 4)
		hooks := &probeHooks{terminated: func(_ Ref, cause error) { ended <- cause }}
		n := startWith(t, cfg, hooks,
			Local[probe]("parent", Supervise(Supervision{Directive: Stop})),
			Local[probe]("child", Supervise(Supervision{Directive: Escalate})),
			Local[probe]("watcher"))
		parent, err := Spawn[probe](n, "parent", nil)
		require.NoError(t, err)
		var child Ref
		require.NoError(t, do(t, n, parent, func(_ context.Context, p *probe) error {
			child, err = Spawn[probe](p, "child", nil)
			return err
		}))
		watcher, err := Spawn[probe](n, "watcher", nil)
		require.NoError(t, err)
		require.NoError(t, do(t, n, watcher, func(_ context.Context, p *probe) error {
			require.NoError(t, p.Watch(parent))
			require.NoError(t, p.Watch(child))
			require.ErrorIs(t, p.Watch(ID("ghost", 1)), ErrUnknownKind)
			return nil
		}))
		require.ErrorIs(t, do(t, n, child, panics), ErrPanic)
		require.ErrorIs(t, <-ended, ErrPanic)
		require.ErrorIs(t, <-ended, ErrPanic)
		require.ErrorIs(t, n.Call(bg, parent, "Log", nil), ErrNoActor)
		require.NoError(t, do(t, n, watcher, func(_ context.Context, p *probe) error { return p.Watch(parent) }))
		require.ErrorIs(t, <-ended, ErrNoActor, "too late to watch")
	})
}

func TestChildrenStopWithTheirParent(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Local[probe]("probe"))
		parent, err := Spawn[probe](n, "probe", nil)
		require.NoError(t, err)
		require.NoError(t, do(t, n, parent, func(_ context.Context, p *probe) error {
			for range 3 {
				if _, err := Spawn[probe](p, "probe", nil); err != nil {
					return err
				}
			}
			p.Stop()
			return nil
		}))
		require.Eventually(t, func() bool { return n.Active("probe") == 0 }, 30*time.Second, time.Millisecond)
		require.ErrorIs(t, n.Call(bg, parent, "Log", nil), ErrNoActor)
	})
}

// A message that may be tried again finds nobody when its panic has stopped the actor.
func TestRetryAfterTheLastRestart(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", Retries(2), Supervise(Supervision{Directive: Stop})))
		start := time.Now()
		require.ErrorIs(t, do(t, n, ID("probe", 1), panics), ErrPanic)
		require.Zero(t, time.Since(start), "the caller hears of it at once")
		require.NoError(t, do(t, n, ID("probe", 1), func(context.Context, *probe) error { return nil }))
	})
}

// An actor that was restarted, and not called again, leaves nothing behind.
func TestRestartedActorsAreForgotten(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(time.Minute)))
		for id := range int64(10) {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
			require.ErrorIs(t, do(t, n, ID("probe", id), panics), ErrPanic)
		}
		require.Equal(t, n.Count("probe", CountActivations), n.Count("probe", CountDeactivations))
		time.Sleep(10 * time.Minute)
		require.False(t, n.kindOf("probe").sweeping.Load(), "an actor is left for the idle sweep")
		require.Zero(t, n.Active("probe"))
	})
}

// The instance whose OnActivate fails takes its children with it.
func TestFailedActivationLeavesNoChildren(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		refuse := errors.New("no such player")
		hooks := &probeHooks{activate: func(ctx context.Context, p *probe) error {
			if p.Ref().Kind != "probe" {
				return nil
			}
			if _, err := Spawn[probe](p, "child", nil); err != nil {
				return err
			}
			return refuse
		}}
		n := startWith(t, cfg, hooks, Virtual[probe]("probe"), Local[probe]("child"))
		for range 3 {
			require.ErrorIs(t, n.Call(bg, ID("probe", 1), "Note", nil, 1), refuse)
		}
		synctest.Wait()
		require.Zero(t, n.Active("child"))
	})
}

// Whoever watches a local actor hears of it when its restart fails.
func TestFailedRestartIsAnEnd(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		refuse := errors.New("not again")
		ended := make(chan error, 1)
		var starts atomic.Int32
		hooks := &probeHooks{
			activate: func(_ context.Context, p *probe) error {
				if p.Ref().Kind == "child" && starts.Add(1) > 1 {
					return refuse
				}
				return nil
			},
			terminated: func(_ Ref, cause error) { ended <- cause },
		}
		n := startWith(t, cfg, hooks, Virtual[probe]("probe"), Local[probe]("child"))
		child, err := Spawn[probe](n, "child", nil)
		require.NoError(t, err)
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error { return p.Watch(child) }))
		require.ErrorIs(t, do(t, n, child, panics), ErrPanic)
		require.ErrorIs(t, <-ended, refuse)
	})
}

// shaky panics wherever troupe calls it, if asked to.
type shaky struct {
	Actor
	in    string
	heard int
}

func (s *shaky) StateBytes() int64 {
	if s.in == "StateBytes" {
		panic(s.in)
	}
	return 1
}

func (s *shaky) OnTerminated(context.Context, Ref, error) { panic("OnTerminated") }

func (s *shaky) OnDeactivate(context.Context) error {
	if s.in == "OnDeactivate" {
		panic(s.in)
	}
	return nil
}

// Break makes the actor panic in what is called later.
func (s *shaky) Break(_ context.Context, in string) (err error) {
	s.in = in
	fail := func(context.Context) { panic(in) }
	switch in {
	case "After":
		s.After(time.Second, fail)
	case "Every":
		_, err = s.Every(time.Second, fail)
	case "Cron":
		_, err = s.Cron("@every 1s", nil, fail)
	case "Do":
		err = s.Do(fail)
	case "Subscribe":
		_, err = Subscribe(s, "news", func(context.Context, int) { panic(in) })
	case "Go":
		err = Go(s, func(context.Context) (int, error) { panic(in) }, func(_ int, err error) {
			if !errors.Is(err, ErrPanic) {
				panic("it is not told")
			}
			s.heard++
		})
	case "done":
		err = Go(s, func(context.Context) (int, error) { return 0, nil }, func(int, error) { panic(in) })
	case "OnTerminated":
		err = s.Watch(ID("shaky", 2))
	}
	return err
}

func (s *shaky) Heard(context.Context) (int, error) { return s.heard, nil }

// TestPanicsAnywhere: whatever function of a user panics, its actor goes on or starts
// anew, and nobody else notices.
func TestPanicsAnywhere(t *testing.T) {
	for _, in := range []string{
		"StateBytes", "OnDeactivate", "After", "Every", "Cron", "Do", "Subscribe", "Go", "done", "OnTerminated",
	} {
		t.Run(in, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startNode(t, cfg, Virtual[shaky]("shaky", MaxActiveBytes(1000)))
				one, other := ID("shaky", 1), ID("shaky", 2)
				require.NoError(t, n.Call(bg, other, "Heard", nil))
				require.NoError(t, n.Call(bg, one, "Break", nil, in))
				require.NoError(t, Publish(n, "news", 1))
				if c := n.kindOf("shaky").registry.get(2, ""); in == "OnTerminated" {
					c.passivate()
				}
				if c := n.kindOf("shaky").registry.get(1, ""); in == "OnDeactivate" {
					c.passivate()
				}
				time.Sleep(5 * time.Second)
				var heard int
				require.NoError(t, n.Call(bg, one, "Heard", &heard))
				require.NoError(t, n.Call(bg, other, "Heard", nil))
				switch in {
				case "Go":
					require.Equal(t, 1, heard)
				case "OnDeactivate": // it has stayed, and what it has may not be saved
					require.ErrorIs(t, n.Stop(bg), ErrPanic)
				}
			})
		})
	}
}

func TestEndedWatchersAreForgotten(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Local[probe]("match"), Local[probe]("visitor"))
		match, err := Spawn[probe](n, "match", nil)
		require.NoError(t, err)
		watch := func(_ context.Context, p *probe) error { return p.Watch(match) }

		faithful, err := Spawn[probe](n, "visitor", nil)
		require.NoError(t, err)
		require.NoError(t, do(t, n, faithful, watch))
		for range 500 {
			visitor, err := Spawn[probe](n, "visitor", nil)
			require.NoError(t, err)
			require.NoError(t, do(t, n, visitor, watch))
			gone := make(chan struct{})
			n.kindOf("visitor").find(visitor).stopThen(nil, func() { close(gone) })
			<-gone
		}
		x := n.kindOf("match").find(match).extra()
		x.mu.Lock()
		defer x.mu.Unlock()
		require.LessOrEqual(t, len(x.watchers), 2*minWatched)
		require.Contains(t, x.watchers, watcher{ref: faithful})
	})
}
