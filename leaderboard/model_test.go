// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
)

var seeds = flag.Uint64("seeds", 0, "number of seeds for TestModel (default 1, or 3 in the long tests)")

// model is a season as a list in the order in which the scores were reached.
type model []leaderboard.Entry

func (m *model) submit(rules leaderboard.Rules, s leaderboard.Score) {
	next := leaderboard.Entry{Player: s.Player, Score: s.Value, Label: s.Label}
	i := slices.IndexFunc(*m, func(e leaderboard.Entry) bool { return e.Player == s.Player })
	if i >= 0 {
		old := (*m)[i]
		next.Label = cmp.Or(s.Label, old.Label)
		worse := s.Value < old.Score != rules.LowerWins
		if rules.Scoring == leaderboard.Sum {
			next.Score += old.Score
		} else if rules.Scoring == leaderboard.Best && worse {
			next.Score = old.Score
		}
		if next.Score == old.Score {
			(*m)[i] = next
			return
		}
		*m = slices.Delete(*m, i, i+1)
	}
	*m = append(*m, next)
}

func (m *model) remove(player troupe.Ref) {
	*m = slices.DeleteFunc(*m, func(e leaderboard.Entry) bool { return e.Player == player })
}

func (m *model) setLabel(player troupe.Ref, label string) (found bool) {
	i := slices.IndexFunc(*m, func(e leaderboard.Entry) bool { return e.Player == player })
	if i >= 0 {
		(*m)[i].Label = label
	}
	return i >= 0
}

func (m *model) ranked(rules leaderboard.Rules) []leaderboard.Entry {
	entries := append([]leaderboard.Entry{}, *m...)
	slices.SortStableFunc(entries, func(a, b leaderboard.Entry) int {
		if rules.LowerWins {
			return cmp.Compare(a.Score, b.Score)
		}
		return cmp.Compare(b.Score, a.Score)
	})
	for i := range entries {
		entries[i].Rank = int64(i + 1)
	}
	return entries
}

// trial is one run of TestModel.
type trial struct {
	*world
	rng     *rand.Rand
	rules   leaderboard.Rules
	seasons map[int64]*model
	current int64
	sent    []leaderboard.Score
	// winners has the rewards that are due, by season.
	winners map[int64][]int64
}

// TestModel compares a board with a model, while its node crashes, it moves, and the database fails in
// the middle of submissions, labels and erasures. Seasons end by time and by request. At last the board is deleted.
// Odd seeds use a board of a family, and every third seed a store without inserts.
func TestModel(t *testing.T) {
	testlevel.Landing(t, "a model")
	runs, rounds := cmp.Or(*seeds, 3), 16
	if *seeds == 0 && !testlevel.IsLong() {
		runs, rounds = 1, 7
	}
	for seed := range runs {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			rules := leaderboard.Rules{
				Scoring: leaderboard.Scoring((seed + 2) % 3), LowerWins: seed%2 == 1, Reset: "*/5 * * * *", Keep: time.Hour,
				SeasonEnded: reward, Reward: rewardInSeasonWallet, Winners: modelWinners,
			}
			db := newStore()
			runOn(t, db, 3, rules, func(t *testing.T, w *world) {
				if seed%2 == 1 {
					w.board, w.boards = level(1), nil
					w.RestartAll()
				}
				r := &trial{world: w, rng: rand.New(rand.NewPCG(seed, 0)), rules: rules, seasons: map[int64]*model{1: {}}, current: 1}
				r.winners = make(map[int64][]int64)
				for round := range rounds {
					r.play(round)
				}
				r.checkPayments()
				r.deleteBoard()
			})
		})
	}
}

func (r *trial) play(round int) {
	for range 300 {
		r.submit()
	}
	r.disturb()
	r.check()
	switch left := time.Until(r.world.seasons()[0].End); {
	case round == 12 || left < time.Minute:
		r.endSeason(func() { time.Sleep(left) })
	case round%5 == 4:
		r.endSeason(r.requestEnd)
	}
}

const modelWinners = 40

// rewardInSeasonWallet records each rank with its score in wallet 100 + season.
func rewardInSeasonWallet(from troupe.Caller, s leaderboard.Season, winner leaderboard.Entry) troupe.Step {
	return troupe.StepOf(troupe.HandleOf(from, walletOf(100+int(s.Number))), rewardMethod, rewardArgs{rankAndScore(winner)})
}

func rankAndScore(e leaderboard.Entry) int64 { return e.Rank*1_000_000 + e.Score }

func (r *trial) requestEnd() {
	must(r.world, func(ctx context.Context, from troupe.Caller) (any, error) {
		return nil, r.board.EndSeason(ctx, from, r.current)
	})
}

// endSeason crashes during the payment.
func (r *trial) endSeason(end func()) {
	for _, winner := range r.seasons[r.current].ranked(r.rules)[:modelWinners] {
		r.winners[r.current] = append(r.winners[r.current], rankAndScore(winner))
	}
	r.store.commitTime.Store(int64(500 * time.Millisecond))
	end()
	time.Sleep(time.Duration(r.rng.Int64N(int64(4 * time.Second))))
	r.crash(time.Second)
	r.store.commitTime.Store(0)
	r.current++
	r.seasons[r.current] = new(model)
	for start := time.Now(); len(r.paid()) < len(r.winners); time.Sleep(time.Second) { // an erasure would skip a winner
		require.Less(r.t, time.Since(start), 3*time.Minute, "the payment")
	}
	if left := time.Until(r.world.seasons()[0].End); left < time.Minute { // too little for a round
		for range 100 {
			r.submit()
		}
		r.endSeason(func() { time.Sleep(left) })
	}
}

