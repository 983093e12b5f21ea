// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/txn"
)

const (
	// transactionWinners and the board are the 16 actors that a transaction can have.
	transactionWinners = 15
	// runWinners keeps a payment short, because a board does not move while one runs.
	runWinners = 10 * transactionWinners
	// runTime is the time after which a payment begins no further transaction for winners.
	runTime = 30 * time.Second
	// attemptTimeout bounds the transaction of a reward, so that a blocked winner leaves time for the others.
	attemptTimeout = 10 * time.Second
	loggedRanks    = 20
)

// payment is a part of a season's rewards. It runs outside of the board's turn.
type payment struct {
	*service
	rules     *definition
	season    Season
	withdrawn map[playerKey]bool
	version   int // the length of pastSeason.Withdrawn

	winners     []Entry // consecutive ranks, for their first attempt
	failed      []Entry // for another attempt
	seasonEnded bool

	until       time.Time // the end of runTime
	failedAgain []int64   // the ranks of failed whose attempt has failed
}

// run returns errPaid if the board's record has changed meanwhile. It leaves the winners that do not fit into
// runTime to the next payment.
func (p *payment) run(ctx context.Context) error {
	p.until = time.Now().Add(runTime)
	for winners := range slices.Chunk(p.winners, transactionWinners) {
		if err := p.payOrSkip(ctx, winners); err != nil || p.isOver() {
			return err
		}
	}
	err := p.retryFailed(ctx)
	if !p.seasonEnded {
		return err
	}
	return errors.Join(err, p.endSeason(ctx))
}

func (p *payment) isOver() bool { return time.Now().After(p.until) }

// retryFailed returns the first error, and lists the ranks if several winners have failed again.
func (p *payment) retryFailed(ctx context.Context) error {
	var first error
	for _, winner := range p.failed {
		if err := p.pay(ctx, winner); err != nil {
			first = cmp.Or(first, fmt.Errorf("rank %d, %v: %w", winner.Rank, winner.Player, err))
			p.failedAgain = append(p.failedAgain, winner.Rank)
		}
		if p.isOver() {
			break
		}
	}
	if ranks := p.failedAgain; len(ranks) > 1 {
		return fmt.Errorf("%d winners are unpaid, beginning with the ranks %v; %w", len(ranks), ranks[:min(len(ranks), loggedRanks)], first)
	}
	return first
}

// payOrSkip pays winners together, or else one by one. It records those that fail for a later attempt.
func (p *payment) payOrSkip(ctx context.Context, winners []Entry) error {
	err := p.pay(ctx, winners...)
	switch {
	case err == nil || errors.Is(err, errPaid):
		return err
	case len(winners) == 1:
		ctx, cancel := context.WithTimeout(ctx, payTimeout)
		defer cancel()
		skip := rewardedArgs{Season: p.season.Number, Version: p.version, First: winners[0].Rank, Count: 1, Failed: true}
		return troupe.Atomically(ctx, p.node, troupe.StepOf(p.season.Board.handle(p.node), rewardedMethod, skip))
	}
	for i := range winners {
		if err := p.payOrSkip(ctx, winners[i:i+1]); err != nil || p.isOver() {
			return err
		}
	}
	return nil
}

// pay pays consecutive ranks in one transaction.
func (p *payment) pay(ctx context.Context, winners ...Entry) error {
	var steps []troupe.Step
	for _, winner := range winners {
		if winner.Player.IsZero() || p.withdrawn[keyOf(winner.Player)] {
			continue
		}
		step, err := p.rewardOf(winner)
		if err != nil {
			return err
		}
		if !p.actorOf(step).IsZero() {
			steps = append(steps, step)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	paid := rewardedArgs{Season: p.season.Number, Version: p.version, First: winners[0].Rank, Count: int64(len(winners))}
	err := troupe.Atomically(ctx, p.node, append(steps, troupe.StepOf(p.season.Board.handle(p.node), rewardedMethod, paid))...)
	if err == nil {
		p.stats.rewards.Add(int64(len(steps)))
	}
	return err
}

// rewardOf turns a panic of Rules.Reward into the failure of one winner.
func (p *payment) rewardOf(winner Entry) (step troupe.Step, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: Rules.Reward: %v\n%s", troupe.ErrPanic, cause, debug.Stack())
		}
	}()
	return p.rules.Reward(p.node, p.season, winner), nil
}

// endSeason runs Rules.SeasonEnded. A step for a removed player could create an erased actor again.
func (p *payment) endSeason(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, payTimeout)
	defer cancel()
	steps, err := p.rules.SeasonEnded(context.WithValue(ctx, paymentKey{}, p.season), p.node, p.season)
	if err != nil {
		return err
	}
	steps = slices.DeleteFunc(slices.Clone(steps), func(s troupe.Step) bool { return p.withdrawn[keyOf(p.actorOf(s))] })
	paid := troupe.StepOf(p.season.Board.handle(p.node), paidMethod, paidArgs{p.season.Number, p.version})
	return troupe.Atomically(ctx, p.node, append(steps, paid)...)
}

func (p *payment) actorOf(step troupe.Step) troupe.Ref {
	visitor, _ := troupe.Service[txn.Visitor[troupe.Ref, troupe.Step]](p.node) // every node has it
	return visitor.ActorOf(step)
}
