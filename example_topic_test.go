// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/troupe-go/troupe"
)

// Weather is what is published. All messages of a topic have one type.
type Weather struct{ Sky string }

// Farm subscribes to the weather when it is activated.
type Farm struct {
	troupe.Actor
	sky         string
	unsubscribe func()
}

// OnActivate subscribes: a subscription ends with the instance.
func (f *Farm) OnActivate(context.Context) error {
	var err error
	f.unsubscribe, err = troupe.Subscribe(f, "weather", func(_ context.Context, w Weather) { f.sky = w.Sky })
	return err
}

// Sky returns the last weather that the farm received.
func (f *Farm) Sky(context.Context) (string, error) { return f.sky, nil }

// Close ends the subscription.
func (f *Farm) Close(context.Context) error {
	f.unsubscribe()
	return nil
}

// Publish/subscribe: Publish puts a message into the mailbox of every actor that has subscribed
// to the topic.
func ExampleSubscribe() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Farm]("farm")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	sky := func(id int64) string {
		var s string
		if err := node.Call(ctx, troupe.ID("farm", id), "Sky", &s); err != nil {
			fmt.Println(err)
		}
		return s
	}
	sky(1) // activates
	sky(2)
	fmt.Println(troupe.Publish(node, "weather", Weather{"rain"}))
	fmt.Println(sky(1), sky(2))

	_ = node.Call(ctx, troupe.ID("farm", 2), "Close", nil)
	fmt.Println(troupe.Publish(node, "weather", Weather{"sun"}))
	fmt.Println(sky(1), sky(2))

	fmt.Println(troupe.Publish(node, "weather", "hail")) // not a Weather
	// Output:
	// <nil>
	// rain rain
	// <nil>
	// sun rain
	// publish "weather": troupe: bad arguments: subscribers take troupe_test.Weather, got string
}

// Chat is a topic that each tavern owns.
const Chat troupe.ActorTopic[string] = "chat"

// Tavern publishes to its own topic.
type Tavern struct{ troupe.Actor }

// Say sends a line to the tavern's guests.
func (t *Tavern) Say(_ context.Context, line string) error { return Chat.Publish(t, line) }

// Guest listens to the tavern with its own ID.
type Guest struct {
	troupe.Actor
	lines []string
}

// OnActivate subscribes, so that the subscription continues after a move or a restart.
func (g *Guest) OnActivate(context.Context) error {
	_, err := Chat.Subscribe(g, troupe.ID("tavern", g.ID()), func(_ context.Context, line string) {
		g.lines = append(g.lines, line)
	})
	return err
}

// Lines returns what the guest has received.
func (g *Guest) Lines(context.Context) ([]string, error) { return g.lines, nil }

// An actor topic belongs to one actor, and costs nothing on nodes that do not use it.
func ExampleActorTopic() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(troupe.Virtual[Tavern]("tavern"), troupe.Virtual[Guest]("guest"))
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	lines := func(id int64) (list []string) {
		if err := node.Call(ctx, troupe.ID("guest", id), "Lines", &list); err != nil {
			fmt.Println(err)
		}
		return list
	}
	lines(1) // activates
	lines(2)
	fmt.Println(node.Call(ctx, troupe.ID("tavern", 1), "Say", nil, "hello"))
	fmt.Println(lines(1), lines(2))
	// Output:
	// <nil>
	// [hello] []
}
