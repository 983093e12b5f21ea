// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

var midnight = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func sleepUntil(d time.Duration) { time.Sleep(time.Until(midnight.Add(d))) }

func TestSeasonsEndWithoutRequests(t *testing.T) {
	testlevel.Landing(t, "a simulation")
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
	testlevel.Landing(t, "a simulation")
	run(t, 1, leaderboard.Rules{}, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a"})
		require.Zero(t, w.seasons()[0].End)
		w.boards = map[leaderboard.Board]leaderboard.Rules{board: {Reset: "CRON_TZ=Asia/Tokyo 0 10 * * *"}}
		w.RestartAll()
		require.Equal(t, midnight.Add(time.Hour), w.seasons()[0].End)
		synctest.Wait() // the board saves its new end in the background
		w.crash(72 * time.Hour)
		seasons := w.seasons()
		require.Len(t, seasons, 2)
		require.Equal(t, midnight.Add(73*time.Hour), seasons[0].End)
		require.Len(t, w.all(1), 1)
	})
}

func TestReceiptsAreForgottenAfterADay(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	runStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, s *standalone) {
		submit := func(from, to int) (score int64) {
			for id := from; id < to; id++ {
				score = s.submit(board, leaderboard.Score{Player: player(1), ID: fmt.Sprint(id), Value: 1}).Score
			}
			return score
		}
		submit(0, 64)
		s.restart(40 * day) // the reference time does not advance
		require.EqualValues(t, 96, submit(64, 96))
		require.EqualValues(t, 96, submit(0, 96))
		time.Sleep(day + time.Minute)
		submit(96, 160)
		require.Equal(t, 3, s.store.rows("_receipts"), "two old batches are removed")
		require.EqualValues(t, 160, submit(64, 160))
		require.EqualValues(t, 161, submit(0, 1))
	})
}

func TestWrongClockDeletesNothing(t *testing.T) {
	s, boards := newStandalone(t, leaderboard.Rules{Reset: "@daily", Reward: rewardRank}), []leaderboard.Board{board, level(1)}
	play := func(id int) {
		for _, b := range boards {
			s.submit(b, leaderboard.Score{Player: walletOf(id), ID: "a"})
		}
	}
	s.runAt(t, day-2*time.Minute, func(*testing.T) {
		play(1)
		time.Sleep(3 * time.Minute)
		play(2)
	})
	s.runAt(t, 41*day, func(*testing.T) {
		time.Sleep(time.Minute)
		play(3)
	})
	s.runAt(t, 2*day-time.Hour, func(t *testing.T) {
		sleepUntil(2*day + 5*time.Second)
		require.Equal(t, []int64{1, 1}, s.rewardsOf(3), "idle boards end at the next reset")
		for _, b := range boards {
			for season := int64(1); season <= 3; season++ {
				require.EqualValues(t, 1, s.top(b.Season(season)).Total)
			}
		}
	})
	s.runAt(t, 0, func(t *testing.T) { // the clock is two days behind
		require.Equal(t, midnight.Add(2*day), s.top(board.Season(3)).Season.End)
		require.False(t, s.top(board.Season(0)).Season.End.Before(midnight.Add(2*day)))
	})
}

func TestActiveBoardCorrectsFutureTimes(t *testing.T) {
	runStandalone(t, leaderboard.Rules{Reset: "@daily"}, func(t *testing.T, s *standalone) {
		setClock := func(ahead time.Duration) {
			clock := clustertime.Of(s.Node())
			clock.Skew(ahead)
			clock.Update(clustertime.Bounds{Now: clock.Own(), Confirmed: time.Now(), Due: clock.Own()})
		}
		setClock(40 * day)
		s.submit(level(1), leaderboard.Score{Player: player(1), ID: "a"})
		require.Equal(t, midnight.Add(41*day), s.top(level(1).Season(0)).Season.End)
		setClock(0)
		require.Equal(t, 1, s.activeBoards())
		season := s.top(level(1).Season(0)).Season
		require.Equal(t, midnight.Add(day), season.End)
		require.False(t, season.Start.After(time.Now()))
	})
}

