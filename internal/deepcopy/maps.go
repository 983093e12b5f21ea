// SPDX-License-Identifier: MIT

// Maps of common layouts. The runtime hashes and stores integers by their size alone, so a map[ItemID]Count can
// be cloned as a map[uint32]uint64. That copies whole groups of entries, and hashes no key.

package deepcopy

import (
	"maps"
	"reflect"
	"unsafe"
)

// mapCloner returns a function that clones a map of type t, or nil if t has no common layout.
func mapCloner(t reflect.Type) func(unsafe.Pointer) unsafe.Pointer {
	key := t.Key()
	isInteger := key.Kind() >= reflect.Int && key.Kind() <= reflect.Uint64
	switch {
	case key.Kind() == reflect.String:
		return clonerWithKey[string](t.Elem())
	case isInteger && key.Size() == 4:
		return clonerWithKey[uint32](t.Elem())
	case isInteger && key.Size() == 8:
		return clonerWithKey[uint64](t.Elem())
	}
	return nil
}

func clonerWithKey[K comparable](elem reflect.Type) func(unsafe.Pointer) unsafe.Pointer {
	isScalar := elem.Kind() >= reflect.Bool && elem.Kind() <= reflect.Float64
	switch {
	case elem.Kind() == reflect.String:
		return cloneAs[K, string]
	case isScalar && elem.Size() == 1:
		return cloneAs[K, uint8]
	case isScalar && elem.Size() == 4:
		return cloneAs[K, uint32]
	case isScalar && elem.Size() == 8:
		return cloneAs[K, uint64]
	}
	return nil
}

func cloneAs[K comparable, V any](m unsafe.Pointer) unsafe.Pointer {
	cloned := maps.Clone(*(*map[K]V)(unsafe.Pointer(&m)))
	return *(*unsafe.Pointer)(unsafe.Pointer(&cloned))
}
