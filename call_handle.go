// SPDX-License-Identifier: MIT

package troupe

import (
	"context"

	"github.com/troupe-go/troupe/internal/core/mpsc"
)

// Caller is the sender of a message: a *Node, or an actor (any struct that embeds Actor). Calls
// from an actor carry the call chain, so that a call cycle fails instead of deadlocking. Use an
// actor as the Caller only on its own turn.
type Caller interface {
	// callerOf returns the node, and the actor if it is one.
	callerOf() (*Node, *cell)
}

// Handle is a resolved reference to one actor. Generated references embed it. It is a small
// value that caches the location of an actor on this node, so keep it if you send often. A
// handle does not keep its actor in memory, and stays valid when the actor is passivated,
// restarted or moved. After a passivation, each message through it costs a lookup.
//
// The zero Handle refuses every message with ErrNoActor.
//
// Used by generated code; applications rarely need it.
type Handle struct {
	// The compiler keeps a struct of at most four words in registers. A larger one is copied five times on its
	// way from PlayerOf to Post. So to has three forms, and only the last one is allocated:
	//
	//   - The target's *cell, which has the key. id is then an index of kind.templates.
	//   - A constant *sending without a sender and a key, for a target with the integer key id and no known cell.
	//   - A whole sending, for With and all other targets. It is no pointer, so that equal handles compare equal.
	to   any
	from *cell // nil when sent from the node
	id   int64
}

// The bits of an index of kind.templates.
const (
	templateNamesNode = 1 << iota
	templateWhileDraining
	templateCount
)

// initTemplates fills k.templates.
func (k *kind) initTemplates() {
	for i := range k.templates {
		t := &k.templates[i]
		t.node, t.kind, t.ref.Kind, t.whileDraining = k.node, k, k.name, i&templateWhileDraining != 0
		if i&templateNamesNode != 0 {
			t.ref.Node = k.node.name
		}
	}
}

// HandleOf returns a handle to ref. It never fails: an unknown kind is reported
// by the first message.
//
// Used by generated code; applications rarely need it.
func HandleOf(from Caller, ref Ref) Handle {
	n, sender := callerNode(from)
	if n == nil {
		return wholeHandle(sendingOf(from, ref))
	}
	k := n.kindOf(ref.Kind)
	if k == nil {
		return wholeHandle(sendingOf(from, ref))
	}
	var template int64
	if takenWhileDraining(from, sender) {
		template = templateWhileDraining
	}
	if ref.Node != "" {
		if ref.Node != n.name {
			return k.foreignHandle(from, ref)
		}
		template |= templateNamesNode
	}
	if c := cellOf(k.registry.Peek(ref.ID, ref.Name)); c != nil && c.key.ID == ref.ID {
		return Handle{c, sender, template}
	}
	if ref.Name != "" {
		return wholeHandle(sendingOf(from, ref))
	}
	return Handle{&k.templates[template], sender, ref.ID}
}

// foreignTemplate is a key of kind.foreignTemplates.
type foreignTemplate struct {
	node          string
	whileDraining bool
}

// maxForeignTemplates bounds kind.foreignTemplates. A template is never replaced, because handles compare by its address.
const maxForeignTemplates = 4096

// foreignHandle is HandleOf for a Ref that names another node.
func (k *kind) foreignHandle(from Caller, ref Ref) Handle {
	s := sendingOf(from, ref)
	if ref.Name != "" {
		return wholeHandle(s)
	}
	template, ok := k.foreignTemplates.Load(foreignTemplate{ref.Node, s.whileDraining})
	if !ok {
		if k.foreignTemplateCount.Add(1) > maxForeignTemplates {
			return wholeHandle(s)
		}
		made := s
		made.from, made.ref.ID = nil, 0
		template, _ = k.foreignTemplates.LoadOrStore(foreignTemplate{ref.Node, s.whileDraining}, &made)
	}
	return Handle{template, s.from, ref.ID}
}

// wholeHandle returns the allocated form of a Handle.
func wholeHandle(s sending) Handle { return Handle{to: s, from: s.from} }

// open expands h into the zero *s.
func (h Handle) open(s *sending) {
	switch to := h.to.(type) {
	case *cell:
		*s = to.kind.templates[h.id]
		s.from, s.to, s.ref.ID, s.ref.Name = h.from, to, to.key.ID, to.name()
	case *sending:
		*s = *to
		s.from, s.ref.ID = h.from, h.id
	case sending:
		*s = to
	}
}

// opened is open for code that is not hot.
func (h Handle) opened() (s sending) {
	h.open(&s)
	return s
}

// HandleNamed is HandleOf for a string key; see Name.
//
// Used by generated code; applications rarely need it.
func HandleNamed(from Caller, kind, name string) Handle { return HandleOf(from, Name(kind, name)) }

// Ref returns the Ref of the handle's actor.
//
// Used by generated code; applications rarely need it.
func (h Handle) Ref() Ref { return h.opened().ref }

