// SPDX-License-Identifier: MIT

// Turns: how the consumer of a cell runs handlers.
//
// run is the general loop. It runs the system lane (mailbox_lane.go), activates the actor if necessary, handles
// messages and gives up the cell when the mailbox is empty. runOne, serveSome and serveOwned are
// fast paths for an active actor whose messages need no preparation. Two kinds of turn begin elsewhere:
//
//   - An idle actor's turn on the goroutine of a caller, a connection or a batch of timers. It is between
//     tryBorrow and endBorrowed.
//   - A call back to a Reentrant actor that waits, from this node or another. That is runCallBack.
//
// A handler may panic or call runtime.Goexit. Every path records that in runner.exited, so that the
// caller gets an error and the supervisor decides about the actor.

package troupe

import (
	"context"
	"runtime"
	"sync"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/turnstile"
)

// stamp returns the meta that the one-way messages of the current activation share.
func (c *cell) stamp() *meta {
	x, epoch := c.extra(), c.epoch.Load()
	m := x.stamped.Load()
	if m == nil || m.fromEpoch != epoch {
		m = &meta{from: c.ref(), fromEpoch: epoch}
		if cl := c.kind.node.cluster; cl != nil {
			cl.fences.noteLocalSender(m.from, epoch)
		}
		x.stamped.Store(m)
	}
	return m
}

// failFirst makes the failure of a handler the next entry of the system lane. An earlier entry would
// run on the failed instance. The caller must be the consumer.
func (c *cell) failFirst(cause *panicError) {
	failure := &sysMsg{run: func(c *cell) { c.fail(cause) }}
	wasEmpty := c.sys.CompareAndSwap(nil, failure)
	oldest := c.sys.Load()
	if wasEmpty || oldest == &laneClosed {
		return
	}
	for oldest.next != nil { // producers do not access the entries that are in the lane
		oldest = oldest.next
	}
	oldest.next = failure
}

// callBack runs a call to a Reentrant actor that waits in the call chain, on the goroutine of the
// innermost callee. The actor's outer handler is suspended meanwhile. callBack reports false if no
// handler waits any more, because its call has timed out.
func (h *sending) callBack(c *cell, e envelope, from callFrom, chain *chainLink) (result, error, bool) {
	m := e.m
	from.cell.beforeBlocking()
	if release := from.cell.releaseTurn(from.chain); release != nil {
		defer release()
	}
	form := min(h.replyFormFor(from.cell), replyCopied) // a caller that needs an encoding makes it from the copy
	reply, ran, err := c.runCallBack(e, &meta{chain: chain, deadline: from.deadline, trace: from.trace, reply: form})
	switch {
	case !ran && err != nil:
		return result{}, h.failed(e, err), true
	case err != nil:
		m.putReply(reply)
		return result{}, h.callFailed(m, err), true
	}
	return result{at: reply}, nil, ran
}

// runCallBack runs the handler of e while the actor's outer handler waits in the chain of m. If it has not run, the caller
// still owns e. err is then the reason, or nil if no handler waits any more.
func (c *cell) runCallBack(e envelope, m *meta) (reply pointer, ran bool, err error) {
	v := c.beginInner(m.chain)
	if v == nil {
		return nil, false, nil
	}
	defer c.endTurn(v)
	if err := c.awaitLease(m.deadline); err != nil {
		return nil, false, err
	}
	defer interrupt(c)()
	outer := c.turn
	defer func() { c.turn = outer }()
	t := &runner{env: e, isCallBack: true, meta: m}
	c.turn = t
	tc := t.newTurnContext(c, m)
	defer tc.end()
	reply, err = c.invoke(tc, t, nil)
	if p := t.exited; p != nil { // the actor fails once the outer handler has ended
		c.pushSystem(func(c *cell) { c.fail(p) })
	}
	return reply, true, err
}

