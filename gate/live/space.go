// SPDX-License-Identifier: MIT

package live

import (
	"cmp"
	"context"
	"fmt"
	"iter"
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
// Give Watch a new gate.Viewer after each session event for which Change.Renews. The player's
// actor gets one when its client has missed frames, which are volatile, and when the instance of
// the space's actor has ended or its node has crashed.
type Space[T any] struct {
	_    noCopy
	area *space.Area[T, troupe.Ref]
	cast cast
	hook *spaceHook
}

// Open makes the space ready. at returns where a value is; it is called in each Tick, and in Remove.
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
	if s.hook == nil {
		s.hook = new(spaceHook)
		if actor != nil { // tests of a zone's rules need none
			actor.Attach(s.hook)
		}
	}
	s.cast.end() // of an earlier Open
	s.cast = cast{roster: newRoster(actor, typ), typ: typ, from: make(map[troupe.Ref]int32)}
	s.cast.head = head{view: typ.number, source: s.cast.source}
	return nil
}

// Add puts a value into the space, to be seen from the next Tick on, and returns its handle:
// the number by which clients know it, 1 or more. The pointer stays the actor's. It returns 0
// when a million values are there.
func (s *Space[T]) Add(value *T) (handle int32) { return s.area.Add(value) }

// Remove takes a value out. Clients get its present state and its events, then it leaves: with
// the next Tick, or at once for those who watch from it, which Remove Unwatches.
func (s *Space[T]) Remove(handle int32) {
	for _, player := range s.area.Watchers(handle) {
		if frame := s.area.Last(s.cast.head.append(nil), player); frame != nil {
			s.cast.push(s.cast.viewers[player], frame)
		}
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
	if who.IsZero() || known && who.Before(was) || was == who && s.cast.from[who.Player] == handle || s.area.Get(handle) == nil {
		return
	}
	if known && was.Slot != who.Slot {
		s.Unwatch(who.Player)
	} else if known {
		s.cast.leave(s.area.Unwatch(who.Player), was)
	}
	s.cast.add(who)
	s.cast.from[who.Player] = handle
	s.hook.tick, s.hook.roster = s.Tick, &s.cast.roster
	s.area.Watch(handle, who.Player)
}

// Unwatch ends Watch: the client sees nothing, unless another space shows it something by now.
func (s *Space[T]) Unwatch(player troupe.Ref) {
	was, known := s.cast.viewers[player]
	if !known {
		return
	}
	s.cast.leave(s.area.Unwatch(player), was)
	delete(s.cast.from, player)
	h := s.cast.head
	h.what = sayGone
	s.cast.push(was, h.with())
	s.cast.remove(was)
	if len(s.cast.viewers) == 0 {
		*s.hook = spaceHook{}
	}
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
	s.area.SetSight(c.typ.encoder(c.legacy == 0))
	s.area.Tick(c.front, c)
	c.check(c.news.Send(c.actor))
}

// A spaceHook ties a space to its actor's instance. It is empty while the space has no viewers,
// so that the actor does not keep a space that the game has dropped.
type spaceHook struct {
	tick   func()
	roster *roster
}

// TurnEnd implements troupe.Attachment.
func (*spaceHook) TurnEnd() {}

// Deactivate implements troupe.Attachment: the changes since the last Tick are shown, too.
func (h *spaceHook) Deactivate(context.Context) error {
	if h.tick != nil {
		h.tick()
	}
	return nil
}

// InstanceEnded implements troupe.Ender.
func (h *spaceHook) InstanceEnded() {
	if h.roster != nil {
		h.roster.end()
	}
}

// A cast sends the frames of a space to gates.
type cast struct {
	roster
	typ    *shown
	head   head // of changes
	front  []byte
	from   map[troupe.Ref]int32 // the handle from which each viewer watches
	groups []audience           // by the area's numbers
	news   gate.Batch           // of this tick: one message for each gate
}

// Group implements space.Out.
func (c *cast) Group(who troupe.Ref, from, to int) {
	viewer := c.viewers[who]
	c.leave(from, viewer)
	for len(c.groups) <= to {
		c.groups = append(c.groups, nil)
	}
	c.groups[to].add(viewer)
}

func (c *cast) leave(group int, who gate.Viewer) {
	if group >= 0 {
		c.groups[group].remove(who)
	}
}

// Everything implements space.Out.
func (c *cast) Everything(who troupe.Ref, frame []byte) {
	viewer, h := c.viewers[who], c.head
	h.what, h.fence, h.number = sayEverything, viewer.Fence, viewer.Number
	c.changes(viewer, h.with(frame))
}

// Changes implements space.Out.
func (c *cast) Changes(who troupe.Ref, frame []byte) { c.changes(c.viewers[who], frame) }

func (c *cast) changes(who gate.Viewer, frame []byte) {
	_ = c.head.inParts(who.Slot, frame, func(part []byte) error { // Tick has the batch's error
		c.news.Session(c.actor, who.Session, Event, part, true)
		return nil
	})
}

// Shared implements space.Out.
func (c *cast) Shared(group int, frame []byte) {
	for i := range c.groups[group] {
		g := &c.groups[group][i]
		_ = c.head.inParts(g.slot, frame, func(part []byte) error {
			c.news.Group(c.actor, &g.Group, Event, part, true)
			return nil
		})
	}
}

// push sends a frame between two ticks. It is not volatile.
func (c *cast) push(who gate.Viewer, frame []byte) {
	c.check(c.head.inParts(who.Slot, frame, func(part []byte) error { return who.Session.Push(c.actor, Event, part) }))
}
