// SPDX-License-Identifier: MIT

// Spans of turns, calls, timers and durable messages. Work that is not sampled has no span and
// no trace context, and reaches this file only to be sampled.

package troupe

import (
	"context"
	"time"
)

// span is traced work. On a node without a Tracer it only carries the parent's trace context.
type span struct {
	node   *Node
	kind   SpanKind
	trace  TraceContext
	values context.Context // the Tracer's, or nil
	end    func(error)     // the Tracer's, or nil
}

// spanContext adds a span to a context without changing its deadline or cancellation.
type spanContext struct {
	context.Context
	span *span
}

// Value returns the span, and the values of the Tracer before those of the outer context.
func (c *spanContext) Value(key any) any {
	if _, ok := key.(traceKey); ok {
		return c.span
	}
	if values := c.span.values; values != nil {
		if v := values.Value(key); v != nil {
			return v
		}
	}
	return c.Context.Value(key)
}

// in returns ctx with the span, which may be nil.
func (s *span) in(ctx context.Context) context.Context {
	if s == nil {
		return ctx
	}
	return &spanContext{ctx, s}
}

// context returns the trace context for messages, or nil if s is nil.
func (s *span) context() *TraceContext {
	if s == nil {
		return nil
	}
	return &s.trace
}

// finish ends the span, which may be nil.
func (s *span) finish(err error) {
	if s != nil && s.end != nil {
		defer s.node.guardTracer()
		s.end(soundError(err))
	}
}

// guardTracer is deferred around calls of the Tracer.
func (n *Node) guardTracer() {
	if v := recover(); v != nil {
		n.callbackPanicked("Config.Tracer", v)
		n.metrics.Add(CountPanics, "", 1)
	}
}

// beginSpan starts a span below info.Parent. It returns nil if the Tracer ends the trace here.
func (n *Node) beginSpan(info *SpanInfo) *span {
	if n.cfg.Tracer == nil || !info.Parent.Sampled() || !info.Parent.IsValid() {
		return &span{node: n, kind: info.Kind, trace: info.Parent}
	}
	return n.recordSpan(info)
}

func (n *Node) recordSpan(info *SpanInfo) *span {
	defer n.guardTracer()
	info.Node = n.name
	s := &span{node: n, kind: info.Kind}
	if s.values, s.trace, s.end = n.cfg.Tracer.Begin(*info); !s.trace.IsValid() {
		return nil
	}
	s.trace.Flags |= info.Parent.Flags & traceLinked
	if info.Link.IsValid() {
		s.trace.Flags |= traceLinked
	}
	return s
}

// sampleSpan starts a trace, or returns nil.
func (n *Node) sampleSpan(info *SpanInfo) *span {
	if n.cfg.Tracer == nil {
		return nil
	}
	defer n.guardTracer()
	if info.Node = n.name; !n.cfg.Tracer.Sample(*info) {
		return nil
	}
	return n.recordSpan(info)
}

// startSpan is StartSpan. It returns nil if the work is not traced.
func (n *Node) startSpan(ctx context.Context, info *SpanInfo) *span {
	switch {
	case info.Parent.Flags&traceDeferred != 0:
		info.Link, info.Parent = info.Parent, TraceContext{}
		return n.sampleSpan(info)
	case info.Parent.IsValid():
		return n.beginSpan(info)
	case info.Kind == SpanRequest || info.Kind == SpanProcess:
		return n.sampleSpan(info)
	}
	parent := n.traceIn(ctx)
	if parent == nil {
		return nil
	}
	info.Parent = *parent
	return n.beginSpan(info)
}

// traceIn returns the trace context of work under ctx, or nil.
func (n *Node) traceIn(ctx context.Context) *TraceContext {
	switch c := ctx.(type) {
	case *turnContext, *cellContext:
		return nil
	case *spanContext:
		return &c.span.trace
	}
	found := ctx.Value(traceKey{})
	if tc, ok := found.(*TraceContext); ok {
		return tc
	}
	own, _ := found.(*span)
	if n.cfg.Tracer != nil {
		if tc, ok := n.currentSpan(ctx); ok {
			current := tc // allocates only here
			if own != nil {
				current.Flags |= own.trace.Flags & traceLinked
			}
			return &current
		}
	}
	return own.context()
}

func (n *Node) currentSpan(ctx context.Context) (tc TraceContext, ok bool) {
	defer n.guardTracer()
	return n.cfg.Tracer.Current(ctx)
}

// turnSpan returns the span of the running turn, or nil. c may be nil.
func (c *cell) turnSpan() *span {
	if c == nil || !c.kind.node.traced.Load() || c.turn == nil {
		return nil
	}
	return c.turn.span
}

