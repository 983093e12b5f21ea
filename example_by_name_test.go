// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Door is an actor with a handler that has several results.
type Door struct {
	troupe.Actor
	open bool
}

// Turn opens or closes the door.
func (d *Door) Turn(_ context.Context, open bool) (was bool, width float64, err error) {
	was, d.open = d.open, open
	return was, 0.9, nil
}

// A console or a tool calls actors by name, without generated code. Results collects several
// results. A number is converted if its value is preserved. Every other argument must have the
// parameter's type.
func ExampleNode_Call_byName() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Door]("door")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, kind := range node.Kinds() {
		for _, m := range kind.Methods {
			fmt.Println(kind.Class, kind.Name, m.Info().Name, m.ArgsType().NumField(), m.ReplyType().NumField())
		}
	}
	var was bool
	var width float64
	door := troupe.Name("door", "cellar")
	fmt.Println(node.Call(ctx, door, "Turn", troupe.Results(&was, &width), true), was, width)
	fmt.Println(node.Call(ctx, door, "Turn", nil, "wide"))
	fmt.Println(node.Call(ctx, door, "Turn", &was, true))
	// Output:
	// virtual door Turn 1 2
	// <nil> false 0.9
	// call door/cellar.Turn: troupe: bad arguments: Turn: argument 1: want bool, got string
	// call door/cellar.Turn: troupe: bad arguments: Turn returns 2 results, got a pointer for 1: see Results
}
