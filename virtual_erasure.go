// SPDX-License-Identifier: MIT

// The erasure of a player by package account. An erasure ends the instance, because a timer or OnDeactivate would
// otherwise create the documents again. orm/erased.go keeps later activations from doing so.

package troupe

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// errErased does not wrap wakeup.ErrErased, or else the OnActivate of a caller could pass for that of an erased actor.
var errErased = fmt.Errorf("%w: the player is erased", ErrNoActor)

// registerErasure adds wakeup.EraseMethod to a virtual kind that has the handler for it.
func registerErasure(k *kind) error {
	handler, ok := k.byName[wakeup.EraseHandler]
	if !ok || k.class != classVirtual {
		return nil
	}
	method := &Method[struct{}, struct{}]{
		Name: wakeup.EraseHandler, Number: eraseNumber,
		Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
			c := self.(ActorHolder).actorBase().cell
			e, err := handler.setArgs(nil)
			if err != nil {
				return err
			}
			reply, err := handler.invoke(ctx, c.actor, &e, nil)
			if reply != nil {
				handler.putReply(reply)
			}
			if err == nil && c.actor == self { // a reentrant handler can outlast its instance
				endIfDeleted(c)
			}
			return err
		},
	}
	if handler.Info().Access == AccessSystem {
		method.Access = AccessSystem
	}
	m := method.untyped()
	k.byName[wakeup.EraseMethod], k.byNumber[eraseNumber] = m, m
	return m.prepare()
}

// endIfDeleted ends the instance before its next message, unless one of its documents is left.
func endIfDeleted(c *cell) {
	x := c.extra()
	var all []wakeup.Erasable
	for _, a := range x.attachments {
		if documents, ok := a.(wakeup.Erasable); ok {
			if !documents.Deleted() {
				return
			}
			all = append(all, documents)
		}
	}
	x.wakeup = new(wakeup.Visit)
	for _, documents := range all {
		documents.StayDeleted(x.wakeup)
	}
	c.pushSystem(func(c *cell) { c.whenLeaseLive(endProvisional) })
}

// IsErasing implements instance.Erasures.
func (instanceResolver) IsErasing(a *Actor) bool {
	t := a.cell.turn
	if t == nil {
		return false
	}
	e := t.at
	if e == nil { // OnActivate
		e = &t.env
	}
	return e.m != nil && e.m.Info().Number == eraseNumber
}

// isErased reports whether the instance belongs to an erased player, and so stores nothing.
func isErased(c *cell) bool {
	x := c.ext.Load()
	return x != nil && x.wakeup != nil && x.wakeup.Erased
}

// refuseErased ends an activation whose load has found the player erased. Unlike refuseFresh, it refuses only
// the message in t.env, because a later one may have a fallback.
func refuseErased(c *cell, t *runner) {
	announceFailure(c, instance.FailedActivation)
	c.dropInstance()
	c.state = stateFresh
	if t.env.m != nil {
		c.discard(&t.env, CountDropUnreachable, errErased)
		t.env = envelope{}
	}
	if x := c.extra(); x.stopping == nil {
		x.stopping = &stopRequest{passive: true, visited: true}
	}
}
