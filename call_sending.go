// SPDX-License-Identifier: MIT

// The general path of a message: every call, and every send that cell.postNear does not take.

package troupe

import (
	"context"
	"errors"
	"runtime"

	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/overload"
)

// sending is the sender and the target of one message. It is the expanded form of a Handle.
type sending struct {
	node *Node
	from *cell // nil when sent from the node
	to   *cell // the cached cell of the target; nil if it must be looked up
	kind *kind
	ref  Ref
	ctx  context.Context
	// whileDraining: a draining node still accepts the messages; see Node.WhileDraining.
	whileDraining bool
	// here: the caller's goroutine may run the turn, see Node.CallEncodedHere.
	here bool
	// client: the caller passes on a client's message.
	client bool
	// reply is replyShared unless the caller needs encoded results.
	reply replyForm
	// isSizeUnchecked: checkOutgoing has left the size limit to the encoding of the frame, because the
	// message is normally sent at once.
	isSizeUnchecked bool
}

func sendingOf(from Caller, ref Ref) (h sending) {
	// The fields are assigned one by one. A copy of a whole struct that was just written stalls the CPU.
	h.ref.Kind, h.ref.ID, h.ref.Name, h.ref.Node = ref.Kind, ref.ID, ref.Name, ref.Node
	if from == nil {
		return h
	}
	h.node, h.from = from.callerOf()
	h.whileDraining = takenWhileDraining(from, h.from)
	if h.node == nil {
		return h
	}
	h.kind = h.node.kindOf(ref.Kind)
	if h.kind != nil {
		h.to = h.kind.peek(&h.ref)
	}
	return h
}

// isStale reports whether the target's cell may have been created or replaced after the handle.
func (h *sending) isStale() bool { return h.to == nil || asQueue(&h.to.queue).IsClosed() }

// post sends j.env, a message for m, and takes ownership of it.
func (h *sending) post(m *typeless, j *job) error {
	e := &j.env
	mayBeNear := h.kind != nil && h.isStale()
	if mayBeNear {
		h.to = h.kind.peek(&h.ref)
	}
	needsCopy := m.copies.args != nil && h.isolates(h.ctx)
	if needsCopy && !h.goesOut() { // otherwise the encoding normally makes the copy unnecessary
		*e = m.copyArgs(*e)
		needsCopy, mayBeNear = false, true
	}
	if mayBeNear && !needsCopy && h.to != nil && h.ctx == nil && h.to.postNear(h.from, m, j) {
		return nil
	}
	args := m.inside(e)
	if args == nil {
		args = e.ptr
	}
	if err := h.checkOutgoing(m.codecs.args.wire, e, args); err != nil {
		return h.failed(*e, err)
	}
	if h.goesOut() {
		if sent, err := m.postOut(h, e); sent {
			return err
		}
	}
	if needsCopy {
		*e = m.copyArgs(*e)
	}
	return h.sendSlow(*e)
}

// goesOut reports whether a one-way message may be encoded at once for another node.
func (h *sending) goesOut() bool {
	if h.kind == nil || !h.kind.clustered || h.ctx != nil || h.from.turnSpan() != nil || h.from.uncommitted() >= byFallback {
		return false
	}
	return h.to != nil && h.to.where.Load() == whereRemote
}

// sendSlow is every send that the fast path of Post does not handle.
func (h *sending) sendSlow(e envelope) error {
	err := h.admit()
	if err == nil {
		if trace := h.trace(); trace != nil {
			e.meta = &meta{trace: trace, queued: h.node.now()}
		}
		if bounces := bouncesOut(h.from); bounces > 0 {
			e.meta = e.meta.withBounces(bounces)
		}
		err = h.route(h.ctx, &e)
	}
	if err != nil {
		return h.failed(e, err)
	}
	return nil
}

// failed wraps err for the sender and releases the message.
func (h *sending) failed(e envelope, err error) error {
	name := e.m.Info().Name
	e.m.drop(e)
	failed := &CallError{To: h.ref, Method: name, Err: err}
	if err == ErrBusy { //nolint:errorlint // admissionError does not wrap it
		failed.After = h.node.monitor.RetryAfter(h.node.now())
	}
	return h.reportFailure(failed)
}

