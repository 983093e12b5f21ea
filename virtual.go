// SPDX-License-Identifier: MIT

// Virtual actors, and the lifecycle of an instance of any kind: activation, stop and passivation.
//
// A message to a fresh cell activates it. Stop and passivation are requests in the system lane,
// which take effect when the mailbox is empty (finishStop). virtual_lru.go
// requests the passivation of actors that are idle or exceed the kind's bounds.
//
// A message can race with a passivation. The cell leaves the registry only if it can atomically
// close its empty mailbox (leave). If the message wins, the cell activates again. If the close
// wins, the sender looks up a new cell. An actor whose OnDeactivate or save fails is not
// passivated, so that its unsaved state is not lost.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// Virtual declares a virtual actor, called a grain in Orleans. It exists for every key, is
// activated by its first message and is passivated when idle (see IdleAfter). In the whole
// cluster, at most one activation of a key can write or send at a time.
func Virtual[T any, P ActorPtr[T]](name string, options ...Option) Kind {
	return newKind[T, P](name, classVirtual, options)
}

// isInstance reports whether a is embedded in the instance that is active.
func (c *cell) isInstance(a *Actor) bool {
	return c.state == stateActive && c.actor != nil && c.actor.actorBase() == a
}

// fenced ends an activation that a newer one has superseded, unless it has ended already.
func (c *cell) fenced() {
	if c.actor == nil {
		return
	}
	c.endActivation()
	c.terminateCell(CountDropStale, ErrFenced)
	c.notifyWatchers(ErrFenced)
}

// activationError is the error of a call whose target could not be activated.
type activationError struct{ cause error }

func (e *activationError) Error() string { return fmt.Sprintf("%v: %v", ErrActivation, e.cause) }

func (e *activationError) Unwrap() []error { return []error{ErrActivation, e.cause} }

// activate creates the instance and runs OnActivate. It reports false if the cell is not active
// afterwards. The message in t.env has then been refused, or handled without an instance.
func (c *cell) activate(t *runner) bool {
	k := c.kind
	if k.node.stopping.Load() && k.class != classLocal {
		c.refuseFresh(t, CountDropStopped, ErrStopped)
		return false
	}
	if c.handledWithoutInstance(t) {
		return false
	}
	c.create()
	// OnActivate runs on behalf of the activating message, so its calls inherit that call chain.
	t.meta = t.env.meta
	err := c.runActivate()
	t.meta = nil
	if errors.Is(err, wakeup.ErrErased) {
		refuseErased(c, t)
		return false
	}
	if err != nil {
		c.kind.count(CountActivationErrors, 1)
		k.node.repeats.Log(k.node.log, slog.LevelWarn, "activation of "+k.name, "troupe: activation failed", "actor", c.ref(), "err", err)
		announceFailure(c, instance.FailedActivation)
		c.dropInstance()
		t.failure = &activationError{err}
		c.refuseFresh(t, CountDropActivation, t.failure)
		c.notifyWatchers(t.failure)
		if k.clustered && !k.hosted.Load() { // frequent messages would keep the claim on this node
			k.node.cluster.releaseIfUnused(c.coreID())
		}
		return false
	}
	k.count(CountActivations, 1)
	c.track()
	if x := c.ext.Load(); x != nil && x.stopping != nil && x.stopping.visited {
		x.stopping = nil // it was meant for the previous instance
	}
	if isVisit(t.env.m) && c.extra().stopping == nil {
		c.extra().stopping = &stopRequest{passive: true, visited: true} // J6
	}
	return true
}

// create allocates the instance and binds it to the cell.
func (c *cell) create() {
	c.actor = c.kind.create()
	c.actor.actorBase().cell = c
	c.state = stateActive
	if c.kind.clustered {
		c.extra().since = uint32(c.kind.node.now() / int64(time.Second))
	} else {
		c.epoch.Store(c.kind.node.nextEpoch(hashKey(Ref{ID: c.key.ID, Name: c.name()})))
	}
}

