// SPDX-License-Identifier: MIT

// A room's area of interest. Each tick derives the space from the game's state, so a rollback of that state needs
// no further step.

package room

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
)

// An Area is a Space with an area of interest (AOI): each client receives only the values near its own, such
// as the creatures around its hero, or those in its Vision. V needs the directive //troupe:live with the word space.
//
// Keep an Area in the room's struct, set its fields in OnActivate, and list its address in Rules.Spaces. The game
// changes, adds and removes the values directly. Clients recognize a value by its pointer. The functions
// run after each Rules.Tick. They must not change the state, and their panics count like those of the rules.
type Area[V any] struct {
	// Grid divides the map into cells, and sets how many of them a client sees.
	Grid live.Grid
	// Values yields all values of the area, as pointers into the state and not to copies, such as a loop variable.
	// A stable order is faster than that of a map.
	//
	// A value must keep its address, so store it in a []*V and not in a []V. The area refuses a pointer into the
	// elements of a slice of the state: it logs an error, and clients receive neither that value nor its events.
	Values iter.Seq[*V]
	// At returns the position of a value.
	At func(value *V) (x, y float32)
	// Center returns the value from which the player of a seat watches, usually its hero. Without Vision, the player
	// sees the cells around that value, or no values if it is nil. Center is also called for a player who is Gone and
	// still watches the room.
	Center func(seat Seat) *V
	// Vision is optional, and gives fog of war. It calls see for each circle in which the player of a seat sees, such as
	// those around its hero, its base and its marches. The player receives the values in these circles and its Center,
	// and no others; see live.Space.WatchCircles. Center may then be omitted. Each player costs a separate push per tick.
	// Vision is not called for a player who is Gone, which sees no values, or after the Rules.Result of a seat.
	Vision func(seat Seat, see func(x, y, radius float32))
	// Camera returns the position around which a spectator sees the cells. Without Camera, spectators see no values.
	Camera func(spectator troupe.Ref) (x, y float32)
	// Hidden is optional. A hidden value is sent only to the players in seenBy, and to those who watch from that value.
	// Each of these players costs a separate push per tick. Hidden is called once more for a value that has left
	// Values, before its final state is sent. A panic in that call is only logged, and hides the value.
	Hidden func(value *V) (seenBy []troupe.Ref, hidden bool)

	room    *roomCore // nil until the room has started
	values  shownValues[V]
	viewers map[troupe.Ref]*areaViewer
	index   cellIndex[V]
	circles []live.Circle              // of the running call of Vision
	see     func(x, y, radius float32) // appends to circles
	// hasWarned is set once a center outside of Values has been logged.
	hasWarned bool
}

type areaViewer struct {
	gate.Viewer
	hasSeat, isWatching bool // in the present sync
	hasPlayed           bool // false for a former player who has returned as a spectator
}

func (a *Area[V]) open(r *roomCore) error {
	hasViewpoint := a.Center != nil || a.Vision != nil
	if a.Values == nil || a.At == nil || !hasViewpoint {
		return fmt.Errorf("%w: room.Area needs Values, At, and Center or Vision", troupe.ErrBadConfig)
	}
	a.see = func(x, y, radius float32) { a.circles = append(a.circles, live.Circle{X: x, Y: y, Radius: radius}) }
	a.room, a.viewers, a.index = r, map[troupe.Ref]*areaViewer{}, cellIndex[V]{}
	if a.Hidden != nil {
		r.Attach(lastCheck(a.hideBeforeLastTick)) // before the space, which ticks once more when it is deactivated
	}
	return a.values.open(r, a.Grid, a.At)
}

// A lastCheck is a troupe.Attachment that runs when the room moves or stops.
type lastCheck func()

func (lastCheck) TurnEnd() {}

func (check lastCheck) Deactivate(context.Context) error {
	check()
	return nil
}

func (a *Area[V]) watch(who gate.Viewer) { a.viewers[who.Player] = &areaViewer{Viewer: who} }

func (a *Area[V]) unwatch(player troupe.Ref) {
	delete(a.viewers, player)
	a.values.space.Unwatch(player)
}

func (a *Area[V]) sync(events []nearEvent) {
	a.index.isBuilt = false
	if !a.room.record.Data.ended() {
		a.room.guard(func() { a.sendChanges(events) })
		return
	}
	err := recovered(func() error { // a panic must not keep the room from ending
		a.sendChanges(events)
		return nil
	})
	if err != nil {
		a.room.logUnsent("Area", err)
	}
}

// The order of the steps lets clients receive the events and the final state of a value that leaves.
func (a *Area[V]) sendChanges(events []nearEvent) {
	a.values.addNew(a.Values)
	a.updateVisibility()
	for _, e := range events {
		if e.area == Space(a) {
			a.values.space.Emit(a.values.handleOf(e.value.(*V)), e.event, e.data)
		}
	}
	a.placePlayers()
	a.values.removeMissing()
	a.placeOtherViewers()
	a.values.space.Tick()
}

func (a *Area[V]) updateVisibility() {
	if a.Hidden == nil {
		return
	}
	for _, v := range a.values.present {
		seenBy, hidden := a.Hidden(v.value)
		switch {
		case hidden:
			a.hide(v, seenBy)
		case v.hidden:
			a.values.space.Everybody(v.handle)
			v.hidden = false
		}
	}
	for _, v := range a.values.missing {
		a.hideBeforeLastUpdate(v)
	}
}

