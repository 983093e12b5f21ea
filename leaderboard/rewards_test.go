// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

// rewardRank is a Rules.Reward for entries of wallets, which record the rank.
func rewardRank(from troupe.Caller, _ leaderboard.Season, winner leaderboard.Entry) troupe.Step {
	return troupe.StepOf(troupe.HandleOf(from, winner.Player), rewardMethod, rewardArgs{winner.Rank})
}

// rankWallets gives wallet i the rank i.
func (s *standalone) rankWallets(count int, id string) {
	inParallel(count, func(i int) { s.submit(board, leaderboard.Score{Player: walletOf(i), ID: id, Value: int64(-i)}) })
}

func TestWinnersAreFixedAndPaidOnce(t *testing.T) {
	const winners = 400
	runStandalone(t, leaderboard.Rules{Reward: rewardRank, Winners: winners}, func(t *testing.T, s *standalone) {
		s.rankWallets(winners+10, "a")
		s.store.commitTime.Store(int64(100 * time.Millisecond))
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(500 * time.Millisecond)
		for _, id := range []int{1, 300} { // the first is paid already
			require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), walletOf(id)))
		}
		require.EqualValues(t, winners+8, s.top(board.Season(1)).Total)
		require.Empty(t, s.rewardsOf(winners))
		s.store.loseResponse.Store(1)
		time.Sleep(350 * time.Millisecond)
		s.Abort()
		s.start()
		time.Sleep(2 * time.Minute)
		for id := 1; id <= winners+10; id++ {
			if id == 300 || id > winners {
				require.Empty(t, s.rewardsOf(id), id)
			} else {
				require.Equal(t, []int64{int64(id)}, s.rewardsOf(id))
			}
		}
		require.NotContains(t, s.store.Documents("troupe_leaderboard_seasons")["troupe_leaderboard/@board"], "wallet")
	})
}

func TestFailingWinnerDelaysNoOther(t *testing.T) {
	var fixed atomic.Bool
	rules := leaderboard.Rules{Keep: time.Second}
	rules.Reward = func(from troupe.Caller, season leaderboard.Season, winner leaderboard.Entry) troupe.Step {
		switch {
		case winner.Rank == 5:
			return troupe.Step{}
		case winner.Rank == 3 && season.Number == 1 && !fixed.Load():
			winner.Rank = refusedReward
		}
		return rewardRank(from, season, winner)
	}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		for _, id := range []string{"a", "b"} {
			s.rankWallets(20, id)
			require.NoError(t, board.EndSeason(t.Context(), s.Node(), 0))
		}
		time.Sleep(5 * time.Minute)
		require.Regexp(t, "ERROR.*rewards failed.*rank 3, wallet/3", s.logged())
		for id, want := range map[int][]int64{2: {2, 2}, 3: {3}, 5: nil, 20: {20, 20}} {
			require.Equal(t, want, s.rewardsOf(id))
		}
		require.EqualValues(t, 20, s.top(board.Season(1)).Total, "the unpaid season is kept")
		fixed.Store(true)
		time.Sleep(70 * time.Second)
		require.Equal(t, []int64{3, 3}, s.rewardsOf(3))
		require.Zero(t, s.store.rows("_page"))
	})
}

// TestSeasonEndedSeesOneList: a job that is named after the season needs the same players in each run.
func TestSeasonEndedSeesOneList(t *testing.T) {
	var runs atomic.Int64
	rules := leaderboard.Rules{}
	rules.SeasonEnded = func(ctx context.Context, from troupe.Caller, season leaderboard.Season) (steps []troupe.Step, err error) {
		top, err := season.Top(ctx, from, 3)
		for i, e := range top.Entries {
			assert.Equal(t, walletOf(i+1), e.Player)
			steps = append(steps, rewardRank(from, season, e))
		}
		if runs.Add(1) == 1 {
			return nil, errDown
		}
		return steps, err
	}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		s.rankWallets(5, "a")
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(time.Second)
		require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), walletOf(1)))
		require.Equal(t, walletOf(2), s.top(board.Season(1)).Entries[0].Player)
		s.restart(0)
		time.Sleep(70 * time.Second)
		require.EqualValues(t, 2, runs.Load())
		for id, want := range map[int][]int64{1: nil, 2: {2}, 3: {3}, 4: nil} {
			require.Equal(t, want, s.rewardsOf(id))
		}
	})
}