// tryBorrow makes the caller the consumer of an active actor that has no other work, and reports whether it did. The
// caller then sets c.turn, runs turns and calls endBorrowed.
func (c *cell) tryBorrow() bool {
	if !c.tryAcquire() {
		return false
	}
	if c.state != stateActive || c.sys.Load() != nil {
		c.schedule()
		return false
	}
	return true
}

// endBorrowed ends the turns after tryBorrow.
func (c *cell) endBorrowed() {
	if p := c.turn.exited; p != nil {
		c.failFirst(p)
	} else {
		c.turnEnd()
	}
	c.leaveTurn()
}

// maxInlineDepth bounds the turns that run on one goroutine's stack.
const maxInlineDepth = 16

// callInline runs the turn of an idle target on the caller's goroutine. It reports false if that is
// not possible; the caller then still owns the message. It sets w.inline, or w.call if the reply is deferred.
func (h *sending) callInline(c *cell, e *envelope, from callFrom, chain *chainLink, w *waiting) (ran bool, err error) {
	depth := 0
	if from.cell != nil {
		if t := from.cell.turn; t != nil {
			depth = t.depth + 1
		}
	}
	if depth > maxInlineDepth || c.kind.retries > 0 || from.cell.outlived() || !c.tryBorrow() {
		return false, nil
	}
	if c.kind.clustered && !c.extra().session.Live() {
		c.schedule() // the worker that gets the message waits for the lease
		return false, nil
	}
	n := h.node
	t := n.turns.Get().(*runner)
	m := e.m
	t.env, t.depth, t.callersWorker = *e, depth, from.cell.busyWorker()
	t.env.meta = nil
	t.inline = meta{chain: chain, deadline: from.deadline, trace: from.trace, reply: h.replyFormFor(from.cell)}
	t.meta = &t.inline
	c.turn = t
	tc := t.newTurnContext(c, t.meta)
	returned := false
	defer func() {
		if !returned { // runtime.Goexit in the handler; t is not used again
			if t.deferred != nil {
				t.endInlineDeferral(t.exited)
			}
			c.turn = nil
			c.failFirst(t.exited)
			c.schedule()
		}
	}()
	sampled := n.sampler.begin(c)
	begun := c.beginTurn()
	reply, err := c.invoke(tc, t, &t.scratch)
	c.endTurn(begun)
	returned = true
	if t.deferred != nil {
		w.call = t.endInlineDeferral(err)
	}
	tc.end()
	c.kind.endRun(1, &sampled)
	c.endBorrowed()
	if err == nil && reply == nil && w.call == nil {
		w.inline = result{at: pointer(&t.scratch), turn: t}
		return true, nil
	}
	w.encoded = t.encoded
	n.putRunner(t)
	switch {
	case err != nil:
		m.putReply(reply)
		return true, h.callFailed(m, err)
	case w.call != nil:
		m.putReply(reply)
	default:
		w.inline = result{at: reply}
	}
	return true, nil
}

// putRunner returns t to Node.turns. It clears all references except the slab.
func (n *Node) putRunner(t *runner) {
	slab := t.slab
	*t = runner{slab: slab}
	n.turns.Put(t)
}

// leaveTurn ends a turn that ran outside of run. It gives up the cell, or passes it to a worker if
// there is more work.
func (c *cell) leaveTurn() {
	c.turn = nil
	if c.state == stateActive {
		if x := c.ext.Load(); x != nil {
			x.housekeeping = false
		}
		c.touch()
	}
	if c.sys.Load() != nil || !c.tryIdle() || c.sys.Load() != nil && c.tryAcquire() {
		c.schedule()
	}
}

