// SPDX-License-Identifier: MIT

package live

import (
	"fmt"
	"iter"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow/space"
)

// A Seen is a client's copy of one value of a Space. The same Seen is used for as long as
// the value stays visible.
type Seen[T any] struct {
	// Handle is the value's number in its space.
	Handle int32
	// State holds the visible fields. It is updated in place.
	State T
	// Tag is free for the client's own use.
	Tag any

	cell int
	mark uint64 // SpaceMirror.marks when it was last shown
	news news
}

// news is the effect of a push on a Seen.
type news uint8

const (
	newsEntered news = 1 << iota
	newsChanged
)

// A SpaceMirror is a client's copy of the visible part of a Space, for bots and tests.
// Pass it all pushes, from one goroutine. The zero value is ready to use.
//
// A mirror that the server does not show again is emptied 1 s after a new session has begun.
type SpaceMirror[T any] struct {
	// The callbacks are optional. After a push is applied, they run in this order:
	// OnEnter, OnChange, OnEvent, OnLeave.
	OnEnter, OnChange, OnLeave func(*Seen[T])
	// OnEvent receives the events of Space.Emit. data is valid only during the call.
	OnEvent func(e *Seen[T], event int32, data []byte)
	// Slot selects the space that was given gate.Viewer.InSlot. Set it before the first push.
	Slot uint8

	inflow[T]
	side   uint64 // cells in a row
	reach  uint64 // cells seen to each side
	centre uint64
	own    int32
	seen   []*Seen[T] // by handle
	marks  uint64
	spare  T // receives the changes of unknown values

	touched []*Seen[T]
	events  []occurrence[T]
	parting []parting
}

type occurrence[T any] struct {
	e     *Seen[T]
	event int32
	data  []byte
}

// parting is a value that has left a cell. It may have entered another one.
type parting struct {
	handle int32
	cell   uint64
}

// Own returns the value from which the client watches, or nil.
func (m *SpaceMirror[T]) Own() *Seen[T] { return m.Get(m.own) }

// Get returns the value with a handle if the client sees it, or nil.
func (m *SpaceMirror[T]) Get(handle int32) *Seen[T] {
	if handle >= 0 && int(handle) < len(m.seen) {
		return m.seen[handle]
	}
	return nil
}

// All returns the visible values, ordered by handle.
func (m *SpaceMirror[T]) All() iter.Seq[*Seen[T]] {
	return func(yield func(*Seen[T]) bool) {
		for _, e := range m.seen {
			if e != nil && !yield(e) {
				return
			}
		}
	}
}

// Take applies a push and reports whether it was used. It ignores pushes of other views
// and late pushes from a previous space.
//
// An error means that the push does not match the type and may be partly applied. Log in
// again to receive a full snapshot.
func (m *SpaceMirror[T]) Take(event int32, data []byte) (counted bool, err error) {
	var h head
	frame, ok, err := m.open(&h, m.Slot, event, data)
	if !ok {
		return false, err
	}
	switch {
	case h.what == sayEverything:
		if h.source != m.now.source { // another source has other handles
			m.clear()
			m.tell()
		}
		m.now, m.shown = h, true
		err = m.everything(frame)
	case !m.shown || h.source != m.now.source || h.seq < m.now.seq:
		return false, nil
	case h.what == sayGone:
		m.clear()
		m.shown = false
	default:
		err = m.changes(&numbers{b: frame})
	}
	m.now.seq = h.seq
	m.tell()
	if err != nil {
		return true, fmt.Errorf("live: view %d: %w", h.view, err)
	}
	return true, nil
}

func (m *SpaceMirror[T]) everything(frame []byte) error {
	m.marks++
	f := &numbers{b: frame}
	m.side, m.reach, m.own = f.next(), f.next(), int32(f.next())
	if m.side == 0 || m.side*m.side > space.MaxCells {
		return errHead
	}
	if err := m.changes(f); err != nil {
		return err
	}
	for _, e := range m.seen {
		if e != nil && e.mark != m.marks {
			m.drop(e)
		}
	}
	return nil
}