func TestPanicOfRewardDelaysNoOtherWinner(t *testing.T) {
	rules := leaderboard.Rules{Reward: func(from troupe.Caller, season leaderboard.Season, winner leaderboard.Entry) troupe.Step {
		if winner.Rank == 2 {
			panic("no prize")
		}
		return rewardRank(from, season, winner)
	}}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		s.rankWallets(20, "a")
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(10 * time.Second)
		for _, id := range []int{1, 3, 20} {
			require.Equal(t, []int64{int64(id)}, s.rewardsOf(id))
		}
		require.Regexp(t, "rank 2, wallet/2: .*no prize", s.logged())
	})
}

func TestRestartDuringPaymentIsNoFailure(t *testing.T) {
	const boards = 200
	runStandalone(t, leaderboard.Rules{Reset: "@minutely", Keep: time.Hour, Reward: rewardRank}, func(t *testing.T, s *standalone) {
		inParallel(boards, func(i int) { s.submit(level(i), leaderboard.Score{Player: walletOf(i), ID: "a"}) })
		s.store.commitTime.Store(int64(100 * time.Millisecond))
		sleepUntil(time.Minute + 50*time.Millisecond)
		s.restart(0)
		time.Sleep(15 * time.Second)
		for id := 1; id <= boards; id++ {
			require.Equal(t, []int64{1}, s.rewardsOf(id))
		}
		require.NotContains(t, s.logged(), "rewards failed")
	})
}

func TestPaymentCanceledByRestartIsNoFailure(t *testing.T) {
	var attempts atomic.Int32
	rules := leaderboard.Rules{}
	rules.SeasonEnded = func(ctx context.Context, from troupe.Caller, season leaderboard.Season) ([]troupe.Step, error) {
		if attempts.Add(1) == 1 {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		return []troupe.Step{rewardRank(from, season, leaderboard.Entry{Player: walletOf(1), Rank: 1})}, nil
	}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		s.rankWallets(1, "a")
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(time.Second)
		require.EqualValues(t, 1, attempts.Load())
		s.restart(0)
		time.Sleep(15 * time.Second)
		require.NotContains(t, s.logged(), "SeasonEnded failed")
		require.Equal(t, []int64{1}, s.rewardsOf(1))
	})
}

// A payment that has read its winners must not reach a player after the erasure of its entries has returned.
func TestErasureOfEntriesWaitsForRunningPayment(t *testing.T) {
	var reached atomic.Bool
	rules := leaderboard.Rules{}
	rules.Reward = func(from troupe.Caller, season leaderboard.Season, winner leaderboard.Entry) troupe.Step {
		if winner.Rank == 2 && !reached.Load() {
			time.Sleep(3 * time.Second)
			reached.Store(true)
		}
		return rewardRank(from, season, winner)
	}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		s.rankWallets(3, "a")
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(time.Second)
		boards, ok := server.Shared[interface {
			EraseEntries(ctx context.Context, player troupe.Ref) error
		}](s.Server)
		require.True(t, ok)
		require.NoError(t, boards.EraseEntries(t.Context(), walletOf(2)))
		require.True(t, reached.Load(), "the payment was still running")
		time.Sleep(2 * time.Minute)
		for id, want := range map[int][]int64{1: {1}, 2: nil, 3: {3}} {
			require.Equal(t, want, s.rewardsOf(id))
		}
	})
}
