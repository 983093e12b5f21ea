// SPDX-License-Identifier: MIT

package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

var panicsBeforeStart = release{rules: func(*cards.Casino, *gameRules) { panic("a fault") }}

func TestPlayerLeavesRoomThatCannotRun(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, broken := range map[string]release{
		"before Start": panicsBeforeStart, "after Start": {cannotActivate: true}, "no kind": {lacksKind: true}, "damaged row": {},
	} {
		t.Run(name, func(t *testing.T) {
			inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2)
				require.NoError(t, players[0].bet(30))
				if name == "damaged row" {
					w.brokenKey.Store(new("casino/@" + key))
				}
				w.deploy(broken)
				time.Sleep(20 * time.Second)
				require.NoError(t, players[0].Leave(t.Context()))
				assert.False(t, w.stored(1).At.Playing)
				assert.True(t, w.loggedError("room: paused") || w.loggedError("room: player left a room that cannot run"))
				w.requireGold(-buyIn)

				w.brokenKey.Store(nil)
				w.deploy(release{})
				time.Sleep(15 * time.Second)
				w.requireGold(-30)
				require.NoError(t, players[0].Sit(t.Context(), "casino", key))
			})
		})
	}
}

func TestPlayerLeavesBlockedRoom(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, key := w.gamble(1)
		w.build.OnCasino <- func(*cards.Casino) error {
			time.Sleep(3 * time.Minute)
			return nil
		}
		require.Error(t, w.at(key).Run(t.Context()))
		w.within(150*time.Second, "the free seat", func() bool { return players[0].Leave(t.Context()) == nil })
		w.within(2*time.Minute, "the result", func() bool { return w.stored(1).Results == 1 })
		w.requireGold(0)
	})
}

func TestPlayerLeavesRoomThatCannotOpen(t *testing.T) {
	inCasino(t, 1, panicsBeforeStart, func(t *testing.T, w *casino) {
		ann := w.connect(1)
		require.Error(t, ann.Private(t.Context(), "casino", ""))
		require.NoError(t, ann.Leave(t.Context()))
		w.requireGold(-buyIn)
		w.deploy(release{})
		time.Sleep(20 * time.Second)
		w.requireGold(0)
		assert.EqualValues(t, 1, w.stored(1).Aborted)
	})
}

func TestEmptyPausedRoomPaysSoonAfterTheRollback(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		players, _ := w.gamble(1, 2, 3)
		w.deploy(brokenReleases["upgrade"])
		for _, seat := range []int{2, 0, 1} {
			time.Sleep(15 * time.Second)
			require.NoError(t, players[seat].Leave(t.Context()))
		}
		time.Sleep(15 * time.Second)
		gone := make(chan room.Seat, len(players))
		w.deploy(release{rules: func(_ *cards.Casino, r *gameRules) {
			r.Status = func(seat room.Seat, _ room.Status) { gone <- seat }
		}})
		time.Sleep(15 * time.Second)
		w.requireGold(0, 0, 0)
		assert.Equal(t, []room.Seat{2, 0, 1}, []room.Seat{<-gone, <-gone, <-gone})
	})
}

func TestOperatorAbortsPausedRoomThatPlayerHasLeft(t *testing.T) {
	inCasino(t, 1, release{}, func(t *testing.T, w *casino) {
		_, key := w.gamble(1)
		w.deploy(brokenReleases["upgrade"])
		require.NoError(t, w.call(playerRef(1), "Leave"))
		spectator := w.connect(2)
		require.NoError(t, spectator.Look(t.Context(), "casino", key))
		w.within(time.Second, "the spectator's notice", func() bool { return spectator.me().At.Paused })
		require.NoError(t, w.call(playerRef(1), "AbortRoom"))
		w.requireGold(0)
	})
}
