// SPDX-License-Identifier: MIT

package collectortest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/collector/component/componenttest"
	"go.opentelemetry.io/collector/confmap"
	"go.opentelemetry.io/collector/consumer/consumertest"
	"go.opentelemetry.io/collector/pdata/ptrace"
	"go.opentelemetry.io/collector/receiver/otlpreceiver"
	"go.opentelemetry.io/collector/receiver/receivertest"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/observe/otel/internal/story"
)

// startReceiver returns the loopback address of an OTLP/HTTP receiver that writes to sink.
func startReceiver(t *testing.T, sink *consumertest.TracesSink) string {
	addr := proctest.Addr(proctest.ReservePorts(t, 1))
	factory := otlpreceiver.NewFactory()
	cfg := factory.CreateDefaultConfig()
	require.NoError(t, confmap.NewFromStringMap(map[string]any{"protocols::http::endpoint": addr}).Unmarshal(cfg))
	receiver, err := factory.CreateTraces(t.Context(), receivertest.NewNopSettings(factory.Type()), cfg, sink)
	require.NoError(t, err)
	require.NoError(t, receiver.Start(t.Context(), componenttest.NewNopHost()))
	t.Cleanup(func() { require.NoError(t, receiver.Shutdown(context.Background())) })
	return addr
}

// received returns the spans of the batches, and the IDs of their traces.
func received(batches []ptrace.Traces) (spans []story.Span, traces map[string]bool) {
	traces = make(map[string]bool)
	for _, batch := range batches {
		for _, resource := range batch.ResourceSpans().All() {
			for _, scope := range resource.ScopeSpans().All() {
				for _, s := range scope.Spans().All() {
					span := story.Span{ID: s.SpanID().String(), Parent: s.ParentSpanID().String(), Name: s.Name(), Kind: s.Kind().String(), Attributes: map[string]string{}}
					for key, value := range s.Attributes().All() {
						span.Attributes[key] = value.AsString()
					}
					spans, traces[s.TraceID().String()] = append(spans, span), true
				}
			}
		}
	}
	return spans, traces
}

func TestPurchaseReachesTheCollector(t *testing.T) {
	var sink consumertest.TracesSink
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", "http://"+startReceiver(t, &sink)) // as docs/operate/tracing.md says
	exporter, err := otlptracehttp.New(t.Context())
	require.NoError(t, err)
	provider := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter, sdktrace.WithBatchTimeout(50*time.Millisecond)))
	t.Cleanup(func() { require.NoError(t, provider.Shutdown(context.Background())) })

	require.NoError(t, story.Start(t, provider, otel.Options{Ratio: 1}, nil).Client(1).Buy(t.Context(), story.Succeed))
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		spans, traces := received(sink.AllTraces())
		assert.Equal(t, story.Purchase, story.Tree(spans))
		assert.Len(t, traces, 1)
	}, time.Minute, 50*time.Millisecond)
}
