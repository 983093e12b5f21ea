// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
)

// block makes a wallet handle no other message for a time.
func (s *standalone) block(id int, d time.Duration) {
	require.NoError(s.t, troupe.Post(troupe.HandleOf(s.Node(), walletOf(id)), blockMethod, blockArgs{d}))
}

func TestBlockedWinnersDelayNoOther(t *testing.T) {
	testlevel.Landing(t, "an hour of virtual time")
	const blocked, winners = 8, 20
	runStandalone(t, leaderboard.Rules{Reward: rewardRank}, func(t *testing.T, s *standalone) {
		s.rankWallets(winners, "a")
		for id := 1; id < blocked; id++ {
			s.block(id, 30*time.Minute)
		}
		s.block(blocked, 10*time.Minute)
		defer time.Sleep(30 * time.Minute) // a blocked handler would outlast the test
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(3 * time.Minute)
		for id := blocked + 1; id <= winners; id++ {
			require.Equal(t, []int64{int64(id)}, s.rewardsOf(id))
		}
		time.Sleep(15 * time.Minute)
		require.Equal(t, []int64{blocked}, s.rewardsOf(blocked), "the retries of the others do not use up the time")
		time.Sleep(15 * time.Minute)
		for id := 1; id <= winners; id++ {
			require.Equal(t, []int64{int64(id)}, s.rewardsOf(id))
		}
	})
}

func TestWinnersWaitBehindTooManyFailures(t *testing.T) {
	testlevel.Landing(t, "a thousand failed rewards")
	const winners = 1200
	var fixed atomic.Bool
	rules := leaderboard.Rules{Reward: func(from troupe.Caller, season leaderboard.Season, winner leaderboard.Entry) troupe.Step {
		if winner.Rank < winners && !fixed.Load() {
			winner.Rank = refusedReward
		}
		return rewardRank(from, season, winner)
	}}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		s.rankWallets(winners, "a")
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		time.Sleep(10 * time.Second)
		require.Empty(t, s.rewardsOf(winners))
		require.Regexp(t, "ERROR.*too many rewards failed, later winners wait.*remedy=", s.logged())
		fixed.Store(true)
		time.Sleep(2 * time.Minute)
		for id := 1; id <= winners; id++ {
			require.Equal(t, []int64{int64(id)}, s.rewardsOf(id))
		}
	})
}

func TestRemovalsFromAnUnpaidSeasonAreLimited(t *testing.T) {
	testlevel.Landing(t, "2,000 removals")
	const limit = 2000
	var fixed atomic.Bool
	rules := leaderboard.Rules{SeasonEnded: func(context.Context, troupe.Caller, leaderboard.Season) ([]troupe.Step, error) {
		if !fixed.Load() {
			return nil, errDown
		}
		return nil, nil
	}}
	runStandalone(t, rules, func(t *testing.T, s *standalone) {
		s.rankWallets(limit+1, "a")
		require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))
		remove := func(id int) error {
			_, err := board.Season(1).Remove(t.Context(), s.Node(), walletOf(id))
			return err
		}
		inParallel(limit, func(id int) { assert.NoError(t, remove(id)) })
		require.ErrorContains(t, remove(limit+1), "more can follow when these are paid")
		require.EqualValues(t, 1, s.top(board.Season(1)).Total)
		fixed.Store(true)
		time.Sleep(2 * time.Minute)
		require.NoError(t, remove(limit+1))
	})
}

// More scores arrive during one commit than may wait for the next.
func TestBurstOfScoresIsCountedOnce(t *testing.T) {
	testlevel.Landing(t, "5,000 concurrent calls")
	const scores = 5000
	runStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, s *standalone) {
		s.submit(board, leaderboard.Score{Player: player(1), ID: "first"})
		s.store.commitTime.Store(int64(500 * time.Millisecond))
		var running sync.WaitGroup
		for i := range scores {
			running.Go(func() { s.submit(board, leaderboard.Score{Player: player(1), ID: fmt.Sprint(i), Value: 1}) })
		}
		running.Wait()
		s.store.commitTime.Store(0)
		s.Abort()
		s.start()
		require.EqualValues(t, scores, s.top(board.Season(1)).Entries[0].Score)
	})
}

// millionReceipts is a store whose newest batch of receipts has 2^20 more.
type millionReceipts struct{ *store }

func (s millionReceipts) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.store.Find(ctx, t, q)
	if t.Name != "troupe_leaderboard_receipts" || len(rows) == 0 || err != nil {
		return rows, err
	}
	var batch struct {
		Group    string
		Written  uint64
		Time     time.Time
		Receipts []byte
	}
	slices.SortFunc(rows, func(a, b orm.Row) int { return cmp.Or(len(a.Key)-len(b.Key), cmp.Compare(a.Key, b.Key)) }) // keys end in a number
	newest := &rows[len(rows)-1]
	if err := json.Unmarshal(newest.Data, &batch); err != nil {
		return nil, err
	}
	for receipt := range uint64(1 << 20) {
		batch.Receipts = binary.BigEndian.AppendUint64(batch.Receipts, receipt)
	}
	newest.Data, err = json.Marshal(batch)
	return rows, err
}

func TestForgettingRecentIDsIsLogged(t *testing.T) {
	testlevel.Landing(t, "a million receipts")
	runStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, s *standalone) {
		submit := func(from, to int) (score int64) {
			for id := from; id < to; id++ {
				score = s.submit(board, leaderboard.Score{Player: player(1), ID: fmt.Sprint(id), Value: 1}).Score
			}
			return score
		}
		submit(0, 64) // two batches
		s.wrapper = millionReceipts{s.store}
		s.restart(time.Minute)
		require.NotContains(t, s.logged(), "forgets")
		submit(64, 96)
		synctest.Wait()
		require.Regexp(t, "WARN.*a busy board forgets submission IDs early.*remedy=", s.logged())
		require.EqualValues(t, 96, submit(32, 96))
		require.EqualValues(t, 97, submit(0, 1))
	})
}
