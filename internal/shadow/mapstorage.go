// SPDX-License-Identifier: MIT

// The memory of Go's maps. A Snapshot reads it only to find out whether a map has changed, and which
// entries. The values of the entries are always read and written through package reflect.

package shadow

import (
	"iter"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"unsafe"
)

// testedRelease is the Go release that the types below describe. Before you raise it, compare them
// with internal/runtime/maps and internal/abi, and run FuzzSnapshot.
const testedRelease = "go1.27"

type (
	runtimeMap struct {
		used uint64
		_    uintptr
		// directory points to directoryLen pointers to tables. If that is 0, it points to one group, or is nil.
		directory    unsafe.Pointer
		directoryLen int
		_            [4]uint8
		_            uint64
	}
	runtimeTable struct {
		_          [3]uint16
		_          uint8
		_          int
		groups     unsafe.Pointer
		lengthMask uint64
	}
	runtimeType struct {
		size uintptr
		_    uintptr
		_    [2]uint32
		_    [2]unsafe.Pointer
		_    [2]int32
	}
	// mapStorage is the runtime's description of a map type. A group begins with one control byte for each slot.
	mapStorage struct {
		_                      runtimeType
		key, elem, group       *runtimeType
		_                      unsafe.Pointer
		groupSize              uintptr
		keysOffset, keyStride  uintptr
		elemOffset, elemStride uintptr
		_                      uintptr
		flags                  uint32
	}
)

const (
	slotsPerGroup = 8
	// freeSlot is set in the control byte of a slot without an entry.
	freeSlot = 0x80
	// indirectElem is the flag of a type whose slots point to their elements.
	indirectElem = 1 << 3
	// maxDirectBytes is the size of the largest element that a slot holds itself.
	maxDirectBytes = 128
)

func runtimeTypeOf(t reflect.Type) unsafe.Pointer { return reflect.ValueOf(t).UnsafePointer() }

// storageOf returns nil if the description of a map type is not as expected.
func storageOf(t reflect.Type) *mapStorage {
	s := (*mapStorage)(runtimeTypeOf(t))
	hasTypes := unsafe.Pointer(s.key) == runtimeTypeOf(t.Key()) && unsafe.Pointer(s.elem) == runtimeTypeOf(t.Elem())
	if !hasTypes {
		return nil
	}
	hasLargeElem := t.Elem().Size() > maxDirectBytes
	if s.groupSize != s.group.size || s.isIndirect() != hasLargeElem {
		return nil
	}
	return s
}

func (s *mapStorage) isIndirect() bool { return s.flags&indirectElem != 0 }

func (s *mapStorage) keyAt(group unsafe.Pointer, slot uintptr) unsafe.Pointer {
	return at(group, s.keysOffset+slot*s.keyStride)
}

// elemAt must not be called for elements of size 0, which can lie at the end of the group.
func (s *mapStorage) elemAt(group unsafe.Pointer, slot uintptr) unsafe.Pointer {
	return at(group, s.elemOffset+slot*s.elemStride)
}

func isUsed(group unsafe.Pointer, slot uintptr) bool { return *(*byte)(at(group, slot))&freeSlot == 0 }

// tables yields each table of a map once.
func (m *runtimeMap) tables() iter.Seq[*runtimeTable] {
	return func(yield func(*runtimeTable) bool) {
		if m.directoryLen == 0 {
			return
		}
		var last *runtimeTable // the entries of one table are adjacent
		for _, table := range unsafe.Slice((**runtimeTable)(m.directory), m.directoryLen) {
			if table != last && !yield(table) {
				return
			}
			last = table
		}
	}
}

// groups yields the first group and the number of groups of each table.
func (m *runtimeMap) groups() iter.Seq2[unsafe.Pointer, uintptr] {
	return func(yield func(unsafe.Pointer, uintptr) bool) {
		if m.directoryLen == 0 && m.directory != nil {
			yield(m.directory, 1)
		}
		for table := range m.tables() {
			if !yield(table.groups, uintptr(table.lengthMask+1)) {
				return
			}
		}
	}
}

// knowsMapLayout reports whether this program's maps have the layout above.
var knowsMapLayout = sync.OnceValue(func() bool {
	minor, isRelease := strings.CutPrefix(runtime.Version(), testedRelease)
	isTested := isRelease && (minor == "" || minor[0] < '0' || minor[0] > '9')
	const oneGroup, oneTable, severalTables = 5, 100, 2000
	return isTested && findsEntries(oneGroup) && findsEntries(oneTable) && findsEntries(severalTables)
})

// findsEntries reports whether the slots of a map with so many entries are exactly those entries.
func findsEntries(count int) bool {
	sample := make(map[int64]int32)
	for i := range count {
		sample[int64(i)] = int32(-i)
	}
	s, m := storageOf(reflect.TypeOf(sample)), (*runtimeMap)(reflect.ValueOf(sample).UnsafePointer())
	hasPlausibleDirectory := 0 <= m.directoryLen && m.directoryLen <= count
	if s == nil || m.used != uint64(count) || !hasPlausibleDirectory {
		return false
	}
	found := make(map[int64]bool)
	for first, groups := range m.groups() {
		if groups > uintptr(count) {
			return false
		}
		for i := range groups * slotsPerGroup {
			group, slot := at(first, i/slotsPerGroup*s.groupSize), i%slotsPerGroup
			if !isUsed(group, slot) {
				continue
			}
			key := *(*int64)(s.keyAt(group, slot))
			if value, ok := sample[key]; !ok || found[key] || value != *(*int32)(s.elemAt(group, slot)) {
				return false
			}
			found[key] = true
		}
	}
	return len(found) == count
}
