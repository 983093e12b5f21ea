// SPDX-License-Identifier: MIT

// The payment of a season. Each transaction has a step of the board, which records the progress and refuses a repetition.

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	payTimeout = time.Minute
	payRetry   = time.Minute
	// maxFailed is the number of failed winners at which the later winners of a season wait.
	maxFailed = 1000
	// maxWithdrawn bounds the withdrawn entries of all seasons, which share one document.
	maxWithdrawn = 2000
)

func (s *pastSeason) awaitsRewards() bool { return s.NextRank > 0 || len(s.Failed) > 0 }

// debts returns what a season must still pay. Without rules, the board assumes that they return.
func (k *keeper) debts(s *pastSeason) (rewards, seasonEnded bool) {
	if s.Expired {
		return false, false
	}
	if k.rules == nil {
		return s.awaitsRewards(), !s.Paid
	}
	return s.awaitsRewards() && k.rules.Reward != nil, !s.Paid && k.rules.SeasonEnded != nil
}

func (k *keeper) owes(s *pastSeason) bool {
	rewards, seasonEnded := k.debts(s)
	return rewards || seasonEnded
}

// payable yields the seasons that can be paid from their RetryAt on, and whether it is their turn for SeasonEnded.
func (k *keeper) payable() iter.Seq2[*pastSeason, bool] {
	return func(yield func(*pastSeason, bool) bool) {
		first := true
		for i := range k.archive.Data.Seasons {
			s := &k.archive.Data.Seasons[i]
			rewards, seasonEnded := k.debts(s)
			hasTurn := seasonEnded && first
			first = first && !seasonEnded
			if (rewards || hasTurn) && !yield(s, hasTurn) {
				return
			}
		}
	}
}

// startPayment starts the next part of the oldest payment. The end of its season is durable, because no commit is in flight.
func (k *keeper) startPayment() {
	if k.rules == nil || k.paying || k.isPaused() {
		return
	}
	for s, hasTurn := range k.payable() {
		if s.RetryAt.after(k.clock.Due()) > 0 {
			continue
		}
		if p := k.nextPayment(s, hasTurn); p != nil {
			k.run(p)
		}
		return
	}
}

// nextPayment returns nil while the season is not in memory.
func (k *keeper) nextPayment(s *pastSeason, seasonEnded bool) *payment {
	p := &payment{service: k.service, rules: k.rules, season: s.Season, withdrawn: make(map[playerKey]bool), version: len(s.Withdrawn)}
	for _, e := range s.Withdrawn {
		p.withdrawn[currentKey(k.db, e.Player)] = true
	}
	p.seasonEnded = seasonEnded
	if rewards, _ := k.debts(s); !rewards {
		return p
	}
	t := k.backgroundTable(s.Season.Number)
	if t == nil {
		return nil
	}
	defer k.restoreWithdrawn(t.table)()
	if s.NextRank > 0 && len(s.Failed) < maxFailed {
		p.winners, p.seasonEnded = t.fixedEntries(s.NextRank, min(runWinners, s.LastRank-s.NextRank+1)), false
		return p
	}
	for _, rank := range s.Failed {
		p.failed = append(p.failed, t.fixedEntries(rank, 1)...)
	}
	return p
}

// fixedEntries returns exactly count entries. A rank that the season no longer has gets no player.
func (t *table) fixedEntries(first, count int64) []Entry {
	entries := t.entries(first, int(count))
	for int64(len(entries)) < count {
		entries = append(entries, Entry{Rank: first + int64(len(entries))})
	}
	return entries
}

func (k *keeper) run(p *payment) {
	err := troupe.Go(k, func(ctx context.Context) (nodeStops bool, err error) {
		err = p.run(ctx)
		return ctx.Err() != nil || errors.Is(err, troupe.ErrStopped), err
	}, func(nodeStops bool, err error) {
		k.paying, k.paysWithdrawn = false, false
		k.resume()
		s := k.archive.Data.find(p.season.Number)
		outdated := s == nil || !k.owes(s) || errors.Is(err, errPaid)
		if err == nil || outdated {
			return
		}
		if nodeStops { // a deploy is no failure; the next activation continues
			k.pausedUntil = time.Now().Add(readPause)
			return
		}
		s.RetryAt, k.changed = momentOf(k.clock.Due().Add(payRetry)), true
		k.head.Data.Planned = momentOf(k.clock.Due())
		k.stats.failures.Add(1)
		s.retryLast(p.failedAgain)
		k.logFailure(s, err)
	})
	k.paying = err == nil
}

