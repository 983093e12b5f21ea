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
	"github.com/troupe-go/troupe/internal/show"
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
	// hasHidden is true if the type contains a field that updates must omit.
	hasHidden bool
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
	c := &compiler{prefix: func(string) []byte { return nil }, seen: make(map[reflect.Type]*Plan), omitsHidden: true}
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
	case hasFields(t):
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
	if inside.problem != "" {
		return c.fail(f.path, inside.problem)
	}
	f.hasHidden = inside.hasHidden
	if inside.isRecursive {
		f.reach = make(reaches).compile(reachKey{typ: t})
	}
	s.fields = append(s.fields, f)
	return nil
}

func (s *Selection) addFields(c *compiler, t reflect.Type, outer selected) error {
	return eachNumbered(t, outer.path, func(sf reflect.StructField, _ uint64, path string) error {
		tag, err := livetag.Of(sf.Tag, livetag.Tag{Who: outer.who})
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
	hasHidden   bool
	problem     string // of a tag
}

func (s *typeSurvey) visit(t reflect.Type) {
	if isCycle, isSeen := s.isOuter[t]; isSeen {
		s.isRecursive = s.isRecursive || isCycle
		return
	}
	s.isOuter[t] = true
	switch m := protomsg.Of(t); {
	case m != nil:
		s.isRecursive = s.isRecursive || m.IsRecursive
		for _, f := range m.Fields {
			if f.Tag.Get("live") != "" || show.Secret(f.Tag) {
				s.problem = fmt.Sprintf("%v.%s: a live tag or the option secret cannot work inside a protobuf message: keep the value outside of the message", t, f.Name)
			}
			s.checkSyntax(t, f.Name, f.Tag)
			s.visit(f.Type)
		}
	case t.Kind() == reflect.Struct:
		for f := range t.Fields() {
			s.visitField(t, f)
			s.checkSyntax(t, f.Name, f.Tag)
		}
	case hasElements(t):
		s.visit(t.Elem())
	}
	s.isOuter[t] = false
}

func (s *typeSurvey) checkSyntax(owner reflect.Type, field string, tag reflect.StructTag) {
	if err := livetag.CheckSyntax(tag); err != nil {
		s.problem = fmt.Sprintf("%v.%s: %v", owner, field, err)
	}
}

func (s *typeSurvey) visitField(owner reflect.Type, f reflect.StructField) {
	switch decision, err := livetag.InElement(f.Tag); {
	case !f.IsExported():
	case err != nil:
		s.problem = fmt.Sprintf("%v.%s: %v", owner, f.Name, err)
	case decision != livetag.Omit:
		s.visit(f.Type)
	case f.Tag.Get("live") != "" || show.Secret(f.Tag):
		s.hasHidden = true
	}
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
		list := updateList{updates, f.who, f.hasHidden}
		list.value(f.plan, f.path, x, y)
		updates = list.updates
		f.plan.Copy(y, x)
	}
	return updates, err
}

// An updateList collects the updates within one selected field. In its methods, x is live and y is a shadow.
type updateList struct {
	updates   []Update
	who       livetag.Who
	hasHidden bool
}

// add appends an update. value is invalid for a removal.
func (l *updateList) add(path string, key any, value reflect.Value) {
	u := Update{Field: strings.TrimPrefix(path, "."), Key: key, Who: string(l.who)}
	switch {
	case !value.IsValid():
	case l.hasHidden:
		u.Value = withoutHidden(value).Interface()
	default:
		u.Value = value.Interface()
	}
	l.updates = append(l.updates, u)
}

// withoutHidden returns a copy of v in which the hidden fields are zero. The copy shares the protobuf messages of v.
func withoutHidden(v reflect.Value) reflect.Value {
	t := v.Type()
	visible := reflect.New(t).Elem()
	switch {
	case v.IsZero():
	case hasFields(t):
		for sf, field := range v.Fields() {
			if sf.IsExported() && !isHidden(sf) {
				visible.FieldByIndex(sf.Index).Set(withoutHidden(field))
			}
		}
	case !hasElements(t), protomsg.Is(t.Elem()):
		return v
	case t.Kind() == reflect.Pointer:
		visible.Set(reflect.New(t.Elem()))
		visible.Elem().Set(withoutHidden(v.Elem()))
	case t.Kind() == reflect.Map:
		visible.Set(reflect.MakeMapWithSize(t, v.Len()))
		for key, elem := range v.Seq2() {
			visible.SetMapIndex(key, withoutHidden(elem))
		}
	default:
		if t.Kind() == reflect.Slice {
			visible.Set(reflect.MakeSlice(t, v.Len(), v.Len()))
		}
		for i := range v.Len() {
			visible.Index(i).Set(withoutHidden(v.Index(i)))
		}
	}
	return visible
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
		isStruct := p.Elem.Form == FormStruct || p.Elem.Form == FormMessage
		switch {
		case now == nil:
			l.add(path, nil, reflect.Value{})
		case was != nil && isStruct:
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
