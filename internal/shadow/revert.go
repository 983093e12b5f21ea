// SPDX-License-Identifier: MIT

package shadow

import (
	"errors"
	"reflect"
	"strconv"
	"strings"
	"unsafe"
)

// ErrPath means that the path of a change does not exist in a value.
var ErrPath = errors.New("the value has no such path")

// A Reversal is a stored Change.
type Reversal struct {
	Path string
	// Before and After decode a value into the zero value at ptr. They are nil as in Change.
	Before, After func(p *Plan, ptr unsafe.Pointer) error
}

// Revert undoes a change in the struct at ptr, which must not be a shadow. The changes of one call
// of Changes must be undone in reverse order. A list of items gets its elements back, but not their
// order.
func (p *Plan) Revert(ptr unsafe.Pointer, r Reversal) error {
	return r.at(p, reflect.NewAt(p.Type, ptr).Elem(), "."+r.Path)
}

// at undoes the change at path below v.
func (r Reversal) at(p *Plan, v reflect.Value, path string) error {
	switch {
	case path == "" && r.Before != nil:
		v.SetZero()
		return r.Before(p, v.Addr().UnsafePointer())
	case p.Form == FormPointer && !v.IsNil():
		return r.at(p.Elem, v.Elem(), path)
	case p.Form == FormStruct:
		var found *Field // the longest match, since a stored name may contain a dot
		for i := range p.Fields {
			f := &p.Fields[i]
			rest, ok := strings.CutPrefix(path, "."+f.Name)
			if ok && (rest == "" || rest[0] == '.' || rest[0] == '[') && (found == nil || len(f.Name) > len(found.Name)) {
				found = f
			}
		}
		if found == nil {
			return ErrPath
		}
		return r.at(found.Plan, reflect.NewAt(found.Plan.Type, at(v.Addr().UnsafePointer(), found.Offset)).Elem(), path[1+len(found.Name):])
	}
	key, byID, rest, ok := cutKey(path)
	switch {
	case ok && p.Form == FormMap:
		return r.inMap(p, v, key, rest)
	case ok && (p.Form == FormSlice || p.Form == FormArray):
		return r.inList(p, v, key, byID, rest)
	}
	return ErrPath
}

// cutKey splits `[key]rest`, `["key"]rest` or `[#key]rest`.
func cutKey(path string) (key string, byID bool, rest string, ok bool) {
	if path, ok = strings.CutPrefix(path, "["); !ok {
		return "", false, "", false
	}
	path, byID = strings.CutPrefix(path, "#")
	if quoted, err := strconv.QuotedPrefix(path); err == nil {
		key, _ = strconv.Unquote(quoted) // QuotedPrefix has checked it
		rest, ok = strings.CutPrefix(path[len(quoted):], "]")
	} else {
		key, rest, ok = strings.Cut(path, "]")
	}
	return key, byID, rest, ok
}

func (r Reversal) inMap(p *Plan, m reflect.Value, name, rest string) (err error) {
	key := reflect.New(p.Key.Type).Elem()
	switch p.Key.Form {
	case FormString:
		key.SetString(name)
	case FormInt:
		var n int64
		n, err = strconv.ParseInt(name, 10, 64)
		key.SetInt(n)
	default:
		var n uint64
		n, err = strconv.ParseUint(name, 10, 64)
		key.SetUint(n)
	}
	if err != nil {
		return ErrPath
	}
	if m.IsNil() {
		m.Set(reflect.MakeMap(p.Type))
	}
	if rest == "" && r.Before == nil {
		m.SetMapIndex(key, reflect.Value{})
		return nil
	}
	elem := reflect.New(p.Elem.Type).Elem()
	if present := m.MapIndex(key); present.IsValid() {
		elem.Set(present)
	}
	err = r.at(p.Elem, elem, rest)
	m.SetMapIndex(key, elem)
	return err
}

func (r Reversal) inList(p *Plan, list reflect.Value, key string, byID bool, rest string) error {
	gone, added := rest == "" && r.After == nil, rest == "" && r.Before == nil
	i, err := strconv.Atoi(key)
	if p.Form == FormSlice && p.Elem.IsItem() {
		if i, err = list.Len(), nil; !gone {
			i, err = r.findItem(p, list, key, byID)
		}
	}
	switch {
	case err != nil || i < 0 || i > list.Len() || i == list.Len() && !gone, (gone || added) && p.Form == FormArray:
		return ErrPath
	case added:
		list.Set(reflect.AppendSlice(list.Slice(0, i), list.Slice(i+1, list.Len())))
		return nil
	case gone:
		list.Set(reflect.Append(list, reflect.Zero(p.Elem.Type)))
		reflect.Copy(list.Slice(i+1, list.Len()), list.Slice(i, list.Len()))
	}
	return r.at(p.Elem, list.Index(i), rest)
}

// findItem returns the index of the item with an id, or of an element that equals After.
func (r Reversal) findItem(p *Plan, list reflect.Value, id string, byID bool) (int, error) {
	match := func(elem unsafe.Pointer) bool { return p.Elem.ItemID(elem) == id }
	if !byID {
		after := reflect.New(p.Elem.Type).UnsafePointer()
		if r.After == nil || r.After(p.Elem, after) != nil {
			return 0, ErrPath
		}
		want, _ := p.Elem.Sum(after)
		match = func(elem unsafe.Pointer) bool { sum, _ := p.Elem.Sum(elem); return sum == want }
	}
	for i := list.Len() - 1; i >= 0; i-- {
		if match(list.Index(i).Addr().UnsafePointer()) {
			return i, nil
		}
	}
	return 0, ErrPath
}
