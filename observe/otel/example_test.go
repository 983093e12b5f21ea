// SPDX-License-Identifier: MIT

package otel_test

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/server"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

// Miner is a player's actor.
type Miner struct{ troupe.Actor }

func (*Miner) Dig(context.Context) error { return nil }

// The work of actors nests below the caller's span. The gateway starts such a trace for a share of the clients' calls.
func Example() {
	ctx := context.Background()
	recorder := tracetest.NewSpanRecorder() // a game uses sdktrace.WithBatcher and an exporter
	provider := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(recorder))
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		HTTP: server.Off, AdminHTTP: server.Off,
		Kinds: []troupe.Kind{troupe.Virtual[Miner]("miner")},
		Parts: []server.Part{otel.Part(provider, otel.Options{Ratio: 0.01})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))

	traced, span := provider.Tracer("mygame").Start(ctx, "daily bonus")
	panicOn(s.Node().Call(traced, troupe.ID("miner", 42), "Dig", nil))
	span.End()

	panicOn(s.Stop(ctx))
	for _, ended := range recorder.Ended() {
		fmt.Println(ended.Name())
	}
	// Unordered output:
	// daily bonus
	// miner/Dig
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
