// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
)

var midnight = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func sleepUntil(d time.Duration) { time.Sleep(time.Until(midnight.Add(d))) }

func TestSeasonsEndWithoutRequests(t *testing.T) {
	var calls atomic.Int64
	rules := leaderboard.Rules{Reset: "@minutely", Keep: 90 * time.Second}
	rules.SeasonEnded = func(ctx context.Context, from troupe.Caller, s leaderboard.Season) ([]troupe.Step, error) {
		calls.Add(1)
		return reward(ctx, from, s)
	}
	run(t, 3, rules, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a", Value: 5, Label: "annabel"})
		sleepUntil(66 * time.Second)
		require.Equal(t, []int64{1}, w.paid())
		w.RestartAll()
		sleepUntil(130 * time.Second)
		require.Equal(t, []int64{1, 2}, w.paid())
		require.EqualValues(t, 2, calls.Load())
		require.Equal(t, leaderboard.Season{Board: board, Number: 2, Start: midnight.Add(time.Minute), End: midnight.Add(2 * time.Minute)}, w.seasons()[1])
		require.Empty(t, w.all(0))

		w.store.findsFail.Store(true)
		_, err := board.Season(1).Top(t.Context(), w.node(), 1)
		require.ErrorContains(t, err, errDown.Error())
		w.store.findsFail.Store(false)
		require.Len(t, w.all(1), 1)

		sleepUntil(156 * time.Second)
		_, err = board.Season(1).Top(t.Context(), w.node(), 1)
		require.ErrorIs(t, err, leaderboard.ErrNotFound)
		require.Len(t, w.seasons(), 2)
		require.False(t, w.store.has(t, "annabel"))
	})
}

func TestUnpaidSeasonIsRetriedAndKept(t *testing.T) {
	var fixed atomic.Bool
	rules := leaderboard.Rules{Reset: "@minutely", Keep: time.Second}
	rules.SeasonEnded = func(ctx context.Context, from troupe.Caller, s leaderboard.Season) ([]troupe.Step, error) {
		if !fixed.Load() {
			panic("a bug of the game")
		}
		return reward(ctx, from, s)
	}
	run(t, 1, rules, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a"})
		sleepUntil(150 * time.Second)
		require.Regexp(t, "ERROR.*SeasonEnded failed.*a bug of the game", w.logged())
		require.Len(t, w.all(1), 1)
		fixed.Store(true)
		sleepUntil(230 * time.Second)
		require.Equal(t, []int64{1, 2, 3}, w.paid())
		require.Len(t, w.seasons(), 1)
	})
}

func TestMissedAndChangedResets(t *testing.T) {
	run(t, 1, leaderboard.Rules{}, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a"})
		require.Zero(t, w.seasons()[0].End)
		w.boards = map[leaderboard.Board]leaderboard.Rules{board: {Reset: "CRON_TZ=Asia/Tokyo 0 10 * * *"}}
		w.RestartAll()
		require.Equal(t, midnight.Add(time.Hour), w.seasons()[0].End)
		w.crash(72 * time.Hour)
		seasons := w.seasons()
		require.Len(t, seasons, 2)
		require.Equal(t, midnight.Add(73*time.Hour), seasons[0].End)
		require.Len(t, w.all(1), 1)
	})
}

func TestReceiptsAreForgottenAfterADay(t *testing.T) {
	run(t, 1, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, w *world) {
		submit := func(from, to int) (score int64) {
			for id := from; id < to; id++ {
				score = w.submit(leaderboard.Score{Player: player(1), ID: fmt.Sprint(id), Value: 1}).Score
			}
			return score
		}
		submit(0, 600)
		w.crash(23 * time.Hour)
		require.EqualValues(t, 900, submit(0, 900))
		w.crash(2 * time.Hour)
		submit(900, 1500)
		require.Len(t, w.store.Documents("troupe_leaderboard_receipts"), 3, "two old batches are overwritten")
		require.EqualValues(t, 1500, submit(600, 1500))
		require.EqualValues(t, 1501, submit(0, 1))
	})
}
