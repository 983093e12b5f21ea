// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"reflect"
	"unsafe"
)

// rotated is the method of a message whose small arguments have one pointer, but not at their start, such as an ID and
// a name. The envelope has the pointer, the words after it, and then the words before it. Pooled arguments would
// move between the CPUs of the sender and the receiver. Only the fast path of Post makes such messages.
type rotated struct{ *typeless }

// postRotated is postNear for the arguments at args. m.pointerAt must not be 0.
func (h Handle) postRotated(m *typeless, args pointer) bool {
	c := h.cell()
	if c == nil || m.copies.args != nil && c.isolates(h.from) {
		return false
	}
	var j job
	at, words := m.pointerAt.Load(), unsafe.Slice((*uint64)(args), m.argsSize/8)
	j.env.m, j.env.ptr = rotated{m}, *(*pointer)(pointer(&words[at]))
	for i := range uint32(len(words) - 1) {
		j.env.words[i] = words[wordAfter(at+i, words)]
	}
	return c.postNear(h.from, m, &j)
}

// wordAfter returns the index that follows i in a circle of words. i must be less than twice their number, minus 1.
func wordAfter(i uint32, words []uint64) uint32 {
	if count := uint32(len(words)); i+1 >= count {
		return i + 1 - count
	}
	return i + 1
}

// unpack makes e a message with pooled arguments.
func (m rotated) unpack(e *envelope) {
	args := m.newArgs()
	at, words := m.pointerAt.Load(), unsafe.Slice((*uint64)(args), m.argsSize/8)
	*(*pointer)(pointer(&words[at])) = e.ptr
	for i := range uint32(len(words) - 1) {
		words[wordAfter(at+i, words)] = e.words[i]
	}
	e.m, e.ptr, e.words[0] = m.typeless, args, 0
}

func (m rotated) invoke(ctx context.Context, self any, e *envelope, room *scratch) (reply pointer, err error) {
	m.unpack(e)
	return m.typeless.invoke(ctx, self, e, room)
}

func (m rotated) encodeArgs(b []byte, e envelope) ([]byte, error) {
	m.unpack(&e)
	defer m.typeless.drop(e)
	return m.typeless.encodeArgs(b, e)
}

func (m rotated) argsIn(e *envelope) reflect.Value {
	unpacked := *e
	m.unpack(&unpacked)
	return m.typeless.argsIn(&unpacked)
}

func (m rotated) payloadBytes(_ pointer, word uint64) int64 { return m.bytesOfLength(word) }
func (rotated) drop(envelope)                               {}
func (rotated) clone(e envelope) envelope                   { return e }
