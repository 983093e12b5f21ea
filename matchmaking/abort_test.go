// SPDX-License-Identifier: MIT

package matchmaking_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
)

// refuseTogether returns a Begin that returns err for each match with all the given players.
func refuseTogether(err error, ids ...int64) func(context.Context, match) error {
	return func(_ context.Context, m match) error {
		for _, id := range ids {
			if !slices.Contains(idsOf(m.Parties), id) {
				return nil
			}
		}
		return err
	}
}

// awaitSeat waits for up to an hour. Each attempt succeeds with a probability above 1/6.
func (w *world) awaitSeat(id int64) {
	w.t.Helper()
	for begin := time.Now(); w.state(id).Match == ""; time.Sleep(time.Second) {
		require.Less(w.t, time.Since(begin), time.Hour, "hero %d is trapped", id)
	}
}

func TestRefusedPlayerDoesNotTrapOthers(t *testing.T) {
	s := setup{rule: byRating(matchmaking.RatingRule{Size: 4}), begin: refuseTogether(matchmaking.ErrAbort, 1)}
	run(t, s, func(t *testing.T, w *world) {
		w.enter(1, 2, 3, 4, 5)
		w.awaitSeat(2)
		require.ElementsMatch(t, []int64{2, 3, 4, 5}, w.groups()[0])
		require.True(t, w.state(1).Waiting())
	})
}

func TestRefusedPairFindsOtherOpponents(t *testing.T) {
	s := setup{rule: byRating(matchmaking.RatingRule{Size: 2, Spread: 100}), begin: refuseTogether(matchmaking.ErrAbort, 1, 2)}
	run(t, s, func(t *testing.T, w *world) {
		w.enter(1, 2)
		require.NoError(t, w.search(3, ticket{Rating: 100}))
		require.NoError(t, w.search(4, ticket{Rating: -100}))
		w.awaitSeat(1)
		w.awaitSeat(2)
		require.Len(t, w.matches(), 2)
	})
}

func TestAbortErrorEndsSearchesOfNamedParty(t *testing.T) {
	named := fmt.Errorf("no fee: %w", &matchmaking.AbortError{Players: []troupe.Ref{heroRef(3), heroRef(99)}})
	require.ErrorIs(t, named, matchmaking.ErrAbort)
	run(t, setup{rule: byRating(matchmaking.RatingRule{Size: 3}), begin: refuseTogether(named, 3)}, func(t *testing.T, w *world) {
		w.enter(1)
		since := w.state(1).Since
		require.NoError(t, w.search(2, ticket{}, 3))
		require.NoError(t, w.search(3, ticket{}, 2))
		time.Sleep(settle)
		require.Equal(t, matchmaking.State{Expired: true, Refused: true}, w.state(2))
		require.Equal(t, matchmaking.State{Expired: true, Refused: true}, w.state(3))
		require.Equal(t, since, w.state(1).Since)
		w.enter(2, 4)
		time.Sleep(settle)
		require.Equal(t, [][]int64{{1, 2, 4}}, w.groups())
		require.False(t, w.state(2).Refused)
	})
}

// TestRepeatedSearchDoesNotTrapOthers: the refused player has the nearest rating, and searches again at once.
func TestRepeatedSearchDoesNotTrapOthers(t *testing.T) {
	named := &matchmaking.AbortError{Players: []troupe.Ref{heroRef(2)}}
	s := setup{rule: byRating(matchmaking.RatingRule{Size: 2, Spread: 100}), begin: refuseTogether(named, 2)}
	run(t, s, func(t *testing.T, w *world) {
		w.enter(1, 2)
		require.NoError(t, w.search(3, ticket{Rating: 100}))
		for begin := time.Now(); len(w.matches()) == 0; time.Sleep(100 * time.Millisecond) {
			require.Less(t, time.Since(begin), time.Hour)
			require.NoError(t, w.search(2, ticket{}))
		}
		require.ElementsMatch(t, []int64{1, 3}, w.groups()[0])
	})
}
