// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Hop forwards a call.
type Hop struct{ troupe.Actor }

// Jump jumps that many times and returns the trace that it finds.
func (h *Hop) Jump(ctx context.Context, times int) (string, error) {
	if times == 0 {
		trace, ok := troupe.TraceOf(ctx)
		return fmt.Sprintf("%x %t", trace.TraceID[:2], ok), nil
	}
	var seen string
	err := troupe.CallFrom(ctx, h, troupe.ID("hop", h.ID()+1), "Jump", &seen, times-1)
	return seen, err
}

// Distributed tracing: a W3C trace context is propagated with calls, through every actor and
// across nodes.
func ExampleWithTrace() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Hop]("hop")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	traced := troupe.WithTrace(ctx, troupe.TraceContext{TraceID: [16]byte{0xab, 0xcd}})
	var seen string
	err = node.Call(traced, troupe.ID("hop", 1), "Jump", &seen, 3)
	fmt.Println(seen, err)
	err = node.Call(ctx, troupe.ID("hop", 1), "Jump", &seen, 3)
	fmt.Println(seen, err)
	// Output:
	// abcd true <nil>
	// 0000 false <nil>
}
