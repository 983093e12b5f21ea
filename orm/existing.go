// SPDX-License-Identifier: MIT

// Messages that must not create their receiver (//troupe:existing).
//
// If such a message activates an actor that is not stored, the activation is a provisional visit, so the
// starting values of OnActivate are discarded. The durable messages of the handler's fallback are saved in a
// tombstone, together with the receipt that prevents a second run.

package orm

import (
	"context"
	"reflect"
	"slices"
)

// Stored implements wakeup.Existence.
func (u *unit) Stored(ctx context.Context, documents []reflect.Type) (stored bool, err error) {
	if u.visit.Provisional() && u.visit.deleted {
		return false, nil
	}
	stored = slices.ContainsFunc(u.docs, func(b *binding) bool { return b.key == u.key && b.storesOwner() })
	if !stored {
		unloaded := slices.DeleteFunc(u.db.registered(documents), func(t *Type) bool { return u.has(t, u.key) })
		stored, err = u.db.isStored(ctx, unloaded, u.key)
	}
	if stored {
		u.visit.keep()
	}
	return stored, err
}

// storesOwner reports whether the document is stored after the next save. The receipt of a durable message
// does not count, because it is written before the message's handler runs.
func (b *binding) storesOwner() bool {
	if b.visit.Provisional() {
		return false
	}
	box := b.typ.outboxAt(b.live)
	isDeleted := b.remove || box != nil && box.Deleted
	hasSent := box != nil && box.Sent > 0
	if !isDeleted && (b.isStored() || b.stale || hasSent) {
		return true
	}
	if box == nil {
		return !b.typ.isZero(b.live)
	}
	hasData := false
	b.typ.withoutOutbox(b.live, func() { hasData = !b.typ.isZero(b.live) })
	return hasData
}

// BeginFallback implements wakeup.Existence.
func (u *unit) BeginFallback() {
	if u.mail != nil {
		u.mail.inFallback = true
	}
}

// EndFallback implements wakeup.Existence.
func (u *unit) EndFallback() {
	if slices.ContainsFunc(u.docs, func(b *binding) bool { return b.key == u.key && b.storesOwner() }) {
		u.db.log.Error("orm: a fallback changed a document, which creates its actor", "actor", u.key,
			"remedy", "in the handler after //troupe:existing else, only send messages")
	}
	m := u.mail
	if m == nil {
		return
	}
	m.inFallback = false
	if m.doc.changed() && !m.doc.storesOwner() {
		m.box.Deleted = true
		m.tidy()
	}
}

// useTombstone makes the next save write the outbox as a tombstone, also in a provisional visit.
func (m *mailer) useTombstone() {
	m.box.Deleted = true
	m.doc.hasFallbackMail = true
}
