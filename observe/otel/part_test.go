// SPDX-License-Identifier: MIT

package otel_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// A call below the game's own span is traced, and the shutdown exports it.
func TestPart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		exporter := tracetest.NewInMemoryExporter()
		provider := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter, sdktrace.WithBatchTimeout(time.Hour)))
		defer func() { require.NoError(t, provider.Shutdown(context.Background())) }()
		c := troupetest.Start(t, troupetest.Config{Nodes: 1, Server: func(int) server.Config {
			return server.Config{Name: "game", Kinds: []troupe.Kind{troupe.Virtual[idle]("idle")}, Parts: []server.Part{otel.Part(provider, otel.Options{})}}
		}})
		_, shared := server.Shared[*otel.Tracer](c.Server(0))
		require.True(t, shared)

		ctx, span := provider.Tracer("game").Start(t.Context(), "web request")
		require.NoError(t, c.Node(0).Call(ctx, troupe.ID("idle", 1), "Nop", nil))
		span.End()
		require.Empty(t, exporter.GetSpans())
		c.Stop(0)
		var names []string
		for _, s := range exporter.GetSpans() {
			require.Equal(t, span.SpanContext().TraceID(), s.SpanContext.TraceID())
			names = append(names, s.Name)
		}
		require.Equal(t, []string{"idle/Nop", "idle/Nop", "web request"}, names)
	})
}
