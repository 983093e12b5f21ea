// SPDX-License-Identifier: MIT

// The backlog of an actor whose node runs out of time to stop.
//
// An actor stops once it has handled its queued messages. If they take longer than Stop may, the actor would also
// lose the changes of the messages that it has handled. So it drops the rest shortly before the deadline, and saves.
// Continuations are never dropped, because they complete the work of earlier handlers.

package troupe

import (
	"context"
	"slices"
)

// The shares of the time for stopping the actors after which a backlog is dropped. The functions of Do get longer,
// because a continuation may use one to complete its work.
const (
	messagesShare  = 7.0 / 8
	functionsShare = 15.0 / 16
)

// dropAfterShare runs drop in the lane of each busy actor after that share of ctx. The caller must call end.
func (n *Node) dropAfterShare(ctx context.Context, share float64, drop func(c *cell)) (end func()) {
	ctx, cancel := shareOf(ctx, share)
	ended := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(ended)
		for _, k := range n.kinds {
			k.registry.each(func(c *cell) {
				if !c.quiet() && !n.aborted.Load() {
					c.pushSystem(drop)
				}
			})
		}
	})
	return func() {
		if !stop() {
			<-ended
		}
		cancel()
	}
}

// dropMessages makes dead letters of the queued messages of an active actor.
func (c *cell) dropMessages() {
	if c.state != stateActive {
		return
	}
	x := c.extra()
	if l := x.waitQueue.Load(); l != nil {
		l.releaseSenders(&c.mailbox)
	}
	c.warnOfDroppedBacklog(c.queued() + len(x.rest))
	for _, aside := range []*[]envelope{&x.again, &x.rest} {
		for len(*aside) > 0 {
			e := shift(aside)
			c.discard(&e, CountDropStopped, ErrStopped)
		}
	}
	c.refuseAll(CountDropStopped, ErrStopped)
}

// dropFunctions makes dead letters of the functions of Do that wait in delayedTurns. If there are some, Do refuses
// further functions, which could delay the save again.
func (c *cell) dropFunctions() {
	if !c.isLagging() {
		return
	}
	l := c.extra().delayed
	before := len(l.ordered)
	l.ordered = slices.DeleteFunc(l.ordered, func(m *sysMsg) bool { return m.isDo })
	l.owed, l.due = 0, 0
	dropped := before - len(l.ordered)
	c.extra().refusesDo.Store(dropped > 0)
	c.warnOfDroppedBacklog(dropped)
	for range dropped {
		c.kind.count(CountDropStopped, 1)
		c.kind.node.deadLetter(DeadLetter{To: c.ref(), Method: "Do", Reason: ErrStopped})
	}
}

func (c *cell) warnOfDroppedBacklog(count int) {
	if n := c.kind.node; count > 0 {
		n.repeats.Warn(n.log, "troupe: no time for the backlog of an actor, dropping it", "actor", c.ref(), "count", count,
			"remedy", "give Stop more time, or lower the kind's MailboxLimit")
	}
}
