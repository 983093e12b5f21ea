// SPDX-License-Identifier: MIT

// The changes of a tick by entity. Watchers of circles need them, because they see only a part of a cell.
// An area without such watchers records nothing here.

package space

import (
	"encoding/binary"

	"github.com/troupe-go/troupe/internal/shadow"
)

// A changeLog has the entities whose fields, events, position or visibility have changed since the previous tick.
type changeLog[T any, K comparable] struct {
	handles  handleSet
	entities []*entity[T, K]
	changes  []change // in the order of entities
	encoded  []byte   // the fields of all changes
}

// A change is what a client needs that already has the entity.
type change struct {
	needsFullState bool
	fieldCount     int
	all, team      []byte // the encoded fields, by audience
	events         []byte // valid until the next Emit
}

// of adds e to the log, and returns its change. The pointer is valid until the next entity is added.
func (l *changeLog[T, K]) of(e *entity[T, K]) *change {
	l.handles.grow(int(e.handle))
	if !l.handles.has(e.handle) {
		l.handles.add(e.handle)
		e.change = int32(len(l.changes))
		l.entities, l.changes = append(l.entities, e), append(l.changes, change{})
	}
	return &l.changes[e.change]
}

// addLook records the result of Area.diff, and the events of e.
func (l *changeLog[T, K]) addLook(e *entity[T, K], look *shadow.Look) {
	c := l.of(e)
	c.fieldCount, c.events = look.Count(), e.events
	c.all = l.keep(look.For(shadow.All))
	c.team = l.keep(look.For(shadow.Team))
}

// addPlace records a result of shadow.Place.Step.
func (l *changeLog[T, K]) addPlace(e *entity[T, K], field uint64) {
	var encoded [8]byte
	binary.LittleEndian.PutUint64(encoded[:], field)
	c := l.of(e)
	c.fieldCount, c.all = 1, l.keep(encoded[:shadow.PlaceBytes])
}

func (l *changeLog[T, K]) keep(fields []byte) []byte {
	start := len(l.encoded)
	l.encoded = append(l.encoded, fields...)
	return l.encoded[start:]
}

func (l *changeLog[T, K]) reset() {
	if len(l.entities) == 0 {
		return
	}
	clear(l.handles)
	clear(l.entities)
	clear(l.changes)
	l.entities, l.changes, l.encoded = l.entities[:0], l.changes[:0], l.encoded[:0]
}

// write appends the changed fields of an entity. Its team fields are omitted if team is 0.
func (c *change) write(s *sections, handle int32, team int64) {
	if len(c.all) > 0 {
		s.all.change(handle, c.fieldCount, c.all)
	}
	if len(c.team) > 0 && team != 0 {
		s.team(team).change(handle, c.fieldCount, c.team)
	}
}
