// SPDX-License-Identifier: MIT

// Package roomlink has the methods that the packages gate and room offer only to each other.
package roomlink

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// Gates belongs to a node that has joined the gateways of its cluster. Any goroutine may use it.
type Gates interface {
	// Respond reports whether all of these nodes that are members of the cluster respond within a second.
	Respond(ctx context.Context, nodes []string) bool
	// PushesAtOnce reports whether a *gate.Presence knows its session, and holds no pushes back. Call it on the player's turn.
	PushesAtOnce(presence any) bool
	// Push is Push of a *gate.Presence, but fails with gate.ErrNoSession if it drops the event. Call it on the player's turn.
	Push(from troupe.Caller, presence any, event int32, data []byte) error
	// RequestDeadline returns when the attached client of a *gate.Presence gives up the request that is running, if it
	// has a gate.Framing.RequestTimeout. Call it on the player's turn.
	RequestDeadline(presence any) (deadline time.Time, ok bool)
}

// Of returns the Gates of a node, or nil.
func Of(from troupe.Caller) Gates {
	service, _ := troupe.Service[private.Gates](from)
	gates, _ := service.(Gates)
	return gates
}

// Push is Gates.Push, for a sender that repeats a dropped event.
func Push(from troupe.Caller, presence any, event int32, data []byte) error {
	gates := Of(from)
	if gates == nil {
		return errNoGates
	}
	return gates.Push(from, presence, event, data)
}

var errNoGates = errors.New("the node has not joined the gateways")

// The names of the player's methods that carry commands.
const (
	CallMethod = "RoomCall"
	SendMethod = "RoomSend"
)

// A Route lets a gate send commands to a room. The zero value is no route.
type Route struct {
	Room troupe.Ref
	Pass int64
	// Method is the number of the room's handler RoomCommand.
	Method int32
}

// Rooms is a service of a node with package room. Any goroutine may use it.
type Rooms interface {
	// Route calls a player for its seat, so the node's earlier messages to that player have then run. With flush, the
	// player's earlier messages to its room have run too. The route is zero if this node must not use the seat.
	Route(ctx context.Context, player troupe.Ref, flush bool) (Route, error)
	// AddTracker makes a room call a live.Tracker's Now before Rules.Finish. It ignores other actors. Call it on the actor's turn.
	AddTracker(actor troupe.Caller, now func())
}

// Events has the private methods of a live.View. Use them on the actor's turn.
type Events interface {
	// Encode returns the push of a pointer to an event. It fails for an unsupported type, and above live.MaxBytes.
	Encode(event any) (push []byte, err error)
	// Send sends an event after the view's next changes and snapshots.
	Send(e Event)
}

// An Event is a result of Events.Encode with the number live.Event, or any other push.
type Event struct {
	Event int32
	Data  []byte
	// Player is the only receiver. If it is zero, all viewers except those in Except receive the event.
	Player troupe.Ref
	Except []troupe.Ref
}

// sessionTag begins a fixed64 field with the number 19000, which protobuf reserves. Generated code
// fixes the parameters of RoomCommand, so the gate puts a command's session before the command's own arguments.
const sessionTag = "\xc1\xa3\x09"

// SessionBytes is the size of the field that AppendSession appends.
const SessionBytes = len(sessionTag) + 8

// AppendSession appends the ID of a session, unless it is 0.
func AppendSession(b []byte, session uint64) []byte {
	if session == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint64(append(b, sessionTag...), session)
}

// HasSession reports whether a command's arguments begin with a session, as those of each client do.
func HasSession(args []byte) bool {
	return len(args) >= SessionBytes && string(args[:len(sessionTag)]) == sessionTag
}

// WithSession marks a client's command with the session 0, unless the gate has added a session.
func WithSession(args []byte) []byte {
	if HasSession(args) {
		return args
	}
	return append(binary.LittleEndian.AppendUint64([]byte(sessionTag), 0), args...)
}

// CutSession removes the session from the start of a command's arguments. It returns 0 if they have none.
func CutSession(args []byte) (session uint64, rest []byte) {
	if !HasSession(args) {
		return 0, args
	}
	return binary.LittleEndian.Uint64(args[len(sessionTag):]), args[SessionBytes:]
}
