// SPDX-License-Identifier: MIT

package docfield

import (
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/internal/syncmap"
)

// A Problem is an orm.Doc with changes that no save will write.
type Problem struct {
	// Field is the path of the Doc in the actor. With Nested, it is the path of the map, slice, pointer or
	// interface that leads to the Doc.
	Field  string
	Nested bool
	// Data is the type of the document.
	Data reflect.Type
	// Copied means that the Doc was copied or moved after its load. Otherwise it is not loaded.
	Copied bool

	layout *docLayout
	// doc is nil if the Doc is not addressable, as in a value of a map.
	doc unsafe.Pointer
}

// CanDiscard reports whether Discard is possible.
func (p Problem) CanDiscard() bool { return p.doc != nil }

// Discard undoes the change of the Doc.
func (p Problem) Discard() { p.layout.discard(p.doc) }

// A Checker finds the problems in actors of one type. Call its methods on the turn of the actor, with the
// address of the actor's struct.
type Checker struct {
	probes []probe

	actorBytes uintptr
	containers []container
	shapes     syncmap.Map // reflect.Type to *shape
}

// MayBeUnloaded is embedded by an actor of the library that keeps its document in memory if the node has no database.
type MayBeUnloaded struct{}

func (MayBeUnloaded) mayBeUnloaded() {}

// NewChecker returns the Checker for a pointer type, whose fields Of has returned.
func NewChecker(actor reflect.Type, fields []Field) *Checker {
	c := &Checker{actorBytes: actor.Elem().Size()}
	if actor.Implements(reflect.TypeFor[interface{ mayBeUnloaded() }]()) {
		return c
	}
	for _, f := range fields {
		if f.Persistent {
			c.probes = append(c.probes, probeOf(actor.Elem(), f))
		}
	}
	c.containers = containersOf(actor.Elem(), "", 0)
	return c
}

// HasFields reports whether Of has found a document.
func (c *Checker) HasFields() bool { return len(c.probes) > 0 }

// Check checks the documents that Of has found, which costs a comparison for each. If limit is not 0, it also uses
// reflection to find documents in interfaces, and in up to limit elements of each map and slice.
func (c *Checker) Check(actor unsafe.Pointer, limit int) (problems []Problem) {
	for i := range c.probes {
		p := &c.probes[i]
		if doc := p.find(actor); doc != nil {
			if unsaved, copied := p.check(doc); unsaved {
				problems = append(problems, Problem{Field: p.name, Data: p.typ, Copied: copied, layout: &p.docLayout, doc: doc})
			}
		}
	}
	if limit == 0 || len(c.containers) == 0 {
		return problems
	}
	s := scan{checker: c, actor: actor, limit: limit, problems: problems}
	for i := range c.containers {
		field := &c.containers[i]
		if at := unsafe.Add(actor, field.offset); !field.isNil(at) {
			s.field = field.name
			s.visit(reflect.NewAt(field.typ, at).Elem())
		}
	}
	return s.problems
}
