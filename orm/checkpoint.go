// SPDX-License-Identifier: MIT

package orm

import (
	"slices"
	"unsafe"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/shadow"
)

var (
	_ private.Documents = privateDB{}
	_ private.Rollbacks = privateDB{}
)

// A checkpoint is a before-image outside a transaction, so its owner can still save.
type checkpoint struct {
	unit   *unit
	docs   []documentCopy
	outbox Outbox
	notes  turnNotes
}

type documentCopy struct {
	doc    *binding
	image  *shadow.Image // nil for a cycle
	token  Token         // each write changes it
	remove bool
}

// Checkpoint implements private.Documents.
func (p privateDB) Checkpoint(owner private.Owner) (rollBack func() bool) {
	u := p.db.loadedUnit(owner)
	if u == nil {
		return func() bool { return false }
	}
	return newCheckpoint(u, (*shadow.Plan).Capture).rollBack
}

// WithCheckpoint implements private.Rollbacks.
func (p privateDB) WithCheckpoint(owner private.Owner, run func(rollBack func() bool)) {
	u := p.db.loadedUnit(owner)
	if u == nil {
		run(func() bool { return false })
		return
	}
	c := newCheckpoint(u, (*shadow.Plan).Borrow)
	run(c.rollBack)
	for _, was := range c.docs {
		was.doc.typ.plan.Return(was.image)
	}
}

func newCheckpoint(u *unit, capture func(*shadow.Plan, unsafe.Pointer) *shadow.Image) *checkpoint {
	c := &checkpoint{unit: u, docs: make([]documentCopy, len(u.docs))}
	for i, b := range u.docs {
		c.docs[i] = documentCopy{doc: b, image: capture(b.typ.plan, b.live), token: b.token, remove: b.remove}
	}
	if u.mail != nil {
		c.outbox = u.mail.box
	}
	if u.history != nil {
		c.notes = u.history.turnNotes
	}
	return c
}

func (c *checkpoint) rollBack() bool {
	u := c.unit
	if !slices.EqualFunc(c.docs, u.docs, documentCopy.canRestore) {
		return false
	}
	for _, was := range c.docs {
		was.image.Restore()
	}
	if u.mail != nil {
		u.mail.box = c.outbox
		u.mail.put(c.outbox.Out)
	}
	if u.history != nil {
		u.history.turnNotes = c.notes
	}
	return true
}

func (was documentCopy) canRestore(b *binding) bool {
	isUnwritten := was.token == b.token && was.remove == b.remove
	return was.doc == b && was.image != nil && isUnwritten
}
