// SPDX-License-Identifier: MIT

package space

import (
	"cmp"
	"iter"
	"slices"

	"github.com/troupe-go/troupe/internal/shadow"
)

// An Area holds the entities of a zone, and what each watcher has been sent. T is the entities'
// struct type, and K identifies watchers. An Area is not safe for concurrent use.
type Area[T any, K comparable] struct {
	sight *shadow.Sight
	grid  grid
	at    func(*T) (x, y float32)
	team  func(*T) int64 // nil: there are no teams
	flat  bool           // sight.Flat(shadow.All): fields can be appended directly
	place *shadow.Place  // the fast path for positions, or nil

	tick     uint64
	entities []*entity[T, K]  // by handle - 1
	released []releasedHandle // released handles, oldest first
	count    int
	private  []*entity[T, K] // entities restricted by Only
	cells    []cell[T, K]
	touched  []int // cells with records
	watchers map[K]*watcher[T, K]
	due      []*watcher[T, K] // watchers that may need an individual frame
	groups   []group
	byKey    map[groupKey]int // index in groups
	unused   []int            // groups without watchers
	teams    map[int64]int    // number of watchers per team
	removed  []*entity[T, K]  // the entities that leave in this tick

	visions    map[K]*vision[T, K]
	hasVisions bool // len(visions) > 0
	log        changeLog[T, K]
	buffers    visionBuffers

	look    shadow.Look
	used    bool // look has changes
	scratch T
	frame   []byte
	shared  []byte // the frames of all groups in this tick
}

// An entity is an object that watchers can see.
type entity[T any, K comparable] struct {
	// Each tick reads the fields up to shadow.
	live   *T
	last   *final[T] // set by Remove
	x, y   float32   // the position at the last tick, or at the removal
	cell   int       // -1: not shown yet
	team   int64
	handle int32
	// isSimple allows the fast path Area.place: the entity is public, has no events, and stays in its cell.
	isSimple bool
	shadow   T

	again    bool // it must be sent in full again
	events   []byte
	watchers []*watcher[T, K]
	only     *private[K] // nil: visible to all watchers
	change   int32       // index in Area.log, if the log has the entity
	listed   bool        // in Area.private
}

// final is an entity as it was when it was removed.
type final[T any] struct {
	value T
	cell  int
	team  int64
}

type cell[T any, K comparable] struct {
	members []*entity[T, K] // by handle
	changed []*entity[T, K] // those of Area.log, during sendVisions
	now     sections        // of this tick
	whole   sections        // the full state of the cell
	wholeAt uint64          // the tick in which whole was encoded
	touched bool
}

// releasedHandle is a released handle. It is not reused while frames that name it may be in transit.
type releasedHandle struct {
	handle int32
	since  uint64
}

// handleReuseTicks is the number of ticks for which a released handle is not reused.
const handleReuseTicks = 100

// New creates an area over the square from (0, 0) to (size, size). A watcher sees seen cells in
// each direction. at returns an entity's position. team, which may be nil, returns its team, or 0
// for none. Both are called in every tick.
func New[T any, K comparable](sight *shadow.Sight, size, cellSize float32, seen int, at func(*T) (x, y float32), team func(*T) int64) (*Area[T, K], error) {
	g, err := newGrid(size, cellSize, seen)
	if err != nil {
		return nil, err
	}
	a := &Area[T, K]{
		sight: sight, grid: g, at: at, team: team, flat: sight.Flat(shadow.All), used: true,
		cells: make([]cell[T, K], g.side*g.side), watchers: make(map[K]*watcher[T, K]), teams: make(map[int64]int), byKey: make(map[groupKey]int),
		place: sight.Place(), visions: make(map[K]*vision[T, K]),
	}
	return a, nil
}

// SetSight changes the encoding from the next tick on. sight describes the same type.
func (a *Area[T, K]) SetSight(sight *shadow.Sight) { a.sight = sight }

// Add adds an entity and returns its handle, which is positive. It returns 0 if all MaxEntities
// handles are in use. The entity is visible from the next tick on.
func (a *Area[T, K]) Add(live *T) int32 {
	e := &entity[T, K]{live: live, cell: -1}
	if len(a.released) > 0 && a.tick-a.released[0].since > handleReuseTicks {
		e.handle = a.released[0].handle
		a.released = a.released[1:]
		a.entities[e.handle-1] = e
	} else if len(a.entities) == MaxEntities {
		return 0
	} else {
		a.entities = append(a.entities, e)
		e.handle = int32(len(a.entities))
	}
	a.count++
	return e.handle
}

