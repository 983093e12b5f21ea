// SPDX-License-Identifier: MIT

// Deferred replies: a handler returns, and its actor responds to the call on a later turn.

package troupe

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/instance"
)

// Reply is a deferred reply: the response to a call whose handler has returned. DeferReply creates it. Use it only
// on its actor's turn. It may be copied. The zero Reply has no caller.
type Reply[R any] struct{ state *deferredReply }

// DeferReply lets the running handler return without responding. The caller waits until the actor calls Send or
// Fail, and the actor handles other messages meanwhile. R is the handler's result, as for a Future. The results that
// the handler returns are ignored. If it returns an error or panics, the caller gets that error instead.
//
// The caller's deadline still applies. If the actor stops, restarts or moves first, the caller gets ErrCanceled at
// once. While a caller waits, the actor is not passivated for IdleAfter or MaxActive. For a one-way message, the
// Reply has no caller.
//
// DeferReply fails with ErrInStep in a step or an atomic handler. It fails with ErrBadHandler in a timer, hook or
// continuation, for a durable message, a room's command or a call back to a Reentrant actor, and if the reply is deferred already.
func DeferReply[R any](actor ActorHolder) (Reply[R], error) {
	state, err := deferReply(actor.actorBase().cell, reflect.TypeFor[R]())
	return Reply[R]{state}, err
}

// Send responds with a result. It fails with ErrCanceled if the Reply is no longer waiting, and the caller then
// does not get this result. A nil error does not prove that a caller on another node gets it. In a step or an atomic
// handler, Send fails with ErrInStep and the Reply stays open. Within the handler that has deferred, the response
// is sent when that handler returns nil.
func (r Reply[R]) Send(result R) error {
	if err := r.state.check(); err != nil {
		return err
	}
	reply := r.state.method.emptyReply()
	*(*R)(r.state.method.resultsIn(reply)) = result
	return r.state.respond(reply, cmp.Or(r.state.checkChanges(), r.state.isolate(reply)))
}

// Fail responds with an error, as if the handler had returned it. It fails like Send, and if err is nil.
func (r Reply[R]) Fail(err error) error { return r.state.fail(err) }

// Waiting reports whether the Reply is open and its caller may still wait. For a caller on another node, it
// knows only the deadline, and not a cancellation or a crash.
func (r Reply[R]) Waiting() bool { return r.state.isWaiting() }

var (
	errNoCaller   = fmt.Errorf("%w: the reply was sent already, or no caller waits for it", ErrCanceled)
	errNeverSent  = fmt.Errorf("%w: the actor has stopped, restarted or moved before its deferred reply", ErrCanceled)
	errDeferInTxn = fmt.Errorf("%w: a deferred reply would outlive a rollback", ErrInStep)
)

// deferredReply is the untyped state of a Reply. Only the turn of its actor accesses it.
type deferredReply struct {
	cell     *cell
	method   erased
	to       *meta // has the local or remote caller; nil for a one-way message, and once the reply is closed
	deadline int64 // node time; used for a remote caller
	span     *span // of the handler, if it is recorded; it ends with the reply

	// A response before the handler has returned waits for that, because the handler still writes to the call.
	inHandler bool
	early     *response
}

type response struct {
	reply pointer
	err   error
}

func deferReply(c *cell, result reflect.Type) (*deferredReply, error) {
	if c == nil {
		return nil, errNoSender
	}
	t := c.turn
	if err := c.checkDeferral(t, result); err != nil {
		return nil, err
	}
	n := c.kind.node
	r := &deferredReply{cell: c, method: t.at.m, inHandler: true}
	t.deferred = r
	switch m := t.meta; {
	case m == &t.inline: // the caller runs this turn, and has no call yet
		cl := n.beginCall(nil, m.deadline, nil)
		cl.m, cl.target, cl.meta.reply = r.method, c, m.reply
		r.to = &cl.meta
	case m != nil && m.call != nil:
		r.to = m
		n.releaseSlot(m.call) // a waiting caller is no load
	case m != nil && m.remote != nil:
		r.to, r.deadline = m, m.deadline
		if r.deadline == 0 {
			r.deadline = n.now() + int64(n.cfg.CallTimeout)
		}
		if remote, ok := m.remote.(*remoteReply); ok {
			remote.leave()
		}
	default:
		return r, nil
	}
	r.keepSpan(t.span, t.meta.deadline)
	x := c.extra()
	x.noteWaiting()
	if len(x.replies) == cap(x.replies) {
		x.dropClosedReplies()
		x.replies = slices.Grow(x.replies, len(x.replies)) // so that the next scan is far away
	}
	x.replies = append(x.replies, r)
	return r, nil
}

// checkChanges keeps a response from confirming changes that the end of the running turn will undo.
func (r *deferredReply) checkChanges() error {
	if r.inHandler || !r.cell.observed { // the end of the handler checks them before the response
		return nil
	}
	return r.cell.checkChanges()
}

