// SPDX-License-Identifier: MIT

// Package remotepb has the messages of the frameworks that send protobuf.
package remotepb

import (
	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
)

// Encoder makes the messages of a workload. They share the slices of their payload.
type Encoder struct {
	payload remote.Payload
	state   remote.State
	items   []*Item
	blob    []byte
}

// NewEncoder returns an encoder that any number of actors may use.
func NewEncoder(payload remote.Payload) *Encoder {
	e := &Encoder{payload: payload, state: remote.NewState(), blob: remote.NewBlob()}
	for _, item := range e.state.Items {
		e.items = append(e.items, &Item{Id: item.ID, Kind: item.Kind, Count: item.Count, Name: item.Name})
	}
	return e
}

// Encode returns the protobuf message for m. A Start is returned as it is.
func (e *Encoder) Encode(m withpeers.Message) any {
	switch m.Type {
	case withpeers.Add:
		return e.add(m.Value)
	case withpeers.Sync:
		return &Sync{}
	case withpeers.Synced:
		return &Synced{Sum: m.Value}
	case withpeers.Ping:
		return &Ping{Value: m.Value}
	case withpeers.Pong:
		return &Pong{Value: m.Value}
	case withpeers.Event:
		return &Event{Value: m.Value, Asked: m.Asked, Text: remote.Line}
	}
	return m
}

func (e *Encoder) add(value int64) any {
	switch s := &e.state; e.payload {
	case remote.WithState:
		return &State{
			Value: value, Id: s.ID, Name: s.Name, Guild: s.Guild, Level: s.Level, Gold: s.Gold, X: s.X, Y: s.Y, Z: s.Z,
			Online: s.Online, Items: e.items, Cooldowns: s.Cooldowns,
		}
	case remote.WithBlob:
		return &Blob{Value: value, Data: e.blob}
	}
	return &Add{Value: value}
}

// Decode is the reverse of Encode.
func Decode(message any) withpeers.Message {
	switch m := message.(type) {
	case *Add:
		return withpeers.Message{Type: withpeers.Add, Value: m.Value}
	case *State:
		return withpeers.Message{Type: withpeers.Add, Value: remote.CheckedState(m.Value, m.Gold, m.Items[6].Name)}
	case *Blob:
		return withpeers.Message{Type: withpeers.Add, Value: remote.CheckedBlob(m.Value, m.Data)}
	case *Sync:
		return withpeers.Message{Type: withpeers.Sync}
	case *Synced:
		return withpeers.Message{Type: withpeers.Synced, Value: m.Sum}
	case *Ping:
		return withpeers.Message{Type: withpeers.Ping, Value: m.Value}
	case *Pong:
		return withpeers.Message{Type: withpeers.Pong, Value: m.Value}
	case *Event:
		return withpeers.Message{Type: withpeers.Event, Value: remote.Event{Value: m.Value, Text: m.Text}.Checked(), Asked: m.Asked}
	case withpeers.Message:
		return m
	}
	return withpeers.Message{Type: withpeers.Other}
}
