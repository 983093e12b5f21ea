// SPDX-License-Identifier: MIT

package fleet

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/troupetest"
)

// The rooms of a node that returns at once move twice within a second.
func TestQuickRestartPausesNoRoom(t *testing.T) {
	inWorld(t, troupetest.Config{Nodes: 6}, func(t *testing.T, w *world) {
		all, finish := w.play(64, 200*time.Millisecond)
		for node := 3; node < w.Size(); node++ {
			w.stop(node)
			w.start(node)
			time.Sleep(2500 * time.Millisecond)
			e := noticed(all...)
			t.Logf("%+v", e)
			assert.Less(t, e.Tick, 4*roomgame.TickEvery)
		}
		finish()
	})
}

// TestLargeCluster plays through a restart of each node, and then through a crash.
func TestLargeCluster(t *testing.T) {
	if *largeSize == 0 {
		t.Skip("takes minutes; give it a size, such as -nodes 100")
	}
	inWorld(t, troupetest.Config{Nodes: *largeSize, Disk: true}, func(t *testing.T, w *world) {
		all, finish := w.play(w.Size()/2*roomgame.Seats, time.Second)
		playing, began := w.background(), time.Now()
		rolling := w.measure(playing, func() {
			for node := range w.Size() {
				w.stop(node)
				w.start(node)
				time.Sleep(time.Second)
			}
		})
		e := noticed(all...)
		t.Logf("rolling restart in %v: %v for each node; %+v", time.Since(began), rolling.per(w.Size()), e)
		assert.Zero(t, e.Failed+e.Lossy+e.Reloads)

		victim := w.victim("member")
		others, affected := split(all, victim)
		w.kill(victim)
		time.Sleep(troupe.DefaultTTL + 2*roomgame.TurnTime)
		e = noticed(others...)
		t.Logf("crash: %d affected players: %+v; the others: %+v", len(affected), noticed(affected...), e)
		assert.Less(t, e.Tick, roomgame.TickEvery+instant)
		assert.Zero(t, e.Failed+e.Lossy+e.Reloads)

		finish()
		top, err := roomgame.Board.Top(t.Context(), w.Node(0), 1)
		require.NoError(t, err)
		require.EqualValues(t, len(all), top.Total)
		require.EqualValues(t, 1, top.Entries[0].Score)
	})
}
