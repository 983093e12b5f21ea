// SPDX-License-Identifier: MIT

package main

import (
	"ergo.services/ergo/act"
	"ergo.services/ergo/gen"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

// The messages, in addition to remote.State and remote.Event. A plain int64 is a number to add.
type (
	Sync   struct{ Unused bool }
	Synced struct{ Sum int64 }
	Ping   struct{ Value int64 }
	Pong   struct{ Value int64 }
	// Join asks a receiver for its PID, and to subscribe to the topic if there is one. The receiver sends it back.
	Join struct {
		Target int
		Topic  gen.Event
	}
)

// remoteActor runs a withpeers.Actor. In the warm-up, a sender learns the PIDs of its receivers, which are faster
// than names. It publishes with Ergo's events, which cross each connection once.
type remoteActor struct {
	act.Actor
	n        *remote.Node
	behavior withpeers.Actor
	state    *remote.State
	sender   gen.PID // of a receiver

	names           []gen.ProcessID
	targets         []gen.PID
	topic           gen.Event
	token           gen.Ref
	invited, joined int
	start           withpeers.Message // waits until all receivers have joined
}

// HandleMessage implements act.ActorBehavior.
func (a *remoteActor) HandleMessage(from gen.PID, message any) error {
	switch m := message.(type) {
	case int64:
		a.receive(withpeers.Add, m)
	case remote.State:
		a.receive(withpeers.Add, m.Checked())
	case Sync:
		a.receive(withpeers.Sync, 0)
	case Synced:
		a.receive(withpeers.Synced, m.Sum)
	case Ping:
		a.receive(withpeers.Ping, m.Value)
	case Pong:
		a.receive(withpeers.Pong, m.Value)
	case withpeers.Message:
		a.start = m
		if a.invited == 0 {
			a.open()
		}
		a.advance()
	case Join:
		if a.names == nil {
			a.join(from, m)
			break
		}
		a.targets[m.Target] = from
		a.joined++
		a.advance()
	}
	return nil
}

// HandleEvent implements act.ActorBehavior.
func (a *remoteActor) HandleEvent(message gen.MessageEvent) error {
	e := message.Message.(remote.Event)
	a.behavior.Receive(remoteContext{a}, withpeers.Message{Type: withpeers.Event, Value: e.Checked(), Asked: e.Asked})
	return nil
}

// HandleCall implements act.ActorBehavior.
func (*remoteActor) HandleCall(_ gen.PID, _ gen.Ref, request any) (any, error) {
	return Pong{request.(Ping).Value + 1}, nil
}

func (a *remoteActor) receive(typ withpeers.Type, value int64) {
	a.behavior.Receive(remoteContext{a}, withpeers.Message{Type: typ, Value: value})
}

func (a *remoteActor) open() {
	a.targets = make([]gen.PID, len(a.names))
	if a.n.Shape == remote.Publish {
		a.topic = gen.Event{Name: a.Name(), Node: a.Node().Name()}
		token, err := a.RegisterEvent(a.topic.Name, gen.EventOptions{})
		compare.Must(err)
		a.token = token
	}
}

// advance invites further receivers, or starts the run.
func (a *remoteActor) advance() {
	atOnce := max(1, 50/int(a.n.Senders))
	for ; a.invited < min(len(a.names), a.joined+atOnce); a.invited++ {
		compare.Must(a.Send(a.names[a.invited], Join{a.invited, a.topic}))
	}
	if a.joined == len(a.names) {
		a.behavior.Receive(remoteContext{a}, a.start)
	}
}

func (a *remoteActor) join(sender gen.PID, m Join) {
	if a.n.Shape == remote.Publish {
		_, err := a.MonitorEvent(m.Topic)
		if err != nil { // this version can lose the response, and refuses a second monitor
			_, err = a.LinkEvent(m.Topic)
		}
		compare.Must(err)
	}
	a.sender = sender
	compare.Must(a.SendPID(sender, m))
}

// remoteContext is a withpeers.Context.
type remoteContext struct{ a *remoteActor }

func (c remoteContext) Send(target int64, m withpeers.Message) { c.Request(target, m) }

func (c remoteContext) Request(target int64, m withpeers.Message) {
	compare.Must(c.a.SendPID(c.a.targets[target], c.encode(m)))
}

func (c remoteContext) Respond(m withpeers.Message) {
	compare.Must(c.a.SendPID(c.a.sender, c.encode(m)))
}

func (c remoteContext) Call(target int64, m withpeers.Message) withpeers.Message {
	reply, err := c.a.CallPID(c.a.targets[target], c.encode(m), 30)
	compare.Must(err)
	return withpeers.Message{Type: withpeers.Pong, Value: reply.(Pong).Value}
}

func (c remoteContext) Publish(m withpeers.Message) {
	compare.Must(c.a.SendEvent(c.a.topic.Name, c.a.token, remote.Event{Value: m.Value, Asked: m.Asked, Text: remote.Line}))
}

func (c remoteContext) encode(m withpeers.Message) any {
	switch m.Type {
	case withpeers.Sync:
		return Sync{}
	case withpeers.Synced:
		return Synced{m.Value}
	case withpeers.Ping:
		return Ping{m.Value}
	case withpeers.Pong:
		return Pong{m.Value}
	}
	if c.a.n.Payload == remote.WithState {
		state := *c.a.state
		state.Value = m.Value
		return state
	}
	return m.Value
}
