// SPDX-License-Identifier: MIT

// Package txn is the interface between the transaction protocol in package troupe and the documents
// in package orm. It also lets package gate recognize a rollback.
package txn

import (
	"context"
	"slices"
)

// RolledBack reports whether err is the error of a transaction that was rolled back, or wraps only
// such errors. Unlike a match of troupe.ErrNotCommitted, it stays true when a handler returns that
// error, so it says nothing about other work of the handler. Between nodes, an error with a code of
// the application keeps only that code.
func RolledBack(err error) bool {
	switch e := err.(type) { //nolint:errorlint // errors.As would accept one branch of several
	case interface{ RolledBack() bool }:
		return e.RolledBack()
	case interface{ Unwrap() error }:
		return RolledBack(e.Unwrap())
	case interface{ Unwrap() []error }:
		all := e.Unwrap()
		return len(all) > 0 && !slices.ContainsFunc(all, func(err error) bool { return !RolledBack(err) })
	}
	return false
}

// Provider is an attachment of an actor whose state can take part in a transaction.
type Provider interface {
	// Participant returns a new Participant, or nil if the attachment holds no state.
	Participant() Participant
}

// Participant is the persistent state of one actor during one transaction. Its methods run on the
// actor's turn. After a successful Begin, call either End or Abandon, once.
type Participant interface {
	// AwaitWrites waits as Begin does, but returns ErrLocked instead of waiting for a locked row.
	AwaitWrites(ctx context.Context) error
	// Begin waits until no write of the actor is in flight, and takes a before-image.
	Begin(ctx context.Context) error
	// Prepare returns the encoded writes of the actor. It shows nothing to anybody.
	Prepare(ctx context.Context) ([]byte, error)
	// CheckLocks returns ErrLocked if a row of the result of Prepare is locked. It changes nothing.
	CheckLocks(ctx context.Context, writes []byte) error
	Committer
	// Resolve determines the outcome of a prepared transaction from the database, and makes it
	// final. It retries until ctx ends. After an error, the caller must call Abandon.
	Resolve(ctx context.Context) (committed bool, err error)
	// CheckFences ends the activation if the database would refuse one of its prepared writes again.
	// Call it after the outcome "not committed", and before End.
	CheckFences(ctx context.Context)
	// End publishes the state as saved, or restores the before-image.
	End(committed bool)
	// Abandon ends the activation, because it cannot learn the outcome.
	Abandon(cause error)
}

// Committer is the database, as the last participant uses it.
type Committer interface {
	// Commit sends the writes of all participants to the database. After an error the outcome is
	// unknown, unless sent is false. It waits for a locked row only if there is a single participant.
	Commit(ctx context.Context, prepared [][]byte) (sent bool, err error)
}