// With returns a handle whose one-way sends carry the trace context of ctx, instead of that of the
// sender's turn. A send that waits for mailbox capacity (see Wait) gives up when ctx ends. With
// allocates, so keep its result for a series of sends.
//
// Used by generated code; applications rarely need it.
func (h Handle) With(ctx context.Context) Handle {
	s := h.opened()
	s.ctx = ctx
	return wholeHandle(s)
}

// Post sends a one-way message. Generated Send methods call it. It returns once the message is
// in the mailbox, or queued for another node. A nil error does not mean that the handler
// succeeds. Post allocates nothing for an actor on the same node when the arguments fit into
// the envelope or their pooled struct, except for the copy of their slices, maps and pointers if the sender
// or the receiver has documents. It blocks only if the mailbox fills; see Overflow. Unless the
// actor is on this node, Post fails with ErrEncoding for arguments such as invalid UTF-8.
//
// Used by generated code; applications rarely need it.
func Post[A, R any](h Handle, m *Method[A, R], args A) error {
	var j job
	j.env.m = &m.core
	at := m.core.inside(&j.env)
	if at == nil {
		if m.core.pointerAt.Load() != 0 {
			copied := args // the address of args would keep it out of registers
			if h.postRotated(&m.core, pointer(&copied)) {
				return nil
			}
		}
		at = argsOutside(m, &j.env)
	}
	*(*A)(at) = args
	return h.post(&m.core, &j)
}

// post sends j.env, a message for m, and takes ownership of it.
func (h Handle) post(m *typeless, j *job) error {
	if c := h.cell(); c != nil {
		needsCopy := m.copies.args != nil && c.isolates(h.from)
		if !needsCopy && c.postNear(h.from, m, j) {
			return nil
		}
	}
	var s sending
	h.open(&s)
	return s.post(m, j)
}

// cell returns the target's cell, or nil. The cell may be gone.
func (h Handle) cell() *cell {
	if c, ok := h.to.(*cell); ok {
		return c
	}
	return h.laterCell()
}

// laterCell finds a cell that was created after the handle, as by its first message.
func (h Handle) laterCell() *cell {
	template, ok := h.to.(*sending)
	if !ok || template.ref.Node != "" {
		return nil
	}
	return cellOf(template.kind.registry.Peek(h.id, ""))
}

// postNear is the fast path of a send to an actor on this node. It reports false if the message in j.env needs the
// general path, and then leaves j unchanged.
//
// In a cluster, the actor can lose its lease or move away at any time. The message is then in the same cell as
// after the general path. Its consumer checks the lease before the handler, and forwards messages in order (D1, D2).
func (c *cell) postNear(from *cell, m *typeless, j *job) bool {
	k := c.kind
	isHere := k.near || k.direct && c.where.Load() == whereHere
	carriesContext := from.turnSpan() != nil || from.uncommitted() >= byFallback
	mayOvertake := c.hasWaiters() && k.node.cluster != nil // K1
	if !isHere || carriesContext || mayOvertake || k.node.draining.Load() {
		return false
	}
	e := &j.env
	if k.clustered && from != nil && from.kind.clustered {
		e.meta = from.stamp() // see sending.stamp
	}
	var r mpsc.PushResult
	if len(m.sizing) == 0 || k.limitBytes < 0 {
		r = asQueue(&c.queue).PushOrAcquire(e)
	} else {
		r = c.pushSizedOrAcquire(e, e.payloadBytes())
	}
	switch r {
	case mpsc.Pushed:
	case mpsc.Acquired:
		c.start(j, from)
	case mpsc.PushedFirst:
		c.afterPush(r, from)
	case mpsc.PushedAhead:
		c.slowSender(from)
	default:
		e.meta = nil
		return false
	}
	return true
}

// Invoke calls a method and waits for its reply. Generated call methods use it. The deadline is
// that of ctx, or else Config.CallTimeout from now. Errors have type *CallError. A handler's
// own error is wrapped unchanged on the same node, and as a *UserError from another node.
//
// Used by generated code; applications rarely need it.
func Invoke[A, R any](ctx context.Context, h Handle, m *Method[A, R], args A) (reply R, err error) {
	var s sending
	h.open(&s)
	e, w := envelope{m: &m.core}, waiting{}
	at := m.core.inside(&e)
	if at == nil {
		at = argsOutside(m, &e)
	}
	*(*A)(at) = args
	if m.core.copies.args != nil {
		s.isolateArgs(ctx, &e)
	}
	if c := s.ask(ctx, &e, &w); c != nil {
		// The receive is inlined here. After a goroutine switch, the CPU mispredicts the return to
		// each frame that was entered before it.
		<-c.Ended
	}
	r, err := s.answered(ctx, &m.core, &w)
	if err != nil {
		return reply, err
	}
	reply = *(*R)(r.at)
	s.node.release(&m.core, r)
	return reply, nil
}
