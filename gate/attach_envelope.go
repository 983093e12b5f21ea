// SPDX-License-Identifier: MIT

// The form in which a message for an attached client travels to its gate.

package gate

import (
	"encoding/binary"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"google.golang.org/protobuf/encoding/protowire"
)

// envelopeEvent is the event of the pushes whose data is an envelope.
const envelopeEvent = -1_700_000_001

// An envelope is a message or a failed request. It has a header with big-endian numbers at these offsets.
type envelope []byte

const (
	envelopeID      = 0
	envelopeSession = 4
	envelopeStream  = 12
	envelopeNumber  = 16
	envelopeFlags   = 20
	envelopeRequest = 21 // Frame.Number in a reply or a failure, otherwise 0
	envelopeBody    = 29
)

const (
	// flagFailure: the body is a frame.Reply with the status and the request's body.
	flagFailure = 1
	// flagAddressed: a varint tag and a length-prefixed route precede the body.
	flagAddressed = 2
)

// An address is what a Frame has in addition to its body and its session.
type address struct {
	routeKey
	tag uint64
}

// newEnvelope returns a header with capacity for the body.
func newEnvelope(a address, bodyBytes int) envelope {
	isAddressed := a.tag != 0 || a.route != ""
	if isAddressed {
		bodyBytes += protowire.SizeVarint(a.tag) + protowire.SizeBytes(len(a.route))
	}
	e := make(envelope, envelopeBody, envelopeBody+bodyBytes)
	binary.BigEndian.PutUint32(e[envelopeID:], a.id)
	if isAddressed {
		e[envelopeFlags] = flagAddressed
		e = protowire.AppendString(protowire.AppendVarint(e, a.tag), a.route)
	}
	return e
}

func failureEnvelope(request Frame, status *StatusError) envelope {
	e := newEnvelope(request.address(), 0)
	e[envelopeFlags] |= flagFailure
	e.setRequest(request.Number)
	reply := frame.Reply{Code: status.Code, User: status.User, Text: cut(status.Text, frame.MaxTextBytes), Data: request.Body}
	return reply.AppendBody(append(e, 0)) // ParseReply expects a sequence number
}

func (e envelope) id() uint32      { return binary.BigEndian.Uint32(e[envelopeID:]) }
func (e envelope) isFailure() bool { return e[envelopeFlags]&flagFailure != 0 }

func (e envelope) request() uint64     { return binary.BigEndian.Uint64(e[envelopeRequest:]) }
func (e envelope) setRequest(n uint64) { binary.BigEndian.PutUint64(e[envelopeRequest:], n) }

// frame returns the message for a session.
func (e envelope) frame(session uint64) Frame {
	f := Frame{Session: session, ID: e.id(), Number: e.request(), Body: e[envelopeBody:len(e):len(e)]}
	if e[envelopeFlags]&flagAddressed != 0 {
		var tagBytes, routeBytes int
		f.Tag, tagBytes = protowire.ConsumeVarint(f.Body)
		f.Route, routeBytes = protowire.ConsumeString(f.Body[tagBytes:])
		f.Body = f.Body[tagBytes+routeBytes:]
	}
	return f
}

func (e envelope) failure(session uint64) (request Frame, status *StatusError) {
	request = e.frame(session)
	reply, err := frame.ParseReply(request.Body)
	if err != nil {
		reply = frame.Reply{Code: errInDoubt.Code, Text: errInDoubt.Text}
	}
	request.Body = reply.Data
	return request, &StatusError{Code: reply.Code, User: reply.User, Text: reply.Text}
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
