// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/matchmaking"
)

// TestOutageKeepsPresentPlayers: a node pauses its actors during a long outage. That is no absence (MM3).
func TestOutageKeepsPresentPlayers(t *testing.T) {
	var down atomic.Bool
	save := func(context.Context, []string) error {
		if down.Load() {
			return errInjected
		}
		return nil
	}
	run(t, setup{save: save, rule: byRating(matchmaking.RatingRule{Size: 4})}, func(t *testing.T, w *world) {
		w.enter(1)
		require.NoError(t, w.search(2, ticket{}, 3))
		require.NoError(t, w.search(3, ticket{}, 2))
		since := w.state(1).Since
		time.Sleep(settle)
		down.Store(true)
		time.Sleep(6 * expiry)
		down.Store(false)
		time.Sleep(expiry)
		w.enter(4)
		time.Sleep(settle)
		require.Len(t, w.matches(), 1)
		require.Equal(t, since, w.state(1).Since)
	})
}

// TestRepeatedAbortsSlowDown: each attempt costs writes and a row, so a Begin that always aborts must not run in every round.
func TestRepeatedAbortsSlowDown(t *testing.T) {
	var calls atomic.Int32
	var fixed atomic.Bool
	begin := func(context.Context, match) error {
		if fixed.Load() {
			return nil
		}
		calls.Add(1)
		return matchmaking.ErrAbort
	}
	run(t, setup{begin: begin}, func(t *testing.T, w *world) {
		require.NoError(t, w.search(1, ticket{}, 2))
		require.NoError(t, w.search(2, ticket{}, 1))
		time.Sleep(time.Minute + time.Millisecond) // not at the instant of a round
		require.Less(t, calls.Load(), int32(20))
		fixed.Store(true)
		time.Sleep(expiry / 2)
		require.Len(t, w.matches(), 1)
		require.Greater(t, w.matches()[0].Parties[0].Waited, time.Minute)
	})
}

// EraseAsInGuide is the handler Erase of docs/guides/gameplay/matchmaking-without-rooms.md.
func (h *hero) EraseAsInGuide(ctx context.Context) error {
	if err := h.seeker.Leave(ctx, h.doc.Data.Search.Match); err != nil {
		return err
	}
	if err := h.seeker.Cancel(ctx); err != nil {
		return err
	}
	return h.doc.Delete(ctx)
}

// TestErasureDuringMatch: the result of a match does not create an erased player again.
func TestErasureDuringMatch(t *testing.T) {
	slow := func(context.Context, match) error {
		time.Sleep(settle)
		return nil
	}
	run(t, setup{begin: slow}, func(t *testing.T, w *world) {
		w.enter(1, 2)
		time.Sleep(settle)
		require.NoError(t, w.call(1, "Erase", nil))
		require.ErrorIs(t, w.call(2, "EraseAsInGuide", nil), matchmaking.ErrMatched)
		time.Sleep(settle)
		require.NotEmpty(t, w.state(2).Match)
		require.NoError(t, w.call(2, "EraseAsInGuide", nil))
		time.Sleep(settle)
		require.Empty(t, w.store.Documents("hero"))
		require.Empty(t, w.store.Documents("troupe_match"))
	})
}
