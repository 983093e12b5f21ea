// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

var arenaRef, fanRef = troupe.ID("arena", 1), troupe.ID("fan", 1)

// arenaControl is shared by all nodes of a test.
type arenaControl struct {
	down, poisoned atomic.Bool // OnActivate fails; Enter panics
	activations    atomic.Int32
}

// arena shows the number of its activation in a view or a space.
type arena struct {
	troupe.Actor
	control *arenaControl
	state   live.Value[hands]
	view    live.View
	space   live.Space[creature]
	handle  int32
}

func (a *arena) OnActivate(context.Context) error {
	if a.control, _ = troupe.Service[*arenaControl](a); a.control.down.Load() {
		return errors.New("the database is down")
	}
	a.state.Data.Turn = a.control.activations.Add(1)
	err := a.space.Open(a, live.Grid{Size: 10, Cell: 10}, func(*creature) (x, y float32) { return 0, 0 })
	a.handle = a.space.Add(&creature{HP: a.state.Data.Turn})
	return errors.Join(err, a.view.Show(a, &a.state))
}

func (a *arena) Enter(_ context.Context, who gate.Viewer, inSpace bool) error {
	if inSpace {
		a.space.Watch(a.handle, who)
		a.space.Tick()
	} else {
		a.view.Add(who)
	}
	if a.control.poisoned.Load() {
		panic("poisoned")
	}
	return nil
}

func (a *arena) Fail(context.Context) error            { panic("failed") }
func (a *arena) Number(context.Context) (int32, error) { return a.state.Data.Turn, nil }

// fan enters the arena after each event that Renews. Fan 1 watches its space, fan 2 its view.
type fan struct {
	troupe.Actor
	client gate.Presence
}

func (f *fan) Session(_ context.Context, e gate.SessionEvent) error {
	if err := f.client.Handle(f, e); err != nil || !e.Change.Renews() {
		return err
	}
	return troupe.SendFrom(f, arenaRef, "Enter", f.client.Viewer(f), f.Ref() == fanRef)
}

func (*fan) Wake(context.Context) error { return nil }

// TestViewersFollowTheActor: whatever ends the instance of an actor on node 2, the clients at the
// gate of node 0 see the next instance, in a view and in a space.
func TestViewersFollowTheActor(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	fail := func(t *testing.T, c *gatetest.Cluster) {
		require.Error(t, c.Node(0).Call(t.Context(), arenaRef, "Fail", nil))
	}
	for name, tc := range map[string]struct {
		fansOn int
		within time.Duration
		do     func(*testing.T, *gatetest.Cluster, *arenaControl)
	}{
		"moves twice in a second": {0, 2 * time.Second, func(t *testing.T, c *gatetest.Cluster, _ *arenaControl) {
			require.NoError(t, c.Node(2).Inspect().Move(t.Context(), arenaRef, c.Name(1)))
			time.Sleep(300 * time.Millisecond)
			require.NoError(t, c.Node(1).Inspect().Move(t.Context(), arenaRef, c.Name(0)))
		}},
		"panics":                 {0, 2 * time.Second, func(t *testing.T, c *gatetest.Cluster, _ *arenaControl) { fail(t, c) }},
		"node stops":             {0, 2 * time.Second, func(_ *testing.T, c *gatetest.Cluster, _ *arenaControl) { c.Stop(2) }},
		"node stops with fans":   {2, 2 * time.Second, func(_ *testing.T, c *gatetest.Cluster, _ *arenaControl) { c.Stop(2) }},
		"node crashes":           {0, 20 * time.Second, func(_ *testing.T, c *gatetest.Cluster, _ *arenaControl) { c.Crash(2) }},
		"node crashes with fans": {2, 20 * time.Second, func(_ *testing.T, c *gatetest.Cluster, _ *arenaControl) { c.Crash(2) }},
		"cannot start for a while": {0, 20 * time.Second, func(t *testing.T, c *gatetest.Cluster, control *arenaControl) {
			control.down.Store(true)
			fail(t, c)
			time.Sleep(10 * time.Second)
			control.down.Store(false)
		}},
		"fails at each viewer for a while": {0, 20 * time.Second, func(t *testing.T, c *gatetest.Cluster, control *arenaControl) {
			control.poisoned.Store(true)
			fail(t, c)
			time.Sleep(10 * time.Second)
			control.poisoned.Store(false)
			require.Less(t, control.activations.Load(), int32(50), "renewals are paced")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				control, here := new(arenaControl), troupe.PlaceBy(troupe.PlaceLocal)
				c := gatetest.Start(t, troupetest.Config{
					Nodes: 3,
					Kinds: func(int) []troupe.Kind {
						return []troupe.Kind{troupe.Virtual[arena]("arena", here), troupe.Virtual[fan]("fan", here)}
					},
					Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, control) },
				})
				require.NoError(t, c.Node(2).Call(t.Context(), arenaRef, "Number", nil))
				var mu sync.Mutex
				var view live.Mirror[hands]
				var near live.SpaceMirror[creature]
				for _, ref := range []troupe.Ref{fanRef, troupe.ID("fan", 2)} {
					require.NoError(t, c.Node(tc.fansOn).Call(t.Context(), ref, "Wake", nil))
					c.Dial(ref, client.Config{Login: c.Login(gate.Claims{Player: ref, Gate: c.Name(0)}), OnPush: func(p client.Push) {
						mu.Lock()
						defer mu.Unlock()
						_, errView := view.Take(p.Event, p.Data)
						_, errNear := near.Take(p.Event, p.Data)
						if err := errors.Join(errView, errNear); err != nil {
							t.Error(err)
						}
					}})
				}
				sees := func() (number int32) {
					require.NoError(t, c.Node(0).Call(t.Context(), arenaRef, "Number", &number))
					mu.Lock()
					defer mu.Unlock()
					require.Equal(t, number, view.State.Turn, "the view")
					require.Equal(t, map[int32]int32{1: number}, hp(&near), "the space")
					return number
				}
				time.Sleep(3 * time.Second)
				first := sees()
				tc.do(t, c, control)
				time.Sleep(tc.within)
				require.Greater(t, sees(), first)
			})
		})
	}
}

