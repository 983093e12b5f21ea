// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/troupe-go/troupe"
)

// maxUnsent is the number of scores that may wait for the next commit. Further scores hold the board's turn.
const maxUnsent = 2048

// submit records a score unless it has its receipt. With args.Save, it returns when the score is durable.
func (k *keeper) submit(ctx context.Context, args submitArgs) (reply submitReply, err error) {
	if k.rules == nil {
		return reply, unknownBoard(k.board)
	}
	score := &args.Score
	if err := score.check(); err != nil {
		return reply, err
	}
	if err := k.create(ctx); err != nil {
		return reply, err
	}
	if len(k.receipts.tail) >= maxUnsent*receiptBytes {
		if err := k.flush(ctx); err != nil {
			return reply, err
		}
	}
	k.noteUse(forGame)
	player, receipt := currentKey(k.db, score.Player), receiptOf(keyOf(score.Player), score.ID)
	var own Entry
	switch {
	case k.receipts.current.has(receipt):
		own = k.current.entryOf(player)
	case k.receipts.earlier.has(receipt):
		own, err = k.previousEntry(score.Player)
	default:
		own, err = k.record(player, score, receipt)
	}
	if err != nil {
		return reply, err
	}
	reply = submitReply{Rank: own.Rank, Player: own.Player, Score: own.Score, Label: own.Label}
	reply.Ticket, err = k.confirm(ctx, args.Save)
	return reply, err
}

// previousEntry returns a player's entry in the season before the current one.
func (k *keeper) previousEntry(player troupe.Ref) (Entry, error) {
	t, err := k.tableOf(k.current.season.Number-1, forVisit)
	if errors.Is(err, ErrNotFound) {
		return Entry{Player: player}, nil
	}
	if err != nil {
		return Entry{}, err
	}
	return t.entryOf(currentKey(k.db, player)), nil
}

// record applies a new score to the current season.
func (k *keeper) record(player playerKey, score *Score, receipt uint64) (Entry, error) {
	t := k.current
	k.sequence++
	next := row{player: player, label: strings.Clone(cleanLabel(score.Label)), score: score.Value, order: k.sequence}
	slot, found := t.find(player)
	if found {
		old := t.row(slot)
		value, err := k.rules.combine(old.score, score.Value)
		if err != nil {
			return Entry{}, err
		}
		next.score, next.label = value, cmp.Or(next.label, old.label)
		if next.score == old.score {
			next.order = old.order
		}
		t.update(slot, next)
	} else {
		slot = t.add(next)
	}
	k.receipts.add(receipt)
	k.head.Data.Deleted = false
	k.changed = true
	k.stats.scores.Add(1)
	return t.entry(slot, t.rankOf(slot)), nil
}

// combine returns the score of an entry after a submission.
func (r *Rules) combine(old, submitted int64) (int64, error) {
	switch {
	case r.Scoring == Latest:
		return submitted, nil
	case r.Scoring == Best && r.LowerWins:
		return min(old, submitted), nil
	case r.Scoring == Best:
		return max(old, submitted), nil
	}
	sum := old + submitted
	if (sum < old) != (submitted < 0) {
		return 0, fmt.Errorf("%w: the sum of %d and %d overflows", ErrInvalid, old, submitted)
	}
	return sum, nil
}