// retryLast moves ranks to the end of the failed winners, so that the next payment begins with the others.
func (s *pastSeason) retryLast(ranks []int64) {
	for _, rank := range ranks {
		if i := slices.Index(s.Failed, rank); i >= 0 {
			s.Failed = append(slices.Delete(s.Failed, i, i+1), rank)
		}
	}
}

func (k *keeper) logFailure(s *pastSeason, err error) {
	log := k.Logger().With("board", k.board, "season", s.Season.Number, "err", err)
	rewards, _ := k.debts(s)
	switch {
	case !rewards:
		log.Error("leaderboard: SeasonEnded failed, will retry")
	case s.NextRank > 0 && len(s.Failed) >= maxFailed:
		log.Error("leaderboard: too many rewards failed, later winners wait", "waiting", s.LastRank-s.NextRank+1,
			"remedy", "correct Rules.Reward or its step; the payment then continues")
	default:
		log.Error("leaderboard: rewards failed, will retry")
	}
}

// unchanged returns the season of a step, or nil if an entry was withdrawn since the payment has read the winners.
func (k *keeper) unchanged(number int64, version int) *pastSeason {
	if s := k.archive.Data.find(number); s != nil && len(s.Withdrawn) == version {
		return s
	}
	return nil
}

// markPaid is the step that lets only one transaction commit the steps of SeasonEnded.
func (k *keeper) markPaid(args *paidArgs) error {
	s := k.unchanged(args.Season, args.Version)
	if s == nil || s.Paid {
		return errPaid
	}
	s.Paid = true
	return nil
}

// markRewarded is the step that lets only one transaction pay a rank.
func (k *keeper) markRewarded(args *rewardedArgs) error {
	s := k.unchanged(args.Season, args.Version)
	if s == nil {
		return errPaid
	}
	if i := slices.Index(s.Failed, args.First); i >= 0 && args.Count == 1 && !args.Failed {
		s.Failed = slices.Delete(s.Failed, i, i+1)
		return nil
	}
	if args.First != s.NextRank {
		return errPaid
	}
	if args.Failed {
		s.Failed = append(s.Failed, args.First)
	}
	s.NextRank += args.Count
	if s.NextRank > s.LastRank {
		s.NextRank, s.LastRank = 0, 0
	}
	return nil
}

// withdraw keeps the place of an entry that is about to be removed from a season that is not paid.
func (k *keeper) withdraw(t *table, slot uint32) error {
	s := k.archive.Data.find(t.season.Number)
	if s == nil || !k.owes(s) {
		return nil
	}
	r := t.row(slot)
	if slices.ContainsFunc(s.Withdrawn, func(e withdrawnEntry) bool { return e.Order == r.order }) {
		return nil // a crash has followed an earlier attempt
	}
	lastOwed := slices.Max(append([]int64{s.LastRank}, s.Failed...))
	if _, seasonEnded := k.debts(s); !seasonEnded && t.rankOf(slot) > lastOwed {
		return nil
	}
	total := 0
	for i := range k.archive.Data.Seasons {
		total += len(k.archive.Data.Seasons[i].Withdrawn)
	}
	if total >= maxWithdrawn {
		return fmt.Errorf("leaderboard: %d entries were removed from unpaid seasons of %s; more can follow when these are paid", total, k.board)
	}
	s.Withdrawn = append(s.Withdrawn, withdrawnEntry{r.player.ref(), r.score, r.order})
	k.paysWithdrawn = k.paying
	return nil
}

// checkPaymentStopped returns errLoading while a payment may still activate a withdrawn winner. Its transaction
// cannot commit, but the activation would create an erased player again.
func (k *keeper) checkPaymentStopped(context.Context, struct{}) (none struct{}, err error) {
	if k.paysWithdrawn {
		return none, errLoading
	}
	return none, nil
}

// restoreWithdrawn gives a table the ranks of its season's end, until the call of undo in the same turn.
func (k *keeper) restoreWithdrawn(t *table) (undo func()) {
	var slots []uint32
	if s := k.archive.Data.find(t.season.Number); s != nil {
		for _, e := range s.Withdrawn {
			player := currentKey(k.db, e.Player)
			if _, found := t.find(player); !found {
				slots = append(slots, t.insert(row{player: player, score: e.Score, order: e.Order}))
			}
		}
	}
	return func() {
		for _, slot := range slots {
			t.remove(slot)
		}
	}
}
