// SPDX-License-Identifier: MIT

// The messages to attached clients. They are pushes of one reserved event, so all 32 bits of an ID are the game's,
// and a player or a Group can serve both kinds of client.

package gate

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/troupe-go/troupe"
	"google.golang.org/protobuf/proto"
)

// MessageIDs returns the ID that a game's own protocol has for the type of m, or false if it has none.
// The function is called for each message that is sent, from many goroutines.
type MessageIDs func(m proto.Message) (id uint32, ok bool)

// A recipient is a *Presence, a *Group, a SessionRef, or a room or its room.Audience.
type recipient = interface {
	Push(from troupe.Caller, event int32, data []byte) error
}

// Push sends m to the attached clients of a *Presence, a *Group, a SessionRef or a room. Other clients do not receive it.
// Push encodes m at once, so the caller may change m afterward. It returns the errors of Encode and of to.
// It does not block, except for a node's first push through a Group or a SessionRef; see SessionRef.Push.
//
// In a handler of HandleAtomic, the message leaves after the commit, and not at all after a rollback. Other atomic
// handlers and the steps of transactions send it at once; see troupe.InStep. The rollback of a nested
// troupe.RunAtomic does not remove it. A room sends it like one of its events; see room.Audience.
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
	return pushEnvelope(from, to, p.Data)
}

// Encode returns m as a push that only attached clients receive, for Multicast, Gate.Broadcast, a Batch or a volatile push.
// It fails if m has no ID, cannot be encoded, or exceeds MaxPushBytes. U+FFFD replaces invalid UTF-8.
func (ids MessageIDs) Encode(m proto.Message) (Push, error) {
	e, err := ids.envelopeOf(address{}, m)
	if err != nil {
		return Push{}, err
	}
	return Push{Event: envelopeEvent, Data: e}, nil
}

// envelopeOf replaces the ID of a by that of m.
func (ids MessageIDs) envelopeOf(a address, m proto.Message) (envelope, error) {
	var ok bool
	a.id, ok = ids(m)
	if !ok {
		return nil, fmt.Errorf("gate: message %T has no ID", m)
	}
	e, err := appendProtobuf(newEnvelope(a, proto.Size(m)), m)
	return checkEncoded(e, m, err)
}

// checkEncoded returns the result of encoding a message, unless it has failed or is too large.
func checkEncoded(e envelope, m any, err error) (envelope, error) {
	if err != nil {
		return nil, fmt.Errorf("gate: message %T: %w", m, err)
	}
	if len(e) > MaxPushBytes {
		return nil, fmt.Errorf("gate: message %T: %w: %d bytes, the limit is %d", m, troupe.ErrTooLarge, len(e), MaxPushBytes)
	}
	return e, nil
}

// pushEnvelope sends a message, or holds it until the commit of a handler of HandleAtomic.
func pushEnvelope(from troupe.Caller, to recipient, e envelope) error {
	if held := heldMessagesOf(from); held != nil {
		held.addPush(to, e)
		return nil
	}
	return sendEnvelope(from, to, e)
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

// matchProtocol reports whether p is for the session's kind of client. It replaces the event of an envelope by
// the message ID, for the metrics.
func (s *session) matchProtocol(p *Push) bool {
	isEnvelope := p.Event == envelopeEvent && len(p.Data) >= envelopeBody
	if isEnvelope {
		p.Event = int32(envelope(p.Data).id())
	}
	return isEnvelope == (s.attached != nil)
}
