// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
)

func level(i int) leaderboard.Board { return levels.Board(fmt.Sprint(i)) }

func TestIdleBoardsCostNothingAndPayOnTime(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const boards = 300
	runStandalone(t, leaderboard.Rules{Reset: "@hourly", Keep: 30 * time.Minute, Reward: rewardRank}, func(t *testing.T, s *standalone) {
		inParallel(boards, func(i int) { s.submit(level(i), leaderboard.Score{Player: walletOf(i), ID: "a"}) })
		expectIdle := func(until time.Duration) {
			t.Helper()
			require.Zero(t, s.activeBoards())
			rows, saves := s.store.rowsRead.Load(), s.store.boardWrites.Load()
			sleepUntil(until)
			require.Equal(t, rows, s.store.rowsRead.Load())
			require.Equal(t, saves, s.store.boardWrites.Load())
		}
		sleepUntil(2 * time.Minute)
		expectIdle(58 * time.Minute)

		sleepUntil(time.Hour + 5*time.Second)
		for i := 1; i <= boards; i++ {
			require.Equal(t, []int64{1}, s.rewardsOf(i))
		}
		sleepUntil(62 * time.Minute)
		expectIdle(88 * time.Minute)
		sleepUntil(91 * time.Minute)
		require.Zero(t, s.store.rows("_page", "_player"))

		before := s.store.Documents("troupe_leaderboard")["troupe_leaderboard/@level:1"]
		sleepUntil(3*time.Hour + time.Minute)
		require.Equal(t, before, s.store.Documents("troupe_leaderboard")["troupe_leaderboard/@level:1"], "an empty season does not end")
		require.Equal(t, leaderboard.Season{Board: level(1), Number: 2, Start: midnight.Add(2 * time.Hour), End: midnight.Add(4 * time.Hour)},
			s.top(level(1).Season(0)).Season)
	})
}

func TestBoardWithoutScoresIsEmptyAndNotStored(t *testing.T) {
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		ctx, node, unused := t.Context(), s.Node(), levels.Board("公会 / 7")
		require.Zero(t, s.top(unused.Season(0)).Total)
		removed, err := unused.Remove(ctx, node, player(1))
		require.NoError(t, err)
		require.False(t, removed)
		require.NoError(t, unused.Delete(ctx, node))
		require.NotContains(t, s.store.RowTokens("troupe_leaderboard"), "troupe_leaderboard/@"+string(unused))

		for _, key := range []string{"", "a\x00", "\xff", strings.Repeat("x", 129)} {
			_, err := levels.Board(key).Submit(ctx, node, leaderboard.Score{Player: player(1), ID: "a"})
			assert.ErrorIs(t, err, leaderboard.ErrInvalid, key)
		}
		_, err = leaderboard.Family("other").Board("1").Top(ctx, node, 1)
		require.ErrorIs(t, err, leaderboard.ErrNotFound)
		longest := levels.Board(strings.Repeat("x", 128))
		require.EqualValues(t, 1, s.submit(longest, leaderboard.Score{Player: player(1), ID: "a"}).Rank)
	})
}

func TestBoardsAreListedInPages(t *testing.T) {
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		inParallel(4, func(i int) { s.submit(level(i), leaderboard.Score{Player: player(1), ID: "a"}) })
		require.NoError(t, level(2).Delete(t.Context(), s.Node()))
		for after, want := range map[leaderboard.Board][]leaderboard.Board{
			"": {board, level(1)}, board: {level(1), level(3)}, level(3): {level(4)}, level(4): nil,
		} {
			got, err := leaderboard.Boards(t.Context(), s.Node(), after, 2)
			require.NoError(t, err)
			require.Equal(t, want, got, "after %q", after)
		}
	})
}

func TestDeleteLeavesNoRows(t *testing.T) {
	runStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, s *standalone) {
		for b, nextSeason := range map[leaderboard.Board]int64{board: 3, level(1): 1} {
			for season := range int64(2) {
				inParallel(700, func(i int) { s.submit(b, leaderboard.Score{Player: player(i), ID: fmt.Sprint(season), Value: 1}) })
				require.NoError(t, b.EndSeason(t.Context(), s.Node(), 1), "only the first call ends a season")
			}
			require.NoError(t, b.Delete(t.Context(), s.Node()))
			require.Zero(t, s.store.rows("_page", "_player", "_receipts"))
			require.NotContains(t, s.store.Documents("troupe_leaderboard"), "troupe_leaderboard/@level:1")
			require.Equal(t, leaderboard.Entry{Rank: 1, Player: player(1), Score: 5}, s.submit(b, leaderboard.Score{Player: player(1), ID: "1", Value: 5}))
			s.restart(0)
			top := s.top(b.Season(0))
			require.EqualValues(t, 1, top.Total)
			require.Equal(t, nextSeason, top.Season.Number)
			require.NoError(t, b.Delete(t.Context(), s.Node()))
		}
	})
}

func TestBoardThatLeftConfigExpires(t *testing.T) {
	runStandalone(t, leaderboard.Rules{Reset: "*/10 * * * *", Keep: 20 * time.Minute}, func(t *testing.T, s *standalone) {
		for _, id := range []string{"a", "b"} {
			sleepUntil(time.Duration(id[0]-'a') * 11 * time.Minute)
			s.submit(board, leaderboard.Score{Player: player(1), ID: id})
			s.submit(level(1), leaderboard.Score{Player: player(1), ID: id})
		}
		s.cfg = leaderboard.Config{}
		s.restart(0)
		sleepUntil(31 * time.Minute)
		_, err := board.Season(1).Top(t.Context(), s.Node(), 1)
		require.ErrorIs(t, err, leaderboard.ErrNotFound)
		require.EqualValues(t, 1, s.top(board.Season(2)).Total)
		require.NoError(t, board.Delete(t.Context(), s.Node()))

		sleepUntil(41 * time.Minute)
		require.Zero(t, s.store.rows("_page", "_player", "_receipts"))
		require.Empty(t, s.store.Documents("troupe_leaderboard"))
		require.Empty(t, s.store.Documents("troupe_leaderboard_seasons"))
	})
}

func TestNewBoardIsNotFoundOnNodesWithoutIt(t *testing.T) {
	run(t, 2, leaderboard.Rules{}, func(t *testing.T, w *world) {
		w.boards = make(map[leaderboard.Board]leaderboard.Rules)
		for i := range 20 {
			w.boards[leaderboard.Board(fmt.Sprint("new", i))] = leaderboard.Rules{}
		}
		w.Stop(1)
		w.Restart(1)
		refused := 0
		for b := range w.boards {
			if _, err := b.Submit(t.Context(), w.Node(1), leaderboard.Score{Player: troupe.ID("player", 1), ID: "a"}); err != nil {
				require.ErrorIs(t, err, leaderboard.ErrNotFound)
				refused++
			}
		}
		require.NotZero(t, refused)
	})
}
