// SPDX-License-Identifier: MIT

// Asynchronous calls. The call table ends such a call through the caller's system lane, so no goroutine waits.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe/internal/instance"
)

// Future is the result of an asynchronous call: a call during which the calling actor goes on handling messages.
// A handler marked //troupe:ask has a generated method Ask<Name> that returns one.
//
// R is the handler's result: struct{} if it has none, and a struct with one field for each if it has several.
//
// The call has the deadline and the trace of its context, or else Config.CallTimeout. Canceling the context afterward
// has no effect. The actor is neither passivated nor moved until the call has ended. When its node stops, the call
// fails with ErrCanceled after the time that Go's work gets, and the function of Then runs before the last save. Like a one-way message, the call blocks its
// sender only for a mailbox that fills; see Overflow.
//
// The caller must be an actor. In a step or an atomic handler, the call fails with ErrInStep. Errors have type
// *CallError, as for a blocking call. Use a Future only on its actor's turn. The zero Future has failed.
type Future[R any] struct {
	state  *future
	result *R
}

// Then calls done on the actor's turn, ahead of queued messages, after the call has succeeded or failed. That is
// always a later turn, whose context has the trace but no deadline. done is not called if the actor has been restarted, or
// stopped by Actor.Stop, by then. If the caller was no actor, Then calls done at once, with an error.
func (f Future[R]) Then(done func(ctx context.Context, result R, err error)) {
	f.state.then(func(ctx context.Context) {
		result, err := f.Result()
		done(ctx, result, err)
	})
}

// Result returns the outcome without waiting. It returns an error if the call has not ended. It is meant for the
// futures that were passed to WhenAll.
func (f Future[R]) Result() (result R, err error) {
	if f.state == nil {
		return result, errNotAnActor
	}
	return *f.result, f.state.err
}

// WhenAll returns a Future that ends when all the given ones have ended. They must belong to the actor. Its result
// has their results in the same order, with zero values for failed calls. Its error joins their errors.
func WhenAll[R any](actor ActorHolder, futures []Future[R]) Future[[]R] {
	futures = append([]Future[R](nil), futures...)
	results, states := make([]R, len(futures)), make([]*future, len(futures))
	for i, f := range futures {
		states[i] = f.state
	}
	all := joinFutures(actor.actorBase().cell, states, func() error {
		errs := make([]error, len(futures))
		for i, f := range futures {
			results[i], errs[i] = f.Result()
		}
		return errors.Join(errs...)
	})
	return Future[[]R]{all, &results}
}

// AskFrom is CallFrom without blocking; see Future. R must be exactly the type of the handler's result.
func AskFrom[R any](ctx context.Context, from Caller, ref Ref, method string, args ...any) Future[R] {
	result := new(R)
	h, e, err := prepare(from, ref, method, args)
	if err == nil {
		err = checkResultType(e.m, reflect.TypeFor[R]())
	}
	f := newFuture(h.from)
	if err != nil {
		f.end(&CallError{To: ref, Method: method, Err: err})
	} else {
		f.send(ctx, HandleOf(from, ref), e, func(at pointer) { *result = *(*R)(at) })
	}
	return Future[R]{f, result}
}

// InvokeAsync is Invoke without blocking, and stores the call's Future in out. T must have the memory layout of R.
//
// Used by generated code; applications rarely need it.
func InvokeAsync[T, A, R any](ctx context.Context, h Handle, m *Method[A, R], args A, out *Future[T]) {
	e := envelope{m: &m.core}
	at := m.core.inside(&e)
	if at == nil {
		at = argsOutside(m, &e)
	}
	*(*A)(at) = args
	f, result := newFuture(h.from), new(T)
	f.send(ctx, h, e, func(at pointer) { *result = *(*T)(at) })
	*out = Future[T]{f, result}
}

