// SPDX-License-Identifier: MIT

// The identity of an actor's instance, for the packages that attach state to it.

package troupe

import "github.com/troupe-go/troupe/internal/instance"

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
