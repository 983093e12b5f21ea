// SPDX-License-Identifier: MIT

package lock

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// View is what clients know of a struct that is shown.
type View struct {
	Number int32 `json:"number"`
	Space  bool  `json:"space,omitempty"`
	// Fields are by their numbers from the outside in: "13.2" is field 2 of the struct, or
	// of the elements, in field 13.
	Fields map[string]Field `json:"fields"`
	// Retired lists the fields that were removed. Their numbers are not given away again.
	Retired []string `json:"retired,omitempty"`
	// Lists has the lengths of the lists in a field, from the outside in, such as "[][6]". Earlier releases did not write it.
	Lists map[string]string `json:"lists,omitempty"`
}

func viewOf(v *model.View, old *View) *View {
	out := &View{Number: v.Number, Space: v.Space, Fields: make(map[string]Field), Lists: make(map[string]string)}
	out.add("", v.Members)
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

func (v *View) add(prefix string, members []*model.Member) {
	for _, m := range members {
		path := fmt.Sprint(prefix, m.Num)
		v.Fields[path] = Field{Name: m.Name, Type: typeOf(m.Shape)}
		if lengths := lengthsOf(m.Shape); lengths != "" {
			v.Lists[path] = lengths
		}
		v.add(path+".", m.Shape.InnerMembers())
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
	if old.Space != now.Space {
		c.add("view %s changed between a view and a space: declare a new type with a new number", name)
	}
	parent := func(path string) string { return path[:strings.LastIndexByte(path, '.')+1] }
	place := make(map[string]string)
	for path, f := range now.Fields {
		place[parent(path)+f.Name] = path
	}
	for _, path := range slices.Sorted(maps.Keys(old.Fields)) {
		was := old.Fields[path]
		is, ok := now.Fields[path]
		if elsewhere, moved := place[parent(path)+was.Name]; moved && elsewhere != path {
			c.add("view %s: field %s moved from number %s to %s: old clients would read the wrong value; restore the order, or keep the number with a tag", name, was.Name, path, elsewhere)
		} else if ok && was.Type != is.Type {
			c.add("view %s: field %s (number %s) was retyped from %s to %s; add a new field instead", name, was.Name, path, was.Type, is.Type)
		} else if lengths := old.Lists[path]; ok && lengths != "" && lengths != now.Lists[path] {
			c.add("view %s: field %s (number %s) changed its length from %s to %s: old clients would miss or misplace elements; add a new field instead",
				name, was.Name, path, lengths, now.Lists[path])
		}
	}
	for _, path := range old.Retired {
		if is, ok := now.Fields[path]; ok {
			c.add("view %s: field %s uses number %s, which belonged to a removed field", name, is.Name, path)
		}
	}
}
