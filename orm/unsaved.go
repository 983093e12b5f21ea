// SPDX-License-Identifier: MIT

package orm

import (
	"fmt"
	"sync"
	"time"
)

// reportEvery is the minimum interval between two reports about one owner that
// cannot be saved.
const reportEvery = time.Minute

// reportUnsaved logs that the documents of u cannot be saved and calls
// Config.OnTrouble, at most once per reportEvery. Any goroutine may call it.
func (u *unit) reportUnsaved(err error) {
	now := max(1, int64(time.Since(u.db.begun))) // monotonic, because the wall clock can jump
	last := u.reportedAt.Load()
	if last != 0 && now-last < int64(reportEvery) || !u.reportedAt.CompareAndSwap(last, now) {
		return
	}
	u.db.log.Error("orm: an actor cannot be saved", "owner", u.key, "err", err)
	u.db.onTrouble(u, err)
}

// onTrouble calls Config.OnTrouble. The DB survives its panics.
func (db *DB) onTrouble(u *unit, err error) {
	if db.cfg.OnTrouble == nil {
		return
	}
	defer func() {
		if v := recover(); v != nil {
			db.log.Error("orm: Config.OnTrouble panicked", "owner", u.key, "panic", v)
		}
	}()
	db.cfg.OnTrouble(u.owner.Ref(), err)
}

// checkSize warns once when a document exceeds 3/4 of Config.MaxDocBytes.
func (u *unit) checkSize(b *binding, size int) {
	limit := u.db.cfg.MaxDocBytes
	if b.large || size <= limit-limit/4 {
		return
	}
	b.large = true
	err := fmt.Errorf("%w: document %s of %s has %d bytes, and can no longer be saved above Config.MaxDocBytes, %d",
		ErrAlmostTooLarge, b.typ.name, b.key, size, limit)
	u.db.log.Warn("orm: a document is close to its limit", "owner", u.key, "err", err)
	u.db.onTrouble(u, err)
}

// losses counts the actors that ended with changes that could not be saved.
type losses struct {
	mu     sync.Mutex
	owners int
	first  error
}

func (l *losses) add(u *unit, err error) {
	if u.lost.Swap(true) {
		return
	}
	u.db.log.Error("orm: an actor has ended, and its last changes are lost", "owner", u.key, "err", err)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.owners++; l.first == nil {
		l.first = fmt.Errorf("%s: %w", u.key, err)
	}
}

// err returns the error for Close, nil if nothing was lost.
func (l *losses) err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.owners == 0 {
		return nil
	}
	return fmt.Errorf("orm: the last changes of %d actors are lost; the first: %w", l.owners, l.first)
}
