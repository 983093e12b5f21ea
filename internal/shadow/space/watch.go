// SPDX-License-Identifier: MIT

package space

import "encoding/binary"

// Out receives the output of a Tick, in the order of its methods. The frame of Everything is valid
// only during the call. The other frames are valid until the next Tick.
type Out[K comparable] interface {
	// Group moves a watcher from one group to another. -1 means no group.
	Group(who K, from, to int)
	// Everything sends the full state to a new watcher, or one whose team changed. The frame has no
	// head.
	Everything(who K, frame []byte)
	// Changes sends a frame to one watcher.
	Changes(who K, frame []byte)
	// Shared sends a frame to all watchers of a group. Their individual frames come first, except
	// those about private entities, which follow.
	Shared(group int, frame []byte)
}

// A watcher sees the cells around its entity.
type watcher[T any, K comparable] struct {
	key   K
	e     *entity[T, K]
	seen  int // center cell of its last frame, or -1 if it needs the full state
	team  int64
	group int  // -1: none
	due   bool // in Area.due
}

// A group is the watchers with the same cell and team, which receive the same frames.
type group struct {
	groupKey
	n     int
	block []int // cells that they see
}

type groupKey struct {
	cell int
	team int64
}

// Watch makes who a watcher of the cells around an entity. The next tick sends it the full state,
// even if it was already watching. Watch reports whether the entity exists.
func (a *Area[T, K]) Watch(handle int32, who K) bool {
	e := a.find(handle)
	if e == nil {
		return false
	}
	a.watch(e, who)
	return true
}

// WatchAt is Watch for a fixed position. The watcher has no own entity and no team.
func (a *Area[T, K]) WatchAt(x, y float32, who K) {
	a.watch(&entity[T, K]{cell: a.grid.cell(x, y)}, who) // it is in no cell's members, so no frame has it
}

// MoveTo changes the position of a watcher of WatchAt. The next tick sends it only the cells that it has not seen.
func (a *Area[T, K]) MoveTo(x, y float32, who K) {
	w, cell := a.watchers[who], a.grid.cell(x, y)
	if w != nil && w.e.live == nil && w.e.cell != cell {
		w.e.cell = cell
		a.markDue(w)
	}
}

func (a *Area[T, K]) watch(e *entity[T, K], who K) {
	w := a.watchers[who]
	if w == nil {
		w = &watcher[T, K]{key: who, group: -1}
		a.watchers[who] = w
	}
	if w.e != e {
		w.release()
		w.e = e
		e.watchers = append(e.watchers, w)
	}
	w.seen = -1
	a.markDue(w)
}

// Unwatch removes a watcher, and returns the group that it was in, or -1.
func (a *Area[T, K]) Unwatch(who K) (group int) {
	delete(a.visions, who)
	a.hasVisions = len(a.visions) > 0
	w := a.watchers[who]
	if w == nil {
		return -1
	}
	delete(a.watchers, who)
	w.release()
	group = w.group
	a.ungroup(w)
	return group
}

// Watchers returns the watchers that are centered on an entity.
func (a *Area[T, K]) Watchers(handle int32) (out []K) {
	if e := a.find(handle); e != nil {
		for _, w := range e.watchers {
			out = append(out, w.key)
		}
	}
	return out
}

// Last returns a frame with the current state and the pending events of a watcher's own entity. Use
// it for a watcher that is removed with its entity before the next tick. It returns nil if the
// watcher has not been sent anything. head is the prefix of the frame.
func (a *Area[T, K]) Last(head []byte, who K) []byte {
	w := a.watchers[who]
	if w == nil || w.seen < 0 {
		return nil
	}
	var s sections
	a.write(&s, w.e, &a.scratch)
	s.all.events(w.e.handle, w.e.events)
	return s.append(binary.AppendUvarint(append([]byte(nil), head...), uint64(w.seen)), w.seen, w.team)
}

// release detaches the watcher from its entity.
func (w *watcher[T, K]) release() {
	if w.e == nil {
		return
	}
	rest := w.e.watchers[:0]
	for _, other := range w.e.watchers {
		if other != w {
			rest = append(rest, other)
		}
	}
	clear(w.e.watchers[len(rest):])
	w.e.watchers, w.e = rest, nil
}

// markDue makes the tick check whether w needs an individual frame.
func (a *Area[T, K]) markDue(w *watcher[T, K]) {
	if !w.due {
		w.due = true
		a.due = append(a.due, w)
	}
}

