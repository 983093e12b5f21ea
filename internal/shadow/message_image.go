// SPDX-License-Identifier: MIT

// Images of protobuf messages.

package shadow

import (
	"reflect"
	"unsafe"
)

// message completes the reach of a message. Its elem is the body.
func (seen reaches) message(r *reach) {
	m := describeMessage(r.typ)
	r.message, r.elem = m, &reach{typ: m.bodyType}
	for f := range m.bodyType.Fields() {
		switch {
		case f.Type.Kind() == reflect.Interface:
			oneof := &reach{typ: f.Type, cases: make(map[unsafe.Pointer]*reach)}
			for _, wrapper := range m.wrappersOf(f.Type) {
				oneof.cases[tableOf(f.Type, wrapper)] = seen.compile(reachKey{typ: wrapper.Elem()})
			}
			r.elem.parts = append(r.elem.parts, reachField{offset: f.Offset, reach: oneof})
		case f.Name != "_" && refers(f.Type):
			r.elem.parts = append(r.elem.parts, reachField{offset: f.Offset, reach: seen.compile(reachKey{typ: f.Type})})
		}
	}
}

// message adds the body of a message, and the memory that it refers to.
func (im *Image) message(r *reach, live unsafe.Pointer, depth int) bool {
	m := r.message
	m.Expand(live)
	if m.extensions != 0 && *m.extensionsAt(live) != nil {
		slot := m.extensionsAt(live)
		if m.CheckDepth(m.withOnly(*slot)) != nil {
			return false
		}
		im.extensions = append(im.extensions, extensionsImage{m, slot, m.cloneExtensions(*slot)})
	}
	return im.block(r.elem, at(live, m.Offset), 1, depth)
}

func (im *Image) oneof(r *reach, h *oneofHeader, depth int) bool {
	wrapper := r.cases[h.table]
	return wrapper == nil || im.block(wrapper, h.wrapper, 1, depth)
}

// extensionsImage is a deep copy of the extensions of a message. Pointers into them do not keep their identity.
type extensionsImage struct {
	message *Message
	slot    *unsafe.Pointer
	saved   unsafe.Pointer
}

func (e extensionsImage) restore() {
	if !e.message.sameExtensions(*e.slot, e.saved) {
		*e.slot = e.message.cloneExtensions(e.saved)
	}
}