// runner is the state of a goroutine that runs turns. It is reused from cell to cell.
type runner struct {
	job            // env is the message to handle, and cell is the running cell of a worker
	worker pointer // see workerOf; nil unless a worker runs the turn and can run another cell next
	// callersWorker is the busyWorker of the actor on whose goroutine an inline turn or a Spawn runs.
	callersWorker pointer

	inline meta
	meta   *meta // of the current message; nil for a plain send
	// at is the message whose handler is running. ctx is its context, if it has its own.
	at  *envelope
	ctx *turnContext
	// span is that of the running turn, nil if the turn is not traced.
	span *span
	// kept is a copy of the message for a kind with Retries.
	kept envelope
	// exited is set when the handler did not return.
	exited *panicError
	// failure is why the last activation failed.
	failure error
	// scratch holds small results: those for a caller on this goroutine, and those that are
	// discarded.
	scratch scratch
	encoded []byte // for a caller on this goroutine; see isolateReply
	slab    []turnContext
	depth   int // nesting depth of inline turns
	// counted reports that the hotfix turnstile has counted the running turn.
	counted bool
	// firstLink is a *chainLink, or nil; see extendChain. Several goroutines of a handler may access it.
	firstLink pointer
	// deferred is set once the running handler has called DeferReply.
	deferred *deferredReply
	// scope is set by code that may roll back the changes of the running turn.
	scope *instance.Scope
	// isCallBack reports that the turn interrupts a waiting handler of a Reentrant actor.
	isCallBack bool
	// isLastEntry reports that runSystem has taken no entry after the running one.
	isLastEntry bool
	// doing is for history; see history.go.
	doing doing
}

// run processes the cell until it is idle, gone or waiting. The caller must be the consumer, and no
// longer is when run returns. If t.env has a message, that is handled first.
func (c *cell) run(t *runner) {
	sampled := c.kind.node.sampler.begin(c)
	turns, left := 0, c.kind.budget
	spins := 0
	var clock batchClock
	c.turn = t
	if c.where.Load() == whereRemote {
		c.ext.Load().closeDirectRoute()
	}
	handed := t.env.m != nil
	for {
		if c.sys.Load() != nil {
			if handed { // system entries have turns of their own
				c.extra().again = append(c.extra().again, t.env)
				t.env, handed = envelope{}, false
				c.pushSystemOwned((*cell).queueHanded)
			}
			t.handOn()
			c.runSystem()
		}
		if handed {
			handed = false
			if c.state == stateGone || c.waits() {
				c.redeliver(t.env)
			} else if c.prepare(t) {
				c.handle(t)
				turns++
				if c.ext.Load() == nil && c.goIdle(t, turns, &sampled) {
					return // the common case: there is no further message
				}
			}
			continue
		}
		x := c.ext.Load()
		switch {
		case x != nil && x.delayed != nil:
			if c.runRound(t) && c.holdAfterRun(t, turns, &sampled) {
				return
			}
			continue
		case c.state == stateGone:
			c.turn = nil // a runner's slab refers to earlier cells, so the cells would keep each other alive
			c.endRun(turns, &sampled)
			return
		case c.state == stateRemote && c.extra().pausing():
			if x.stopping != nil && !x.stopping.passive {
				c.sendUnpaused()
				continue
			}
			fallthrough
		case c.waits():
			stopRequested := x.stopping != nil && !x.stopping.passive
			mustStay := c.state == waitsClaimEnd && !c.kind.node.stopping.Load() // see endClaimWait
			if stopRequested && !mustStay {
				c.terminate(x.stopping.cause, true)
				continue
			}
			if c.holdAfterRun(t, turns, &sampled) {
				return
			}
			continue
		}
		most, isTimed := left, x != nil && len(x.attachments) > 0
		if isTimed {
			most = min(left, clock.most())
		}
		n, r := c.runMail(t, most)
		turns, left = turns+n, left-n
		switch r {
		case mpsc.Popped:
			spins = 0
			if left <= 0 {
				left = c.kind.budget
				c.turnEnd()
				runtime.Gosched()
			} else if isTimed && c.hasNextMessage(x) && clock.isOver(c.kind.node.now()) {
				c.turnEnd()
			}
		case mpsc.Pending:
			if spins++; spins > pendingSpins {
				runtime.Gosched()
			}
		case mpsc.Empty:
			spins = 0
			if c.goIdle(t, turns, &sampled) {
				return
			}
		}
	}
}

