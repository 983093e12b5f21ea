// SPDX-License-Identifier: MIT

package shadow

import (
	"encoding/binary"
	"unsafe"
)

// An alignment walks over a live slice and its shadow, and finds the elements that were removed,
// inserted or modified. It is greedy, takes linear time and does not allocate. The result is always
// correct, but not always the shortest.
type alignment struct {
	elem         *Plan
	live, shadow *SliceHeader
	i, j         int // next element of live and of shadow
	searched     int // offsets tried so far
}

const (
	// sureRun equal elements in a row end the search for an offset.
	sureRun = 8
	// nearOffset is how far the search goes once an offset with a shorter run is known.
	nearOffset = 16
	// searchPasses bounds the offsets tried in one walk, in multiples of the list's length. After
	// that only single removals and insertions are found.
	searchPasses = 4
)

func (a *alignment) at(h *SliceHeader, i int) unsafe.Pointer {
	return at(h.Data, uintptr(i)*a.elem.Size)
}

// run returns how many elements are equal from live[i] and shadow[j] on, up to most.
func (a *alignment) run(i, j, most int) (n int) {
	most = min(most, a.live.Len-i, a.shadow.Len-j)
	for n < most && a.elem.Equal(a.at(a.live, i+n), a.at(a.shadow, j+n)) {
		n++
	}
	return n
}

// skip passes over equal elements. It reports false at the end of either slice.
func (a *alignment) skip() bool {
	n := a.run(a.i, a.j, a.live.Len)
	a.i, a.j = a.i+n, a.j+n
	return a.i < a.live.Len && a.j < a.shadow.Len
}

// offset classifies the difference at the current position. It returns -n if n elements were
// removed, n if n were inserted, and 0 if one was modified.
func (a *alignment) offset() (offset int) {
	best := a.run(a.i+1, a.j+1, sureRun)
	budget := searchPasses * max(a.live.Len, a.shadow.Len)
	for n := 1; best < sureRun && (a.i+n < a.live.Len || a.j+n < a.shadow.Len); n++ {
		if a.searched++; n > 1 && a.searched > budget || n > nearOffset && best > 0 {
			break
		}
		if run := a.run(a.i, a.j+n, sureRun); run > best {
			best, offset = run, -n
		}
		if run := a.run(a.i+n, a.j, sureRun); run > best {
			best, offset = run, n
		}
	}
	return offset
}

// pays reports whether edits take fewer fields than a comparison by position.
func (a alignment) pays() bool {
	if !a.skip() {
		return false // at most the tail differs
	}
	byPosition := max(0, a.live.Len-a.shadow.Len)
	for i := a.i; i < min(a.live.Len, a.shadow.Len); i++ {
		byPosition += 1 - a.run(i, i, 1)
	}
	edits := 0
	for edits < byPosition && a.skip() {
		edits++
		switch n := a.offset(); {
		case n < 0:
			a.j -= n
		case n > 0:
			a.i, edits = a.i+n, edits+n
		default:
			a.i, a.j = a.i+1, a.j+1
		}
	}
	return edits+a.live.Len-a.i < byPosition
}

// diffEdits is like diffSlice, but encodes removals and insertions.
func (v *value) diffEdits(b []byte, a alignment) []byte {
	next := 0 // the reader's index
	for a.skip() {
		b = appendIndex(b, next, a.i)
		switch n := a.offset(); {
		case n < 0:
			b = binary.AppendUvarint(append(b, fieldRemove), uint64(-n))
			a.j -= n
		case n > 0:
			b = binary.AppendUvarint(append(b, fieldInsert), uint64(n))
			b = v.appendNew(b, &a, n)
		default:
			b = v.elem.diff(b, fieldValue, a.at(a.live, a.i), a.at(a.shadow, a.j))
			a.i, a.j = a.i+1, a.j+1
		}
		next = a.i
	}
	if a.j < a.shadow.Len {
		b = binary.AppendUvarint(append(b, fieldLength), uint64(a.live.Len))
	} else if a.i < a.live.Len {
		b = v.appendNew(appendIndex(b, next, a.i), &a, a.live.Len-a.i)
	}
	v.plan.copySlice(a.shadow, a.live)
	return b
}

func appendIndex(b []byte, next, i int) []byte {
	if i == next {
		return b
	}
	return binary.AppendUvarint(append(b, fieldIndex), uint64(i))
}

// appendNew appends the next n live elements in full. It compares each with a temporary zero
// element at the end of the shadow.
func (v *value) appendNew(b []byte, a *alignment, n int) []byte {
	end := a.shadow.Len
	for range n {
		v.plan.extendSlice(a.shadow, end+1)
		b = v.elem.diff(b, fieldValue, a.at(a.live, a.i), a.at(a.shadow, end))
		v.plan.cutSlice(a.shadow, end)
		a.i++
	}
	return b
}