func TestSubmitReturnsEntryOfTheSeasonThatCounted(t *testing.T) {
	runStandalone(t, leaderboard.Rules{Reset: "@minutely", Keep: time.Hour}, func(t *testing.T, s *standalone) {
		sleepUntil(time.Minute - time.Second)
		s.store.commitTime.Store(int64(300 * time.Millisecond))
		score := func(i int) leaderboard.Score { return leaderboard.Score{Player: player(i), ID: "a", Value: int64(i)} }
		inParallel(400, func(i int) { assert.NotZero(t, s.submit(board, score(i)).Rank) })
		require.NotZero(t, s.top(board.Season(2)).Total)
		s.restart(0)
		require.EqualValues(t, s.top(board.Season(1)).Total, s.submit(board, score(1)).Rank, "a retry")
	})
}

// TestPastSeasonKeepsItsOrder: season 1 ends before the change of LowerWins, and season 2 while the server is stopped for it.
func TestPastSeasonKeepsItsOrder(t *testing.T) {
	rules := leaderboard.Rules{Reset: "@minutely", Keep: time.Hour}
	run(t, 1, rules, func(t *testing.T, w *world) {
		submit := func(id string) {
			w.submit(leaderboard.Score{Player: player(1), ID: id, Value: 9})
			w.submit(leaderboard.Score{Player: player(2), ID: id, Value: 5})
		}
		submit("a")
		sleepUntil(61 * time.Second)
		submit("b")
		rules.LowerWins = true
		w.boards = map[leaderboard.Board]leaderboard.Rules{board: rules}
		w.crash(time.Minute)
		submit("c")
		for range 2 {
			for season, winner := range map[int64]int{1: 1, 2: 1, 3: 2} {
				require.Equal(t, player(winner), w.all(season)[0].Player, "season %d", season)
			}
			w.RestartAll()
		}
	})
}

// TestErasureContinuesAfterTimeout: the kept seasons take longer to load than package account allows for one attempt.
func TestErasureContinuesAfterTimeout(t *testing.T) {
	run(t, 1, leaderboard.Rules{Reset: "*/10 * * * * *", Keep: time.Hour}, func(t *testing.T, w *world) {
		for season := range 8 {
			w.submit(leaderboard.Score{Player: player(1), ID: fmt.Sprint(season), Label: "annabel"})
			time.Sleep(10 * time.Second)
		}
		w.boards = map[leaderboard.Board]leaderboard.Rules{board: {}} // no further season ends
		w.RestartAll()
		w.seasons()
		w.store.findTime.Store(int64(11 * time.Second))
		erase := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return leaderboard.Erase(ctx, w.node(), player(1))
		}
		err := erase()
		require.Error(t, err)
		for attempt := 0; attempt < 5 && err != nil; attempt++ {
			time.Sleep(40 * time.Second) // the seasons leave memory
			err = erase()
		}
		require.NoError(t, err)
		require.False(t, w.store.has(t, "annabel"))
	})
}

// slowFences installs the fences of loads late, as a busy database does.
type slowFences struct{ orm.FenceLater }

func (s slowFences) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	time.Sleep(time.Second)
	return s.FenceLater.Install(ctx, fences)
}

func TestDeadlineOfOneRequestDoesNotStopTheBoard(t *testing.T) {
	s := newStandalone(t, leaderboard.Rules{})
	s.wrapper = slowFences{s.store.Late()}
	s.runAt(t, 0, func(t *testing.T) {
		s.submit(level(1), leaderboard.Score{Player: player(1), ID: "a"})
		for timeout := 100 * time.Millisecond; timeout < 3*time.Second; timeout += 400 * time.Millisecond {
			s.restart(0)
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			_, err := level(1).Submit(ctx, s.Node(), leaderboard.Score{Player: player(1), ID: timeout.String()})
			cancel()
			time.Sleep(5 * time.Second)
			require.NotContains(t, s.logged(), "stopping an activation", "after %v, with the result %v", timeout, err)
		}
	})
}
