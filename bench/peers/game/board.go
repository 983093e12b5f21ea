// SPDX-License-Identifier: MIT

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	// othersPerPlayer sets the size of the leaderboard.
	othersPerPlayer = 100
	topSize         = 100
	neighbors       = 5
)

// A board is the model of the leaderboard. The scores of the guests are odd and spread evenly,
// and those of the others are even.
type board struct {
	players []rankedPlayer
	scores  []int64 // by player
	ranking []int64 // all scores after each player's first submission, the best first
}

// openBoard fills the leaderboard, and lets each player submit one score.
func openBoard(ctx context.Context, w *world, players int) (*board, error) {
	others := players * othersPerPlayer
	if err := w.server.(boardFiller).fillBoard(ctx, w, others); err != nil {
		return nil, err
	}
	guests, err := w.connectGuests(ctx, players)
	if err != nil {
		return nil, err
	}
	b := new(board)
	for i, g := range guests {
		b.players = append(b.players, g.player.(rankedPlayer))
		b.scores = append(b.scores, int64((2*i+1)*othersPerPlayer+1))
	}
	if err := forEach(ctx, players, signInsAtOnce, b.submit); err != nil {
		return nil, err
	}
	b.ranking = slices.Clone(b.scores)
	for i := range int64(others) {
		b.ranking = append(b.ranking, 2*(i+1))
	}
	slices.SortFunc(b.ranking, bestFirst)
	// Nakama loads its ranks in the background after a start.
	return b, w.processes.Await(ctx, serverLog, callTimeout, func() error { return b.checkRank(ctx, 0) })
}

func bestFirst(a, b int64) int { return cmp.Compare(b, a) }

// submit improves the player's score.
func (b *board) submit(ctx context.Context, i int) error {
	b.scores[i] += 2
	best, err := b.players[i].submit(ctx, b.scores[i])
	if err != nil {
		return err
	}
	return expect("best score", best, b.scores[i])
}

func (b *board) checkTop(ctx context.Context, i int) error {
	top, err := b.players[i].top(ctx)
	if err != nil {
		return err
	}
	return expectScores(top, b.ranking[:topSize])
}

func (b *board) checkRank(ctx context.Context, i int) error {
	got, err := b.players[i].rank(ctx)
	if err != nil {
		return err
	}
	place, _ := slices.BinarySearchFunc(b.ranking, b.scores[i], bestFirst)
	return errors.Join(expect("rank", got.Rank, int64(place+1)), expectScores(got.Near, b.ranking[place-neighbors:place+neighbors+1]))
}

func expectScores(got []entry, want []int64) error {
	matches := func(e entry, score int64) bool { return e.Score == score && e.Player != "" }
	if !slices.EqualFunc(got, want, matches) {
		return fmt.Errorf("entries: got %.200s, want the scores %.100s", fmt.Sprint(got), fmt.Sprint(want))
	}
	return nil
}

// onBoard returns the scenario that measures one method of a board, at a total rate per second.
func onBoard(rate float64, d time.Duration, call func(b *board, ctx context.Context, i int) error) scenario {
	return func(ctx context.Context, w *world, players int) error {
		b, err := openBoard(ctx, w, players)
		if err != nil {
			return err
		}
		return w.measureCallsFor(ctx, players, rate, d, func(ctx context.Context, i int) error { return call(b, ctx, i) })
	}
}
