// SPDX-License-Identifier: MIT

// Package wakeup tells package orm that the library has caused an activation, and not a message of
// the game. orm/actor.go has the rules for such a visit.
package wakeup

import (
	"context"
	"reflect"
)

// Cause is the part of the library that activates an actor.
type Cause uint8

// The causes.
const (
	Job     Cause = iota + 1 // a job or a trial
	Queue                    // the queue, with or without messages
	Move                     // the renewal of subscriptions after a move
	Restart                  // the same after a panic
	Logout                   // the end of an interrupted session
	Message                  // a call or a one-way message for a handler that never creates its receiver
)

// SessionHandler is gate.SessionMethod.
const SessionHandler = "Session"

// IsLogout is a service of package gate. It reports whether the argument of a SessionHandler ends an interrupted session.
type IsLogout func(event any) bool

// These handlers of a player receive the messages of the packages room and matchmaking.
const (
	RoomHandler        = "RoomMessage"
	MatchmakingHandler = "Matchmaking"
)

// IsForStoredPlayer is a service of package room. It reports whether the argument of a kind's RoomHandler,
// MatchmakingHandler or SessionHandler concerns only a player that is stored.
type IsForStoredPlayer func(kind string, message any) bool

// Visit is such an activation. It belongs to the actor's turn.
type Visit struct {
	Cause Cause
	// Actor is a troupe.Ref, and Letters is the []troupe.Arrival that the queue delivers.
	Actor, Letters any
	// NeedsStored reports whether the handler with a name never creates its receiver.
	NeedsStored func(method string) bool
	// Documents are the document types of the actor's kind.
	Documents []reflect.Type
	// State is set by package orm at the first load.
	State interface{ Provisional() bool }
	// Interrupted is set by package orm when a load returns an error only to end OnActivate early. The visit then
	// goes on. Incomplete is set by the node if OnActivate has ended that way, so that OnDeactivate does not run.
	Interrupted, Incomplete bool
	// Erased is set by package orm if the actor is an erased player. The visit then stays provisional.
	Erased bool
}

// Provisional reports whether the instance must end before the actor's next message, because its changes are
// not saved or its OnActivate is incomplete. v may be nil.
func (v *Visit) Provisional() bool {
	if v == nil {
		return false
	}
	discardsChanges := v.State != nil && v.State.Provisional()
	return v.Incomplete || discardsChanges
}

type key struct{}

// With returns the context for the OnActivate of a visit.
func With(ctx context.Context, v *Visit) context.Context { return context.WithValue(ctx, key{}, v) }

// From returns the visit of a context that has not ended, or nil.
func From(ctx context.Context) *Visit {
	if v, ok := ctx.Value(key{}).(*Visit); ok && ctx.Err() == nil {
		return v
	}
	return nil
}
