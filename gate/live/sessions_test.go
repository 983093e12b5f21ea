// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"maps"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// TestMirrorsSurviveConnections: connections break, the actor is dropped from memory and
// loaded again, a client logs in anew, reads nothing for a while: in the end every mirror
// equals its source.
func TestMirrorsSurviveConnections(t *testing.T) {
	for seed := range uint64(8) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		run(t, func(t *testing.T, w *world) {
			e := w.eye(7)
			for range 60 {
				switch rnd.IntN(8) {
				case 0:
					e.cut()
				case 1: // the actor is activated again, and finds the session
					w.player(7, func(p *player) { p.Passivate() })
				case 2:
					time.Sleep(time.Duration(rnd.IntN(300)) * time.Millisecond)
				case 3:
					require.NoError(t, e.Close())
					e = w.eye(7)
				default:
					w.player(7, func(p *player) {
						p.doc.Data.Gold += rnd.Int64N(3)
						if p.doc.Data.Bag == nil {
							p.doc.Data.Bag = map[int32]int32{}
						}
						p.doc.Data.Bag[rnd.Int32N(5)]++
						delete(p.doc.Data.Bag, rnd.Int32N(5))
					})
				}
			}
			time.Sleep(30 * time.Second)
			settle()
			var want sheet
			w.player(7, func(p *player) {
				want = p.doc.Data
				want.Bag = maps.Clone(want.Bag)
			})
			require.Equal(t, want, e.my(), "seed %d", seed)
			require.NoError(t, e.Close())
		})
	}
}

// TestLostPushes: a client that reads nothing for so long that the gate drops pushes is
// shown everything when it reads again.
func TestLostPushes(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		settle()
		stall := make(chan struct{})
		e.stall.Store(&stall)
		for i := range 80 {
			w.player(7, func(p *player) {
				p.doc.Data.Gold = int64(i)
				p.doc.Data.Name = string(make([]byte, 2000)) + string(rune('a'+i%20))
			})
			time.Sleep(60 * time.Millisecond)
		}
		close(stall)
		time.Sleep(30 * time.Second) // until the client acknowledges
		missed := 0
		w.player(7, func(p *player) { missed = p.client.Missed() })
		require.Equal(t, 1, missed)
		settle()
		require.EqualValues(t, 79, e.my().Gold)
		require.NoError(t, e.Close())
	})
}

// TestLateSources: what a table that was left still sends changes nothing, whatever comes
// first.
func TestLateSources(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		var pushes [2][][]byte // by table
		e := w.eye(7)
		settle() // the player's sheet comes first
		for i, id := range []int64{1, 2} {
			before := len(e.all())
			w.player(7, func(p *player) {
				viewer := p.client.Viewer(p)
				require.NoError(t, w.node.Call(t.Context(), troupe.ID("table", id), "Edit", nil, func(tb *table) {
					tb.view.Add(viewer)
					tb.state.Data.Turn = int32(10 * id)
				}))
			})
			settle()
			for range 2 {
				require.NoError(t, w.node.Call(t.Context(), troupe.ID("table", id), "Edit", nil, func(tb *table) { tb.state.Data.Turn++ }))
				settle()
			}
			pushes[i] = e.all()[before:]
			require.Len(t, pushes[i], 3)
		}
		require.NoError(t, e.Close())
		for range 50 { // any order between the two, each in its own
			var m live.Mirror[hands]
			a, b := pushes[0], pushes[1]
			for len(a)+len(b) > 0 {
				next := &a
				if len(a) == 0 || len(b) > 0 && rand.IntN(2) == 0 {
					next = &b
				}
				_, err := m.Take(live.Event, (*next)[0])
				require.NoError(t, err)
				*next = (*next)[1:]
			}
			require.Equal(t, hands{Turn: 22}, m.State)
		}
	})
}

// TestPanicBetweenLookAndSave: a client keeps the earlier turns of an actor that panics before
// it is saved, and loses what it has seen of the failed turn.
func TestPanicBetweenLookAndSave(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		var err error
		w.player(7, func(p *player) {
			p.doc.Data.Gold = 5
			err = p.doc.Save(t.Context())
		})
		require.NoError(t, err)
		settle()
		w.player(7, func(p *player) { p.doc.Data.Gold, p.doc.Data.Bag = 9, map[int32]int32{1: 1} })
		synctest.Wait()
		require.EqualValues(t, 9, e.my().Gold)
		require.Error(t, w.node.Call(t.Context(), troupe.ID("player", 7), "Edit", nil, func(p *player) {
			p.doc.Data.Gold, p.doc.Data.Bag[2] = 100, 2
			p.view.Now()
			panic("lost")
		}))
		w.player(7, func(*player) {})
		settle()
		require.EqualValues(t, 9, e.my().Gold)
		require.Equal(t, map[int32]int32{1: 1}, e.my().Bag)
		require.NoError(t, e.Close())
	})
}

// guest is a player who sits at table 1, as docs/guides/players/shared-state.md has it.
type guest struct {
	troupe.Actor
	client gate.Presence
}

func (g *guest) Session(_ context.Context, e gate.SessionEvent) error {
	if err := g.client.Handle(g, e); err != nil || !e.Change.Renews() {
		return err
	}
	viewer := g.client.Viewer(g)
	return g.Node().Send(troupe.ID("table", 1), "Edit", func(t *table) { t.view.Add(viewer) })
}

// TestRoomsBeginAgain: those who watch a room see it also after it has left the memory, or failed.
func TestRoomsBeginAgain(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.dial(troupe.ID("guest", 7))
		for i, end := range []func(t *table){func(t *table) { t.Passivate() }, func(*table) { panic("failed") }, func(*table) {}} {
			settle()
			turn := int32(i + 1)
			w.table(func(t *table) { t.state.Data.Turn = turn })
			settle()
			require.Equal(t, turn, e.hand().Turn)
			_ = w.node.Call(t.Context(), troupe.ID("table", 1), "Edit", nil, end)
		}
		require.NoError(t, e.Close())
	})
}
