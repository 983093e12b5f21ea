// SPDX-License-Identifier: MIT

// The erasure of an actor by package account. The instance ends with it, because a timer or
// OnDeactivate would otherwise create the documents again.

package troupe

import (
	"context"

	"github.com/troupe-go/troupe/internal/wakeup"
)

// registerErasure adds wakeup.EraseMethod to a virtual kind that has the handler for it.
func registerErasure(k *kind) error {
	handler, ok := k.byName[wakeup.EraseHandler]
	if !ok || k.class != classVirtual {
		return nil
	}
	method := &Method[struct{}, struct{}]{
		MethodInfo: MethodInfo{Name: wakeup.EraseHandler, Number: eraseNumber},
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
