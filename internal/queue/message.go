// SPDX-License-Identifier: MIT

package queue

import (
	"cmp"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Message is a durable message or an event. Its fields are stored by name.
type Message struct {
	// Seq is the position in the log of the message's partition, and Stored is when the log has accepted the
	// message, in microseconds since 1970.
	Seq    uint64 `troupe:"1"`
	Stored int64  `troupe:"2"`
	// To is zero for an event. The kinds of To and From have their names from before any rename.
	To troupe.Ref `troupe:"3"`
	// From is the sending actor. Origin describes any other sender.
	From   troupe.Ref `troupe:"4"`
	Origin string     `troupe:"5"`
	// Method is the receiver's handler, or the name of the event.
	Method string `troupe:"6"`
	Args   []byte `troupe:"7,secret"`
	// JSON reports that the arguments of a handler are a JSON object. An event is always JSON.
	JSON bool `troupe:"8"`
	// Number and Sent are Number and At of the troupe.Letter, if an actor has sent the message.
	Number uint64 `troupe:"9"`
	Sent   int64  `troupe:"10"`
	// Trace and Proto are those of troupe.Letter.
	Trace string `troupe:"11"`
	Proto string `troupe:"12,secret"`
	// Invalid is why the message must not be delivered. It then becomes a dead letter at once.
	Invalid string `troupe:"13"`
	// ID makes the log refuse another message with the same ID for Config.Keep. Both must have the same receiver.
	ID string `troupe:"14"`
	// Position makes the log refuse this message of an external stream again.
	Position Position `troupe:"15"`
	// Imported is the offset that the message had in a NATS queue. Its receiver may have processed it there.
	Imported ImportedOffset `troupe:"16"`
}

// Position locates a message in an external stream that is submitted in order.
type Position struct {
	Stream string `troupe:"1"`
	Seq    uint64 `troupe:"2"`
	// Time is when the stream has stored the message. It tells a new message from an old one after the
	// stream has lost its end and uses numbers again.
	Time int64 `troupe:"3"`
}

func (p Position) isAfter(last Position) bool { return p.Seq > last.Seq || p.Time > last.Time }

// ImportedOffset has At and Partitions of a troupe.Arrival.
type ImportedOffset struct {
	At         troupe.Mark `troupe:"1"`
	Partitions uint32      `troupe:"2"`
}

// The limits of a message.
const (
	// MaxArgs bounds the arguments of a message that is from no actor, in bytes.
	MaxArgs = 1 << 20
	// MaxMethod bounds the name of a handler, in bytes.
	MaxMethod = 255
	// maxText bounds a stored reason or origin, in bytes.
	maxText = 1 << 10
)

func (m *Message) isEvent() bool { return m.To.IsZero() && m.Invalid == "" }

// size estimates the bytes that the message takes, in memory and in a row.
func (m *Message) size() int {
	const fixed = 200
	return fixed + len(m.Args) + len(m.Proto) + len(m.Method) + len(m.Origin) + len(m.To.Name) + len(m.From.Name)
}

func (m *Message) storedAt() time.Time { return time.UnixMicro(m.Stored) }

// sender names the sender for an operator. currentName maps a stored Ref to that of this build.
func (m *Message) sender(currentName func(troupe.Ref) troupe.Ref) string {
	if m.From.IsZero() {
		return m.Origin
	}
	return currentName(m.From).String()
}

// arrival returns the message as its receiver gets it, without the name of the sender.
func (m *Message) arrival(era uint64) troupe.Arrival {
	return troupe.Arrival{
		At: cmp.Or(m.Imported.At, troupe.Mark{Era: era, Seq: m.Seq}), Partitions: m.Imported.Partitions,
		Method: m.Method, Args: m.Args, JSON: m.JSON, Self: m.From == m.To, Trace: m.Trace,
	}
}

// noText replaces an empty error text, because an empty reason means success.
const noText = "an error without a text"

// shorten returns valid UTF-8 of about limit bytes at most.
func shorten(text string, limit int) string {
	if len(text) <= limit {
		return strings.ToValidUTF8(text, "\uFFFD")
	}
	return strings.ToValidUTF8(text[:limit], "") + "..."
}
