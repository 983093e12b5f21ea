// SPDX-License-Identifier: MIT

package lane_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/lane"
	"github.com/troupe-go/troupe/server"
)

// Player is a player's actor. It needs no code for lanes.
type Player struct{ troupe.Actor }

// The gateway has a UDP port, and a client takes the lane that it offers.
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
		Kinds: []troupe.Kind{troupe.Virtual[Player]("player")},
		Parts: []server.Part{gate.Part(gate.PartConfig{Authenticate: login, UDP: "127.0.0.1:0"})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	offered, accept := context.WithCancel(ctx)
	defer accept()
	device := &client.Account{URL: s.URL(), Token: "ignored by this login"}
	session, err := client.Dial(ctx, client.Config{
		Login: device.Login,
		Lane: func(ctx context.Context, addr string) (net.Conn, error) { // a game writes Lane: lane.Dial
			defer accept()
			return lane.Dial(ctx, addr)
		},
	})
	panicOn(err)
	defer session.Close()
	<-offered.Done()
	fmt.Println("the gate has offered a lane") // session.Link() reports its state and the packet loss
	// Output: the gate has offered a lane
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
