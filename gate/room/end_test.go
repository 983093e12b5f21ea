// SPDX-License-Identifier: MIT

package room_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// requireAborted checks that the players get one aborted result each, and that no room remains.
func (w *world) requireAborted(ids ...int64) {
	w.t.Helper()
	w.within(3*time.Minute, "the deletion", func() bool { return len(w.store.Documents("troupe_room")) <= 1 && w.rooms() == 0 })
	for _, id := range ids {
		got := w.stored(id)
		assert.Equal(w.t, [3]int64{1, 1, 0}, [3]int64{int64(got.Results), int64(got.Aborted), got.Gold}, "results, aborted results and gold")
		assert.False(w.t, got.At.Playing)
	}
}

func TestRulesThatKeepPanickingAbortTheRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, rule := range []string{"tick", "status", "finish", "result"} {
		t.Run(rule, func(t *testing.T) {
			inWorld(t, 1, func(t *testing.T, w *world) {
				ann := w.seat("race", rule, 1, 2)[0]
				w.within(10*time.Minute, "the result", func() bool { return ann.me().Results == 1 })
				w.requireAborted(1, 2)
				assert.True(t, w.loggedError("room: aborted"))
			})
		})
	}
}

func TestRoomIsAbortedAfterMaxDuration(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "endless", 1)[0]
		time.Sleep(cards.MaxRaceTime - 5*time.Second)
		require.True(t, ann.me().At.Playing)
		w.requireAborted(1)
	})
}

func TestWhatCannotBeSavedAbortsTheRoom(t *testing.T) {
	for name, bytes := range map[string]int32{"state": 2 << 20, "results": 400 << 10} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 1, func(t *testing.T, w *world) {
				ann := w.seat("race", "", 1, 2, 3)[0]
				require.NoError(t, ann.race.Load(t.Context(), bytes))
				require.NoError(t, ann.race.Quit(t.Context()))
				w.requireAborted(1, 2, 3)
			})
		})
	}
}

func TestOperatorReturnsFeeOfRoomThatCannotOpen(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.connect(cards.FirstPayingPlayer)
		require.NoError(t, w.call(playerRef(ann.id), "SetPurse", 100, 30))
		w.brokenKey.Store(new("table/@duel"))
		require.Error(t, ann.Challenge(t.Context(), "duel", 1))
		require.Equal(t, int64(70), w.stored(ann.id).Gold)
		require.ErrorContains(t, w.call(playerRef(ann.id), "AbortRoom"), "seat is free")
		assert.Equal(t, int64(100), w.stored(ann.id).Gold)
	})
}

func TestOperatorAbortsRoomOfPlayer(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "", 1, 2)[0]
		require.ErrorIs(t, w.call(playerRef(3), "AbortRoom"), room.ErrNoSeat)
		require.NoError(t, w.call(playerRef(2), "AbortRoom"))
		time.Sleep(time.Second)
		seen := ann.seesRace()
		assert.True(t, seen.Room.Over && seen.Room.Aborted)
		assert.True(t, seen.Events[len(seen.Events)-1].Aborted, "Finish is told")
		w.requireAborted(1, 2)
		require.ErrorIs(t, w.call(troupe.Name("race", "first"), "AbortRoom"), room.ErrNoRoom)
	})
}

func TestOperatorFreesSeatOfRoomThatCannotLoad(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "", 1)[0]
		w.brokenKey.Store(new("race/@first"))
		w.RestartAll()
		time.Sleep(20 * time.Second)
		require.ErrorContains(t, w.call(playerRef(1), "AbortRoom"), "seat is free")
		require.NoError(t, ann.Play(t.Context(), "table"))

		w.brokenKey.Store(nil)
		w.within(5*time.Minute, "the result after the repair", func() bool { return ann.me().Gold == 5 })
		assert.True(t, ann.me().At.Searching)
	})
}

func TestFailingResultFreesTheSeatAndIsRepeated(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, fault := range []string{"error", "panic", "rematch"} {
		t.Run(fault, func(t *testing.T) {
			inWorld(t, 1, func(t *testing.T, w *world) {
				players := w.seat("race", "", 1, 2)
				ann := players[0]
				require.NoError(t, w.call(playerRef(1), "Set", 0, fault))
				require.NoError(t, ann.race.Quit(t.Context()))
				time.Sleep(time.Second)
				assert.Equal(t, int64(5), players[1].me().Gold, "the other player is not delayed")
				require.NoError(t, ann.Private(t.Context(), "race", ""))
				require.NoError(t, ann.Leave(t.Context()))
				for _, p := range players {
					require.NoError(t, p.session.Close())
				}
				time.Sleep(3 * time.Minute)
				assert.Zero(t, w.stored(1).Gold, "the changes are rolled back")
				assert.True(t, w.loggedError("room: result keeps failing, retrying"))

				require.NoError(t, w.call(playerRef(1), "Set", 0, ""))
				w.RestartAll()
				w.within(6*time.Minute, "the deletion", func() bool { return w.rooms() == 0 })
				assert.Equal(t, int64(10), w.stored(1).Gold)
			})
		})
	}
}

func TestErasureLeavesNothingOfThePlayer(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx := t.Context()
		players := w.seat("race", "", 1, 2, 3)
		ann := players[0]
		code, err := ann.CreateParty(ctx)
		require.NoError(t, err)
		require.NoError(t, players[1].JoinParty(ctx, code))
		require.NoError(t, players[2].Leave(ctx)) // this player has left the room before its erasure
		require.NoError(t, players[2].Play(ctx, "table"))
		for _, p := range players[1:] {
			require.NoError(t, p.session.Close())
			time.Sleep(time.Second)
			require.NoError(t, w.call(playerRef(p.id), "Erase"))
		}
		time.Sleep(2 * time.Second)
		assert.Equal(t, room.Gone, ann.status(1))
		assert.Len(t, ann.me().At.Party.Members, 1)
		assert.NotRegexp(t, "name [23]", fmt.Sprint(ann.seesRace(), w.store.Documents("troupe_room"), w.store.Documents("race")))

		require.NoError(t, ann.race.Quit(ctx))
		time.Sleep(2 * time.Minute)
		assert.Zero(t, w.rooms())
		assert.Len(t, w.store.Documents("player"), 1)
	})
}
