// SPDX-License-Identifier: MIT

package live

import (
	"reflect"

	"github.com/troupe-go/troupe/gate"
)

// An inflow is the part of Mirror and SpaceMirror that selects their pushes.
type inflow[T any] struct {
	typ   *shown
	now   head // of the last push that counted; fence and number: of the last snapshot
	shown bool
	parts whole
}

// open parses the head of a push into h, and returns the rest. ok is false for a push of another
// view, for an incomplete one, and for a snapshot that is older than the present one.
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
	if ok && h.what == sayEverything {
		ok = !h.viewer().Before(f.now.viewer())
	}
	return rest, ok, err
}

// viewer returns the fields of a snapshot's viewer that order snapshots.
func (h *head) viewer() gate.Viewer { return gate.Viewer{Fence: h.fence, Number: h.number} }
