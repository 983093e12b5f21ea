// SPDX-License-Identifier: MIT

package leaderboard

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// keeper is the actor of one board.
type keeper struct {
	troupe.Actor
	db *orm.DB
	// rules is nil for a stored board that is not in this node's Config. Its entries can only be read and removed.
	rules *definition

	head    orm.Doc[head]
	archive orm.Doc[archive]
	page    scratch[page]

	current  *table
	changed  []uint32 // the slots of the records in head.Changes
	receipts receipts
	past     map[int64]*pastTable // by season
	// removed has the recent removals from past seasons, which gain no entries, with the time of their last request.
	// An erasure that is repeated after a timeout therefore skips the loads that it has finished.
	removed map[removal]time.Time

	paying   bool      // Rules.SeasonEnded is running
	payAgain time.Time // after a failure
}

type removal struct {
	season int64
	player playerKey
}

// OnActivate implements troupe.Activator.
func (k *keeper) OnActivate(ctx context.Context) error {
	v, err := serviceOf(k)
	if err != nil {
		return err
	}
	board := Board(k.Key())
	k.db, k.rules = v.db, v.boards[board]
	k.past, k.removed = make(map[int64]*pastTable), make(map[removal]time.Time)
	if err := k.head.Load(ctx, k); err != nil {
		return err
	}
	if k.rules == nil && !k.head.Exists() {
		return unknownBoard(board)
	}
	if err := k.archive.Load(ctx, k); err != nil {
		return err
	}
	h := &k.head.Data
	if k.rules != nil {
		h.applyRules(board, k.rules, time.Now().UTC())
	}
	h.Sequence++
	if err := k.head.Save(ctx); err != nil { // LB1
		return err
	}
	if err := k.receipts.load(ctx, k.db, h); err != nil {
		return err
	}
	k.current, k.changed, err = loadTable(ctx, k.db, h.Season, h.LowerWins, h.Changes)
	return err
}

// submit records a score unless it has its receipt. With args.Save, it returns when the score is durable.
func (k *keeper) submit(ctx context.Context, args submitArgs) (Entry, error) {
	if k.rules == nil {
		return Entry{}, unknownBoard(k.head.Data.Season.Board)
	}
	score := &args.Score
	if err := score.check(); err != nil {
		return Entry{}, err
	}
	player := keyOf(score.Player)
	receipt := receiptOf(player, score.ID)
	if !k.receipts.has(receipt) {
		if err := k.makeRoom(ctx); err != nil {
			return Entry{}, err
		}
		if err := k.record(player, score); err != nil {
			return Entry{}, err
		}
		k.receipts.add(&k.head.Data, receipt)
	}
	if !args.Save {
		return Entry{}, nil
	}
	if k.receipts.unsaved[receipt] {
		if err := k.head.Save(ctx); err != nil {
			return Entry{}, err
		}
		clear(k.receipts.unsaved)
	}
	return k.current.entryOf(score.Player), nil
}

// record applies a score to the table and to the head.
func (k *keeper) record(player playerKey, score *Score) error {
	h := &k.head.Data
	h.Sequence++
	next := row{player: player, label: strings.Clone(score.Label), score: score.Value, order: h.Sequence}
	slot, found := k.current.find(player)
	if found {
		old := k.current.row(slot)
		value, err := k.rules.combine(old.score, score.Value)
		if err != nil {
			return err
		}
		next.score, next.label = value, cmp.Or(next.label, old.label)
		if next.score == old.score {
			next.order = old.order
		}
		if next == *old {
			return nil
		}
		k.current.replace(slot, next)
	} else {
		slot = k.current.insert(next)
	}
	h.Changes = appendRecord(h.Changes, slot, &next)
	k.changed = append(k.changed, slot)
	return nil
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

func (k *keeper) readPage(_ context.Context, args pageArgs) (Ranking, error) {
	if args.First < 1 {
		return Ranking{}, fmt.Errorf("%w: the first rank is %d; ranks begin at 1", ErrInvalid, args.First)
	}
	if err := checkRange("the number of entries", args.Count, maxEntries); err != nil {
		return Ranking{}, err
	}
	t, err := k.tableOf(args.Season)
	if err != nil {
		return Ranking{}, err
	}
	return t.ranking(t.entries(args.First, args.Count)), nil
}

func (k *keeper) readRank(_ context.Context, args rankArgs) (Ranking, error) {
	if err := checkRange("the number of neighbors", args.Neighbors, (maxEntries-1)/2); err != nil {
		return Ranking{}, err
	}
	t, err := k.tableOf(args.Season)
	if err != nil {
		return Ranking{}, err
	}
	r := t.ranking(nil)
	r.Own = t.entryOf(args.Player)
	if r.Own.Rank != 0 {
		above := min(int64(args.Neighbors), r.Own.Rank-1)
		r.Entries = t.entries(r.Own.Rank-above, int(above)+1+args.Neighbors)
	}
	return r, nil
}

func (k *keeper) readRanks(_ context.Context, args ranksArgs) (Ranking, error) {
	t, err := k.tableOf(args.Season)
	if err != nil {
		return Ranking{}, err
	}
	var entries []Entry
	for _, player := range args.Players {
		if e := t.entryOf(player); e.Rank != 0 {
			entries = append(entries, e)
		}
	}
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Compare(a.Rank, b.Rank) })
	return t.ranking(slices.Compact(entries)), nil
}

func (k *keeper) deleteEntry(ctx context.Context, args deleteArgs) (removeReply, error) {
	key := removal{args.Season, keyOf(args.Player)}
	if _, done := k.removed[key]; done {
		k.removed[key] = time.Now()
		return removeReply{}, nil
	}
	t, err := k.tableOf(args.Season)
	if err != nil {
		return removeReply{}, err
	}
	slot, found := t.find(key.player)
	if found {
		err = k.scrub(ctx, t, slot)
	} else {
		err = k.head.Save(ctx) // the last save of an earlier attempt may have failed
	}
	if err == nil && t != k.current {
		k.removed[key] = time.Now()
	}
	return removeReply{Removed: found}, err
}
