// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// traceLog has the first byte of the trace ID that each piece of work has seen.
type traceLog struct{ sync.Map }

// TraceRelay notes the trace context of all its work.
type TraceRelay struct{ troupe.Actor }

func (r *TraceRelay) note(ctx context.Context, what string) {
	log, _ := troupe.Service[*traceLog](r.Node())
	tc, _ := troupe.TraceOf(ctx)
	log.Store(fmt.Sprint(what, " ", r.ID()), tc.TraceID[0])
}

func (r *TraceRelay) OnActivate(ctx context.Context) error {
	r.note(ctx, "activate")
	_, err := troupe.Subscribe(r, "topic", r.note)
	return err
}

func (r *TraceRelay) Note(ctx context.Context, what string) error {
	if _, limited := ctx.Deadline(); limited {
		what += " with a deadline"
	}
	r.note(ctx, what)
	return nil
}

func (r *TraceRelay) Panic(context.Context) error { panic("a bug") }

func (r *TraceRelay) Spread(ctx context.Context) error {
	r.After(time.Second, func(ctx context.Context) {
		r.note(ctx, "timer")
		r.After(time.Second, func(ctx context.Context) { r.note(ctx, "second timer") })
	})
	return errors.Join(
		troupe.SendFrom(r, troupe.ID("relay", 2), "Note", "send"),
		troupe.CallFrom(ctx, r, troupe.ID("relay", 2), "Note", nil, "call"),
		troupe.Publish(r, "topic", "topic"),
		troupe.Go(r, func(ctx context.Context) (int, error) {
			r.note(ctx, "work")
			return 0, nil
		}, func(int, error) { _ = troupe.SendFrom(r, troupe.ID("relay", 2), "Note", "continuation") }),
	)
}

// brokenTracer panics in one of its functions.
type brokenTracer struct {
	in           string
	begun, ended atomic.Int64
}

func (b *brokenTracer) check(name string) {
	if b.in == name {
		panic("the tracer has a bug")
	}
}

func (b *brokenTracer) Sample(troupe.SpanInfo) bool {
	b.check("Sample")
	return true
}

func (b *brokenTracer) Current(context.Context) (troupe.TraceContext, bool) {
	b.check("Current")
	return troupe.TraceContext{}, false
}

func (b *brokenTracer) Begin(troupe.SpanInfo) (context.Context, troupe.TraceContext, func(error)) {
	b.check("Begin")
	b.begun.Add(1)
	return context.Background(), someTrace, func(error) {
		b.ended.Add(1)
		b.check("end")
	}
}

var someTrace = troupe.TraceContext{TraceID: [16]byte{7}, SpanID: [8]byte{1}, Flags: 1}

// spreadTrace runs Spread in a trace, and returns what all work has seen.
func spreadTrace(t *testing.T, tracer troupe.Tracer, options ...troupe.Option) map[string]byte {
	var log traceLog
	c := troupetest.Start(t, troupetest.Config{
		Kinds: func(int) []troupe.Kind {
			return []troupe.Kind{troupe.Virtual[TraceRelay]("relay", append(options, troupe.PlaceBy(byID))...)}
		},
		Node:  func(_ int, cfg *troupe.Config) { cfg.Tracer = tracer },
		Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, &log) },
	})
	n, traced := c.Node(0), troupe.WithTrace(t.Context(), someTrace)
	require.NoError(t, n.Call(t.Context(), troupe.ID("relay", 1), "Note", nil, "first"))
	require.ErrorIs(t, n.Call(traced, troupe.ID("relay", 0), "Panic", nil), troupe.ErrPanic)
	time.Sleep(5 * time.Second)
	require.NoError(t, n.Call(traced, troupe.ID("relay", 0), "Spread", nil))
	time.Sleep(5 * time.Second)
	require.NoError(t, n.Send(troupe.ID("relay", 0), "Note", "later"))
	synctest.Wait()
	seen := make(map[string]byte)
	log.Range(func(what, id any) bool {
		seen[what.(string)] = id.(byte)
		return true
	})
	return seen
}

func TestTraceContextWithoutTracer(t *testing.T) {
	for name, options := range map[string][]troupe.Option{"plain": nil, "inline": {troupe.Inline()}, "reentrant": {troupe.Reentrant()}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				seen := spreadTrace(t, nil, options...)
				for what, id := range map[string]byte{
					"activate 1": 0, "activate 2": 7, "send 2": 7, "call with a deadline 2": 7, "topic 0": 7, "topic 1": 7,
					"work 0": 7, "continuation 2": 7, "timer 0": 7, "second timer 0": 0, "later 0": 0,
				} {
					require.Contains(t, seen, what)
					require.Equal(t, id, seen[what], what)
				}
			})
		})
	}
}

func TestPanicInTracerCostsOnlySpans(t *testing.T) {
	for _, in := range []string{"nothing", "Sample", "Current", "Begin", "end"} {
		t.Run(in, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracer := &brokenTracer{in: in}
				seen := spreadTrace(t, tracer)
				for _, what := range []string{"send 2", "topic 1", "continuation 2", "second timer 0"} {
					require.Contains(t, seen, what)
				}
				require.Equal(t, tracer.begun.Load(), tracer.ended.Load())
				require.Equal(t, in != "Begin", tracer.begun.Load() > 0)
			})
		})
	}
}

func FuzzParseTraceparent(f *testing.F) {
	const good = "00-ab000000000000000000000000000001-cd00000000000002-01"
	for text, valid := range map[string]bool{
		good: true, "01" + good[2:] + "-more": true,
		"": false, good[:54]: false, good + "-more": false, "01" + good[2:] + "x": false, "ff" + good[2:]: false, strings.ReplaceAll(good, "-", "_"): false,
		strings.Replace(good, "ab", "xy", 1): false, good[:36] + "0000000000000000-01": false,
	} {
		_, ok := troupe.ParseTraceparent(text)
		require.Equal(f, valid, ok, text)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		tc, ok := troupe.ParseTraceparent(text)
		if !ok {
			require.Zero(t, tc)
			return
		}
		require.Equal(t, "00"+strings.ToLower(text[2:55]), tc.Traceparent())
	})
}
