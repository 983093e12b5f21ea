// SPDX-License-Identifier: MIT

// One-time events, which a view sends after its state.

package live

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/shadow"
)

// Events decodes the one-time events of type T that a room emits, for bots and tests. Pass it all
// pushes, from one goroutine. The zero value is ready to use.
type Events[T any] struct {
	// OnEvent is called for each event, after the mirrors have received the state that belongs to it. It may keep the value.
	OnEvent func(T)

	inflow[T]
}

// Take reports whether a push has completed an event of this type. An error means that the push does not match the type.
func (e *Events[T]) Take(event int32, data []byte) (received bool, err error) {
	var h head
	fields, ok, err := e.open(&h, 0, event, data)
	if !ok || h.what != sayEverything {
		return false, err
	}
	var value T
	err = e.typ.sight.Apply(unsafe.Pointer(&value), fields)
	if err != nil {
		return false, fmt.Errorf("live: event %d: %w", h.view, err)
	}
	if e.OnEvent != nil {
		e.OnEvent(value)
	}
	return true, nil
}

type privateHolder = private.Holder[roomlink.Events]

// viewEvents implements roomlink.Events.
type viewEvents struct{ *View }

// A queuedEvent waits for the view's next diff.
type queuedEvent struct {
	push   []byte
	player troupe.Ref // zero for all guests
}

// Encode implements roomlink.Events. The push is a snapshot for the zero viewer.
func (v viewEvents) Encode(event any) ([]byte, error) {
	pointer := reflect.ValueOf(event)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		return nil, fmt.Errorf("%w: an event must be a pointer that is not nil", ErrConfig)
	}
	typ, err := typeOf(pointer.Type().Elem())
	if err != nil {
		return nil, err
	}
	b := typ.blank()
	defer typ.blanks.Put(b)
	fields := b.encode(typ.sight, pointer.UnsafePointer(), shadow.All, "")
	if len(fields) > v.options.maxBytes {
		return nil, fmt.Errorf("%w: the event has %d bytes, the limit is %d", troupe.ErrTooLarge, len(fields), v.options.maxBytes)
	}
	h := head{view: typ.number, what: sayEverything, source: v.guests.source}
	return h.with(fields), nil
}

// Send implements roomlink.Events.
func (v viewEvents) Send(push []byte, player troupe.Ref) {
	if v.Len() > 0 {
		v.events = append(v.events, queuedEvent{push: push, player: player})
	}
}

// sendEvents sends the queued events to the guests that have the state, and reports whether there were any.
func (v *View) sendEvents() bool {
	queued := v.events
	for _, e := range queued {
		first, _ := binary.Uvarint(e.push)
		h := head{view: first >> 2, source: v.guests.source}
		if e.player.IsZero() {
			v.tellAudience(v.group, &h, e.push)
		} else if who, known := v.guests.viewers[e.player]; known && v.group.has(who) {
			v.tellAs(&h, who, e.push)
		}
	}
	clear(queued)
	v.events = queued[:0]
	return len(queued) > 0
}
