// SPDX-License-Identifier: MIT

// The border between data and objects.
//
// A message within a node can carry an object, such as a connection, a WaitGroup or a table. A copy of it would
// be useless, and reading it could race with its other users. The type decides, so that a handler behaves the same
// with every value. "Copies within a node" in docs/reference/serialization.md states these rules for users.

package deepcopy

import (
	"context"
	"io"
	"reflect"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/ormtag"
	"github.com/troupe-go/troupe/internal/protomsg"
)

// isObject reports whether a pointer to t keeps its identity.
func isObject(t reflect.Type, home string) bool {
	if holds(t, synchronizes) || holdsUntagged(t, hasState) {
		return true
	}
	owner, isPrivate := privateTo(t)
	return isPrivate && (owner != home || !holds(t, isReference))
}

// keepsIdentity reports whether an interface of type t, or with a value of type t, is left alone.
func keepsIdentity(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[error]()) || t.Implements(reflect.TypeFor[context.Context]())
}

// isData reports whether a copy follows a field. Another package can hide anything in its unexported fields, unless
// a tag shows that the struct is meant for documents or messages.
func isData(f reflect.StructField, home string) bool {
	return f.Name != "_" && (f.IsExported() || f.PkgPath == home || isTagged(f))
}

// isTagged reports whether a field is left out of documents or of encoded messages.
func isTagged(f reflect.StructField) bool {
	tag, err := ormtag.Parse(f.Name, f.Tag.Get("orm"))
	return err == nil && tag.Skip || f.Tag.Get("troupe") == "-"
}

// hasVisibleFields reports whether t is a struct other than a time or a protobuf message.
func hasVisibleFields(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t != reflect.TypeFor[time.Time]() && !protomsg.Is(t)
}

// privateTo returns the package of an unexported field that keeps t out of documents and encoded messages.
func privateTo(t reflect.Type) (owner string, isPrivate bool) {
	if !hasVisibleFields(t) {
		return "", false
	}
	for f := range t.Fields() {
		if !f.IsExported() && f.Name != "_" && !isTagged(f) {
			return f.PkgPath, true
		}
	}
	return "", false
}

// hasState reports whether a field of type t makes its struct an object.
func hasState(t reflect.Type) bool {
	isCloser := t.Implements(reflect.TypeFor[io.Closer]())
	switch t.Kind() {
	case reflect.Chan:
		return true
	case reflect.Interface:
		return isCloser
	case reflect.Pointer:
		_, isPrivate := privateTo(t.Elem())
		return isCloser && isPrivate
	}
	_, isPrivate := privateTo(t)
	return isPrivate && reflect.PointerTo(t).NumMethod() > t.NumMethod()
}

func synchronizes(t reflect.Type) bool {
	return t.PkgPath() == "sync" || t.PkgPath() == "sync/atomic" || isMutex(t)
}

func isMutex(t reflect.Type) bool {
	switch t {
	case reflect.TypeFor[sync.Mutex](), reflect.TypeFor[*sync.Mutex](), reflect.TypeFor[sync.RWMutex](), reflect.TypeFor[*sync.RWMutex]():
		return true
	}
	return false
}

// hasMutex reports whether a field of the struct t is a mutex, which may guard the other fields.
func hasMutex(t reflect.Type) bool {
	for f := range t.Fields() {
		if isMutex(f.Type) {
			return true
		}
	}
	return false
}

func isReference(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		return true
	}
	return false
}

// holds reports whether t, or a type that is part of its memory, matches.
func holds(t reflect.Type, matches func(reflect.Type) bool) bool {
	return holdsExcept(t, matches, func(reflect.StructField) bool { return false })
}

// holdsUntagged is holds without the tagged fields.
func holdsUntagged(t reflect.Type, matches func(reflect.Type) bool) bool {
	return holdsExcept(t, matches, isTagged)
}

func holdsExcept(t reflect.Type, matches func(reflect.Type) bool, skips func(reflect.StructField) bool) bool {
	switch {
	case matches(t):
		return true
	case t.Kind() == reflect.Array:
		return holdsExcept(t.Elem(), matches, skips)
	case hasVisibleFields(t):
		for f := range t.Fields() {
			if !skips(f) && holdsExcept(f.Type, matches, skips) {
				return true
			}
		}
	}
	return false
}