func (a *Area[T, K]) ungroup(w *watcher[T, K]) {
	if w.group >= 0 {
		g := &a.groups[w.group]
		if g.n--; g.n == 0 {
			delete(a.byKey, g.groupKey)
			a.unused = append(a.unused, w.group)
		}
		if a.teams[g.team]--; a.teams[g.team] == 0 {
			delete(a.teams, g.team)
		}
		w.group = -1
	}
}

// regroup moves a watcher to the group of its entity's cell and team.
func (a *Area[T, K]) regroup(w *watcher[T, K], out Out[K]) {
	k, from := groupKey{w.e.cell, w.e.team}, w.group
	if from >= 0 && a.groups[from].groupKey == k {
		return
	}
	a.ungroup(w)
	w.group = a.groupOf(k)
	a.groups[w.group].n++
	a.teams[w.e.team]++
	out.Group(w.key, from, w.group)
}

func (a *Area[T, K]) groupOf(k groupKey) int {
	i, ok := a.byKey[k]
	if ok {
		return i
	}
	if last := len(a.unused) - 1; last >= 0 {
		i, a.unused = a.unused[last], a.unused[:last]
	} else {
		i = len(a.groups)
		a.groups = append(a.groups, group{})
	}
	a.byKey[k] = i
	g := &a.groups[i]
	*g = group{groupKey: k, block: a.grid.block(g.block[:0], k.cell)}
	return i
}

// arrivals sends the newly visible cells to watchers that are new, or have changed their cell or
// team.
func (a *Area[T, K]) arrivals(head []byte, out Out[K]) {
	for _, w := range a.due {
		if w.e != nil {
			a.regroup(w, out)
		}
	}
	for _, w := range a.due {
		w.due = false
		if w.e != nil && (w.seen != w.e.cell || w.team != w.e.team) {
			a.arrive(w, head, out)
		}
	}
	clear(a.due)
	a.due = a.due[:0]
}

func (a *Area[T, K]) arrive(w *watcher[T, K], head []byte, out Out[K]) {
	begins := w.seen < 0 || w.team != w.e.team
	b := a.frame[:0]
	if begins {
		b = binary.AppendUvarint(b, uint64(a.grid.side))
		b = binary.AppendUvarint(b, uint64(a.grid.sight))
		b = binary.AppendUvarint(b, uint64(w.e.handle))
	} else {
		b = append(b, head...)
	}
	b = binary.AppendUvarint(b, uint64(w.e.cell))
	for _, c := range a.groups[w.group].block {
		if begins || !a.grid.sees(w.seen, c) {
			b = a.whole(c).append(b, c, w.e.team)
		}
	}
	a.frame, w.seen, w.team = b, w.e.cell, w.e.team
	if !begins {
		out.Changes(w.key, append([]byte(nil), b...))
		return
	}
	for _, e := range a.private {
		if e.only != nil {
			delete(e.only.shown, w.key)
		}
	}
	out.Everything(w.key, b)
}

// whole returns the full state of the public entities of cell i. It is cached for one tick.
func (a *Area[T, K]) whole(i int) *sections {
	c := &a.cells[i]
	if c.wholeAt != a.tick {
		c.wholeAt = a.tick
		c.whole.reset()
		for _, e := range c.members {
			if e.only == nil {
				a.write(&c.whole, e, &a.scratch)
			}
		}
	}
	return &c.whole
}

// framesKept is the capacity up to which a buffer of frames is always kept for the next tick.
const framesKept = 64 << 10

// freeAfterPeak returns the buffer of this tick's frames, or nil if it is far larger than they need.
func freeAfterPeak(frames []byte) []byte {
	if cap(frames) > max(framesKept, 8*len(frames)) {
		return nil
	}
	return frames
}

// share makes one frame for each group that has something to see.
func (a *Area[T, K]) share(head []byte, out Out[K]) {
	if len(a.touched) == 0 {
		return
	}
	b := a.shared[:0]
	for i := range a.groups {
		g := &a.groups[i]
		if g.n == 0 {
			continue
		}
		begin := len(b)
		b = binary.AppendUvarint(append(b, head...), uint64(g.cell))
		empty := len(b)
		for _, c := range g.block {
			if a.cells[c].touched {
				b = a.cells[c].now.append(b, c, g.team)
			}
		}
		if len(b) == empty {
			b = b[:begin]
			continue
		}
		out.Shared(i, b[begin:len(b):len(b)])
	}
	a.shared = freeAfterPeak(b)
}
