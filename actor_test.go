// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOffTurnWork(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	ref := ID("probe", 1)
	block, done := make(chan struct{}), make(chan error, 3)
	require.NoError(t, do(t, n, ref, func(_ context.Context, p *probe) error {
		require.NoError(t, Go(p, func(context.Context) (int64, error) { <-block; return 42, nil },
			func(v int64, err error) {
				p.log = append(p.log, v)
				require.Equal(t, []int64{1, 42}, p.log)
				done <- err
			}))
		return Go(p, func(context.Context) (int, error) { panic("off turn") }, func(_ int, err error) { done <- err })
	}))
	require.ErrorIs(t, <-done, ErrPanic)
	require.NoError(t, n.Call(bg, ref, "Note", nil, 1), "the actor is not held up")
	n.kindOf("probe").registry.get(1, "").passivate()
	close(block)
	require.NoError(t, <-done)
}

// attachment notes what it is asked.
type attachment struct {
	mu    sync.Mutex
	asked []string
	stay  bool // the actor objects to its passivation
	err   error
}

func (a *attachment) note(what string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.asked = append(a.asked, what)
}

// heard returns what it was asked since the last call, and says what comes next.
func (a *attachment) heard(stay bool, err error) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	asked := a.asked
	a.asked, a.stay, a.err = nil, stay, err
	return asked
}

func (a *attachment) TurnEnd() {}

func (a *attachment) Deactivate(context.Context) error { a.note("deactivate"); return nil }

func (a *attachment) InstanceEnded() { a.note("ended") }

func (a *attachment) objects() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.stay
}

func (a *attachment) refuses() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.err
}

// TestAttachmentsHearOfTheEnd: of every end, and of none when the actor stays.
func TestAttachmentsHearOfTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		att := &attachment{stay: true}
		hooks := &probeHooks{
			activate: func(_ context.Context, p *probe) error {
				p.Attach(att)
				return att.refuses()
			},
			deactivate: func(context.Context, *probe) error {
				if att.objects() {
					return errors.New("not now")
				}
				return nil
			},
		}
		n := startWith(t, Config{}, hooks, Virtual[probe]("probe", IdleAfter(time.Minute)))
		ref := ID("probe", 1)
		note := func() error { return n.Call(bg, ref, "Note", nil, 1) }
		require.NoError(t, note())
		time.Sleep(5 * time.Minute)
		require.Empty(t, att.heard(false, nil), "it stays")
		time.Sleep(5 * time.Minute)
		require.Equal(t, []string{"deactivate", "ended"}, att.heard(false, nil), "passivated")
		require.NoError(t, note())
		require.ErrorIs(t, do(t, n, ref, panics), ErrPanic)
		synctest.Wait()
		refuse := errors.New("no such player")
		require.Equal(t, []string{"ended"}, att.heard(false, refuse), "a panic")
		require.ErrorIs(t, note(), refuse)
		synctest.Wait()
		require.Equal(t, []string{"ended"}, att.heard(false, nil), "a failed activation")
	})
}

// TestAttachmentPanics: its actor starts anew.
func TestAttachmentPanics(t *testing.T) {
	n := startNode(t, Config{}, Virtual[insider]("insider"))
	for range 3 {
		require.NoError(t, n.Call(bg, ID("insider", 1), "Attached", nil))
	}
	require.Eventually(t, func() bool { return n.Count("insider", CountRestarts) > 0 }, 30*time.Second, time.Millisecond)
}

// TestWorkThatExits: done hears of it, and the actor can be passivated.
func TestWorkThatExits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[insider]("insider"))
		told := make(chan error, 1)
		require.NoError(t, n.Call(bg, ID("insider", 1), "ExitWork", nil, told))
		select {
		case err := <-told:
			require.ErrorIs(t, err, ErrPanic)
		case <-time.After(5 * time.Second):
			t.Fatal("nobody is told")
		}
	})
}

// Work that an actor has given to Go keeps it in memory until done has run.
func TestOffTurnWorkKeepsTheActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", IdleAfter(time.Second)))
		finished := false
		require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error {
			return Go(p, func(context.Context) (int, error) { time.Sleep(time.Minute); return 0, nil },
				func(int, error) { finished = true })
		}))
		time.Sleep(30 * time.Second)
		require.Equal(t, 1, n.Active("probe"))
		time.Sleep(time.Minute)
		synctest.Wait()
		require.True(t, finished)
		require.Equal(t, 0, n.Active("probe"))
	})
}

