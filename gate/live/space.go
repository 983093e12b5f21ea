// SPDX-License-Identifier: MIT

package live

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/shadow/space"
)

// A Grid divides the square from (0, 0) to (Size, Size) into cells. A client's area of
// interest is its own cell and the cells around it. Positions outside the square belong to
// the nearest cell.
type Grid struct {
	Size float32
	Cell float32 // width and height of a cell, at most Size; at most 65,536 cells
	// Sight is how many cells are seen to each side. Defaults to 1, which is nine cells.
	Sight int
}

// A Circle covers the positions whose distance from (X, Y) is at most Radius, whatever the cells
// of the Grid are. It covers nothing if Radius is negative or NaN, or if X or Y is not finite.
type Circle struct{ X, Y, Radius float32 }

// Teamed must be implemented by types with `team` fields. Team 0 means no team.
type Teamed interface{ LiveTeam() int64 }

// A Space synchronizes many values of one type by area of interest: each client receives
// only nearby values, such as the creatures of a zone. The values are plain structs that
// the actor changes directly; Tick finds the changes. Keep a Space in the actor's struct
// and use it only on the actor's turn.
//
// Call Watch with a new gate.Viewer after each session event for which Change.Renews is
// true. The player's actor receives such an event when its client has missed frames, which
// are volatile, when the instance of the space's actor has ended, and when that actor's
// node has crashed.
type Space[T any] struct {
	_    noCopy
	area *space.Area[T, troupe.Ref]
	cast cast
	hook *spaceHook

	circles []space.Circle // a buffer of WatchCircles
}

// Open initializes the space. at returns the position of a value; it is called in each
// Tick and in Remove.
//
// Open returns ErrConfig for unsupported types and invalid grids.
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
		return fmt.Errorf("%w: %T has team fields but no LiveTeam method", ErrConfig, *new(T))
	}
	s.area, err = space.New[T, troupe.Ref](typ.sight, grid.Size, grid.Cell, cmp.Or(grid.Sight, 1), at, team)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrConfig, err)
	}
	if s.hook == nil {
		s.hook = new(spaceHook)
		if actor != nil { // a test of a zone's rules may pass no actor
			actor.Attach(s.hook)
		}
	}
	s.cast.end() // ends the viewers of an earlier Open
	s.cast = cast{roster: newRoster(actor, typ), typ: typ, from: make(map[troupe.Ref]int32)}
	s.cast.source |= timedSource
	s.cast.head = head{view: typ.number, source: s.cast.source}
	return nil
}

// Add adds a value, visible from the next Tick, and returns its handle. The handle is 1 or
// more and identifies the value to clients. The actor keeps using the pointer. Add returns
// 0 if the space already has a million values.
func (s *Space[T]) Add(value *T) (handle int32) { return s.area.Add(value) }

// Remove removes a value. Clients receive its final state and its events before it leaves.
// That happens at the next Tick, or at once for clients that Watch has centered on this value;
// Remove also calls Unwatch for those clients.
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

// Near returns the values that a client at a position would see, based on their cells at
// the last Tick.
func (s *Space[T]) Near(x, y float32) iter.Seq2[int32, *T] { return s.area.Near(x, y) }

// Watch centers a client's area of interest on a value and follows that value. The client
// receives a full snapshot at the next Tick, and then changes. A client watches from one
// value at a time. An older viewer of the same player is ignored.
func (s *Space[T]) Watch(handle int32, who gate.Viewer) {
	was, known := s.cast.viewers[who.Player]
	if who.IsZero() || known && who.Before(was) || was == who && s.cast.from[who.Player] == handle || s.area.Get(handle) == nil {
		return
	}
	s.addViewer(who, handle)
	s.area.Watch(handle, who.Player)
}

