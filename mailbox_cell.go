// SPDX-License-Identifier: MIT

package troupe

import (
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/lru"
	"github.com/troupe-go/troupe/internal/core/stripe"
)

// cell is one actor's entry on a node. It holds the mailbox and, while the actor is active, the
// instance.
//
// The mailbox is also the cell's lock. The goroutine that makes the mailbox non-empty, or wins
// tryAcquire, becomes the cell's consumer. Only the consumer may access the fields marked "turn".
// It keeps that role until it passes the cell to a worker, or until tryIdle, tryClose or hold
// succeeds. A pop that returns a message, and a tryAcquire that follows a tryIdle, synchronize with
// everything that the previous consumer did.
//
//	            activate             deactivate
//	fresh ───────────────> active ───────────────> fresh (passivated, or
//	  ^ │                    │ │                     gone when empty)
//	  │ └──OnActivate failed─┼─┴─stop──> gone
//	  └──────waitsBackoff <──┘ panic
//
// Invariants:
//
//   - A1: A cell has at most one consumer at a time.
//   - A2: The mailbox of a cell in stateGone is closed, or its consumer is about to close it. Every
//     message that was still in it is refused, so no caller is left waiting.
//   - A3: A cell leaves the registry before it enters stateGone. A sender that finds a closed
//     mailbox therefore gets a different cell, or an error, when it repeats the lookup.
type cell struct {
	mailbox // must be the first field; see mailbox.cell

	actor     ActorHolder // turn; nil unless active
	turn      *runner     // turn; the runner of the current turn, for calls from the handler
	state     cellState   // turn
	timers    timerUse    // turn
	contended uint8       // turn; above 0 after concurrent calls, see worker.yieldToCallers
	// observed reports that the instance has a cause.Observer. Turn.
	observed bool
	use      lru.Use // of a virtual actor with IdleAfter
	family   pointer // a *family, or nil; see loadFamily
}

// timerUse says which timers an instance has had.
type timerUse uint8

const (
	usesTimers timerUse = 1 << iota
	usesEvery
)

type cellState uint8

const (
	stateFresh cellState = iota // no instance; the next message creates one
	stateActive
	stateRemote // in a cluster: another node owns the id
	stateGone

	// In the following states the cell waits, and its messages stay queued. All but the first two occur
	// only in a cluster.

	waitsBackoff  // for the restart after a panic
	waitsLease    // for a lease in doubt, or a database that refuses writes; often with an instance
	waitsOwner    // until the id's owner is found, claimed or reachable
	waitsFlush    // until messages sent to the previous owner have arrived (D3), then as waitsOwner
	waitsClaimEnd // for the release or transfer of the claim; the instance is gone
)

// waits reports whether the cell is in one of the waiting states.
func (c *cell) waits() bool { return c.state >= waitsBackoff }

// begun returns when the actor was activated, for the console. A standalone node derives the time
// from the epoch, which is a clock reading: a second reading would add 5% to the cost of Spawn. The
// clock may have been ahead then, so the result is capped at the present time.
func (c *cell) begun() time.Time {
	n := c.kind.node
	if c.kind.clustered {
		return n.begin.Add(time.Duration(c.extra().since) * time.Second)
	}
	at, now := time.UnixMicro(int64(c.epoch.Load())), time.Now()
	if at.After(now) {
		return now
	}
	return at
}

// hash returns a constant whose low bits spread cells over shards. Those of the ID do not: they are 0 for string
// keys, and for most snowflake IDs.
func (c *cell) hash() uint64 { return uint64(stripe.OfAddress(pointer(c))) }

// hold leaves a waiting cell without a consumer until unhold. It reports false if the system lane
// is not empty; the caller is then still the consumer.
func (c *cell) hold() bool {
	c.held.Store(1)
	if c.sys.Load() == nil {
		return true
	}
	return !c.held.CompareAndSwap(1, 0)
}

// unhold makes the caller the consumer of a held cell.
func (c *cell) unhold() bool { return c.held.Load() == 1 && c.held.CompareAndSwap(1, 0) }

// close moves the cell to stateGone, refuses its remaining messages and closes both lanes (A2).
func (c *cell) close(reason Counter, err error) {
	c.state = stateGone
	if x := c.ext.Load(); x != nil {
		for i := range x.again {
			c.discard(&x.again[i], reason, err)
		}
		x.again = nil
		if l := x.waitQueue.Load(); l != nil {
			l.releaseSenders(&c.mailbox)
		}
	}
	for {
		c.refuseAll(reason, err)
		if c.tryClose() {
			break
		}
	}
	c.closeLane()
}

// closeLane closes the system lane of a gone cell. Entries that are still queued run first, so an
// entry must check the cell's state. closeLane then completes the pending stop requests.
func (c *cell) closeLane() {
	for {
		c.runSystem()
		if c.sys.CompareAndSwap(nil, &laneClosed) {
			break
		}
	}
	x := c.ext.Load()
	if x == nil || x.stopping == nil {
		return
	}
	for _, done := range x.stopping.done {
		done()
	}
	x.stopping.done = nil
}

// hookContext returns the context of OnActivate and OnDeactivate. While the node stops, it lasts as
// long as Stop allows, because this is the actor's last chance to save. The caller must end it.
func (c *cell) hookContext() *turnContext {
	n := c.kind.node
	limit := n.cfg.HookTimeout
	if until := n.hooksUntil.Load(); until != 0 {
		limit = max(limit, time.Duration(until-n.now()))
	}
	ctx := &turnContext{cell: c}
	ctx.deadline.Store(n.now() + int64(limit))
	return ctx
}

type pointer = unsafe.Pointer

// cellExt holds the fields that most actors never need, so that an idle cell stays small. It is
// allocated on first use and is never replaced.
type cellExt struct {
	// foreign names the other node of a Local actor or pool member. Such a cell is only an address:
	// its mailbox is not used. Constant.
	foreign string
	// turns is allocated on first use, for Reentrant kinds. Any goroutine may access it.
	turns atomic.Pointer[reentry]

	mailboxExt   // mailbox.go
	lifeExt      // virtual.go, actor_supervisor.go
	locationExt  // cluster_directory.go: in a cluster
	relationsExt // actor_watch.go, topic.go
	useExt       // virtual_lru.go
}
