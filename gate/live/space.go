// SPDX-License-Identifier: MIT

package live

import (
	"cmp"
	"fmt"
	"iter"
	"math/rand/v2"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/shadow/space"
)

// A Grid divides a square from 0, 0 to Size, Size into cells. A client sees the cell where it
// is and the ones around; what is outside belongs to the nearest cell.
type Grid struct {
	Size float32
	Cell float32 // width and height of one, Size at most; 65,536 cells at most
	// Sight is how many cells are seen to each side. Defaults to 1, which is nine cells.
	Sight int
}

// Teamed is what types with `team` fields have. Team 0 is none.
type Teamed interface{ LiveTeam() int64 }

// A Space shows many values of one type, each to the clients that are near: the creatures of
// a zone. The values are plain structs, which the actor goes on changing; Tick compares them.
// Keep it in the actor's struct and use it on the actor's turn only.
//
// What a Space sends is volatile: a client that reads too slowly misses some of it. So give
// Watch a new gate.Viewer after each session event for which Change.Renews.
type Space[T any] struct {
	_    noCopy
	area *space.Area[T, troupe.Ref]
	cast cast
}

// Open makes the space ready. at returns where a value is; it is called in each Tick.
//
// Errors: ErrConfig for types that cannot be shown and grids that are none.
func (s *Space[T]) Open(actor Actor, grid Grid, at func(*T) (x, y float32)) error {
	typ, err := typeOf(reflect.TypeFor[T]())
	if err != nil {
		return err
	}
	if err := typ.sight.Suits("space", shadow.All|shadow.Team, false); err != nil {
		return fmt.Errorf("%w: %T: %w", ErrConfig, *new(T), err)
	}
	var team func(*T) int64
	if _, ok := any(new(T)).(Teamed); ok {
		team = func(v *T) int64 { return any(v).(Teamed).LiveTeam() }
	} else if typ.sight.Shows(shadow.Team) {
		return fmt.Errorf("%w: %T has fields for teams, but no method LiveTeam", ErrConfig, *new(T))
	}
	s.area, err = space.New[T, troupe.Ref](typ.sight, grid.Size, grid.Cell, cmp.Or(grid.Sight, 1), at, team)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrConfig, err)
	}
	s.cast = cast{
		actor: actor, viewers: make(map[troupe.Ref]watch),
		head: head{view: typ.number, source: 1 + uint64(rand.Uint32N(1<<21-1))},
	}
	return nil
}

// Add puts a value into the space, to be seen from the next Tick on, and returns its handle:
// the number by which clients know it, 1 or more. The pointer stays the actor's. It returns 0
// when a million values are there.
func (s *Space[T]) Add(value *T) (handle int32) { return s.area.Add(value) }

// Remove takes a value out, and Unwatches those who watch from it.
func (s *Space[T]) Remove(handle int32) {
	for _, player := range s.area.Watchers(handle) {
		s.Unwatch(player)
	}
	s.area.Remove(handle)
}

// Get returns the value with a handle, or nil.
func (s *Space[T]) Get(handle int32) *T { return s.area.Get(handle) }

// Len returns how many values there are.
func (s *Space[T]) Len() int { return s.area.Len() }

// Near returns the values that a client at a place would see, in the cells where they were
// at the last Tick.
func (s *Space[T]) Near(x, y float32) iter.Seq2[int32, *T] { return s.area.Near(x, y) }

// Watch shows a client what is near a value, wherever that goes: everything with the next
// Tick, and then what changes. A client watches from one place; an older viewer of the same
// player is ignored.
func (s *Space[T]) Watch(handle int32, who gate.Viewer) {
	was, known := s.cast.viewers[who.Player]
	if who.IsZero() || known && who.Before(was.Viewer) || was == (watch{who, handle}) || s.area.Get(handle) == nil {
		return
	}
	if known {
		s.cast.leave(s.area.Unwatch(who.Player), was.Viewer)
	}
	s.cast.viewers[who.Player] = watch{who, handle}
	s.area.Watch(handle, who.Player)
}

// Unwatch ends Watch: the client sees nothing, unless another space shows it something by now.
func (s *Space[T]) Unwatch(player troupe.Ref) {
	was, known := s.cast.viewers[player]
	if !known {
		return
	}
	s.cast.leave(s.area.Unwatch(player), was.Viewer)
	delete(s.cast.viewers, player)
	h := s.cast.head
	h.what = sayGone
	s.cast.check(was.Session.Push(s.cast.actor, Event, h.with()))
}

// Only shows a value to these players only, and to those who watch from it: for stealth and
// quests. Each of them costs a push of its own per Tick, so it is for exceptions.
func (s *Space[T]) Only(handle int32, players ...troupe.Ref) { s.area.Only(handle, players...) }

// Everybody ends Only.
func (s *Space[T]) Everybody(handle int32) { s.area.Everybody(handle) }

// Emit shows something that happens once, such as a blow, to those who see the value, with
// the next Tick. event is the game's own number.
func (s *Space[T]) Emit(handle, event int32, data []byte) { s.area.Emit(handle, event, data) }

// Tick shows what has changed since the last one. Call it at the end of the zone's own tick,
// 10 or 20 times a second.
func (s *Space[T]) Tick() {
	c := &s.cast
	c.head.seq++
	c.front = c.head.append(c.front[:0])
	s.area.Tick(c.front, c)
	c.check(c.news.Send(c.actor))
}

// A cast sends the frames of a space to gates.
type cast struct {
	actor   Actor
	head    head // of changes
	front   []byte
	viewers map[troupe.Ref]watch
	groups  []gate.Group // by the area's numbers
	news    gate.Batch   // of this tick: one message for each gate
}

// A watch is a client and the value from which it watches.
type watch struct {
	gate.Viewer
	handle int32
}

// Group implements space.Out.
func (c *cast) Group(who troupe.Ref, from, to int) {
	viewer := c.viewers[who].Viewer
	c.leave(from, viewer)
	for len(c.groups) <= to {
		c.groups = append(c.groups, gate.Group{})
	}
	c.groups[to].Add(viewer.Session)
}

func (c *cast) leave(group int, who gate.Viewer) {
	if group >= 0 {
		c.groups[group].Remove(who.Session)
	}
}

// Everything implements space.Out.
func (c *cast) Everything(who troupe.Ref, frame []byte) {
	viewer, h := c.viewers[who].Viewer, c.head
	h.what, h.fence, h.number = sayEverything, viewer.Fence, viewer.Number
	c.changes(viewer, h.with(frame))
}

// Changes implements space.Out.
func (c *cast) Changes(who troupe.Ref, frame []byte) { c.changes(c.viewers[who].Viewer, frame) }

func (c *cast) changes(who gate.Viewer, frame []byte) {
	_ = c.head.inParts(frame, func(part []byte) error { // Tick has the batch's error
		c.news.Session(c.actor, who.Session, Event, part, true)
		return nil
	})
}

// Shared implements space.Out.
func (c *cast) Shared(group int, frame []byte) {
	_ = c.head.inParts(frame, func(part []byte) error {
		c.news.Group(c.actor, &c.groups[group], Event, part, true)
		return nil
	})
}

// check notes that a gate could not be told: its clients go on with another session.
func (c *cast) check(err error) {
	if err != nil {
		c.actor.Node().Logger().Debug("live: not shown", "actor", c.actor.Ref(), "error", err)
	}
}
