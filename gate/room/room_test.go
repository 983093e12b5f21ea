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
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

func TestCardGameFromSearchToDeletion(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world) {
		ctx := t.Context()
		players, spectator := []*bot{w.connect(1), w.connect(2)}, w.connect(3)
		for _, p := range players {
			require.NoError(t, p.Play(ctx, "table"))
			require.NoError(t, p.Play(ctx, "table"), "a repetition")
			requireRefused(t, p.Play(ctx, "race"), room.ErrNotFree)
		}
		w.within(5*time.Second, "the match", func() bool { return len(players[0].seesTable().Hands) == 1 && len(players[1].seesTable().Hands) == 1 })
		at := players[0].me().At
		assert.True(t, at.Playing)
		assert.False(t, at.Searching)
		if at.Seat == 1 {
			players[0], players[1] = players[1], players[0]
		}
		require.NoError(t, spectator.Look(ctx, at.Kind, at.Room))
		time.Sleep(time.Second)
		assert.Equal(t, int32(room.Spectator), spectator.me().At.Seat)
		assert.Len(t, spectator.seesTable().Room.Members, 2)
		assert.Empty(t, spectator.seesTable().Hands, "hands are hidden")

		_, err := spectator.table.Lay(ctx, 1)
		requireRefused(t, err, room.ErrNoSeat)
		_, err = players[1].table.Lay(ctx, 1)
		requireRefused(t, err, cards.ErrTurn)
		requireRefused(t, players[0].race.Quit(ctx), room.ErrNoSeat)

		for want := int32(cards.HandSize - 1); want >= 0; want-- {
			for _, p := range players {
				left, err := p.table.Lay(ctx, p.seesTable().Hands[p.id].Cards[0])
				require.NoError(t, err)
				assert.Equal(t, want, left)
				time.Sleep(200 * time.Millisecond)
			}
		}
		for seat, p := range players {
			assert.True(t, p.seesTable().Room.Over)
			assert.Equal(t, 1+10*int64(spectator.seesTable().Tricks[seat]), p.me().Gold)
			assert.False(t, p.me().At.Playing)
			assert.Equal(t, at.Room, p.me().At.Room, "the final state stays visible")
		}

		time.Sleep(65 * time.Second)
		assert.Zero(t, w.rooms())
		assert.Empty(t, w.store.Documents("troupe_room"))
		for _, p := range append(players, spectator) {
			assert.Empty(t, p.me().At.Room)
			assert.Empty(t, p.seesTable().Room.Members)
			assert.NoError(t, p.Play(ctx, "race"))
		}
		assert.NotContains(t, w.log.String(), "room: ")
	})
}

func TestSpaceFollowsItsSlice(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx := t.Context()
		players, spectator := w.seat("race", "", 1, 2), w.connect(3)
		require.NoError(t, spectator.Look(ctx, "race", "first"))
		require.NoError(t, players[1].race.SendDrive(1))
		time.Sleep(time.Second)
		for _, p := range append(players, spectator) {
			assert.InDeltaMapValues(t, map[int32]float32{0: 0, 1: 10}, p.cars(), 1)
		}

		require.NoError(t, players[1].race.Bump(ctx, 0))
		time.Sleep(time.Second)
		for _, p := range append(players, spectator) {
			assert.InDeltaMapValues(t, map[int32]float32{1: 20}, p.cars(), 1, "a removed player keeps watching")
		}
		assert.Equal(t, int32(1), players[0].me().Results)
		requireRefused(t, players[0].race.Drive(ctx, 1), room.ErrNoSeat)

		require.NoError(t, players[1].race.Quit(ctx))
		require.NoError(t, spectator.Leave(ctx))
		late := w.connect(4)
		time.Sleep(time.Second)
		require.NoError(t, late.Look(ctx, "race", "first"))
		time.Sleep(time.Second)
		assert.Empty(t, spectator.cars())
		assert.InDeltaMapValues(t, map[int32]float32{1: 20}, late.cars(), 1, "the final state, without a tick")
	})
}

