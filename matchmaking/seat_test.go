// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/troupetest"
)

// SeatAsReleased stores a seat as 3cb83bd7 does.
func (h *hero) SeatAsReleased(ctx context.Context) error {
	h.doc.Data.Search = matchmaking.State{Queue: "duel", Since: time.Now(), Match: "vanished"}
	return h.doc.Save(ctx)
}

// CancelAndFail cancels the search in an atomic handler that is rolled back.
func (h *hero) CancelAndFail(ctx context.Context) error {
	return troupe.RunAtomic(ctx, h, func(ctx context.Context) error {
		if err := h.seeker.Cancel(ctx); err != nil {
			return err
		}
		return errInjected
	})
}

func seatSetup(t *testing.T, maxSeat time.Duration) setup {
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	return setup{cluster: troupetest.Config{Disk: true, TTL: time.Minute, Logger: log}, maxSeat: maxSeat}
}

// seatAll gives seats to the heroes 1 and 2 after a long search, and to hero 3 in the released form.
func (w *world) seatAll() {
	w.enter(1)
	time.Sleep(5 * time.Minute)
	w.enter(2)
	time.Sleep(settle)
	require.Len(w.t, w.matches(), 1)
	require.NoError(w.t, w.call(3, "SeatAsReleased", nil))
}

func (w *world) seatWarnings() (actors []string) {
	for _, f := range w.Node(0).Inspect().Faults() {
		if strings.Contains(f.Text, "seat") {
			actors = append(actors, f.About["actor"])
		}
	}
	return actors
}

func TestOldSeatIsKeptAndReported(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, seatSetup(t, 0), func(t *testing.T, w *world) {
		w.seatAll()
		require.ErrorIs(t, w.search(1, ticket{}), matchmaking.ErrMatched)
		require.Empty(t, w.seatWarnings(), "the game may be running")
		w.RestartAll()
		time.Sleep(31 * time.Minute)
		for range 2 {
			require.ErrorIs(t, w.search(1, ticket{}), matchmaking.ErrMatched)
			require.ErrorIs(t, w.cancel(3), matchmaking.ErrMatched)
		}
		require.ElementsMatch(t, []string{"hero/1", "hero/3"}, w.seatWarnings())

		require.NoError(t, w.Node(0).Inspect().Edit(t.Context(), heroRef(3), "Search.Match", []byte(`"vanished"`), ""))
		require.NoError(t, w.search(3, ticket{}), "the remedy of the warning")
	})
}

func TestSeatEndsAfterMaxSeat(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, seatSetup(t, 4*time.Minute), func(t *testing.T, w *world) {
		w.seatAll()
		time.Sleep(3 * time.Minute)
		require.ErrorIs(t, w.search(1, ticket{}), matchmaking.ErrMatched, "the search does not count")
		require.ErrorIs(t, w.search(3, ticket{}), matchmaking.ErrMatched)
		time.Sleep(time.Minute)
		require.NoError(t, w.search(1, ticket{}))
		require.NoError(t, w.cancel(3))
		require.ElementsMatch(t, []string{"hero/1", "hero/3"}, w.seatWarnings())
		w.RestartAll()
		require.Zero(t, w.state(2), "an activation frees the seat")
	})
}

func TestSearchContinuesAfterARolledBackCancel(t *testing.T) {
	run(t, setup{}, func(t *testing.T, w *world) {
		w.enter(1)
		require.ErrorIs(t, w.call(1, "CancelAndFail", nil), errInjected)
		w.enter(2)
		time.Sleep(2 * settle)
		require.Equal(t, [][]int64{{1, 2}}, w.groups())
	})
}
