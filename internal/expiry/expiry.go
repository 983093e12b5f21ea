// SPDX-License-Identifier: MIT

// Package expiry lets a node save its actors shortly before its lease expires, and find the actors
// that lose changes all the same.
package expiry

import "context"

// Attachment is a troupe.Attachment whose changes are saved in the background.
type Attachment interface {
	// BindTurns is called when it is attached to a clustered actor. It returns the attachment's Flusher.
	BindTurns(Turns) Flusher
	// TurnEnd is that of troupe.Attachment.
	TurnEnd()
	// Unsaved reports whether the database has not confirmed some change. It is called on the actor's turn.
	Unsaved() bool
}

// Turns runs the flushes of one actor.
type Turns interface {
	// Do is troupe.Actor.Do, but also runs fn while the node holds messages because its lease is about
	// to expire. It never runs fn after the expiry.
	Do(fn func(context.Context)) error
}

// Flusher saves attachments in the background. Its values are comparable.
type Flusher interface {
	// FlushNow starts to save all changes, however recent. It does not block.
	FlushNow()
}

// OptionalHook is an attachment of a library actor that loses nothing if its OnDeactivate is skipped.
type OptionalHook interface{ HookIsOptional() }

// Stateless is an attachment that saves nothing. Its actor keeps running while the node cannot save.
type Stateless interface{ HasNoState() }

// FreezeObserver is an attachment that learns when its actor stops handling messages, because the node cannot save.
type FreezeObserver interface {
	// Freezing is called on the actor's turn. It can still send, but no TurnEnd follows. A function that it
	// passes to Actor.Do runs when the actor continues.
	Freezing()
}
