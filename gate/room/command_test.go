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
	"github.com/troupe-go/troupe/transport/memory"
)

// TestDirectCommands has the gate, the player and the room on three nodes.
func TestDirectCommands(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inWorld(t, 5, func(t *testing.T, w *world) {
		ann, nodes := w.spread("race", "")
		time.Sleep(time.Second)
		ctx, race := t.Context(), troupe.Name("race", ann.me().At.Room)
		delay := func(from, to string, d time.Duration) {
			w.Network().Set(w.Name(nodes[from]), w.Name(nodes[to]), memory.Faults{Delay: d})
		}
		stored := func() (data cards.RaceData) {
			time.Sleep(2 * time.Second)
			_, err := w.Server(0).DB().Read(ctx, race, &data)
			require.NoError(t, err)
			return data
		}
		askPlayer := func() { require.NoError(t, ann.LeaveParty(ctx)) }

		require.NoError(t, ann.race.Drive(ctx, 1))
		delay("gate", "player", 300*time.Millisecond)
		began := time.Now()
		require.NoError(t, ann.race.Drive(ctx, 1))
		requireRefused(t, ann.race.Fail(ctx), cards.ErrRefused)
		assert.Less(t, time.Since(began), 100*time.Millisecond, "the player's node delays no command")
		delay("gate", "player", 0)

		// The route is less than a second old, so the command after the request passes through the player.
		delay("gate", "room", 300*time.Millisecond)
		require.NoError(t, ann.race.SendDrive(2))
		askPlayer()
		require.NoError(t, ann.race.SendDrive(3))
		assert.EqualValues(t, 3, stored().Cars[0].Speed, "a relayed command follows a direct one")
		delay("gate", "room", 0)

		require.NoError(t, ann.race.Drive(ctx, 1))
		askPlayer()
		delay("player", "room", 300*time.Millisecond)
		time.Sleep(950 * time.Millisecond)
		require.NoError(t, ann.race.SendDrive(4))
		time.Sleep(100 * time.Millisecond)
		require.NoError(t, ann.race.SendDrive(5))
		assert.EqualValues(t, 5, stored().Cars[0].Speed, "a direct command follows a relayed one")
		delay("player", "room", 0)

		replaced := ann
		ann = w.connectAt(ann.id, nodes["bystander"])
		_ = replaced.race.SendDrive(6) // it fails once the client knows of its end
		assert.EqualValues(t, 5, stored().Cars[0].Speed, "a replaced device has no route")

		require.NoError(t, ann.race.Drive(ctx, 1))
		delay("bystander", "room", 300*time.Millisecond)
		require.NoError(t, ann.race.SendLoad(7))
		require.NoError(t, ann.Leave(ctx))
		requireRefused(t, ann.race.Load(ctx, 8), room.ErrNoSeat)
		assert.Len(t, stored().Ballast, 7, "Leave follows the last command")
	})
}

func TestCommandsFollowThePlayerToItsNextRoom(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ann := w.seat("race", "", 1)[0]
		require.NoError(t, ann.race.Quit(t.Context()))
		time.Sleep(100 * time.Millisecond)
		require.NoError(t, w.open("race", "second", "", 1))
		time.Sleep(100 * time.Millisecond)
		require.NoError(t, ann.race.Drive(t.Context(), 1))
		time.Sleep(time.Second)
		require.NoError(t, ann.race.Drive(t.Context(), 1))
		_, err := ann.table.Lay(t.Context(), 1)
		requireRefused(t, err, room.ErrNoSeat)
	})
}

func TestHangingRoomDelaysItsPlayerOnlyOnce(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world) {
		ann := w.seat("table", "", 1, 2)[0]
		w.down.Store(true)
		began := time.Now()
		for range 4 {
			require.NoError(t, ann.table.SendLay(ann.seesTable().Hands[1].Cards[0])) // the room waits for its save
			requireRefused(t, ann.Look(t.Context(), "table", "first"), room.ErrNotFree)
		}
		assert.Less(t, time.Since(began), 4*time.Second)
	})
}

