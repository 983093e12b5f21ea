// SPDX-License-Identifier: MIT

// Commits do not hold the board's turn. One is in flight, and the changes meanwhile share the next one.

package leaderboard

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

func (k *keeper) isSaving() bool { return !k.progress.reached(k.sent) }

// advance starts the work that is due, and the next commit. It runs after each change, commit and background task.
func (k *keeper) advance(ctx context.Context) {
	if k.isSaving() || !k.exists() {
		return
	}
	k.markExpired()
	if k.deleteDocuments(ctx) {
		return
	}
	k.startPurge()
	k.startPayment()
	k.backfill()
	if k.needsCommit() {
		k.commit(ctx, k.newWrites())
	}
}

// resume is advance for the continuation of troupe.Go, which has no context.
func (k *keeper) resume() {
	_ = k.Do(k.advance) // the scheduler wakes a board that has stopped meanwhile
}

func (k *keeper) needsCommit() bool {
	if k.changed || k.current.hasWork() || len(k.receipts.forgotten) > 0 {
		return true
	}
	for _, p := range k.past {
		if p.table != nil && p.table.hasWork() {
			return true
		}
	}
	h := &k.head.Data
	return h.Due != k.nextDue() || h.Expires != k.nextExpiry()
}

func (k *keeper) newWrites() *writes { return &writes{sequence: &k.sequence} }

// commit sends all changes, together with w. No commit may be in flight.
func (k *keeper) commit(ctx context.Context, w *writes) {
	k.sent++
	h := &k.head.Data
	h.Changes = k.collect(w, k.current, maxChangeBytes)
	for number, p := range k.past {
		if p.table != nil {
			k.collect(w, p.table, 0)
		}
		if k.archive.Data.find(number) == nil {
			delete(k.past, number)
		}
	}
	h.Receipts = k.receipts.collect(w, k.board, k.clock)
	k.warnOfShortMemory()
	h.NoPages, h.NoBatches = len(k.current.pages) == 0, len(k.receipts.batches)+len(k.receipts.forgotten) == 0
	rows := append(w.rows, k.purged...)
	k.purged, k.changed = nil, false
	k.sequence++ // LB1
	h.Sequence = k.sequence
	wakeIn := k.plan()

	number, progress, node := k.sent, k.progress, k.Node()
	k.stats.commits.Add(1)
	k.save(ctx, rows, func(err error) {
		if err != nil {
			progress.fail(err)
			return
		}
		progress.reach(number)
		_ = k.Do(func(ctx context.Context) { // fails only if the activation has ended
			if wakeIn < pollEvery {
				remindScheduler(node, wakeIn)
			}
			k.advance(ctx)
		})
	})
}

// save starts a commit. A failure ends the activation, so the deadline of the present request does not apply.
func (k *keeper) save(ctx context.Context, rows []private.RowWrite, done func(error)) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), loadTimeout)
	defer cancel()
	private.Of(k.db).SaveLater(ctx, k, rows, done)
}

func (k *keeper) collect(w *writes, t *storedTable, limit int) (changes []byte) {
	if t.tainted > 0 {
		t.scrubbed = k.sent
	}
	before := len(w.rows)
	changes = t.collect(w, k.db, limit)
	if len(w.rows) > before {
		t.written = k.sent
	}
	return changes
}

// plan sets the times at which the scheduler wakes the board. It returns the wait for the first one that has changed.
func (k *keeper) plan() time.Duration {
	h, wait := &k.head.Data, pollEvery
	if due := k.nextDue(); due != h.Due {
		h.Due, h.Planned = due, momentOf(k.clock.Due())
		wait = due.after(k.clock.Due())
	}
	if expires := k.nextExpiry(); expires != h.Expires {
		h.Expires = expires
		wait = min(wait, expires.after(k.clock.Confirmed()))
	}
	return wait
}

// pending returns the number of the commit that has all changes so far, and starts it if possible.
func (k *keeper) pending(ctx context.Context) uint64 {
	if !k.changed {
		return k.sent
	}
	number := k.sent + 1
	k.advance(ctx)
	return number
}

// flush holds the turn until all changes so far are durable.
func (k *keeper) flush(ctx context.Context) error {
	if err := k.awaitIdle(ctx); err != nil {
		return err
	}
	if k.changed {
		k.commit(ctx, k.newWrites())
	}
	return k.awaitIdle(ctx)
}

// awaitIdle holds the turn until no commit is in flight.
func (k *keeper) awaitIdle(ctx context.Context) error { return k.progress.await(ctx, k.sent) }

// confirm returns the ticket for all changes so far. With wait, it holds the turn until they are durable.
func (k *keeper) confirm(ctx context.Context, wait bool) (ticket, error) {
	if wait {
		return ticket{}, k.flush(ctx)
	}
	number := k.pending(ctx)
	if k.progress.reached(number) {
		return ticket{Durable: true}, nil
	}
	if k.waiter.IsZero() {
		progress := k.progress
		var err error
		k.waiter, err = troupe.Spawn(k, waiterKind, func(w *waiter) { w.progress = progress })
		if err != nil {
			return ticket{Durable: true}, k.flush(ctx) // a node that is stopping spawns no actors
		}
	}
	return ticket{Waiter: k.waiter, Commit: number}, nil
}
