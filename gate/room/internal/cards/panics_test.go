// SPDX-License-Identifier: MIT

package cards_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestOnlyFirstPanicOfBusyRoomRestartsIt(t *testing.T) {
	inWorld(t, 1, cards.Script{Command: move}, func(t *testing.T, w *world) {
		ctx := t.Context()
		ann, bob := w.pair()
		for range 10 {
			require.NoError(t, bob.Throw(ctx, succeed))
		}
		synctest.Wait() // the restart would discard the moves and events that are still on their way
		require.Error(t, ann.Punch(ctx, explode))
		for range 10 {
			require.NoError(t, bob.Kick(ctx, succeed))
		}
		for _, command := range []func(context.Context, int32) error{ann.Kick, ann.Punch, ann.Throw} {
			require.Error(t, command(ctx, explode))
		}
		require.Equal(t, 20, w.savedCount("first"))
		require.Len(t, bob.received(), 20)

		eve := w.connect(3)
		w.open("second", eve)
		for range 10 {
			require.NoError(t, eve.Punch(ctx, succeed))
		}
		require.Error(t, eve.Punch(ctx, explode))
		require.Equal(t, 10, w.savedCount("second"))
		require.Equal(t, 1, w.timesLogged("restarting actor"))
	})
}

func TestPanicInQuietRoomUndoesOnlyItsCommand(t *testing.T) {
	cheer := func(ctx context.Context, r *cards.Ring, then int32) error {
		err := cards.RingAt(r, r.Ref()).DurableCheer(100)
		if err != nil {
			return err
		}
		return move(ctx, r, then)
	}
	inWorld(t, 1, cards.Script{Command: cheer}, func(t *testing.T, w *world) {
		ann, bob := w.pair()
		require.NoError(t, bob.Punch(t.Context(), succeed))
		require.Error(t, ann.Punch(t.Context(), explode))
		require.NoError(t, bob.Punch(t.Context(), succeed))
		wait(5 * time.Second)
		require.Equal(t, 202, w.savedCount("first"))
		require.Zero(t, w.timesLogged("restarting actor"))
	})
}

func TestPanicKeepsWhatItsCommandHasSaved(t *testing.T) {
	saveFirst := func(ctx context.Context, r *cards.Ring, then int32) error {
		r.Doc.Data.Count = 100
		return errors.Join(r.Doc.Save(ctx), move(ctx, r, then))
	}
	inWorld(t, 1, cards.Script{Command: saveFirst}, func(t *testing.T, w *world) {
		ann, _ := w.pair()
		require.Error(t, ann.Punch(t.Context(), explode))
		require.Equal(t, 100, w.savedCount("first"))
	})
}