func (c *cell) runActivate() (err error) {
	t := c.turn
	defer func() {
		if v := recover(); v != nil {
			err = newPanicError(c, "OnActivate", v)
		}
		t.endSpan(err)
	}()
	defer c.endTurn(c.beginTurn())
	defer attribute(c, attribute(c, doing{kind: cause.Activate}))
	if c.init != nil {
		c.kind.setUp(c.actor, c.init)
	}
	watchUnloaded(c)
	a, ok := c.actor.(Activator)
	if !ok {
		return nil
	}
	hook := c.hookContext()
	defer hook.end()
	ctx := context.Context(hook)
	visit := wakeupFor(c, &t.env)
	if visit != nil {
		ctx = wakeup.With(ctx, visit)
	}
	if m := t.meta; m != nil && m.trace != nil && !cause.IsAction(*m.trace) { // OnActivate is the game's own work
		ctx = t.enter(ctx, c.kind.node.beginSpan(&SpanInfo{Kind: SpanActivate, To: c.ref(), Parent: *m.trace}))
	}
	if visit != nil {
		err = activateForVisit(ctx, a, visit)
	} else {
		err = a.OnActivate(ctx)
	}
	if err != nil {
		return err
	}
	if x := c.ext.Load(); x != nil {
		for _, att := range x.attachments {
			if s, ok := att.(Starter); ok {
				s.Activated()
			}
		}
	}
	if err := c.keepChanges(); err != nil {
		return err
	}
	if visit.Provisional() {
		c.extra().wakeup = visit
	}
	return nil
}

// refuseFresh refuses the message in t.env, if any, and all queued messages, and ends the cell.
// Later messages get a new cell.
func (c *cell) refuseFresh(t *runner, reason Counter, err error) {
	if t.env.m != nil {
		c.discard(&t.env, reason, err)
		t.env = envelope{}
	}
	c.terminateCell(reason, err)
}

// stopRequest is a stop that waits for the mailbox to be empty.
type stopRequest struct {
	cause   error
	passive bool // a passivation: the cell stays if more messages arrive
	idle    bool // a passivation of an idle or evicted actor; it is canceled if a message is handled first
	visited bool // a passivation of an actor that a job has activated; any other message cancels it
	// ranLastTurns: the request has waited for the actor's continuations once.
	ranLastTurns bool
	done         []func()
}

// stop asks the actor to stop once it has handled what is in its mailbox. Any
// goroutine may call it.
func (c *cell) stop(cause error) { c.stopThen(cause, nil) }

// stopThen is stop, and calls done when the cell is gone. done may be nil.
func (c *cell) stopThen(cause error, done func()) {
	if !c.pushSystem(func(c *cell) { c.requestStop(cause, done) }) && done != nil {
		done()
	}
}

// requestStop is the system entry of stopThen.
func (c *cell) requestStop(cause error, done func()) {
	if c.state == stateGone { // an earlier system entry has ended the cell
		if done != nil {
			done()
		}
		return
	}
	x := c.extra()
	if x.stopping == nil || x.stopping.passive {
		old := x.stopping
		x.stopping = &stopRequest{cause: cause}
		if old != nil {
			x.stopping.done = old.done
		}
	}
	if done != nil {
		x.stopping.done = append(x.stopping.done, done)
	}
	if c.kind.node.aborted.Load() {
		c.terminate(cause, false)
	}
}

// stopItself is the system entry of Actor.Stop. An actor with nothing else to do stops at once, because a
// stopRequest would need a cellExt.
func (c *cell) stopItself() {
	isSimple := c.state == stateActive && c.ext.Load() == nil
	if isSimple && c.turn.isLastEntry && c.sys.Load() == nil && c.depth() == 0 {
		c.terminate(nil, true)
		return
	}
	c.requestStop(nil, nil)
}

// passivate requests a passivation, which happens when the mailbox is empty.
func (c *cell) passivate() {
	c.pushSystem(func(c *cell) {
		if x := c.extra(); x.stopping == nil || x.stopping.visited {
			x.stopping = &stopRequest{passive: true}
		}
	})
}

// passivateIfIdle is the system entry of the sweep. The actor may have been used since the sweep found it.
func (c *cell) passivateIfIdle() {
	if c.idleTime() >= c.kind.idleAfter {
		c.requestIdlePassivation()
	}
}

// requestIdlePassivation is passivate for an idle or evicted actor; see stopRequest.idle. An actor with a pending
// After timer or a deferred reply stays in memory. It is called on the turn.
func (c *cell) requestIdlePassivation() {
	x := c.extra()
	hasTimers := c.state == stateActive && c.actor.actorBase().pendingTimers.Load() != 0
	if x.stopping == nil && !hasTimers && !x.hasWaitingCallers() {
		x.stopping = &stopRequest{passive: true, idle: true}
	}
}

