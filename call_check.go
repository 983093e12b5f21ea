// SPDX-License-Identifier: MIT

// Checks of values before they leave their sender. An encoder cannot fail: it writes invalid text or too many levels
// in a form that decoders refuse (package wire). A sender that gets no reply therefore tests the value itself.

package troupe

import (
	"errors"
	"fmt"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/internal/wire"
)

// mayLeaveNode reports whether a message is for another node, or for an actor whose node is not known yet.
func (h *sending) mayLeaveNode() bool {
	switch {
	case h.kind == nil || h.node.cluster == nil:
		return false
	case h.ref.Node != "":
		return h.ref.Node != h.node.name
	}
	return h.kind.clustered && (h.to == nil || h.to.where.Load() != whereHere)
}

// checkOutgoing fails if another node would refuse a one-way message. args points to the
// arguments of e. codec is nil if they have no encoding, which the send reports.
func (h *sending) checkOutgoing(codec *wire.Codec, e *envelope, args unsafe.Pointer) error {
	if codec == nil || !h.mayLeaveNode() {
		return nil
	}
	isPlaced := h.ref.Node != "" || h.to != nil && h.to.where.Load() == whereRemote
	if isPlaced {
		h.isSizeUnchecked = true
	} else if err := h.checkSizeBeforeQueuing(e); err != nil {
		return err
	}
	if !codec.MayBeRefused(args) {
		return nil
	}
	encoded, err := e.m.encodeArgs(nil, *e)
	if err != nil {
		return err
	}
	return checkArgs(e.m, encoded)
}

// checkSizeBeforeQueuing fails with ErrTooLarge for a message that would wait in the cell of its receiver, and then
// not fit into a frame. The only member of a cluster needs no frame.
func (h *sending) checkSizeBeforeQueuing(e *envelope) error {
	if e.ptr == nil { // the arguments are a few words in the envelope
		return nil
	}
	cl := h.node.cluster
	w := cl.buffer()
	defer cl.done(w)
	b, err := e.m.encodeArgs(w.b[:0], *e)
	if err = cl.finish(w, b, err); errors.Is(err, ErrTooLarge) && len(h.node.Members()) > 1 {
		return err
	}
	return nil
}

// checkArgs fails with ErrEncoding if the receiver would refuse the encoded arguments.
func checkArgs(m erased, encoded []byte) error {
	e, err := m.decodeArgs(encoded)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	m.drop(e)
	return nil
}

// checkTopicMessage is checkArgs for the message of a topic, which must be addressable.
func checkTopicMessage(codec *wire.Codec, message reflect.Value, encoded []byte) error {
	if !codec.MayBeRefused(message.Addr().UnsafePointer()) {
		return nil
	}
	if err := codec.Parse(encoded, reflect.New(codec.Type()).Elem()); err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	return nil
}

// encodeClientReply is encodeReply for a client, which gets U+FFFD in place of invalid UTF-8. The handler has run,
// and one cut name must not fail a whole list.
func encodeClientReply(b []byte, m erased, reply unsafe.Pointer) ([]byte, error) {
	start := len(b)
	b, err := m.encodeReply(b, reply)
	codec := m.codecsOf().reply.wire
	if err != nil || codec == nil || codec.IsNeverRefused() || !codec.MayBeRefused(m.resultsIn(reply)) {
		return b, err
	}
	b = append(b[:start], codec.ReplaceInvalidText(b[start:])...)
	if codec.Parse(b[start:], reflect.New(codec.Type()).Elem()) == nil {
		return b, nil
	}
	// A protobuf message with invalid text has no bytes that could be corrected.
	again := codec.AppendWithValidMessages(nil, reflect.NewAt(codec.Type(), m.resultsIn(reply)).Elem())
	return append(b[:start], codec.ReplaceInvalidText(again)...), nil
}
