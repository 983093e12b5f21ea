// SPDX-License-Identifier: MIT

// Package frame is the form of what nodes send each other.
package frame

import (
	"encoding/binary"
	"errors"

	"github.com/troupe-go/troupe/internal/fields"
)

// The first byte of a frame says what it is. All integers are varints except call numbers, which
// are 8 bytes, little-endian.
//
//	message  type(1) flags(1) kind(4) key method epoch hops way [via path]
//	         [call deadline] [from [session]] [chain] [trace] arguments...
//	reply    type(1) status(1) call(8) epoch rest...
//	publish  type(1) topic message...
//	watch    type(1) what(1) to from watcher target [code user text]; see actor_watch.go of the root
//	forwarded        type(1) call(8) session; see cluster_forward.go of the root
//	forwarded reply  like a reply
//	fan-out          type(1) count (ref epoch way)... message
//
// key is zigzag(id) or, with flagName, len name. epoch is the claim epoch that
// the sender believes the target to have; when nobody has claimed it yet, that
// of the session that it is sent to. way is the number of the sender's way (cluster_order.go there).
// via and path are in messages that came through other nodes: the session under which
// the last one has passed it on, and the numbers of their ways.
const (
	TypeMessage byte = 1
	TypeReply   byte = 2
	TypePublish byte = 3
	TypeWatch   byte = 4

	TypeForwarded      byte = 5
	TypeForwardedReply byte = 6
	TypeFanOut         byte = 7
)

// Flags of a message frame. All bits are in use. A new status or frame is sent only to members that have
// announced its version or feature, and so is flagAsync.
const (
	flagName     byte = 1 << iota // string key
	flagCall                      // call number and deadline follow
	flagFrom                      // the sender is an actor
	flagChain                     // actors wait for this call
	flagTrace                     // trace context
	flagFromName                  // the sender has a string key
	flagSession                   // the message was passed on: its sender's session
	flagAsync                     // the caller goes on sending; see Message.Async

	// flagClient marks a client's message, which has no flagFrom. It shares a bit that has no
	// other meaning without flagFrom.
	flagClient = flagFromName
)

// Statuses of a reply frame.
const (
	ReplyOK      byte = 0
	ReplyFailed  byte = 1 // code user text: the handler, or what stopped it
	ReplyRefused byte = 2 // code user text: the handler did not run
	ReplyMoved   byte = 3 // not the owner; try again with what was known when the log was at epoch
	// ReplyLater has milliseconds as a varint: the node is late, and has not looked at the call;
	// ask it again after that. It came with version 2.
	ReplyLater byte = 4
)

// MaxChain bounds the actors that a call chain may have between nodes.
const MaxChain = 64

// Message is a decoded message frame. Args points into the frame.
type Message struct {
	Kind      uint32
	ID        int64
	Name      string
	Method    int32
	Epoch     uint64
	Hops      uint64
	Way       uint64
	Via       uint64
	Path      string
	Call      uint64 // 0: one-way
	Budget    uint64 // milliseconds left, 0: none given
	From      Ref
	FromEpoch uint64
	// FromSession is the session under which the sender's node sent it; 0 in
	// a message that comes straight from there.
	FromSession uint64
	Chain       []Ref
	Trace       *Trace
	Args        []byte
	// Client reports that a game client has sent the message. It is not encoded if From is set.
	Client bool
	// Async marks the call of a future. If it has more than one hop, Call is a number of the node
	// with the session FromSession.
	Async bool
}

// Ref names an actor; its kind is a hash.
type Ref struct {
	Kind uint32
	ID   int64
	Name string
}

// ErrMalformed says that a frame is none that any version sends.
var ErrMalformed = errors.New("troupe: malformed frame")

// AppendHead appends everything but the arguments.
func (m *Message) AppendHead(b []byte) []byte {
	flags := byte(0)
	set := func(on bool, f byte) {
		if on {
			flags |= f
		}
	}
	set(m.Name != "", flagName)
	set(m.Call != 0, flagCall)
	set(m.From.Kind != 0, flagFrom)
	set(m.Async, flagAsync)
	set(m.From.Name != "", flagFromName)
	set(m.Client && m.From.Kind == 0, flagClient)
	set(len(m.Chain) > 0, flagChain)
	set(m.Trace != nil, flagTrace)
	set(m.From.Kind != 0 && m.FromSession != 0, flagSession)
	b = append(b, TypeMessage, flags)
	b = binary.LittleEndian.AppendUint32(b, m.Kind)
	b = appendKey(b, m.ID, m.Name)
	b = binary.AppendVarint(b, int64(m.Method))
	b = binary.AppendUvarint(b, m.Epoch)
	b = binary.AppendUvarint(b, m.Hops)
	b = binary.AppendUvarint(b, m.Way)
	if m.Hops > 1 {
		b = binary.AppendUvarint(b, m.Via)
		b = fields.AppendText(b, m.Path)
	}
	if m.Call != 0 {
		b = binary.LittleEndian.AppendUint64(b, m.Call)
		b = binary.AppendUvarint(b, m.Budget)
	}
	if m.From.Kind != 0 {
		b = binary.LittleEndian.AppendUint32(b, m.From.Kind)
		b = appendKey(b, m.From.ID, m.From.Name)
		b = binary.AppendUvarint(b, m.FromEpoch)
		if m.FromSession != 0 {
			b = binary.AppendUvarint(b, m.FromSession)
		}
	}
	if len(m.Chain) > 0 {
		b = binary.AppendUvarint(b, uint64(len(m.Chain)))
		for _, r := range m.Chain {
			b = r.Append(b)
		}
	}
	if m.Trace != nil {
		b = m.Trace.append(b)
	}
	return b
}