func TestOpenSeatsAllPlayersOrNone(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		require.NoError(t, w.call(playerRef(2), "Set", 7, ""))
		require.NoError(t, w.open("race", "first", "", 1, 2))
		require.NoError(t, w.open("race", "first", "", 1, 2), "a repetition")

		require.ErrorIs(t, w.open("table", "second", "", 2, 3), room.ErrNotFree)
		require.ErrorIs(t, w.open("table", "second", "", 3), cards.ErrPlayers)
		require.ErrorIs(t, w.open("race", "second", "open", 3), room.ErrNotOpened)
		assert.True(t, w.loggedError("room: not opened"))
		assert.Equal(t, 1, w.rooms())
		require.NoError(t, w.open("table", "second", "", 3, 4), "the refusals have left player 3 free")
		assert.Zero(t, w.stored(3).Results)

		second := w.connect(2)
		time.Sleep(time.Second)
		assert.Equal(t, []int32{0, 7}, second.seesRace().Levels)
		assert.Equal(t, "name 1", second.seesRace().Room.Members[0].Name)
		assert.Equal(t, second.me().At.Room, second.seesRace().Room.Key)

		require.NoError(t, w.call(playerRef(2), "Set", 1, ""))
		w.within(4*time.Second, "the new name", func() bool { return second.seesRace().Room.Members[1].Name == "name 2*" })
	})
}

func TestOpenChecksItsArguments(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		many := make([]int64, 1025)
		for i := range many {
			many[i] = int64(i + 1)
		}
		require.ErrorIs(t, w.open("player", "key", "", 1), troupe.ErrBadConfig)
		for _, err := range []error{
			w.open("race", "", "", 1), w.open("race", "a\x00", "", 1), w.open("race", string(make([]byte, 129)), "", 1),
			w.open("race", "key", "\xff", 1), w.open("race", "key", ""), w.open("race", "key", "", 1, 1), w.open("race", "key", "", many...),
		} {
			require.ErrorIs(t, err, troupe.ErrBadArguments)
		}
		assert.Empty(t, w.store.RowTokens("troupe_room"))
		require.NoError(t, w.open("race", "key", "", many[:256]...))
	})
}

func TestPlayerOpensItsOwnRoom(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx, ann, bob := t.Context(), w.connect(1), w.connect(2)
		requireRefused(t, ann.Private(ctx, "table", ""), cards.ErrPlayers)
		require.NoError(t, ann.Challenge(ctx, "duel", 2))
		require.NoError(t, ann.Challenge(ctx, "duel", 2), "a repetition")
		time.Sleep(time.Second)
		assert.Len(t, bob.seesTable().Hands, 1)

		require.NoError(t, ann.Leave(ctx))
		require.NoError(t, ann.Private(ctx, "race", ""), "the seat is free when Leave returns")
		require.NoError(t, ann.Leave(ctx))
		time.Sleep(2 * time.Minute)
		require.Zero(t, w.rooms())

		requireRefused(t, ann.Challenge(ctx, "duel", 2), room.ErrNoRoom)
		time.Sleep(time.Second)
		assert.Zero(t, w.rooms(), "a deleted room does not open again")
		assert.False(t, ann.me().At.Playing)
		assert.Equal(t, int32(2), ann.me().Results)
		assert.Equal(t, int64(1), bob.me().Gold)
		assert.Equal(t, [2]int32{2, 0}, [2]int32{w.stored(1).Left, w.stored(2).Left}, "results with Gone")
	})
}

func TestAtomicCommandIsRolledBack(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "", 1, 2)[0]
		before := ann.seesRace()
		requireRefused(t, ann.race.Fail(t.Context()), cards.ErrRefused)
		time.Sleep(5 * time.Second)
		after := ann.seesRace()
		assert.InDelta(t, before.Ticks+50, after.Ticks, 1)
		after.Ticks = before.Ticks
		assert.Equal(t, before, after)
		assert.True(t, ann.me().At.Playing)
	})
}

func TestPanicOfCommandFailsOnlyThatCommand(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		players := w.seat("race", "", 1, 2)
		before := players[1].seesRace().Ticks
		for range 20 {
			require.Error(t, players[0].race.Bump(t.Context(), 99))
			time.Sleep(100 * time.Millisecond)
		}
		assert.InDelta(t, before+20, players[1].seesRace().Ticks, 1)
		assert.True(t, w.loggedError("room: command panicked"))
	})
}

