// SPDX-License-Identifier: MIT

package lock

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// View is what clients know of a struct that is shown.
type View struct {
	Number int32 `json:"number"`
	Space  bool  `json:"space,omitempty"`
	Event  bool  `json:"event,omitempty"`
	// Fields are by their numbers from the outside in: "13.2" is field 2 of the struct, or
	// of the elements, in field 13.
	Fields map[string]Field `json:"fields"`
	// Retired lists the fields that were removed. Their numbers are not given away again.
	Retired []string `json:"retired,omitempty"`
	// Lists has the lengths of the lists in a field, from the outside in, such as "[][6]". Earlier releases did not write it.
	Lists map[string]string `json:"lists,omitempty"`
	// Inherited lists the fields of elements that are visible only while they have the tag inherit.
	Inherited []string `json:"inherited,omitempty"`

	structs map[string]viewStruct // by prefix, such as "13."; only in a lock from Of
}

// A viewStruct has the facts from the source that explain a refusal.
type viewStruct struct {
	name   string
	hidden map[string]int
}

func viewStructOf(name string, members []*model.Member) viewStruct {
	hidden := make(map[string]int)
	for num, field := range members[0].Siblings {
		hidden[field] = int(num)
	}
	for _, m := range members {
		delete(hidden, m.Name)
	}
	return viewStruct{name, hidden}
}

func viewOf(v *model.View, old *View) *View {
	out := &View{Number: v.Number, Space: v.Space, Event: v.Event, Fields: make(map[string]Field), Lists: make(map[string]string)}
	out.structs = make(map[string]viewStruct)
	out.add("", v.Type, v.Members)
	if old != nil {
		out.Retired = slices.DeleteFunc(slices.Clone(old.Retired), func(path string) bool { return out.Fields[path] != Field{} })
		for path := range old.Fields {
			if _, ok := out.Fields[path]; !ok {
				out.Retired = append(out.Retired, path)
			}
		}
		slices.Sort(out.Retired)
		out.Retired = slices.Compact(out.Retired)
	}
	return out
}

func (v *View) add(prefix, structName string, members []*model.Member) {
	if len(members) > 0 {
		v.structs[prefix] = viewStructOf(structName, members)
	}
	for _, m := range members {
		path := fmt.Sprint(prefix, m.Num)
		v.Fields[path] = Field{Name: m.Name, Type: typeOf(m.Shape)}
		if m.Inherits {
			v.Inherited = append(v.Inherited, path)
		}
		if lengths := lengthsOf(m.Shape); lengths != "" {
			v.Lists[path] = lengths
		}
		inner := m.Shape
		for inner.Elem != nil {
			inner = inner.Elem
		}
		v.add(path+".", inner.Type, inner.Members)
	}
}

func lengthsOf(s *model.Shown) string {
	switch {
	case s == nil:
		return ""
	case s.Kind != model.ShownList:
		return lengthsOf(s.Elem)
	case s.Len == 0:
		return "[]" + lengthsOf(s.Elem)
	}
	return fmt.Sprintf("[%d]%s", s.Len, lengthsOf(s.Elem))
}

func typeOf(s *model.Shown) string {
	switch s.Kind {
	case model.ShownSteps:
		return fmt.Sprintf("steps of 1/%v", s.Steps)
	case model.ShownPack:
		return fmt.Sprintf("%d packed steps of 1/%v", s.Len, s.Steps)
	case model.ShownMap:
		return fmt.Sprintf("map[%s]%s", typeOf(s.Key), typeOf(s.Elem))
	case model.ShownPointer:
		return "*" + typeOf(s.Elem)
	case model.ShownList:
		return "[]" + typeOf(s.Elem)
	}
	return string(s.Kind)
}

// view compares what old clients know with what is shown now. What was removed stays zero
// for them.
func (c *comparer) view(name string, old, now *View) {
	if old.Number != now.Number {
		c.add("view %s was renumbered from %d to %d: old clients would no longer receive it", name, old.Number, now.Number)
	}
	if old.Event != now.Event {
		c.add("view %s changed between a state and an event: declare a new type with a new number", name)
	}
	if old.Space != now.Space {
		c.add("view %s changed between a view and a space: declare a new type with a new number", name)
	}
	v := viewComparer{comparer: c, name: name, old: old, now: now}
	v.fields("", "")
	for _, path := range old.Retired {
		if is, ok := now.Fields[path]; ok && !isWithin(path, v.shifted) {
			c.add("view %s: field %s uses number %s, which belonged to a removed field", name, is.Name, path)
		}
	}
}

// isWithin reports whether path is one of fields, or a part of one.
func isWithin(path string, fields []string) bool {
	return slices.ContainsFunc(fields, func(field string) bool {
		return path == field || strings.HasPrefix(path, field+".") || strings.HasPrefix(path, field+"[")
	})
}

type viewComparer struct {
	*comparer
	name     string
	old, now *View
	shifted  []string // the paths in now that a reported shift explains
}

// fields compares one struct. The prefixes differ if the struct's field has moved.
func (c *viewComparer) fields(oldPrefix, prefix string) {
	source := c.now.structs[prefix]
	s := shiftOf(numbersOf(c.old.Fields, oldPrefix), numbersOf(c.now.Fields, prefix), hiddenFields{source.hidden, c.documents.FieldsOf(source.name)})
	if len(s.moved) > 0 {
		c.report(prefix, s.describe(""), "%s: old clients would read the wrong value; %s", s.describe(oldPrefix), s.remedy("field"))
	}
	for name, n := range s.now {
		if s.explains(name) {
			c.shifted = append(c.shifted, fmt.Sprint(prefix, n))
		}
	}
	for _, name := range inOrder(s.old) {
		oldPath, path := fmt.Sprint(oldPrefix, s.old[name]), fmt.Sprint(prefix, s.successor(name))
		was, lengths := c.old.Fields[oldPath], c.old.Lists[oldPath]
		is, exists := c.now.Fields[path]
		switch {
		case !exists:
			continue
		case was.Type != is.Type:
			c.report(prefix, fmt.Sprint(was, is), "%s (number %s) was retyped from %s to %s; add a new field instead", name, oldPath, was.Type, is.Type)
			continue
		case lengths != "" && lengths != c.now.Lists[path]:
			c.report(prefix, name+lengths, "%s (number %s) changed its length from %s to %s: old clients would miss or misplace elements; add a new field instead",
				name, oldPath, lengths, c.now.Lists[path])
		}
		c.fields(oldPath+".", path+".")
	}
}

// report adds a problem of the struct at prefix. edit identifies the problem in all fields that have this struct.
func (c *viewComparer) report(prefix, edit, format string, args ...any) {
	place := "view " + c.name
	if prefix != "" {
		place += ", field " + c.now.Fields[strings.TrimSuffix(prefix, ".")].Name
	}
	owner := cmp.Or(c.now.structs[prefix].name, place)
	c.addOnce(owner+" "+edit, place, "view "+c.name+": field "+fmt.Sprintf(format, args...))
}
