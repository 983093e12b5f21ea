// SPDX-License-Identifier: MIT

// The fields of a document type: as a build reads them, and as a record lists them.

package schema

import (
	"maps"
	"slices"
)

// Shape has the stored names of a Go type. It is empty for a type without named parts. Shapes can form cycles.
type Shape struct {
	// Fields is nil unless the type is a struct.
	Fields map[string]*Shape
	// Removed has the names that the struct declares with removed=.
	Removed []string
	// Elem is nil unless the type is a list or a map.
	Elem *Shape
}

// Names is a tree of stored names. The elements of a list or map have the name "[]".
type Names map[string]Names

const elements = "[]"

// Field is a place in a document.
type Field struct {
	// Path is like "Bag[].Count", and Name is its last part.
	Path, Name string
}

func fieldAt(parent, name string) Field {
	if parent == "" || name == elements {
		return Field{parent + name, name}
	}
	return Field{parent + "." + name, name}
}

// maxUses limits how often the tree of one document repeats a shape. Nested types would otherwise make it exponential.
const maxUses = 16

// names returns the tree of s. It ends where a shape contains itself.
func (s *Shape) names(withRemoved bool) Names {
	uses, entered := make(map[*Shape]int), make(map[*Shape]bool)
	var expand func(s *Shape) Names
	expand = func(s *Shape) Names {
		names := Names{}
		if entered[s] || uses[s] == maxUses {
			return names
		}
		uses[s]++
		entered[s] = true
		defer delete(entered, s)
		if s.Elem != nil {
			names[elements] = expand(s.Elem)
		}
		for _, name := range sortedKeys(s.Fields) {
			names[name] = expand(s.Fields[name])
		}
		if withRemoved {
			for _, name := range s.Removed {
				names[name] = Names{}
			}
		}
		return names
	}
	return expand(s)
}

// lacks returns the outermost of the names that a load would skip, except for the declared removals. It omits a struct
// that has become another type, because that load fails or keeps all members.
func (s *Shape) lacks(names Names, parent string) (lacking []Field) {
	for _, name := range sortedKeys(names) {
		field := fieldAt(parent, name)
		switch {
		case s.Fields[name] != nil:
			lacking = append(lacking, s.Fields[name].lacks(names[name], field.Path)...)
		case s.Elem != nil && name == elements:
			lacking = append(lacking, s.Elem.lacks(names[name], field.Path)...)
		case s.Fields != nil && !slices.Contains(s.Removed, name):
			lacking = append(lacking, field)
		}
	}
	return lacking
}

func (n Names) union(other Names) Names {
	all := Names{}
	maps.Copy(all, n)
	for name, inner := range other {
		all[name] = n[name].union(inner)
	}
	return all
}

// without returns the fields of n, at any depth, that other lacks.
func (n Names) without(other Names, parent string) (fields []Field) {
	for _, name := range sortedKeys(n) {
		field := fieldAt(parent, name)
		if _, shared := other[name]; !shared && name != elements {
			fields = append(fields, field)
		}
		fields = append(fields, n[name].without(other[name], field.Path)...)
	}
	return fields
}

// resembles reports whether two structs share more than half of the fields of each.
func (n Names) resembles(s *Shape) bool {
	shared := 0
	for name := range n {
		if s.Fields[name] != nil {
			shared++
		}
	}
	return 2*shared > max(len(n), len(s.Fields))
}
