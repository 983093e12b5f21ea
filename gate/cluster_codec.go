// SPDX-License-Identifier: MIT

// The encoding of a gateMessage. The struct tags define it, and TestCodecMatchesTheTags checks these functions.

package gate

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/codec"
	"github.com/troupe-go/troupe/wire"
)

const packetBodyTag = 1<<3 | 2

func appendPacket(b []byte, p *packet) []byte { return wire.PutBytes(b, packetBodyTag, p.Body) }

// parsePacket copies the body, because b belongs to the connection.
func parsePacket(b []byte, p *packet) error {
	for at := 0; at < len(b); {
		var tag uint64
		tag, _, at = wire.Next(b, at)
		switch {
		case at < 0:
		case tag == packetBodyTag:
			p.Body, at = wire.CloneAt(b, at)
		default:
			at = wire.SkipAt(b, at, tag, 1)
		}
		if at < 0 {
			return wire.Cause(tag, at)
		}
	}
	return nil
}

// A messageDecoder reuses the memory of messages with pushes. The zero value is ready to use.
type messageDecoder struct {
	result  codec.Result
	message gateMessage
	deliver deliverArgs
	batch   batchArgs
}

// decode returns a message that is valid until the next call. Its byte slices are parts of b.
func (d *messageDecoder) decode(b []byte) (*gateMessage, error) {
	if d.result.Names == nil {
		d.result.Names = make(codec.Names)
	}
	d.result.Err, d.message = nil, gateMessage{}
	switch first := codec.Decoder(&d.result, b); {
	case !first.Next():
	case first.At(1):
		d.deliver = deliverArgs{Sessions: d.deliver.Sessions[:0]}
		d.message.Deliver = &d.deliver
	case first.At(6):
		for i, item := range d.batch.Items {
			d.batch.Items[i] = batchItem{Sessions: item.Sessions[:0]}
		}
		d.batch = batchArgs{Items: d.batch.Items[:0]}
		d.message.Batch = &d.batch
	}
	d.message.code(codec.Decoder(&d.result, b))
	return &d.message, d.result.Err
}

func (m *gateMessage) code(c codec.Coder) {
	for c.Next() {
		if codec.Pointer(&c, 1, &m.Deliver) {
			m.Deliver.code(c.Element(1))
		}
		if codec.Pointer(&c, 2, &m.End) {
			m.End.code(c.Element(2))
		}
		if codec.Pointer(&c, 3, &m.Release) {
			m.Release.code(c.Element(3))
		}
		if codec.Pointer(&c, 4, &m.Reply) {
			m.Reply.code(c.Element(4))
		}
		if codec.Pointer(&c, 5, &m.Follow) {
			m.Follow.code(c.Element(5))
		}
		if codec.Pointer(&c, 6, &m.Batch) {
			m.Batch.code(c.Element(6))
		}
		if codec.Pointer(&c, 7, &m.Missed) {
			m.Missed.code(c.Element(7))
		}
		codec.Number(&c, 8, &m.Sender)
		codec.Number(&c, 9, &m.Number)
		if codec.Pointer(&c, 10, &m.Source) {
			m.Source.code(c.Element(10))
		}
		if codec.Pointer(&c, 11, &m.Loss) {
			m.Loss.code(c.Element(11))
		}
		if codec.Pointer(&c, 12, &m.Find) {
			m.Find.code(c.Element(12))
		}
	}
}

func (a *deliverArgs) code(c codec.Coder) {
	for c.Next() {
		c.Numbers(1, &a.Sessions)
		a.Push.code(c.Struct(2))
	}
}

func (p *Push) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &p.Event)
		c.Bytes(2, &p.Data)
		c.Bool(3, &p.Volatile)
		codeRef(&p.From, c.Struct(4))
		p.Fence.code(c.Struct(5))
	}
}

func (f *Fence) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &f.Generation)
		codec.Number(&c, 2, &f.Epoch)
	}
}

func (a *batchArgs) code(c codec.Coder) {
	for c.Next() {
		codeRef(&a.From, c.Struct(1))
		a.Fence.code(c.Struct(2))
		items := codec.List(&c, 3, &a.Items)
		for i := range items {
			items[i].code(c.Element(3))
		}
	}
}

func (b *batchItem) code(c codec.Coder) {
	for c.Next() {
		c.Numbers(1, &b.Sessions)
		codec.Number(&c, 2, &b.Event)
		c.Bool(3, &b.Volatile)
		c.Bytes(4, &b.Data)
	}
}

