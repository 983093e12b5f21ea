// SPDX-License-Identifier: MIT

package room_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/matchmaking"
)

// The erasure activates the room, which recalls its present players before it learns of the erasure.
func TestRecallCreatesNoErasedPlayer(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			inCasino(t, nodes, release{move: brokenDuel.move, startingGold: 500}, func(t *testing.T, w *casino) {
				players, key := w.gamble(1, 2)
				require.Error(t, players[0].move(1))
				require.Error(t, players[1].move(1))
				w.within(5*time.Second, "the pause", func() bool { return players[0].me().At.Paused })
				w.disconnect(players...)
				time.Sleep(15 * time.Second)
				ref := troupe.Name("casino", key)
				require.NoError(t, w.Node(w.nodeOf(ref)).Inspect().Passivate(t.Context(), ref))
				time.Sleep(100 * time.Millisecond)
				require.NoError(t, w.call(playerRef(1), wakeup.EraseMethod))
				time.Sleep(time.Minute)
				require.Len(t, w.store.Documents("player"), 1)
			})
		})
	}
}

func TestOnlyAnOpeningCreatesAPlayer(t *testing.T) {
	inCasino(t, 1, release{startingGold: 500}, func(t *testing.T, w *casino) {
		for _, message := range []string{
			`{"Op":"seated","Pass":1}`, `{"Op":"unknown"}`, `{"Op":"pause"}`, `{"Op":"reach"}`, `{"Op":"party"}`, `{"Op":"cancel"}`,
			`{"Op":"result","Pass":1}`, `{"Op":"settle","Pass":1}`,
		} {
			require.NoError(t, w.call(playerRef(1), "RoomMessage", []byte(message)), message)
		}
		require.Error(t, w.call(playerRef(1), "RoomMessage", []byte(`{"Op":"reserve","Party":"0123456789"}`)))
		require.Error(t, w.call(playerRef(1), "Matchmaking", matchmaking.Event{}))
		renewal := gate.SessionEvent{Change: gate.Skipped, Session: gate.SessionRef{Gate: w.Name(0), ID: 1}, Identity: gate.Identity{Player: playerRef(1)}}
		require.NoError(t, w.call(playerRef(1), gate.SessionMethod, renewal))
		time.Sleep(5 * time.Second)
		require.Empty(t, w.store.Documents("player"))

		require.NoError(t, w.open("casino", "first", "low", 1))
		w.requireGold(500 - buyIn)
	})
}
