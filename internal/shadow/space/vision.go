// SPDX-License-Identifier: MIT

// Watchers of circles. Each gets its own frames, which put all entities and the center into cell 0. The client
// therefore keeps an entity until a record says that it has left.

package space

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// A vision is a watcher that sees the entities in its circles, and its own entity.
type vision[T any, K comparable] struct {
	key     K
	own     *entity[T, K] // or nil
	circles []Circle      // only valid ones

	// The state of the client after the previous tick.
	hasSnapshot bool
	shown       handleSet
	lastOwn     *entity[T, K]
	lastTeam    int64
	lastCircles []Circle
}

// visionBuffers is the memory that the visions of an area reuse.
type visionBuffers struct {
	visible handleSet
	records sections
	frames  []byte // of all visions in this tick
}

// WatchCircles makes who a watcher of the entities in circles, which is copied. It also sees the entity of the
// handle own, if there is one, and has its team. The next tick sends a new watcher the full state. A further call
// replaces the entity and the circles. The watcher stays when its entity is removed.
//
// Call Unwatch before a watcher changes between WatchCircles and Watch or WatchAt.
func (a *Area[T, K]) WatchCircles(own int32, circles []Circle, who K) {
	v := a.visions[who]
	if v == nil {
		v = &vision[T, K]{key: who}
		a.visions[who], a.hasVisions = v, true
	}
	v.own, v.circles = a.find(own), v.circles[:0]
	for _, c := range circles {
		if c.isValid() {
			v.circles = append(v.circles, c)
		}
	}
}

// sendVisions sends each watcher of circles at most one frame.
func (a *Area[T, K]) sendVisions(head []byte, out Out[K]) {
	if !a.hasVisions {
		return
	}
	a.log.handles.grow(len(a.entities))
	for _, e := range a.log.entities {
		a.cells[e.cell].changed = append(a.cells[e.cell].changed, e)
	}
	a.buffers.frames = a.buffers.frames[:0]
	for _, v := range a.visions {
		a.sendVision(v, head, out)
	}
	a.buffers.frames = freeAfterPeak(a.buffers.frames)
	for _, e := range a.log.entities {
		c := &a.cells[e.cell]
		clear(c.changed)
		c.changed = c.changed[:0]
	}
}

func (a *Area[T, K]) sendVision(v *vision[T, K], head []byte, out Out[K]) {
	if v.own != nil && v.own.last != nil {
		v.own = nil
	}
	ownHandle, team := int32(0), int64(0)
	if v.own != nil {
		ownHandle, team = v.own.handle, v.own.team
	}
	needsSnapshot := !v.hasSnapshot || v.own != v.lastOwn || team != v.lastTeam
	hasMoved := !slices.Equal(v.circles, v.lastCircles)
	if !needsSnapshot && !hasMoved && len(a.log.entities) == 0 {
		return
	}

	a.findVisible(v, needsSnapshot || hasMoved)
	if needsSnapshot {
		clear(v.shown)
	}
	records := a.writeVisible(v.shown, team)
	v.shown, a.buffers.visible = a.buffers.visible, v.shown
	v.hasSnapshot, v.lastOwn, v.lastTeam = true, v.own, team
	v.lastCircles = append(v.lastCircles[:0], v.circles...)

	const reach, onlyCell = 0, 0
	switch {
	case needsSnapshot:
		// With the real side, a client that changes to Watch and loses that snapshot can still read the next frames.
		b := binary.AppendUvarint(a.frame[:0], uint64(a.grid.side))
		b = binary.AppendUvarint(append(b, reach), uint64(ownHandle))
		a.frame = records.append(append(b, onlyCell), onlyCell, team)
		out.Everything(v.key, a.frame)
	case records.has(team):
		begin := len(a.buffers.frames)
		b := append(append(a.buffers.frames, head...), onlyCell)
		a.buffers.frames = records.append(b, onlyCell, team)
		out.Changes(v.key, slices.Clip(a.buffers.frames[begin:]))
	}
}

// findVisible sets buffers.visible to the entities of which v is told in this tick. Unless checksAll
// is set, it checks only the entities that have changed.
func (a *Area[T, K]) findVisible(v *vision[T, K], checksAll bool) {
	v.shown.grow(len(a.entities))
	a.buffers.visible.grow(len(a.entities))
	visible, candidates := a.buffers.visible, a.log.entities
	if checksAll {
		clear(visible)
		candidates = a.entities
	} else {
		for i := range visible {
			visible[i] = v.shown[i] &^ a.log.handles[i]
		}
	}
	for _, circle := range v.circles {
		box := a.grid.around(circle)
		if box.cells() > len(candidates) {
			v.addCovered(visible, circle, candidates)
			continue
		}
		for row := box.top; row <= box.bottom; row++ {
			for column := box.left; column <= box.right; column++ {
				if c := &a.cells[row*a.grid.side+column]; checksAll {
					v.addCovered(visible, circle, c.members)
				} else {
					v.addCovered(visible, circle, c.changed)
				}
			}
		}
	}
	if v.own != nil {
		visible.add(v.own.handle)
	}
	for _, e := range a.removed {
		if v.seesRemovalOf(e) {
			visible.add(e.handle)
		}
	}
}

func (v *vision[T, K]) addCovered(visible handleSet, circle Circle, entities []*entity[T, K]) {
	for _, e := range entities {
		if e != nil && circle.covers(e.x, e.y) && e.isVisibleTo(v.key) {
			visible.add(e.handle)
		}
	}
}

// seesRemovalOf also accepts the circles of the previous tick, because a unit's circle vanishes with the unit.
func (v *vision[T, K]) seesRemovalOf(e *entity[T, K]) bool {
	if e == v.lastOwn {
		return true
	}
	isCovered := anyCovers(v.circles, e.x, e.y) || v.shown.has(e.handle) && anyCovers(v.lastCircles, e.x, e.y)
	return isCovered && e.isVisibleTo(v.key)
}

// writeVisible returns the records that bring a client from the entities in shown to those in buffers.visible.
// It takes the removed entities out of buffers.visible.
func (a *Area[T, K]) writeVisible(shown handleSet, team int64) *sections {
	s, visible := &a.buffers.records, a.buffers.visible
	s.reset()
	for i := range visible {
		for due := (visible[i] ^ shown[i]) | (visible[i] & a.log.handles[i]); due != 0; due &= due - 1 {
			handle := int32(i*64 + bits.TrailingZeros64(due))
			if !visible.has(handle) {
				s.all.open(handle, Left)
				continue
			}
			e := a.entities[handle-1]
			a.writeEntity(s, e, shown.has(handle), team)
			if e.last != nil {
				s.all.open(handle, Left)
				visible.remove(handle)
			}
		}
	}
	return s
}

func (a *Area[T, K]) writeEntity(s *sections, e *entity[T, K], isKnown bool, team int64) {
	c := &change{}
	if a.log.handles.has(e.handle) {
		c = &a.log.changes[e.change]
	}
	switch {
	case !isKnown || c.needsFullState:
		a.write(s, e, &a.scratch)
	case e.team == team:
		c.write(s, e.handle, team)
	default:
		c.write(s, e.handle, 0)
	}
	s.all.events(e.handle, c.events)
}
