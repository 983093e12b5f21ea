// SPDX-License-Identifier: MIT

package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room"
)

// arrive lets players press Play one after the other.
func (w *world) arrive(count int, gap time.Duration) map[string]*pupil {
	players := map[string]*pupil{}
	for i := range count {
		name := fmt.Sprint("player", i)
		players[name] = w.dial(name)
		require.NoError(w.t, players[name].Play(w.t.Context()))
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
		w.kill(players["player0"].ref)
		time.Sleep(2 * waitTime)
		require.True(t, seated(players["player0"].sees()))
		require.NoError(t, w.countSeats(players))
	})
}

// TestEndOfWait: Leave ends the wait, and a closed page lets it expire. A reload and a second tab do not end it.
func TestEndOfWait(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		players := w.arrive(3, 0)
		require.NoError(t, players["player0"].Leave(t.Context()))
		require.NoError(t, players["player1"].session.Close())
		require.NoError(t, players["player2"].session.Close())
		time.Sleep(time.Second)
		w.dial("player2")
		players["player2"] = w.dial("player2")
		time.Sleep(90 * time.Second)
		players["player1"] = w.dial("player1")
		time.Sleep(time.Second)
		for name, p := range players {
			me, game := p.sees()
			require.False(t, me.At.Searching, name)
			require.Equal(t, name == "player1", me.At.Expired, name)
			require.Equal(t, name == "player2", seated(me, game), name)
		}
		require.NoError(t, w.countSeats(players))
	})
}

// TestImpatientPlayer: only Leave takes a player out of a running game.
func TestImpatientPlayer(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		players := w.arrive(maxSeats, 0)
		p := players["player0"]
		require.NoError(t, p.Leave(t.Context()))
		require.NoError(t, p.Play(t.Context()))
		require.NoError(t, p.Play(t.Context()))
		p.await("the game", seated)
		requireRefusal(t, room.ErrNotFree, p.Play(t.Context()))
		requireRefusal(t, room.ErrNotFree, p.PlayWithFriends(t.Context()))
		time.Sleep(2 * waitTime)
		require.Len(t, w.rooms(), 1)
		require.NoError(t, w.countSeats(players))

		first, _ := p.sees()
		require.NoError(t, p.Leave(t.Context()))
		require.Equal(t, room.Gone, w.rooms()[first.At.Room].Members[first.At.Seat].Status)
		require.NoError(t, p.Play(t.Context()))
		p.await("another game", func(me PlayerData, game GameData) bool { return seated(me, game) && len(game.Sides) == 2 })
	})
}

// TestFriends: friends gather by a code and play alone, although a stranger waits. They then search together.
func TestFriends(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		friends := w.party("ann", "bob", "cid", "dee")
		ann, dee, eve := friends[0], friends[3], w.dial("eve")
		code, err := ann.CreateParty(t.Context())
		require.NoError(t, err)
		requireRefusal(t, room.ErrFull, eve.JoinParty(t.Context(), code))
		requireRefusal(t, room.ErrNoParty, eve.JoinParty(t.Context(), "2222222222"))
		require.NoError(t, dee.LeaveParty(t.Context()))
		friends = friends[:3]

		require.NoError(t, eve.Play(t.Context()))
		require.NoError(t, ann.PlayWithFriends(t.Context()))
		ann.await("the game", seated)
		_, game := ann.sees()
		require.Equal(t, []string{"ann", "bob", "cid"}, names(game))
		require.NoError(t, eve.Leave(t.Context()))
		finish(friends...)

		require.NoError(t, eve.Play(t.Context()))
		require.NoError(t, friends[1].Play(t.Context()))
		eve.await("the game", seated)
		_, game = eve.sees()
		require.ElementsMatch(t, []string{"ann", "bob", "cid", "eve"}, names(game))
	})
}