func (m *SpaceMirror[T]) changes(f *numbers) error {
	before := m.centre
	m.centre = f.next()
	m.parting = m.parting[:0]
	for len(f.b) > 0 {
		cell := f.next()
		if err := m.section(cell, &numbers{b: f.take(f.next())}); err != nil {
			return err
		}
	}
	for _, p := range m.parting {
		if e := m.Get(p.handle); e != nil && uint64(e.cell) == p.cell {
			m.drop(e)
		}
	}
	if m.centre != before { // after the frame, because some values may have moved with the client
		for _, e := range m.seen {
			if e != nil && !m.sees(uint64(e.cell)) {
				m.drop(e)
			}
		}
	}
	return f.err()
}

// sees reports whether a cell is in the client's area of interest.
func (m *SpaceMirror[T]) sees(cell uint64) bool {
	apart := func(a, b uint64) uint64 { return max(a, b) - min(a, b) }
	return apart(cell%m.side, m.centre%m.side) <= m.reach && apart(cell/m.side, m.centre/m.side) <= m.reach
}

func (m *SpaceMirror[T]) section(cell uint64, f *numbers) error {
	if cell >= m.side*m.side {
		return errHead
	}
	handle, last := uint64(0), (*Seen[T])(nil)
	for len(f.b) > 0 {
		v := f.next()
		if v == 0 {
			event, data := int32(f.next()), f.take(f.next())
			if last != nil {
				m.events = append(m.events, occurrence[T]{last, event, data})
			}
			continue
		}
		if handle += v >> 2; handle == 0 || handle > space.MaxEntities {
			return errHead
		}
		last = m.Get(int32(handle))
		if v&3 == space.Left {
			m.parting = append(m.parting, parting{int32(handle), cell})
			continue
		}
		into, before := &m.spare, len(f.b)
		if v&3 == space.Entered {
			last = m.enter(int32(handle), last)
		}
		if last != nil {
			last.cell, last.mark, into = int(cell), m.marks, &last.State
		}
		var err error
		if f.b, err = m.typ.sight.ApplyRecord(unsafe.Pointer(into), f.b, v&3 == space.One); err != nil {
			return err
		}
		if last != nil && (v&3 == space.Entered || before-len(f.b) > 1) { // the record has more than its terminator
			m.note(last, newsChanged)
		}
	}
	return f.err()
}

// enter returns the Seen that receives the full state of a value.
func (m *SpaceMirror[T]) enter(handle int32, known *Seen[T]) *Seen[T] {
	if known != nil {
		var zero T
		known.State = zero
		return known
	}
	if n := int(handle) + 1 - len(m.seen); n > 0 {
		m.seen = append(m.seen, make([]*Seen[T], n)...)
	}
	e := &Seen[T]{Handle: handle}
	m.seen[handle] = e
	m.note(e, newsEntered)
	return e
}

func (m *SpaceMirror[T]) note(e *Seen[T], n news) {
	if e.news == 0 {
		m.touched = append(m.touched, e)
	}
	e.news |= n
}

func (m *SpaceMirror[T]) drop(e *Seen[T]) {
	m.seen[e.Handle] = nil
	m.note(e, 0)
}

func (m *SpaceMirror[T]) clear() {
	for _, e := range m.seen {
		if e != nil {
			m.drop(e)
		}
	}
}

// tell runs the callbacks for the changes of a push.
func (m *SpaceMirror[T]) tell() {
	for _, e := range m.touched {
		switch here := m.seen[e.Handle] == e; {
		case e.news&newsEntered != 0:
			call(m.OnEnter, e)
		case e.news&newsChanged != 0 && here:
			call(m.OnChange, e)
		}
	}
	for _, o := range m.events {
		if m.OnEvent != nil {
			m.OnEvent(o.e, o.event, o.data)
		}
	}
	for _, e := range m.touched {
		e.news = 0
		if m.seen[e.Handle] != e {
			call(m.OnLeave, e)
		}
	}
	clear(m.touched)
	clear(m.events)
	m.touched, m.events = m.touched[:0], m.events[:0]
}

func call[T any](fn func(*Seen[T]), e *Seen[T]) {
	if fn != nil {
		fn(e)
	}
}