// deleteBoard crashes during the deletion.
func (r *trial) deleteBoard() {
	r.store.commitTime.Store(int64(20 * time.Millisecond))
	var work sync.WaitGroup
	work.Go(func() {
		must(r.world, func(ctx context.Context, from troupe.Caller) (any, error) { return nil, r.board.Delete(ctx, from) })
	})
	time.Sleep(time.Duration(r.rng.IntN(200)) * time.Millisecond)
	r.crash(time.Second)
	work.Wait()
	require.Zero(r.t, r.store.rows("_page", "_player", "_receipts"))
	require.Empty(r.t, r.all(0))
}

func (r *trial) setLabel() {
	player, label, season := r.anyPlayer(), fmt.Sprint("label", r.rng.IntN(3)), 1+r.rng.Int64N(r.current)
	found := must(r.world, func(ctx context.Context, from troupe.Caller) (bool, error) {
		return r.board.Season(season).SetLabel(ctx, from, player, label)
	})
	assert.Equal(r.t, r.seasons[season].setLabel(player, label), found)
}

// renameAndExport changes the label of a frequent player in all seasons.
func (r *trial) renameAndExport() {
	renamed, label := player(1+2*r.rng.IntN(4)), fmt.Sprint("name", len(r.sent))
	exported := must(r.world, func(ctx context.Context, from troupe.Caller) ([]leaderboard.Ranking, error) {
		if err := leaderboard.SetLabel(ctx, from, renamed, label); err != nil {
			return nil, err
		}
		return leaderboard.Export(ctx, from, renamed)
	})
	want, got := map[int64]leaderboard.Entry{}, map[int64]leaderboard.Entry{}
	for number, m := range r.seasons {
		m.setLabel(renamed, label)
		for _, e := range m.ranked(r.rules) {
			if e.Player == renamed {
				want[number] = e
			}
		}
	}
	for _, ranking := range exported {
		got[ranking.Season.Number] = ranking.Own
	}
	assert.Equal(r.t, want, got)
}

func (r *trial) anyPlayer() troupe.Ref {
	id := r.rng.IntN(4000)
	if r.rng.IntN(4) == 0 {
		id %= 8 // frequent players have records in many pages
	}
	if id%2 == 0 {
		return troupe.Name("player", fmt.Sprintf("<%d>", id))
	}
	return player(id)
}

func (r *trial) submit() {
	if len(r.sent) > 0 && r.rng.IntN(10) == 0 {
		r.world.submit(r.sent[r.rng.IntN(len(r.sent))]) // a repetition, also from an earlier season
		return
	}
	score := leaderboard.Score{
		Player: r.anyPlayer(), ID: fmt.Sprint(len(r.sent)), Value: r.rng.Int64N(20) - 5, Label: []string{"", "a", "李"}[r.rng.IntN(3)],
	}
	r.world.submit(score)
	r.sent = append(r.sent, score)
	r.seasons[r.current].submit(r.rules, score)
}

// disturb injects a fault at a random moment of an erasure and of some submissions.
func (r *trial) disturb() {
	erased := troupe.Name("player", fmt.Sprintf("<%d>", 2*r.rng.IntN(4)))
	fault, after := r.rng.IntN(6), time.Duration(r.rng.IntN(100))*time.Millisecond
	r.store.commitTime.Store(int64(5 * time.Millisecond))
	var work sync.WaitGroup
	work.Go(func() {
		must(r.world, func(ctx context.Context, from troupe.Caller) (any, error) {
			return nil, leaderboard.Erase(ctx, from, erased)
		})
		assert.False(r.t, r.store.has(r.t, erased.Name), "records of %v", erased)
		for _, m := range r.seasons {
			m.remove(erased)
		}
		for range 20 {
			r.submit()
			r.setLabel()
		}
		r.renameAndExport()
	})
	time.Sleep(after)
	switch host := r.host(); fault {
	case 0, 1:
		r.crash(time.Duration(fault) * 5 * time.Second)
	case 2:
		r.Stop(host) // the board moves
		r.Restart(host)
	case 3:
		r.Isolate(host)
		time.Sleep(6 * time.Second)
		r.Heal()
	case 4:
		r.store.refuse.Store(8) // for longer than a call waits
	case 5:
		r.store.loseResponse.Store(1)
		r.injectPanic()
	}
	work.Wait()
	r.store.commitTime.Store(0)
}

func (r *trial) checkPayments() {
	paid := r.paid()
	require.Len(r.t, paid, len(r.winners))
	for i, season := range paid {
		require.EqualValues(r.t, i+1, season, "paid seasons: %v", paid)
		require.ElementsMatch(r.t, r.winners[season], r.rewardsOf(100+int(season)), "season %d", season)
	}
}

func (r *trial) check() {
	entries := 0
	defer func() { assert.Equal(r.t, entries, r.store.rows("_player"), "rows of the index") }()
	for number, m := range r.seasons {
		want := m.ranked(r.rules)
		entries += len(want)
		require.Equal(r.t, want, r.all(number), "season %d", number)
		if len(want) == 0 {
			continue
		}
		i, j := r.rng.IntN(len(want)), len(want)-1
		around := must(r.world, func(ctx context.Context, from troupe.Caller) (leaderboard.Ranking, error) {
			return r.board.Season(number).Rank(ctx, from, want[i].Player, 3)
		})
		require.Equal(r.t, want[i], around.Own)
		require.Equal(r.t, want[max(0, i-3):min(len(want), i+4)], around.Entries)
		friends := must(r.world, func(ctx context.Context, from troupe.Caller) (leaderboard.Ranking, error) {
			return r.board.Season(number).Ranks(ctx, from, []troupe.Ref{want[j].Player, player(-1), want[i].Player, want[j].Player})
		})
		require.Equal(r.t, slices.Compact([]leaderboard.Entry{want[i], want[j]}), friends.Entries)
	}
}