func TestTraceTravels(t *testing.T) {
	n := startNode(t, Config{}, Virtual[probe]("probe"))
	tc := TraceContext{TraceID: [16]byte{1}, SpanID: [8]byte{2}, Flags: 1}
	var seen []TraceContext
	note := func(ctx context.Context) {
		got, ok := TraceOf(ctx)
		require.True(t, ok)
		seen = append(seen, got)
	}
	err := n.Call(WithTrace(bg, tc), ID("probe", 1), "Run", nil, func(ctx context.Context, p *probe) error {
		note(ctx)
		return CallFrom(ctx, p, ID("probe", 2), "Run", nil, func(ctx context.Context, _ *probe) error {
			note(ctx)
			return nil
		})
	})
	require.NoError(t, err)
	require.Equal(t, []TraceContext{tc, tc}, seen)
	_, ok := TraceOf(bg)
	require.False(t, ok)
}

// TestRefTexts: ParseRef reads what String returns, whatever is in the key.
func TestRefTexts(t *testing.T) {
	for _, kind := range []string{"player", "玩家"} {
		for _, key := range []Ref{{ID: 7}, {ID: -7}, {Name: "ann"}, {Name: "42"}, {Name: `"a`}, {Name: "a/b@c"}} {
			for _, node := range []string{"", "n1"} {
				want := Ref{Kind: kind, Node: node, ID: key.ID, Name: key.Name}
				got, err := ParseRef(want.String())
				require.NoError(t, err, want)
				require.Equal(t, want, got)
			}
		}
	}
	for text, want := range map[string]Ref{
		`"game/player"/7`: ID("game/player", 7), `"player@v2"@n1/ann`: {Kind: "player@v2", Node: "n1", Name: "ann"},
	} {
		got, err := ParseRef(text)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	require.Equal(t, "game/player/7", ID("game/player", 7).String(), "programs have stored it")
}

func TestBadKinds(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	require.ErrorIs(t, n.Register(Virtual[badContext]("x")), ErrBadHandler)
	require.ErrorIs(t, n.Register(Virtual[badResult]("x")), ErrBadHandler)
	require.ErrorIs(t, n.Register(Virtual[counter]("")), ErrBadConfig)
	require.ErrorIs(t, n.Register(Kind{}), ErrBadConfig)
	require.ErrorIs(t, n.Register(Virtual[counter]("x", MailboxLimit(-2))), ErrBadConfig)
	require.ErrorIs(t, n.Register(Virtual[counter]("x", MaxActiveBytes(10))), ErrBadConfig)
	require.ErrorIs(t, n.Register(Virtual[counter]("x", Option{})), ErrBadConfig)
	require.ErrorIs(t, n.Register(Virtual[counter]("x", Shards(4))), ErrBadConfig)
	require.ErrorIs(t, n.Register(Singleton[counter]("x", Shards(4))), ErrBadConfig)
	require.ErrorIs(t, n.Register(Local[counter]("x", IdleAfter(time.Minute))), ErrBadConfig)
	require.NoError(t, n.Register(Virtual[counter]("x")))
	require.ErrorIs(t, n.Register(Virtual[counter]("x")), ErrDuplicateKind)
	require.ErrorIs(t, n.Register(Virtual[counter]("y"), Virtual[counter]("y")), ErrDuplicateKind)
	require.ErrorIs(t, n.Call(bg, ID("x", 1), "Add", nil, 1), ErrStopped, "before Start")
	require.NoError(t, n.Start(bg))
	require.ErrorIs(t, n.Start(bg), ErrStarted)
	require.ErrorIs(t, n.Register(Virtual[counter]("z")), ErrStarted)
	require.NoError(t, n.Stop(bg))
	require.NoError(t, n.Stop(bg))
	require.ErrorIs(t, n.Call(bg, ID("x", 1), "Add", nil, 1), ErrStopped)
	require.ErrorIs(t, n.Send(ID("x", 1), "Add", 1), ErrStopped)
	_, err = Spawn[counter](n, "x", nil)
	require.Error(t, err)
	_, err = New(Config{Name: "a b"})
	require.ErrorIs(t, err, ErrBadConfig)
}

type badContext struct{ Actor }

func (*badContext) Do2(int) error { return nil }

type badResult struct{ Actor }

func (*badResult) Do2(context.Context) int { return 0 }

// onCopies would embed Actor, if vet did not see that mistake as well.
type onCopies struct{}

func (onCopies) Add(context.Context) error { return nil }

type hookOnCopies struct{}

func (hookOnCopies) OnDeactivate(context.Context) error { return nil }

type hookWithoutContext struct{ Actor }

func (*hookWithoutContext) OnActivate() error { return nil }

type pointerEmbedded struct{ *Actor }

type farPointer struct{ *probe }

type readOnly struct{ sum int64 }

func (r readOnly) Total(context.Context) (int64, error) { return r.sum, nil }

// derived has handlers of its own, of an embedded actor, and of a part.
type derived struct {
	probe
	readOnly
}

func (d *derived) All(_ context.Context, values ...int64) (int64, error) {
	for _, v := range values {
		d.sum += v
	}
	return d.sum, nil
}

func (d *derived) Shutdown(ctx context.Context) error { return d.Node().Stop(ctx) }

type silent struct{ Actor }

func (*silent) hello(context.Context) error { return nil } //nolint:unused // the mistake

// TestMistakesAreExplained: what newcomers do, and the words that tell them what to do
// instead.
func TestMistakesAreExplained(t *testing.T) {
	n, err := New(Config{})
	require.NoError(t, err)
	for text, kind := range map[string]Kind{
		"OnActivate: it is called by troupe and must be func(context.Context) error": Virtual[hookWithoutContext]("x"),
		"troupe.pointerEmbedded: embed troupe.Actor by value":                        Virtual[pointerEmbedded]("x"),
		"troupe.farPointer: embed troupe.Actor by value":                             Virtual[farPointer]("x"),
	} {
		err := n.Register(kind)
		require.ErrorIs(t, err, ErrBadHandler)
		require.ErrorContains(t, err, text)
	}
	anActor := func() ActorHolder { return new(silent) }
	require.ErrorContains(t, checkType(reflect.TypeFor[*onCopies](), anActor), "troupe.onCopies.Add works on a copy of the actor: declare it on *troupe.onCopies")
	require.ErrorContains(t, checkType(reflect.TypeFor[*hookOnCopies](), anActor), "OnDeactivate works on a copy")
	require.NoError(t, n.Register(Virtual[derived]("player"), Local[silent]("fight"), Local[derived]("duel"), Pool[silent]("finder")))
	player := ID("player", 1)
	require.ErrorContains(t, n.Send(player, "All", []int64{1}), "call Start first")
	require.NoError(t, n.Start(bg))
	defer func() { require.NoError(t, n.Stop(bg)) }()
	require.ErrorContains(t, n.Register(Virtual[silent]("late")), "registered before Start")

	var sum int64
	require.NoError(t, n.Call(bg, player, "All", &sum, []int64{1, 2}))
	require.NoError(t, n.Call(bg, player, "Total", &sum))
	require.Equal(t, int64(3), sum)

	var made silent // by hand
	_, spawnVirtual := Spawn[derived](n, "player", nil)
	_, spawnOther := Spawn[derived](n, "fight", nil)
	_, spawnByNobody := Spawn[silent](&made, "fight", nil)
	for text, err := range map[string]error{
		`"Player" is not registered on this node, but "player"`:                                   n.Send(ID("Player", 1), "All"),
		`"guild" is not registered on this node, only duel, fight, finder, player`:                n.Send(ID("guild", 1), "All"),
		`player has no handler "all", but "All"`:                                                  n.Send(player, "all"),
		`player has no handler "Jump", only All, AskItself, Log, Note, Run, Shutdown, Sum, Total`: n.Send(player, "Jump"),
		"handlers are exported methods, and *troupe.silent has none":                              n.Send(ID("finder", 0), "hello"),
		"Note takes 1 argument, got 0":                                                            n.Send(player, "Note"),
		"Note: before the arguments comes a pointer for the result, or nil":                       n.Call(bg, player, "Note", 5),
		"local actors are created by Spawn, and no longer exist once they stop":                   n.Send(ID("duel", 1), "All", []int64{}),
		`"player" is a virtual kind, whose actors need no Spawn`:                                  spawnVirtual,
		`"fight" is registered for *troupe.silent, not for *troupe.derived`:                       spawnOther,
		"it would wait for the handler of player/1":                                               n.Call(bg, player, "Shutdown", nil),
		"the sender is nil, or an actor that no node has activated yet":                           spawnByNobody,
	} {
		require.ErrorContains(t, err, text)
	}
}

func (d *derived) AskItself(context.Context) error {
	return d.Node().Call(context.Background(), d.Ref(), "Total", nil)
}

// TestBlindCycleIsExplained: without context and sender nobody sees the cycle, but its
// timeout tells what to look for. One that has another reason does not.
func TestBlindCycleIsExplained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[derived]("player"), Virtual[insider]("insider"))
		ctx, cancel := context.WithTimeout(bg, time.Minute)
		defer cancel()
		err := n.Call(ctx, ID("player", 1), "AskItself", nil)
		require.ErrorIs(t, err, ErrTimeout)
		require.ErrorContains(t, err, "passed neither its context nor its actor")
		until := make(chan struct{})
		err = n.Call(bg, ID("insider", 1), "Block", nil, make(chan struct{}), until)
		require.ErrorIs(t, err, ErrTimeout)
		require.NotContains(t, err.Error(), "the calling handler passed neither")
		close(until)
	})
}