func (a *Area[V]) hide(v *shownValue[V], seenBy []troupe.Ref) {
	if !v.hidden || !slices.Equal(seenBy, v.seenBy) {
		a.values.space.Only(v.handle, seenBy...)
		v.hidden, v.seenBy = true, slices.Clone(seenBy)
	}
}

func (a *Area[V]) hideBeforeLastTick() {
	for _, v := range a.values.present {
		a.hideBeforeLastUpdate(v)
	}
}

// hideBeforeLastUpdate never reveals a value, because the state may no longer have the reason for hiding it.
func (a *Area[V]) hideBeforeLastUpdate(v *shownValue[V]) {
	err := recovered(func() error {
		if seenBy, hidden := a.Hidden(v.value); hidden {
			a.hide(v, seenBy)
		}
		return nil
	})
	if err != nil {
		a.hide(v, nil)
		a.room.logUnsent("Area.Hidden", err)
	}
}

// placePlayers lets the players watch from their values, or in their circles.
func (a *Area[V]) placePlayers() {
	d := &a.room.record.Data
	for i := range d.Members {
		seat, v := Seat(i), a.viewers[d.Members[i].Player]
		if v == nil {
			continue
		}
		v.hasPlayed = v.hasPlayed || d.plays(seat)
		v.hasSeat = v.hasPlayed
		switch center := a.centerOf(seat); {
		case a.Vision == nil:
			a.values.space.Watch(center, v.Viewer) // it ignores the handle 0, and a repetition
			v.isWatching = center != 0
		case !v.hasSeat || d.Members[i].Status == Gone:
		case d.Members[i].isDecided(): // the room has ended, and the player keeps its last circles
			v.isWatching = true
		default:
			a.circles = a.circles[:0]
			a.Vision(seat, a.see)
			a.values.space.WatchCircles(center, a.circles, v.Viewer)
			v.isWatching = true
		}
	}
}

// centerOf returns the handle of a seat's Center, or 0.
func (a *Area[V]) centerOf(seat Seat) int32 {
	if a.Center == nil {
		return 0
	}
	center := a.Center(seat)
	handle, isPresent := a.values.presentHandleOf(center)
	isStray := center != nil && !isPresent && a.room.record.Data.plays(seat)
	if isStray && !a.hasWarned {
		a.hasWarned = true
		a.room.Logger().Warn("room: player has no center, because Area.Values does not yield the pointer that Area.Center returns", "seat", int(seat))
	}
	return handle
}

// placeOtherViewers handles the viewers that placePlayers has not placed.
func (a *Area[V]) placeOtherViewers() {
	for player, v := range a.viewers {
		switch {
		case v.isWatching:
		case v.hasSeat || a.Camera == nil:
			a.values.space.Unwatch(player)
		default:
			x, y := a.Camera(player)
			a.values.space.WatchAt(x, y, v.Viewer)
		}
		v.hasSeat, v.isWatching = false, false
	}
}

// Emit sends a one-time event, such as a hit, to the clients that see a value at the next tick. The value may
// be new, or may leave in that tick. event is a number that the game defines, and data is copied. A rollback of the
// state drops the event. Area.Hidden at that tick decides which clients receive it. Emit logs an error above Rules.MaxSnapshotBytes.
func (a *Area[V]) Emit(value *V, event int32, data []byte) {
	if a.room != nil && a.room.mayEmitNear(len(data)) {
		a.room.nearEvents.add(&a.room.record.Data, nearEvent{area: a, value: value, event: event, data: data})
	}
}

// maxNearEvents bounds the events between two ticks. A paused or ended room does not tick.
const maxNearEvents = 1 << 16

func (r *roomCore) mayEmitNear(size int) bool {
	if limit := r.rules.MaxSnapshotBytes; size > limit {
		r.logUnsent("Area.Emit", fmt.Errorf("%w: %d bytes exceed Rules.MaxSnapshotBytes, which is %d", troupe.ErrTooLarge, size, limit))
		return false
	}
	hasSpace := r.record.Data.emittedNear < maxNearEvents
	if !hasSpace {
		r.logUnsent("Area.Emit", fmt.Errorf("%w: more than %d events in one tick", troupe.ErrTooLarge, maxNearEvents))
	}
	return hasSpace
}

// A nearEvent is a call of Area.Emit.
type nearEvent struct {
	area  Space
	value any
	event int32
	data  []byte
}

// nearEvents wait for the next tick. Only the first record.emittedNear count, because a rollback restores that number.
type nearEvents struct {
	list []nearEvent
	data []byte // of all events
}

func (q *nearEvents) add(d *record, e nearEvent) {
	start := len(q.data)
	q.data = append(q.data, e.data...)
	e.data = q.data[start:]
	q.list = append(q.pending(d), e)
	d.emittedNear = len(q.list)
}

func (q *nearEvents) pending(d *record) []nearEvent { return q.list[:min(d.emittedNear, len(q.list))] }

func (q *nearEvents) clear(d *record) {
	clear(q.list)
	q.list, q.data, d.emittedNear = q.list[:0], q.data[:0], 0
}
