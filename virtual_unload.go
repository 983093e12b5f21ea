// SPDX-License-Identifier: MIT

// The passivation of idle actors before their IdleAfter, when the server is short of memory.

package troupe

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/expiry"
	"github.com/troupe-go/troupe/internal/memlimit"
)

// minIdle is how long an actor must have been idle to be unloaded.
const minIdle = time.Second

// unloader implements memlimit.Unloader without adding a method to Node.
type unloader Node

// An idleActor is a candidate for unloading.
type idleActor struct {
	cell *cell
	idle time.Duration
}

func (u *unloader) Unload(ctx context.Context, share float64) (unloaded int) {
	n := (*Node)(u)
	if n.state.Load() != nodeRunning {
		return 0
	}
	candidates, active := n.idleActors()
	wanted := int(math.Ceil(share * float64(active)))
	for len(candidates) > 0 && unloaded < wanted && ctx.Err() == nil {
		size := min(len(candidates), wanted-unloaded, leaveGroup)
		unloaded += unloadGroup(candidates[:size])
		candidates = candidates[size:]
	}
	return unloaded
}

func (u *unloader) Holders() (holders int) {
	n := (*Node)(u)
	for _, k := range n.sortedKinds() {
		_, isPlayer := k.byName["Session"]
		if k.class == classVirtual && k.idleAfter > 0 || isPlayer {
			holders += n.Active(k.name)
		}
	}
	if gate, ok := Service[memlimit.SessionCounter](n); ok {
		holders += gate.CountSessions()
	}
	return holders
}

// idleActors returns the idle actors of the kinds that have an IdleAfter, the least recently used first,
// and the number of all actors of those kinds. It omits the players of this node's gateway.
func (n *Node) idleActors() (candidates []idleActor, active int) {
	sessions, hasGate := Service[memlimit.Sessions[Ref]](n)
	for _, k := range n.sortedKinds() {
		if k.class != classVirtual || k.idleAfter <= 0 {
			continue
		}
		active += n.Active(k.name)
		for _, c := range k.idleCells(minIdle) {
			mayHaveDocuments := c.ext.Load() != nil
			if mayHaveDocuments && (!hasGate || !sessions.HasSession(c.ref())) {
				candidates = append(candidates, idleActor{c, c.idleTime()})
			}
		}
	}
	slices.SortFunc(candidates, func(a, b idleActor) int { return cmp.Compare(b.idle, a.idle) })
	return candidates, active
}

// unloadGroup returns how many of the actors agree to their passivation within leaveTimeout.
func unloadGroup(group []idleActor) (unloaded int) {
	answers, asked := make(chan bool, len(group)), 0
	for _, a := range group {
		if a.cell.pushSystem(func(c *cell) { answers <- c.unload() }) {
			asked++
		}
	}
	timeout := time.NewTimer(leaveTimeout)
	defer timeout.Stop()
	for range asked {
		select {
		case leaves := <-answers:
			if leaves {
				unloaded++
			}
		case <-timeout.C: // the remaining actors have become busy
			return unloaded
		}
	}
	return unloaded
}

// unload requests the passivation of an actor that loses nothing by it, and reports whether it did. It
// is called on the turn.
func (c *cell) unload() bool {
	x := c.extra()
	c.markInspected() // this is no use of the actor
	if c.state != stateActive || x.stopping != nil || c.hasWork() || !c.isSaved() {
		return false
	}
	x.stopping = &stopRequest{passive: true, idle: true}
	return true
}

// hasWork reports whether the actor was just used, or has timers, background work, callers or children that a
// passivation would end.
func (c *cell) hasWork() bool {
	x := c.extra()
	// Each firing is a use. After a longer idle time, the frequent timers have therefore been stopped.
	inUse := c.idleTime() < x.timerGap+minIdle
	hasTimers := c.actor.actorBase().pendingTimers.Load() != 0
	return inUse || x.pending > 0 || hasTimers || c.hasChildren() || x.hasWaitingCallers()
}

// isSaved reports whether the actor has documents, and the database has confirmed all their changes.
func (c *cell) isSaved() (saved bool) {
	for _, a := range c.extra().attachments {
		if documents, ok := a.(expiry.Attachment); ok {
			if documents.Unsaved() {
				return false
			}
			saved = true
		}
	}
	return saved
}

// noteTimerGap records the time until the next firing of an Every or Cron timer, if that timer keeps the
// actor from becoming idle. It is called on the turn.
func (c *cell) noteTimerGap(gap time.Duration) {
	if c.kind.class == classVirtual && gap < c.kind.idleAfter {
		x := c.extra()
		x.timerGap = max(x.timerGap, gap)
	}
}
