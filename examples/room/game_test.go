// SPDX-License-Identifier: MIT

package main

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/room/bots"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestNodesDie: one of four players never returns. The room's node crashes, and then the watchdog's. The game
// continues, an outage restarts a turn's time only once, and the points are counted once.
func TestNodesDie(t *testing.T) {
	run5(t, func(t *testing.T, w *world) {
		var all []*pupil
		for _, name := range []string{"ann", "bob", "cid", "dee"} {
			p := w.dial(name)
			require.NoError(t, p.Play(t.Context()))
			all = append(all, p)
		}
		for _, p := range all {
			p.await("the game", seated)
		}
		require.NoError(t, all[3].session.Close())

		var play sync.WaitGroup
		play.Go(func() { finish(all[:3]...) })
		me, _ := all[0].sees()
		time.Sleep(5 * time.Second)
		w.kill(troupe.Name("game", me.At.Room))
		time.Sleep(5 * time.Second)
		w.kill(watchdog)
		play.Wait()
		time.Sleep(5 * time.Second) // the absent player gets the result

		var total int64
		for _, p := range all[:3] {
			me, game := p.sees()
			require.Len(t, game.Sides, 4)
			require.True(t, game.Room.Over)
			require.EqualValues(t, game.Sides[me.At.Seat].Points, me.Points)
			require.EqualValues(t, 1, me.Games)
			require.Less(t, p.longest, 2*turnTime)
			total += me.Points

			r, err := p.Ranking(t.Context())
			require.NoError(t, err)
			require.EqualValues(t, 4, r.Players)
			points := []int64{}
			for _, s := range game.Sides {
				points = append(points, int64(s.Points))
			}
			slices.Sort(points)
			require.Equal(t, me.Points, points[4-r.Place])
			require.Len(t, r.Top, 4)
			require.Equal(t, bots.Standing{Name: me.Name, Points: me.Points}, r.Top[r.Place-1])
		}
		require.Positive(t, total)
	})
}

// TestNobodyComesBack: all players disconnect, and the room's node crashes. The game still ends, the points are
// paid, and the room is deleted.
func TestNobodyComesBack(t *testing.T) {
	testlevel.Long(t, "a quarter of an hour of five nodes")
	run5(t, func(t *testing.T, w *world) {
		friends := w.party("ann", "bob")
		w.begin(friends...)
		me, _ := friends[0].sees()
		for _, p := range friends {
			require.NoError(t, p.session.Close())
		}
		w.kill(troupe.Name("game", me.At.Room))
		time.Sleep(7 * time.Minute)

		var games int32
		for _, d := range stored[struct{ Games int32 }](w, "player", "") {
			games += d.Games
		}
		require.EqualValues(t, 2, games)
		require.Len(t, w.store.Documents("game"), 1)
		time.Sleep(keepTime)
		require.Empty(t, w.store.Documents("game"))
		require.Empty(t, w.rooms())
	})
}

// TestAlone: a player who waits alone plays against the computer.
func TestAlone(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		ann := w.dial("  Ann \t of  Hill ")
		requireRefusal(t, room.ErrNoSeat, ann.Pick(t.Context(), 0, 1))
		require.NoError(t, ann.Play(t.Context()))
		time.Sleep(waitTime - time.Second)
		me, _ := ann.sees()
		require.Equal(t, PlayerData{Name: "Ann of Hill", At: room.State{Searching: true}}, me)
		ann.await("the game", seated)
		finish(ann)
		me, game := ann.sees()
		require.Len(t, game.Sides, 2)
		require.True(t, game.Room.Over)
		require.EqualValues(t, 1, me.Games)
		require.Less(t, ann.longest, computerTime+time.Second)
		requireRefusal(t, room.ErrNoSeat, ann.Pick(t.Context(), game.Moves, bestColour(game)))
	})
}

// TestSleepingPhone: the connection is lost during a turn, and the move arrives too late. It does not count for
// the next turn.
func TestSleepingPhone(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		ann := w.dial("ann")
		w.begin(ann)
		ann.await("her turn", myTurn)
		_, before := ann.sees()
		ann.session.Break()
		time.Sleep(turnTime + 5*time.Second)
		ann.await("her next turn", func(me PlayerData, game GameData) bool { return myTurn(me, game) && game.Moves > before.Moves })
		_, game := ann.sees()
		requireRefusal(t, ErrTurn, ann.Pick(t.Context(), before.Moves, bestColour(game)))
		for _, colour := range []int32{-1, colours, 256 + bestColour(game), int32(game.Board.Colours[corners[1]])} {
			requireRefusal(t, ErrColour, ann.Pick(t.Context(), game.Moves, colour))
		}
		require.NoError(t, ann.Pick(t.Context(), game.Moves, bestColour(game)))
		requireRefusal(t, ErrTurn, ann.Pick(t.Context(), game.Moves+1, bestColour(game)))
	})
}

