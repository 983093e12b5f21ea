// SPDX-License-Identifier: MIT

package space

import (
	"encoding/binary"
	"slices"
	"unsafe"
)

// private holds the viewers of an entity that Only has restricted.
type private[K comparable] struct {
	may   map[K]struct{}
	shown map[K]int // the cell in which each viewer was last sent the entity
	now   sections  // of this tick
}

// Only restricts an entity to the given watchers and the entity's own watchers.
func (a *Area[T, K]) Only(handle int32, who ...K) {
	e := a.find(handle)
	if e == nil {
		return
	}
	if e.only == nil {
		e.only = &private[K]{may: make(map[K]struct{}, len(who)), shown: make(map[K]int)}
		e.again = e.cell >= 0
	}
	e.isSimple = false
	if !e.listed {
		e.listed = true
		a.private = append(a.private, e)
	}
	clear(e.only.may)
	for _, k := range who {
		e.only.may[k] = struct{}{}
	}
	if a.hasVisions {
		a.log.of(e)
	}
}

// isVisibleTo reports whether e is public, or Only has named who.
func (e *entity[T, K]) isVisibleTo(who K) bool {
	if e.only == nil {
		return true
	}
	_, named := e.only.may[who]
	return named
}

// Everybody ends Only.
func (a *Area[T, K]) Everybody(handle int32) {
	e := a.find(handle)
	if e == nil || e.only == nil {
		return
	}
	// If the entity has not been hidden yet, sending it in full again is harmless.
	e.only, e.again = nil, true
}

// sendPrivate sends the frames of private entities to the watchers that may see them, and hides the
// entities from the others. It does not serve the watchers of circles.
func (a *Area[T, K]) sendPrivate(head []byte, out Out[K]) {
	for _, e := range a.private {
		p := e.only
		if p == nil {
			continue
		}
		for k := range p.may {
			a.sendPrivateTo(k, e, head, out)
		}
		for _, w := range e.watchers {
			if _, done := p.may[w.key]; !done {
				a.sendPrivateTo(w.key, e, head, out)
			}
		}
		for k, cell := range p.shown {
			if !a.mayWatch(e, k) {
				a.hide(k, e, cell, head, out)
			}
		}
		p.now.reset()
		e.events = e.events[:0]
	}
	a.private = slices.DeleteFunc(a.private, func(e *entity[T, K]) bool {
		e.listed = e.only != nil && e.last == nil
		return !e.listed
	})
}

func (a *Area[T, K]) mayWatch(e *entity[T, K], who K) bool {
	w := a.watchers[who]
	if w == nil || w.seen < 0 || !a.grid.sees(w.seen, e.cell) {
		return false
	}
	return e.isVisibleTo(who) || w.e == e
}

func (a *Area[T, K]) sendPrivateTo(who K, e *entity[T, K], head []byte, out Out[K]) {
	if !a.mayWatch(e, who) {
		return
	}
	p, w := e.only, a.watchers[who]
	s := &p.now
	if _, knows := p.shown[who]; !knows {
		s = new(sections)
		a.write(s, e, &a.scratch)
		s.all.events(e.handle, e.events)
		if e.last != nil {
			s.all.open(e.handle, Left)
		}
	}
	p.shown[who] = e.cell
	if s.has(w.team) {
		frame := binary.AppendUvarint(append([]byte(nil), head...), uint64(w.seen))
		out.Changes(who, s.append(frame, e.cell, w.team))
	}
}

func (a *Area[T, K]) hide(who K, e *entity[T, K], cell int, head []byte, out Out[K]) {
	delete(e.only.shown, who)
	w := a.watchers[who]
	if w == nil || w.seen < 0 {
		return
	}
	var r records
	r.open(e.handle, Left)
	frame := binary.AppendUvarint(append([]byte(nil), head...), uint64(w.seen))
	out.Changes(who, appendSection(frame, cell, r.b))
}

func pointer[T any](p *T) unsafe.Pointer { return unsafe.Pointer(p) }
