// SPDX-License-Identifier: MIT

// The warning about two references to one value in a document. A load gives each reference its own copy.

package orm

import (
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/orm/internal/codec"
)

// sharingChecksPerSecond bounds the saves of one type that a DB checks.
const sharingChecksPerSecond = 4

// sharingCheck is the state of the checks for one type. Any goroutine may use it.
type sharingCheck struct {
	// isOver is true after the warning, and for a type that cannot share a value.
	isOver        atomic.Bool
	second, count atomic.Int64
}

// take reports whether a save should be checked, and counts it.
func (c *sharingCheck) take() bool {
	if c.isOver.Load() {
		return false
	}
	now := time.Now().Unix()
	last := c.second.Swap(now)
	if last != now {
		c.count.Store(0)
	}
	return c.count.Add(1) <= sharingChecksPerSecond
}

func (db *DB) sharingCheckOf(typ *Type) *sharingCheck {
	known, ok := db.sharingChecks.Load(typ)
	if !ok {
		check := new(sharingCheck)
		check.isOver.Store(typ.isLibrary() || !codec.MayShare(typ.plan))
		known, _ = db.sharingChecks.LoadOrStore(typ, check)
	}
	return known.(*sharingCheck)
}

// checkSharing warns once for each type. The document has been encoded, so it has no cycle.
func (db *DB) checkSharing(b *binding) {
	check := db.sharingCheckOf(b.typ)
	if !check.take() {
		return
	}
	path, found := codec.FindShared(b.typ.plan, b.content())
	if !found {
		return
	}
	wasLogged := check.isOver.Swap(true)
	if !wasLogged {
		db.log.Warn("orm: a document refers to one value twice, the next load makes two values of it",
			"type", b.typ.name, "key", b.key, "field", path, "remedy", "store the value once, and refer to it by an index or an ID")
	}
}
