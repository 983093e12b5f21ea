// SPDX-License-Identifier: MIT

package otel

import (
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/troupe-go/troupe/server"
)

var errTracerSet = errors.New("Config.Node.Tracer is already set; remove it, or this part")

// flushTimeout keeps a collector that is down from delaying a shutdown.
const flushTimeout = 5 * time.Second

// Part returns the server part "traces". It shares its *Tracer; see server.Shared. At the end of
// the shutdown it flushes the provider for up to 5 s, if that has a method ForceFlush like the
// SDK's. A failed flush is logged.
func Part(provider trace.TracerProvider, opts Options) server.Part {
	return server.Part{Name: "traces", Configure: func(_ context.Context, s *server.Server) error {
		if s.Config().Node.Tracer != nil {
			return errTracerSet
		}
		tracer, err := New(provider, opts)
		if err != nil {
			return err
		}
		s.Config().Node.Tracer = tracer
		s.Share(tracer)
		if sdk, ok := provider.(interface{ ForceFlush(context.Context) error }); ok {
			s.OnStop(func(ctx context.Context) error {
				ctx, cancel := context.WithTimeout(ctx, flushTimeout)
				defer cancel()
				if err := sdk.ForceFlush(ctx); err != nil {
					s.Config().Node.Logger.Warn("otel: last spans not exported", "err", err)
				}
				return nil
			})
		}
		return nil
	}}
}
