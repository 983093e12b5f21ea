// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// keeper is the actor of one board.
type keeper struct {
	troupe.Actor
	*service
	board Board
	// rules is nil for a board that is not in this node's Config. It gains no scores and no seasons.
	rules *definition

	// head and archive are not loaded while a board of a family has never had a score.
	head     orm.Doc[head]
	archive  orm.Doc[archive]
	current  *storedTable // nil unless the board exists
	past     map[int64]*pastTable
	receipts receipts

	sequence uint64 // head.Sequence of the next commit
	sent     uint64 // the number of the last commit
	changed  bool   // since that commit
	progress *progress
	waiter   troupe.Ref

	paying, purging bool // a background task is running
	// paysWithdrawn: the running payment has read its winners before an entry was withdrawn.
	paysWithdrawn bool
	purged        []private.RowWrite // for the next commit
	backfilled    uint32             // the next slot of the season before head.IndexedFrom
	pausedUntil   time.Time          // of background tasks, after a failed read, or while a node stops

	used  time.Time // of the game's last request
	timer troupe.Timer
}

// OnActivate implements troupe.Activator.
func (k *keeper) OnActivate(ctx context.Context) (err error) {
	k.service, err = serviceOf(k)
	if err != nil {
		return err
	}
	k.board = Board(k.Key())
	k.rules, k.past, k.progress = k.rulesOf(k.board), make(map[int64]*pastTable), new(progress)
	k.Attach(k.progress)
	k.tidyAfter(tidyEvery)
	if k.isDeclared() {
		return k.create(ctx)
	}
	stored, err := k.db.Read(ctx, k.Ref(), new(head)) // unlike a load, it leaves no row
	if err != nil || !stored {
		return err
	}
	return k.load(ctx)
}

func (k *keeper) isDeclared() bool { return k.rules != nil && k.rules.declared }

func (k *keeper) exists() bool { return k.current != nil }

// create loads the board, or begins its first season.
func (k *keeper) create(ctx context.Context) error {
	if k.exists() {
		return nil
	}
	if err := k.load(ctx); err != nil || k.exists() {
		return err
	}
	h := &k.head.Data
	*h = head{Season: k.firstSeason(), Reset: k.rules.Reset, IndexedFrom: 1}
	return k.restore(ctx, false)
}

func (k *keeper) firstSeason() Season {
	now := k.clock.Now()
	return Season{Board: k.board, Number: 1, Start: now, End: k.rules.endAfter(now)}
}

// load reads the board, if it is stored. It can be repeated after an error.
func (k *keeper) load(ctx context.Context) error {
	if err := k.head.Load(ctx, k); err != nil && !errors.Is(err, orm.ErrLoaded) {
		return err
	}
	if err := k.archive.Load(ctx, k); err != nil && !errors.Is(err, orm.ErrLoaded) { // awaits the head's fence (LB1)
		return err
	}
	if !k.head.Exists() {
		return nil
	}
	return k.restore(ctx, true)
}

// restore builds the board in memory from its head.
func (k *keeper) restore(ctx context.Context, stored bool) (err error) {
	h := &k.head.Data
	k.upgradeHead()
	k.applyRules()
	if !k.archive.Exists() {
		k.archive.MarkDirty()
	}
	k.receipts, err = loadReceipts(ctx, k.db, h, stored && !h.NoBatches)
	if err != nil {
		return err
	}
	k.current, err = loadTable(ctx, k.db, h.Season, h.LowerWins, stored && !h.NoPages, h.Changes)
	if err != nil {
		return err
	}
	k.sequence, k.changed = h.Sequence, k.head.Dirty()
	if k.current.byRank.size >= largeBoard {
		k.noteUse(forGame) // a second load would cost more than the memory
	}
	k.resume()
	return nil
}

// partialKeys exceeds the number of keys that one commit takes from head.Sequence, with its scores.
const partialKeys = 1 << 20

// upgradeHead starts the index of a board of version 1, or of one that is Unindexed.
func (k *keeper) upgradeHead() {
	h := &k.head.Data
	if isVersion1 := h.IndexedFrom == 0; isVersion1 || h.Unindexed {
		h.IndexedFrom, h.Due, h.Planned = h.Season.Number+1, 0, momentOf(k.clock.Due())
	}
	if h.Unindexed { // a crash may have saved rows without the head, and new keys must differ from theirs
		h.Sequence += partialKeys
	}
	h.Unindexed, h.Cursor = false, 0
}

// prepare precedes each request, which therefore never sees a current season that is over.
func (k *keeper) prepare(ctx context.Context) error {
	switch {
	case !k.exists() && k.rules == nil:
		return unknownBoard(k.board)
	case !k.exists():
		return nil
	}
	now := k.clock.Due()
	if k.head.Data.Planned > momentOf(now.Add(clockTolerance)) {
		k.correctTimes()
		k.current.season = k.head.Data.Season
		k.advance(ctx)
	}
	if k.rules == nil || !k.head.Data.Season.isOver(now) {
		return nil
	}
	return k.reset(ctx)
}

// wake is the scheduler's request. With args.Await, it returns errLoading until the board has nothing to do.
func (k *keeper) wake(ctx context.Context, args wakeArgs) (none struct{}, err error) {
	if k.isAbandoned() {
		if _, err := k.deleteBoard(ctx, none); err != nil {
			return none, err
		}
	}
	k.advance(ctx)
	if args.Await && k.isBusy() {
		return none, errLoading
	}
	return none, nil
}

func (k *keeper) isBusy() bool {
	for _, p := range k.past {
		if errors.Is(p.err, errLoading) {
			return true
		}
	}
	unsaved := k.changed || k.isSaving()
	return unsaved || k.paying || k.purging
}
