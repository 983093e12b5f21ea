// SPDX-License-Identifier: MIT

// When an actor counts as stored or deleted. Its persistent state is all of its
// documents, whose types package docfield lists.
//
//   - An actor is stored if at least one of them exists under the actor's key, loaded or not. A
//     tombstone does not count.
//   - Otherwise the actor is deleted, which is the same as never stored.
//   - An actor is activated for a visit if the library activates it without a message of the game, or for
//     a handler that never creates its receiver (existing.go).
//
// The visit of a stored actor is an ordinary activation. The visit of a deleted actor is provisional:
// it creates no document, history entry or durable message, and its instance ends before the next
// message. So is the queue's visit to the tombstone of a stored actor, until the actor saves or sends.
//
// The queue's visit of a deleted actor needs only the outbox, so the load of that document ends OnActivate.
//
// Changes are never saved in part. A provisional visit that changes an existing document, or takes
// part in a transaction, becomes an ordinary activation with all of its changes.

package orm

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// isStored reports whether the document was loaded or written, and is not deleted.
func (b *binding) isStored() bool { return b.exists && !b.tombstone }

// hasOther reports whether a loaded document other than b makes the owner stored, now or with the next save.
func (u *unit) hasOther(b *binding) bool {
	return slices.ContainsFunc(u.docs, func(other *binding) bool { return other != b && other.key == u.key && !other.absent() })
}

// Deleted implements wakeup.Erasable.
func (u *unit) Deleted() bool {
	return !slices.ContainsFunc(u.docs, func(b *binding) bool { return b.key == u.key && b.isStored() })
}

// StayDeleted implements wakeup.Erasable.
func (u *unit) StayDeleted(w *wakeup.Visit) {
	if w.State == nil {
		w.State = &visit{provisional: true, deleted: true, erased: true}
	}
	u.visit = w.State.(*visit)
	for _, b := range u.docs {
		b.visit = nil
		if !b.isStored() && (b.key == u.key || !b.changed()) { // Erase may have created a record with its own key
			b.visit = u.visit
		}
	}
}

// isStored reports whether the owner is stored. It may read the documents that are not loaded.
func (u *unit) isStored(ctx context.Context, documents []reflect.Type) (bool, error) {
	if !u.Deleted() {
		return true, nil
	}
	unloaded := slices.DeleteFunc(u.db.registered(documents), func(t *Type) bool { return u.has(t, u.key) })
	return u.db.isStored(ctx, unloaded, u.key)
}

// isStored reports whether the database has a document of one of the types under a key.
func (db *DB) isStored(ctx context.Context, types []*Type, key string) (bool, error) {
	for _, typ := range types {
		row, err := db.rowOf(ctx, typ, key)
		if err != nil || typ.isDocument(&row) {
			return err == nil, err
		}
	}
	return false, nil
}

// registered returns those of the types that are in Config.Types.
func (db *DB) registered(documents []reflect.Type) (types []*Type) {
	for _, t := range documents {
		if typ := db.types[t]; typ != nil {
			types = append(types, typ)
		}
	}
	return types
}

// rowOf reads a row without fencing its owner. The row has no data if there is none.
func (db *DB) rowOf(ctx context.Context, typ *Type, key string) (Row, error) {
	row, err := db.readRow(ctx, typ.table, key)
	if err != nil {
		return Row{}, fmt.Errorf("read %s %s: %w", typ.name, key, err)
	}
	return row, nil
}

// readRow prefers Read, which is cheaper.
func (db *DB) readRow(ctx context.Context, table *Table, key string) (Row, error) {
	if db.later == nil {
		return findRow(ctx, db.store, table, key)
	}
	return db.later.Read(ctx, table, key)
}

// findRow reads a row from a store that cannot read by key.
func findRow(ctx context.Context, store Store, table *Table, key string) (Row, error) {
	// Keys have no NUL, so none lies between key and this position.
	rows, err := store.Find(ctx, table, Query{Desc: true, Limit: 1, After: &Position{Key: key + "\x01"}})
	if err != nil || len(rows) == 0 || rows[0].Key != key {
		return Row{}, err
	}
	return rows[0], nil
}

// visit is the state of an activation for a visit. The owner's units in all databases share it.
type visit struct {
	cause       wakeup.Cause
	provisional bool
	deleted     bool // the actor was not stored at its first load
	erased      bool // the visit never becomes an ordinary activation; see erased.go
	// pretends makes Doc.Exists true until OnActivate returns, so that code for new actors does not run.
	pretends bool
	// held has the durable messages that a deleted actor has sent through mail.
	held []troupe.Letter
	mail *mailer
	// needsStored is wakeup.Visit.NeedsStored. It is nil after an erasure.
	needsStored func(method string) bool
}

// Provisional reports whether the visit creates no documents. v may be nil.
func (v *visit) Provisional() bool { return v != nil && v.provisional }

// keep turns a provisional visit into an ordinary activation, unless the actor is erased. v may be nil.
func (v *visit) keep() {
	if !v.Provisional() || v.erased {
		return
	}
	v.provisional, v.pretends = false, false
	for _, l := range v.held {
		if err := v.mail.Post(l); err != nil {
			v.mail.unit.db.log.Error("orm: cannot send a durable message of OnActivate", "actor", v.mail.unit.key, "method", l.Method, "err", err)
		}
	}
	v.held = nil
}

// keepFor is called before the handler of a durable message. v may be nil.
func (v *visit) keepFor(method string) {
	decidesItself := v != nil && v.needsStored != nil && v.needsStored(method) // see unit.Stored
	if !decidesItself {
		v.keep()
	}
}

// keepIfStored is called when the owner saves or sends. v may be nil.
func (v *visit) keepIfStored() {
	if v.Provisional() && !v.deleted {
		v.keep()
	}
}

