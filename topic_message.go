// SPDX-License-Identifier: MIT

// The message of an actor topic, and what the subscribers on one node share of it.

package troupe

import (
	"reflect"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/wire"
)

// topicMessage is a published message on its way to one or more subscribers.
type topicMessage struct {
	Owner Ref    `troupe:"1"`
	Topic string `troupe:"2"`
	Body  []byte `troupe:"3,secret"` // it can have secret fields

	sharedBy int          `troupe:"-"` // how many messages on this node have the same Body; see heldSize
	decoded  *decodedBody `troupe:"-"` // nil unless the message is from shareAmong
}

// decodedBody is the first value that a subscriber has decoded from a Body and may share.
type decodedBody struct {
	codec atomic.Pointer[wire.Codec] // set after value
	value pointer
	taken atomic.Bool // a subscriber has the right to set the other fields
}

// shareAmong returns an envelope of m that may be copied for that many subscribers.
func (m topicMessage) shareAmong(subscribers int) envelope {
	shared := &struct {
		message topicMessage
		decoded decodedBody
	}{message: m}
	shared.message.sharedBy, shared.message.decoded = subscribers, &shared.decoded
	return envelope{m: topicMessageMethod.untyped(), ptr: pointer(&shared.message), words: [3]uint64{sharedArgs}}
}

// decode returns a pointer to the message as the type of codec. If mayShare is true, other subscribers can
// get the same pointer, so the caller must copy the value.
func (m *topicMessage) decode(codec *wire.Codec, mayShare bool) (pointer, error) {
	d := m.decoded
	if d != nil && d.codec.Load() == codec {
		return d.value, nil
	}
	v := reflect.New(codec.Type())
	if err := codec.Parse(m.Body, v.Elem()); err != nil {
		return nil, err
	}
	if mayShare && d != nil && !d.taken.Swap(true) {
		d.value = v.UnsafePointer()
		d.codec.Store(codec)
	}
	return v.UnsafePointer(), nil
}

// isCopiedByAssignment reports whether two copies of a value of type t share nothing that can be modified.
func isCopiedByAssignment(t reflect.Type) bool {
	switch kind := t.Kind(); {
	case kind == reflect.String, t == reflect.TypeFor[time.Time]():
		return true
	case kind == reflect.Array:
		return isCopiedByAssignment(t.Elem())
	case kind == reflect.Struct:
		for field := range t.Fields() {
			if !isCopiedByAssignment(field.Type) {
				return false
			}
		}
		return true
	}
	return !hasPointers(t)
}
