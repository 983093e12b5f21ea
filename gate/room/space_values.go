// SPDX-License-Identifier: MIT

// The comparison of the game's values with those of a live.Space.

package room

import (
	"iter"
	"reflect"
	"slices"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
)

// shownValues keeps a live.Space equal to the values of the game's state.
type shownValues[V any] struct {
	space     live.Space[V]
	byPointer map[*V]*shownValue[V]
	guard     sliceGuard

	// present has the values that the last addNew has found, in their order. pointers has the same
	// values, so that a list without changes is compared without reading any other memory.
	present  []*shownValue[V]
	pointers []*V
	// missing has the values that wait for removeMissing.
	missing []*shownValue[V]

	// These buffers are empty between calls.
	newTail []*V
	oldTail []*shownValue[V]
}

type shownValue[V any] struct {
	value     *V
	handle    int32 // 0 if the value is refused
	index     int32 // in present
	isMissing bool  // not in present

	// The last result of Area.Hidden.
	hidden bool
	seenBy []troupe.Ref
}

func (s *shownValues[V]) open(r *roomCore, grid live.Grid, at func(*V) (x, y float32)) error {
	s.byPointer, s.present, s.pointers, s.missing = map[*V]*shownValue[V]{}, nil, nil, nil
	s.guard = newSliceGuard(r, reflect.TypeFor[V]())
	return s.space.Open(r, grid, at)
}

// addNew adds the values that the space lacks. removeMissing must follow.
func (s *shownValues[V]) addNew(values iter.Seq[*V]) {
	unchanged, tail := 0, s.newTail
	for value := range values {
		switch {
		case len(tail) == 0 && unchanged < len(s.pointers) && s.pointers[unchanged] == value:
			unchanged++
		case value != nil:
			tail = append(tail, value)
		}
	}
	if len(tail) > 0 || unchanged < len(s.pointers) {
		s.replaceTail(unchanged, tail)
		clear(tail)
		s.newTail = tail[:0]
	}
}

// replaceTail replaces the present values from the index start on. It needs one map lookup for each
// place at which the order has changed.
func (s *shownValues[V]) replaceTail(start int, tail []*V) {
	old := append(s.oldTail, s.present[start:]...)
	for _, v := range old {
		v.isMissing = true
	}
	s.present = slices.Delete(s.present, start, len(s.present))
	s.pointers = slices.Delete(s.pointers, start, len(s.pointers))
	s.guard.forgetSlices()

	next := 0 // the index in old of the value that probably follows
	for _, value := range tail {
		var v *shownValue[V]
		if next < len(old) && old[next].value == value {
			v = old[next]
		} else {
			v = s.findOrAdd(value)
		}
		if !v.isMissing { // it is yielded twice
			continue
		}
		if int(v.index) >= start {
			next = int(v.index) - start + 1
		}
		v.isMissing, v.index = false, int32(len(s.present))
		s.present, s.pointers = append(s.present, v), append(s.pointers, value)
	}

	for _, v := range old {
		if v.isMissing {
			s.missing = append(s.missing, v)
		}
	}
	clear(old)
	s.oldTail = old[:0]
}

func (s *shownValues[V]) findOrAdd(value *V) *shownValue[V] {
	v := s.byPointer[value]
	if v == nil {
		v = &shownValue[V]{value: value, index: -1, isMissing: true}
		if s.guard.admits(unsafe.Pointer(value)) {
			v.handle = s.space.Add(value)
		}
		s.byPointer[value] = v
	}
	return v
}

// removeMissing removes the values that the last addNew has not found.
func (s *shownValues[V]) removeMissing() {
	for _, v := range s.missing {
		if v.isMissing { // after a panic of the game, the list can have a value that has returned
			s.space.Remove(v.handle)
			delete(s.byPointer, v.value)
		}
	}
	clear(s.missing)
	s.missing = s.missing[:0]
}

// handleOf returns 0 for a value that is not in the space.
func (s *shownValues[V]) handleOf(value *V) int32 {
	if v := s.byPointer[value]; v != nil {
		return v.handle
	}
	return 0
}

// presentHandleOf also returns 0 for a value that removeMissing will remove. isPresent is true for a refused value, too.
func (s *shownValues[V]) presentHandleOf(value *V) (handle int32, isPresent bool) {
	if v := s.byPointer[value]; v != nil && !v.isMissing {
		return v.handle, true
	}
	return 0, false
}