// replay gives a new mirror all that a client has received.
func replay(t *testing.T, e *eye, take func(int32, []byte) (bool, error)) {
	t.Helper()
	for _, push := range e.all() {
		_, err := take(live.Event, push)
		require.NoError(t, err)
	}
}

// TestOwnViewIsNotReplaced: a friend's view of the player's own type is refused in slot 0, and
// shown in another slot.
func TestOwnViewIsNotReplaced(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.player(1, func(p *player) { p.doc.Data = sheet{Name: "ann", Gold: 5} })
		e := w.eye(1)
		who := w.viewer(1)
		var refused, second error
		w.player(2, func(p *player) {
			p.doc.Data = sheet{Name: "bob", Gold: 9}
			refused = p.view.TryAdd(who)
			p.view.Add(who.InSlot(3))
			second = new(live.View).Show(p, new(live.Value[sheet]), live.Owner(&p.client))
		})
		require.ErrorIs(t, refused, live.ErrSlotTaken)
		require.ErrorContains(t, second, "already has a view with number 1")
		settle()
		w.player(2, func(p *player) { p.doc.Data.Name = "rob" })
		settle()
		friend := live.Mirror[sheet]{Slot: 3}
		replay(t, e, friend.Take)
		require.Equal(t, sheet{Name: "rob"}, friend.State)

		w.player(2, func(p *player) { p.view.Remove(who.Player) })
		w.player(1, func(p *player) { p.doc.Data.Gold++ })
		settle()
		require.Equal(t, sheet{Name: "ann", Gold: 6}, e.my())
		replay(t, e, friend.Take)
		require.False(t, friend.Shown())
		require.NoError(t, e.Close())
	})
}

// TestSpacesInSlots: a client at a border sees two zones of one type.
func TestSpacesInSlots(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		for slot := range uint8(2) {
			who := w.viewer(7).InSlot(slot)
			w.zone(int64(slot+1), func(z *zone) { z.enter(who) })
		}
		for slot := range uint8(2) {
			w.zone(int64(slot+1), func(z *zone) { z.wolf.HP++ })
			m := live.SpaceMirror[creature]{Slot: slot}
			replay(t, e, m.Take)
			require.Equal(t, map[int32]int32{1: 100*int32(slot+1) + 1, 2: 7}, hp(&m))
		}
		require.NoError(t, e.Close())
	})
}

// TestReplacedViewReturns: a table is shown again when the one that replaced it removes the client.
func TestReplacedViewReturns(t *testing.T) {
	t.Run("a newer viewer", func(t *testing.T) { replacedViewReturns(t, false) })
	t.Run("the same viewer", func(t *testing.T) { replacedViewReturns(t, true) })
}

