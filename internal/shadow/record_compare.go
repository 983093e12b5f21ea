// SPDX-License-Identifier: MIT

// Comparing a record with the live memory. Most turns change only numbers. The record then gets a
// patch for each changed block or map entry, which is much cheaper than a new record.

package shadow

import (
	"slices"
	"unsafe"
)

// A patch is live memory that replaces its copy in a record.
type patch struct {
	from         unsafe.Pointer
	size, offset uintptr
	// For an entry of a map, key points into the map's storage.
	key, inMap unsafe.Pointer
	of         *footprint
}

// patches is the difference between a record and the live memory, if only numbers have changed.
type patches struct {
	list    []patch
	entries int // the patches with a key
	// growth bounds the bytes that the changes add to the encoding.
	growth int64
}

func (p *patches) reset() {
	clear(p.list)
	*p = patches{list: p.list[:0]}
}

// firstChange returns the index of the first span from i on that differs from its copy, or len(r.spans).
func (r *record) firstChange(i int) int {
	copies := unsafe.Pointer(unsafe.SliceData(r.copies))
	for ; i < len(r.spans); i++ {
		if s := &r.spans[i]; !sameBytes(s.at, at(copies, s.offset), s.size) {
			break
		}
	}
	return i
}

// differs reports whether a recorded value may have changed.
func (r *record) differs() bool { return r.firstChange(0) < len(r.spans) || r.differsOutsideSpans() }

// differsOutsideSpans compares what has no known layout.
func (r *record) differsOutsideSpans() bool {
	if r.hasCycle {
		return true
	}
	for i := 0; r.hasUnreadMaps && i < len(r.maps); i++ {
		if m := &r.maps[i]; m.of.storage == nil && !r.sameEntries(m) {
			return true
		}
	}
	return slices.ContainsFunc(r.extensions, func(e extensionsImage) bool { return !e.message.sameExtensions(*e.slot, e.saved) })
}

// findPatches adds the changes of the recorded values to p. It reports false if they need a new record.
func (r *record) findPatches(p *patches) bool {
	for i := r.firstChange(0); i < len(r.spans); i = r.firstChange(i + 1) {
		var ok bool
		switch r.spans[i].kind {
		case valuesSpan:
			ok = r.patchValues(p, &r.spans[i])
		case groupsSpan:
			ok = r.patchGroups(p, i)
		case elemSpan:
			ok = r.patchElem(p, i)
		}
		if !ok {
			return false
		}
	}
	return !r.differsOutsideSpans()
}

// patchStepBytes is the least memory that patchValues compares at once.
const patchStepBytes = 64

func (r *record) patchValues(p *patches, s *span) bool {
	size := s.of.plan.Size
	step := max(1, patchStepBytes/size) * size
	for from := uintptr(0); from < s.size; from += step {
		length := min(step, s.size-from)
		now, was := at(s.at, from), at(r.copyOf(s), from)
		if sameBytes(now, was, length) {
			continue
		}
		for i := uintptr(0); i < length && len(s.of.pointers) > 0; i += size {
			if !s.of.sameShape(at(now, i), at(was, i)) {
				return false
			}
		}
		p.growth += int64(length/size) * s.of.maxBytes
	}
	p.list = append(p.list, patch{from: s.at, size: s.size, offset: s.offset})
	return true
}

// patchGroups handles assignments to existing entries. Those also replace a string key by an equal one.
func (r *record) patchGroups(p *patches, i int) bool {
	s := &r.spans[i]
	f, storage := s.of, s.of.storage
	hasElemsInSlots := f.elem.plan.Size > 0 && !storage.isIndirect()
	for from := uintptr(0); from < s.size; from += storage.groupSize {
		now, was := at(s.at, from), at(r.copyOf(s), from)
		if sameBytes(now, was, storage.groupSize) {
			continue
		}
		if !sameBytes(now, was, slotsPerGroup) {
			return false
		}
		for slot := range uintptr(slotsPerGroup) {
			if !isUsed(now, slot) {
				continue
			}
			key, keyWas := storage.keyAt(now, slot), storage.keyAt(was, slot)
			isSame := sameBytes(key, keyWas, f.key.plan.Size)
			if !isSame && !f.key.plan.Equal(key, keyWas) {
				return false
			}
			switch {
			case hasElemsInSlots:
				elem, elemWas := storage.elemAt(now, slot), storage.elemAt(was, slot)
				if !f.elem.sameShape(elem, elemWas) {
					return false
				}
				isSame = isSame && sameBytes(elem, elemWas, f.elem.plan.Size)
			case storage.isIndirect() && !sameBytes(storage.elemAt(now, slot), storage.elemAt(was, slot), wordBytes):
				return false
			}
			if !isSame && !r.patchEntry(p, i, key) {
				return false
			}
		}
		p.list = append(p.list, patch{from: now, size: storage.groupSize, offset: s.offset + from})
	}
	return true
}

// patchElem handles an assignment to an element that is too large for its slot.
func (r *record) patchElem(p *patches, i int) bool {
	s := &r.spans[i]
	if !s.of.elem.sameShape(s.at, r.copyOf(s)) {
		return false
	}
	p.list = append(p.list, patch{from: s.at, size: s.size, offset: s.offset})
	return r.patchEntry(p, i, s.key)
}

// minUpdates is the number of updates that any record may have.
const minUpdates = 8

// patchEntry adds an update of the entry with the given key, in the map of span i. It reports false if the updates
// would then take too much of the record.
func (r *record) patchEntry(p *patches, i int, key unsafe.Pointer) bool {
	f := r.spans[i].of
	for r.spans[i].kind != mapSpan {
		i--
	}
	p.entries++
	p.growth += f.elem.maxBytes
	p.list = append(p.list, patch{key: key, inMap: r.spans[i].at, of: f})
	return r.updates+p.entries <= minUpdates+r.recordedEntries/4
}

// apply makes the record equal to the live memory, which must not have changed since findPatches.
func (r *record) apply(p *patches) {
	for i := range p.list {
		if one := &p.list[i]; one.key == nil {
			copyBytes(unsafe.Pointer(&r.copies[one.offset]), one.from, one.size)
		} else {
			r.addUpdate(one)
		}
	}
}

func (r *record) addUpdate(p *patch) {
	r.maps = append(r.maps, mapCopy{of: p.of, live: p.inMap, offset: uintptr(len(r.entries)), count: 1, isUpdate: true})
	r.updates++
	maps := p.of.plan.maps
	s := maps.scratch.Get().(*mapScratch)
	defer maps.release(s)
	s.key.Set(maps.key.valueAt(p.key))
	s.val.Set(r.maps[len(r.maps)-1].value().MapIndex(s.key))
	r.appendEntry(p.of, s.k, s.v)
	r.keepAlive(p.of.key, s.k) // the element has the pointers of its earlier copy
}
