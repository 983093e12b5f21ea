// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Match asks a slow rating service and stays responsive.
type Match struct {
	troupe.Actor
	rating int
}

// Rate starts the work and returns at once.
func (m *Match) Rate(_ context.Context, answer chan int, rated chan struct{}) error {
	return troupe.Go(m,
		func(ctx context.Context) (int, error) {
			// Not on the turn: may block, must not touch m.
			select {
			case rating := <-answer:
				return rating, nil
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		},
		func(rating int, err error) {
			// On the turn again: may change m.
			if err == nil {
				m.rating = rating
			}
			close(rated)
		})
}

// Rating returns the latest rating.
func (m *Match) Rating(context.Context) (int, error) { return m.rating, nil }

// A handler may block, but its actor handles no other message meanwhile. Go runs slow work on
// another goroutine and continues on the actor's turn, so the actor stays responsive.
func ExampleGo() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Match]("match")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	match := troupe.ID("match", 1)
	answer, rated := make(chan int), make(chan struct{})
	fmt.Println(node.Call(ctx, match, "Rate", nil, answer, rated))
	var rating int
	fmt.Println(node.Call(ctx, match, "Rating", &rating), rating) // not blocked
	answer <- 1800
	<-rated
	fmt.Println(node.Call(ctx, match, "Rating", &rating), rating)
	// Output:
	// <nil>
	// <nil> 0
	// <nil> 1800
}

// Depot buys from a slow supplier.
type Depot struct {
	troupe.Actor
	stock int
}

// Order returns at once.
func (d *Depot) Order(_ context.Context, saved chan int) error {
	return troupe.Go(d,
		func(context.Context) (int, error) { return 12, nil }, // the supplier
		func(delivered int, err error) {
			if err != nil {
				return
			}
			d.stock += delivered
			err = d.Do(func(ctx context.Context) { saved <- d.save(ctx) })
			if err != nil {
				d.Logger().Error("the delivery is not saved", "err", err)
			}
		})
}

// save stands for a write to a database, or a call to another actor.
func (d *Depot) save(context.Context) int { return d.stock }

// To save or to make a call after off-turn work, use Do. The continuation of Go has no context.
// Do provides one, on the actor's turn and before the next message.
func ExampleActor_Do() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Depot]("depot")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	saved := make(chan int, 1)
	fmt.Println(node.Call(ctx, troupe.ID("depot", 1), "Order", nil, saved))
	fmt.Println("saved", <-saved)
	// Output:
	// <nil>
	// saved 12
}
