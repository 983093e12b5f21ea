// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"runtime"
	"sync"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/mpsc"
	"github.com/troupe-go/troupe/internal/turnstile"
)

// stamp returns the meta of one-way messages from the present activation.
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

// start runs the cell, of which the caller is the consumer and is not any more.
// With first, that message goes before those in the mailbox. from is the actor
// that has sent it, or nil.
func (c *cell) start(first *envelope, from *cell) {
	if from.runNext(c, first) {
		return
	}
	if c.kind.node.sched.give(c, first) {
		// A sender to many idle actors: let some run, so that they use few
		// goroutines in turn.
		runtime.Gosched()
	}
}

// failLater is called by those who run a handler beside the one that waits, after a
// panic: the actor fails when that one has ended.
func (c *cell) failLater(t *runner) {
	if p := t.exited; p != nil {
		c.pushSystem(func(c *cell) { c.fail(p) })
	}
}

// callBack runs a call to an actor that waits in the chain, on the goroutine of
// the innermost callee. The actor's own handler stands still meanwhile. It
// reports false if no handler waits any more: its call has timed out.
func (h *Handle) callBack(c *cell, e envelope, from callFrom, chain *chainLink) (result, error, bool) {
	m := e.m
	if release := from.cell.releaseTurn(from.chain); release != nil {
		defer release()
	}
	v := c.beginInner(chain)
	if v == nil {
		return result{}, nil, false
	}
	defer c.endTurn(v)
	defer interrupt(c)()
	outer := c.turn
	defer func() { c.turn = outer }()
	t := &runner{env: e, meta: &meta{chain: chain, deadline: from.deadline, trace: from.trace}}
	c.turn = t
	tc := t.newTurnContext(c, t.meta)
	defer tc.end()
	reply, err := c.invoke(tc, t, nil)
	c.failLater(t)
	if err != nil {
		m.putReply(reply)
		return result{}, h.callFailed(m, err), true
	}
	return result{at: reply}, nil, true
}

// maxInlineDepth bounds the turns that run on one goroutine's stack.
const maxInlineDepth = 16

// callInline runs the turn of an idle target right here. It reports false if
// the target is busy; the message is then still the caller's.
func (h *Handle) callInline(c *cell, e *envelope, from callFrom, chain *chainLink) (result, error, bool) {
	depth := 0
	if from.cell != nil {
		if t := from.cell.turn; t != nil {
			depth = t.depth + 1
		}
	}
	if depth > maxInlineDepth || c.kind.retries > 0 || from.cell.outlived() || !c.tryAcquire() {
		return result{}, nil, false
	}
	n := h.node
	t := n.turns.Get().(*runner)
	if c.state != stateActive || c.sys.Load() != nil || c.kind.clustered && !c.extra().session.Live() {
		// Something else is due first: let a worker do it.
		n.turns.Put(t)
		c.schedule()
		return result{}, nil, false
	}
	m := e.m
	t.env, t.depth = *e, depth
	t.env.meta = nil
	t.inline = meta{chain: chain, deadline: from.deadline, trace: from.trace}
	t.meta = &t.inline
	c.turn = t
	tc := t.newTurnContext(c, t.meta)
	returned := false
	defer func() {
		if !returned { // runtime.Goexit in the handler; t is not used again
			c.turn = nil
			c.pushSystemOwned(func(c *cell) { c.fail(t.exited) })
			c.schedule()
		}
	}()
	sampled := n.sampler.begin(c)
	begun := c.beginTurn()
	reply, err := c.invoke(tc, t, &t.scratch)
	c.endTurn(begun)
	returned = true
	tc.end()
	c.kind.endRun(1, &sampled)
	if t.exited != nil {
		p := t.exited
		c.pushSystemOwned(func(c *cell) { c.fail(p) })
	}
	c.turnEnd()
	c.leaveTurn()
	if err == nil && reply == nil {
		return result{at: pointer(&t.scratch), turn: t}, nil, true
	}
	n.putRunner(t)
	if err != nil {
		m.putReply(reply)
		return result{}, h.callFailed(m, err), true
	}
	return result{at: reply}, nil, true
}

// putRunner takes back what turns has given, without what it refers to but for its slab.
func (n *Node) putRunner(t *runner) {
	slab := t.slab
	*t = runner{slab: slab}
	n.turns.Put(t)
}

// leaveTurn ends a turn that was run outside of run: it gives the cell up, or to a worker if
// there is more for it.
func (c *cell) leaveTurn() {
	c.turn = nil
	if x := c.ext.Load(); x != nil && c.state == stateActive && c.kind.tracked() {
		x.housekeeping = false
		c.kind.lru.touch(c, x)
	}
	if c.sys.Load() != nil || !c.tryIdle() || c.sys.Load() != nil && c.tryAcquire() {
		c.schedule()
	}
}

