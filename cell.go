// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"sync/atomic"
	"time"
	"unsafe"
)

// cell is the place of one actor on a node: its mailbox, and the actor itself
// while it is active.
//
// The mailbox is also the lock of the cell. Whoever made it non-empty or won
// tryAcquire is its consumer: the only one who reads and writes the fields
// marked "turn", until tryIdle or tryClose gives the cell away. The pop that
// returns a message and the tryAcquire that follows a tryIdle synchronize
// after everything the previous consumer did.
//
//	            activate             deactivate
//	fresh ───────────────> active ───────────────> fresh (passivated, or
//	  ^ │                    │ │                     gone when empty)
//	  │ └──OnActivate failed─┼─┴─stop──> gone
//	  └──────waitsBackoff <──┘ panic
//
// Invariants: A1 one consumer at a time; A2 a gone cell's mailbox is closed,
// or will be by its consumer, and everything in it is answered; A3 a cell that
// is in the registry is not gone.
type cell struct {
	mailbox // first: see mailbox.cell

	actor     ActorHolder // turn; nil unless active
	turn      *runner     // turn; the turn that runs, for calls from the handler
	state     cellState   // turn
	timed     bool        // turn; the instance has had timers
	contended uint8       // turn; above 0: several call at the same time, see worker.gather
	// observed: the instance has a cause.Observer. Turn.
	observed bool
	where    atomic.Uint32 // in a cluster: a hint for senders, see directory.go
	held     atomic.Uint32 // 1: waiting without a consumer, see hold; or tapWaits
	since    uint32        // turn; in a cluster: node time of the activation in seconds, see begun
	init     initFunc      // Spawn's, nil: none; constant
	epoch    atomic.Uint64 // fencing epoch of the activation; written on the turn
}

type cellState uint8

const (
	stateFresh cellState = iota // no instance; the next message makes one
	stateActive
	stateRemote // in a cluster: another node owns the id
	stateGone

	// In these a cell waits, and its messages with it. All but the first are for
	// cells in a cluster.

	waitsBackoff  // after a panic: for the restart
	waitsLease    // for the lease's gate, or a store that takes no writes; often with an instance
	waitsOwner    // for the id's owner to be found, made by a claim, or reached
	waitsFlush    // for what went to the last owner to arrive, then as waitsOwner (D3)
	waitsClaimEnd // for the claim to leave; the instance is gone
)

// waits reports whether the cell waits; its state says for what.
func (c *cell) waits() bool { return c.state >= waitsBackoff }

// begun returns when the actor was activated, for consoles. A node by itself numbers its
// activations by the clock, which may have been ahead then; to read it again for this would be
// a twentieth of a spawn.
func (c *cell) begun() time.Time {
	n := c.kind.node
	if c.kind.clustered {
		return n.begin.Add(time.Duration(c.since) * time.Second)
	}
	at, now := time.UnixMicro(int64(c.epoch.Load())), time.Now()
	if at.After(now) {
		return now
	}
	return at
}

// schedule hands the cell to a worker. The caller is its consumer and is not
// any more.
func (c *cell) schedule() { c.kind.node.sched.give(c, nil) }

// hold leaves a waiting cell without a consumer until unhold. It reports false
// when the system lane has something for it.
func (c *cell) hold() bool {
	c.held.Store(1)
	if c.sys.Load() == nil {
		return true
	}
	return !c.held.CompareAndSwap(1, 0)
}

// unhold makes the caller the consumer of a held cell.
func (c *cell) unhold() bool { return c.held.Load() == 1 && c.held.CompareAndSwap(1, 0) }

// close ends a gone cell: it answers what is left and closes both lanes.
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

// closeLane closes the system lane of a gone cell. Entries that came too late
// still run: each looks at the state first, and stop requests are answered.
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

// hookContext bounds OnActivate and OnDeactivate. When the node stops, an actor has no
// other chance to save: then it has as much time as Stop.
func (c *cell) hookContext() (context.Context, context.CancelFunc) {
	n := c.kind.node
	limit := n.cfg.HookTimeout
	if until := n.hooksUntil.Load(); until != 0 {
		limit = max(limit, time.Duration(until-n.now()))
	}
	return context.WithTimeout((*cellContext)(c), limit)
}

type pointer = unsafe.Pointer

// cellExt is the part of a cell that most actors never need, so that an idle
// actor stays small. It is made on first use and stays until the cell is gone.
type cellExt struct {
	// name is the string key. Constant.
	name string
	// foreign is the node of an actor that lives on that node only; the cell
	// is then no more than its address. Constant.
	foreign string
	// turns is made on first use, in reentrant kinds. Any goroutine.
	turns atomic.Pointer[reentry]

	mailboxExt   // mailbox.go
	lifeExt      // virtual.go, supervisor.go
	locationExt  // directory.go: in a cluster
	relationsExt // watch.go, topic.go
	useExt       // virtual.go: for the kind's lru
}
