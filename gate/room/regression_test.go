// SPDX-License-Identifier: MIT

// The faults that package roommodel or a review has found.

package room_test

import (
	"context"
	"encoding/json"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestPrivateRoomDoesNotCreateErasedMemberAgain(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx, ann, bob := t.Context(), w.connect(1), w.connect(2)
		code, err := ann.CreateParty(ctx)
		require.NoError(t, err)
		w.down.Store(true)
		limited, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		require.Error(t, bob.JoinParty(limited, code))
		time.Sleep(15 * time.Second)
		w.down.Store(false)
		require.NoError(t, bob.session.Close())
		time.Sleep(10 * time.Second)
		require.NoError(t, w.call(playerRef(2), "Erase"))
		require.Len(t, ann.me().At.Party.Members, 2, "only the party knows that the player has joined")

		requireRefused(t, ann.Private(ctx, "race", ""), room.ErrPartyNotReady)
		require.NoError(t, ann.Private(ctx, "race", ""))
		time.Sleep(2 * time.Second)
		assert.Len(t, ann.seesRace().Room.Members, 1)
		assert.Len(t, w.store.Documents("player"), 1)
	})
}

func TestLateDenialDoesNotUndoJoiningAgain(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx, ann, bob := t.Context(), w.connect(1), w.connect(2)
		code, err := ann.CreateParty(ctx)
		require.NoError(t, err)
		require.NoError(t, bob.JoinParty(ctx, code))
		require.NoError(t, bob.session.Close())
		time.Sleep(time.Second)

		// While the party waits for its save, it receives a heartbeat of the removed member, and then its call.
		var calls sync.WaitGroup
		w.down.Store(true)
		leave, err := json.Marshal(map[string]any{"Op": "leave", "From": playerRef(2)}) // as after its grace time
		require.NoError(t, err)
		calls.Go(func() { assert.NoError(t, w.call(troupe.Name("troupe.room.party", code), "RoomMessage", leave)) })
		time.Sleep(100 * time.Millisecond)
		bob = w.connect(2)
		calls.Go(func() { assert.NoError(t, bob.JoinParty(ctx, code)) })
		time.Sleep(100 * time.Millisecond)
		w.down.Store(false)
		calls.Wait()

		time.Sleep(5 * time.Second)
		assert.Equal(t, code, bob.me().At.Party.Code)
		assert.Len(t, bob.me().At.Party.Members, 2)
	})
}

func TestBusyPlayerRepeatsItsOpening(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		ctx, ann := t.Context(), w.connect(1)
		require.NoError(t, ann.Challenge(ctx, "duel", 2))
		require.NoError(t, ann.Leave(ctx))
		require.NoError(t, ann.Private(ctx, "race", ""))
		require.NoError(t, ann.Challenge(ctx, "duel", 2), "ErrNotFree would mean that the room has not opened")
		requireRefused(t, ann.Challenge(ctx, "second duel", 2), room.ErrNotFree)
	})
}

// The watchdog's node has nothing to save here: the only room is at rest, and its timeout is soon due.
func TestReadOnlyDatabaseIsAnOutageAlsoWithoutFailingSaves(t *testing.T) {
	inWorld(t, 1, func(t *testing.T, w *world) {
		require.NoError(t, w.open("table", "first", cards.Rapid, 1, 2))
		deadline := time.Now().Add(cards.RapidMoveTime)
		time.Sleep(cards.RapidMoveTime - 50*time.Second) // 10 s after the watchdog's own save
		w.down.Store(true)
		time.Sleep(30 * time.Second)
		w.down.Store(false)

		ann := w.connect(1)
		time.Sleep(time.Until(deadline) + 20*time.Second)
		assert.Len(t, ann.seesTable().Hands[1].Cards, cards.HandSize, "the timeout has not waited for the outage")
	})
}
