// SPDX-License-Identifier: MIT

package room_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// statusesOf returns the calls of Rules.Status for a seat.
func statusesOf(race bots.RaceDataState, seat int32) (statuses []room.Status) {
	for _, e := range race.Events {
		if e.Seat == seat {
			statuses = append(statuses, room.Status(e.Status))
		}
	}
	return statuses
}

func TestReloadKeepsSeatUntilGraceHasPassed(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		players := w.seat("race", "", 1, 2)
		ann, bob := players[0], players[1]
		require.NoError(t, bob.session.Close())
		time.Sleep(55 * time.Second)
		assert.Equal(t, room.Absent, ann.status(1))

		bob = w.connect(2)
		w.within(time.Second, "the room after the reload", func() bool { return len(bob.cars()) == 2 && bob.me().At.Playing })
		require.NoError(t, bob.race.Drive(t.Context(), 1))

		require.NoError(t, bob.session.Close())
		time.Sleep(59 * time.Second)
		assert.Equal(t, room.Absent, ann.status(1))
		time.Sleep(8 * time.Second)
		assert.Equal(t, []room.Status{room.Present, room.Absent, room.Present, room.Absent, room.Gone}, statusesOf(ann.seesRace(), 1))
		assert.Equal(t, int32(1), w.stored(2).Results)
		assert.False(t, w.stored(2).At.Playing)
		assert.True(t, ann.me().At.Playing)
	})
}

func TestMatchContinuesAfterFault(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	race := troupe.Name("race", "first")
	for name, c := range map[string]struct {
		fault     func(w *world)
		lostTicks int32
	}{
		"the room's node stops":     {fault: func(w *world) { w.Stop(w.nodeOf(race)) }},
		"the player's node stops":   {fault: func(w *world) { w.Stop(w.nodeOf(playerRef(1))) }},
		"the room's node crashes":   {fault: func(w *world) { w.Crash(w.nodeOf(race)) }, lostTicks: 10},
		"the player's node crashes": {fault: func(w *world) { w.Crash(w.nodeOf(playerRef(1))) }, lostTicks: 10},
		"the player panics": {fault: func(w *world) {
			_ = w.Node(w.nodeOf(playerRef(1))).Inspect().Panic(w.t.Context(), playerRef(1)) // the error is that panic
		}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world) {
				ann := w.seat("race", "", 1, 2)[0]
				require.NoError(t, ann.race.Drive(t.Context(), 1))
				time.Sleep(2450 * time.Millisecond)
				before := ann.seesRace().Ticks
				c.fault(w)
				w.within(15*time.Second, "further ticks", func() bool {
					ticks := ann.seesRace().Ticks
					require.True(t, ticks == 0 || ticks >= before-c.lostTicks, "tick %d after %d", ticks, before)
					return ticks > before+50 && ann.cars()[0] > float32(before)
				})
				require.NoError(t, ann.race.Drive(t.Context(), 1))
				assert.NotContains(t, statusesOf(ann.seesRace(), 1), room.Gone)
			})
		})
	}
}

func TestQuickRestartDoesNotPauseRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 4, func(t *testing.T, w *world) {
		time.Sleep(2 * time.Second)
		race := w.placedOn(3, func(i int64) troupe.Ref { return troupe.Name("race", fmt.Sprint(i)) })
		ann := w.connectAt(w.placedOn(0, playerRef).ID, 0)
		require.NoError(t, w.open("race", race.Name, "", ann.id))
		time.Sleep(2 * time.Second)
		began, before := time.Now(), ann.seesRace().Ticks
		for range 3 {
			w.Stop(3)
			w.Restart(3)
			time.Sleep(3300 * time.Millisecond)
		}
		assert.InDelta(t, 10*time.Since(began).Seconds(), ann.seesRace().Ticks-before, 7, "each of six moves can cost a tick")
	})
}

func TestRoomShowsItsNextTickAfterCrash(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world) {
		players := w.seat("race", "", 1, 2, 3, 4)
		time.Sleep(1100 * time.Millisecond)
		last := slices.Repeat([]int32{players[0].seesRace().Ticks}, len(players))
		w.Crash(w.nodeOf(troupe.Name("race", "first")))
		for range 200 {
			time.Sleep(50 * time.Millisecond)
			for seat, b := range players {
				_ = b.race.SendDrive(1) // it activates the room, and can be lost
				seen := b.seesRace()
				if seen.Ticks > 0 && !slices.Contains(statusesOf(seen, int32(seat)), room.Absent) {
					require.LessOrEqual(t, seen.Ticks, last[seat]+2, "seat %d", seat)
					last[seat] = seen.Ticks
				}
			}
		}
		assert.Greater(t, slices.Max(last), int32(30))
	})
}

// The gates renew the viewers of such short-lived instances only after a pause.
func TestRestartedRoomRecallsItsPlayers(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "", 1)[0]
		time.Sleep(2 * time.Second) // the presence is saved
		for range 4 {
			_ = w.Node(0).Inspect().Panic(t.Context(), troupe.Name("race", "first")) // the error is that panic
			require.NoError(t, ann.race.Drive(t.Context(), 1))
			time.Sleep(50 * time.Millisecond)
			first := ann.seesRace().Ticks
			time.Sleep(100 * time.Millisecond)
			require.Equal(t, first+1, ann.seesRace().Ticks)
		}
	})
}

