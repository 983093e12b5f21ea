// SPDX-License-Identifier: MIT

// Stores that wrap another store. A wrapper inherits the capabilities and the optional methods of that store, also those
// that are newer than the wrapper. DB therefore takes no shortcut around a method that a wrapper has overridden.

package orm

import (
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

// PassThroughStore is a wrapper that only observes, delays or fails the requests of another store, for example
// for metrics. A DB sends it the same requests as it would send that store. A wrapper that changes, adds or
// imports rows must not declare this method. It does not apply to a type that only inherits it.
type PassThroughStore interface {
	Store
	// PassesThroughTo returns the wrapped store. Open calls it.
	PassesThroughTo() Store
}

const passThroughRemedy = "if the wrapper only observes requests, give it the method PassesThroughTo of orm.PassThroughStore"

// maxWrappers ends the search if a wrapper leads to itself.
const maxWrappers = 32

// overrides lists the methods that a wrapper has replaced.
type overrides struct{ loadFence, install, save, find, read, purge bool }

func overridesOf(store Store) overrides {
	v := reflect.ValueOf(store)
	return overrides{
		loadFence: isOverridden(v, "LoadFence", 0),
		install:   isOverridden(v, "Install", 0),
		save:      isOverridden(v, "Save", 0),
		find:      isOverridden(v, "Find", 0),
		read:      isOverridden(v, "Read", 0),
		purge:     isOverridden(v, "Purge", 0),
	}
}

// turnedOff names the features that could bypass the overridden methods.
func (o overrides) turnedOff() (features []string) {
	if o.preventsPurge() {
		features = append(features, "the purge of short-lived documents")
	}
	if o.loadFence || o.install {
		features = append(features, "loading a new document without a write")
	}
	if o.loadFence || o.save {
		features = append(features, "creating an account with one write")
	}
	if o.save {
		features = append(features, "checking all tables with one request")
	}
	if o.find && !o.read {
		features = append(features, "reading a document without a query")
	}
	return features
}

// needsLoadFence reports whether the wrapper may rely on LoadFence for every load. The MongoDB store was released
// without FenceLater, so its wrappers can have inherited Read since.
func (o overrides) needsLoadFence(store Store) bool {
	return o.loadFence && !o.read && shards.IsMarked(store)
}

// preventsPurge reports whether the wrapper may give a missing row a meaning, such as "import it".
func (o overrides) preventsPurge() bool {
	handlesRows := o.loadFence || o.install || o.save
	return handlesRows && !o.purge
}

// isOverridden reports whether v, or a store that v wraps, declares a method and holds another store with that method.
func isOverridden(v reflect.Value, method string, depth int) bool {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct {
		return false
	}
	if depth > maxWrappers {
		return true
	}
	t := v.Type()
	if !v.CanAddr() {
		addressable := reflect.New(t).Elem()
		addressable.Set(v)
		v = addressable
	}
	if wrapper, ok := v.Addr().Interface().(PassThroughStore); ok && promoted.Declares(t, "PassesThroughTo") {
		return isOverridden(reflect.ValueOf(wrapper.PassesThroughTo()), method, depth+1)
	}
	if holdsStore(t, method, make(map[reflect.Type]bool)) && promoted.Declares(t, method) { // Declares is slow for long methods
		return true
	}
	for field := range t.Fields() {
		if field.Anonymous && isOverridden(promoted.Field(v, field.Index[0]), method, depth+1) {
			return true
		}
	}
	return false
}

// holdsStore reports whether the fields or elements of t lead to a store with a method. It skips the types in seen.
func holdsStore(t reflect.Type, method string, seen map[reflect.Type]bool) bool {
	seen[t], seen[reflect.PointerTo(t)] = true, true
	var parts []reflect.Type
	switch t.Kind() {
	case reflect.Struct:
		for field := range t.Fields() {
			parts = append(parts, field.Type)
		}
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		parts = append(parts, t.Elem())
	}
	return slices.ContainsFunc(parts, func(part reflect.Type) bool {
		return !seen[part] && (isStoreWith(part, method) || holdsStore(part, method, seen))
	})
}

// isStoreWith reports whether t is a store that has a method, or an interface whose value may have it.
func isStoreWith(t reflect.Type, method string) bool {
	_, hasMethod := t.MethodByName(method)
	return t.Implements(reflect.TypeFor[Store]()) && (hasMethod || t.Kind() == reflect.Interface)
}
