// SPDX-License-Identifier: MIT

// An actor's instance and its attached documents: the identity of the instance, and the refusal of changes
// to an orm.Doc that is not loaded, or is a copy. Package orm knows only loaded documents.

package troupe

import (
	"cmp"
	"fmt"
	"math"
	"unsafe"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/instance"
)

// instanceResolver implements instance.Resolver.
type instanceResolver struct{}

func (instanceResolver) ActorOf(from Caller) *Actor {
	if holder, ok := from.(ActorHolder); ok && holder.actorBase().ended.Load() {
		return holder.actorBase()
	}
	_, c := callerNode(from)
	return currentActor(c) // from may hold only a copy of it
}

func (instanceResolver) StructOf(a *Actor) any {
	if a.ended.Load() || a.cell == nil {
		return nil
	}
	return a.cell.actor
}

func (instanceResolver) CheckDocuments(a *Actor) error { return findUnsaved(a.cell) }

// SenderOf implements instance.Senders.
func (instanceResolver) SenderOf(a *Actor) string { return (*causes)(a.cell).code().From }

// HandlesClientMethod implements instance.Senders.
func (instanceResolver) HandlesClientMethod(a *Actor) bool {
	why, t := (*causes)(a.cell).code(), a.cell.turn
	return why.Kind == cause.Handler && why.From == "" && t.at != nil && t.at.m.Info().Access == AccessClient
}

// SetScope implements instance.Scopes.
func (instanceResolver) SetScope(a *Actor, s *instance.Scope) { a.cell.turn.scope = s }

// currentActor returns nil if c is nil or has no instance.
func currentActor(c *cell) *Actor {
	if c == nil || c.actor == nil {
		return nil
	}
	return c.actor.actorBase()
}

// announceMove tells the attachments that their instance is about to end for a hand-off.
func announceMove(c *cell) {
	for _, a := range c.extra().attachments {
		if o, ok := a.(instance.MoveObserver); ok {
			o.InstanceMoves()
		}
	}
}

// announceFailure tells the attachments why their instance is about to end.
func announceFailure(c *cell, failure instance.Failure) {
	x := c.ext.Load()
	if x == nil {
		return
	}
	for _, a := range x.attachments {
		if observer, ok := a.(instance.FailureObserver); ok {
			observer.InstanceFailed(failure)
		}
	}
}

// scannedPerTurn bounds the elements of each map and slice that the end of a turn checks.
const scannedPerTurn = 16

// actorStruct returns the address of the actor's struct.
func actorStruct(actor ActorHolder) unsafe.Pointer {
	return (*[2]unsafe.Pointer)(unsafe.Pointer(&actor))[1]
}

// watchUnloaded is called when an instance starts. Its turns are checked even if it loads no document.
func watchUnloaded(c *cell) {
	if c.kind.documentCheck.HasFields() {
		c.extra()
		c.observed = true
	}
}

// unsavedDocuments returns the changed documents that no save will write. It checks those in the actor's
// fields and interfaces, and in up to limit elements of each map and slice.
func unsavedDocuments(c *cell, limit int) []docfield.Problem {
	if x := c.ext.Load(); x != nil && x.pending > 0 {
		limit = 0 // the actor may have lent a map to the work of Go
	}
	return c.kind.documentCheck.Check(actorStruct(c.actor), limit)
}

// findUnsaved returns an error if the running turn has changed a document that no save will write.
func findUnsaved(c *cell) error {
	for _, problem := range unsavedDocuments(c, scannedPerTurn) {
		if problem.CanDiscard() {
			return unsavedError(c, problem)
		}
	}
	return nil
}

// discardUnsaved undoes the changes that findUnsaved finds.
func discardUnsaved(c *cell) {
	for _, problem := range unsavedDocuments(c, scannedPerTurn) {
		if problem.CanDiscard() {
			problem.Discard()
		}
	}
}

// refuseUnsaved is called before the commit of a step or an atomic handler, which has returned err. It returns
// the error that rolls the handler back, or nil.
func refuseUnsaved(c *cell, err error) error {
	unsaved := findUnsaved(c)
	if unsaved == nil {
		return err
	}
	discardUnsaved(c)
	c.logUndone(unsaved)
	return cmp.Or(err, unsaved)
}

// checkAllDocuments is called after OnDeactivate. It reports the changes that the ends of turns have not seen.
func checkAllDocuments(c *cell) {
	for _, problem := range unsavedDocuments(c, math.MaxInt) {
		n := c.kind.node
		n.repeats.Error(n.log, "troupe: an actor has ended with changes that no save can write", "actor", c.ref(), "err", unsavedError(c, problem))
	}
}

func unsavedError(c *cell, problem docfield.Problem) error {
	what, remedy := "a document that is not loaded", "call Load or LoadKey of the orm.Doc before its first change"
	switch {
	case problem.Copied:
		what, remedy = "a copy of a document", "do not copy or move a loaded orm.Doc; keep a pointer to the struct that contains it"
	case !problem.Nested:
		remedy = fmt.Sprintf("in func (a *%s) OnActivate(ctx context.Context) error, add: if err := a.%s.Load(ctx, a); err != nil { return err }",
			c.kind.typ.Elem().Name(), problem.Field)
	}
	return fmt.Errorf("%w: %s changed %s, the %v in its field %s: %s", ErrBadHandler, c.kind.name, what, problem.Data, problem.Field, remedy)
}