// holdAfterRun is hold, and ends the run if that succeeds.
func (c *cell) holdAfterRun(t *runner, turns int, sampled *runSample) bool {
	c.turn = nil
	if !c.hold() {
		c.turn = t
		return false
	}
	c.endRun(turns, sampled)
	return true
}

// hasNextMessage is a cheap check that the run goes on.
func (c *cell) hasNextMessage(x *cellExt) bool {
	return x.ring != nil || c.kind.stepsLast || asQueue(&c.queue).Ready()
}

// plain reports whether the cell's messages need no preparation before their handler runs.
func (c *cell) plain() bool { return c.kind.plain && c.state == stateActive }

// runMail handles up to most messages from the mailbox. It returns their number and the result of
// the last pop.
func (c *cell) runMail(t *runner, most int) (n int, r mpsc.PopResult) {
	switch {
	case c.plain() && !c.onlyVisited():
		n, r = c.serveSome(t, most)
		if t.exited != nil {
			c.panicked(t)
		}
		return n, r
	case c.ownedAndPlain() && !c.onlyVisited():
		n, r = c.serveOwned(t, most)
		if t.exited != nil {
			c.panicked(t)
		}
		if t.env.m == nil {
			return n, r
		}
	default:
		if c.isMoveDue() && c.finishMove() {
			return 0, mpsc.Popped
		}
		if r = c.pop(&t.env); r != mpsc.Popped {
			return 0, r
		}
		c.countForMove()
		t.handOn()
	}
	if !c.prepare(t) {
		return n, r
	}
	c.handle(t)
	return n + 1, r
}

// prepare makes the cell ready for the message in t.env. It reports false if the handler must not
// run; the message has then been consumed in another way.
func (c *cell) prepare(t *runner) bool {
	if c.kind.clustered {
		return c.ready(t)
	}
	return c.state != stateFresh || c.activate(t)
}

// pendingSpins is how often a consumer polls a slot that a producer has claimed but not yet
// written. That normally takes a few nanoseconds. Afterwards the consumer yields, because the
// producer may have been preempted.
const pendingSpins = 64

// goIdle ends a run whose mailbox is empty. It reports false when there is more
// to do and the caller is still the consumer.
func (c *cell) goIdle(t *runner, turns int, sampled *runSample) bool {
	c.turnEnd()
	if x := c.ext.Load(); x != nil && x.hasWaiters() {
		x.admitWaiters(&c.mailbox)
		return false
	}
	if c.ext.Load() != nil && c.finishRequests(turns > 0) {
		return false // run acts on the new state
	}
	k := c.kind
	if c.state == stateActive {
		c.touchAfterRun(turns)
	}
	if turns > 1 {
		c.contended = contendedRuns
	}
	// From tryIdle on another consumer may run the cell.
	c.turn = nil
	if !c.tryIdle() {
		c.turn = t
		return false
	}
	if x := c.ext.Load(); (c.sys.Load() != nil || x != nil && x.hasWaiters()) && c.tryAcquire() { // K2
		c.turn = t
		return false
	}
	k.endRun(turns, sampled)
	return true
}

// finishRequests executes the requests that wait for an empty mailbox. worked reports whether this run has handled a
// message. The result reports whether the cell has a new state or more to do. The cell must have a cellExt.
func (c *cell) finishRequests(worked bool) bool {
	x := c.ext.Load()
	if c.finishStop(worked) {
		return true
	}
	if isMoving := x.moving != nil; isMoving && c.finishMove() {
		return true
	}
	return c.isLagging()
}

func (c *cell) endRun(turns int, sampled *runSample) { c.kind.endRun(turns, sampled) }

func (k *kind) endRun(turns int, sampled *runSample) {
	k.count(CountTurns, int64(turns))
	if sampled.on {
		sampled.end(k, turns)
	}
}

