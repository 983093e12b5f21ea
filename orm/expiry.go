// SPDX-License-Identifier: MIT

// The save before a node lease expires.

package orm

import (
	"time"

	"github.com/troupe-go/troupe/internal/expiry"
)

// BindTurns implements expiry.Attachment.
func (u *unit) BindTurns(turns expiry.Turns) expiry.Flusher {
	u.turns = turns
	return (*flusher)(u.db)
}

// Unsaved implements expiry.Attachment. A write in flight counts, because a new owner may refuse it (O4).
func (u *unit) Unsaved() bool {
	unconfirmed := u.sent != nil && (!u.sent.isDone() || u.sent.err != nil)
	return !u.expendable && (unconfirmed || u.changed())
}

// flusher implements expiry.Flusher without adding a method to DB.
type flusher DB

func (f *flusher) FlushNow() {
	db := (*DB)(f)
	select {
	case <-db.quit:
		return
	default:
	}
	now := time.Now()
	db.urgentBefore.Store(int64(now.Sub(db.begun) + db.flushEvery)) // also for turns that still run
	for range db.touched.len() {                                    // a unit that cannot send yet lists itself again
		if !db.flushOldest(now) {
			return
		}
	}
}
