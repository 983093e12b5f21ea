// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"time"

	"github.com/troupe-go/troupe"
)

// Dice remembers the sum of its rolls.
type Dice struct {
	troupe.Actor
	sum int
}

// Roll panics on a seven.
func (d *Dice) Roll(_ context.Context, eyes int) (int, error) {
	d.sum += eyes
	if eyes > 6 {
		panic("no such side")
	}
	return d.sum, nil
}

// After a panic, the message is not retried and its caller receives ErrPanic. Other actors are
// not affected. The kind's Supervision decides what happens to the actor.
func ExampleSupervise() {
	ctx := context.Background()
	restart := troupe.Supervision{Backoff: 10 * time.Millisecond} // the default: a new instance
	resume := troupe.Supervision{Directive: troupe.Resume}        // go on as if nothing was
	stop := troupe.Supervision{Directive: troupe.Stop}            // a virtual actor comes back when needed
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(
		troupe.Virtual[Dice]("restarted", troupe.Supervise(restart)),
		troupe.Virtual[Dice]("resumed", troupe.Supervise(resume)),
		troupe.Virtual[Dice]("stopped", troupe.Supervise(stop)),
	)
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, kind := range []string{"restarted", "resumed", "stopped"} {
		var sum int
		_ = node.Call(ctx, troupe.ID(kind, 1), "Roll", &sum, 6)
		err := node.Call(ctx, troupe.ID(kind, 1), "Roll", &sum, 7)
		fmt.Println(kind, errors.Is(err, troupe.ErrPanic))
		err = node.Call(ctx, troupe.ID(kind, 1), "Roll", &sum, 1)
		fmt.Println(kind, sum, err)
	}
	// Output:
	// restarted true
	// restarted 1 <nil>
	// resumed true
	// resumed 14 <nil>
	// stopped true
	// stopped 1 <nil>
}