// hidden has no encoding.
type hidden struct{ gold int }

type confined struct{ Actor }

func (*confined) Give(_ context.Context, h hidden) (int, error) { return h.gold, nil }

func (*confined) Take(_ context.Context, gold int) (int, error) { return gold, nil }

// TestUnencodableIsToldAtStart: and not when its actor happens to live elsewhere.
func TestUnencodableIsToldAtStart(t *testing.T) {
	var log strings.Builder
	n, err := New(Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, err)
	require.NoError(t, n.Register(Virtual[confined]("confined"), Local[confined]("here")))
	cl := &cluster{node: n, byHash: map[uint32]*kind{}}
	for _, k := range n.sortedKinds() {
		require.NoError(t, cl.addKind(k))
	}
	require.Equal(t, 1, strings.Count(log.String(), "\n"), log.String())
	require.Contains(t, log.String(), "kind=confined method=Give")
	require.Contains(t, log.String(), "unexported fields have no encoding")
}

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
		n := startNode(t, Config{}, Virtual[probe]("probe", Supervise(Supervision{Directive: directive, Backoff: time.Millisecond})))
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
	}
}

// Messages queue during the backoff and are handled after it, in order.
func TestBackoffKeepsMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", Supervise(Supervision{Backoff: time.Second})))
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
	var mu sync.Mutex
	var dead []DeadLetter
	n := startNode(t, Config{DeadLetter: letters(&dead, &mu)},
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
}

