// SPDX-License-Identifier: MIT

package main

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/troupetest"
)

func run3(t *testing.T, fn func(t *testing.T, w *world)) {
	synctest.Test(t, func(t *testing.T) { fn(t, startWorld(t, troupetest.Config{Disk: true})) })
}

// arrive lets players press Play one after the other.
func (w *world) arrive(count int, gap time.Duration) map[string]*pupil {
	players := map[string]*pupil{}
	for i := range count {
		name := fmt.Sprint("player", i)
		players[name] = w.dial(name)
		require.NoError(w.t, players[name].Play(w.t.Context(), name))
		time.Sleep(gap)
	}
	return players
}

// TestFullRooms: each group of four gets one room without delay, in a trickle and in a rush.
func TestFullRooms(t *testing.T) {
	for count, gap := range map[int]time.Duration{4: 0, 40: 730 * time.Millisecond, 120: 0} {
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			run3(t, func(t *testing.T, w *world) {
				players := w.arrive(count, gap)
				time.Sleep(3 * time.Second)
				for name, p := range players {
					require.True(t, seated(p.sees()), name)
				}
				time.Sleep(2 * waitTime)
				require.Len(t, w.rooms(), count/maxSeats)
				require.NoError(t, w.countSeats(players))
			})
		})
	}
}

// TestDeployKeepsWaitingPlayers: the players send nothing during or after a rolling restart.
func TestDeployKeepsWaitingPlayers(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		players := w.arrive(3, 0)
		for i := range w.Size() {
			w.Stop(i)
			w.Restart(i)
		}
		require.Empty(t, w.rooms(), "the restart must end during the wait")
		time.Sleep(waitTime + 3*time.Second)
		for name, p := range players {
			require.True(t, seated(p.sees()), name)
		}
		require.Len(t, w.rooms(), 1)
		require.NoError(t, w.countSeats(players))
	})
}

// TestCrashKeepsWaitingPlayer: the node of the player's actor crashes, and the page sends nothing.
func TestCrashKeepsWaitingPlayer(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		players := w.arrive(1, 0)
		w.kill(troupe.Name("player", "player0"))
		time.Sleep(2 * waitTime)
		require.True(t, seated(players["player0"].sees()))
		require.NoError(t, w.countSeats(players))
	})
}

// TestEndOfWait: a cancellation and a closed page end the wait, but a second tab does not.
func TestEndOfWait(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		players := w.arrive(3, 0)
		require.NoError(t, players["player0"].Cancel(t.Context()))
		require.NoError(t, players["player1"].session.Close())
		time.Sleep(time.Second)
		players["player1"], players["player2"] = w.dial("player1"), w.dial("player2")
		time.Sleep(2 * waitTime)
		for name, p := range players {
			me, room := p.sees()
			require.False(t, me.Waiting, name)
			require.Equal(t, name == "player2", seated(me, room), name)
		}
		require.NoError(t, w.countSeats(players))
	})
}

// TestImpatientPlayer: only Leave takes a player out of a running game.
func TestImpatientPlayer(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		players := w.arrive(maxSeats, 0)
		p := players["player0"]
		require.NoError(t, p.Cancel(t.Context()))
		require.NoError(t, p.Play(t.Context(), "player0"))
		require.NoError(t, p.Play(t.Context(), "player0"))
		p.await("the game", seated)
		require.ErrorIs(t, refusal(p.Play(t.Context(), "player0")), matchmaking.ErrMatched)
		require.ErrorIs(t, refusal(p.Cancel(t.Context())), matchmaking.ErrMatched)
		time.Sleep(2 * waitTime)
		require.Len(t, w.rooms(), 1)
		require.NoError(t, w.countSeats(players))

		first, _ := p.sees()
		require.NoError(t, p.Leave(t.Context()))
		require.Empty(t, w.rooms()[first.Room].Guests[first.Seat].Player)
		require.NoError(t, p.Play(t.Context(), "player0"))
		p.await("another game", func(me PlayerData, room RoomData) bool { return seated(me, room) && len(room.Seats) == 2 })
	})
}