// Remove removes an entity. The next tick sends its final state and its events, and then that it
// left. The caller must first remove the watchers that are centered on it; see Watchers and Last.
func (a *Area[T, K]) Remove(handle int32) {
	if e := a.find(handle); e != nil {
		e.x, e.y = a.at(e.live)
		e.last = &final[T]{value: *e.live, cell: a.grid.cell(e.x, e.y), team: a.teamOf(e)}
		e.live = &e.last.value // the caller may reuse its struct
		a.count--
	}
}

func (a *Area[T, K]) find(handle int32) *entity[T, K] {
	if handle < 1 || int(handle) > len(a.entities) {
		return nil
	}
	if e := a.entities[handle-1]; e != nil && e.last == nil {
		return e
	}
	return nil
}

// Get returns the entity of a handle, or nil.
func (a *Area[T, K]) Get(handle int32) *T {
	if e := a.find(handle); e != nil {
		return e.live
	}
	return nil
}

// Len returns how many entities there are.
func (a *Area[T, K]) Len() int { return a.count }

// All yields the entities.
func (a *Area[T, K]) All(yield func(*T) bool) {
	for _, e := range a.entities {
		if e != nil && e.last == nil && !yield(e.live) {
			return
		}
	}
}

// Near returns the entities in the cells that a watcher at (x, y) would see, as of the last tick.
func (a *Area[T, K]) Near(x, y float32) iter.Seq2[int32, *T] {
	return func(yield func(int32, *T) bool) {
		var room [9]int
		for _, c := range a.grid.block(room[:0], a.grid.cell(x, y)) {
			for _, e := range a.cells[c].members {
				if e.last == nil && !yield(e.handle, e.live) {
					return
				}
			}
		}
	}
}

// Emit shows an event of an entity in the next tick. data is copied.
func (a *Area[T, K]) Emit(handle int32, event int32, data []byte) {
	if e := a.find(handle); e != nil {
		e.events, e.isSimple = appendEvent(e.events, event, data), false
	}
}

// Tick compares every entity with its shadow, and passes the resulting frames to out. head is the
// prefix of every frame of changes.
func (a *Area[T, K]) Tick(head []byte, out Out[K]) {
	a.tick++
	for _, c := range a.touched {
		a.cells[c].now.reset()
		a.cells[c].touched = false
	}
	a.touched = a.touched[:0]
	a.compareAll()
	a.arrivals(head, out)
	a.share(head, out)
	a.sendVisions(head, out)
	a.sendPrivate(head, out)
	a.log.reset()
	a.releaseRemoved()
}

// compareAll encodes the changes of all entities. Most of them stand still or only move, which needs no call of compare.
func (a *Area[T, K]) compareAll() {
	for _, e := range a.entities {
		if e == nil {
			continue
		}
		if e.last != nil {
			a.leave(e)
			continue
		}
		x, y := a.at(e.live)
		if x != e.x || y != e.y {
			e.x, e.y = x, y
			if a.grid.cell(x, y) != e.cell {
				e.isSimple = false
			}
			if a.hasVisions {
				a.log.of(e) // even a move that changes no field can cross a circle
			}
		}
		if e.isSimple && (a.team == nil || a.team(e.live) == e.team) {
			if field, ok := a.place.Step(pointer(e.live), pointer(&e.shadow)); ok {
				if field != 0 {
					a.now(e.cell).all.place(e.handle, field)
					if a.hasVisions {
						a.log.addPlace(e, field)
					}
				}
				continue
			}
		}
		a.compare(e, a.grid.cell(e.x, e.y), a.teamOf(e))
		e.isSimple = a.place != nil && e.only == nil
	}
}

// now returns this tick's records of cell i, and marks the cell as touched.
func (a *Area[T, K]) now(i int) *sections {
	c := &a.cells[i]
	if !c.touched {
		c.touched = true
		a.touched = append(a.touched, i)
	}
	return &c.now
}

// records returns the records that receive this tick's changes of e.
func (a *Area[T, K]) records(e *entity[T, K]) *sections {
	if e.only != nil {
		return &e.only.now
	}
	return a.now(e.cell)
}

func (a *Area[T, K]) teamOf(e *entity[T, K]) int64 {
	if a.team == nil {
		return 0
	}
	return a.team(e.live)
}