// checkResultType returns an error unless t can stand for the results of m; see Future.
func checkResultType(m erased, t reflect.Type) error {
	types := m.resultTypes()
	if len(types) == 1 {
		if t != types[0] {
			return fmt.Errorf("%w: %s returns %v, not %v", ErrBadArguments, m.Info().Name, types[0], t)
		}
		return nil
	}
	matches := t.Kind() == reflect.Struct && t.NumField() == len(types)
	for i := 0; matches && i < len(types); i++ {
		matches = t.Field(i).Type == types[i]
	}
	if !matches {
		return fmt.Errorf("%w: %s returns %s, so its result type must be a struct with fields of the types %v, not %v",
			ErrBadArguments, m.Info().Name, plural(len(types), "result"), types, t)
	}
	return nil
}

var (
	errNotAnActor  = fmt.Errorf("%w: only an actor can make an asynchronous call, as the Caller and on its turn", ErrBadArguments)
	errNotEnded    = errors.New("troupe: the asynchronous call has not ended; use Then")
	errOtherFuture = fmt.Errorf("%w: WhenAll got a Future of another actor or instance", ErrBadArguments)
)

// future is the untyped state of a Future. Only the turn of its actor accesses it.
type future struct {
	owner *Actor // nil if the caller is no actor
	err   error
	ended bool
	// At the end, firstTurn is queued, and then notify is called. Each may be nil.
	firstTurn *sysMsg
	notify    func()

	handle Handle // zero for WhenAll
	method erased
	callee uint32 // the senderHash of handle

	// These fields are set while the call is in flight. call is nil if a closing actor has not sent it.
	call         *call
	span         *span
	store        func(results pointer)
	received     sysMsg  // the entry of CallEnded
	older, newer *future // see lifeExt.futures
}

func newFuture(owner *cell) *future {
	f := &future{err: errNotEnded}
	if owner != nil && owner.actor != nil {
		f.owner = owner.actor.actorBase()
	}
	return f
}

func (f *future) end(err error) {
	f.err, f.ended = err, true
	if f.firstTurn != nil {
		f.owner.cell.pushEntry(f.firstTurn)
	}
	if f.notify != nil {
		f.notify()
	}
	f.firstTurn, f.notify = nil, nil
}

func (f *future) whenEnded(notify func()) {
	switch earlier := f.notify; {
	case f.ended:
		notify()
	case earlier == nil:
		f.notify = notify
	default:
		f.notify = func() { earlier(); notify() }
	}
}

// then runs done as a turn of its own after the end, in the trace of the current turn. f may be nil.
func (f *future) then(done func(context.Context)) {
	if f == nil || f.owner == nil {
		done(context.Background())
		return
	}
	c := f.owner.cell
	span, scope := c.turnSpan(), c.turnScope()
	turn := &sysMsg{kind: orderedTurn, run: func(c *cell) {
		c.whenLeaseLive(func(c *cell) {
			if c.isInstance(f.owner) && (scope == nil || !scope.RolledBack) {
				c.continueSpan(span, func() { done(span.in((*cellContext)(c))) })
			}
		})
	}}
	if f.method != nil {
		turn.kind, turn.callee = callResult, f.callee
	}
	if !f.ended && f.firstTurn == nil && f.notify == nil {
		f.firstTurn = turn // the usual case needs no further allocation
		return
	}
	f.whenEnded(func() { c.pushEntry(turn) })
}

func (c *cell) turnScope() *instance.Scope {
	if c.turn == nil {
		return nil
	}
	return c.turn.scope
}

// joinFutures returns a future that ends with the result of collect, after all parts have ended.
func joinFutures(owner *cell, parts []*future, collect func() error) *future {
	all := newFuture(owner)
	left := 1
	partEnded := func() {
		left--
		if left == 0 {
			all.end(collect())
		}
	}
	for _, part := range parts {
		if part == nil || part.ended {
			continue
		}
		if part.owner != all.owner {
			all.end(errOtherFuture)
			return all
		}
		left++
		part.whenEnded(partEnded)
	}
	partEnded()
	return all
}