func TestEscalationAndWatch(t *testing.T) {
	ended := make(chan error, 4)
	hooks := &probeHooks{terminated: func(_ Ref, cause error) { ended <- cause }}
	n := startWith(t, Config{}, hooks,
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
}

func TestChildrenStopWithTheirParent(t *testing.T) {
	n := startNode(t, Config{}, Local[probe]("probe"))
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
}

// A message that may be tried again finds nobody when its panic has stopped the actor.
func TestRetryAfterTheLastRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", Retries(2), Supervise(Supervision{Directive: Stop})))
		start := time.Now()
		require.ErrorIs(t, do(t, n, ID("probe", 1), panics), ErrPanic)
		require.Zero(t, time.Since(start), "the caller hears of it at once")
		require.NoError(t, do(t, n, ID("probe", 1), func(context.Context, *probe) error { return nil }))
	})
}

// An actor that was restarted, and not called again, leaves nothing behind.
func TestRestartedActorsAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, Config{}, Virtual[probe]("probe", IdleAfter(time.Minute)))
		for id := range int64(10) {
			require.NoError(t, n.Call(bg, ID("probe", id), "Note", nil, 1))
			require.ErrorIs(t, do(t, n, ID("probe", id), panics), ErrPanic)
		}
		k := n.kindOf("probe")
		require.Equal(t, n.Count("probe", CountActivations), n.Count("probe", CountDeactivations))
		time.Sleep(10 * time.Minute)
		k.lru.mu.Lock()
		defer k.lru.mu.Unlock()
		require.Zero(t, k.lru.count)
		require.Zero(t, n.Active("probe"))
	})
}

// The instance whose OnActivate fails takes its children with it.
func TestFailedActivationLeavesNoChildren(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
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
		n := startWith(t, Config{}, hooks, Virtual[probe]("probe"), Local[probe]("child"))
		for range 3 {
			require.ErrorIs(t, n.Call(bg, ID("probe", 1), "Note", nil, 1), refuse)
		}
		synctest.Wait()
		require.Zero(t, n.Active("child"))
	})
}

// Whoever watches a local actor hears of it when its restart fails.
func TestFailedRestartIsAnEnd(t *testing.T) {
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
	n := startWith(t, Config{}, hooks, Virtual[probe]("probe"), Local[probe]("child"))
	child, err := Spawn[probe](n, "child", nil)
	require.NoError(t, err)
	require.NoError(t, do(t, n, ID("probe", 1), func(_ context.Context, p *probe) error { return p.Watch(child) }))
	require.ErrorIs(t, do(t, n, child, panics), ErrPanic)
	require.ErrorIs(t, <-ended, refuse)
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
			synctest.Test(t, func(t *testing.T) {
				n := startNode(t, Config{}, Virtual[shaky]("shaky", MaxActiveBytes(1000)))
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
	n := startNode(t, Config{}, Local[probe]("match"), Local[probe]("visitor"))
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
}
