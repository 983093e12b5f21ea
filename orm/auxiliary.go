// SPDX-License-Identifier: MIT

// The documents that the library keeps beside a large state of the game, such as the seats of a zone.

package orm

import (
	"cmp"
	"reflect"
	"time"

	"github.com/troupe-go/troupe/internal/private"
)

const (
	auxiliarySizeFactor    = 4
	maxAuxiliaryFlushEvery = 10 * time.Second
)

// MarkAuxiliary implements private.Documents.
func (p privateDB) MarkAuxiliary(owner private.Owner, data any) {
	u := p.db.loadedUnit(owner)
	if u == nil {
		return
	}
	for _, b := range u.docs {
		if b.live == reflect.ValueOf(data).UnsafePointer() {
			b.auxiliary = true
		}
	}
}

// maxBytesOf returns the size above which a document is refused.
func (db *DB) maxBytesOf(b *binding) int {
	if b.auxiliary || b.hasReserve {
		return auxiliarySizeFactor * db.cfg.MaxDocBytes
	}
	return db.cfg.MaxDocBytes
}

// flushEveryOf returns how long the changes of a document may wait.
func (u *unit) flushEveryOf(b *binding) time.Duration {
	interval := cmp.Or(b.typ.flushEvery, u.db.cfg.FlushEvery)
	if !b.auxiliary {
		return interval
	}
	for _, other := range u.docs {
		interval = max(interval, min(other.typ.flushEvery, maxAuxiliaryFlushEvery))
	}
	return interval
}
