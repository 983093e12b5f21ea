// SPDX-License-Identifier: MIT

package live

import (
	"fmt"
	"unsafe"
)

// A Mirror is a client's copy of a synchronized T, for bots and tests. Pass it all pushes,
// from one goroutine. The zero value is ready to use.
//
// A mirror that the server does not show again is emptied 1 s after a new session has begun.
type Mirror[T any] struct {
	// State is the current state, or the zero value while there is no view. Fields that
	// this client may not see are zero. Collections change in place.
	State T
	// Slot selects the view that was given gate.Viewer.InSlot. Set it before the first push.
	Slot uint8

	inflow[T]
}

// Shown reports whether the server currently synchronizes a view to this mirror.
func (m *Mirror[T]) Shown() bool { return m.shown }

// Take applies a push and reports whether State changed. It ignores pushes of other views
// and late pushes from a previous source.
//
// An error means that the push does not match the type, and State may be partly updated.
// Log in again to receive a full snapshot.
func (m *Mirror[T]) Take(event int32, data []byte) (changed bool, err error) {
	var h head
	fields, ok, err := m.open(&h, m.Slot, event, data)
	if !ok {
		return false, err
	}
	if h.what == sayEverything {
		var zero T
		m.State, m.now, m.shown = zero, h, true
	} else if !m.shown || h.source != m.now.source || h.seq <= m.now.seq {
		return false, nil
	}
	m.now.seq = h.seq
	if h.what == sayGone {
		var zero T
		m.State, m.shown = zero, false
		return true, nil
	}
	if err := m.typ.sight.Apply(unsafe.Pointer(&m.State), fields); err != nil {
		return true, fmt.Errorf("live: view %d: %w", h.view, err)
	}
	return true, nil
}