// compare encodes the changes of one entity since the last tick. to is its current cell.
func (a *Area[T, K]) compare(e *entity[T, K], to int, team int64) {
	if to != e.cell || team != e.team || e.again {
		a.move(e, to, team)
		return
	}
	if a.flat && e.only == nil && !a.hasVisions {
		a.append(e)
		return
	}
	a.diff(e.live, &e.shadow)
	n := a.look.Count()
	if n == 0 && len(e.events) == 0 {
		return
	}
	if a.hasVisions {
		a.log.addLook(e, &a.look)
	}
	s := a.records(e)
	if n > 0 {
		if all := a.look.For(shadow.All); len(all) > 0 {
			s.all.change(e.handle, n, all)
		}
		if own := a.look.For(shadow.Team); len(own) > 0 && a.present(team) {
			s.team(team).change(e.handle, n, own)
		}
	}
	a.writeEvents(s, e)
}

// append is the fast path of compare for flat types. It encodes directly into the cell's records.
func (a *Area[T, K]) append(e *entity[T, K]) {
	r := &a.cells[e.cell].now.all
	start := len(r.b)
	b, n := a.sight.Append(appendStep(r.b, e.handle-r.last, Changed), pointer(e.live), pointer(&e.shadow))
	switch {
	case n == 0 && len(e.events) == 0:
		return
	case n == 1:
		b[start] |= One
	default:
		b = append(b, 0)
	}
	r.b, r.last = b, e.handle
	a.writeEvents(a.now(e.cell), e)
}

// diff encodes the changes of live into a.look, and updates its shadow before.
func (a *Area[T, K]) diff(live, before *T) {
	if a.used {
		want := shadow.All
		if a.team != nil {
			want |= shadow.Team
		}
		a.look.Begin(want, "")
	}
	a.sight.Diff(&a.look, pointer(live), pointer(before))
	a.used = a.look.Count() > 0
}

// write encodes the full state of an entity, and overwrites before with its shadow.
func (a *Area[T, K]) write(s *sections, e *entity[T, K], before *T) {
	var zero T
	*before = zero
	a.diff(e.live, before)
	s.all.enter(e.handle, a.look.For(shadow.All))
	if own := a.look.For(shadow.Team); len(own) > 0 && e.team != 0 { // even without watchers: one may join in this tick
		s.team(e.team).change(e.handle, 2, own)
	}
}

// present reports whether team has a watcher.
func (a *Area[T, K]) present(team int64) bool { return team != 0 && a.teams[team] > 0 }

// move encodes an entity in full after its cell, team or visibility has changed.
func (a *Area[T, K]) move(e *entity[T, K], to int, team int64) {
	if e.cell != to {
		a.unlink(e)
		members := &a.cells[to].members
		i, _ := slices.BinarySearchFunc(*members, e.handle, byHandle)
		*members = slices.Insert(*members, i, e)
	}
	leavesCell := e.only == nil && e.cell != to
	becomesPrivate := e.only != nil && e.again
	if e.cell >= 0 && (leavesCell || becomesPrivate) {
		a.now(e.cell).all.open(e.handle, Left)
	}
	e.cell, e.team, e.again = to, team, false
	for _, w := range e.watchers {
		a.markDue(w)
	}
	if a.hasVisions {
		*a.log.of(e) = change{needsFullState: true, events: e.events}
	}
	s := a.records(e)
	a.write(s, e, &e.shadow)
	a.writeEvents(s, e)
}

// writeEvents encodes the events of an entity. It keeps those of a private entity for sendPrivate.
func (a *Area[T, K]) writeEvents(s *sections, e *entity[T, K]) {
	s.all.events(e.handle, e.events)
	if e.only == nil {
		e.events = e.events[:0]
	}
}

func byHandle[T any, K comparable](e *entity[T, K], handle int32) int {
	return cmp.Compare(e.handle, handle)
}

func (a *Area[T, K]) unlink(e *entity[T, K]) {
	if e.cell < 0 {
		return
	}
	members := &a.cells[e.cell].members
	if i, ok := slices.BinarySearchFunc(*members, e.handle, byHandle); ok {
		*members = slices.Delete(*members, i, i+1)
	}
}

// leave writes the last changes and events of a removed entity, and that it left.
func (a *Area[T, K]) leave(e *entity[T, K]) {
	a.compare(e, e.last.cell, e.last.team)
	a.records(e).all.open(e.handle, Left)
	a.unlink(e)
	a.removed = append(a.removed, e)
	if a.hasVisions {
		a.log.of(e)
	}
}

func (a *Area[T, K]) releaseRemoved() {
	for _, e := range a.removed {
		a.entities[e.handle-1] = nil
		a.released = append(a.released, releasedHandle{e.handle, a.tick})
	}
	clear(a.removed)
	a.removed = a.removed[:0]
}
