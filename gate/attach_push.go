// SPDX-License-Identifier: MIT

// The messages to attached clients. They are pushes of one reserved event, so all 32 bits of an ID are the game's,
// and a player or a Group can serve both kinds of client.

package gate

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/protomsg"
	"google.golang.org/protobuf/proto"
)

// MessageIDs returns the ID that a game's own protocol has for the type of m, or false if it has none.
// The function is called for each message that is sent, from many goroutines.
type MessageIDs func(m proto.Message) (id uint32, ok bool)

// A recipient is a *Presence, a *Group or a SessionRef.
type recipient = interface {
	Push(from troupe.Caller, event int32, data []byte) error
}

// Push sends m to the attached clients of a *Presence, a *Group or a SessionRef. Other clients do not receive it.
// Push encodes m at once, so the caller may change m afterward. It returns the errors of Encode and of to.
// It does not block, except for a node's first push through a Group or a SessionRef; see SessionRef.Push.
//
// In a handler of HandleAtomic, the message leaves after the commit, and not at all after a rollback. Other atomic
// handlers and the steps of transactions send it at once; see troupe.InStep. The rollback of a nested
// troupe.RunAtomic does not remove it.
//
// A message to a gate on another node must fit into troupe.Config.MaxMessageBytes. If a larger message has
// had to wait, as for a commit, Push has returned nil, and the recipients' connections end.
func (ids MessageIDs) Push(from troupe.Caller, to interface {
	Push(from troupe.Caller, event int32, data []byte) error
}, m proto.Message,
) error {
	p, err := ids.Encode(m)
	if err != nil {
		return err
	}
	if held := heldMessagesOf(from); held != nil {
		held.addPush(to, p.Data)
		return nil
	}
	return sendEnvelope(from, to, p.Data)
}

// Encode returns m as a push that only attached clients receive, for Multicast, Gate.Broadcast, a Batch or a volatile push.
// It fails if m has no ID, cannot be encoded, or exceeds MaxPushBytes. U+FFFD replaces invalid UTF-8.
func (ids MessageIDs) Encode(m proto.Message) (Push, error) {
	id, ok := ids(m)
	if !ok {
		return Push{}, fmt.Errorf("gate: message %T has no ID", m)
	}
	data, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(newEnvelope(id, proto.Size(m)), m)
	if err != nil {
		valid := proto.Clone(m)
		protomsg.ReplaceStrings(valid, func(s string) string { return strings.ToValidUTF8(s, "\uFFFD") })
		data, err = proto.MarshalOptions{}.MarshalAppend(newEnvelope(id, proto.Size(valid)), valid)
	}
	if err != nil {
		return Push{}, fmt.Errorf("gate: message %T: %w", m, err)
	}
	if len(data) > MaxPushBytes {
		return Push{}, fmt.Errorf("gate: message %T: %w: %d bytes, the limit is %d", m, troupe.ErrTooLarge, len(data), MaxPushBytes)
	}
	return Push{Event: envelopeEvent, Data: data}, nil
}

// sendEnvelope numbers the messages of a Presence, so that the gate writes nothing behind a gap. Delivery tracking
// finds the same loss, but up to 2 s later.
func sendEnvelope(from troupe.Caller, to recipient, e envelope) error {
	p, isPresence := to.(*Presence)
	if !isPresence {
		return to.Push(from, envelopeEvent, e)
	}
	if p.stream == nil || p.stream.session != p.session.ID {
		p.stream = &streamPosition{session: p.session.ID, stream: rand.Uint32()}
	}
	p.stream.number++
	e.setPosition(*p.stream)
	err := p.Push(from, envelopeEvent, e)
	if errors.Is(err, troupe.ErrTooLarge) { // the caller knows, so it is no gap
		p.stream.number--
	}
	return err
}

// A streamPosition numbers the messages from one instance of a player to one session.
type streamPosition struct {
	session uint64 // 0: the message has no number
	stream  uint32 // random
	number  uint32 // from 1 on, modulo 2^32
}

func (p streamPosition) follows(last streamPosition) bool {
	if p.stream != last.stream {
		return p.number == 1
	}
	return p.number == last.number+1
}

// envelopeEvent is the event of the pushes whose data is an envelope.
const envelopeEvent = -1_700_000_001

// An envelope is a message or a failed request. It has a header with big-endian numbers at these offsets.
type envelope []byte

const (
	envelopeID      = 0
	envelopeSession = 4
	envelopeStream  = 12
	envelopeNumber  = 16
	envelopeFailure = 20 // 1: the body is a frame.Reply with the status and the request's body
	envelopeRequest = 21 // Frame.Number in a reply or a failure, otherwise 0
	envelopeBody    = 29
)

// newEnvelope returns a header with capacity for the body.
func newEnvelope(id uint32, bodyBytes int) envelope {
	e := make(envelope, envelopeBody, envelopeBody+bodyBytes)
	binary.BigEndian.PutUint32(e[envelopeID:], id)
	return e
}

func failureEnvelope(request Frame, status *StatusError) envelope {
	e := newEnvelope(request.ID, 0)
	e[envelopeFailure] = 1
	e.setRequest(request.Number)
	reply := frame.Reply{Code: status.Code, User: status.User, Text: cut(status.Text, frame.MaxTextBytes), Data: request.Body}
	return reply.AppendBody(append(e, 0)) // ParseReply expects a sequence number
}

func (e envelope) id() uint32      { return binary.BigEndian.Uint32(e[envelopeID:]) }
func (e envelope) body() []byte    { return e[envelopeBody:len(e):len(e)] }
func (e envelope) isFailure() bool { return e[envelopeFailure] == 1 }

func (e envelope) request() uint64     { return binary.BigEndian.Uint64(e[envelopeRequest:]) }
func (e envelope) setRequest(n uint64) { binary.BigEndian.PutUint64(e[envelopeRequest:], n) }

func (e envelope) failure() (request []byte, status *StatusError) {
	reply, err := frame.ParseReply(e.body())
	if err != nil {
		reply = frame.Reply{Code: errInDoubt.Code, Text: errInDoubt.Text}
	}
	return reply.Data, &StatusError{Code: reply.Code, User: reply.User, Text: reply.Text}
}

func (e envelope) position() streamPosition {
	order := binary.BigEndian
	return streamPosition{order.Uint64(e[envelopeSession:]), order.Uint32(e[envelopeStream:]), order.Uint32(e[envelopeNumber:])}
}

func (e envelope) setPosition(p streamPosition) {
	binary.BigEndian.PutUint64(e[envelopeSession:], p.session)
	binary.BigEndian.PutUint32(e[envelopeStream:], p.stream)
	binary.BigEndian.PutUint32(e[envelopeNumber:], p.number)
}

// matchProtocol reports whether p is for the session's kind of client. It replaces the event of an envelope by
// the message ID, for the metrics.
func (s *session) matchProtocol(p *Push) bool {
	isEnvelope := p.Event == envelopeEvent && len(p.Data) >= envelopeBody
	if isEnvelope {
		p.Event = int32(envelope(p.Data).id())
	}
	return isEnvelope == (s.attached != nil)
}
