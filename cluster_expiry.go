// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/expiry"
)

// saveShare: a node with documents uses the last 1/5 of its lease to save them. With the defaults, that
// is one FlushEvery. The lease is renewed every quarter, so a renewal is then overdue by half of the TTL.
const saveShare = 5

// finalSave saves the documents of a node whose lease is about to expire.
//
// D11: In the last 1/5 of its lease, a node with documents holds all messages of its clustered actors,
// as for a lease in doubt, and flushes their changes. It starts no flush after the expiry. After a
// renewal, the same activations continue.
type finalSave struct {
	active atomic.Bool

	mu       sync.Mutex
	flushers []expiry.Flusher // only grows
}

func (f *finalSave) add(flusher expiry.Flusher) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Contains(f.flushers, flusher) {
		f.flushers = append(f.flushers, flusher)
	}
}

func (f *finalSave) allFlushers() []expiry.Flusher {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.flushers
}

// saveBeforeExpiry is called every leaseCheckPeriod. It flushes each time, because a handler that was running
// can leave further changes, and an actor has only one write in flight.
func (cl *cluster) saveBeforeExpiry(s *metastore.Session) {
	f := &cl.finalSave
	lease, left, flushers := s.Gate(), s.Left(), f.allFlushers()
	expiresSoon := lease != core.GateFenced && left < cl.cfg.TTL/saveShare
	if !expiresSoon || len(flushers) == 0 {
		if lease != core.GateHold {
			f.active.Store(false)
		}
		return
	}
	wasActive := f.active.Swap(true)
	if !wasActive {
		cl.log.Warn("troupe: node lease about to expire, pausing message handling to save actors", "lease_left", left)
	}
	if lease == core.GateLive {
		s.Suspect()
	}
	for _, flusher := range flushers {
		flusher.FlushNow()
	}
}

// flushTurns implements expiry.Turns for an actor.
type flushTurns Actor

func (t *flushTurns) Do(fn func(context.Context)) error {
	a := (*Actor)(t)
	if !a.cell.pushSystem(func(c *cell) { c.runFlush(a, fn) }) {
		return ErrActorStopped
	}
	return nil
}

// runFlush runs fn for the instance a, on the turn.
func (c *cell) runFlush(a *Actor, fn func(context.Context)) {
	activeOrHeld := c.state == stateActive || c.state == waitsLease
	hasInstance := activeOrHeld && c.actor != nil && c.actor.actorBase() == a
	if hasInstance && c.kind.node.cluster.finalSave.active.Load() && !c.leaseOver() {
		fn((*cellContext)(c))
		return
	}
	c.whenLeaseLive(func(c *cell) {
		if c.isInstance(a) {
			fn((*cellContext)(c))
		}
	})
}

// listChanges reports the turns so far to the documents. A run that ends in waitsLease skips
// turnEnd.
func (c *cell) listChanges() {
	for _, a := range c.extra().attachments {
		if documents, ok := a.(expiry.Attachment); ok {
			documents.TurnEnd()
		}
	}
}

// hasUnsaved reports whether the instance may lose changes if it ends without a deactivation. An
// OnDeactivate counts, because it may save state that is in no document.
func (c *cell) hasUnsaved() bool {
	_, needsHook := c.actor.(Deactivator)
	for _, a := range c.extra().attachments {
		switch a := a.(type) {
		case expiry.Attachment:
			if a.Unsaved() {
				return true
			}
		case expiry.OptionalHook:
			needsHook = false
		}
	}
	return needsHook
}

// noteDropped is called on the turn, before an instance that has lost its claim ends.
func (c *cell) noteDropped() {
	n := c.kind.node
	if n.aborted.Load() || !c.hasUnsaved() {
		return
	}
	var expired uint64
	if s := c.extra().session; s != nil && c.leaseOver() {
		expired = s.Epoch()
	}
	n.cluster.unsaved.Add(expired)
	if n.callbacks.mayLog("dropped", time.Duration(n.now())) {
		n.log.Error("troupe: actor dropped with unsaved changes or without its OnDeactivate", "actor", c.ref())
	}
}

// unsavedError reports the actors that were not saved because the lease expired; see shutdown.Losses.
func (cl *cluster) unsavedError() error {
	if count := cl.unsaved.Count(); count > 0 {
		return fmt.Errorf("stop node %q: %w: %d actors were not saved, there was no quorum to renew the lease",
			cl.node.name, ErrLeaseLost, count)
	}
	return nil
}
