// SPDX-License-Identifier: MIT

// How the waiting calls and the off-turn work of actors end when their node stops. The rule is the same with and
// without a cluster:
//
//  1. Calls and work go on until the grace period ends, or until a node with nothing to hand over is idle.
//  2. The context of Go is canceled. An actor that has to leave is closing: it begins no further call or work, and
//     its futures fail after shortCallTime. A blocking call fails once it has waited for half a grace period.
//  3. The actor runs its continuations, and is then saved or moved. runLastTurns bounds a series of retries.

package troupe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/core/pending"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// The grace period is a share of the time for Stop, and at most maxGrace.
	maxGrace   = 5 * time.Second
	graceShare = 3
	// shortCallTime is how long a closing actor waits for its futures, and an idle node for futures and work.
	shortCallTime = 250 * time.Millisecond
	// canceledWorkTime is how long an idle node waits for canceled work of Go. Some work ends only in OnDeactivate.
	canceledWorkTime = time.Second
	// runLastTurns begins no further pass after either limit.
	lastPasses    = 8
	lastTurnsTime = time.Second
)

var errCallerStops = fmt.Errorf("%w: the caller's node is stopping", ErrCanceled)

// beginGrace begins the grace period of a Stop with that context. The caller must call end.
func (n *Node) beginGrace(ctx context.Context) (end func()) {
	grace := maxGrace
	if deadline, ok := ctx.Deadline(); ok {
		grace = max(min(grace, time.Until(deadline)/graceShare), time.Millisecond)
	}
	stopping, cancel := context.WithCancel(n.base)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		var waiting map[*pending.Call]uint32
		for halves := 1; sleep.For(stopping, grace/2); halves++ {
			if halves == 2 {
				n.offTurn.cancel()
			}
			waiting = n.endBlockingCalls(waiting, grace/2)
		}
	}()
	return func() {
		cancel()
		<-ended
	}
}

// isGraceOver reports whether a stopping node no longer waits for the calls and the work of its actors.
func (n *Node) isGraceOver() bool { return n.offTurn.ctx.Err() != nil }

// endBlockingCalls ends the calls that have blocked an actor since the previous call, unless their deadline is
// within soon. Its argument and its result are the attempts of the calls that were waiting.
func (n *Node) endBlockingCalls(before map[*pending.Call]uint32, soon time.Duration) map[*pending.Call]uint32 {
	waiting, limit := make(map[*pending.Call]uint32), n.now()+int64(soon)
	n.calls.End(func(c *pending.Call, _ pending.Phase) error {
		if !callOf(c).blocksActor.Load() {
			return nil
		}
		attempt := c.Attempt()
		if before[c] == attempt && c.Deadline() > limit {
			return errCallerStops
		}
		waiting[c] = attempt
		return nil
	})
	return waiting
}

// awaitShortCalls returns when no future and no work of Go is in flight, after shortCallTime, or when ctx ends.
func (n *Node) awaitShortCalls(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, shortCallTime)
	defer cancel()
	n.offTurn.work.Wait(ctx)
	for {
		found := false
		n.calls.End(func(c *pending.Call, _ pending.Phase) error {
			found = found || callOf(c).isAsync.Load()
			return nil
		})
		if !found || !sleep.For(ctx, sweepPeriod) {
			return
		}
	}
}

// closeActors ends the grace period for all actors that are still on the node. It waits for the work of Go for at most
// timeout, and reports whether an actor may have a continuation to run.
func (n *Node) closeActors(ctx context.Context, timeout time.Duration) bool {
	found := n.pushToActorsThatWait(func(c *cell) {
		c.extra().closing = true
		c.beginRounds().endsCalls = true
	})
	n.offTurn.cancel()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	n.offTurn.work.Wait(ctx)
	return found
}

// pushToActorsThatWait runs f in the lane of each actor that may have a deferred reply, a future or work of Go. It
// reports whether there was one.
func (n *Node) pushToActorsThatWait(f func(c *cell)) (found bool) {
	for _, k := range n.kinds {
		k.registry.each(func(c *cell) {
			if x := c.ext.Load(); x != nil && x.mayWait.Load() && c.pushSystem(f) {
				found = true
			}
		})
	}
	return found
}

// cancelFutures ends the actor's asynchronous calls, oldest first, which queues their continuations. A call whose
// reply has just arrived ends as usual, through the lane.
func (c *cell) cancelFutures() {
	for _, f := range c.listFutures() {
		f.cancel(c)
	}
}

// listFutures returns the futures that have not ended, oldest first.
func (c *cell) listFutures() (all []*future) {
	for f := c.extra().futures; f != nil; f = f.older {
		all = append(all, f)
	}
	slices.Reverse(all)
	return all
}

// runLastTurns runs the continuations and the functions of Do that an actor has to finish before its instance ends. Timers
// do not run. A further pass runs the turns that the previous one has created. It returns early if the actor has to wait
// for a new call. It reports false if it had nothing to do.
func (c *cell) runLastTurns(passes int) (ran bool) {
	x, n := c.extra(), c.kind.node
	hasCallsToEnd := x.closing && x.futures != nil
	if c.sys.Load() == nil && x.delayed == nil && !hasCallsToEnd {
		return false
	}
	wasLagging, l, began := x.delayed != nil, c.beginRounds(), n.now()
	for pass := 1; ; pass++ {
		if x.closing {
			c.cancelFutures()
		}
		c.runSystem()
		turns := len(l.ordered)
		for left := turns; left > 0 && len(l.ordered) > 0; left-- {
			c.runDelayedTurn(l, &l.ordered)
		}
		if turns == 0 {
			break
		}
		c.turnEnd()
		c.runSystem()
		if x.pending > 0 && !x.closing {
			break
		}
		if pass == passes || n.now()-began > int64(lastTurnsTime) {
			if len(l.ordered) > 0 {
				c.warnOfEndlessTurns()
			}
			break
		}
	}
	if !wasLagging && x.delayed == l && !x.hasDelayedWork() {
		x.delayed = nil
	}
	return true
}

// dropUnsentFutures is called when an instance ends. The calls that it has begun after its last turns are dead letters.
func (c *cell) dropUnsentFutures() {
	for _, f := range c.listFutures() {
		if f.call != nil {
			continue
		}
		c.unlinkFuture(f)
		h := f.handle.opened()
		h.kind.count(CountDropStopped, 1)
		c.kind.node.deadLetter(DeadLetter{To: h.ref, Method: f.method.Info().Name, From: c.ref(), Reason: ErrStopped})
		c.warnOfEndlessTurns()
	}
}

func (c *cell) warnOfEndlessTurns() {
	n := c.kind.node
	n.repeats.Warn(n.log, "troupe: actor leaves without its last continuation", "actor", c.ref(),
		"remedy", "limit how often the function of Then repeats a call, or a function of Do calls Do")
}
