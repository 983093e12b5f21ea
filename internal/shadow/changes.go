// SPDX-License-Identifier: MIT

package shadow

import (
	"strconv"
	"strings"
	"unsafe"
)

// A Change is one value that differs from its shadow, as history records it. Revert undoes it.
type Change struct {
	// Path is "Gold", "Place.X", "Log[3]", `Counts["a"]`, or "Bag[#77].Power" for the item with id 77.
	Path string
	Plan *Plan
	// Before and After point to values of Plan, until the callback returns. One is nil if an entry of
	// a map or list is new or gone.
	Before, After unsafe.Pointer
	// Within is the id of the innermost item that contains the value, or "".
	Within string
	// Unpaired reports an element of a list of items whose id is zero or repeated.
	Unpaired bool
}

// Changes calls fn for the differences between a live value without cycles and its shadow, except
// for those that Sum ignores. It leaves the shadow as it is. path is the path of the value.
func (p *Plan) Changes(path string, live, shadow unsafe.Pointer, fn func(Change)) {
	changes{fn: fn}.value(p, path, live, shadow)
}

// Restored returns the value that a shadow is the copy of. It may share the shadow's memory.
func (p *Plan) Restored(shadow unsafe.Pointer) unsafe.Pointer {
	return p.restored(shadow).Addr().UnsafePointer()
}

type changes struct {
	fn       func(Change)
	within   string
	unpaired bool
}

// whole reports a value as one change, without comparing its parts. x or y may be nil.
func (w changes) whole(p *Plan, path string, x, y unsafe.Pointer) {
	if y != nil && p.Form >= FormStruct {
		y = p.Restored(y)
	}
	w.fn(Change{Path: path, Plan: p, Before: y, After: x, Within: w.within, Unpaired: w.unpaired})
}

// value compares a live value x with its shadow y.
func (w changes) value(p *Plan, path string, x, y unsafe.Pointer) {
	if p.Equal(x, y) {
		return
	}
	switch p.Form {
	case FormStruct:
		w.structure(p, path, x, y)
	case FormArray, FormSlice:
		if p.Form == FormSlice && p.Elem.IsItem() {
			w.items(p, path, p.listAt(x), p.listAt(y))
		} else {
			w.list(p, path, p.listAt(x), p.listAt(y))
		}
	case FormMap:
		p.maps.differing(x, y, func(key, now, was unsafe.Pointer) {
			if now == nil || was == nil {
				w.whole(p.Elem, path+"["+p.Key.keyText(key)+"]", now, was)
			} else if !p.Elem.Equal(now, was) {
				w.value(p.Elem, path+"["+p.Key.keyText(key)+"]", now, was)
			}
		})
	case FormPointer:
		if now, was := *(*unsafe.Pointer)(x), *(*unsafe.Pointer)(y); now != nil && was != nil {
			w.value(p.Elem, path, now, was)
		} else {
			w.whole(p, path, x, y)
		}
	default:
		if p.sumLeaf(x) != p.sumLeaf(y) || p.Form == FormString {
			w.whole(p, path, x, y)
		}
	}
}

func (w changes) structure(p *Plan, path string, x, y unsafe.Pointer) {
	id := p.ItemID(x)
	if id != p.ItemID(y) {
		w.whole(p, path, x, y)
		return
	}
	if id != "" {
		w.within = id
	}
	for i := range p.Fields {
		if f := &p.Fields[i]; !f.Secret && !f.Plan.Equal(at(x, f.Offset), at(y, f.Offset)) {
			w.value(f.Plan, path+"."+f.Name, at(x, f.Offset), at(y, f.Offset))
		}
	}
}

func indexed(path string, i int) string { return path + "[" + strconv.Itoa(i) + "]" }