// inRace runs a test with a player who has a new route. Its gate, its actor and its room are on three nodes.
func inRace(t *testing.T, test func(t *testing.T, w *world, ann *bot, nodes map[string]int)) {
	t.Helper()
	inWorld(t, 5, func(t *testing.T, w *world) {
		ann, nodes := w.spread("race", "")
		time.Sleep(time.Second)
		require.NoError(t, ann.race.Drive(t.Context(), 1))
		test(t, w, ann, nodes)
	})
}

// finalSpeed returns the stored speed of the first car, after the commands in transit.
func (w *world) finalSpeed(b *bot) int {
	time.Sleep(4 * time.Second)
	var data cards.RaceData
	_, err := w.Server(0).DB().Read(w.t.Context(), troupe.Name("race", b.me().At.Room), &data)
	require.NoError(w.t, err)
	return int(data.Cars[0].Speed)
}

func TestRoomRefusesDelayedCommandsOfReplacedSession(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, path := range []string{"room", "player"} {
		t.Run("to the "+path, func(t *testing.T) {
			inRace(t, func(t *testing.T, w *world, old *bot, nodes map[string]int) {
				if path == "player" {
					require.NoError(t, old.LeaveParty(t.Context()))
				}
				w.Network().CutBoth(w.Name(nodes["gate"]), w.Name(nodes[path]))
				require.NoError(t, old.race.SendDrive(2))
				time.Sleep(100 * time.Millisecond)
				ann := w.connectAt(old.id, nodes["bystander"])
				require.NoError(t, ann.race.Drive(t.Context(), 3))
				w.Heal()
				assert.Equal(t, 3, w.finalSpeed(ann))
			})
		})
	}
}

func TestLoginEndsSessionThatThePlayerCannotReach(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inRace(t, func(t *testing.T, w *world, old *bot, nodes map[string]int) {
		defer w.Heal()
		w.Network().CutBoth(w.Name(nodes["player"]), w.Name(nodes["gate"]))
		w.Network().CutBoth(w.Name(nodes["player"]), w.Name(nodes["room"]))
		w.connectAt(old.id, nodes["bystander"])
		time.Sleep(10 * time.Millisecond)
		require.Error(t, old.race.Drive(t.Context(), 2))
	})
}

func TestCommandsKeepOrderOnStalledLink(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		w.Network().CutBoth(w.Name(nodes["gate"]), w.Name(nodes["room"]))
		require.NoError(t, ann.race.SendDrive(2))
		require.NoError(t, w.call(playerRef(ann.id), "CreateParty")) // its push ends the route
		time.Sleep(200 * time.Millisecond)
		require.NoError(t, ann.race.SendDrive(3))
		time.Sleep(3 * time.Second)
		w.Heal()
		assert.Equal(t, 3, w.finalSpeed(ann))
	})
}

func TestCommandFollowsMessagesOfItsPlayer(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		const delay = 300 * time.Millisecond
		time.Sleep(time.Second)
		w.Network().Set(w.Name(nodes["player"]), w.Name(nodes["room"]), memory.Faults{Delay: delay})
		began := time.Now()
		requireRefused(t, ann.Look(t.Context(), "race", "other"), room.ErrNotFree) // it sends a heartbeat
		require.NoError(t, ann.race.Drive(t.Context(), 2))
		assert.GreaterOrEqual(t, time.Since(began), delay)
	})
}

func TestCommandOnItsWayToThePlayerMissesTheNextRoom(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		ctx, node := t.Context(), w.Node(nodes["player"])
		next := w.placedOn(nodes["room"], func(i int64) troupe.Ref { return troupe.Name("race", fmt.Sprint("next", i)) })
		require.NoError(t, ann.LeaveParty(ctx)) // the next command passes through the player
		w.Network().CutBoth(w.Name(nodes["gate"]), w.Name(nodes["player"]))
		require.NoError(t, ann.race.SendDrive(7))
		time.Sleep(10 * time.Millisecond)
		require.NoError(t, node.Call(ctx, playerRef(ann.id), "Leave", nil))
		require.NoError(t, room.Open(ctx, node, next, "", playerRef(ann.id)))
		time.Sleep(100 * time.Millisecond)
		w.Heal()
		assert.NotEqual(t, 7, w.finalSpeed(ann))
		require.NoError(t, ann.race.Drive(ctx, 8))
	})
}
