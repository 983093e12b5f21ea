// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Greeter is a virtual actor: it exists for every name, and its first message activates it. It handles one
// message at a time, so it needs no lock.
type Greeter struct {
	troupe.Actor
	greetings int
}

// Greet returns a greeting and the number of greetings so far.
func (g *Greeter) Greet(_ context.Context) (string, int, error) {
	g.greetings++
	return "hello, " + g.Key(), g.greetings, nil
}

// RemindAfter rings the bell once, delay from now. The function runs on the
// actor's turn, so it may read and change the actor.
func (g *Greeter) RemindAfter(_ context.Context, delay time.Duration) error {
	bell, ok := troupe.Service[*Bell](g)
	if !ok {
		return fmt.Errorf("no bell was provided")
	}
	g.After(delay, func(context.Context) {
		bell.Ring(fmt.Sprintf("%s was greeted %d times", g.Key(), g.greetings))
	})
	return nil
}

// Stumble panics. Only this message and the actor's in-memory state are lost.
func (g *Greeter) Stumble(context.Context) error {
	panic("stumbled")
}

// Bell is a dependency outside the actors, which they get with troupe.Service.
type Bell struct {
	rung chan string
}

// Ring rings the bell. It never blocks.
func (b *Bell) Ring(text string) {
	select {
	case b.rung <- text:
	default: // an earlier ring is still pending
	}
}
