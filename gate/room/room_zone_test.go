// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

// openWorld declines the pause by a command, and has no stakes. Its move panics for a negative number.
func openWorld() release {
	return release{
		rules: func(_ *cards.Casino, r *gameRules) { r.NoCommandPause, r.MaxPlayers = true, 1024 },
		enter: func(*cards.Player) error { return nil },
		move: func(c *cards.Casino, _ room.Seat, n int64) error {
			c.Doc.Data.Count++
			_ = make([]byte, n)
			return nil
		},
	}
}

func TestRoomWithoutStakesDeclinesThePause(t *testing.T) {
	inCasino(t, 1, openWorld(), func(t *testing.T, w *casino) {
		players, key := w.gamble(1, 2, 3, 4, 5, 6, 7)
		healthy := players[6]
		for range 5 {
			keepMoving(time.Second, -1, players[:6]...)
			require.NoError(t, healthy.move(0))
		}
		time.Sleep(time.Second)
		assert.EqualValues(t, 5, healthy.seesCasino().Count, "the panics leave no change")
		assert.False(t, w.loggedError("room: paused"))

		require.NoError(t, w.buy(7, 5, w.at(key).StepAddChips(6, 5)))
		w.within(2*time.Second, "the pause of a room with a stake", func() bool { return healthy.me().At.Paused })
	})
}