// turnEnd runs the attachments, such as documents to be saved.
func (c *cell) turnEnd() {
	x := c.ext.Load()
	if x != nil && c.state == stateActive && len(x.attachments) > 0 {
		c.endAttachments(x)
	}
}

// endAttachments calls TurnEnd of each attachment. A panic there counts like one in a handler.
func (c *cell) endAttachments(x *cellExt) {
	defer func() {
		if v := recover(); v != nil {
			p := newPanicError(c, "TurnEnd", v)
			c.pushSystemOwned(func(c *cell) { c.fail(p) })
		}
	}()
	for _, a := range x.attachments {
		a.TurnEnd()
	}
}

// runOne is the fast path of run for a plain cell that was passed to the worker with a message,
// usually its only one. It reports whether the cell is now idle. Otherwise the caller must call
// run, which also handles the message if runOne has not.
func (c *cell) runOne(t *runner) (idle bool) {
	if t.env.m == nil || !c.plain() || c.sys.Load() != nil || c.ext.Load() != nil {
		return false
	}
	sampled := c.kind.node.sampler.begin(c)
	c.turn = t
	c.serveGuarded(t)
	c.use.Mark()
	c.endRun(1, &sampled)
	if t.exited != nil {
		c.panicked(t)
		return false
	}
	t.env.m = nil
	if c.ext.Load() != nil {
		return false // the handler has created a cellExt, whose requests only run handles
	}
	c.turn = nil // see goIdle
	if !asQueue(&c.queue).TryIdle() || c.sys.Load() != nil && asQueue(&c.queue).TryAcquire() {
		c.contended = contendedRuns
		return false
	}
	return true
}

// serveSome handles up to most messages of a plain kind, in place in the queue. It returns their
// number, and Popped if it stopped for a reason other than an empty queue or a pending slot. If a
// handler has panicked, the caller must call panicked.
func (c *cell) serveSome(t *runner, most int) (n int, r mpsc.PopResult) {
	defer c.guard(t)
	for n < most && c.sys.Load() == nil && c.state == stateActive {
		if !asQueue(&c.queue).Ready() {
			if r = asQueue(&c.queue).Find(); r != mpsc.Popped {
				return n, r
			}
		}
		e := asQueue(&c.queue).Take()
		if x := c.ext.Load(); x != nil {
			x.took(&c.mailbox, e)
		}
		t.handOn()
		n++
		c.serve(t, e) // serve clears e except for m, which lives as long as the kind
	}
	return n, mpsc.Popped
}

// ownedAndPlain reports whether the actor is active in a cluster, is not moving, and needs only the
// checks of allowed before each message.
func (c *cell) ownedAndPlain() bool {
	return c.kind.inRow && c.state == stateActive && c.ext.Load().moving == nil
}

// serveOwned is serveSome for a cell that is ownedAndPlain. It leaves a message that is not allowed
// in t.env, for ready.
func (c *cell) serveOwned(t *runner, most int) (n int, r mpsc.PopResult) {
	defer c.guard(t)
	x := c.ext.Load()
	var row metastore.Row
	for n < most && c.sys.Load() == nil && c.ownedAndPlain() {
		if !asQueue(&c.queue).Ready() {
			if r = asQueue(&c.queue).Find(); r != mpsc.Popped {
				return n, r
			}
		}
		e := asQueue(&c.queue).Take()
		x.took(&c.mailbox, e)
		t.handOn()
		if !c.allowed(x, e.meta, &row) {
			t.env, *e = *e, envelope{}
			break
		}
		n++
		c.serve(t, e)
	}
	return n, mpsc.Popped
}

