// SPDX-License-Identifier: MIT

// The removal of unused rows (O9). A load creates a row for its fence, and a client can name any number of actors
// that do not exist. An owner that ends without a document therefore removes its rows again.
//
// A row is unused if it has never held a document or a history entry. Only the row can tell that to a later owner:
//
//   - Without data, it has Schema 0. The deletion of a document stores the version of its type.
//   - As a tombstone, its data ends with unusedMark.
//
// Rows of earlier releases have neither form, so they stay.

package orm

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// unusedMark is white space, which the decoder ignores after a document.
	unusedMark = '\n'
	// removalTimeout limits each of the removalAttempts for up to purgePage rows.
	removalTimeout  = 5 * time.Second
	removalAttempts = 3
)

// isUnused reports whether a row that was just read is unused. tombstone describes its data.
func isUnused(row *Row, tombstone bool) bool {
	if row.Data == nil {
		return row.Schema == 0
	}
	return tombstone && row.Data[len(row.Data)-1] == unusedMark
}

// staysUnused reports whether the row is unused after a write of the present state. data is its encoding, or nil.
func (b *binding) staysUnused(data []byte) bool {
	hasHistory := b.history != nil && b.history.count > 0
	if !b.unused || hasHistory {
		return false
	}
	hasNoData := data == nil
	return hasNoData || b.typ.isTombstone(b.content())
}

// markIfUnused keeps an unused row recognizable after the write w.
func (b *binding) markIfUnused(w *Write) {
	switch {
	case !b.staysUnused(w.Data):
	case w.Data == nil:
		w.Schema = 0
	default:
		w.Data = append(w.Data, unusedMark)
	}
}

// isInUse reports whether the row keeps all rows of its owner from being removed.
func (b *binding) isInUse() bool { return !b.unused || b.exists }

// mayBeUnknown reports whether owner has loaded only rows that it would remove. It runs on the owner's turn.
func (db *DB) mayBeUnknown(owner Owner) bool {
	key, err := db.keyOf(owner.Ref())
	if err != nil {
		return false
	}
	db.mu.Lock()
	u := db.units[key]
	db.mu.Unlock()
	return u == nil || !u.belongsTo(owner) || !slices.ContainsFunc(u.docs, (*binding).isInUse)
}

// removeUnusedRows starts the removal for an owner that writes nothing more. An owner with a document keeps
// all of its rows, or else each of its activations would have to create the empty ones again.
func (u *unit) removeUnusedRows() {
	if len(u.docs) > 0 && !slices.ContainsFunc(u.docs, (*binding).isInUse) {
		u.db.removals.add(u.db, u.docs)
	}
}

// removals collects unused rows while one goroutine removes the earlier ones. It is safe for concurrent use.
type removals struct {
	mu sync.Mutex
	// waiting has not started. running is nil while there is no goroutine.
	waiting, running *removal
}

// A removal is a batch of unused rows.
type removal struct {
	rows   map[*Table][]Row
	fences []*install // that may still create some of the rows
	done   chan struct{}
}

// add does nothing if db is closed.
func (r *removals) add(db *DB, docs []*binding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.waiting == nil {
		hasGoroutine := r.running != nil || db.goUnlessClosed(db.runRemovals)
		if !hasGoroutine {
			return
		}
		r.waiting = &removal{rows: make(map[*Table][]Row), done: make(chan struct{})}
	}
	batch := r.waiting
	for _, b := range docs {
		batch.rows[b.typ.table] = append(batch.rows[b.typ.table], Row{Key: b.key, Token: b.rowToken})
		if b.install != nil && !b.install.idle {
			batch.fences = append(batch.fences, b.install)
		}
	}
}

// next starts the waiting batch. It returns nil if there is none, and the goroutine must end.
func (r *removals) next() *removal {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running, r.waiting = r.waiting, nil
	return r.running
}

// await waits for the rows that were added so far.
func (r *removals) await(ctx context.Context) {
	r.mu.Lock()
	batches := []*removal{r.running, r.waiting}
	r.mu.Unlock()
	for _, batch := range batches {
		if batch != nil {
			await(ctx, batch.done)
		}
	}
}

func (db *DB) runRemovals() {
	for batch := db.removals.next(); batch != nil; batch = db.removals.next() {
		db.awaitCreation(batch.fences)
		for table, rows := range batch.rows {
			if err := db.removeRows(table, rows); err != nil && db.ctx.Err() == nil {
				db.repeats.Warn(db.log, "orm: failed to remove the empty rows of actors that were never stored",
					"type", table.Name, "rows", len(rows), "err", err)
			}
		}
		close(batch.done)
	}
}

func (db *DB) awaitCreation(fences []*install) {
	ctx, cancel := context.WithTimeout(db.ctx, removalTimeout)
	defer cancel()
	for _, in := range fences {
		_ = db.fences.await(ctx, in) // a row without this fence is not removed
	}
}

// removeRows gives up all further rows after a failure, so that the waiting rows cannot accumulate.
func (db *DB) removeRows(table *Table, rows []Row) error {
	for page := range slices.Chunk(rows, purgePage) {
		for attempt := 1; ; attempt++ {
			ctx, cancel := context.WithTimeout(db.ctx, removalTimeout)
			err := db.store.Purge(ctx, table, page)
			cancel()
			if err == nil {
				break
			}
			if permanent(err) || attempt == removalAttempts || !sleep.Unless(db.quit, db.cfg.RetryMax) {
				return err
			}
		}
	}
	return nil
}
