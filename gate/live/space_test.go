// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// creature is what a zone shows.
type creature struct {
	Pos [2]float32 `live:"all,step=1/32,pack=16"`
	HP  int32      `live:"all"`
}

func (*creature) LiveView() int32 { return 3 }

// zone has a creature in the middle, and one for each player, beside it.
type zone struct {
	troupe.Actor
	space  live.Space[creature]
	wolf   creature
	heroes map[troupe.Ref]int32
}

func (z *zone) OnActivate(context.Context) error {
	z.heroes = map[troupe.Ref]int32{}
	z.wolf = creature{Pos: [2]float32{50, 50}, HP: int32(100 * z.ID())}
	if err := z.space.Open(z, live.Grid{Size: 100, Cell: 20}, func(c *creature) (x, y float32) { return c.Pos[0], c.Pos[1] }); err != nil {
		return err
	}
	z.space.Add(&z.wolf)
	return nil
}

func (z *zone) Edit(_ context.Context, fn func(z *zone)) error {
	fn(z)
	z.space.Tick()
	return nil
}

func (z *zone) enter(who gate.Viewer) {
	if _, ok := z.heroes[who.Player]; !ok {
		z.heroes[who.Player] = z.space.Add(&creature{Pos: [2]float32{45, 50}, HP: 7})
	}
	z.space.Watch(z.heroes[who.Player], who)
}

func (z *zone) leave(who troupe.Ref) {
	z.space.Remove(z.heroes[who])
	delete(z.heroes, who)
}

func (w *world) zone(id int64, fn func(z *zone)) {
	w.t.Helper()
	require.NoError(w.t, w.node.Call(w.t.Context(), troupe.ID("zone", id), "Edit", nil, fn))
	settle()
}

// viewer is the player's client, new.
func (w *world) viewer(id int64) (v gate.Viewer) {
	w.player(id, func(p *player) { v = p.client.Viewer(p) })
	return v
}

// hp returns what a mirror shows, by handle.
func hp(m *live.SpaceMirror[creature]) map[int32]int32 {
	out := map[int32]int32{}
	for e := range m.All() {
		out[e.Handle] = e.State.HP
	}
	return out
}

// TestZonesOneAfterTheOther: a client goes through three zones. Whatever their nodes still
// send, and whenever it comes, in the end it sees the last one.
func TestZonesOneAfterTheOther(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e, me := w.eye(7), troupe.ID("player", 7)
		var pushes [3][][]byte // by zone
		for i := range pushes {
			before := len(e.all())
			who := w.viewer(7)
			w.zone(int64(i+1), func(z *zone) { z.enter(who) })
			for range 3 {
				w.zone(int64(i+1), func(z *zone) { z.wolf.HP++; z.wolf.Pos[0]++ })
			}
			if i < 2 {
				w.zone(int64(i+1), func(z *zone) { z.leave(me) })
				w.zone(int64(i+1), func(z *zone) { z.wolf.HP++ }) // nobody is there
			}
			pushes[i] = e.all()[before:]
			require.GreaterOrEqual(t, len(pushes[i]), 4)
		}
		require.NoError(t, e.Close())
		for range 100 { // any order between the zones, each in its own
			var m live.SpaceMirror[creature]
			var rest [][][]byte
			for _, p := range pushes {
				rest = append(rest, p)
			}
			for len(rest) > 0 {
				i := rand.IntN(len(rest))
				_, err := m.Take(live.Event, rest[i][0])
				require.NoError(t, err)
				if rest[i] = rest[i][1:]; len(rest[i]) == 0 {
					rest = append(rest[:i:i], rest[i+1:]...)
				}
			}
			require.Equal(t, map[int32]int32{1: 303, 2: 7}, hp(&m))
			require.NotNil(t, m.Own())
		}
	})
}

// TestSlowClientsOfZones: a client that reads nothing for so long that the gate drops frames
// sees what is near when it reads again, and nothing that is gone.
func TestSlowClientsOfZones(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		who := w.viewer(7)
		w.player(7, func(p *player) { p.zone = 1 })
		var flock []int32
		w.zone(1, func(z *zone) {
			z.enter(who)
			for range 20 {
				flock = append(flock, z.space.Add(&creature{Pos: [2]float32{55, 50}, HP: 1}))
			}
		})
		near := func() map[int32]int32 {
			e.mu.Lock()
			defer e.mu.Unlock()
			return hp(&e.near)
		}
		require.Len(t, near(), 22)
		stall := make(chan struct{})
		e.stall.Store(&stall)
		for i := range 100 {
			w.zone(1, func(z *zone) {
				z.wolf.HP = int32(i)
				z.space.Emit(1, 1, make([]byte, 2000))
				if i == 90 { // when frames are being dropped
					for _, handle := range flock {
						z.space.Remove(handle)
					}
				}
			})
		}
		close(stall)
		time.Sleep(30 * time.Second)
		w.zone(1, func(*zone) {})
		require.Equal(t, map[int32]int32{1: 99, 2: 7}, near())
		require.NoError(t, e.Close())
	})
}

// TestLargePushes: what is too large for one push arrives whole.
func TestLargePushes(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		w.player(7, func(p *player) { p.doc.Data.Gold, p.doc.Data.Name = 5, strings.Repeat("long ", 5_000) })
		settle()
		require.Len(t, e.my().Name, 25_000)
		for _, push := range e.all() {
			require.Less(t, len(push), 17<<10)
		}
		w.player(7, func(p *player) { p.doc.Data.Gold++ })
		settle()
		require.EqualValues(t, 6, e.my().Gold)
		require.NoError(t, e.Close())
	})
}

// A wanderer is a player whose actor has no view of its own, which would look for the session.
type wanderer struct {
	troupe.Actor
	client gate.Presence
	zone   int64
}

func (p *wanderer) Session(ctx context.Context, e gate.SessionEvent) error {
	if err := p.client.Handle(p, e); err != nil || p.zone == 0 || !e.Change.Renews() {
		return err
	}
	return p.Travel(ctx, p.zone)
}

func (p *wanderer) Travel(_ context.Context, to int64) error {
	p.zone = to
	viewer := p.client.Viewer(p)
	return p.Node().Send(troupe.ID("zone", to), "Edit", func(z *zone) { z.enter(viewer) })
}

func (p *wanderer) Rest(context.Context) error {
	p.Passivate()
	return nil
}

func TestTravelInTheFirstMessageOfAnInstance(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		ref := troupe.ID("wanderer", 7)
		e := w.dial(ref)
		require.NoError(t, w.node.Call(t.Context(), ref, "Rest", nil))
		settle()
		require.NoError(t, w.node.Call(t.Context(), ref, "Travel", nil, int64(2)))
		settle()
		require.NoError(t, e.Close())
		e.mu.Lock()
		defer e.mu.Unlock()
		assert.NotNil(t, e.near.Own())
	})
}
