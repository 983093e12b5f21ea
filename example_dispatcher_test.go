// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Purse is an actor that needs no reflection. It shows the code that "troupe gen" generates.
type Purse struct {
	troupe.Actor
	gold int64
}

// Pay is the handler.
func (p *Purse) Pay(_ context.Context, amount int64) (int64, error) {
	p.gold += amount
	return p.gold, nil
}

// The arguments and results as structs: field i is argument i.
type (
	payArgs  struct{ Amount int64 }
	payReply struct{ Gold int64 }
)

// One method variable per handler. Its number identifies it between nodes.
var pursePay = troupe.Method[payArgs, payReply]{
	MethodInfo: troupe.MethodInfo{Name: "Pay", Number: 1, Access: troupe.AccessClient},
	Invoke: func(ctx context.Context, self any, args *payArgs, reply *payReply) error {
		var err error
		reply.Gold, err = self.(*Purse).Pay(ctx, args.Amount)
		return err
	},
}

var purseMethods = []troupe.AnyMethod{&pursePay}

// TroupeMethods makes Purse a Dispatcher: these are its handlers, all of them.
func (*Purse) TroupeMethods() []troupe.AnyMethod { return purseMethods }

// Generated code is built on two functions: Invoke is a typed call, and Post is a typed one-way
// message. Post to an actor on the same node allocates nothing.
func ExampleDispatcher() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Purse]("purse")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	purse := troupe.HandleOf(node, troupe.ID("purse", 1)) // keep it: it knows where the actor is
	if err := troupe.Post(purse, &pursePay, payArgs{10}); err != nil {
		fmt.Println(err)
	}
	reply, err := troupe.Invoke(ctx, purse, &pursePay, payArgs{5})
	fmt.Println(reply.Gold, err)

	var gold int64 // by name works as well
	err = node.Call(ctx, troupe.ID("purse", 1), "Pay", &gold, 1)
	fmt.Println(gold, err)
	// Output:
	// 15 <nil>
	// 16 <nil>
}
