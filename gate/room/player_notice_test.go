// SPDX-License-Identifier: MIT

package room_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/transport/memory"
)

func TestFirstCommandBehindItsJoin(t *testing.T) {
	inRace(t, func(t *testing.T, w *world, ann *bot, _ map[string]int) {
		ctx := t.Context()
		w.commit.Store(int64(20 * time.Millisecond))
		require.NoError(t, ann.Leave(ctx))
		require.NoError(t, ann.SendPrivate("race", ""))
		require.NoError(t, ann.race.Drive(ctx, 2), "behind a one-way join")

		require.NoError(t, ann.Leave(ctx))
		joined := make(chan error, 1)
		go func() { joined <- ann.Private(ctx, "race", "") }()
		time.Sleep(time.Millisecond)
		require.NoError(t, ann.race.Drive(ctx, 3), "behind a call")
		require.NoError(t, <-joined)
	})
}

func TestFirstCommandBehindAJoinThatFollowsADelayedNotice(t *testing.T) {
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		defer w.Heal()
		w.Network().Set(w.Name(nodes["player"]), w.Name(nodes["gate"]), memory.Faults{Delay: 100 * time.Millisecond})
		require.NoError(t, ann.Leave(t.Context()))
		require.NoError(t, ann.SendPrivate("race", ""))
		require.NoError(t, ann.race.Drive(t.Context(), 2))
	})
}

func TestCommandBehindItsClientsChangeOfRoomIsRefused(t *testing.T) {
	inRace(t, func(t *testing.T, w *world, ann *bot, _ map[string]int) {
		w.commit.Store(int64(20 * time.Millisecond))
		require.NoError(t, ann.SendLeave())
		require.NoError(t, ann.SendPrivate("race", ""))
		requireRefused(t, ann.race.Drive(t.Context(), 2), room.ErrNoSeat)
		require.NoError(t, ann.race.Drive(t.Context(), 3))
	})
}

func TestFirstCommandWhileThePlayerSearchesItsSession(t *testing.T) {
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		ctx, player := t.Context(), playerRef(ann.id)
		for _, role := range []string{"watchdog", "bystander", "room", "player"} {
			w.Network().Set(w.Name(nodes[role]), w.Name(nodes["gate"]), memory.Faults{Delay: 20 * time.Millisecond})
		}
		for range 3 {
			require.NoError(t, ann.Leave(ctx))
			require.NoError(t, w.Node(w.nodeOf(player)).Inspect().Passivate(ctx, player))
			require.NoError(t, ann.Private(ctx, "race", ""))
			require.NoError(t, ann.race.Drive(ctx, 2))
			time.Sleep(time.Second)
		}
	})
}

func TestFirstCommandAfterTheSnapshotOfANearerNode(t *testing.T) {
	inRace(t, func(t *testing.T, w *world, ann *bot, nodes map[string]int) {
		defer w.Heal()
		ctx := t.Context()
		next := w.placedOn(nodes["room"], func(i int64) troupe.Ref { return troupe.Name("race", fmt.Sprint("next", i)) })
		require.NoError(t, ann.Leave(ctx))
		w.Network().Set(w.Name(nodes["player"]), w.Name(nodes["gate"]), memory.Faults{Delay: 800 * time.Millisecond})
		require.NoError(t, room.Open(ctx, w.Node(nodes["room"]), next, "", playerRef(ann.id)))
		w.within(3*time.Second, "the snapshot", func() bool { return ann.seesRace().Room.Key == next.Name })
		require.NoError(t, ann.race.Drive(ctx, 2))
	})
}