func (a *endArgs) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &a.Session)
		c.Bool(2, &a.Replaced)
		c.Text(3, &a.Text)
	}
}

func (a *followArgs) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &a.Session)
		c.Bool(2, &a.State)
	}
}

func (a *missedArgs) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &a.Session)
		codec.Number(&c, 2, &a.Count)
	}
}

func (f *find) code(c codec.Coder) {
	for c.Next() {
		codeRef(&f.Player, c.Struct(1))
	}
}

func (a *sourceArgs) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &a.Session)
		codec.Number(&c, 2, &a.Change)
		codeRef(&a.Actor, c.Struct(3))
		c.Text(4, &a.Node)
		codec.Number(&c, 5, &a.Instance)
		codec.Number(&c, 6, &a.View)
		codec.Number(&c, 7, &a.Slot)
		a.Fence.code(c.Struct(8))
		codec.Number(&c, 9, &a.Number)
	}
}

func (r *lossReport) code(c codec.Coder) {
	for c.Next() {
		sessions := codec.List(&c, 1, &r.Sessions)
		for i := range sessions {
			sessions[i].code(c.Element(1))
		}
		players := codec.List(&c, 2, &r.Players)
		for i := range players {
			players[i].code(c.Element(2))
		}
		c.Bool(3, &r.All)
		c.Bool(4, &r.Gradual)
		c.Numbers(5, &r.Viewers)
		c.Duration(6, &r.Spread)
	}
}

func (m *missedPlayer) code(c codec.Coder) {
	for c.Next() {
		codeRef(&m.Player, c.Struct(1))
		codec.Number(&c, 2, &m.Count)
		c.Duration(3, &m.Age)
	}
}

func (r *releaseCall) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &r.Call)
		c.Text(2, &r.From)
		r.Request.code(c.Struct(3))
	}
}

func (r *ReleaseRequest) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &r.Session)
		codec.Number(&c, 2, &r.Serial)
		c.Text(3, &r.Device)
		c.Text(4, &r.To)
	}
}

func (r *releaseReply) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &r.Call)
		c.Bool(2, &r.OK)
		r.State.code(c.Struct(3))
		c.Bool(4, &r.Busy)
		senders := codec.List(&c, 5, &r.Senders)
		for i := range senders {
			senders[i].code(c.Element(5))
		}
	}
}

func (m *movedSender) code(c codec.Coder) {
	for c.Next() {
		c.Text(1, &m.Node)
		codec.Number(&c, 2, &m.Millis)
		if codec.Pointer(&c, 3, &m.Source) {
			m.Source.code(c.Element(3))
		}
	}
}

func (s *SessionState) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &s.ID)
		s.Identity.code(c.Struct(2))
		s.Fence.code(c.Struct(3))
		codec.Number(&c, 4, &s.Issued)
		codec.Number(&c, 5, &s.Next)
		codec.Number(&c, 6, &s.Acked)
		codec.Number(&c, 7, &s.LastRequest)
		codec.Number(&c, 8, &s.Lost)
		window := codec.List(&c, 9, &s.Window)
		for i := range window {
			window[i].code(c.Element(9))
		}
		inbox := codec.List(&c, 10, &s.Inbox)
		for i := range inbox {
			inbox[i].code(c.Element(10))
		}
		codec.Number(&c, 11, &s.Serial)
		c.Text(12, &s.Gate)
		codec.Number(&c, 13, &s.Ended)
		c.Text(14, &s.EndText)
		c.Bool(15, &s.Missed)
		c.Text(16, &s.Grant)
		s.Seat.code(c.Struct(17))
	}
}

func (f *StateFrame) code(c codec.Coder) {
	for c.Next() {
		codec.Number(&c, 1, &f.Kind)
		c.Bytes(2, &f.Body)
	}
}

func (i *Identity) code(c codec.Coder) {
	for c.Next() {
		codeRef(&i.Player, c.Struct(1))
		c.Text(2, &i.Device)
		codec.Number(&c, 3, &i.Level)
		codec.Number(&c, 4, &i.Issued)
		c.Bool(5, &i.ListEdits)
		codec.Number(&c, 6, &i.Opened)
		codec.Number(&c, 7, &i.LastContact)
	}
}

func codeRef(r *troupe.Ref, c codec.Coder) {
	for c.Next() {
		c.Text(1, &r.Kind)
		c.Text(2, &r.Node)
		codec.Number(&c, 3, &r.ID)
		c.Text(4, &r.Name)
	}
}