// finishStop executes a pending stop request. It is called when the mailbox is empty; worked
// reports whether this run has handled a message. It reports whether it changed the cell's state.
func (c *cell) finishStop(worked bool) bool {
	x := c.ext.Load()
	if x == nil || x.stopping == nil {
		return false
	}
	req := x.stopping
	hasContinuations := x.pending > 0 || x.delayed != nil && len(x.delayed.ordered) > 0
	isBusy := c.state == stateActive && hasContinuations
	yieldsToWork := req.idle || req.visited
	if yieldsToWork && isBusy || req.idle && worked {
		x.stopping = nil // the actor is no longer idle
		return false
	}
	if c.state == stateActive && !c.finishLastTurns(req) {
		return c.state != stateActive || x.stopping != req
	}
	if !req.passive {
		c.terminate(req.cause, true)
		return true
	}
	x.stopping = nil
	if c.state != stateActive {
		if c.state != stateFresh {
			return false
		}
		if c.kind.clustered && c.owned() {
			c.startRelease()
			return true
		}
		return c.leaveOrRetry()
	}
	if c.leaseOver() {
		c.loseOwnership()
		return true
	}
	if err := c.runDeactivate(true); err != nil {
		c.kind.node.repeats.Warn(c.kind.node.log, "troupe: deactivation failed, actor stays in memory", "actor", c.ref(), "err", err)
		if c.kind.bounds != nil {
			c.kind.bounds.Stay(x.bound, true)
		}
		return false
	}
	c.endInstance()
	c.kind.count(CountDeactivations, 1)
	if req.idle {
		c.kind.count(CountPassivations, 1)
	}
	c.untrack()
	c.stopChildren()
	c.actor, c.state = nil, stateFresh
	if c.kind.clustered && c.owned() {
		c.startRelease()
		return true
	}
	c.leaveOrRetry()
	return true
}

// finishLastTurns runs the last turns of an active actor, and reports whether req can be executed now. Otherwise the
// request stays, and the actor has a message to handle or a result to wait for.
func (c *cell) finishLastTurns(req *stopRequest) bool {
	x, n := c.extra(), c.kind.node
	if req.passive && x.pending > 0 {
		return false
	}
	if n.stopping.Load() {
		x.closing = true
	}
	passes, isFirst := 1, !req.ranLastTurns
	if isFirst || x.closing {
		passes = lastPasses
	}
	hadTurns := c.runLastTurns(passes)
	req.ranLastTurns = req.ranLastTurns || hadTurns
	switch {
	case c.state != stateActive || x.stopping != req:
		return false
	case isFirst && hadTurns && c.queued() > 0:
		return false
	case req.passive:
		return x.pending == 0
	}
	return !x.closing || !x.hasSentFutures()
}

// leaveOrRetry is leave. If a pending system entry, such as an inspection, prevents that, the cell
// tries again afterwards: a cell without an instance is not swept, and would stay in the registry.
// It is a method of cell because it is a transition of the cell's own state.
func (c *cell) leaveOrRetry() bool {
	left := c.leave()
	if !left && c.sys.Load() != nil {
		c.extra().stopping = &stopRequest{passive: true, idle: true}
	}
	return left
}

// leave removes a fresh cell from the registry, and reports whether it did. If a message has
// arrived, the cell stays and that message activates it again, so nothing is lost.
func (c *cell) leave() bool {
	if c.sys.Load() != nil {
		return false
	}
	if !c.kind.registry.RemoveIf(&c.key, c.tryClose) {
		return false
	}
	c.state = stateGone
	c.endMove()
	c.closeLane()
	c.notifyWatchers(nil)
	c.untrack() // after a restart, it is tracked without an instance
	return true
}

// terminate stops the actor now: messages that are still queued are refused.
func (c *cell) terminate(cause error, graceful bool) {
	if c.state == stateGone {
		return
	}
	if c.actor != nil {
		if c.state == waitsLease {
			c.state = stateActive // leaseOver decides now
		}
		switch {
		case !graceful || c.state != stateActive || c.kind.node.aborted.Load():
		case c.leaseOver():
			c.noteDropped()
		default:
			if err := c.runDeactivate(false); err != nil {
				c.notDeactivated(err)
			}
		}
		c.endActivation()
	}
	c.terminateCell(CountDropStopped, stopError(c.kind.node))
	c.notifyWatchers(cause)
}