// admit returns an error if the handle is invalid or the node does not accept its messages.
func (h *sending) admit() error {
	if h.kind == nil { // a non-nil kind implies a node and a valid Ref
		return h.noKindError()
	}
	return h.node.admit(h.whileDraining)
}

// noKindError returns the reason why h has no kind.
func (h *sending) noKindError() error {
	switch {
	case h.ref.IsZero():
		return ErrNoActor
	case h.node == nil:
		return errNoSender
	}
	return h.node.unknownKind(h.ref.Kind)
}

// route puts e into the target's mailbox, or sends it to another node.
func (h *sending) route(ctx context.Context, e *envelope) error {
	c := h.to
	for {
		if c == nil {
			var err error
			if c, err = h.kind.resolve(h.ref); err != nil {
				return err
			}
		}
		if x := c.ext.Load(); x != nil && x.foreign != "" {
			return c.sendForeign(ctx, x.foreign, h.from, e)
		}
		if c.kind.clustered {
			if sent, err := c.sendDirect(ctx, h, e); sent {
				return err
			}
			h.stamp(e)
		}
		isCall := e.meta != nil && e.meta.call != nil
		callerBlocks := isCall && e.meta.call.OnEnd == nil
		if isCall && c.kind.everFits(e) && c.tryAcquire() {
			if callerBlocks {
				c.startCall(&job{env: *e})
			} else {
				c.start(&job{env: *e}, h.from) // the caller goes on
			}
			return nil // a call to an idle actor bypasses the queue
		}
		switch r := c.push(e); r {
		case mpsc.Full:
			if closed, err := c.full(e, pusher{senderWaits, ctx, h.from}); !closed {
				return err
			}
		case mpsc.Closed:
		default:
			switch {
			case r == mpsc.PushedAhead && ctx != noWaiting:
				c.slowSender(h.from)
			case r == mpsc.PushedFirst && callerBlocks:
				c.startCall(&job{}) // the actor went idle after tryAcquire
			default:
				c.afterPush(r, h.from)
			}
			return nil
		}
		// The cell is gone: virtual actors and stubs get a new one. A kept handle finds its own cell gone at
		// every message, and must not yield for that.
		if c != h.to {
			runtime.Gosched()
		}
		c, h.to = nil, nil
	}
}

// stamp records the sender in a one-way message to a clustered actor. Even if the target is on this
// node now, the message may be forwarded later. The next owner needs the sender's epoch to fence
// the message after this node's lease has ended.
func (h *sending) stamp(e *envelope) {
	if h.from == nil || !h.from.kind.clustered {
		return
	}
	switch {
	case e.meta == nil:
		e.meta = h.from.stamp()
	case e.meta.call == nil:
		own := h.from.stamp() // which also fences earlier activations
		e.meta.from, e.meta.fromEpoch = own.from, own.fromEpoch
	}
}

// waiting is the caller's state of a call in progress.
type waiting struct {
	call     *call  // nil if the call ran inline
	inline   result // the result of a call that ran inline
	encoded  []byte // of that result; see isolateReply
	done     <-chan struct{}
	release  func()               // takes back the turn of a Reentrant caller
	received bool                 // call.Ended has been received from
	err      error                // the call was not sent, or has failed inline
	slots    [2]*overload.Limiter // limiters in which the call holds a slot: the target node's, this node's
	span     *span                // of a traced call to another node
}

// leave releases the limiter slots that the call holds.
func (w *waiting) leave() {
	if w.slots[0] != nil {
		w.slots[0].Release()
	}
	if w.slots[1] != nil {
		w.slots[1].Release()
	}
}

// call sends e, of which it takes ownership, and waits for the reply. If err is nil, the caller
// must release the result.
func (h *sending) call(ctx context.Context, e *envelope) (result, error) {
	w, m := waiting{}, e.m
	if c := h.ask(ctx, e, &w); c != nil {
		<-c.Ended
	}
	return h.answered(ctx, m, &w)
}

