// SPDX-License-Identifier: MIT

// Recording and restoring the memory that a field refers to.

package shadow

import (
	"math"
	"reflect"
	"slices"
	"unsafe"
)

// A record is a shallow copy of each block of memory and of each map that a field leads to. Like an Image,
// it restores the memory that it was taken from, so pointers keep their identity. Its buffers have no type, so
// that recording does not allocate once they have grown.
type record struct {
	// spans has parents before their children. A comparison in this order finds a changed reference before it
	// reads the memory behind it, which may have a new owner.
	spans []span
	// copies has the bytes of the spans, and entries the keys and elements of the maps.
	copies, entries []byte
	// alive has the pointers within both. No other value can therefore get a recorded address.
	alive      []unsafe.Pointer
	maps       []mapCopy
	extensions []extensionsImage
	// recordedEntries counts the entries of the maps that are no updates, and updates those of the others.
	recordedEntries, updates int
	// hasUnreadMaps reports that a map has no spans.
	hasUnreadMaps bool
	// maxBytes bounds the encoding of the recorded values. It is at least Unbounded if only an encoder can tell.
	maxBytes int64
	// hasCycle reports that the recording has stopped at maxImageDepth.
	hasCycle bool
}

// Unbounded is more than the size of any encoding. Sums of it do not overflow.
const Unbounded = math.MaxInt64 >> 20

// shallowDepth is a nesting that every encoder accepts.
const shallowDepth = 50

// A span is memory that is compared with its copy.
type span struct {
	at           unsafe.Pointer
	size, offset uintptr
	kind         spanKind
	// of is the footprint of the values, or of the map.
	of *footprint
	// key is that of an elemSpan, in its slot.
	key unsafe.Pointer
}

type spanKind uint8

const (
	valuesSpan spanKind = iota
	// The other kinds are a map's storage, and are never restored. Those of one map are adjacent, and begin with a mapSpan.
	mapSpan
	tableSpan
	groupsSpan
	// An elemSpan is an element outside of its slot.
	elemSpan
)

// A mapCopy has entries of a map, from offset on in record.entries.
type mapCopy struct {
	of     *footprint
	live   unsafe.Pointer // the map itself
	offset uintptr
	count  uintptr
	// isUpdate means that the entries replace some of those in an earlier mapCopy of the same map.
	isUpdate bool
}

// aligned rounds a size up, so that the next value in a buffer is aligned for any type.
func aligned(size uintptr) uintptr { return (size + 7) &^ 7 }

// appendAligned appends size bytes of memory.
func appendAligned(buffer []byte, from unsafe.Pointer, size uintptr) []byte {
	end := len(buffer) + int(aligned(size))
	buffer = append(slices.Grow(buffer, int(aligned(size))), unsafe.Slice((*byte)(from), size)...)
	return buffer[:end]
}

func (r *record) reset() {
	clear(r.spans)
	clear(r.alive)
	clear(r.maps)
	*r = record{spans: r.spans[:0], copies: r.copies[:0], entries: r.entries[:0], alive: r.alive[:0], maps: r.maps[:0]}
}

func (r *record) copyOf(s *span) unsafe.Pointer { return unsafe.Pointer(&r.copies[s.offset]) }

func (r *record) addSpan(kind spanKind, of *footprint, first unsafe.Pointer, size uintptr) {
	if size > 0 {
		r.spans = append(r.spans, span{at: first, size: size, offset: uintptr(len(r.copies)), kind: kind, of: of})
		r.copies = appendAligned(r.copies, first, size)
	}
}

// account keeps the pointers of one value alive, and counts its size.
func (r *record) account(f *footprint, value unsafe.Pointer) {
	r.keepAlive(f, value)
	r.maxBytes += f.maxBytes
	for _, offset := range f.texts {
		r.maxBytes += maxBytesPerChar * int64(len(*(*string)(at(value, offset))))
	}
}

func (r *record) keepAlive(f *footprint, value unsafe.Pointer) {
	for _, offset := range f.pointers {
		if p := *(*unsafe.Pointer)(at(value, offset)); p != nil {
			r.alive = append(r.alive, p)
		}
	}
}