// send begins the call, and takes ownership of e. store copies the results out of the reply.
func (f *future) send(ctx context.Context, to Handle, e envelope, store func(results pointer)) {
	var h sending
	to.open(&h)
	if err := f.admit(ctx, &h); err != nil {
		f.end(h.failed(e, err))
		return
	}
	n, caller := h.node, h.from
	f.handle, f.callee = to, senderHash(h.ref)
	x := caller.extra()
	if x.closing || n.stopping.Load() {
		// The future fails in runLastTurns. If it failed now, a retry in its continuation would loop.
		x.closing, f.method = true, e.m
		e.m.drop(e)
		caller.linkFuture(f)
		return
	}
	target, err := h.target()
	if err != nil {
		f.end(h.failed(e, err))
		return
	}
	h.isolateArgs(ctx, &e)
	from := n.inherit(ctx)
	f.method, f.store = e.m, store
	f.call = n.beginCall(caller, from.deadline, f)
	cl := f.call
	cl.m, cl.target, cl.meta.reply = e.m, target, h.replyFormFor(caller)
	cl.meta.deadline, cl.meta.from, cl.meta.fromEpoch = from.deadline, caller.ref(), caller.epoch.Load()
	if from.trace == nil {
		from.trace = caller.turnSpan().context()
	}
	if from.trace != nil {
		var w waiting
		cl.meta.trace, cl.meta.queued = h.traceCall(target, &e, from.trace, &w), n.now()
		f.span = w.span
	}
	x.addPending()
	caller.linkFuture(f)
	e.meta = &cl.meta
	if err := h.route(ctx, &e); err != nil {
		e.m.drop(e)
		cl.complete(nil, &refusal{err})
	}
}

func (f *future) admit(ctx context.Context, h *sending) error {
	switch {
	case h.kind == nil:
		return h.noKindError()
	case f.owner == nil:
		return errNotAnActor
	case h.from.uncommitted() != byNothing:
		return fmt.Errorf("%w: an asynchronous call would outlive a rollback", ErrInStep)
	case isTurnContext(ctx) && ctx.Err() == context.Canceled:
		return fmt.Errorf("%w: the context of a handler ends with its turn; in the function of Then, use that function's context", ErrCanceled)
	case ctx.Err() != nil:
		return contextError(ctx)
	}
	return nil
}

// CallEnded implements pending.Listener. Any goroutine may call it.
func (f *future) CallEnded() {
	f.received.run = f.receive
	if !f.owner.cell.pushEntry(&f.received) {
		_ = f.takeOutcome() // the actor is gone, but the call must be recycled
	}
}

// receive is the system entry of CallEnded.
func (f *future) receive(c *cell) {
	c.extra().pending--
	c.unlinkFuture(f)
	err := f.takeOutcome()
	if err != nil {
		err = f.failure(err)
	}
	f.end(err)
}

func (f *future) failure(err error) error {
	h := f.handle.opened()
	return h.callFailed(f.method, err)
}

// takeOutcome stores the results, or returns the error. It uses the call table only if the call was not abandoned.
func (f *future) takeOutcome() error {
	n := f.owner.Node()
	r, err := n.outcome(f.call)
	if err == nil {
		f.store(f.method.resultsIn(r.at))
		n.release(f.method, r)
	}
	if f.span != nil {
		f.span.finish(err)
	}
	f.call, f.span, f.store = nil, nil, nil
	return err
}

// cancel ends the call of the closing actor c, unless it has just ended.
func (f *future) cancel(c *cell) {
	switch {
	case f.call == nil:
		c.unlinkFuture(f)
		f.end(f.failure(&refusal{errCallerStops}))
	case c.kind.node.calls.Abandon(&f.call.Call):
		f.call.Err = errCallerStops
		f.receive(c)
	}
}

func (c *cell) linkFuture(f *future) {
	x := c.extra()
	if x.futures != nil {
		x.futures.newer = f
	}
	f.older, x.futures = x.futures, f
}

func (c *cell) unlinkFuture(f *future) {
	if f.older != nil {
		f.older.newer = f.newer
	}
	if f.newer != nil {
		f.newer.older = f.older
	} else {
		c.extra().futures = f.older
	}
	f.older, f.newer = nil, nil
}

// hasSentFutures reports whether the actor waits for the outcome of an asynchronous call.
func (x *cellExt) hasSentFutures() bool {
	for f := x.futures; f != nil; f = f.older {
		if f.call != nil {
			return true
		}
	}
	return false
}