// ask sends e and takes ownership of it. If it returns a call, the caller must receive from the
// call's Ended. In any case, answered then returns the outcome.
func (h *sending) ask(ctx context.Context, e *envelope, w *waiting) *call {
	if h.isSimpleCall(ctx) {
		// If the actor is idle, the message bypasses its mailbox.
		c := h.to
		w.call = h.begin(e.m)
		mayBypass := c.ext.Load() == nil || c.kind.inRow
		if mayBypass && c.kind.everFits(e) && asQueue(&c.queue).TryAcquire() {
			j := job{env: *e}
			j.env.meta = &w.call.meta
			c.startCall(&j)
		} else {
			w.err = h.submit(ctx, e, w.call)
		}
	} else {
		w.err = h.request(ctx, e, w)
	}
	if w.err != nil || w.call == nil || w.done != nil {
		return nil
	}
	w.received = true
	return w.call
}

// isSimpleCall reports whether a call can skip request: the target is on this node, and there is no
// deadline, call chain or trace to pass on.
func (h *sending) isSimpleCall(ctx context.Context) bool {
	if h.from != nil || typeOf(ctx) != background || h.kind == nil {
		return false
	}
	if h.isStale() {
		h.to = h.kind.peek(&h.ref)
	}
	c, k := h.to, h.kind
	if c == nil || k.inline || h.node.monitor.Local.Active() {
		return false
	}
	isHere := k.plain || k.inRow && c.where.Load() == whereHere
	return isHere && h.admit() == nil
}

// begin returns the record of a simple call.
func (h *sending) begin(m erased) *call {
	c := h.node.beginCall(nil, 0, nil)
	c.m, c.target = m, h.to // needed if the call is forwarded, or a reply from another node names it
	c.meta.client, c.meta.reply = h.client, h.reply
	return c
}

// request is the general path of ask. It applies admission control, checks for cycles, and runs the
// call inline or sends it.
func (h *sending) request(ctx context.Context, e *envelope, w *waiting) error {
	if err := h.admit(); err != nil {
		return h.failed(*e, err)
	}
	n := h.node
	from := n.inherit(ctx)
	isExternal := h.from == nil && from.cell == nil
	if isExternal && n.monitor.AnyLimiterActive() && e.m.Info().Access != AccessSystem {
		if err := h.acquireSlots(ctx, w); err != nil {
			return h.failed(*e, err)
		}
	}
	if h.from != nil {
		from.cell = h.from
		if t := h.from.turn; t != nil && t.meta != nil {
			from.chain = t.meta.chain
		}
		if from.trace == nil {
			from.trace = h.from.turnSpan().context()
		}
	}
	var chain *chainLink
	if from.cell != nil {
		if from.cell.inStep() {
			return h.failed(*e, ErrInStep)
		}
		chain = h.extendChain(from)
		if chain.depth > maxCallDepth {
			return h.failed(*e, chain.tooDeep(h.ref))
		}
	}
	if from.deadline == 0 && ctx.Err() != nil {
		return h.failed(*e, contextError(ctx))
	}
	c, err := h.target()
	if err != nil {
		return h.failed(*e, err)
	}
	if chain != nil && h.closesCycle(c, chain) {
		if !c.allowsCallBack() {
			return h.failed(*e, &CycleError{Chain: append(chain.refs(), h.ref)})
		}
		if c.waitsIn(chain) {
			if r, err, ok := h.callBack(c, *e, from, chain); ok {
				w.inline = r
				return err
			}
		}
	}
	if (h.kind.inline || h.here && !h.kind.reentrant) && (h.ref.Node == "" || h.ref.Node == n.name) && c.where.Load() != whereRemote {
		if ran, err := h.callInline(c, e, from, chain, w); ran {
			if w.call != nil { // the reply is deferred
				w.leave() // a waiting caller is no load
				w.slots = [2]*overload.Limiter{}
				setFlag(&w.call.blocksActor, from.cell != nil && !h.from.isDeactivating())
				from.cell.beforeBlocking()
				h.prepareWait(ctx, from, w)
			}
			return err
		}
	}
	cl := n.beginCall(from.cell, from.deadline, nil)
	if h.from.isDeactivating() {
		cl.blocksActor.Store(false) // the call is part of the save
	}
	cl.meta.chain, cl.meta.client, cl.meta.reply = chain, h.client, h.replyFormFor(from.cell)
	cl.meta.deadline = from.deadline
	if from.trace != nil {
		cl.meta.trace, cl.meta.queued = h.traceCall(c, e, from.trace, w), n.now()
	}
	if from.cell != nil {
		cl.meta.from, cl.meta.fromEpoch = chain.ref, chain.epoch
	}
	cl.m, cl.target = e.m, c
	if w.slots[1] != nil {
		w.slots[1] = nil
		cl.hasSlot.Store(true)
	}
	from.cell.beforeBlocking()
	if err := h.submit(ctx, e, cl); err != nil {
		return err
	}
	w.call = cl
	h.prepareWait(ctx, from, w)
	return nil
}

