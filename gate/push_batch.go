// SPDX-License-Identifier: MIT

package gate

import (
	"cmp"
	"errors"

	"github.com/troupe-go/troupe"
)

// A Batch collects events for many recipients and sends one message per gate. Use it in an
// actor that pushes to many small groups at once, as a zone does in every tick. Each
// session receives its events in the order added, within a batch and across the batches of
// one actor.
//
// Keep a Batch in an actor and use it only on the actor's turn. The zero value is empty.
type Batch struct {
	gates map[string]*batchArgs
	bytes map[string]int
	err   error
}

// batchArgs is what one gate gets of a batch.
type batchArgs struct {
	From  troupe.Ref  `troupe:"1"`
	Fence Fence       `troupe:"2"`
	Items []batchItem `troupe:"3"`
}

type batchItem struct {
	Sessions []uint64 `troupe:"1"`
	Event    int32    `troupe:"2"`
	Volatile bool     `troupe:"3"`
	Data     []byte   `troupe:"4"`
}

// recipients returns the sessions of each ordinary push, and those of each frame or snapshot of package live.
func (a *batchArgs) recipients() (ordinary, viewers [][]uint64) {
	for i := range a.Items {
		switch item := &a.Items[i]; {
		case item.Event == liveEvent:
			if viewers == nil {
				viewers = make([][]uint64, 0, len(a.Items)-i)
			}
			viewers = append(viewers, item.Sessions)
		case !item.Volatile:
			ordinary = append(ordinary, item.Sessions)
		}
	}
	return ordinary, viewers
}

// maxBatchBytes bounds one message; what is added beyond it makes the next.
const maxBatchBytes = 256 << 10

// Group adds an event for all sessions of a group; see Group.Push. data must
// not change before Send has returned.
func (b *Batch) Group(from troupe.Caller, g *Group, event int32, data []byte, volatile bool) {
	for gate, ids := range g.ids {
		g.dirty[gate] = true
		b.add(from, gate, batchItem{Sessions: ids[:len(ids):len(ids)], Event: event, Volatile: volatile, Data: data})
	}
}

// Session adds an event for one session; see SessionRef.Push.
func (b *Batch) Session(from troupe.Caller, s SessionRef, event int32, data []byte, volatile bool) {
	if !s.IsZero() {
		b.add(from, s.Gate, batchItem{Sessions: []uint64{s.ID}, Event: event, Volatile: volatile, Data: data})
	}
}

func (b *Batch) add(from troupe.Caller, gate string, item batchItem) {
	if b.gates == nil {
		b.gates, b.bytes = make(map[string]*batchArgs), make(map[string]int)
	}
	if err := (&Push{Event: item.Event, Data: item.Data}).checkSize(); err != nil {
		if b.err == nil {
			b.err = err
		}
		return
	}
	size := len(item.Data) + 10*len(item.Sessions) + entryOverhead
	if b.bytes[gate]+size > maxBatchBytes {
		b.send(from, gate)
	}
	args := b.gates[gate]
	if args == nil {
		args = new(batchArgs)
		b.gates[gate] = args
	}
	args.Items = append(args.Items, item)
	b.bytes[gate] += size
}

// Send sends the collected events and empties the batch. from is the actor that added
// them. If some gates cannot be reached, Send still sends to the others and returns the
// first error.
func (b *Batch) Send(from troupe.Caller) error {
	for gate := range b.gates {
		b.send(from, gate)
	}
	err := b.err
	b.err = nil
	return err
}

func (b *Batch) send(from troupe.Caller, gate string) {
	args := b.gates[gate]
	if args == nil || len(args.Items) == 0 {
		return
	}
	p := newPush(from, 0, nil, false)
	args.From, args.Fence = p.From, p.Fence
	c, err := clusterFor(from, gate)
	if err == nil {
		err = c.sendBatch(gate, args)
	}
	if b.err == nil {
		b.err = unlessNoSession(err)
	}
	// The items have been delivered locally or encoded, so the slice can be
	// reused.
	clear(args.Items)
	args.Items, b.bytes[gate] = args.Items[:0], 0
}

// sendBatch splits a batch that exceeds the node's MaxMessageBytes.
func (c *Cluster) sendBatch(gate string, args *batchArgs) error {
	err := c.pushAnywhere(gate, &gateMessage{Batch: args})
	if len(args.Items) == 1 || gate == c.node.Name() || !errors.Is(err, troupe.ErrTooLarge) {
		return err
	}
	first, second, half := *args, *args, len(args.Items)/2
	first.Items, second.Items = args.Items[:half], args.Items[half:]
	return cmp.Or(c.sendBatch(gate, &first), c.sendBatch(gate, &second))
}

// deliverBatch hands the events of a batch to the sessions here.
func (g *Gate) deliverBatch(b *batchArgs) error {
	var first error
	for i := range b.Items {
		item := &b.Items[i]
		p := Push{Event: item.Event, Data: item.Data, Volatile: item.Volatile, From: b.From, Fence: b.Fence}
		if _, err := g.Deliver(p, item.Sessions...); err != nil && first == nil {
			first = err
		}
	}
	return first
}