func appendKey(b []byte, id int64, name string) []byte {
	if name != "" {
		return fields.AppendText(b, name)
	}
	return binary.AppendVarint(b, id)
}

// Append writes r with its own mark for a string key.
func (r Ref) Append(b []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, r.Kind)
	if r.Name != "" {
		b = append(b, 1)
	} else {
		b = append(b, 0)
	}
	return appendKey(b, r.ID, r.Name)
}

// Reader reads a frame.
type Reader struct{ fields.Reader }

// ReaderOf returns a Reader of b.
func ReaderOf(b []byte) Reader { return Reader{fields.Reader{Rest: b}} }

func (r *Reader) key(named bool) (int64, string) {
	if named {
		return 0, r.Text()
	}
	return r.Varint(), ""
}

// Ref reads what Ref.Append wrote.
func (r *Reader) Ref() (ref Ref) {
	ref.Kind = r.Uint32()
	ref.ID, ref.Name = r.key(r.Byte() == 1)
	return ref
}

// ParseMessage decodes a message frame behind its type byte.
func ParseMessage(b []byte, m *Message) error {
	r := ReaderOf(b)
	flags := r.Byte()
	m.Kind = r.Uint32()
	m.ID, m.Name = r.key(flags&flagName != 0)
	m.Method = int32(r.Varint())
	m.Epoch = r.Uvarint()
	m.Hops = r.Uvarint()
	m.Way = r.Uvarint()
	if m.Hops > 1 {
		m.Via = r.Uvarint()
		m.Path = r.Text()
	}
	if flags&flagCall != 0 {
		m.Call = r.Uint64()
		m.Budget = r.Uvarint()
		r.Require(m.Call != 0)
	}
	m.Async = flags&flagAsync != 0
	r.Require(!m.Async || flags&flagCall != 0 && flags&flagFrom != 0)
	m.Client = flags&(flagFrom|flagClient) == flagClient
	if flags&flagFrom != 0 {
		m.From.Kind = r.Uint32()
		r.Require(m.From.Kind != 0)
		m.From.ID, m.From.Name = r.key(flags&flagFromName != 0)
		m.FromEpoch = r.Uvarint()
		if flags&flagSession != 0 {
			m.FromSession = r.Uvarint()
		}
	}
	r.Require(!m.Async || m.Hops < 2 || m.FromSession != 0)
	if flags&flagChain != 0 {
		n := r.Uvarint()
		if n > MaxChain {
			return ErrMalformed
		}
		for range n {
			m.Chain = append(m.Chain, r.Ref())
			if r.Bad {
				break
			}
		}
	}
	if flags&flagTrace != 0 {
		if t := r.Take(25); t != nil {
			m.Trace = parseTrace(t)
		}
	}
	m.Args = r.Rest
	if r.Bad {
		return ErrMalformed
	}
	return nil
}

// Reply is a decoded reply frame. Rest points into the frame.
type Reply struct {
	Status byte
	Call   uint64
	Epoch  uint64 // of the activation that answered; see ReplyMoved
	Rest   []byte
}

// AppendHead appends everything but the rest.
func (p *Reply) AppendHead(b []byte) []byte {
	b = append(b, TypeReply, p.Status)
	b = binary.LittleEndian.AppendUint64(b, p.Call)
	return binary.AppendUvarint(b, p.Epoch)
}

// ParseReply decodes a reply frame behind its type byte.
func ParseReply(b []byte, p *Reply) error {
	r := ReaderOf(b)
	p.Status = r.Byte()
	p.Call = r.Uint64()
	p.Epoch = r.Uvarint()
	p.Rest = r.Rest
	if r.Bad || p.Status > ReplyLater {
		return ErrMalformed
	}
	return nil
}

// Forwarded tells a node that its call was forwarded to the session To.
type Forwarded struct{ Call, To uint64 }

// Append appends the whole frame.
func (f Forwarded) Append(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(append(b, TypeForwarded), f.Call)
	return binary.AppendUvarint(b, f.To)
}

// ParseForwarded decodes such a frame behind its type byte.
func ParseForwarded(b []byte) (Forwarded, error) {
	r := ReaderOf(b)
	f := Forwarded{Call: r.Uint64(), To: r.Uvarint()}
	if r.Bad {
		return f, ErrMalformed
	}
	return f, nil
}
