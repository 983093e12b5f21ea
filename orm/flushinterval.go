// SPDX-License-Identifier: MIT

// Document types with their own flush interval. The flusher runs at the shortest interval of the DB, and
// a unit postpones its write while all its changes can wait for the next run.

package orm

import (
	"fmt"
	"slices"
	"time"
)

// minFlushEvery catches a number without a unit, as in FlushEvery(10).
const minFlushEvery = 10 * time.Millisecond

// FlushEvery replaces Config.FlushEvery for the type. A longer interval saves writes for documents that change
// all the time, such as the state of a ticking room. A crash then loses more of their changes.
// The minimum is 10 ms.
//
// The documents of an actor are still written together, as soon as one of them is due. The interval does not delay
// Save, transactions, deactivation, a document's creation or deletion, durable messages or history.
func FlushEvery(interval time.Duration) TypeOption {
	return func(t *Type) {
		if interval < minFlushEvery {
			t.fail(fmt.Errorf("%w: %s: FlushEvery is %v, want at least %v", ErrConfig, t.name, interval, minFlushEvery))
		}
		t.flushEvery = interval
	}
}

// addFlushInterval makes the flusher run often enough for a type.
func (db *DB) addFlushInterval(t *Type) error {
	if t.flushEvery == 0 {
		return nil
	}
	if db.cfg.CommitInterval > t.flushEvery/4 {
		return fmt.Errorf("%w: Config.CommitInterval is %v, more than 1/4 of the FlushEvery of %s, %v", ErrConfig, db.cfg.CommitInterval, t.name, t.flushEvery)
	}
	db.flushEvery = min(db.flushEvery, t.flushEvery)
	return nil
}

// postpone lists the unit again if its changes can wait, and reports whether it did. No write may be in flight.
// since is the time at which the unit was listed.
func (u *unit) postpone(since time.Time) bool {
	if !u.postponed.IsZero() {
		since = u.postponed
	}
	now := time.Now()
	if !u.canWait(since, now) {
		u.postponed = time.Time{}
		return false
	}
	u.postponed = since
	u.list(now)
	return true
}

// canWait reports whether the unit has changes, and the next flush would save them in time.
func (u *unit) canWait(since, now time.Time) bool {
	leaseEnds := int64(since.Sub(u.db.begun)) < u.db.urgentBefore.Load()
	hasMessages := u.mail != nil && u.mail.packed != u.mail.box.Sent
	if leaseEnds || hasMessages {
		return false
	}
	ageAtNextFlush := now.Sub(since) + u.db.flushEvery
	mayWait := func(b *binding) bool {
		mustRewrite := b.stale && b.watcher == nil // a view sets stale for each change that it shows
		isOrdinaryUpdate := b.exists && !b.remove && !mustRewrite && !b.history.hasUnsent()
		return isOrdinaryUpdate && ageAtNextFlush < u.flushEveryOf(b)
	}
	// In this order, a unit without a longer interval needs no additional comparison.
	return slices.ContainsFunc(u.docs, func(b *binding) bool { return mayWait(b) && b.changed() }) &&
		!slices.ContainsFunc(u.docs, func(b *binding) bool { return !mayWait(b) && b.changed() })
}
