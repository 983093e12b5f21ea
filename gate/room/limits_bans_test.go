// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestRoomForgetsItsOldestBan(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		w.onRoom(key, func(c *cards.Casino) {
			for id := range int64(1025) {
				c.Ban(playerRef(2 + id))
			}
		})
		require.NoError(t, w.connect(2).Look(t.Context(), "casino", key))
		requireRefused(t, w.connect(3).Look(t.Context(), "casino", key), room.ErrBanned)
	})
}