// list compares by position, but leaves out a common beginning and end. Each index is valid after
// the changes before it.
func (w changes) list(p *Plan, path string, now, was SliceHeader) {
	same := func(i, j int) bool { return p.Elem.Equal(p.elemAt(now, i), p.elemAt(was, j)) }
	i, n, m := 0, now.Len, was.Len
	for i < min(n, m) && same(i, i) {
		i++
	}
	for i < min(n, m) && same(n-1, m-1) {
		n, m = n-1, m-1
	}
	for ; i < min(n, m); i++ {
		if !same(i, i) {
			w.value(p.Elem, indexed(path, i), p.elemAt(now, i), p.elemAt(was, i))
		}
	}
	for j := m - 1; j >= i; j-- {
		w.whole(p.Elem, indexed(path, j), nil, p.elemAt(was, j))
	}
	for ; i < n; i++ {
		w.whole(p.Elem, indexed(path, i), p.elemAt(now, i), nil)
	}
}

// itemPlaces has, for one ID, the number of elements with that ID and the index of the last one, in
// the live list (nows, now) and in the shadow (wases, was).
type itemPlaces struct{ nows, now, wases, was int }

// items pairs the elements of a list of items by id, so their order does not matter.
func (w changes) items(p *Plan, path string, now, was SliceHeader) {
	ids := make([]string, was.Len+now.Len)
	places := make(map[string]itemPlaces, was.Len+1)
	for i := range ids {
		list, index := was, i
		if i >= was.Len {
			list, index = now, i-was.Len
		}
		ids[i] = p.Elem.ItemID(p.elemAt(list, index))
		found := places[ids[i]]
		if i < was.Len {
			found.wases, found.was = found.wases+1, index
		} else {
			found.nows, found.now = found.nows+1, index
		}
		places[ids[i]] = found
	}
	var unpaired []int // indexes of ids
	for i, id := range ids {
		switch found := places[id]; {
		case id == "" || found.nows > 1 || found.wases > 1:
			unpaired = append(unpaired, i)
		case found.nows == 0:
			w.whole(p.Elem, itemPath(path, id), nil, p.elemAt(was, found.was))
		case found.wases == 0:
			w.whole(p.Elem, itemPath(path, id), p.elemAt(now, found.now), nil)
		case i >= was.Len && !p.Elem.Equal(p.elemAt(now, found.now), p.elemAt(was, found.was)):
			w.value(p.Elem, itemPath(path, id), p.elemAt(now, found.now), p.elemAt(was, found.was))
		}
	}
	if len(unpaired) > 0 {
		w.unpairedItems(p, path, now, was, unpaired)
	}
}

// unpairedItems reports the elements that have no equal in the other list, by position. indexes
// count through was, and then through now.
func (w changes) unpairedItems(p *Plan, path string, now, was SliceHeader, indexes []int) {
	w.unpaired = true
	sums, surplus := make([]uint64, len(indexes)), make(map[uint64]int)
	for k, i := range indexes {
		if i < was.Len {
			sums[k], _ = p.Elem.Sum(p.Elem.Restored(p.elemAt(was, i)))
			surplus[sums[k]]--
		} else {
			sums[k], _ = p.Elem.Sum(p.elemAt(now, i-was.Len))
			surplus[sums[k]]++
		}
	}
	for k := len(indexes) - 1; k >= 0; k-- { // of equal elements, the last is new or gone
		switch i, sum := indexes[k], sums[k]; {
		case i < was.Len && surplus[sum] < 0:
			surplus[sum]++
			w.whole(p.Elem, indexed(path, i), nil, p.elemAt(was, i))
		case i >= was.Len && surplus[sum] > 0:
			surplus[sum]--
			w.whole(p.Elem, indexed(path, i-was.Len), p.elemAt(now, i-was.Len), nil)
		}
	}
}

func itemPath(list, id string) string {
	if strings.ContainsFunc(id, func(r rune) bool { return r != '-' && (r < '0' || r > '9') }) {
		id = strconv.Quote(id)
	}
	return list + "[#" + id + "]"
}
