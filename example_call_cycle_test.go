// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Friend greets another friend, who greets back.
type Friend struct{ troupe.Actor }

// Greet calls the other friend and waits for the reply.
func (f *Friend) Greet(ctx context.Context, other troupe.Ref) error {
	return troupe.CallFrom(ctx, f, other, "GreetBack", nil, f.Ref())
}

// GreetBack calls the friend that is waiting for it.
func (f *Friend) GreetBack(ctx context.Context, other troupe.Ref) error {
	return troupe.CallFrom(ctx, f, other, "Name", nil)
}

// Name returns the name.
func (f *Friend) Name(context.Context) (string, error) { return f.Key(), nil }

// A call cycle would deadlock, so the call that closes the cycle fails immediately and reports
// the chain. A kind whose state is consistent at every outgoing call can allow cycles with
// Reentrant.
//
// Detection works within one call chain. If ann and bob greet each other at the same moment,
// there are two independent chains, and both wait until their deadlines. Use one-way messages
// where either side can start.
func ExampleReentrant() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(
		troupe.Virtual[Friend]("friend"),
		troupe.Virtual[Friend]("patient", troupe.Reentrant()),
	)
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	err = node.Call(ctx, troupe.Name("friend", "ann"), "Greet", nil, troupe.Name("friend", "bob"))
	fmt.Println(errors.Is(err, troupe.ErrCallCycle))
	var cycle *troupe.CycleError
	if errors.As(err, &cycle) {
		fmt.Println(cycle.Chain)
	}
	err = node.Call(ctx, troupe.Name("patient", "ann"), "Greet", nil, troupe.Name("friend", "bob"))
	fmt.Println(err)
	// Output:
	// true
	// [friend/ann friend/bob friend/ann]
	// <nil>
}
