// SPDX-License-Identifier: MIT

// Isolation: an actor with documents shares no memory with other code through a message.
//
// If the sender or the receiver of a message has documents, the sender copies the arguments before the send returns,
// and the receiver copies the results before its turn ends. Steps, durable messages, events and actor topics need no
// copy, because their sender encodes them at once.

package troupe

import (
	"context"
	"reflect"

	"github.com/troupe-go/troupe/internal/deepcopy"
	"github.com/troupe-go/troupe/internal/txn"
)

// copyPlans has the plans of a handler's arguments and results. Each is nil if its struct refers to no data.
type copyPlans struct {
	args, reply *deepcopy.Plan
}

// copyPlanOf returns the plan of the argument or result struct of a Method. The node's own messages have none,
// because their data is encoded and never changes.
func copyPlanOf(t reflect.Type) *deepcopy.Plan {
	if home := t.PkgPath(); home != reflect.TypeFor[takeArgs]().PkgPath() && home != reflect.TypeFor[txn.Visit]().PkgPath() {
		return new(deepcopy.Cache).For(t, home)
	}
	return nil
}

// hasDocuments may be called on any goroutine, and with a nil cell.
func (c *cell) hasDocuments() bool { return c != nil && c.kind.hasDocuments.Load() }

// isolates reports whether a message from an actor, which may be nil, to c must be copied.
func (c *cell) isolates(from *cell) bool { return c.hasDocuments() || from.hasDocuments() }

// isolates reports whether a message must be copied. ctx may be nil. It identifies an actor that sends as its node.
func (h *sending) isolates(ctx context.Context) bool {
	switch {
	case h.kind == nil:
		return false
	case h.kind.hasDocuments.Load() || h.from.hasDocuments():
		return true
	}
	return h.from == nil && ctx != nil && h.node.inherit(ctx).cell.hasDocuments()
}

// isolateArgs copies the arguments of the new message e, if that is necessary.
func (h *sending) isolateArgs(ctx context.Context, e *envelope) {
	if e.m.copyPlans().args != nil && h.isolates(ctx) {
		*e = e.m.copyArgs(*e)
	}
}

// isolateLate is called before the handler of e. If the type of an actor does not show its documents, a message
// may have been sent before the kind's first load, and so without a copy.
func (c *cell) isolateLate(e *envelope) {
	if c.observed && !c.kind.declaresDocuments {
		copyArgsInPlace(e)
	}
}

// copyArgsInPlace is a function of its own, so that isolateLate is inlined.
//
//go:noinline
func copyArgsInPlace(e *envelope) {
	if e.m.copyPlans().args != nil {
		*e = e.m.copyArgs(*e)
	}
}

// replyForm is the form in which a caller on this node needs the results of its call.
type replyForm uint8

const (
	replyShared           replyForm = iota // unless the callee has documents
	replyCopied                            // the caller has documents
	replyEncoded                           // the caller is CallEncoded
	replyEncodedForClient                  // likewise, with AccessClient
)

// replyFormFor returns the form for a call by an actor, which may be nil.
func (h *sending) replyFormFor(caller *cell) replyForm {
	if h.reply == replyShared && caller.hasDocuments() {
		return replyCopied
	}
	return h.reply
}

// encode returns the encoding of a reply of m, which is never nil.
func (f replyForm) encode(m erased, reply pointer) ([]byte, error) {
	if f == replyEncodedForClient {
		return encodeClientReply([]byte{}, m, reply)
	}
	return m.encodeReply([]byte{}, reply)
}

// isolateReply is called on the turn with the successful reply of m, which is not in a scratch. Afterward the caller
// needs no data of the actor. It must read encoded instead of the reply, unless that is nil.
func (c *cell) isolateReply(m erased, reply pointer, form replyForm) (encoded []byte, err error) {
	if form >= replyEncoded {
		return form.encode(m, reply)
	}
	if plan := m.copyPlans().reply; plan != nil && (form == replyCopied || c.hasDocuments()) {
		plan.Detach(m.resultsIn(reply))
	}
	return nil, nil
}

// isolateForCall is isolateReply for the caller that waits in cl.
func (c *cell) isolateForCall(cl *call, m erased, reply pointer) (err error) {
	cl.encoded, err = c.isolateReply(m, reply, cl.meta.reply)
	return err
}

// isolate is isolateReply for Reply.Send. The handler that has deferred can go on after an early response, so even
// a caller on another node needs a copy then.
func (r *deferredReply) isolate(reply pointer) (err error) {
	switch {
	case r.to.call != nil:
		err = r.cell.isolateForCall(r.to.call, r.method, reply)
	case r.inHandler:
		_, err = r.cell.isolateReply(r.method, reply, replyCopied)
	}
	return err
}

func (m *typeless) copyPlans() *copyPlans     { return &m.copies }
func (m *handlerTypes) copyPlans() *copyPlans { return &m.copies }

func (m *typeless) copyArgs(e envelope) envelope {
	if m.inline() { // a pointer into e would move e to the heap
		a := m.newArgs()
		m.unload(&e, a)
		m.copies.args.Detach(a)
		m.load(&e, a)
		m.release(a, true)
		return e
	}
	if e.words[0] == sharedArgs {
		e = m.clone(e)
	}
	m.copies.args.Detach(e.ptr)
	return e
}

func (m rotated) copyArgs(e envelope) envelope {
	m.unpack(&e)
	return m.typeless.copyArgs(e)
}

func (m *directMethod) copyArgs(e envelope) envelope {
	m.copies.args.Detach(e.ptr)
	return e
}

func (m *reflectMethod) copyArgs(e envelope) envelope {
	m.copies.args.Detach((*reflectStruct)(e.ptr).data)
	return e
}