// addValues adds count values, and the memory that they refer to.
func (r *record) addValues(f *footprint, first unsafe.Pointer, count uintptr, depth int) {
	if f.plan.Form == FormMessage && count == 1 { // only its body may be read
		r.addReferent(f, first, depth)
		return
	}
	r.addSpan(valuesSpan, f, first, count*f.plan.Size)
	if len(f.pointers) == 0 {
		r.maxBytes += int64(count) * f.maxBytes
		return
	}
	for i := range count {
		value := at(first, i*f.plan.Size)
		r.account(f, value)
		r.follow(f, value, depth)
	}
}

// follow adds the memory that one value refers to.
func (r *record) follow(f *footprint, value unsafe.Pointer, depth int) {
	for _, ref := range f.references {
		r.addReferent(ref.to, at(value, ref.offset), depth+1)
	}
}

// addReferent adds the memory behind the slice, map, pointer, message or oneof at slot.
func (r *record) addReferent(f *footprint, slot unsafe.Pointer, depth int) {
	if depth > shallowDepth {
		r.maxBytes = max(r.maxBytes, Unbounded)
	}
	r.hasCycle = r.hasCycle || depth > maxImageDepth
	if r.hasCycle {
		return
	}
	switch f.plan.Form {
	case FormBytes:
		h := (*SliceHeader)(slot)
		r.addSpan(valuesSpan, f.elem, h.Data, uintptr(h.Len))
		r.maxBytes += maxBytesPerByte * int64(h.Len)
	case FormSlice:
		h := (*SliceHeader)(slot)
		r.addValues(f.elem, h.Data, uintptr(h.Len), depth)
	case FormMap:
		r.addMap(f, *(*unsafe.Pointer)(slot), depth)
	case FormMessage:
		r.addMessage(f, slot, depth)
	case FormOneof:
		h := (*oneofHeader)(slot)
		for i, one := range f.plan.cases {
			if one.table == h.table && h.wrapper != nil {
				r.addValues(f.cases[i], h.wrapper, 1, depth)
			}
		}
	default:
		if target := *(*unsafe.Pointer)(slot); target != nil {
			r.addValues(f.elem, target, 1, depth)
		}
	}
}

func (r *record) addMessage(f *footprint, message unsafe.Pointer, depth int) {
	m := f.plan.Message
	m.Expand(message)
	if m.extensions != 0 && *m.extensionsAt(message) != nil {
		slot := m.extensionsAt(message)
		r.maxBytes = max(r.maxBytes, Unbounded)
		r.hasCycle = m.CheckDepth(m.withOnly(*slot)) != nil
		if r.hasCycle {
			return
		}
		r.extensions = append(r.extensions, extensionsImage{m, slot, m.cloneExtensions(*slot)})
	}
	if f.elem.plan.Size > 0 {
		r.addValues(f.elem, at(message, m.Offset), 1, depth)
	}
}

// entrySize is the size of an entry of a map in record.entries. An element of size 0 gets a word, so that
// its address is within the buffer.
func (f *footprint) entrySize() uintptr {
	return aligned(f.key.plan.Size) + aligned(max(f.elem.plan.Size, 1))
}

// entryAt returns entry i of m. The addresses are valid until the next change of the record.
func (r *record) entryAt(m *mapCopy, i uintptr) (key, elem unsafe.Pointer) {
	key = unsafe.Pointer(&r.entries[m.offset+i*m.of.entrySize()])
	return key, at(key, aligned(m.of.key.plan.Size))
}

func (r *record) appendEntry(f *footprint, key, elem unsafe.Pointer) {
	end := len(r.entries) + int(f.entrySize())
	r.entries = appendAligned(slices.Grow(r.entries, int(f.entrySize())), key, f.key.plan.Size)
	r.entries = appendAligned(r.entries, elem, f.elem.plan.Size)[:end]
}

