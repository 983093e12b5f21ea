// SPDX-License-Identifier: MIT

// Atomic handlers. They have the before-image and the rollback of a transaction (X5), but one actor,
// whose ordinary save is the commit. So they need no more of a store than Save does.

package troupe

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/internal/txn"
)

// RunAtomic runs handler on the actor's turn, and then saves all of its changes to the actor's
// documents, or none. It implements the directive //troupe:atomic; see "Atomic handlers" in
// docs/reference/persistence.md. The actor must have loaded a document, and all of its documents from one database.
//
//   - If RunAtomic returns nil, all documents of the actor are durable.
//   - If handler returns an error, the documents are rolled back, and RunAtomic returns that error.
//     A panic also rolls back, and then continues. Unsaved changes from before are kept.
//   - If the error matches ErrNotCommitted, handler has not run, or its changes could not be saved and
//     are rolled back.
//   - After any other error the outcome is unknown: the actor keeps all changes, and their write continues.
//
// Durable messages are part of the documents. Calls, one-way messages, transactions of other actors
// and the actor's other fields are not rolled back. In handler, InStep is true, and Save and Delete
// return nil and leave the write to RunAtomic. Release and a transaction with a step of this actor fail
// with ErrInStep. A call back to a Reentrant actor fails with ErrCallCycle. Within another RunAtomic or
// a step, RunAtomic rolls back only its own changes, and leaves the write to the outer one.
//
// Used by generated code and package room; applications rarely need it.
func RunAtomic(ctx context.Context, actor ActorHolder, handler func(ctx context.Context) error) error {
	c := actor.actorBase().cell
	if c == nil {
		return errNoSender
	}
	docs, err := participantOf(c)
	if err != nil {
		return fmt.Errorf("atomic handler: %w", err)
	}
	save := docs.(txn.Atomic) // package orm has the only implementation
	if c.uncommitted() != byNothing {
		return runNested(ctx, c, save, handler)
	}
	if err := admitAtomic(c); err != nil {
		return atomicNotCommitted(c, err)
	}
	if err := save.BeginAtomic(ctx); err != nil {
		return atomicNotCommitted(c, err)
	}
	x, keep := c.extra(), false
	x.uncommitted.Store(uint32(byAtomic))
	defer func() {
		x.uncommitted.Store(uint32(byNothing))
		save.EndAtomic(keep)
	}()
	if err := refuseUnsaved(c, handler(ctx)); err != nil {
		return err
	}
	keep, err = save.CommitAtomic(ctx)
	switch {
	case err == nil:
		return nil
	case keep:
		return atomicOutcomeUnknown(err)
	}
	return atomicNotCommitted(c, err)
}

// runNested is RunAtomic within another one, or within a step.
func runNested(ctx context.Context, c *cell, save txn.Atomic, handler func(ctx context.Context) error) error {
	rollBack, err := save.Savepoint()
	if err != nil {
		return atomicNotCommitted(c, err)
	}
	succeeded := false
	defer func() {
		if !succeeded {
			rollBack()
		}
	}()
	err = refuseUnsaved(c, handler(ctx))
	succeeded = err == nil
	return err
}

// atomicNotCommitted has the form of the error of Atomically, so callers and gates treat both alike.
func atomicNotCommitted(c *cell, cause error) error {
	return txResult{Actor: c.ref(), Method: "RunAtomic", Cause: cause}.error()
}

// atomicOutcomeUnknown matches ErrFenced or ErrTimeout, which clients recognize as an unknown outcome.
func atomicOutcomeUnknown(cause error) error {
	const text = "outcome of the atomic handler is unknown, either all or none of its changes are stored"
	if errors.Is(cause, ErrFenced) {
		return fmt.Errorf("%s: %w", text, cause)
	}
	return fmt.Errorf("%w: %s: %w", ErrTimeout, text, cause)
}

// uncommittedBy is the code whose changes to an actor's documents may still be rolled back.
type uncommittedBy uint32

const (
	byNothing uncommittedBy = iota
	byStep
	byAtomic
	byFallback // of RunIfStored, which adds meta.bounces to it
)

// uncommitted may be called on any goroutine, and with a nil cell.
func (c *cell) uncommitted() uncommittedBy {
	if c == nil {
		return byNothing
	}
	x := c.ext.Load()
	if x == nil {
		return byNothing
	}
	return uncommittedBy(x.uncommitted.Load())
}