// runner is what a goroutine needs to run cells. It is reused from cell to cell.
type runner struct {
	env     envelope
	worker  *worker // whose turn it is and who can run another cell after it, or nil
	running *cell
	inline  meta
	meta    *meta // of the message that is handled; nil for a plain send
	// at is the message whose handler runs, ctx its context if it has one of its own.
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
	// scratch takes small results: for a caller on this goroutine, and what nobody wants.
	scratch scratch
	slab    []turnContext
	depth   int // of turns that callers run inline
	// counted: the turnstile knows of the running turn.
	counted bool
	// doing is for history; see cause.go.
	doing doing
}

// run consumes the cell until it is idle, gone or waiting. The caller is the
// consumer when it calls, and is not any more when run returns.
// A message in t.env was handed over with the cell and is handled first.
func (c *cell) run(t *runner) {
	sampled := c.kind.node.sampler.begin(c)
	turns, left := 0, c.kind.budget
	spins := 0
	c.turn, t.running = t, c
	if c.where.Load() == whereRemote {
		c.ext.Load().closeDirectRoute()
	}
	handed := t.env.m != nil
	for {
		if c.sys.Load() != nil {
			if handed { // system entries have turns of their own
				c.extra().again = append(c.extra().again, t.env)
				t.env, handed = envelope{}, false
				c.pushSystemOwned((*cell).resumeHanded)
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
					return // most often there is no more mail
				}
			}
			continue
		}
		switch {
		case c.state == stateGone:
			c.turn = nil // a runner's slab refers to earlier cells, so the cells would keep each other alive
			c.endRun(turns, &sampled)
			return
		case c.state == stateRemote && c.extra().pausing():
			if x := c.extra(); x.stopping != nil && !x.stopping.passive {
				c.sendUnpaused()
				continue
			}
			fallthrough
		case c.waits():
			if x := c.extra(); x.stopping != nil && !x.stopping.passive && (c.state != waitsClaimEnd || c.kind.node.stopping.Load()) {
				c.terminate(x.stopping.cause, true)
				continue
			}
			c.turn = nil
			if c.hold() {
				c.endRun(turns, &sampled)
				return
			}
			c.turn = t
			continue
		}
		n, r := c.runMail(t, left)
		turns, left = turns+n, left-n
		switch r {
		case mpsc.Popped:
			spins = 0
			if left <= 0 {
				left = c.kind.budget
				c.turnEnd()
				runtime.Gosched()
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

// plain reports whether a message needs nothing but its handler.
func (c *cell) plain() bool { return c.kind.plain && c.state == stateActive }

// runMail runs messages from the mailbox, at most that many, and returns how many it
// has run and what the last pop has found.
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
		if r = c.pop(&t.env); r != mpsc.Popped {
			return 0, r
		}
		t.handOn()
	}
	if !c.prepare(t) {
		return n, r
	}
	c.handle(t)
	if x := c.ext.Load(); x != nil && x.moving != nil {
		c.finishMove(false)
	}
	return n + 1, r
}

// prepare makes the cell ready for the message in t.env. It reports false when
// the message has been dealt with otherwise.
func (c *cell) prepare(t *runner) bool {
	if c.kind.clustered {
		return c.ready(t)
	}
	return c.state != stateFresh || c.activate(t)
}

// pendingSpins is how often a consumer looks again for a message whose producer
// is between claiming its place and writing it, a few nanoseconds, before it
// yields because that producer may have been preempted.
const pendingSpins = 64

// goIdle ends a run whose mailbox is empty. It reports false when there is more
// to do and the caller is still the consumer.
func (c *cell) goIdle(t *runner, turns int, sampled *runSample) bool {
	c.turnEnd()
	if x := c.ext.Load(); x != nil && x.hasWaiters() {
		x.admitWaiters(&c.mailbox)
		return false
	}
	if c.finishStop(turns > 0) {
		return false // run looks at the state
	}
	if x := c.ext.Load(); x != nil && x.moving != nil && c.finishMove(true) {
		return false
	}
	k := c.kind
	if x := c.ext.Load(); x != nil && k.tracked() && c.state == stateActive {
		k.lru.touchAfterRun(c, x, turns)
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

func (c *cell) endRun(turns int, sampled *runSample) { c.kind.endRun(turns, sampled) }

func (k *kind) endRun(turns int, sampled *runSample) {
	k.count(CountTurns, int64(turns))
	if sampled.on {
		sampled.end(k, turns)
	}
}

// turnEnd runs the attachments, such as documents to be saved.
func (c *cell) turnEnd() {
	if x := c.ext.Load(); x != nil && len(x.attachments) > 0 && c.state == stateActive {
		c.endAttachments(x)
	}
}

// endAttachments calls TurnEnd. If that panics, the actor fails as by its handler.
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
	observe(c, cause.BatchEnd)
}

// runOne is run for a cell that was handed over with a message and needs nothing but its
// handler: most often there is no other message. It reports whether the cell is idle now;
// else run goes on with what is left, which may be the message.
func (c *cell) runOne(t *runner) (idle bool) {
	if t.env.m == nil || !c.plain() || c.sys.Load() != nil || c.ext.Load() != nil {
		return false
	}
	sampled := c.kind.node.sampler.begin(c)
	c.turn, t.running = t, c
	c.serveGuarded(t)
	c.endRun(1, &sampled)
	if t.exited != nil {
		c.panicked(t)
		return false
	}
	t.env.m = nil
	if c.ext.Load() != nil {
		return false // the handler has asked for something, see cellExt
	}
	c.turn = nil // see goIdle
	if !asQueue(&c.queue).TryIdle() || c.sys.Load() != nil && asQueue(&c.queue).TryAcquire() {
		c.contended = contendedRuns
		return false
	}
	return true
}

// serveSome runs messages of a plain kind, at most that many, where they lie in the
// mailbox. It returns how many it has run, and Popped if something else is due before the
// next. If a handler has panicked, panicked is to be called.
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
		c.serve(t, e) // which leaves nothing in e to be cleared but m, and m lives as long as the kind
	}
	return n, mpsc.Popped
}

