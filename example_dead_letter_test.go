// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"

	"github.com/troupe-go/troupe"
)

// Mule carries one thing.
type Mule struct{ troupe.Actor }

// Carry panics once the gate is open.
func (m *Mule) Carry(_ context.Context, started, gate chan struct{}) error {
	close(started)
	<-gate
	panic("the mule falls")
}

// Feed is a one-way message.
func (m *Mule) Feed(context.Context) error { return nil }

// No message is dropped silently: a message that no handler processes becomes a dead letter
// with a reason, and is counted. Here the supervisor stops an actor that has messages in its
// mailbox.
func ExampleDeadLetter() {
	ctx := context.Background()
	letters := make(chan troupe.DeadLetter, 10)
	node, err := troupe.New(troupe.Config{
		Logger:     slog.New(slog.DiscardHandler),
		DeadLetter: func(d troupe.DeadLetter) { letters <- d },
	})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Virtual[Mule]("mule", troupe.Supervise(troupe.Supervision{Directive: troupe.Stop})))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	mule := troupe.ID("mule", 1)
	started, gate := make(chan struct{}), make(chan struct{})
	_ = node.Send(mule, "Carry", started, gate)
	<-started
	for range 2 {
		_ = node.Send(mule, "Feed")
	}
	close(gate)
	for range 2 {
		letter := <-letters
		fmt.Println(letter.To, letter.Method, letter.Reason)
	}
	fmt.Println(node.Count("mule", troupe.CountDropStopped))
	fmt.Println(node.Call(ctx, mule, "Feed", nil)) // a new one
	// Output:
	// mule/1 Feed troupe: actor stopped
	// mule/1 Feed troupe: actor stopped
	// 2
	// <nil>
}
