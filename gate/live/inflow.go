// SPDX-License-Identifier: MIT

package live

import (
	"reflect"

	"github.com/troupe-go/troupe/gate"
)

// An inflow is the part of Mirror and SpaceMirror that selects their pushes.
type inflow[T any] struct {
	typ   *shown
	now   head // of the last applied push; fence and number are those of the last snapshot
	shown bool
	stale bool // the state is from an earlier session
	parts whole
}

// open parses the head of a push into h, and returns the rest. ok is false for a push of another
// view, for an incomplete one, and for a snapshot that is older than the present one. If the server
// has not shown the view again in a new session, h is the removal of that view.
func (f *inflow[T]) open(h *head, slot uint8, event int32, data []byte) (rest []byte, ok bool, err error) {
	if event != Event {
		return nil, false, nil
	}
	if f.typ == nil {
		typ, err := typeOf(reflect.TypeFor[T]())
		if err != nil {
			return nil, false, err
		}
		f.typ = typ
	}
	rest, ok, err = f.parts.open(h, inSlot(f.typ.number, slot), data)
	if err == nil && h.view == allViews {
		return nil, f.renew(h), nil
	}
	if ok && h.what == sayEverything {
		ok = !h.viewer().Before(f.now.viewer())
		f.stale = f.stale && !ok
	}
	return rest, ok, err
}

// renew takes one of the pushes with which a client reports a new session. It reports whether it has
// turned h into the removal of the view.
func (f *inflow[T]) renew(h *head) (removed bool) {
	switch {
	case h.what == sayChanges:
		f.stale = f.shown
		f.now.fence, f.now.number = gate.Fence{}, 0 // viewers are ordered within one session
	case h.what == sayGone && f.stale:
		f.stale = false
		h.source, h.seq = f.now.source, f.now.seq+1
		return true
	}
	return false
}

// viewer returns the fields of a snapshot's viewer that order snapshots.
func (h *head) viewer() gate.Viewer { return gate.Viewer{Fence: h.fence, Number: h.number} }