// keepSpan makes s, which may be nil, last until the response or the caller's deadline, which is 0 for the default.
func (r *deferredReply) keepSpan(s *span, deadline int64) {
	if s == nil || s.end == nil {
		return
	}
	n := r.cell.kind.node
	timeout := n.cfg.CallTimeout
	if deadline != 0 {
		timeout = time.Duration(deadline - n.now())
	}
	r.span = s
	n.after(timeout, r.cell, func(c *cell) {
		c.markInspected() // this is no use of the actor
		r.endSpan(ErrTimeout)
	})
}

func (r *deferredReply) endSpan(err error) {
	r.span.finish(err)
	r.span = nil
}

func (c *cell) checkDeferral(t *runner, result reflect.Type) error {
	refuse := func(reason string) error { return fmt.Errorf("%w: DeferReply: %s", ErrBadHandler, reason) }
	switch {
	case c.uncommitted() != byNothing:
		return errDeferInTxn
	case t == nil || t.at == nil:
		return refuse("no handler is running; timers, hooks and continuations have no caller")
	case !c.kind.isHandler(t.at.m):
		return refuse("durable messages and messages of topics have no reply to defer")
	case t.isCallBack:
		return refuse("the actor waits for the caller of this call back, so it could not respond")
	case t.deferred != nil:
		return refuse("the reply is deferred already")
	}
	for _, a := range c.extra().attachments {
		if guard, ok := a.(instance.DeferralGuard); ok {
			if reason := guard.RefuseDeferral(t.at.m.Info().Name); reason != "" {
				return refuse(reason)
			}
		}
	}
	return checkResultType(t.at.m, result)
}

// isHandler reports whether m is one of the kind's own handlers, and not a message of the library.
func (k *kind) isHandler(m erased) bool {
	own, ok := k.byName[m.Info().Name]
	return ok && own.Info() == m.Info()
}

// isWaiting may be called with a nil r.
func (r *deferredReply) isWaiting() bool {
	switch {
	case r == nil || r.to == nil || r.early != nil:
		return false
	case r.to.call != nil:
		return r.to.call.IsWaiting()
	}
	return r.cell.kind.node.now() < r.deadline
}

// check returns the reason why the actor cannot respond now. r may be nil.
func (r *deferredReply) check() error {
	switch {
	case r == nil || r.to == nil || r.early != nil:
		return errNoCaller
	case r.cell.uncommitted() != byNothing:
		return errDeferInTxn
	}
	// Without a deadline of its own, a remote caller has its node's CallTimeout, which may exceed this node's.
	mayStillWait := r.to.remote != nil && r.to.deadline == 0
	if !mayStillWait && !r.isWaiting() {
		return errNoCaller
	}
	return nil
}

func (r *deferredReply) fail(cause error) error {
	if cause == nil {
		return fmt.Errorf("%w: Reply.Fail needs an error", ErrBadArguments)
	}
	if err := r.check(); err != nil {
		return err
	}
	return r.respond(nil, cause)
}

// respond closes an open reply, and takes ownership of reply.
func (r *deferredReply) respond(reply pointer, err error) error {
	if r.inHandler {
		r.early = &response{reply, err}
		return nil
	}
	to := r.to
	r.to = nil
	if !answer(r.method, to, reply, err) {
		r.endSpan(errNoCaller)
		return errNoCaller
	}
	r.endSpan(err)
	return nil
}

// endDeferral is called after a handler that has called DeferReply. err is the handler's error or panic. It
// reports whether the reply stays deferred. Otherwise the caller of endDeferral must respond.
func (t *runner) endDeferral(err error) (isDeferred bool) {
	r := t.deferred
	t.deferred = nil
	early := r.early
	r.inHandler, r.early = false, nil
	if err != nil {
		r.to = nil
		r.endSpan(err)
		return false
	}
	if early != nil {
		_ = r.respond(early.reply, early.err) // fails only if the caller has given up
	}
	return true
}

// endInlineDeferral is endDeferral for a turn on the caller's goroutine. It returns the call for which that
// caller must wait, or nil if the reply is not deferred.
func (t *runner) endInlineDeferral(err error) *call {
	n, cl := t.deferred.cell.kind.node, t.deferred.to.call
	if !t.endDeferral(err) {
		n.discardCall(cl)
		return nil
	}
	return cl
}

func (x *cellExt) dropClosedReplies() {
	x.replies = slices.DeleteFunc(x.replies, func(r *deferredReply) bool {
		isClosed := !r.isWaiting()
		if isClosed && !r.inHandler {
			r.endSpan(errNoCaller)
		}
		return isClosed
	})
}

// hasWaitingCallers reports whether the instance has a deferred reply that is waiting.
func (x *cellExt) hasWaitingCallers() bool {
	x.dropClosedReplies()
	return len(x.replies) > 0
}

// failAllReplies is called by a stopping node whose actors do not become idle. Some of them may wait for deferred
// replies that only a timer or an external message would send.
func (n *Node) failAllReplies() {
	n.pushToActorsThatWait(func(c *cell) { c.extra().failReplies() })
}

// failReplies is called when the instance ends, or is about to.
func (x *cellExt) failReplies() {
	for _, r := range x.replies {
		if r.to != nil && r.early == nil {
			_ = r.respond(nil, errNeverSent) // fails only if the caller has given up
		}
	}
	x.replies = nil
}
