// SPDX-License-Identifier: MIT

// Finds the values that a document refers to twice. The encoding has a separate copy for each reference.

package codec

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// MayShare reports whether a type has a pointer, or can have two maps of one type.
func MayShare(p *shadow.Plan) bool { return mayShare(p, false, map[*shadow.Plan]int{}) }

// mayShare visits each plan at most twice. repeats is true inside a collection.
func mayShare(p *shadow.Plan, repeats bool, visits map[*shadow.Plan]int) bool {
	visits[p]++
	isRepeated := repeats || visits[p] > 1
	switch {
	case visits[p] > 2:
		return false
	case p.Form == shadow.FormPointer, p.Form == shadow.FormMap && isRepeated:
		return true
	case p.Form == shadow.FormStruct:
		return slices.ContainsFunc(p.Fields, func(f shadow.Field) bool { return mayShare(f.Plan, repeats, visits) })
	}
	return isComposite(p) && mayShare(p.Elem, true, visits)
}

func isComposite(p *shadow.Plan) bool {
	switch p.Form {
	case shadow.FormStruct, shadow.FormArray, shadow.FormSlice, shadow.FormMap, shadow.FormPointer:
		return true
	}
	return false
}

// FindShared returns the path of a pointer or a map whose target the document also has elsewhere, such as
// "Units.Target". It ignores slices that overlap each other, and the contents of protobuf messages.
// The document must have no cycle.
func FindShared(p *shadow.Plan, doc unsafe.Pointer) (path string, found bool) {
	var m memoryMap
	m.add(doc, p.Size, false)
	m.visit(p, doc)
	m.wanted = m.sharedTarget()
	if m.wanted == 0 {
		return "", false
	}
	m.visit(p, doc)
	return m.wantedPath, true
}

// A memoryMap lists the memory of a document.
type memoryMap struct {
	regions []region
	fields  []string // the path of the value that is being visited
	// wantedPath is the longest path of a reference to the address wanted.
	wanted     uintptr
	wantedPath string
}

// A region is the document, the elements of a slice, or the target of a pointer or a map.
type region struct {
	start, end uintptr
	isTarget   bool
}

func (m *memoryMap) add(at unsafe.Pointer, size uintptr, isTarget bool) {
	if size == 0 { // empty values can have one address
		return
	}
	m.regions = append(m.regions, region{start: uintptr(at), end: uintptr(at) + size, isTarget: isTarget})
	if !isTarget || uintptr(at) != m.wanted {
		return
	}
	if path := strings.Join(m.fields, "."); len(path) >= len(m.wantedPath) {
		m.wantedPath = path
	}
}

func (m *memoryMap) visit(p *shadow.Plan, at unsafe.Pointer) {
	switch p.Form {
	case shadow.FormStruct:
		for i := range p.Fields {
			f := &p.Fields[i]
			m.fields = append(m.fields, f.Label)
			m.visit(f.Plan, unsafe.Add(at, f.Offset))
			m.fields = m.fields[:len(m.fields)-1]
		}
	case shadow.FormArray:
		m.visitElements(p.Elem, at, p.Len)
	case shadow.FormSlice:
		h := (*shadow.SliceHeader)(at)
		m.add(h.Data, uintptr(h.Len)*p.Elem.Size, false)
		m.visitElements(p.Elem, h.Data, h.Len)
	case shadow.FormPointer:
		if target := *(*unsafe.Pointer)(at); target != nil {
			m.add(target, p.Elem.Size, true)
			m.visit(p.Elem, target)
		}
	case shadow.FormMap:
		if target := *(*unsafe.Pointer)(at); target != nil {
			m.add(target, 1, true)
			m.visitEntries(p, at)
		}
	}
}

func (m *memoryMap) visitElements(elem *shadow.Plan, first unsafe.Pointer, count int) {
	if !isComposite(elem) {
		return
	}
	for i := range count {
		m.visit(elem, unsafe.Add(first, uintptr(i)*elem.Size))
	}
}

func (m *memoryMap) visitEntries(p *shadow.Plan, at unsafe.Pointer) {
	if !isComposite(p.Elem) {
		return
	}
	value := reflect.New(p.Type.Elem())
	for entries := reflect.NewAt(p.Type, at).Elem().MapRange(); entries.Next(); {
		value.Elem().SetIterValue(entries)
		m.visit(p.Elem, value.UnsafePointer())
	}
}

// sharedTarget returns the start of a target that overlaps another region, or 0.
func (m *memoryMap) sharedTarget() uintptr {
	slices.SortFunc(m.regions, func(a, b region) int { return cmp.Compare(a.start, b.start) })
	var furthest region
	for _, r := range m.regions {
		overlaps := r.start < furthest.end
		switch {
		case overlaps && r.isTarget:
			return r.start
		case overlaps && furthest.isTarget:
			return furthest.start
		case r.end > furthest.end:
			furthest = r
		}
	}
	return 0
}