// WatchAt is Watch for a client without a value of its own, such as a spectator. Its area of
// interest is centered on a position, and it sees no team fields. A new viewer gets a full snapshot.
// A further call with the same viewer moves the position.
func (s *Space[T]) WatchAt(x, y float32, who gate.Viewer) {
	was, known := s.cast.viewers[who.Player]
	if who.IsZero() || known && who.Before(was) {
		return
	}
	if was == who && s.cast.from[who.Player] == 0 {
		s.area.MoveTo(x, y, who.Player)
		return
	}
	s.addViewer(who, 0)
	s.area.WatchAt(x, y, who.Player)
}

// WatchCircles is Watch for fog of war. The client receives only the values whose positions lie in
// one of the circles at a Tick, and the events of those values. It also receives the value of the
// handle own, and has that value's team. own may be 0.
//
// A new viewer gets a full snapshot. A further call with the same viewer replaces own and the
// circles, which are copied. The client keeps watching when its own value is removed. For the final
// state and the events of a removed value that the client has, the circles of the previous Tick count too.
//
// Such a client shares no frames with other clients, so it costs a separate push per Tick.
func (s *Space[T]) WatchCircles(own int32, circles []Circle, who gate.Viewer) {
	was, known := s.cast.viewers[who.Player]
	if who.IsZero() || known && who.Before(was) {
		return
	}
	if was != who || s.cast.from[who.Player] != fromCircles {
		s.addViewer(who, fromCircles)
	}
	s.circles = s.circles[:0]
	for _, c := range circles {
		s.circles = append(s.circles, space.Circle(c))
	}
	s.area.WatchCircles(own, s.circles, who.Player)
}

// fromCircles takes the place of a handle in cast.from, for a viewer of WatchCircles.
const fromCircles = -1

// addViewer records a viewer, and ends the earlier one of its player.
func (s *Space[T]) addViewer(who gate.Viewer, handle int32) {
	was, known := s.cast.viewers[who.Player]
	if known && was.Slot != who.Slot {
		s.Unwatch(who.Player)
	} else if known {
		s.cast.leave(s.area.Unwatch(who.Player), was)
	}
	s.cast.add(who)
	s.cast.from[who.Player] = handle
	s.hook.tick, s.hook.roster = s.Tick, &s.cast.roster
}

// Unwatch ends Watch, WatchAt and WatchCircles. The client's mirror becomes empty, unless another space
// has replaced this one.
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

// Only makes a value visible only to the given players and to those who watch from it, for
// stealth and quests. Each of these players costs a separate push per Tick, so use it
// sparingly.
func (s *Space[T]) Only(handle int32, players ...troupe.Ref) { s.area.Only(handle, players...) }

// Everybody undoes Only.
func (s *Space[T]) Everybody(handle int32) { s.area.Everybody(handle) }

// Emit sends a one-time event, such as a hit, to the clients that see the value, with the
// next Tick. event is a number that the game defines.
func (s *Space[T]) Emit(handle, event int32, data []byte) { s.area.Emit(handle, event, data) }

// Tick sends the changes since the previous Tick. Call it at the end of the zone's own
// tick, 10 or 20 times per second. Each frame carries the time of its Tick, by which
// clients interpolate.
func (s *Space[T]) Tick() {
	c := &s.cast
	c.head.seq = max(c.head.seq+1, uint64(time.Since(c.since).Milliseconds()))
	c.front = c.head.append(c.front[:0])
	s.area.SetSight(c.typ.encoder(c.legacy == 0))
	s.area.Tick(c.front, c)
	c.check(c.news.Send(c.actor))
	if c.head.seq >= c.nextRangeCheck {
		c.nextRangeCheck = c.head.seq + rangeCheckMillis
		s.checkRanges()
	}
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

// InstanceMoves implements instance.MoveObserver.
func (h *spaceHook) InstanceMoves() {
	if h.roster != nil {
		h.roster.moves = true
	}
}

// InstanceEnded implements troupe.Ender.
func (h *spaceHook) InstanceEnded() {
	if h.roster != nil {
		h.roster.end()
	}
}
