// SPDX-License-Identifier: MIT

// Package otel records troupe's work as OpenTelemetry spans: client requests, calls between
// nodes, handlers, activations, saves, transactions and durable messages. See docs/operate/tracing.md.
//
//	cfg.Parts = append(cfg.Parts, otel.Part(provider, otel.Options{Ratio: 0.01}))
//
// provider is the game's own TracerProvider with its exporter. The package imports only the
// OpenTelemetry API, and sets no global state.
//
// Prefer [Part]; [New] is for a program without package server. [Options] sets the sampling,
// [Tracer.Follow] traces one player, and [Logs] adds trace IDs to the log.
//
// Keep the provider's default sampler. This package samples before any span exists, because even an
// unsampled span of the SDK costs more than a send.
package otel

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"go.opentelemetry.io/otel/trace"

	"github.com/troupe-go/troupe"
)

// Defaults of Options.
const (
	DefaultRatio     = 0.01
	DefaultPerSecond = 100
	DefaultMaxSpans  = 1000
)

// Options configures a Tracer. The zero value has the defaults.
type Options struct {
	// Ratio is the share of client calls that start a trace, up to 1. One-way requests and timers
	// start none unless Ratios names them. Defaults to DefaultRatio; -1 means none.
	Ratio float64
	// Ratios sets the share, from 0 to 1, by span name: "player/Move" for a request, "timer zone"
	// for the timers of a kind, "process guild/Pay" or "process trade" for a durable message or an
	// event whose sender was not traced.
	Ratios map[string]float64
	// PerSecond limits the traces that this Tracer starts. Defaults to DefaultPerSecond.
	PerSecond int
	// MaxSpans limits the spans of one trace on this Tracer. Work past the limit is not traced, so
	// the trace of actors that answer each other forever still ends. Defaults to DefaultMaxSpans.
	MaxSpans int
	// HideIDs omits actor keys and topic names, which may identify players.
	HideIDs bool
}

// Tracer implements troupe.Tracer. Use one for each node. Any goroutine may call its methods.
type Tracer struct {
	tracer trace.Tracer
	opts   Options
	ratios map[rootKey]float64

	followed atomic.Pointer[[]*following] // copied on write, under mu

	mu     sync.Mutex
	budget budget
	spans  spanCounts
}

// New returns a Tracer that records to provider. The provider's sampler should record all root
// spans and follow the parent otherwise, which is the SDK's default. New fails with
// troupe.ErrBadConfig.
func New(provider trace.TracerProvider, opts Options) (*Tracer, error) {
	switch {
	case provider == nil:
		return nil, fmt.Errorf("%w: otel.New needs a TracerProvider", troupe.ErrBadConfig)
	case opts.Ratio != -1 && !isShare(opts.Ratio):
		return nil, fmt.Errorf("%w: otel.Options.Ratio is %v: use a share up to 1, such as 0.01 for 1 %%, or -1 for none", troupe.ErrBadConfig, opts.Ratio)
	case opts.PerSecond < 0 || opts.MaxSpans < 0:
		return nil, fmt.Errorf("%w: otel.Options.PerSecond and MaxSpans must not be negative", troupe.ErrBadConfig)
	}
	ratios, err := parseRatios(opts.Ratios)
	if err != nil {
		return nil, err
	}
	opts.Ratio = cmp.Or(opts.Ratio, DefaultRatio)
	opts.PerSecond = cmp.Or(opts.PerSecond, DefaultPerSecond)
	opts.MaxSpans = cmp.Or(opts.MaxSpans, DefaultMaxSpans)
	return &Tracer{tracer: provider.Tracer("github.com/troupe-go/troupe"), opts: opts, ratios: ratios}, nil
}

// Begin implements troupe.Tracer.
func (t *Tracer) Begin(s troupe.SpanInfo) (context.Context, troupe.TraceContext, func(error)) {
	ctx := context.Background()
	if s.Parent.IsValid() {
		ctx = trace.ContextWithSpanContext(ctx, spanContextOf(s.Parent, s.Remote || s.Kind == troupe.SpanProcess))
		if s.Kind == troupe.SpanSubscriber {
			return ctx, s.Parent, func(error) {}
		}
		if !t.countSpan(s.Parent.TraceID) {
			return nil, troupe.TraceContext{}, nil
		}
	}
	name, kind := nameOf(&s)
	options := []trace.SpanStartOption{trace.WithSpanKind(kind), trace.WithAttributes(attributesOf(&s, t.opts.HideIDs)...)}
	if s.Link.IsValid() {
		options = append(options, trace.WithLinks(trace.Link{SpanContext: spanContextOf(s.Link, true)}))
	}
	ctx, span := t.tracer.Start(ctx, name, options...)
	tc, sampled := t.Current(ctx)
	if !sampled { // the provider's own sampler has dropped it
		span.End()
		return nil, troupe.TraceContext{}, nil
	}
	if !s.Parent.IsValid() {
		t.countSpan(tc.TraceID)
	}
	return ctx, tc, func(err error) {
		recordOutcome(span, s.Kind, err)
		span.End()
	}
}

// Current implements troupe.Tracer.
func (t *Tracer) Current(ctx context.Context) (troupe.TraceContext, bool) {
	sc := trace.SpanContextFromContext(ctx)
	if !sc.IsSampled() || !sc.IsValid() {
		return troupe.TraceContext{}, false
	}
	return troupe.TraceContext{TraceID: sc.TraceID(), SpanID: sc.SpanID(), Flags: byte(sc.TraceFlags() & standardFlags)}, true
}

// standardFlags are "sampled" and "random trace ID". Package troupe uses other bits for itself.
const standardFlags = 0x03

func spanContextOf(tc troupe.TraceContext, remote bool) trace.SpanContext {
	return trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: tc.TraceID, SpanID: tc.SpanID, TraceFlags: trace.TraceFlags(tc.Flags & standardFlags), Remote: remote,
	})
}

// Logs returns a handler that adds trace_id and span_id to the records of traced work, and passes
// them to next. Log with a context, as in InfoContext(ctx, ...). After WithGroup the IDs are inside
// the group.
func Logs(next slog.Handler) slog.Handler { return logHandler{next} }

type logHandler struct{ slog.Handler }

func (h logHandler) Handle(ctx context.Context, r slog.Record) error {
	if sc := trace.SpanContextFromContext(ctx); sc.IsValid() {
		r = r.Clone()
		r.AddAttrs(slog.String("trace_id", sc.TraceID().String()), slog.String("span_id", sc.SpanID().String()))
	}
	return h.Handler.Handle(ctx, r)
}

func (h logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return logHandler{h.Handler.WithAttrs(attrs)}
}

func (h logHandler) WithGroup(name string) slog.Handler { return logHandler{h.Handler.WithGroup(name)} }