// notDeactivated logs an actor that ends although its deactivation has failed. A stopping node may
// have many such actors, so it limits the log rate and reports their number from Stop.
func (c *cell) notDeactivated(err error) {
	n := c.kind.node
	if n.stopping.Load() {
		n.unsaved.add(c, err)
		if !n.callbacks.mayLog("deactivation", time.Duration(n.now())) {
			return
		}
	}
	n.log.Error("troupe: deactivation failed", "actor", c.ref(), "err", err)
}

func stopError(n *Node) error {
	if n.stopping.Load() {
		return ErrStopped
	}
	return ErrActorStopped
}

// terminateCell removes the cell from the registry, so that new messages get a new cell (A3), and
// refuses its remaining messages.
func (c *cell) terminateCell(reason Counter, err error) {
	if c.kind.clustered {
		c.leaveClaim()
	}
	c.kind.registry.RemoveIf(&c.key, nil)
	c.endMove()
	c.close(reason, err)
	c.untrack()
	c.leaveParent()
}

// runDeactivate runs OnDeactivate and then deactivates the attachments, and returns all errors.
// mayStay means that any error keeps the actor in memory. In that case the attachments are skipped
// after an error of OnDeactivate.
func (c *cell) runDeactivate(mayStay bool) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = errors.Join(err, newPanicError(c, "Deactivate", v))
		}
	}()
	d, hasHook := c.actor.(Deactivator)
	if x := c.ext.Load(); !hasHook && (x == nil || len(x.attachments) == 0) {
		checkAllDocuments(c)
		return nil
	}
	ctx := c.hookContext()
	defer ctx.end()
	defer attribute(c, attribute(c, doing{kind: cause.Deactivate}))
	if hasHook && !isIncomplete(c) {
		if err = c.runOnDeactivate(ctx, d); err != nil && mayStay {
			return err
		}
	}
	if x := c.ext.Load(); x != nil {
		for _, a := range x.attachments {
			err = errors.Join(err, a.Deactivate(ctx))
		}
	}
	checkAllDocuments(c)
	return err
}

// runOnDeactivate runs the hook as a turn, so that its panic does not prevent the last save.
func (c *cell) runOnDeactivate(ctx context.Context, d Deactivator) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = newPanicError(c, "OnDeactivate", v)
		}
	}()
	c.runChanges(func() { err = d.OnDeactivate(ctx) })
	return err
}

// isDeactivating reports whether runDeactivate is running. It is called on the turn. c may be nil.
func (c *cell) isDeactivating() bool {
	return c != nil && c.turn != nil && c.turn.doing.kind == cause.Deactivate
}

func defaultPoolSize() int { return runtime.GOMAXPROCS(0) }

// lifeExt holds the lifecycle state of a cell. Only the consumer accesses it, except for the atomic fields.
type lifeExt struct {
	// wakeup is nil unless the instance began as a provisional visit, or was erased.
	wakeup *wakeup.Visit

	attachments []Attachment
	futures     *future          // the newest of those that have not ended, or nil
	replies     []*deferredReply // of the instance; may include closed ones
	stopping    *stopRequest
	restarts    restartState
	timerGap    time.Duration // the longest gap of the instance's frequent timers; see noteTimerGap
	pending     int32         // off-turn work and asynchronous calls that have not ended
	// housekeeping: there was no message and no ordinary timer since a turn of Housekeep.
	housekeeping bool
	// metLock: a row of the actor may be locked; see transaction_locked.go.
	metLock bool
	// closing and, for Go, workWasCanceled are set only on a stopping node; see call_stop.go.
	closing, workWasCanceled bool
	// mayWait: an instance has deferred a reply, or has increased pending. Any goroutine may read it.
	mayWait atomic.Bool
	// refusesDo is set by dropFunctions. Any goroutine may read it.
	refusesDo atomic.Bool
	// uncommitted is an uncommittedBy. Any goroutine may read it.
	uncommitted atomic.Uint32
}