// placedOn returns the first player or room of a series that is placed on a node.
func (w *world) placedOn(node int, refOf func(int64) troupe.Ref) troupe.Ref {
	for i := int64(1); ; i++ {
		require.Error(w.t, w.call(refOf(i), "AbortRoom"), "the call only activates the actor")
		time.Sleep(100 * time.Millisecond) // the nodes learn of its location
		if w.nodeOf(refOf(i)) == node {
			return refOf(i)
		}
	}
}

func (w *world) nodeOf(ref troupe.Ref) int {
	for i := range w.Size() {
		name, _ := w.Node(i).Inspect().Where(ref)
		if name == w.Name(i) {
			return i
		}
	}
	require.FailNow(w.t, "the actor is not active", "%v", ref)
	return 0
}

func TestDowntimeDoesNotCountAgainstGrace(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		players := w.seat("race", "", 1, 2)
		require.NoError(t, players[1].session.Close())
		time.Sleep(30 * time.Second)
		before := players[0].seesRace().Ticks
		w.Stop(0)
		time.Sleep(10 * time.Minute)
		w.Restart(0)

		time.Sleep(55 * time.Second)
		bob := w.connect(2)
		time.Sleep(time.Second)
		assert.Equal(t, room.Present, bob.status(1))
		assert.Equal(t, room.Present, bob.status(0))
		assert.InDelta(t, before+560, bob.seesRace().Ticks, 200, "the downtime has no ticks")
	})
}

func TestDatabaseOutageDoesNotCountAgainstGrace(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		players := w.seat("race", "", 1, 2)
		require.NoError(t, players[1].session.Close())
		time.Sleep(50 * time.Second)
		w.down.Store(true)
		time.Sleep(2 * time.Minute)
		w.down.Store(false)
		time.Sleep(55 * time.Second)
		assert.Equal(t, room.Absent, players[0].status(1))
		w.within(time.Minute, "the end of the grace time", func() bool { return players[0].status(1) == room.Gone })
	})
}

func TestRoomEndsIfNoPlayerReturnsAfterCrash(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		players := w.seat("race", "endless", 1, 2)
		time.Sleep(2 * time.Second)
		w.Crash(0)
		for _, p := range players {
			_ = p.session.Close() // its goodbye cannot be delivered
		}
		w.Restart(0)
		w.within(6*time.Minute, "the deletion", func() bool { return w.rooms() == 0 })
		for _, p := range players {
			assert.Equal(t, int64(5), w.stored(p.id).Gold)
			assert.False(t, w.stored(p.id).At.Playing)
		}
	})
}

func TestRoomRestsUntilItsTimeout(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		players := w.seat("table", "", 1, 2)
		deadline := players[0].seesTable().Room.Deadline
		assert.WithinDuration(t, time.Now().Add(cards.MoveTime), deadline, time.Second)
		for _, p := range players {
			require.NoError(t, p.session.Close())
		}
		time.Sleep(2 * time.Minute)
		require.Zero(t, w.Node(0).Active("table"))
		tokens := w.store.RowTokens("troupe_room")
		time.Sleep(10 * time.Minute)
		assert.Equal(t, tokens, w.store.RowTokens("troupe_room"), "a room at rest is neither loaded nor written")

		// Three days of downtime postpone the timeout.
		w.Stop(0)
		time.Sleep(72 * time.Hour)
		w.Restart(0)
		time.Sleep(time.Minute)
		assert.Zero(t, w.Node(0).Active("table"))
		ann := w.connect(1)
		time.Sleep(time.Second)
		assert.Len(t, ann.seesTable().Hands[1].Cards, cards.HandSize)
		assert.WithinDuration(t, deadline.Add(72*time.Hour), ann.seesTable().Room.Deadline, 15*time.Second)
	})
}

func TestTimeoutWakesRestingRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		require.NoError(t, w.open("table", "first", cards.Rapid, 1, 2))
		time.Sleep(cards.RapidMoveTime / 2)
		require.Zero(t, w.Node(0).Active("table"))
		time.Sleep(cards.RapidMoveTime)
		require.Zero(t, w.Node(0).Active("table"))

		ann := w.connect(1)
		time.Sleep(time.Second)
		assert.Len(t, ann.seesTable().Hands[1].Cards, cards.HandSize-1)
		time.Sleep(time.Until(ann.seesTable().Room.Deadline) - 100*time.Millisecond)
		assert.Equal(t, int32(1), ann.seesTable().Turn)
		time.Sleep(200 * time.Millisecond)
		assert.Equal(t, int32(0), ann.seesTable().Turn, "an active room is on time")
	})
}

func TestGameLearnsOfAllPlayersWhoAreGoneAtOnce(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		require.NoError(t, w.open("race", "first", "", 1, 2))
		spectator := w.connect(3)
		require.NoError(t, spectator.Look(t.Context(), "race", "first"))
		w.within(70*time.Second, "the end", func() bool { return spectator.seesRace().Room.Over })
		for seat := range int32(2) {
			assert.Equal(t, []room.Status{room.Gone}, statusesOf(spectator.seesRace(), seat))
		}
	})
}
