// SPDX-License-Identifier: MIT

// One-time events, which a view sends after its state.

package live

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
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
func (v viewEvents) Send(e roomlink.Event) {
	if v.Len() > 0 {
		v.events = append(v.events, e)
	}
}

// sendEvents sends the queued events to the guests that have the state, and reports whether there were any.
func (v *View) sendEvents() bool {
	queued := v.events
	for i := range queued {
		e := &queued[i]
		if !e.Player.IsZero() {
			if who, known := v.guests.viewers[e.Player]; known && v.group.has(who) {
				v.sendEvent(e, who.Slot, 1, who.Session.Push)
			}
			continue
		}
		to := v.audienceExcept(e.Except)
		for i := range to {
			v.sendEvent(e, to[i].slot, to[i].Len(), to[i].Push)
		}
	}
	clear(queued)
	v.events = queued[:0]
	return len(queued) > 0
}

// audienceExcept returns the guests that have the state, without some players.
func (v *View) audienceExcept(players []troupe.Ref) (rest audience) {
	if len(players) == 0 {
		return v.group
	}
	for player, who := range v.guests.viewers {
		if v.group.has(who) && !slices.Contains(players, player) {
			rest.add(who)
		}
	}
	return rest
}

// sendEvent pushes to a number of guests in one slot. Only an event of this package can be sent in parts.
func (v *View) sendEvent(e *roomlink.Event, slot uint8, guests int, push func(troupe.Caller, int32, []byte) error) {
	if guests == 0 {
		return
	}
	v.stats.Bytes += uint64(len(e.Data) * guests)
	if e.Event == Event {
		first, _ := binary.Uvarint(e.Data)
		h := head{view: first >> 2, source: v.guests.source}
		v.guests.check(h.inParts(slot, e.Data, func(b []byte) error { return push(v.actor, Event, b) }))
		return
	}
	err := push(v.actor, e.Event, e.Data)
	if errors.Is(err, troupe.ErrTooLarge) {
		v.log().Warn("live: message of a room is too large for its gate, and is lost", "actor", v.actor.Ref(), "error", err)
	}
	v.guests.check(err)
}
