// SPDX-License-Identifier: MIT

package room

import (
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
// The game changes, appends and removes the values directly. Clients recognize a value by its pointer, so a pointer to an
// element of another slice of the state is refused, as in Area.Values.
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

func (r *roomCore) syncSpaces() {
	d := &r.record.Data
	for _, s := range r.rules.Spaces {
		s.sync(r.nearEvents.pending(d))
	}
	r.nearEvents.clear(d)
	r.events.synced = d.emitted
}