// ownedAndPlain reports whether the actor is active under a claim of this node, stays
// here, and its messages need nothing but what allowed looks at.
func (c *cell) ownedAndPlain() bool {
	return c.kind.inRow && c.state == stateActive && c.ext.Load().moving == nil
}

// serveOwned is serveSome for a settled actor. A message that is not allowed is
// left in t.env, for ready to deal with.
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

// serve calls the handler of e and answers whoever waits for it. guard must be deferred.
func (c *cell) serve(t *runner, e *envelope) {
	m := e.meta
	if turnstile.Shut() && !t.counted {
		t.count(m, func() { c.serve(t, e) })
		return
	}
	if m == nil {
		t.at = e
		reply, err := e.m.invoke((*cellContext)(c), c.actor, e, &t.scratch)
		if c.observed {
			(*causes)(c).handled(e)
		}
		t.at = nil
		if reply != nil {
			e.m.putReply(reply)
		}
		if err != nil {
			logOneWayFailure(c, e, err)
		}
		return
	}
	if m.call != nil && !m.call.waiting() || m.remote != nil && m.deadline != 0 && c.kind.node.now() > m.deadline {
		c.discard(e, CountDropExpired, ErrTimeout)
		return
	}
	ctx, room := context.Context((*cellContext)(c)), &t.scratch
	if m.call != nil || m.remote != nil {
		t.ctx = t.newTurnContext(c, m)
		ctx = t.ctx
	}
	if m.trace != nil {
		ctx = c.traceTurn(ctx, t, e.m.Info(), m, t.ctx == nil)
	}
	if m.call != nil {
		room = &m.call.room
	} else if m.remote != nil {
		room = nil
	}
	t.meta, t.at = m, e
	reply, err := e.m.invoke(ctx, c.actor, e, room)
	if c.observed {
		(*causes)(c).handled(e)
	}
	t.meta, t.at, e.meta = nil, nil, nil
	t.endSpan(err)
	t.endContext()
	waits := m.call != nil || m.remote != nil
	if err != nil && !waits {
		logOneWayFailure(c, e, err)
	}
	if waits || reply != nil {
		answer(e.m, m, reply, err)
	}
}

func logOneWayFailure(c *cell, e *envelope, err error) {
	c.kind.node.log.Debug("troupe: one-way message failed", "to", c.ref(), "method", e.m.Info().Name, "err", err)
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

// guard is deferred by those who call handlers: it notes a panic, and that a handler
// has ended its goroutine, in t.exited. In that case see scheduler.replace.
func (c *cell) guard(t *runner) {
	e := t.at
	if e == nil {
		return
	}
	t.exited = newPanicError(c, e.m.Info().Name, recover())
	t.at = nil
	t.endSpan(t.exited)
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

// panicked deals with the message in t.env, whose handler did not return.
func (c *cell) panicked(t *runner) {
	p, e := t.exited, t.env
	t.exited, t.meta = nil, nil
	again, err := c.retry(t, p)
	t.env = envelope{}
	if again {
		return
	}
	// The caller hears of it when the actor is ready for its next message.
	c.fail(p)
	if e.meta != nil {
		answer(e.m, e.meta, nil, err)
	}
}

// answer gives the outcome of a message to whoever waits for it.
func answer(method erased, m *meta, reply pointer, err error) {
	switch {
	case m.call != nil:
		if err != nil {
			method.putReply(reply)
			reply = nil
		}
		if !m.call.complete(reply, err) {
			method.putReply(reply)
		}
	case m.remote != nil:
		m.remote.reply(method, reply, soundError(err))
	default:
		method.putReply(reply)
	}
}

// invoke calls the handler of t.env for somebody who waits on this goroutine. The results are
// in room, unless that is nil, if reply is.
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
		}
		t.endSpan(err)
	}()
	if t.meta.trace != nil {
		ctx = c.traceTurn(ctx, t, t.env.m.Info(), t.meta, false)
	}
	t.at = &t.env
	reply, err = t.env.m.invoke(ctx, c.actor, &t.env, room)
	if c.observed {
		(*causes)(c).handled(&t.env)
	}
	t.at = nil
	return reply, err
}

