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

// Scores keeps points until it is deactivated.
type Scores struct {
	troupe.Actor
	points int
}

// Win adds points.
func (s *Scores) Win(_ context.Context, points int) error {
	s.points += points
	return nil
}

// OnDeactivate is the place to save.
func (s *Scores) OnDeactivate(context.Context) error {
	fmt.Println("saved", s.points)
	return nil
}

// Graceful shutdown: Stop refuses new external messages, lets the actors handle their queued
// messages, and deactivates them. Its context limits how long that may take.
func ExampleNode_Stop() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Scores]("scores")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	for range 1000 {
		if err := node.Send(troupe.ID("scores", 1), "Win", 2); err != nil {
			fmt.Println(err)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	fmt.Println("stopped", node.Stop(ctx))

	err = node.Send(troupe.ID("scores", 1), "Win", 2)
	fmt.Println("refused", errors.Is(err, troupe.ErrStopped))
	// Output:
	// saved 2000
	// stopped <nil>
	// refused true
}
