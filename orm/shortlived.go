// SPDX-License-Identifier: MIT

// The owner's part in the purge of rows (O8). purge.go has the purge itself.

package orm

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

// ShortLived declares that documents of the type are created and deleted all the time, as matches and
// rooms are. A deleted document normally keeps a small row. Package server removes the rows of this type
// that have no document, 24 to 48 hours after their last use. It never removes a document, and a key can be
// used again at any time.
//
// The purge reads all keys of the table once a day. The type must have no history.
func ShortLived() TypeOption { return func(t *Type) { t.shortLived = true } }

func (t *Type) checkShortLived() error {
	if t.shortLived && t.records != nil {
		return fmt.Errorf("%w: %s: ShortLived cannot be combined with fields that are tagged history, "+
			"because the row of a deleted document orders its history", ErrConfig, t.name)
	}
	return nil
}

// minRandomLoad is the smallest random load number. Counted numbers stay below it.
const minRandomLoad = 1 << 29

// loadNumber returns the number of the next load of a row. Standalone nodes share one fence, and a row
// that was removed (O8, O9) cannot keep their numbers apart. Their numbers are therefore random.
func (db *DB) loadNumber(fence Fence, key string) uint32 {
	if fence.Generation == 0 {
		return minRandomLoad + rand.Uint32N(minRandomLoad)
	}
	return db.loads.next(key)
}

// fenceEmptyRow completes a load that has read no document. It returns when the fence is in the database.
//
// A standalone node loads all its actors at once after a deploy, and each LoadFence would hold a connection
// for its own commit. The fences of existing rows therefore share the fencer's transactions.
func (db *DB) fenceEmptyRow(ctx context.Context, table *Table, key string, row Row, first Token) (Row, error) {
	isStandalone, exists := first.Generation == 0, row.Token != Token{}
	if !isStandalone || !exists || !CanLoad(row.Token, first.Fence()) {
		return db.store.LoadFence(ctx, table, key, first)
	}
	in := newInstall(table, key, row.Token, first)
	db.fences.push(in)
	err := db.fences.await(ctx, in)
	rowHasChanged, wasRejected := errors.Is(err, ErrFenced), errors.Is(err, errNotInstalled)
	if rowHasChanged || wasRejected { // LoadFence reads again, and waits for a locked row
		return db.store.LoadFence(ctx, table, key, first)
	}
	if err != nil {
		return Row{}, err
	}
	row.Token = in.Token
	return row, nil
}

// renewEvery is how often an owner changes the tokens of its rows without a document, to exclude their purge.
const renewEvery = purgeAfter / 3

// renewEmptyRows schedules renew for the owners of short-lived documents.
func (db *DB) renewEmptyRows() {
	var units []*unit
	db.mu.Lock()
	for _, u := range db.units {
		if u.hasShortLived.Load() && !u.ended.Load() {
			units = append(units, u)
		}
	}
	db.mu.Unlock()
	for _, u := range units {
		_ = u.turns.Do(u.renew) // an owner that has stopped needs no row
	}
}

// renew makes the next flush write a deletion for each short-lived document that does not exist.
func (u *unit) renew(context.Context) {
	for _, b := range u.docs {
		if u.db.shortLived[b.typ] && b.absent() && !b.visit.Provisional() {
			b.remove, b.stale = true, true
			u.list(time.Now())
		}
	}
}
