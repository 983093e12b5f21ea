// SPDX-License-Identifier: MIT

// Package syncmap has a sync.Map for the fields that a public type leads to. sync.Map is built on
// a generic type, which every package that uses the public type would compile again. See
// "Compile time" in docs/contributing/tests.md.
package syncmap

import (
	"sync"
	"sync/atomic"
)

// Map behaves like sync.Map. The zero Map is empty, and a Map must not be copied after first use.
type Map struct {
	inner atomic.Value // *sync.Map, from the first use on
}

// innerOf is not a method, because the compiler also follows the signatures of methods.
func innerOf(m *Map) *sync.Map {
	for {
		if inner, ok := m.inner.Load().(*sync.Map); ok {
			return inner
		}
		m.inner.CompareAndSwap(nil, new(sync.Map))
	}
}

// Load calls [sync.Map.Load].
func (m *Map) Load(key any) (value any, ok bool) { return innerOf(m).Load(key) }

// Store calls [sync.Map.Store].
func (m *Map) Store(key, value any) { innerOf(m).Store(key, value) }

// LoadOrStore calls [sync.Map.LoadOrStore].
func (m *Map) LoadOrStore(key, value any) (actual any, loaded bool) {
	return innerOf(m).LoadOrStore(key, value)
}

// LoadAndDelete calls [sync.Map.LoadAndDelete].
func (m *Map) LoadAndDelete(key any) (value any, loaded bool) { return innerOf(m).LoadAndDelete(key) }

// Delete calls [sync.Map.Delete].
func (m *Map) Delete(key any) { innerOf(m).Delete(key) }

// CompareAndDelete calls [sync.Map.CompareAndDelete].
func (m *Map) CompareAndDelete(key, old any) bool { return innerOf(m).CompareAndDelete(key, old) }

// Range calls [sync.Map.Range].
func (m *Map) Range(f func(key, value any) bool) { innerOf(m).Range(f) }

// Clear calls [sync.Map.Clear].
func (m *Map) Clear() { innerOf(m).Clear() }