// handle runs the message in t.env.
func (c *cell) handle(t *runner) {
	if c.onlyVisited() && !isVisit(t.env.m) && t.env.m != flushMethod {
		c.extra().stopping = nil // J6
	}
	if c.kind.reentrant {
		defer c.endTurn(c.beginTurn())
	}
	if c.kind.retries > 0 {
		t.kept = t.env.m.clone(t.env)
	}
	c.serveGuarded(t)
	if t.exited != nil {
		c.panicked(t)
	} else if t.kept.m != nil {
		t.kept.m.drop(t.kept)
		t.kept = envelope{}
	}
	t.env.m = nil
	endProvisional(c)
}

func (c *cell) serveGuarded(t *runner) {
	defer c.guard(t)
	c.serve(t, &t.env)
}

// serve calls the handler of e, and replies if a caller waits. The caller of serve must defer
// guard.
func (c *cell) serve(t *runner, e *envelope) {
	m := e.meta
	if turnstile.Shut() && !t.counted {
		t.count(m, func() { c.serve(t, e) })
		return
	}
	if m == nil {
		c.isolateLate(e)
		t.at = e
		c.beginChanges()
		reply, err := e.m.invoke((*cellContext)(c), c.actor, e, &t.scratch)
		if c.observed {
			err = c.keepHandled(e, err)
		}
		t.at, t.deferred = nil, nil
		if reply != nil {
			e.m.putReply(reply)
		}
		if err != nil {
			logOneWayFailure(c, e, m, err)
		}
		return
	}
	abandoned := m.call != nil && !m.call.IsWaiting()
	expired := m.remote != nil && m.deadline != 0 && c.kind.node.now() > m.deadline
	if abandoned || expired {
		c.discard(e, CountDropExpired, ErrTimeout)
		return
	}
	ctx, room := context.Context((*cellContext)(c)), &t.scratch
	if m.call != nil || m.remote != nil {
		t.ctx = t.newTurnContext(c, m)
		ctx = t.ctx
	}
	if m.trace != nil {
		ctx = c.traceTurn(ctx, t, e, m, t.ctx == nil)
	}
	if m.call != nil {
		room = &m.call.room
	} else if m.remote != nil {
		room = nil
	}
	c.isolateLate(e)
	t.meta, t.at = m, e
	c.beginChanges()
	reply, err := e.m.invoke(ctx, c.actor, e, room)
	if c.observed {
		err = c.keepHandled(e, err)
	}
	if reply != nil && err == nil && m.call != nil && t.deferred == nil {
		err = c.isolateForCall(m.call, e.m, reply)
	}
	t.meta, t.at, e.meta = nil, nil, nil
	t.endSpan(err)
	t.endContext()
	if t.deferred != nil && t.endDeferral(err) {
		e.m.putReply(reply)
		return
	}
	waits := m.call != nil || m.remote != nil
	if err != nil && !waits {
		logOneWayFailure(c, e, m, err)
	}
	if waits || reply != nil {
		answer(e.m, m, reply, err)
	}
}

// count runs a turn that begins while a hot fix is applied. A message that another turn waits
// for is not held. Package hotfix looks for this function's name in stacks.
//
//go:noinline
func (t *runner) count(m *meta, turn func()) {
	turnstile.Enter(m == nil || m.chain == nil)
	t.counted = true
	defer func() {
		t.counted = false
		turnstile.Leave()
	}()
	turn()
}

// guard must be deferred around serve. If the handler panicked or called runtime.Goexit, guard
// records that in t.exited. workerRunner.Exited continues after a Goexit.
func (c *cell) guard(t *runner) {
	e := t.at
	if e == nil {
		return
	}
	t.exited = newPanicError(c, e.m.Info().Name, recover())
	t.at = nil
	c.undoChanges()
	t.endSpan(t.exited)
	if t.deferred != nil {
		t.endDeferral(t.exited)
	}
	t.endContext()
	if e != &t.env {
		t.env, *e = *e, envelope{}
	}
}

func (t *runner) endContext() {
	if t.ctx != nil {
		t.ctx.end()
		t.ctx = nil
	}
}

