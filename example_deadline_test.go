// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/troupe-go/troupe"
)

// Oracle blocks until its deadline.
type Oracle struct{ troupe.Actor }

// Ask waits until its context ends. A handler inherits its caller's deadline.
func (o *Oracle) Ask(ctx context.Context, depth int) error {
	if depth > 0 {
		// The deadline travels with the call.
		return troupe.CallFrom(ctx, o, troupe.ID("oracle", o.ID()+1), "Ask", nil, depth-1)
	}
	<-ctx.Done()
	return ctx.Err()
}

// A call waits until the deadline of its context, or for Config.CallTimeout if there is none.
// The outcome of a call that timed out is unknown: the handler may have run.
func ExampleNode_Call_deadline() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Oracle]("oracle")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	ctx, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	err = node.Call(ctx, troupe.ID("oracle", 1), "Ask", nil, 3)
	fmt.Println(errors.Is(err, troupe.ErrTimeout), errors.Is(err, context.DeadlineExceeded))
	var failed *troupe.CallError
	fmt.Println(errors.As(err, &failed) && failed.SafeToRetry())
	// Output:
	// true true
	// false
}