// TestMissedTurns: after two missed turns, the computer plays for a player, until Back or a reload.
func TestMissedTurns(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		ann := w.dial("ann")
		w.begin(ann)
		requireTurn := func(missed int32, length time.Duration) {
			t.Helper()
			ann.await("her turn", func(me PlayerData, game GameData) bool { return myTurn(me, game) && game.Sides[0].Missed == missed })
			_, game := ann.sees()
			require.WithinDuration(t, time.Now().Add(length), game.Room.Deadline, 300*time.Millisecond)
		}
		computersTurn := func(_ PlayerData, game GameData) bool { return game.Turn == 1 }
		for _, comeBack := range []func(){
			func() { require.NoError(t, ann.Back(t.Context())) },
			func() {
				require.NoError(t, ann.session.Close())
				time.Sleep(200 * time.Millisecond) // the room learns of the absence
				ann = w.dial("ann")
			},
		} {
			requireTurn(0, turnTime)
			requireTurn(1, turnTime)
			requireTurn(2, computerTime)
			ann.await("the computer's turn", computersTurn)
			comeBack()
		}
		requireTurn(0, turnTime)
	})
}

// TestGivingUp: the computer takes the seat at once, and the game does not count for the player.
func TestGivingUp(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		friends := w.party("ann", "bob")
		w.begin(friends...)
		_, game := friends[0].sees()
		quitter, other := friends[game.Turn], friends[1-game.Turn]
		require.NoError(t, quitter.Leave(t.Context()))
		time.Sleep(computerTime + 200*time.Millisecond)
		_, now := other.sees()
		require.EqualValues(t, 1, now.Moves)
		require.Equal(t, room.Gone, now.Room.Members[game.Turn].Status)

		finish(other)
		require.Less(t, other.longest, computerTime+time.Second)
		me, _ := quitter.sees()
		require.Zero(t, me.Games)
		r, err := other.Ranking(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 1, r.Players)
	})
}

// TestAborted: the page shows that an operator has aborted the game. It does not count, and the player is free.
func TestAborted(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		ann := w.dial("ann")
		w.begin(ann)
		ann.moves(4)
		require.NoError(t, PlayerAt(w.Node(0), ann.ref).AbortRoom(t.Context()))
		ann.await("the abort", func(me PlayerData, game GameData) bool { return game.Room.Aborted && !me.At.Playing })
		me, _ := ann.sees()
		require.Zero(t, me.Games)
		r, err := ann.Ranking(t.Context())
		require.NoError(t, err)
		require.Zero(t, r.Players)
		w.begin(ann)
	})
}

// TestTwoTabs: the second tab of a player takes over the game, and the first one ends.
func TestTwoTabs(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		first := w.dial("ann")
		w.begin(first)
		second := w.dial("ann")
		second.await("the game", seated)
		<-first.session.Done()
		_, game := second.sees()
		second.moves(game.Moves + 3)
		require.Less(t, second.longest, turnTime/2, "the second tab has not moved")
	})
}

// TestRename: a new name reaches the page, the running game and the ranking, and changes no points.
func TestRename(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		ann := w.dial("rude word")
		for _, name := range []string{"", " ", "seventeen letters"} {
			requireRefusal(t, ErrName, ann.Rename(t.Context(), name))
		}
		w.begin(ann)
		finish(ann)
		w.begin(ann)
		require.NoError(t, PlayerAt(w.Node(0), ann.ref).Rename(t.Context(), "Ann")) // as the console does
		ann.await("her name", func(me PlayerData, game GameData) bool { return me.Name == "Ann" && names(game)[0] == "Ann" })
		entry, err := allTime.Rank(t.Context(), w.Node(0), ann.ref, 0)
		require.NoError(t, err)
		require.Equal(t, "Ann", entry.Own.Label)
		me, _ := ann.sees()
		require.True(t, me.At.Playing)
		require.Equal(t, me.Points, entry.Own.Score)
	})
}

// TestErasure: the name of an erased player leaves the running game, the party, the ranking and the database.
func TestErasure(t *testing.T) {
	run3(t, func(t *testing.T, w *world) {
		const name = "Bob the erased"
		friends := w.party("ann", name)
		ann, bob := friends[0], friends[1]
		w.begin(friends...)
		finish(friends...)
		labels := func() (all []string) {
			top, err := allTime.Top(t.Context(), w.Node(0), 10)
			require.NoError(t, err)
			for _, e := range top.Entries {
				all = append(all, e.Label)
			}
			return all
		}
		require.Contains(t, labels(), name)
		w.begin(friends...)
		_, game := ann.sees()
		require.Equal(t, []string{"ann", name}, names(game))

		w.erase(bob)
		ann.await("the erasure", func(me PlayerData, game GameData) bool {
			return game.Room.Members[1] == room.Member{Status: room.Gone} && len(me.At.Party.Members) == 1
		})
		finish(ann)
		time.Sleep(5 * time.Second) // until all changes are saved
		require.Equal(t, []string{"ann"}, labels())
		require.Len(t, w.rooms(), 2)
		for _, table := range []string{"player", "game", "troupe_room"} {
			for key, text := range w.store.Documents(table) {
				require.NotContains(t, text, name, key)
			}
		}
	})
}