func TestSpectatorsAreLimited(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx, ann := t.Context(), w.seat("race", "", 1)[0]
		requireRefused(t, ann.Look(ctx, "race", "first"), room.ErrNotFree)
		first, second, third := w.connect(2), w.connect(3), w.connect(4)
		require.NoError(t, first.Look(ctx, "race", "first"))
		require.NoError(t, second.Look(ctx, "race", "first"))
		requireRefused(t, third.Look(ctx, "race", "first"), room.ErrFull)
		require.NoError(t, first.Leave(ctx))
		require.NoError(t, third.Look(ctx, "race", "first"))

		for _, wrong := range [][2]string{{"race", "other"}, {"player", "first"}, {"", ""}, {"race", "a\x00"}} {
			requireRefused(t, first.Look(ctx, wrong[0], wrong[1]), room.ErrNoRoom)
		}
		assert.Len(t, w.store.RowTokens("troupe_room"), 1, "a wrong key leaves no row")
	})
}

func TestEntryFeeIsPaidOnceOrReturned(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx := t.Context()
		rich, poor := w.connect(cards.FirstPayingPlayer), w.connect(cards.FirstPayingPlayer+1)
		require.NoError(t, w.call(playerRef(rich.id), "SetPurse", 100, 30))
		require.NoError(t, w.call(playerRef(poor.id), "SetPurse", 20, 30))
		requireRefused(t, rich.Challenge(ctx, "duel", poor.id), cards.ErrRefused)
		time.Sleep(time.Second)
		assert.Equal(t, [2]int64{100, 20}, [2]int64{rich.me().Gold, poor.me().Gold})
		assert.Equal(t, [2]int32{1, 0}, [2]int32{rich.me().Aborted, poor.me().Aborted})

		require.NoError(t, rich.Play(ctx, "table"))
		require.NoError(t, poor.Play(ctx, "table"))
		time.Sleep(10 * time.Second)
		assert.False(t, poor.me().At.Searching, "the player who has refused leaves the queue")
		assert.True(t, poor.me().At.Expired)
		assert.True(t, rich.me().At.Searching)
		assert.Equal(t, int64(100), w.stored(rich.id).Gold)

		require.NoError(t, w.connect(1).Play(ctx, "table"))
		w.within(5*time.Second, "the match", func() bool { return rich.me().At.Playing })
		assert.Equal(t, int64(70), w.stored(rich.id).Gold)
		require.NoError(t, w.call(playerRef(1), "AbortRoom"))
		time.Sleep(time.Second)
		assert.Equal(t, int64(100), w.stored(rich.id).Gold)
	})
}

func TestWrongKindOfMatchIsLoggedAndTrapsNoPlayer(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.connect(1)
		require.NoError(t, ann.Play(t.Context(), "misspelled"))
		time.Sleep(10*time.Second + 100*time.Millisecond)
		assert.Contains(t, w.log.String(), `no kind \"misspelled\" embeds room.Room`)
		require.NoError(t, ann.Leave(t.Context()))
	})
}

func TestServerDoesNotStartWithoutTheDocumentOfARoom(t *testing.T) {
	cfg := assembly(0)
	cfg.Documents, cfg.Parts = cfg.Documents[:2], []server.Part{room.Part(room.Config{})}
	cfg.Store, cfg.HTTP, cfg.AdminHTTP, cfg.DataDir = ormtest.NewMemory(), server.Off, server.Off, t.TempDir()
	require.ErrorContains(t, server.Run(t.Context(), cfg), `add orm.Document[RaceData]("racedata")`)
}

func TestOpenCanBeRepeatedAtOnceAfterARefusal(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world) {
		require.NoError(t, w.open("race", "busy", "", 1))
		begun := time.Now()
		for id := int64(2); id < 12; id++ {
			key := fmt.Sprint("game ", id)
			require.ErrorIs(t, w.open("race", key, "", id, 1), room.ErrNotFree)
			require.NoError(t, w.open("race", key, "", id))
		}
		assert.Less(t, time.Since(begun), 3*time.Second)
		time.Sleep(5 * time.Second)
		for id := int64(2); id < 12; id++ {
			assert.True(t, w.stored(id).At.Playing)
		}
	})
}

func TestRepeatedOpenChargesNoSecondFee(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.connect(cards.FirstPayingPlayer)
		require.NoError(t, w.call(playerRef(ann.id), "SetPurse", 30, 30))
		require.NoError(t, ann.Challenge(t.Context(), "duel", 1))
		require.NoError(t, ann.Leave(t.Context()))
		require.NoError(t, ann.Challenge(t.Context(), "duel", 1))
		assert.Equal(t, int32(1), w.stored(ann.id).Results)
	})
}
