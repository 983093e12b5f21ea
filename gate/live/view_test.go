// SPDX-License-Identifier: MIT

package live_test

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// TestAssignmentsReachTheClient: what a handler assigns is saved, shown to the owner at
// once, and leads to the hook; later changes are merged.
func TestAssignmentsReachTheClient(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		w.player(7, func(p *player) { p.doc.Data = sheet{Name: "ann", Gold: 5, Notes: "cheats"} })
		e := w.eye(7)
		settle()
		require.Equal(t, sheet{Name: "ann", Gold: 5}, e.my())

		before := len(e.all())
		w.player(7, func(p *player) { p.doc.Data.Gold = 6 })
		synctest.Wait()
		require.EqualValues(t, 6, e.my().Gold, "the first change after a pause waits for nothing")
		for range 10 {
			w.player(7, func(p *player) { p.doc.Data.Gold++ })
		}
		synctest.Wait()
		require.Equal(t, before+1, len(e.all()))
		settle()
		require.EqualValues(t, 16, e.my().Gold)
		require.Equal(t, before+2, len(e.all()))

		w.player(7, func(p *player) { p.doc.Data.Bag = map[int32]int32{1: 2, 3: 4} })
		settle()
		require.Equal(t, map[int32]int32{1: 2, 3: 4}, e.my().Bag)
		require.EqualValues(t, 2, e.my().Level, "the hook derives the level")
		w.player(7, func(p *player) { require.Equal(t, 2, p.bags, "at Show, and after the change") })
		require.NoError(t, e.Close())
		settle()
		require.JSONEq(t, `{"Name":"ann","Gold":16,"Bag":{"1":2,"3":4},"Notes":"cheats"}`, w.store.Documents("sheet")["player/7"])
	})
}

// TestEachPlayerSeesTheOwn: a table shows the same to all, and each player's cards to that
// player only: they never occur in a byte that another client gets.
func TestEachPlayerSeesTheOwn(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		eyes := map[int64]*eye{}
		for id := range int64(3) {
			eyes[id] = w.eye(id)
			w.player(id, func(p *player) {
				viewer := p.client.Viewer(p)
				w.table(func(t *table) { t.view.Add(viewer) })
			})
		}
		deal := func(round string) {
			w.table(func(t *table) {
				t.state.Data.Turn++
				t.state.Data.Cards = map[int64][]string{}
				for id := range int64(3) {
					t.state.Data.Cards[id] = []string{"secret of " + string(rune('a'+id)), round}
				}
			})
			settle()
		}
		deal("one")
		deal("two")
		w.player(0, func(p *player) { p.doc.Data.Name = "secret of d" })
		settle()
		for id, e := range eyes {
			own := "secret of " + string(rune('a'+id))
			require.Equal(t, hands{Turn: 2, Cards: map[int64][]string{id: {own, "two"}}}, e.hand())
			for _, other := range []string{"secret of a", "secret of b", "secret of c", "secret of d"} {
				may := other == own || id == 0 && other == "secret of d"
				require.Equal(t, may, strings.Contains(string(bytes.Join(e.all(), nil)), other), "player %d, %s", id, other)
			}
		}
		w.table(func(tb *table) {
			tb.view.Remove(troupe.ID("player", 1))
			tb.state.Data.Turn = 9
			require.Equal(t, 2, tb.view.Len())
		})
		settle()
		require.Zero(t, eyes[1].hand())
		require.EqualValues(t, 9, eyes[2].hand().Turn)
		for _, e := range eyes {
			require.NoError(t, e.Close())
		}
	})
}

// TestNothingToSee: a document that is released, or has become too large to be shown, leaves
// no old state behind.
func TestNothingToSee(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		large, small := w.eye(1), w.eye(2)
		for _, id := range []int64{1, 2} {
			w.player(id, func(p *player) { p.doc.Data.Gold = 5 })
		}
		settle()
		require.EqualValues(t, 5, large.my().Gold)
		w.player(1, func(p *player) {
			p.doc.Data.Notes = "not shown"
			p.doc.Data.Name = strings.Repeat("x", 200<<10)
			p.Passivate()
		})
		var err error
		w.player(2, func(p *player) { err = p.doc.Release(t.Context()) })
		require.NoError(t, err)
		settle()
		w.player(1, func(*player) {}) // activated again
		settle()
		require.Equal(t, sheet{}, large.my())
		require.Equal(t, sheet{}, small.my())
		require.NoError(t, large.Close())
		require.NoError(t, small.Close())
	})
}

// TestIdleActorsRest: a view and a database together do not keep an actor awake.
func TestIdleActorsRest(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		for range 5 {
			w.player(7, func(p *player) { p.doc.Data.Gold++ })
		}
		settle()
		before := w.runs.Load()
		time.Sleep(time.Minute)
		require.LessOrEqual(t, w.runs.Load()-before, int64(30), "a presence looks every 10 s, a gate tells every 15 s where the session is")
		require.NoError(t, e.Close())
	})
}

// TestRefusals: what cannot be shown says why.
func TestRefusals(t *testing.T) {
	var plain live.Value[struct {
		A int `live:"all"`
	}]
	var empty live.Value[struct{ A int }]
	var nothing live.View
	actor := new(table)
	require.ErrorContains(t, nothing.Show(actor, &plain), "troupe:live")
	require.ErrorContains(t, nothing.Show(actor, &empty), "has no synchronized fields")
	require.ErrorIs(t, nothing.Show(actor, new(live.Value[hands]), live.Every(-1)), live.ErrConfig)
	other := 0
	err := nothing.Show(actor, new(live.Value[hands]), live.On(&other, func(context.Context) {}))
	require.ErrorContains(t, err, "not a field with a live tag")
	nothing.Add(gate.Viewer{Session: gate.SessionRef{Gate: "g", ID: 1}})
	require.Zero(t, nothing.Len())
}
