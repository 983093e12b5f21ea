// SPDX-License-Identifier: MIT

package live

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/internal/shadow"
)

// An Update is a changed field, or a changed entry of a map.
type Update struct {
	// Field has the Go names that lead to the field: "Gold", or "Bag.Items" in a struct or a message.
	Field string
	// Key is the key of a map's entry, and nil for other fields. Value is the new value of the field or entry. It is
	// nil if the entry was deleted, or the pointer or optional field was cleared. Value may share the memory of the state.
	// In Value, hidden fields are zero: those with the tag live:"-", and secret ones.
	Key, Value any
	// Who is the audience in the field's tag: "all", "owner", "each" or "team".
	Who string
}

// A Tracker reports the changes of an actor's state to the game, which sends them in its own protocol. Keep it in the
// actor's struct or in a module, and use it only on the actor's turn. The zero value is ready for Track.
type Tracker struct {
	_            noCopy
	actor        Actor
	selection    *shadow.Selection
	live, shadow unsafe.Pointer
	report       func([]Update)
	isReporting  bool
	hasWarned    bool
}

// Track calls report at the end of each batch of turns that has changed the state. The present values are not reported,
// so call Track after Load. report never sees changes that are rolled back. It may send and push, must return quickly, and
// must not change the state. A room also calls report before Rules.Finish.
//
// state points to a struct, such as &p.doc.Data. The tracker covers its fields with an audience in their live tags, and
// keeps a copy of them. If the struct is a protobuf message, it covers all fields, with the audience "owner".
//
// Track returns ErrConfig for an unsupported type, and for a second call.
func (t *Tracker) Track(actor Actor, state any, report func(updates []Update)) error {
	if t.actor != nil {
		return fmt.Errorf("%w: Track was already called on this tracker", ErrConfig)
	}
	v := reflect.ValueOf(state)
	if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct || report == nil {
		return fmt.Errorf("%w: Track needs a function, and a pointer to a struct that is not nil; got %T", ErrConfig, state)
	}
	copied := reflect.New(v.Type().Elem()).UnsafePointer()
	selection, err := selectionOf(v.Type().Elem())
	if err == nil {
		_, err = selection.Advance(v.UnsafePointer(), copied)
	}
	if err != nil {
		return fmt.Errorf("%w: %T: %w", ErrConfig, state, err)
	}
	t.actor, t.selection, t.report = actor, selection, report
	t.live, t.shadow = v.UnsafePointer(), copied
	actor.Attach(attachedTracker{t})
	if rooms, ok := troupe.Service[roomlink.Rooms](actor); ok {
		rooms.AddTracker(actor, t.Now)
	}
	return nil
}

// Now reports the changes before the turn ends, for example ahead of a reply. It does nothing in an atomic
// handler or a step of a transaction, because the state is not committed.
func (t *Tracker) Now() {
	if t.actor == nil || t.isReporting || troupe.InStep(t.actor) {
		return
	}
	found, err := t.selection.Advance(t.live, t.shadow)
	if err != nil && !t.hasWarned {
		t.actor.Node().Logger().Warn("live: tracker delays the changes of a field", "actor", t.actor.Ref(), "error", err)
	}
	t.hasWarned = err != nil
	if len(found) == 0 {
		return
	}
	updates := make([]Update, len(found))
	for i, u := range found {
		updates[i] = Update(u)
	}
	t.isReporting = true
	defer func() { t.isReporting = false }()
	t.report(updates)
}

// An attachedTracker has the methods for package troupe, which Tracker must not export.
type attachedTracker struct{ *Tracker }

// TurnEnd implements troupe.Attachment.
func (t attachedTracker) TurnEnd() { t.Now() }

// Deactivate implements troupe.Attachment. It reports the final changes.
func (t attachedTracker) Deactivate(context.Context) error {
	t.Now()
	if presences, ok := troupe.Service[interface{ SendLastPushes(troupe.Caller) }](t.actor); ok {
		presences.SendLastPushes(t.actor)
	}
	return nil
}

// selections caches the compiled types. An entry depends only on its type.
var selections sync.Map // reflect.Type -> *shadow.Selection

func selectionOf(t reflect.Type) (*shadow.Selection, error) {
	if known, ok := selections.Load(t); ok {
		return known.(*shadow.Selection), nil
	}
	s, err := shadow.Select(t)
	if err == nil {
		selections.Store(t, s)
	}
	return s, err
}
