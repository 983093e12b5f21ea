// SPDX-License-Identifier: MIT

// Examples of calls, messages and timers. Each example starts its own node, because the documentation
// shows only the declarations of the example's file.

package troupe_test

import (
	"context"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Counter is an actor type: a struct that embeds troupe.Actor. Its exported
// methods are its message handlers.
type Counter struct {
	troupe.Actor
	n int64
}

// Add is called on the counter's turn; it needs no lock.
func (c *Counter) Add(_ context.Context, d int64) (int64, error) {
	c.n += d
	return c.n, nil
}

// A standalone node: create it, register the kinds, start it, use it and stop it.
func Example() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{}) // one node, in memory, no port, no disk
	if err != nil {
		log.Fatal(err)
	}
	if err := node.Register(troupe.Virtual[Counter]("counter")); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	for _, d := range []int{3, 4} {
		var total int64
		err := node.Call(ctx, troupe.ID("counter", 42), "Add", &total, d)
		fmt.Println(total, err)
	}
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	// Output:
	// 3 <nil>
	// 7 <nil>
}
