// SPDX-License-Identifier: MIT

// Package instance lets other packages identify the instance of an actor, whichever Go value names it: the
// actor's struct, its troupe.Actor, an embedded base, or a module that embeds one of these.
package instance

// Resolver is a service of every node. Caller is troupe.Caller, and Actor is troupe.Actor. Call its methods on
// the actor's turn.
type Resolver[Caller, Actor any] interface {
	// ActorOf returns nil if from is a node.
	ActorOf(from Caller) *Actor
	// StructOf returns a pointer to the struct that embeds a, or nil if that instance has ended.
	StructOf(a *Actor) any
	// CheckDocuments returns an error if a has changed a document that is not loaded, or a copy of a document.
	CheckDocuments(a *Actor) error
}

// Senders is also implemented by a node's Resolver. It is separate because each method of Resolver is compiled
// again in every package of a game.
type Senders[Actor any] interface {
	// SenderOf returns the actor whose message a is handling, as by Ref.String, or "" if no actor has sent it.
	SenderOf(a *Actor) string
	// HandlesClientMethod reports whether a runs a handler that clients may call, for a message that no actor has sent.
	HandlesClientMethod(a *Actor) bool
}

// Erasures is also implemented by a node's Resolver.
type Erasures[Actor any] interface {
	// IsErasing reports whether a handles the erasure of its account, or is being activated for that.
	IsErasing(a *Actor) bool
}

// Scopes is also implemented by a node's Resolver, for code that rolls an actor's changes back.
type Scopes[Actor any] interface {
	// SetScope ties the functions that a passes to Future.Then from now on to s, which may be nil.
	SetScope(a *Actor, s *Scope)
}

// Scope is a part of a turn.
type Scope struct {
	// RolledBack drops the continuations of the Scope.
	RolledBack bool
}

// DeferralGuard is an attachment that forbids troupe.DeferReply in some handlers.
type DeferralGuard interface {
	// RefuseDeferral returns the reason why a handler cannot defer its reply, or "".
	RefuseDeferral(handler string) string
}

// ActorKey is the key of the *troupe.Actor in the context of a handler or hook. Use it only on that turn.
type ActorKey struct{}

// Failure is a reason for which the runtime discards an instance on purpose, without its deactivation.
type Failure uint8

// The failures. The zero value means none.
const (
	Panic Failure = iota + 1
	FailedActivation
	// Abort is troupe.Node.Abort, which imitates a crash.
	Abort
)

// FailureObserver is an attachment that distinguishes a Failure from other ends of its instance.
type FailureObserver interface {
	// InstanceFailed precedes InstanceEnded, on the same turn.
	InstanceFailed(Failure)
}

// MoveObserver is an attachment that distinguishes a hand-off to another node from other ends of its instance.
type MoveObserver interface {
	// InstanceMoves precedes InstanceEnded, on the same turn.
	InstanceMoves()
}
