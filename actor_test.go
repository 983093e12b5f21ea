// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"sync"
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
	n.cluster = &cluster{node: n, byHash: map[uint32]*kind{}}
	require.NoError(t, n.Register(Virtual[confined]("confined"), Local[confined]("here")))
	require.NoError(t, n.cluster.addKinds())
	require.Equal(t, 1, strings.Count(log.String(), "\n"), log.String())
	require.Contains(t, log.String(), "kind=confined method=Give")
	require.Contains(t, log.String(), "unexported fields have no encoding")
}
