// SPDX-License-Identifier: MIT

// The beginning and the end of a turn of an actor with documents. All code of the game runs between
// beginChanges and either keepChanges or undoChanges. Package orm has the other side; see cause.Observer.

package troupe

import (
	"fmt"

	"github.com/troupe-go/troupe/internal/cause"
)

// observers may be used only if cell.observed is set.
func (c *cell) observers(yield func(cause.Observer) bool) {
	for _, a := range c.ext.Load().attachments {
		if o, ok := a.(cause.Observer); ok && !yield(o) {
			return
		}
	}
}

func (c *cell) beginChanges() {
	if c.observed {
		c.beginObserved()
	}
}

func (c *cell) beginObserved() {
	for o := range c.observers {
		o.BeginTurn()
	}
}

// runChanges runs fn as a turn for which no caller waits.
func (c *cell) runChanges(fn func()) {
	c.beginChanges()
	hasReturned := false
	defer func() {
		if !hasReturned { // after a panic or runtime.Goexit
			c.undoChanges()
		}
	}()
	fn()
	hasReturned = true
	_ = c.keepChanges() // it logs the error
}

// keepChanges ends a turn. If its changes can never be saved, it undoes them, and returns the reason.
func (c *cell) keepChanges() error {
	if !c.observed {
		return nil
	}
	return c.keepObserved("")
}

func (c *cell) keepObserved(noHistoryHandler string) error {
	err := c.checkChanges()
	if err != nil {
		c.undoChanges()
		c.logUndone(err)
		return fmt.Errorf("the turn was undone: %w", err)
	}
	for o := range c.observers {
		o.KeepTurn(noHistoryHandler)
	}
	return nil
}

// checkChanges returns the reason why the changes of the running turn can never be saved.
func (c *cell) checkChanges() error {
	for o := range c.observers {
		if err := o.CheckTurn(); err != nil {
			return err
		}
	}
	return findUnsaved(c)
}

func (c *cell) logUndone(err error) {
	n := c.kind.node
	n.repeats.Error(n.log, "troupe: turn undone, its changes cannot be saved",
		"actor", c.ref(), "method", (*causes)(c).code().Handler, "err", err)
}

// keepHandled is keepChanges for the handler of e, which has returned err. It returns the error for the caller.
func (c *cell) keepHandled(e *envelope, err error) error {
	var noHistoryHandler string
	if info := e.m.Info(); info.NoHistory {
		noHistoryHandler = info.Name
	}
	if undone := c.keepObserved(noHistoryHandler); undone != nil && err == nil {
		return undone
	}
	return err
}

// keepAttempt is keepChanges for the handler of a durable message, which has returned err. A failed attempt leaves no change.
func (c *cell) keepAttempt(err error) error {
	if err == nil {
		return c.keepChanges()
	}
	discardUnsaved(c)
	for o := range c.observers {
		o.UndoAttempt()
	}
	_ = c.keepChanges() // of an attempt that has committed a transaction; the failure is logged
	return err
}

// undoChanges ends a turn. It does nothing between turns.
func (c *cell) undoChanges() {
	if !c.observed {
		return
	}
	for o := range c.observers {
		o.UndoTurn()
	}
	discardUnsaved(c)
}

// saveKeptTurns saves the documents of an instance that is about to be discarded after a panic. It blocks on the database.
func (c *cell) saveKeptTurns() {
	if !c.observed || c.kind.node.aborted.Load() || c.leaseOver() {
		return
	}
	ctx := c.hookContext()
	defer ctx.end()
	if c.turn != nil {
		c.turn.handOn()
	}
	for o := range c.observers {
		c.kind.node.guard("the save after a panic", func() { o.SaveKeptTurns(ctx) }, "actor", c.ref())
	}
}

// interrupt is called before a handler of a Reentrant actor runs within another, while c.turn is
// that of the outer handler.
func interrupt(c *cell) (resume func()) {
	if !c.observed {
		return func() {}
	}
	var all []func()
	for o := range c.observers {
		all = append(all, o.Interrupt())
	}
	return func() {
		for _, resume := range all {
			resume()
		}
	}
}

// endStep lets the actor's history record the changes of a step. The turn continues.
func (c *cell) endStep() {
	if c.observed {
		for o := range c.observers {
			o.EndStep()
		}
	}
}
