// SPDX-License-Identifier: MIT

// An actor's instance and its attached documents: the identity of the instance, and the report of changes
// to an orm.Doc that is not loaded, or is a copy. Package orm knows only loaded documents.

package troupe

import (
	"fmt"
	"math"
	"unsafe"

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

func (instanceResolver) CheckDocuments(a *Actor) { scanDocuments(a.cell, scannedPerFlush) }

// SenderOf implements instance.Senders.
func (instanceResolver) SenderOf(a *Actor) string { return (*causes)(a.cell).code().From }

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

// scannedPerFlush bounds the elements of each map and slice that a background save checks.
const scannedPerFlush = 64

// actorStruct returns the address of the actor's struct.
func actorStruct(actor ActorHolder) unsafe.Pointer {
	return (*[2]unsafe.Pointer)(unsafe.Pointer(&actor))[1]
}

// watchUnloaded is called when an instance starts. The fast path for a cell without a cellExt does
// not call turnEnd, so an actor with documents gets a cellExt, as a load would give it.
func watchUnloaded(c *cell) {
	if c.kind.documentCheck.HasFields() {
		c.extra()
	}
}

// checkUnloaded checks the documents in the actor's fields.
func checkUnloaded(c *cell) {
	for _, problem := range c.kind.documentCheck.CheckFields(actorStruct(c.actor)) {
		logUnsaved(c, problem)
	}
}

// scanDocuments checks the documents in the actor's interfaces, and in up to limit elements of each map and slice.
func scanDocuments(c *cell, limit int) {
	if x := c.ext.Load(); x != nil && x.pending > 0 {
		return // the actor may have lent a map to the work of Go
	}
	for _, problem := range c.kind.documentCheck.Scan(actorStruct(c.actor), limit) {
		logUnsaved(c, problem)
	}
}

// checkAllDocuments is called after OnDeactivate.
func checkAllDocuments(c *cell) {
	checkUnloaded(c)
	scanDocuments(c, math.MaxInt)
}

func logUnsaved(c *cell, problem docfield.Problem) {
	log := c.kind.node.log
	if problem.Copied {
		log.Error("troupe: an actor changed a copy of a document, the changes are not saved",
			"actor", c.ref(), "field", problem.Field, "type", problem.Data.String(),
			"remedy", "do not copy or move a loaded orm.Doc; keep a pointer to the struct that contains it")
		return
	}
	remedy := fmt.Sprintf("in func (a *%s) OnActivate(ctx context.Context) error, add: if err := a.%s.Load(ctx, a); err != nil { return err }",
		c.kind.typ.Elem().Name(), problem.Field)
	if problem.Nested {
		remedy = "call Load or LoadKey of the orm.Doc before its first change"
	}
	log.Error("troupe: an actor changed a document that is not loaded, the changes are not saved",
		"actor", c.ref(), "field", problem.Field, "type", problem.Data.String(), "remedy", remedy)
}