// target returns the current cell of the handle's actor, and caches it.
func (h *sending) target() (c *cell, err error) {
	if !h.isStale() {
		return h.to, nil
	}
	h.to, err = h.kind.resolve(h.ref)
	return h.to, err
}

// prepareWait is called before the caller blocks for w.call.
func (h *sending) prepareWait(ctx context.Context, from callFrom, w *waiting) {
	if from.cell != nil {
		w.release = from.cell.releaseTurn(from.chain)
	}
	if !isTurnContext(ctx) {
		w.done = ctx.Done()
	}
}

// acquireSlots waits until an external call is admitted: first by the limiter for the target's
// node, if that node is shedding calls, and then by this node's limiter.
func (h *sending) acquireSlots(ctx context.Context, w *waiting) error {
	n := h.node
	limiters := [2]*overload.Limiter{nil, &n.monitor.Local}
	if h.to == nil {
		h.to = h.kind.find(h.ref)
	}
	if h.to != nil && h.to.where.Load() == whereRemote {
		limiters[0] = &h.to.extra().lastLink.Load().limiter
	}
	for i, l := range limiters {
		if l == nil || !l.Active() {
			continue
		}
		if err := l.Acquire(ctx, n.now(), n.cfg.CallTimeout); err != nil {
			return admissionError(err)
		}
		w.slots[i] = l
	}
	return nil
}

// admissionError maps an error of overload.Limiter.Acquire to the public error.
func admissionError(err error) error {
	if errors.Is(err, overload.ErrCanceled) {
		return ErrCanceled
	}
	return ErrBusy
}

// submit sends e as the request of cl.
func (h *sending) submit(ctx context.Context, e *envelope, cl *call) error {
	e.meta = &cl.meta
	err := h.route(ctx, e)
	if err != nil {
		h.node.releaseSlot(cl)
		h.node.discardCall(cl)
		e.meta = nil
		return h.failed(*e, err)
	}
	return nil
}

// answered returns the result of a call to m. It waits for the reply unless the caller has done
// that.
func (h *sending) answered(ctx context.Context, m erased, w *waiting) (result, error) {
	if s := w.span; s != nil {
		w.span = nil
		r, err := h.answered(ctx, m, w)
		s.finish(err)
		return r, err
	}
	if w.err != nil || w.call == nil {
		w.leave()
		return w.inline, w.err
	}
	r, err := result{}, error(nil)
	hasEnded := w.received || h.node.waitForCall(w.call, w.done)
	h.node.releaseSlot(w.call)
	if hasEnded {
		r, err = h.node.outcome(w.call)
	} else if err = contextError(ctx); err == ErrTimeout { //nolint:errorlint // as it is
		err = w.call.Err
	}
	w.leave()
	if w.release != nil {
		w.release()
	}
	if err != nil {
		return result{}, h.callFailed(m, h.explainTimeout(ctx, err))
	}
	return r, nil
}

// callFailed wraps the error of a call that reached its target, or may have.
func (h *sending) callFailed(m erased, err error) error {
	sent := true
	refused, ok := err.(*refusal) //nolint:errorlint // a refusal is never wrapped, a handler's error may be anything
	switch {
	case ok:
		sent, err = false, refused.err
	case err == context.DeadlineExceeded: //nolint:errorlint // only the context's own error, and not one that wraps it
		err = ErrTimeout // the handler noticed the deadline before the caller did
	}
	failed := &CallError{To: h.ref, Method: m.Info().Name, Sent: sent, Err: err}
	if ok && err == ErrBusy { //nolint:errorlint // as in errShed
		failed.After = h.node.monitor.RetryAfter(h.node.now())
	}
	return h.reportFailure(failed)
}
