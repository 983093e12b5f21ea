// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/matchmaking"
)

func TestPartyTooLargeForItsQueue(t *testing.T) {
	run(t, setup{limits: matchmaking.Limits{MaxParty: 2}}, func(t *testing.T, w *world) {
		err := w.search(1, ticket{}, 2, 3)
		require.ErrorIs(t, err, troupe.ErrBadArguments)
		require.ErrorContains(t, err, `queue "duel", which is 2`)
		require.NoError(t, w.search(1, ticket{}, 2))
		require.NoError(t, w.call(4, "Search", nil, "squad", ticket{}, []troupe.Ref{heroRef(5), heroRef(6)}))
	})
}

func TestPartyWithoutMatchIsReported(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, seatSetup(t, 0), func(t *testing.T, w *world) {
		reported := func() bool {
			for _, f := range w.Node(0).Inspect().Faults() {
				if strings.Contains(f.Text, "a party finds no match") {
					return true
				}
			}
			return false
		}
		for id := range int64(3) {
			require.NoError(t, w.search(id, ticket{}, 0, 1, 2))
		}
		time.Sleep(9 * time.Minute)
		require.False(t, reported())
		time.Sleep(time.Minute + settle)
		require.True(t, reported())
	})
}

func TestMaxWait(t *testing.T) {
	const limit = 10 * time.Second
	slow := func(context.Context, match) error {
		time.Sleep(limit - time.Second)
		return nil
	}
	run(t, setup{limits: matchmaking.Limits{MaxWait: limit}, begin: slow}, func(t *testing.T, w *world) {
		w.enter(1, 2, 3)
		time.Sleep(limit - time.Second)
		require.True(t, w.state(3).Waiting())
		time.Sleep(settle)
		require.Equal(t, matchmaking.State{Expired: true, TimedOut: true}, w.state(3))
		require.NotEmpty(t, w.state(1).Match, "an offer outlasts the limit")
		require.Zero(t, w.waiting())
	})
}

func TestWaiting(t *testing.T) {
	run(t, setup{rule: byRating(matchmaking.RatingRule{Size: 4})}, func(t *testing.T, w *world) {
		require.Zero(t, w.waiting())
		w.enter(1, 2, 3)
		require.Equal(t, 3, w.waiting())
		require.NoError(t, w.cancel(1))
		w.absent.Store(int64(2), true)
		time.Sleep(settle)
		require.Equal(t, 1, w.waiting())
		w.enter(4, 5, 6, 7)
		time.Sleep(settle)
		require.Len(t, w.matches(), 1)
		require.Equal(t, 1, w.waiting())
		_, err := matchmaking.Waiting(t.Context(), w.Node(0), "")
		require.ErrorIs(t, err, troupe.ErrBadArguments)
	})
}

func (w *world) waiting() int {
	w.t.Helper()
	players, err := matchmaking.Waiting(w.t.Context(), w.Node(0), "duel")
	require.NoError(w.t, err)
	return players
}
