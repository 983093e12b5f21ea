// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/leaderboard"
)

func TestBadLabelKeepsTheScore(t *testing.T) {
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		for label, want := range map[string]string{strings.Repeat("李", 22): strings.Repeat("李", 21), "An\xffn": "Ann", "李\xe6": "李"} {
			require.Equal(t, want, s.submit(board, leaderboard.Score{Player: player(1), ID: want, Label: label}).Label)
		}
	})
}

func TestSetLabelKeepsScoreAndRank(t *testing.T) {
	runStandalone(t, leaderboard.Rules{LowerWins: true}, func(t *testing.T, s *standalone) {
		ctx := t.Context()
		for _, b := range []leaderboard.Board{board, level(1)} {
			s.submit(b, leaderboard.Score{Player: player(1), ID: "a", Value: 5, Label: "old"})
			s.submit(b, leaderboard.Score{Player: player(2), ID: "a", Value: 5})
		}
		require.NoError(t, board.EndSeason(ctx, s.Node(), 1))
		found, err := board.SetLabel(ctx, s.Node(), player(1), "new")
		require.NoError(t, err)
		require.False(t, found)
		require.NoError(t, leaderboard.SetLabel(ctx, s.Node(), player(1), "new"))
		s.Abort()
		s.start()
		require.Zero(t, s.top(board.Season(2)).Total)
		for _, season := range []leaderboard.Season{board.Season(1), level(1).Season(0)} {
			require.Equal(t, leaderboard.Entry{Rank: 1, Player: player(1), Score: 5, Label: "new"}, s.top(season).Entries[0])
		}
	})
}
