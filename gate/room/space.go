// SPDX-License-Identifier: MIT

package room

import (
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// A Space shows the moving values of a room to all its players and spectators. SpaceOf returns one.
type Space interface {
	open(actor live.Actor) error
	watch(who gate.Viewer)
	unwatch(player troupe.Ref)
	// sync sends the changes since the previous call.
	sync()
}

// SpaceOf synchronizes a slice of the room's state as a live.Space, whose values clients can
// interpolate. V needs the directive //troupe:live with the word space, and the slice needs no tag.
// The game changes, appends and removes the values directly. Clients recognize a value by its pointer.
func SpaceOf[V any](values *[]*V) Space { return &sliceSpace[V]{values: values} }

type sliceSpace[V any] struct {
	values  *[]*V
	space   live.Space[V]
	shown   []*V // *values at the previous sync
	handles map[*V]int32
}

func (s *sliceSpace[V]) open(actor live.Actor) error {
	s.shown, s.handles = nil, map[*V]int32{}
	return s.space.Open(actor, live.Grid{Size: 1, Cell: 1}, func(*V) (x, y float32) { return 0, 0 })
}

func (s *sliceSpace[V]) watch(who gate.Viewer) { s.space.WatchAt(0, 0, who) }

func (s *sliceSpace[V]) unwatch(player troupe.Ref) { s.space.Unwatch(player) }

func (s *sliceSpace[V]) sync() {
	if !slices.Equal(s.shown, *s.values) {
		s.updateValues()
	}
	s.space.Tick()
}

// updateValues adds the new values to the space, and removes those that have left the slice.
func (s *sliceSpace[V]) updateValues() {
	for _, v := range s.shown {
		if s.handles[v] > 0 {
			s.handles[v] = -s.handles[v] // until the value is found below
		}
	}
	for _, v := range *s.values {
		switch handle := s.handles[v]; {
		case handle < 0:
			s.handles[v] = -handle
		case handle == 0 && v != nil:
			s.handles[v] = s.space.Add(v)
		}
	}
	for _, v := range s.shown {
		if s.handles[v] < 0 {
			s.space.Remove(-s.handles[v])
			delete(s.handles, v)
		}
	}
	s.shown = append(s.shown[:0], *s.values...)
}

func (r *roomCore) syncSpaces() {
	for _, s := range r.rules.Spaces {
		s.sync()
	}
	r.events.synced = r.record.Data.emitted
}
