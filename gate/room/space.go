// SPDX-License-Identifier: MIT

package room

import (
	"iter"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// A Space shows the moving values of a room to its players and spectators. SpaceOf shows all values to
// each client, and an Area shows only the nearby ones.
type Space interface {
	open(r *roomCore) error
	watch(who gate.Viewer)
	unwatch(player troupe.Ref)
	// sync sends the changes since the previous call. events are those of all areas of the room.
	sync(events []nearEvent)
}

// SpaceOf synchronizes a slice of the room's state as a live.Space, whose values clients can
// interpolate. V needs the directive //troupe:live with the word space, and the slice needs no tag.
// The game changes, appends and removes the values directly. Clients recognize a value by its pointer.
func SpaceOf[V any](values *[]*V) Space { return &sliceSpace[V]{slice: values} }

type sliceSpace[V any] struct {
	slice  *[]*V
	synced []*V // *slice at the previous sync
	values shownValues[V]
}

func (s *sliceSpace[V]) open(r *roomCore) error {
	s.synced = nil
	return s.values.open(r, live.Grid{Size: 1, Cell: 1}, func(*V) (x, y float32) { return 0, 0 })
}

func (s *sliceSpace[V]) watch(who gate.Viewer) { s.values.space.WatchAt(0, 0, who) }

func (s *sliceSpace[V]) unwatch(player troupe.Ref) { s.values.space.Unwatch(player) }

func (s *sliceSpace[V]) sync([]nearEvent) {
	if !slices.Equal(s.synced, *s.slice) {
		s.values.addNew(slices.Values(*s.slice))
		s.values.removeMissing()
		s.synced = append(s.synced[:0], *s.slice...)
	}
	s.values.space.Tick()
}

// shownValues keeps a live.Space equal to the values of the game's state.
type shownValues[V any] struct {
	space     live.Space[V]
	byPointer map[*V]*shownValue[V]
	// present has the values that the last addNew has found, in their order. previous has those of the call before.
	present, previous []*shownValue[V]
	round             uint64 // counts the calls of addNew
}

type shownValue[V any] struct {
	value  *V
	handle int32
	round  uint64 // in which it was last found

	// The last result of Area.Hidden.
	hidden bool
	seenBy []troupe.Ref
}

func (s *shownValues[V]) open(actor live.Actor, grid live.Grid, at func(*V) (x, y float32)) error {
	s.byPointer, s.present = map[*V]*shownValue[V]{}, nil
	return s.space.Open(actor, grid, at)
}

// addNew adds the values that the space lacks. removeMissing must follow.
func (s *shownValues[V]) addNew(values iter.Seq[*V]) {
	s.round++
	s.present, s.previous = s.previous[:0], s.present
	for value := range values {
		if value == nil {
			continue
		}
		if v := s.findOrAdd(value); v.round != s.round {
			v.round = s.round
			s.present = append(s.present, v)
		}
	}
}

func (s *shownValues[V]) findOrAdd(value *V) *shownValue[V] {
	if i := len(s.present); i < len(s.previous) && s.previous[i].value == value { // the usual case
		return s.previous[i]
	}
	v := s.byPointer[value]
	if v == nil {
		v = &shownValue[V]{value: value, handle: s.space.Add(value)}
		s.byPointer[value] = v
	}
	return v
}

// removeMissing removes the values that the last addNew has not found.
func (s *shownValues[V]) removeMissing() {
	for _, v := range s.previous {
		if v.round != s.round {
			s.space.Remove(v.handle)
			delete(s.byPointer, v.value)
		}
	}
	clear(s.previous)
}

// handleOf returns 0 for a value that is not in the space.
func (s *shownValues[V]) handleOf(value *V) int32 {
	if v := s.byPointer[value]; v != nil {
		return v.handle
	}
	return 0
}

// presentHandleOf also returns 0 for a value that removeMissing will remove.
func (s *shownValues[V]) presentHandleOf(value *V) int32 {
	if v := s.byPointer[value]; v != nil && v.round == s.round {
		return v.handle
	}
	return 0
}

func (r *roomCore) syncSpaces() {
	d := &r.record.Data
	for _, s := range r.rules.Spaces {
		s.sync(r.nearEvents.pending(d))
	}
	r.nearEvents.clear(d)
	r.events.synced = d.emitted
}
