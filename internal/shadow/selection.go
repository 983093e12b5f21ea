// SPDX-License-Identifier: MIT

package shadow

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/troupe-go/troupe/internal/livetag"
	"github.com/troupe-go/troupe/internal/protomsg"
)

// A Selection has the fields of a struct whose `live` tags name an audience, or a whole protobuf message.
// Unlike a Sight, it encodes nothing, so it supports every type that can be stored. It is read-only.
type Selection struct{ fields []selected }

type selected struct {
	path   string
	who    livetag.Who
	offset uintptr
	plan   *Plan
	reach  *reach // nil unless the type is recursive
}

// An Update is a changed field or map entry; see live.Update.
type Update struct {
	Field      string
	Key, Value any
	Who        string
}

// Select returns the Selection of a struct type, or a *TypeError.
func Select(t reflect.Type) (*Selection, error) {
	s := new(Selection)
	c := &compiler{prefix: func(string) []byte { return nil }, seen: make(map[reflect.Type]*Plan)}
	var root selected
	if protomsg.Is(t) {
		root.who = livetag.Owner
	}
	if err := s.add(c, t, root); err != nil {
		return nil, err
	}
	if len(s.fields) == 0 {
		return nil, c.fail(t.Name(), "it has no synchronized fields: tag its fields, as in `live:\"owner\"`")
	}
	c.finish()
	return s, nil
}

func (s *Selection) add(c *compiler, t reflect.Type, f selected) (err error) {
	switch {
	case f.who == livetag.Hidden:
		return nil
	case t.Kind() == reflect.Struct && t != timeType && !protomsg.Is(t):
		return s.addFields(c, t, f)
	case f.who == "":
		return nil
	}
	f.plan, err = c.compile(t, f.path)
	if err != nil {
		return err
	}
	inside := typeSurvey{isOuter: make(map[reflect.Type]bool)}
	inside.visit(t)
	if inside.tagged != "" {
		return c.fail(f.path, inside.tagged+" has a live tag inside a message, map, slice, array or pointer: tag only the field that holds it")
	}
	if inside.isRecursive {
		f.reach = make(reaches).compile(reachKey{typ: t})
	}
	s.fields = append(s.fields, f)
	return nil
}

func (s *Selection) addFields(c *compiler, t reflect.Type, outer selected) error {
	return eachNumbered(t, outer.path, func(sf reflect.StructField, _ uint64, path string) error {
		tag, err := livetag.Parse(sf.Tag.Get("live"), livetag.Tag{Who: outer.who})
		if err != nil {
			return c.fail(path, err.Error())
		}
		return s.add(c, sf.Type, selected{path: path, who: tag.Who, offset: outer.offset + sf.Offset})
	})
}

// A typeSurvey searches the types inside a selected field.
type typeSurvey struct {
	isOuter     map[reflect.Type]bool
	isRecursive bool
	tagged      string // a field with a live tag
}

func (s *typeSurvey) visit(t reflect.Type) {
	if isCycle, isSeen := s.isOuter[t]; isSeen {
		s.isRecursive = s.isRecursive || isCycle
		return
	}
	s.isOuter[t] = true
	visitField := func(name string, tag reflect.StructTag, inner reflect.Type) {
		if tag.Get("live") != "" {
			s.tagged = t.String() + "." + name
		}
		s.visit(inner)
	}
	switch m, kind := protomsg.Of(t), t.Kind(); {
	case m != nil:
		s.isRecursive = s.isRecursive || m.IsRecursive
		for _, f := range m.Fields {
			visitField(f.Name, f.Tag, f.Type)
		}
	case kind == reflect.Struct:
		for f := range t.Fields() {
			if opt, _ := ormTag(f); f.IsExported() && !opt.Skip {
				visitField(f.Name, f.Tag, f.Type)
			}
		}
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map:
		s.visit(t.Elem())
	}
	s.isOuter[t] = false
}

