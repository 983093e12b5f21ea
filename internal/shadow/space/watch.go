// SPDX-License-Identifier: MIT

package space

import "encoding/binary"

// Out takes what a Tick has to tell, in this order. The frame of Everything is valid during the
// call, the others are until the next Tick.
type Out[K comparable] interface {
	// Group brings a watcher from one group into another; -1: none.
	Group(who K, from, to int)
	// Everything is for a watcher who begins. It comes without head.
	Everything(who K, frame []byte)
	// Changes is for one watcher.
	Changes(who K, frame []byte)
	// Shared is for all watchers of a group. They got what was for them alone before, but for
	// entities that not all may see.
	Shared(group int, frame []byte)
}

// A watcher sees what is around an entity.
type watcher[T any, K comparable] struct {
	key   K
	e     *entity[T, K]
	seen  int // centre of its last frame, -1: it has to get everything
	team  int64
	group int  // -1: none
	due   bool // in Area.due
}

// A group is the watchers who see the same.
type group struct {
	groupKey
	n     int
	block []int // cells that they see
}

type groupKey struct {
	cell int
	team int64
}

// Watch shows somebody what is around an entity, from the next tick on: everything first,
// also to those who watched before. It reports whether there is such an entity.
func (a *Area[T, K]) Watch(handle int32, who K) bool {
	e := a.find(handle)
	if e == nil {
		return false
	}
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
	a.owe(w)
	return true
}

// Unwatch ends Watch and returns the group that the watcher was in; -1: none.
func (a *Area[T, K]) Unwatch(who K) (group int) {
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

// Watchers returns those who watch from an entity.
func (a *Area[T, K]) Watchers(handle int32) (out []K) {
	if e := a.find(handle); e != nil {
		for _, w := range e.watchers {
			out = append(out, w.key)
		}
	}
	return out
}

// Last returns a frame with the present state and the pending events of the entity that a watcher
// watches from, for a watcher that ends with it before the next tick. It is nil if the watcher
// has not been shown anything. head is what all frames of changes begin with.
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

// release takes the watcher from its entity.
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

// owe has the next tick look at what a watcher has not seen.
func (a *Area[T, K]) owe(w *watcher[T, K]) {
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

// regroup brings a watcher to those who see the same.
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

// arrivals tells watchers who have come into a cell, or begin, what is new to them.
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

// whole returns all that is in a cell for everybody to see.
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

// sharedKept bytes for frames are kept however few a tick needs.
const sharedKept = 64 << 10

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
	if a.shared = b; cap(b) > max(sharedKept, 8*len(b)) {
		a.shared = nil // a crowd has left
	}
}