// panicked retries or fails the message in t.env, whose handler did not return.
func (c *cell) panicked(t *runner) {
	p, e := t.exited, t.env
	t.exited, t.meta = nil, nil
	again, err := c.retry(t, p)
	t.env = envelope{}
	if again {
		return
	}
	// The supervisor acts first, so that the actor is ready for the caller's next message.
	c.fail(p)
	if e.meta != nil {
		answer(e.m, e.meta, nil, err)
	}
}

// answer passes the outcome of a message to its local or remote caller, if there is one. It reports false if a
// local caller has given up.
func answer(method erased, m *meta, reply pointer, err error) bool {
	switch {
	case m.call != nil:
		if err != nil {
			method.putReply(reply)
			reply = nil
		}
		if !m.call.complete(reply, err) {
			method.putReply(reply)
			return false
		}
	case m.remote != nil:
		m.remote.reply(method, reply, soundError(err))
	default:
		method.putReply(reply)
	}
	return true
}

// invoke calls the handler of t.env for a caller on this goroutine. If reply is nil and room is
// not, the results are in room.
func (c *cell) invoke(ctx context.Context, t *runner, room *scratch) (reply pointer, err error) {
	if turnstile.Shut() && !t.counted {
		t.count(t.meta, func() { reply, err = c.invoke(ctx, t, room) })
		return reply, err
	}
	defer func() {
		if t.at != nil {
			t.at = nil
			t.exited = newPanicError(c, t.env.m.Info().Name, recover())
			err = t.exited
			c.undoChanges()
		}
		t.endSpan(err)
	}()
	if t.meta.trace != nil {
		ctx = c.traceTurn(ctx, t, &t.env, t.meta, false)
	}
	c.isolateLate(&t.env)
	t.at = &t.env
	c.beginChanges()
	reply, err = t.env.m.invoke(ctx, c.actor, &t.env, room)
	if c.observed {
		err = c.keepHandled(&t.env, err)
	}
	if reply != nil && err == nil && t.deferred == nil {
		t.encoded, err = c.isolateReply(t.env.m, reply, t.meta.reply)
	}
	t.at = nil
	return reply, err
}

// reentry is the turn of a Reentrant actor, as a lock. A handler releases the turn while it waits
// for a call, so that its callees can call the actor back.
//
//   - E1: Of the actor's handlers that have started and not returned, at most one holds the turn.
//   - E2: A handler is without the turn only while one of its own calls is in flight. If several of
//     its goroutines call at once, the first call releases the turn, and the last call to return
//     takes it back.
type reentry struct {
	mu       sync.Mutex
	released *sync.Cond // signaled when holder becomes nil
	holder   *handlerCall
	own      *handlerCall   // the outer handler, which the consumer runs
	inner    []*handlerCall // handlers that were called back
	out      int            // how many of these handlers have released the turn
}

// handlerCall is a handler that has started. The mutex of its reentry guards it.
type handlerCall struct {
	chain *chainLink // the chain of the call back; nil for the outer handler
	turn  *runner    // cell.turn, saved while out is set
	waits int        // calls in flight
	out   bool       // the handler has released the turn for those calls
}

func (c *cell) reentry() *reentry {
	x := c.extra()
	if r := x.turns.Load(); r != nil {
		return r
	}
	r := &reentry{}
	r.released = sync.NewCond(&r.mu)
	x.turns.CompareAndSwap(nil, r)
	return x.turns.Load()
}

// beginTurn takes the turn of a Reentrant actor for its consumer. It returns nil, which endTurn
// ignores, for other kinds and if the consumer has begun a turn already.
func (c *cell) beginTurn() *handlerCall {
	if !c.kind.reentrant {
		return nil
	}
	r := c.reentry()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.own != nil {
		return nil
	}
	for r.holder != nil {
		r.released.Wait()
	}
	r.own = &handlerCall{}
	r.holder = r.own
	return r.own
}

