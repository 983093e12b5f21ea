// SPDX-License-Identifier: MIT

package live_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func TestUnchanged(t *testing.T) {
	run(t, func(t *testing.T, w *world) {
		e := w.eye(7)
		var looks uint64
		move := func(p *player) {
			p.view.Unchanged()
			looks = p.view.Stats().Looks
		}
		w.player(7, move)
		settle()

		w.player(7, move)
		before := looks
		for range 100 {
			synctest.Wait()
			w.player(7, move)
		}
		require.Equal(t, before, looks, "no diff follows a declared turn")

		// The clock stands still in these cases, so no flush of the database can find the change.
		var gold int64
		earn := func(p *player) { p.doc.Data.Gold++ }
		for name, turns := range map[string][]func(p *player){
			"before a declared turn": {earn, move},
			"after a declared turn":  {move, earn},
			"in a function of Do": {func(p *player) {
				move(p)
				require.NoError(t, p.Do(func(context.Context) { earn(p) }))
			}},
		} {
			settle()
			w.player(7, func(p *player) { // they wait, and run as one batch
				move(p)
				for _, turn := range turns {
					require.NoError(t, w.node.Send(troupe.ID("player", 7), "Edit", turn))
				}
			})
			synctest.Wait()
			gold++
			require.Equal(t, gold, e.my().Gold, name)
		}

		settle()
		w.player(7, func(p *player) {
			move(p)
			p.After(20*time.Millisecond, func(context.Context) { earn(p) })
		})
		time.Sleep(100 * time.Millisecond)
		require.Equal(t, gold+1, e.my().Gold, "in a timer")

		settle()
		w.player(7, func(p *player) {
			move(p)
			earn(p)
		})
		settle()
		require.Equal(t, gold+2, e.my().Gold, "a wrong declaration only delays the change")
		require.NoError(t, e.Close())
	})
}
