// SPDX-License-Identifier: MIT

// Package byhand is the practical limit of the cases remote/*: hand-written frames over one connection with mutual
// TLS to each node. It has no mailboxes, directory, deadlines or failure handling. An actor is an entry in a map,
// and its code runs on the connection's reader. A message is decoded into new memory, as for a handler that keeps it.
package byhand

import (
	"encoding/binary"
	"sync"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

type node struct {
	*remote.Node
	links   [remote.Nodes]*link
	replies []chan int64 // by sender, for the shapes with blocking calls

	mu       sync.Mutex // guards the rest, and the state of the actors
	actors   map[int64]*actor
	topics   map[int64][]*actor // the subscribers of each sender
	visits   map[int64]remote.Visits
	state    remote.State
	received remote.State
	blob     []byte
	scratch  []byte
}

// Start is a remote.Contender.
func Start(b *compare.B, n *remote.Node) remote.Run {
	h := &node{
		Node: n, links: connect(b, n), actors: map[int64]*actor{}, topics: map[int64][]*actor{},
		visits: map[int64]remote.Visits{}, state: remote.NewState(), blob: remote.NewBlob(),
	}
	for range n.Senders {
		h.replies = append(h.replies, make(chan int64, 1))
	}
	withpeers.SpawnAll(n, func(id int64, behavior withpeers.Actor, targets []int64) {
		a := &actor{node: h, behavior: behavior, sender: id, targets: targets}
		h.actors[id] = a
		if targets == nil {
			a.sender = id / n.Targets
			h.topics[a.sender] = append(h.topics[a.sender], a)
		}
	})
	for _, l := range h.links {
		if l != nil {
			go l.read(h.handle, h.flush)
		}
	}
	if n.Shape == remote.Virtual {
		return h.visitAll(b)
	}
	return n.StartSenders(func(id, rounds int64) {
		h.handle(nil, frame{typ: withpeers.Start, to: id, value: rounds})
		if id == n.Senders-1 {
			h.flush()
		}
	})
}

func (h *node) flush() {
	for _, l := range h.links {
		if l != nil {
			l.flush()
		}
	}
}

func (h *node) handle(from *link, f frame) {
	if f.typ == withpeers.Pong && h.Shape != remote.PingPong {
		h.replies[f.to] <- f.value
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	m := withpeers.Message{Type: f.typ, Value: f.value}
	switch {
	case h.Shape == remote.Virtual:
		from.put(frame{typ: withpeers.Pong, to: f.to, value: h.visit(f.value/2, f.value%2)})
		return
	case f.typ == withpeers.Event:
		m.Value = remote.Event{Value: f.value, Text: string(f.body[4:])}.Checked()
		m.Asked = int64(binary.LittleEndian.Uint32(f.body))
		for _, a := range h.topics[f.to] {
			a.behavior.Receive(a, m)
		}
		return
	case f.typ == withpeers.Add && h.Payload == remote.WithState:
		h.received = parseState(f.body, f.value)
		m.Value = h.received.Checked()
	case f.typ == withpeers.Add && h.Payload == remote.WithBlob:
		m.Value = remote.CheckedBlob(f.value, f.body)
	}
	a := h.actors[f.to]
	a.behavior.Receive(a, m)
}

// visit needs the lock.
func (h *node) visit(id, earlier int64) int64 {
	visits := h.visits[id]
	result := visits.Visit(id, earlier)
	h.visits[id] = visits
	return result
}

// visitAll has a goroutine that writes the frames of several callers together.
func (h *node) visitAll(b *compare.B) remote.Run {
	wake := make(chan struct{}, 1)
	b.Cleanup(func() { close(wake) })
	go func() {
		for range wake {
			h.flush()
		}
	}()
	return h.VisitAll(func(caller, id, earlier int64) int64 {
		l := h.links[id%remote.Nodes]
		if l == nil {
			h.mu.Lock()
			defer h.mu.Unlock()
			return h.visit(id, earlier)
		}
		l.put(frame{typ: withpeers.Ping, to: caller, value: 2*id + earlier})
		select {
		case wake <- struct{}{}:
		default:
		}
		return <-h.replies[caller]
	})
}

// actor is a withpeers.Context.
type actor struct {
	*node
	behavior withpeers.Actor
	sender   int64 // the actor's own ID, or that of a receiver's sender
	targets  []int64
}

func (a *actor) Send(target int64, m withpeers.Message) {
	f := frame{typ: m.Type, to: a.targets[target], value: m.Value}
	switch a.Payload {
	case remote.WithState:
		a.scratch = appendState(a.scratch[:0], &a.state)
		f.body = a.scratch
	case remote.WithBlob:
		f.body = a.blob
	}
	a.links[1].put(f)
}

func (a *actor) Request(target int64, m withpeers.Message) {
	a.links[1].put(frame{typ: m.Type, to: a.targets[target], value: m.Value})
}

func (a *actor) Respond(m withpeers.Message) {
	a.links[0].put(frame{typ: m.Type, to: a.sender, value: m.Value})
}

func (a *actor) Call(target int64, m withpeers.Message) withpeers.Message {
	a.Request(target, m)
	a.links[1].flush()
	return withpeers.Message{Type: withpeers.Pong, Value: <-a.replies[a.sender]}
}

func (a *actor) Publish(m withpeers.Message) {
	a.scratch = append(binary.LittleEndian.AppendUint32(a.scratch[:0], uint32(m.Asked)), remote.Line...)
	for _, l := range a.links[1:] {
		l.put(frame{typ: m.Type, to: a.sender, value: m.Value, body: a.scratch})
	}
}