// beginInner takes the turn for a handler that is called back with chain. It returns nil if no
// handler waits any more, because its call has timed out.
func (c *cell) beginInner(chain *chainLink) *handlerCall {
	r := c.reentry()
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.holder != nil {
		r.released.Wait()
	}
	if r.out == 0 {
		return nil
	}
	v := &handlerCall{chain: chain}
	r.inner = append(r.inner, v)
	r.holder = v
	return v
}

// endTurn releases the turn that beginTurn or beginInner has taken.
func (c *cell) endTurn(v *handlerCall) {
	if v == nil {
		return
	}
	r := c.reentry()
	r.mu.Lock()
	defer r.mu.Unlock()
	if v == r.own {
		r.own = nil
	}
	for i, inner := range r.inner {
		if inner == v {
			r.inner = append(r.inner[:i], r.inner[i+1:]...)
			break
		}
	}
	if v.out { // a goroutine of the handler still waits for a call
		v.out = false
		r.out--
	}
	if r.holder == v {
		r.giveLocked()
	}
}

func (r *reentry) giveLocked() {
	r.holder = nil
	r.released.Broadcast()
}

// allowsCallBack reports whether the actor is Reentrant, and has no uncommitted state that a call back would see.
func (c *cell) allowsCallBack() bool { return c.kind.reentrant && c.uncommitted() == byNothing }

// releaseTurn releases the turn of a Reentrant actor while a handler waits for a call. chain is the
// chain with which that handler was called. After the call, the handler must call the returned
// function, unless it is nil, to take the turn back.
func (c *cell) releaseTurn(chain *chainLink) func() {
	if c == nil || !c.allowsCallBack() {
		return nil
	}
	r := c.reentry()
	r.mu.Lock()
	defer r.mu.Unlock()
	v := r.own
	for _, inner := range r.inner {
		if inner.chain == chain {
			v = inner
		}
	}
	if v == nil {
		return nil // the turn is over
	}
	v.waits++
	if r.holder == v {
		v.turn, v.out = c.turn, true
		r.out++
		r.giveLocked()
	}
	return func() { c.resumeTurn(r, v) }
}

func (c *cell) resumeTurn(r *reentry, v *handlerCall) {
	r.mu.Lock()
	defer r.mu.Unlock()
	v.waits--
	for v.waits == 0 && v.out {
		if r.holder == nil {
			v.out, r.holder = false, v
			r.out--
			c.turn = v.turn
			return
		}
		r.released.Wait()
	}
}

// redeliver handles a message that was set aside, or that is retried after a restart.
func (c *cell) redeliver(e envelope) {
	t := c.turn
	t.env = e
	switch {
	case c.waits():
		c.setAside(t)
		return
	case c.state == stateGone:
		c.discard(&t.env, CountDropStopped, stopError(c.kind.node))
		return
	}
	if !c.prepare(t) {
		return
	}
	isMessage := t.env.m != flushMethod
	c.handle(t)
	if !isMessage {
		return
	}
	c.kind.count(CountTurns, 1)
	if x := c.ext.Load(); x != nil {
		x.hadMessage = true
	}
}

// queueHanded is the last entry of the lane when run has set aside the message that came with the cell. The
// earlier entries have now queued their continuations, which that message must follow (SL3).
func (c *cell) queueHanded() { c.pushSystemOwned((*cell).resumeHanded) }

// resumeHanded handles a message that was set aside for the system lane, unless a round will.
func (c *cell) resumeHanded() {
	if !c.waits() && !c.isLagging() {
		c.resume()
	}
}

// runReentrant runs a call from another node to an actor that waits in the call's chain. If the
// actor no longer waits, the call is queued like any other message.
func (c *cell) runReentrant(e envelope, m *meta) {
	reply, ran, err := c.runCallBack(e, m)
	if ran {
		answer(e.m, m, reply, err)
		return
	}
	if err != nil {
		e.m.drop(e)
	} else {
		err = c.deliver(e)
	}
	if err != nil {
		m.remote.reply(nil, nil, &refusal{err})
	}
}