// Advance returns the differences between a live value and its shadow, and updates the shadow. It omits a field with
// a pointer cycle, and names its type in the error.
func (s *Selection) Advance(live, shadow unsafe.Pointer) (updates []Update, err error) {
	for i := range s.fields {
		f := &s.fields[i]
		x, y := at(live, f.offset), at(shadow, f.offset)
		if f.plan.Equal(x, y) {
			continue
		}
		if f.reach != nil && !new(Image).references(f.reach, x, 1, 0) {
			err = fmt.Errorf("the %v has a pointer cycle", f.plan.Type)
			continue
		}
		list := updateList{updates, f.who}
		list.value(f.plan, f.path, x, y)
		updates = list.updates
		f.plan.Copy(y, x)
	}
	return updates, err
}

// An updateList collects the updates within one selected field. In its methods, x is live and y is a shadow.
type updateList struct {
	updates []Update
	who     livetag.Who
}

// add appends an update. value is invalid for a removal.
func (l *updateList) add(path string, key any, value reflect.Value) {
	u := Update{Field: strings.TrimPrefix(path, "."), Key: key, Who: string(l.who)}
	if value.IsValid() {
		u.Value = value.Interface()
	}
	l.updates = append(l.updates, u)
}

// value adds the updates of a value that differs.
func (l *updateList) value(p *Plan, path string, x, y unsafe.Pointer) {
	switch p.Form {
	case FormStruct:
		for i := range p.Fields {
			f := &p.Fields[i]
			if now, was := at(x, f.Offset), at(y, f.Offset); !f.Plan.Equal(now, was) {
				l.value(f.Plan, path+"."+p.Type.Field(int(f.position)).Name, now, was)
			}
		}
	case FormMessage:
		l.message(p.Message, path, x, y)
	case FormMap:
		l.entries(p, path, x, y)
	case FormPointer:
		now, was := *(*unsafe.Pointer)(x), *(*unsafe.Pointer)(y)
		hasFields := p.Elem.Form == FormStruct || p.Elem.Form == FormMessage
		switch {
		case now == nil:
			l.add(path, nil, reflect.Value{})
		case was != nil && hasFields:
			l.value(p.Elem, path, now, was)
		default:
			l.add(path, nil, p.valueAt(x))
		}
	default:
		l.add(path, nil, p.valueAt(x))
	}
}

// valueAt returns an invalid value for nil.
func (p *Plan) valueAt(ptr unsafe.Pointer) reflect.Value { return reflect.NewAt(p.Type, ptr).Elem() }

func (l *updateList) message(m *Message, path string, x, y unsafe.Pointer) {
	m.Expand(x)
	live, shadow := reflect.NewAt(m.Go, x).Elem(), reflect.NewAt(m.Go, y).Elem()
	for _, f := range m.Fields { // removals come first, so that a receiver does not clear the new case of a oneof
		if f.Get(shadow).IsValid() && !f.Get(live).IsValid() {
			l.add(path+"."+f.Name, nil, reflect.Value{})
		}
	}
	for _, f := range m.Fields {
		slot := m.Body.Fields[m.Body.ByName[cmp.Or(f.Oneof, f.Name)]].Plan
		now, was := at(x, f.Slot.Offset), at(y, f.Slot.Offset)
		isNested := f.Desc.Message() != nil && !f.Desc.IsList() && f.Oneof == "" // a message or a map
		switch value := f.Get(live); {
		case !value.IsValid(), f.Get(shadow).IsValid() && slot.Equal(now, was):
		case isNested:
			l.value(slot, path+"."+f.Name, now, was)
		default:
			l.add(path+"."+f.Name, nil, value)
		}
	}
}

func (l *updateList) entries(p *Plan, path string, x, y unsafe.Pointer) {
	first := len(l.updates)
	p.maps.differing(x, y, func(key, now, was unsafe.Pointer) {
		if now == nil || was == nil || !p.Elem.Equal(now, was) {
			l.add(path, p.Key.valueAt(key).Interface(), p.Elem.valueAt(now))
		}
	})
	slices.SortFunc(l.updates[first:], func(a, b Update) int {
		switch i, j := reflect.ValueOf(a.Key), reflect.ValueOf(b.Key); p.Key.Form {
		case FormInt:
			return cmp.Compare(i.Int(), j.Int())
		case FormUint:
			return cmp.Compare(i.Uint(), j.Uint())
		case FormString:
			return cmp.Compare(i.String(), j.String())
		}
		return cmp.Compare(fmt.Sprint(a.Key), fmt.Sprint(b.Key))
	})
}
