// SPDX-License-Identifier: MIT

// The fields that stored documents really have.

package schema

import (
	"encoding/json"
	"slices"
	"strings"
)

// Sample collects the members of documents of one version. It omits an unknown member whose value is zero.
type Sample struct {
	shape *Shape
	seen  Names
}

// NewSample returns an empty sample of the documents that shape reads.
func NewSample(shape *Shape) *Sample { return &Sample{shape: shape, seen: Names{}} }

// Add ignores a damaged document, whose load fails anyway.
func (s *Sample) Add(document []byte) {
	var value any
	if json.Unmarshal(document, &value) == nil {
		s.seen.observe(s.shape, value)
	}
}

func (n Names) observe(shape *Shape, value any) {
	switch value := value.(type) {
	case []any:
		if shape.Elem == nil {
			return
		}
		for _, elem := range value {
			n.enter(elements).observe(shape.Elem, elem)
		}
	case map[string]any:
		for name, member := range value {
			switch {
			case shape.Elem != nil:
				n.enter(elements).observe(shape.Elem, member)
			case shape.Fields[name] != nil:
				n.enter(name).observe(shape.Fields[name], member)
			case shape.Fields != nil && !isZero(member):
				n.enter(name)
			}
		}
	}
}

func (n Names) enter(name string) Names {
	if n[name] == nil {
		n[name] = Names{}
	}
	return n[name]
}

// isZero reports whether a value of an unknown type is empty. A list or an object with elements is not, because
// even its length or its keys may matter.
func isZero(value any) bool {
	switch value := value.(type) {
	case []any:
		return len(value) == 0
	case map[string]any:
		return len(value) == 0
	}
	return value == nil || value == false || value == 0.0 || value == "" || value == "0001-01-01T00:00:00Z"
}

// HasValue reports whether a document has a value for a field that the shape lacks. The value may have
// another path, as in a recursive type.
func (s *Sample) HasValue(lost Field) bool {
	return slices.ContainsFunc(s.shape.lacks(s.seen, ""), func(unread Field) bool {
		if lost.Name == elements { // a map has become a struct, so each key is an unknown member
			return strings.HasPrefix(unread.Path, strings.TrimSuffix(lost.Path, elements)+".")
		}
		return unread.Name == lost.Name
	})
}

// Fields returns the fields of the builds that have written the documents, for a database without a record of them.
// Where the sample has no value, as in an empty list, those builds count as equal to the shape.
func (s *Sample) Fields() Names { return s.seen.completedBy(s.shape.names(false)) }

func (n Names) completedBy(own Names) Names {
	if len(n) == 0 || len(own) == 0 {
		return own
	}
	complete := Names{}
	for name, inner := range n {
		complete[name] = inner.completedBy(own[name]).union(nil)
	}
	return complete
}