func (r *record) addMap(f *footprint, live unsafe.Pointer, depth int) {
	if live == nil {
		return
	}
	if f.storage != nil {
		r.addStorage(f, (*runtimeMap)(live))
	} else {
		r.hasUnreadMaps = true
	}
	m := mapCopy{of: f, live: live, offset: uintptr(len(r.entries))}
	maps := f.plan.maps
	s := maps.scratch.Get().(*mapScratch)
	s.live = live
	for s.iter.Reset(reflect.NewAt(maps.typ, unsafe.Pointer(&s.live)).Elem()); s.iter.Next(); m.count++ {
		s.key.SetIterKey(&s.iter)
		s.val.SetIterValue(&s.iter)
		r.appendEntry(f, s.k, s.v)
		r.account(f.key, s.k)
		r.account(f.elem, s.v)
	}
	maps.release(s)
	r.maps = append(r.maps, m)
	r.recordedEntries += int(m.count)
	r.maxBytes += int64(m.count) * maxContainerBytes
	for i := uintptr(0); i < m.count && len(f.elem.references) > 0; i++ {
		_, elem := r.entryAt(&m, i)
		r.follow(f.elem, elem, depth)
	}
}

// addStorage adds the memory of a map for comparisons. Its pointers are kept alive by the spans and the entries.
func (r *record) addStorage(f *footprint, m *runtimeMap) {
	s := f.storage
	r.addSpan(mapSpan, f, unsafe.Pointer(m), unsafe.Sizeof(*m))
	r.addSpan(tableSpan, f, m.directory, uintptr(m.directoryLen)*wordBytes)
	for table := range m.tables() {
		r.addSpan(tableSpan, f, unsafe.Pointer(table), unsafe.Sizeof(*table))
	}
	for first, groups := range m.groups() {
		r.addSpan(groupsSpan, f, first, groups*s.groupSize)
		for i := uintptr(0); s.isIndirect() && i < groups*slotsPerGroup; i++ {
			if group, slot := at(first, i/slotsPerGroup*s.groupSize), i%slotsPerGroup; isUsed(group, slot) {
				r.addSpan(elemSpan, f, *(*unsafe.Pointer)(s.elemAt(group, slot)), f.elem.plan.Size)
				r.spans[len(r.spans)-1].key = s.keyAt(group, slot)
			}
		}
	}
}

// restore undoes all changes of the recorded memory. Unchanged memory is not written, so other goroutines may read it meanwhile.
func (r *record) restore() {
	for i := range r.spans {
		s := &r.spans[i]
		if s.kind == valuesSpan && !sameBytes(s.at, r.copyOf(s), s.size) {
			t, count := s.of.plan.Type, int(s.size/s.of.plan.Size)
			reflect.Copy(reflect.SliceAt(t, s.at, count), reflect.SliceAt(t, r.copyOf(s), count))
		}
	}
	for _, e := range r.extensions {
		e.restore()
	}
	for i := range r.maps {
		m := &r.maps[i]
		live := m.value()
		if !m.isUpdate {
			if r.sameEntries(m) {
				continue
			}
			live.Clear()
		}
		for j := range m.count {
			key, elem := r.entryAt(m, j)
			live.SetMapIndex(m.of.key.plan.valueAt(key), m.of.elem.plan.valueAt(elem))
		}
	}
}

func (m *mapCopy) value() reflect.Value { return m.of.plan.valueAt(unsafe.Pointer(&m.live)) }

// sameEntries compares a map with its copy, without the runtime's layout.
func (r *record) sameEntries(m *mapCopy) bool {
	live, maps := m.value(), m.of.plan.maps
	if uintptr(live.Len()) != m.count {
		return false
	}
	s := maps.scratch.Get().(*mapScratch)
	defer maps.release(s)
	for i := range m.count {
		key, elem := r.entryAt(m, i)
		now := live.MapIndex(maps.key.valueAt(key))
		if !now.IsValid() {
			return false
		}
		s.val.Set(now)
		if !sameBytes(s.v, elem, maps.elem.Size) {
			return false
		}
	}
	return true
}