// keepIfChanged is called before changes are written.
func (u *unit) keepIfChanged() {
	if u.visit.Provisional() && slices.ContainsFunc(u.docs, func(b *binding) bool { return b.visit == nil && b.changed() }) {
		u.visit.keep()
	}
}

// KeepActivation implements txn.Visitable.
func (p *participant) KeepActivation() error {
	v := p.unit.visit
	if v.keep(); v.Provisional() {
		return errErased
	}
	return nil
}

// joinVisit adds a document that has just been loaded to the owner's visit, if there is one.
func (u *unit) joinVisit(ctx context.Context, b *binding) error {
	erased, err := u.isErased(ctx, b)
	if err != nil {
		return err
	}
	if w := wakeup.From(ctx); w != nil && w.Actor == u.owner.Ref() {
		if w.State == nil {
			v, err := u.beginVisit(ctx, w, b)
			if err != nil {
				return err
			}
			if erased {
				v.provisional, v.deleted, v.erased, w.Erased = true, true, true, true
			}
			w.State = v
		}
		u.visit = w.State.(*visit)
	} else if erased {
		return errErased
	}
	switch {
	case !u.visit.Provisional():
	case !b.isStored():
		b.visit = u.visit
	case b.key == u.key && (u.visit.deleted || b.typ.hasOutbox()):
		u.visit.keep() // beginVisit has not seen it: it is in another database, or was saved since
	}
	return nil
}

var errCleanup = errors.New("orm: the actor is deleted, and the queue only cleans up its row; return this error from OnActivate")

// interruptCleanup ends the OnActivate of a deleted actor as soon as the queue has the outbox that it has come for.
// The rest of that hook may contact other actors, whose responses would create the actor again.
func (u *unit) interruptCleanup(ctx context.Context, b *binding) error {
	v := u.visit
	isCleanup := v.Provisional() && v.deleted && v.cause == wakeup.Queue
	if !isCleanup || b.key != u.key || !b.typ.hasOutbox() {
		return nil
	}
	w := wakeup.From(ctx)
	if w == nil {
		return nil
	}
	w.Interrupted = true
	return errCleanup
}

// beginVisit decides at the owner's first load whether a visit is provisional. It reads the other
// documents only if the first one leaves that open, so the order of the loads does not matter.
func (u *unit) beginVisit(ctx context.Context, w *wakeup.Visit, first *binding) (*visit, error) {
	v, own := &visit{cause: w.Cause, needsStored: w.NeedsStored}, first.key == u.key
	stored := own && first.isStored()
	if stored && (w.Cause != wakeup.Queue || first.typ.hasOutbox()) {
		return v, nil
	}
	others := slices.DeleteFunc(u.db.registered(w.Documents), func(t *Type) bool { return own && t == first.typ })
	if w.Cause == wakeup.Queue && !first.typ.hasOutbox() && !slices.ContainsFunc(others, (*Type).hasOutbox) {
		return v, nil // there is nothing to clean up
	}
	var tombstone *Outbox
	if own && first.tombstone {
		tombstone = first.typ.outboxAt(first.live)
	} else if i := slices.IndexFunc(others, (*Type).hasOutbox); i >= 0 {
		typ := others[i]
		row, err := u.db.rowOf(ctx, typ, u.key)
		if err != nil || typ.isDocument(&row) {
			return v, err
		}
		if row.Data != nil {
			doc := typ.newShadow()
			if _, err := typ.decode(row.Schema, row.Data, doc); err != nil {
				return nil, err
			}
			tombstone = typ.outboxAt(doc)
		}
		others = slices.Delete(others, i, i+1)
	}
	if createsActor(w, tombstone) {
		return v, nil
	}
	if !stored {
		var err error
		if stored, err = u.db.isStored(ctx, others, u.key); err != nil {
			return nil, err
		}
	}
	v.deleted, v.provisional = !stored, !stored || w.Cause == wakeup.Queue
	v.pretends = v.deleted && tombstone != nil && !v.resubscribes()
	return v, nil
}

// createsActor reports whether an activation is an ordinary one, even if the actor is not stored.
// tombstone is nil if the actor has none.
func createsActor(w *wakeup.Visit, tombstone *Outbox) bool {
	if w.Cause == wakeup.Restart { // only a tombstone tells a deleted actor from one that was not saved yet
		return tombstone == nil
	}
	return slices.ContainsFunc(w.Letters.([]troupe.Arrival), func(l troupe.Arrival) bool {
		if w.NeedsStored(l.Method) {
			return false
		}
		if tombstone == nil {
			return new(Outbox).isNew(&l)
		}
		return tombstone.isNew(&l) && !l.Self
	})
}

func (v *visit) resubscribes() bool { return v.cause == wakeup.Move || v.cause == wakeup.Restart }

// Activated implements troupe.Starter.
func (u *unit) Activated() {
	v := u.visit
	if !v.Provisional() {
		return
	}
	v.pretends = false
	u.keepIfChanged()
	assigned := func(b *binding) bool { return b.stale || !b.typ.plan.Equal(b.live, b.shadow) }
	if v.resubscribes() && len(v.held) == 0 && !slices.ContainsFunc(u.docs, assigned) {
		v.keep() // there is nothing to discard, and the actor may be in use without being stored
	}
}

// content returns the document to be written. In a provisional visit, that is only its outbox.
func (b *binding) content() unsafe.Pointer {
	if !b.visit.Provisional() {
		return b.live
	}
	empty := b.typ.newShadow()
	if box := b.typ.outboxAt(b.live); box != nil {
		*b.typ.outboxAt(empty) = *box
	}
	return empty
}
