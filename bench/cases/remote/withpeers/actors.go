// SPDX-License-Identifier: MIT

// Package withpeers has the actors of the other frameworks and of the hand-written limit. They have fixed
// addresses. An adapter converts between a Message and the framework's own message, without a further allocation.
// The shape Virtual is not here, because only one framework has virtual actors.
package withpeers

import "github.com/troupe-go/troupe/bench/cases/remote"

// Type is the type of a message.
type Type byte

// The types, and the meaning of their Value.
const (
	Other  Type = iota // a message of the framework
	Start              // the rounds of a run; it does not leave node 0
	Add                // a number, with the workload's payload
	Sync               // asks for Synced
	Synced             // an acknowledgement with a sum
	Ping               // a number
	Pong               // the next number
	Event              // a published number, with remote.Line
)

// Message is a message without its payload. An adapter adds the payload, and checks it on arrival.
type Message struct {
	Type  Type
	Value int64
	Asked int64 // as in remote.Event
}

// Context is the framework as an actor sees it. A target is the index of one of the sender's receivers.
type Context interface {
	// Send sends a message to which the receiver cannot respond, which is cheaper in some frameworks.
	Send(target int64, m Message)
	Request(target int64, m Message)
	// Respond answers a Request, a Call or an event that asks the receiver.
	Respond(m Message)
	// Call waits for the response.
	Call(target int64, m Message) Message
	// Publish sends an event to all targets.
	Publish(m Message)
}

// Actor is a sender or a receiver.
type Actor interface{ Receive(c Context, m Message) }

// SpawnAll calls spawn for each actor of a node. Only senders have targets, which are the IDs of their receivers.
// The IDs of senders and of receivers both begin at 0.
func SpawnAll(n *remote.Node, spawn func(id int64, a Actor, targets []int64)) {
	for sender := range n.Senders {
		var targets []int64
		for number := range n.Targets {
			id := sender*n.Targets + number
			targets = append(targets, id)
			if n.NodeOf(id) == n.Self {
				spawn(id, &receiver{number: number}, nil)
			}
		}
		if n.Self == 0 {
			spawn(sender, newSender(n), targets)
		}
	}
}

func newSender(n *remote.Node) Actor {
	switch n.Shape {
	case remote.PingPong:
		return &pinger{n: n}
	case remote.Call:
		return caller{n}
	}
	return &sender{n: n}
}

type sender struct {
	n      *remote.Node
	window remote.Window
}

func (s *sender) Receive(c Context, m Message) {
	switch m.Type {
	case Start:
		s.window = s.n.NewWindow(m.Value)
	case Synced:
		done := s.window.Ack(m.Value)
		if done {
			s.n.Results <- s.window.Sum
		}
	default:
		return
	}
	s.window.Fill(func(last bool) { s.round(c, last) })
}

func (s *sender) round(c Context, last bool) {
	if s.n.Shape == remote.Publish {
		for i := range s.n.Batch {
			e := s.window.NextEvent(i, s.n.Batch, last)
			c.Publish(Message{Type: Event, Value: e.Value, Asked: e.Asked})
		}
		return
	}
	for i := range s.n.Batch {
		s.window.Value++
		c.Send(i%s.n.Targets, Message{Type: Add, Value: s.window.Value})
	}
	for target := s.window.Asked(last); target < s.n.Targets; target++ {
		c.Request(target, Message{Type: Sync})
	}
}

type pinger struct {
	n      *remote.Node
	rounds int64
}

func (p *pinger) Receive(c Context, m Message) {
	switch {
	case m.Type == Start:
		p.rounds = m.Value
		c.Request(0, Message{Type: Ping})
	case m.Type == Pong && m.Value == p.rounds:
		p.n.Results <- m.Value
	case m.Type == Pong:
		c.Request(0, Message{Type: Ping, Value: m.Value})
	}
}

type caller struct{ n *remote.Node }

func (a caller) Receive(c Context, m Message) {
	if m.Type != Start {
		return
	}
	value := int64(0)
	for range m.Value {
		value = c.Call(0, Message{Type: Ping, Value: value}).Value
	}
	a.n.Results <- value
}

type receiver struct{ number, sum int64 }

func (r *receiver) Receive(c Context, m Message) {
	switch m.Type {
	case Add:
		r.sum += m.Value
	case Event:
		r.sum += m.Value
		if r.number >= m.Asked {
			r.acknowledge(c)
		}
	case Sync:
		r.acknowledge(c)
	case Ping:
		c.Respond(Message{Type: Pong, Value: m.Value + 1})
	}
}

func (r *receiver) acknowledge(c Context) {
	c.Respond(Message{Type: Synced, Value: r.sum})
	r.sum = 0
}
