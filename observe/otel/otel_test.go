// SPDX-License-Identifier: MIT

package otel_test

import (
	"bytes"
	"context"
	"log/slog"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace/noop"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/observe/otel"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func newTracer(t *testing.T, opts otel.Options, options ...sdktrace.TracerProviderOption) *otel.Tracer {
	tracer, err := otel.New(sdktrace.NewTracerProvider(options...), opts)
	require.NoError(t, err)
	return tracer
}

func TestBadOptions(t *testing.T) {
	bad := []otel.Options{{Ratio: 5}, {Ratio: -0.5}, {Ratio: math.NaN()}, {PerSecond: -1}, {MaxSpans: -1}, {Ratios: map[string]float64{"player/Buy": 2}}}
	for _, name := range []string{"", "player", "player.Buy", "player/", "timer", "timer zone/Tick", "timers zone", "process /Pay", "a b c"} {
		bad = append(bad, otel.Options{Ratios: map[string]float64{name: 1}})
	}
	for _, opts := range bad {
		_, err := otel.New(noop.NewTracerProvider(), opts)
		require.ErrorIs(t, err, troupe.ErrBadConfig, "%+v", opts)
	}
	_, err := otel.New(nil, otel.Options{})
	require.ErrorIs(t, err, troupe.ErrBadConfig)
}

func TestRatios(t *testing.T) {
	const tries = 100_000
	tracer := newTracer(t, otel.Options{PerSecond: 100 * tries, Ratios: map[string]float64{
		"player/Move": 0.5, "player/Ping": 0, "timer  zone": 0.25, "timer quiet": 0, "process guild/Pay": 1, "process trade": 1,
	}})
	link := troupe.TraceContext{TraceID: [16]byte{1}, SpanID: [8]byte{1}, Flags: 1}
	for _, c := range []struct {
		span  troupe.SpanInfo
		share float64
	}{
		{troupe.SpanInfo{Kind: troupe.SpanRequest, To: troupe.ID("player", 1), Method: "Buy"}, 0.01},
		{troupe.SpanInfo{Kind: troupe.SpanRequest, To: troupe.ID("player", 1), Method: "Say", OneWay: true}, 0},
		{troupe.SpanInfo{Kind: troupe.SpanRequest, To: troupe.ID("player", 1), Method: "Move", OneWay: true}, 0.5},
		{troupe.SpanInfo{Kind: troupe.SpanRequest, To: troupe.ID("player", 1), Method: "Ping"}, 0},
		{troupe.SpanInfo{Kind: troupe.SpanTimer, To: troupe.ID("player", 1)}, 0},
		{troupe.SpanInfo{Kind: troupe.SpanTimer, To: troupe.ID("zone", 1)}, 0.25},
		{troupe.SpanInfo{Kind: troupe.SpanTimer, To: troupe.ID("zone", 1), Link: link}, 1},
		{troupe.SpanInfo{Kind: troupe.SpanTimer, To: troupe.ID("quiet", 1), Link: link}, 0},
		{troupe.SpanInfo{Kind: troupe.SpanProcess, To: troupe.ID("guild", 1), Method: "Pay"}, 1},
		{troupe.SpanInfo{Kind: troupe.SpanProcess, To: troupe.ID("guild", 1), Method: "Other"}, 0},
		{troupe.SpanInfo{Kind: troupe.SpanProcess, Method: "trade"}, 1},
	} {
		sampled := 0
		for range tries {
			if tracer.Sample(c.span) {
				sampled++
			}
		}
		require.InDelta(t, c.share*tries, sampled, 8*math.Sqrt(tries*c.share*(1-c.share)), "%+v: more than 8 standard deviations", c.span)
		require.Zero(t, testing.AllocsPerRun(100, func() { tracer.Sample(c.span) }))
	}
}

func TestPerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracer, sampled := newTracer(t, otel.Options{Ratio: 1}), 0
		for range 3000 {
			if tracer.Sample(troupe.SpanInfo{Kind: troupe.SpanRequest}) {
				sampled++
			}
			time.Sleep(time.Millisecond)
		}
		require.Equal(t, 3*otel.DefaultPerSecond, sampled)
	})
}

// A trace that goes on keeps its count while many other traces come and go.
func TestSpanLimitAmongManyTraces(t *testing.T) {
	tracer, begun := newTracer(t, otel.Options{MaxSpans: 3}), 0
	_, endless, _ := tracer.Begin(troupe.SpanInfo{Kind: troupe.SpanRequest})
	for i := range 30_000 {
		tracer.Begin(troupe.SpanInfo{Kind: troupe.SpanRequest})
		if i%5000 == 0 {
			if _, tc, _ := tracer.Begin(troupe.SpanInfo{Kind: troupe.SpanTurn, Parent: endless}); tc.IsValid() {
				begun++
			}
		}
	}
	require.Equal(t, 2, begun)
}

func TestProviderThatDropsSpans(t *testing.T) {
	_, tc, _ := newTracer(t, otel.Options{}, sdktrace.WithSampler(sdktrace.NeverSample())).Begin(troupe.SpanInfo{Kind: troupe.SpanRequest})
	require.False(t, tc.IsValid())
}

func TestKeysAreValidUTF8(t *testing.T) {
	recorder := tracetest.NewSpanRecorder()
	_, _, end := newTracer(t, otel.Options{}, sdktrace.WithSpanProcessor(recorder)).Begin(troupe.SpanInfo{Kind: troupe.SpanPublish, Method: "a\xff"})
	end(nil)
	values := make(map[string]string)
	for _, a := range recorder.Ended()[0].Attributes() {
		values[string(a.Key)] = a.Value.AsString()
	}
	require.Equal(t, "a\uFFFD", values["messaging.destination.name"])
}

func TestLogs(t *testing.T) {
	var text bytes.Buffer
	log := slog.New(otel.Logs(slog.NewTextHandler(&text, nil))).With("node", "n0")
	log.InfoContext(t.Context(), "plain")
	require.NotContains(t, text.String(), "trace_id")
	ctx, tc, _ := newTracer(t, otel.Options{}).Begin(troupe.SpanInfo{Kind: troupe.SpanRequest})
	log.InfoContext(ctx, "traced")
	ids := tc.Traceparent()
	require.Contains(t, text.String(), "msg=traced node=n0 trace_id="+ids[3:35]+" span_id="+ids[36:52])
}

type idle struct{ troupe.Actor }

var nop = &troupe.Method[struct{}, struct{}]{
	Name: "Nop", Number: 1,
	Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
}

func (*idle) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{nop} }

// Work that is not sampled allocates as much as on a node without a tracer.
func TestUnsampledWorkDoesNotAllocate(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	allocations := func(tracer troupe.Tracer) float64 {
		node, err := troupe.New(troupe.Config{Tracer: tracer})
		require.NoError(t, err)
		require.NoError(t, node.Register(troupe.Virtual[idle]("idle")))
		require.NoError(t, node.Start(ctx))
		defer func() { require.NoError(t, node.Stop(ctx)) }()
		return testing.AllocsPerRun(2000, func() {
			h := troupe.HandleOf(node, troupe.ID("idle", 1))
			ctx, end := troupe.StartSpan(ctx, node, troupe.SpanInfo{Kind: troupe.SpanRequest})
			if err := troupe.Post(h, nop, struct{}{}); err != nil {
				t.Error(err)
			}
			if _, err := troupe.Invoke(ctx, h, nop, struct{}{}); err != nil {
				t.Error(err)
			}
			end(nil)
		})
	}
	require.Equal(t, allocations(nil), allocations(newTracer(t, otel.Options{Ratio: -1})))
}
