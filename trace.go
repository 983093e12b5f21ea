// SPDX-License-Identifier: MIT

// The public API of distributed tracing. trace_span.go has the hooks that call it.

package troupe

import (
	"context"
	"encoding/hex"
	"fmt"
	"time"
)

// TraceContext is a W3C trace context. If a handler's message has one, the handler's calls,
// sends, published messages, durable messages and off-turn work carry it on. So does OnActivate
// of an actor that the message activates. Read it with TraceOf.
type TraceContext struct {
	TraceID [16]byte
	SpanID  [8]byte
	// Flags has the W3C sampled flag in its lowest bit. A node with a Tracer uses the two highest
	// bits for itself.
	Flags byte
}

// The bits of TraceContext.Flags.
const (
	traceSampled = 0x01
	// traceDeferred marks a durable message that was scheduled for later. Its handler starts a
	// new trace with a link.
	traceDeferred = 0x40
	// traceLinked marks a trace that a link started. Its own deferred work is not traced, so that
	// a timer or reminder that sets itself again is not sampled forever.
	traceLinked = 0x80
)

// Sampled reports whether the trace is recorded.
func (tc TraceContext) Sampled() bool { return tc.Flags&traceSampled != 0 }

// IsValid reports whether neither ID is zero.
func (tc TraceContext) IsValid() bool { return tc.TraceID != [16]byte{} && tc.SpanID != [8]byte{} }

// Traceparent returns the value of the W3C traceparent header, or "" if tc is not valid.
func (tc TraceContext) Traceparent() string {
	if !tc.IsValid() {
		return ""
	}
	return fmt.Sprintf("00-%x-%x-%02x", tc.TraceID, tc.SpanID, tc.Flags)
}

// ParseTraceparent parses the value of a W3C traceparent header. It returns the zero
// TraceContext and false for malformed text and for IDs of zeros.
func ParseTraceparent(text string) (TraceContext, bool) {
	const size = 55 // later versions may append fields
	if len(text) < size || text[2] != '-' || text[35] != '-' || text[52] != '-' {
		return TraceContext{}, false
	}
	b, err := hex.DecodeString(text[:2] + text[3:35] + text[36:52] + text[53:size])
	if err != nil || b[0] == 0xff || len(text) > size && (b[0] == 0 || text[size] != '-') {
		return TraceContext{}, false
	}
	tc := TraceContext{TraceID: [16]byte(b[1:17]), SpanID: [8]byte(b[17:25]), Flags: b[25]}
	if !tc.IsValid() {
		return TraceContext{}, false
	}
	return tc, true
}

// traceKey finds the innermost *TraceContext of WithTrace, or *span.
type traceKey struct{}

// WithTrace returns a context whose calls carry the trace context tc to their
// targets, through every hop. For one-way sends, pass the context to With of the reference.
func WithTrace(ctx context.Context, tc TraceContext) context.Context {
	return context.WithValue(ctx, traceKey{}, &tc)
}

// TraceOf returns the trace context of a handler's context, or of one made by
// WithTrace.
func TraceOf(ctx context.Context) (TraceContext, bool) {
	switch found := ctx.Value(traceKey{}).(type) {
	case *TraceContext:
		return *found, true
	case *span:
		return found.trace, true
	}
	return TraceContext{}, false
}

// Tracer records spans; see Config.Tracer. Package observe/otel implements it for
// OpenTelemetry. The methods are called concurrently and must not block. A panic in one of them
// is logged, and costs the span.
type Tracer interface {
	// Sample decides whether work without a parent starts a trace: a client's request, a timer,
	// or a durable message. It is called for all such work, so it should not allocate.
	Sample(s SpanInfo) bool
	// Begin starts a span. The values of the returned context become visible in the context of
	// the work. end is called exactly once, also after a panic. If the TraceContext is not valid,
	// the trace stops here: the work is not traced, and end is not called.
	Begin(s SpanInfo) (values context.Context, tc TraceContext, end func(error))
	// Current returns the innermost sampled span in ctx, which the game may have started. It is
	// called for every call with a context that is not a handler's own, so it should not allocate.
	Current(ctx context.Context) (TraceContext, bool)
}

// SpanKind is the kind of work that a span covers.
type SpanKind uint8

// The kinds of spans.
const (
	// SpanRequest is a client's request at the gate. From is the player.
	SpanRequest SpanKind = iota + 1
	// SpanCall is the caller's wait for an actor that is not known to be active on this node.
	SpanCall
	// SpanTurn is a handler.
	SpanTurn
	// SpanActivate is OnActivate.
	SpanActivate
	// SpanTimer is the function of After, Every or Cron.
	SpanTimer
	// SpanPublish is Publish. Method is the topic.
	SpanPublish
	// SpanSubscriber is a subscriber's function. A topic may have thousands of subscribers, so a
	// Tracer should return the parent instead of a new span.
	SpanSubscriber
	// SpanStore is the loading, saving or deleting of documents. Method is "load", "save" or
	// "delete", and Collection is the document type.
	SpanStore
	// SpanSend is the sending of a durable message, or of an event if To is zero.
	SpanSend
	// SpanProcess is one attempt to process a durable message, or an event if To is zero.
	SpanProcess
	// SpanTransaction is Atomically.
	SpanTransaction
)

// SpanInfo describes work to a Tracer. It never has arguments or results.
type SpanInfo struct {
	Kind SpanKind
	// Node is the name of the node that does the work.
	Node string
	// To is the actor that does the work or receives the message.
	To     Ref
	Method string
	// From is the sender, if it is known.
	From Ref
	// Collection is the name of the document type of a SpanStore.
	Collection string
	// OneWay reports that no caller waits for a reply. Remote reports that the message came from
	// another node.
	OneWay, Remote bool
	// Parent is the parent span. It is zero for work that starts a trace.
	Parent TraceContext
	// Link is the span that scheduled this work for later, or zero.
	Link TraceContext
	// Wait is the time that the message of a SpanTurn has waited on this node.
	Wait time.Duration
}

// StartSpan starts a span for work that the node or actor from does. The parent is s.Parent, or
// else the span of ctx. Without a parent, a SpanRequest or SpanProcess starts a trace if the
// Tracer samples it. Call end exactly once. If the work is not traced, StartSpan returns ctx
// itself and does not allocate.
//
// Used by packages gate, orm and mq; applications use the API of their tracer.
func StartSpan(ctx context.Context, from Caller, s SpanInfo) (_ context.Context, end func(error)) {
	n, c := callerNode(from)
	if n == nil {
		return ctx, endNothing
	}
	c.beforeBlocking()
	started := n.startSpan(ctx, &s)
	if started == nil {
		return ctx, endNothing
	}
	return started.in(ctx), started.finish
}

func endNothing(error) {}
