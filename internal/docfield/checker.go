// SPDX-License-Identifier: MIT

package docfield

import (
	"reflect"
	"sync/atomic"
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
}

// A Checker finds the problems in actors of one type, and returns each problem only once. Call its methods on the
// turn of the actor, with the address of the actor's struct.
type Checker struct {
	probes        []probe
	probeReported []atomic.Bool

	actorBytes   uintptr
	containers   []container
	shapes       syncmap.Map // reflect.Type to *shape
	scanReported syncmap.Map // has a Problem as its key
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
	c.probeReported = make([]atomic.Bool, len(c.probes))
	c.containers = containersOf(actor.Elem(), "", 0)
	return c
}

// HasFields reports whether CheckFields has anything to check.
func (c *Checker) HasFields() bool { return len(c.probes) > 0 }

// CheckFields checks the documents that Of has found. It is cheap enough for each turn.
func (c *Checker) CheckFields(actor unsafe.Pointer) (problems []Problem) {
	for i := range c.probes {
		p := &c.probes[i]
		doc := p.find(actor)
		if doc == nil || c.probeReported[i].Load() {
			continue
		}
		unsaved, copied := p.check(doc)
		if !unsaved {
			continue
		}
		wasReported := c.probeReported[i].Swap(true)
		if !wasReported {
			problems = append(problems, Problem{Field: p.name, Data: p.typ, Copied: copied})
		}
	}
	return problems
}

// Scan checks the other documents, in up to limit elements of each map and slice. It uses reflection.
func (c *Checker) Scan(actor unsafe.Pointer, limit int) []Problem {
	s := scan{checker: c, actor: actor, limit: limit}
	for _, field := range c.containers {
		s.field = field.name
		s.visit(reflect.NewAt(field.typ, unsafe.Add(actor, field.offset)).Elem())
	}
	return s.problems
}