func replacedViewReturns(t *testing.T, sameViewer bool) {
	run(t, func(t *testing.T, w *world) {
		me, other := troupe.ID("guest", 7), troupe.ID("table", 2)
		e := w.dial(me)
		w.table(func(t *table) { t.state.Data.Turn = 1 })
		var who gate.Viewer
		require.NoError(t, w.node.Call(t.Context(), me, "Viewer", &who))
		if sameViewer {
			w.table(func(t *table) { t.view.Add(who) })
			settle()
		}
		require.NoError(t, w.node.Call(t.Context(), other, "Edit", nil, func(t *table) { t.state.Data.Turn = 2; t.view.Add(who) }))
		settle()
		require.EqualValues(t, 2, e.hand().Turn)
		require.NoError(t, w.node.Call(t.Context(), other, "Edit", nil, func(t *table) { t.view.Remove(me) }))
		settle()
		settle()
		require.EqualValues(t, 1, e.hand().Turn)
		require.NoError(t, e.Close())
	})
}

func (g *guest) Viewer(context.Context) (gate.Viewer, error) { return g.client.Viewer(g), nil }

// TestLastTick: clients see the last state and events of a removed value.
func TestLastTick(t *testing.T) {
	me := troupe.ID("player", 7)
	for name, prepare := range map[string]func(z *zone) int32{
		"shown before":    func(*zone) int32 { return 1 },
		"never shown":     func(z *zone) int32 { return z.space.Add(&creature{Pos: [2]float32{50, 50}, HP: 3}) },
		"the watcher's":   func(z *zone) int32 { return z.heroes[me] },
		"private":         func(z *zone) int32 { z.space.Only(1, me); z.space.Tick(); return 1 },
		"private and new": func(z *zone) int32 { h := z.space.Add(&creature{HP: 3}); z.space.Only(h, me); return h },
	} {
		for _, x := range []float32{51, 65} { // in the same cell, and in the next
			t.Run(name, func(t *testing.T) {
				run(t, func(t *testing.T, w *world) {
					e, stranger := w.eye(7), w.eye(8)
					who, other := w.viewer(7), w.viewer(8)
					w.zone(1, func(z *zone) { z.enter(who); z.enter(other) })
					var handle int32
					last := creature{Pos: [2]float32{x, 50}}
					w.zone(1, func(z *zone) {
						handle = prepare(z)
						c := z.space.Get(handle)
						*c = last
						z.space.Emit(handle, 1, nil)
						z.space.Remove(handle)
						c.HP = 99 // the game reuses the struct
					})
					var events, left []creature
					m := live.SpaceMirror[creature]{
						OnEvent: func(s *live.Seen[creature], _ int32, _ []byte) { events = append(events, s.State) },
						OnLeave: func(s *live.Seen[creature]) {
							if s.Handle == handle {
								left = []creature{s.State}
							}
						},
					}
					replay(t, e, m.Take)
					require.Equal(t, []creature{last}, events)
					require.Equal(t, []creature{last}, left)
					require.Nil(t, m.Get(handle))

					heard := false
					replay(t, stranger, (&live.SpaceMirror[creature]{OnEvent: func(*live.Seen[creature], int32, []byte) { heard = true }}).Take)
					require.Equal(t, !strings.HasPrefix(name, "private"), heard)
					require.NoError(t, errors.Join(e.Close(), stranger.Close()))
				})
			})
		}
	}
}

// TestListEditsNeedNewClients: removing the head of a list is a small push, except while a
// client of protocol version 1 watches.
func TestListEditsNeedNewClients(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e, old := w.eye(7), w.eye(8)
		who, released := w.viewer(7), w.viewer(8)
		released.ListEdits = false
		var cards []string
		for i := range 300 {
			cards = append(cards, strconv.Itoa(i))
		}
		w.table(func(t *table) { t.view.Add(who) })
		shift := func() int {
			for range 2 {
				cards = cards[1:]
				w.table(func(t *table) { t.state.Data.Cards = map[int64][]string{7: cards} })
				settle()
			}
			require.Equal(t, cards, e.hand().Cards[7])
			return len(e.all()[len(e.all())-1])
		}
		require.Less(t, shift(), 32)
		w.table(func(t *table) { t.view.Add(released) })
		require.Greater(t, shift(), 1000)
		w.table(func(t *table) { t.view.Remove(released.Player) })
		require.Less(t, shift(), 32)
		require.NoError(t, errors.Join(e.Close(), old.Close()))
	})
}