// trace returns the trace context for a message without a context of its own, or nil.
func (h *sending) trace() *TraceContext {
	if h.ctx != nil {
		if tc := h.node.traceIn(h.ctx); tc != nil {
			return tc
		}
	}
	return h.from.turnSpan().context()
}

// enter makes s, which may be nil, the span of the running turn, and returns ctx with it.
func (t *runner) enter(ctx context.Context, s *span) context.Context {
	if t.span = s; s != nil && !s.node.traced.Load() {
		s.node.traced.Store(true)
	}
	return s.in(ctx)
}

// endSpan ends the span of the running turn, if there is one and no deferred reply has taken it over.
func (t *runner) endSpan(err error) {
	if t.span != nil {
		t.finishSpan(err)
	}
}

func (t *runner) finishSpan(err error) {
	s := t.span
	t.span = nil
	if t.deferred == nil || t.deferred.span != s {
		s.finish(err)
	}
}

// traceTurn starts the span of a handler whose message has a trace context.
func (c *cell) traceTurn(ctx context.Context, t *runner, e *envelope, m *meta, oneWay bool) context.Context {
	n, method := c.kind.node, e.m.Info()
	info := SpanInfo{Kind: SpanTurn, To: c.ref(), Method: c.spanMethod(e), From: m.from, OneWay: oneWay, Remote: m.hops > 0, Parent: *m.trace}
	if method.Number == 0 || method.Number == topicMessageNumber { // see Subscribe
		info.Kind = SpanSubscriber
	}
	if m.queued != 0 {
		info.Wait = time.Duration(n.now() - m.queued)
	}
	return t.enter(ctx, n.beginSpan(&info))
}

// traceCall starts the caller's span if the target may be on another node, and returns the trace
// context for the request.
func (h *sending) traceCall(c *cell, e *envelope, parent *TraceContext, w *waiting) *TraceContext {
	x := c.ext.Load()
	if !(c.kind.clustered && c.where.Load() != whereHere || x != nil && x.foreign != "") {
		return parent
	}
	w.span = h.node.beginSpan(&SpanInfo{Kind: SpanCall, To: h.ref, Method: c.spanMethod(e), Parent: *parent})
	return w.span.context()
}

// tracedTimer returns the function for a timer that the turn with the span by sets. With a
// Tracer the function starts a new trace with a link, because a trace should end when its request
// does. Without one it continues the trace.
func (c *cell) tracedTimer(by *span, fn func(context.Context)) func(context.Context) {
	if by.kind == SpanTimer || by.trace.Flags&traceLinked != 0 {
		return fn
	}
	n, trace := c.kind.node, by.trace
	return func(ctx context.Context) {
		switch t := c.turn; {
		case t.span != nil: // sampled already
		case n.cfg.Tracer == nil || !trace.Sampled():
			ctx = t.enter(ctx, &span{node: n, kind: SpanTimer, trace: trace})
		default:
			ctx = t.enter(ctx, n.sampleSpan(&SpanInfo{Kind: SpanTimer, To: c.ref(), Link: trace}))
		}
		fn(ctx) // runTimerFunc ends the span
	}
}

// continueSpan runs fn, a continuation on the actor's turn, so that its messages belong to the trace
// of s, which may be nil.
func (c *cell) continueSpan(s *span, fn func()) {
	if t := c.turn; s != nil {
		t.span = s
		defer func() { t.span = nil }()
	}
	c.runChanges(fn)
}

// postTraced puts a durable message or an event into an outbox. parent may be nil.
func (n *Node) postTraced(box Postbox, l Letter, parent *TraceContext) error {
	if parent == nil {
		return box.Post(l)
	}
	s := n.beginSpan(&SpanInfo{Kind: SpanSend, To: l.To, Method: l.Method, Parent: *parent})
	if s != nil {
		switch trace := s.trace; {
		case l.At <= time.Now().UnixMicro():
			l.Trace = trace.Traceparent()
		case trace.Sampled() && trace.Flags&traceLinked == 0:
			trace.Flags |= traceDeferred
			l.Trace = trace.Traceparent()
		}
	}
	err := box.Post(l)
	s.finish(err)
	return err
}

// openTraced is kind.open in the trace of the durable message.
func (c *cell) openTraced(ctx context.Context, self any, a *Arrival) error {
	n := c.kind.node
	if a.Skip || a.Trace == "" && n.cfg.Tracer == nil {
		return c.kind.open(ctx, self, a)
	}
	parent, _ := ParseTraceparent(a.Trace)
	s := n.startSpan(ctx, &SpanInfo{Kind: SpanProcess, To: c.ref(), Method: a.Method, OneWay: true, Parent: parent})
	t, err := c.turn, ErrPanic // unless the handler returns
	outer := t.span
	defer func() {
		t.endSpan(err)
		t.span = outer
	}()
	err = c.kind.open(t.enter(ctx, s), self, a)
	return err
}
