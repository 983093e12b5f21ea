// SPDX-License-Identifier: MIT

// The tags inside an element: a struct in a map, slice or array, or behind a pointer. An element has one audience.

package livetag

import (
	"errors"
	"reflect"
	"strings"

	"github.com/troupe-go/troupe/internal/ormtag"
)

// These options name no audience, so a type with them can also be used outside of elements.
const (
	inherit = "inherit"
	whole   = "whole"
	reveal  = "reveal" // inherit for a secret field
)

// A Decision states whether the viewers of an element receive one of its fields.
type Decision uint8

// The decisions.
const (
	Untagged Decision = iota
	Omit
	Inherit // also for the fields of a struct that the field contains by value
	Whole   // Inherit at any depth
)

// A Scope has the decisions that cover the fields of a struct inside an element.
type Scope struct{ Inherits, IsWhole bool }

// ScopeOf returns the scope of the elements of a field. An audit without an audience needs no decisions.
func ScopeOf(holder Tag) Scope { return Scope{IsWhole: holder.Whole || holder.Who == ""} }

// OfElements returns the scope of the elements of a field whose own scope is s.
func (s Scope) OfElements() Scope { return Scope{IsWhole: s.IsWhole} }

// With returns the scope of a field with the decision d, which is not Omit.
func (s Scope) With(d Decision) Scope {
	return Scope{Inherits: s.Inherits || d == Inherit, IsWhole: s.IsWhole || d == Whole}
}

// IsDecided reports whether a field with this scope is visible by a tag.
func (s Scope) IsDecided() bool { return s.Inherits || s.IsWhole }

// InElement reads the tags of a field inside an element.
func InElement(field reflect.StructTag) (Decision, error) {
	if keepsSecret(field) {
		return Omit, checkSecret(field)
	}
	stored, _ := ormtag.Parse("", field.Get("orm")) // package orm reports a bad tag
	switch tag := strings.TrimSpace(field.Get("live")); {
	case tag == string(Hidden), tag == "" && stored.Skip:
		return Omit, nil
	case stored.Skip:
		return Omit, errors.New("a field of an element cannot be synchronized unless it is stored: remove either its live tag or `orm:\"-\"`")
	case tag == "":
		return Untagged, nil
	case tag == inherit, tag == reveal:
		return Inherit, nil
	case tag == whole:
		return Whole, nil
	}
	return Omit, errors.New("a live tag inside a map, slice, array or pointer must be inherit, whole, reveal or -: the field that holds the element has the audience")
}
