// SPDX-License-Identifier: MIT

package live

import (
	"encoding/binary"
	"errors"

	"github.com/troupe-go/troupe/gate"
)

// Event is the event number of this package's pushes. Games must use other numbers.
const Event = 127

// The types of pushes. Each push begins with
//
//	uvarint  (number of the view + slot << 20) << 2 | what
//	uvarint  source: a random number of the View that sends
//	uvarint  seq: grows with the changes of the source
//
// A snapshot continues with the generation, epoch and number of the gate.Viewer. The rest is a view's fields
// (see internal/shadow) or a space's frame (see internal/shadow/space). Several frames of a space may have
// the same seq.
//
// A large push is sent in parts, so that it neither delays other pushes nor fills a gate's buffer:
//
//	uvarint  size of the whole push
//	uvarint  where in it this part begins
//	bytes
const (
	sayChanges    = 0 // the changes since seq-1
	sayEverything = 1 // a full snapshot: the differences from the zero value
	sayGone       = 2 // the view is removed; package gate repeats this push after a loss
	sayPart       = 3 // a part of a large push
)

// allViews is the view number of the pushes that a client makes itself after a new session; see
// "Mirrors and new sessions" in gate/PROTOCOL.md.
const allViews = 0

// timedSource is set in the source of a space whose seq is the milliseconds since Open.
const timedSource = 1 << 21

// maxPart is the maximum size of a part. A larger push is split.
const maxPart = 16 << 10

// inSlot returns the number by which clients know a view in a slot. Older clients ignore the
// views in other slots than 0, as they do all unknown views.
func inSlot(view uint64, slot uint8) uint64 { return view + uint64(slot)<<20 }

// inParts calls send with the push for a slot, or with its parts, until there is an error.
func (h head) inParts(slot uint8, push []byte, send func([]byte) error) error {
	if slot != 0 {
		h.view = inSlot(h.view, slot)
		first, n := binary.Uvarint(push)
		push = append(binary.AppendUvarint(nil, h.view<<2|first&3), push[n:]...)
	}
	if len(push) <= maxPart {
		return send(push)
	}
	for from := 0; from < len(push); from += maxPart {
		if err := send(h.partOf(push, from)); err != nil {
			return err
		}
	}
	return nil
}

// partOf returns the largest part of a push that begins at an offset.
func (h head) partOf(push []byte, from int) []byte {
	return h.part(len(push), from, push[from:min(from+maxPart, len(push))])
}

// part returns the part with the bytes b, which begin at an offset in a push of that size.
func (h head) part(size, from int, b []byte) []byte {
	h.what = sayPart
	part := h.append(make([]byte, 0, maxHeadBytes+len(b)))
	part = binary.AppendUvarint(binary.AppendUvarint(part, uint64(size)), uint64(from))
	return append(part, b...)
}

// A whole reassembles the parts of large pushes.
type whole struct {
	source, seq uint64
	b           []byte
}

// open parses the header of a push into h, and returns the rest. ok is false for a push of another view, and
// for a part that does not complete its push.
func (w *whole) open(h *head, view uint64, push []byte) (rest []byte, ok bool, err error) {
	rest, err = h.parse(push)
	if err != nil || h.view != view || h.what != sayPart {
		return rest, err == nil && h.view == view, err
	}
	f := numbers{b: rest}
	size, from := f.next(), f.next()
	if from == 0 {
		w.source, w.seq, w.b = h.source, h.seq, w.b[:0]
	}
	if f.bad || h.source != w.source || h.seq != w.seq || from != uint64(len(w.b)) {
		return nil, false, f.err() // the previous part was lost
	}
	if w.b = append(w.b, f.b...); uint64(len(w.b)) < size {
		return nil, false, nil
	}
	rest, err = h.parse(w.b)
	if err == nil && (h.view != view || h.what == sayPart) {
		err = errHead
	}
	return rest, err == nil, err
}

// head is the header of a push.
type head struct {
	view, what  uint64
	source, seq uint64
	fence       gate.Fence
	number      uint64
}

// maxHeadBytes is the maximum size of an encoded head.
const maxHeadBytes = 6 * binary.MaxVarintLen64

// with returns a new push that consists of the head and fields.
func (h *head) with(fields ...[]byte) []byte {
	size := maxHeadBytes
	for _, f := range fields {
		size += len(f)
	}
	b := h.append(make([]byte, 0, size))
	for _, f := range fields {
		b = append(b, f...)
	}
	return b
}

func (h *head) append(b []byte) []byte {
	b = binary.AppendUvarint(b, h.view<<2|h.what)
	b = binary.AppendUvarint(b, h.source)
	b = binary.AppendUvarint(b, h.seq)
	if h.what == sayEverything {
		b = binary.AppendUvarint(b, h.fence.Generation)
		b = binary.AppendUvarint(b, h.fence.Epoch)
		b = binary.AppendUvarint(b, h.number)
	}
	return b
}

// errHead means that a push of Event does not have the format that View and Space write.
var errHead = errors.New("live: malformed push header")

// parse reads the header of a push, and returns the fields that follow it.
func (h *head) parse(b []byte) (fields []byte, err error) {
	f := numbers{b: b}
	first := f.next()
	h.view, h.what = first>>2, first&3
	h.source, h.seq = f.next(), f.next()
	if h.what == sayEverything {
		h.fence, h.number = gate.Fence{Generation: f.next(), Epoch: f.next()}, f.next()
	}
	return f.b, f.err()
}

// numbers reads a sequence of uvarints. After the end or an error, it returns zeros.
type numbers struct {
	b   []byte
	bad bool
}

func (f *numbers) next() uint64 {
	v, n := binary.Uvarint(f.b)
	if n <= 0 {
		f.b, f.bad = nil, true
		return 0
	}
	f.b = f.b[n:]
	return v
}

func (f *numbers) take(n uint64) []byte {
	if n > uint64(len(f.b)) {
		f.b, f.bad = nil, true
		return nil
	}
	out := f.b[:n]
	f.b = f.b[n:]
	return out
}

func (f *numbers) err() error {
	if f.bad {
		return errHead
	}
	return nil
}
