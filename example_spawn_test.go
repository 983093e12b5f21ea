// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Arena spawns fights and watches them.
type Arena struct {
	troupe.Actor
	over chan string
}

// Fight is a child of the arena.
type Fight struct {
	troupe.Actor
	rounds int
}

// Open spawns a fight. The function sets up the new instance, also after a
// restart.
func (a *Arena) Open(_ context.Context, rounds int, over chan string) (troupe.Ref, error) {
	a.over = over
	ref, err := troupe.Spawn(a, "fight", func(f *Fight) { f.rounds = rounds })
	if err != nil {
		return troupe.Ref{}, err
	}
	return ref, a.Watch(ref)
}

// OnTerminated is called when a watched actor ends. A restart does not count as an end.
func (a *Arena) OnTerminated(_ context.Context, ref troupe.Ref, cause error) {
	a.over <- fmt.Sprint(ref.Kind, " is over: ", cause)
}

// Round plays a round and ends the fight with the last one.
func (f *Fight) Round(context.Context) (int, error) {
	f.rounds--
	if f.rounds == 0 {
		f.Stop()
	}
	return f.rounds, nil
}

// Spawn creates a local actor, here as the child of another actor. Children stop with their
// parent. Watch reports when an actor ends.
func ExampleSpawn() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Virtual[Arena]("arena"), troupe.Local[Fight]("fight"))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	over := make(chan string)
	var fight troupe.Ref
	err = node.Call(ctx, troupe.ID("arena", 1), "Open", &fight, 2, over)
	fmt.Println(fight.Kind, fight.Node, err) // and an id that no other fight will have
	for range 2 {
		var left int
		err = node.Call(ctx, fight, "Round", &left)
		fmt.Println("rounds left", left, err)
	}
	fmt.Println(<-over)
	fmt.Println(errors.Is(node.Call(ctx, fight, "Round", nil), troupe.ErrNoActor))
	// Output:
	// fight node <nil>
	// rounds left 1 <nil>
	// rounds left 0 <nil>
	// fight is over: <nil>
	// true
}
