// SPDX-License-Identifier: MIT

package gate_test

import (
	"context"
	"fmt"
	"net/http"
	"os"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

// Greeter is a player's actor.
type Greeter struct {
	troupe.Actor
	client gate.Presence
}

// Session is called by the gateway when the client logs in, disconnects or reconnects.
func (g *Greeter) Session(_ context.Context, e gate.SessionEvent) error { return g.client.Handle(g, e) }

// Notify pushes an event to the player's client. The game chooses the numbers of its events.
func (g *Greeter) Notify(_ context.Context, text string) error {
	return g.client.Push(g, 1, []byte(text))
}

// A client logs in, and its player's actor pushes an event to it.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)
	player := troupe.ID("player", 7)
	login := func(context.Context, *http.Request) (gate.Identity, error) {
		return gate.Identity{Player: player}, nil // a game checks credentials here, or uses package account
	}
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		DataDir: dir, HTTP: "127.0.0.1:0", AdminHTTP: server.Off,
		Kinds: []troupe.Kind{troupe.Virtual[Greeter]("player")},
		Parts: []server.Part{gate.Part(gate.PartConfig{Authenticate: login})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	pushes := make(chan client.Push, 1)
	device := &client.Account{URL: s.URL(), Token: "ignored by this login"}
	session, err := client.Dial(ctx, client.Config{Login: device.Login, OnPush: func(p client.Push) { pushes <- p }})
	panicOn(err)
	defer session.Close()

	panicOn(s.Node().Call(ctx, player, "Notify", nil, "the boss has appeared"))
	push := <-pushes
	fmt.Printf("event %d: %s\n", push.Event, push.Data)
	// Output: event 1: the boss has appeared
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