// reentry is the turn of an actor of a Reentrant kind. A handler gives it up while it
// waits for a call, so that the actor can be called back by those it waits for.
//
//   - E1 Of the handlers that have begun, at most one has the turn.
//   - E2 A handler is without the turn only while a call made with its context is under
//     way. Several of its goroutines may call at once: the last one takes it again.
type reentry struct {
	mu       sync.Mutex
	released *sync.Cond // the turn was given up
	holder   *handlerCall
	own      *handlerCall   // of the actor's own turn, which its consumer runs
	inner    []*handlerCall // of handlers that were called back
	out      int            // how many of all these wait for calls
}

// handlerCall is a handler that has begun. Guarded by the mutex of its reentry.
type handlerCall struct {
	chain *chainLink // with which it was called back; nil: the actor's own turn
	turn  *runner    // while it is out
	waits int        // calls under way
	out   bool       // it has given the turn up for them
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

// beginTurn takes the turn of a reentrant actor for its consumer. It returns nil if
// there is nothing for endTurn to give back: for other kinds, and in a turn under way.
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

// beginInner takes the turn for a handler that is called back with chain. It returns nil
// if no handler waits any more: its call has timed out.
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

// endTurn ends what beginTurn or beginInner has begun.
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
	if v.out { // it has left a goroutine behind that still waits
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

// releaseTurn lets a reentrant actor be called back while its handler, which was itself
// called with chain, waits for a call. The result is to be called after that, and takes
// the turn again.
func (c *cell) releaseTurn(chain *chainLink) func() {
	if c == nil || !c.kind.reentrant {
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

// runNext makes woken run after the turn of c, which has woken it. It reports
// false if woken needs another worker. It is called on c's turn; c may be nil.
func (c *cell) runNext(woken *cell, first *envelope) bool {
	if c == nil || c.turn == nil || c.turn.worker == nil {
		return false
	}
	return c.turn.worker.keep(woken, first)
}

// redeliver runs a message again after a restart.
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
	if c.prepare(t) {
		c.handle(t)
	}
}

// resumeHanded handles a message that was handed over with the cell when the
// system lane had something to do first.
func (c *cell) resumeHanded() {
	if !c.waits() {
		c.resume()
	}
}

// runReentrant runs a call to an actor that waits for its caller. If it has
// stopped waiting, the call is a message like any other.
func (c *cell) runReentrant(e envelope, m *meta) {
	v := c.beginInner(m.chain)
	if v == nil {
		if err := c.deliver(e); err != nil {
			m.remote.reply(nil, nil, &refusal{err})
		}
		return
	}
	defer c.endTurn(v)
	defer interrupt(c)()
	outer := c.turn
	defer func() { c.turn = outer }()
	t := &runner{env: e, meta: m}
	c.turn = t
	tc := t.newTurnContext(c, m)
	defer tc.end()
	method := e.m
	result, err := c.invoke(tc, t, nil)
	c.failLater(t)
	answer(method, m, result, err)
}

// runSystem runs what is in the system lane, oldest first.
func (c *cell) runSystem() {
	for {
		newest := c.sys.Load()
		if newest == nil || newest == &laneClosed {
			return
		}
		if !c.sys.CompareAndSwap(newest, nil) {
			continue
		}
		var oldest *sysMsg
		for m := newest; m != nil; {
			m, m.next, oldest = m.next, oldest, m
		}
		for m := oldest; m != nil; m = m.next {
			c.runOneSystem(m)
		}
	}
}

func (c *cell) runOneSystem(m *sysMsg) {
	defer func() {
		if v := recover(); v != nil {
			c.fail(newPanicError(c, "system", v))
		}
	}()
	if x := c.ext.Load(); x != nil {
		x.systemRuns++
	}
	defer c.endTurn(c.beginTurn())
	m.run(c)
	observe(c, cause.TurnEnd)
}
