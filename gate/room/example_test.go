// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"fmt"
	"os"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/roomwire"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type (
	Ticket struct{}           // what a room knows about a player
	Prize  struct{ Gold int } // what a player gets from a room
)

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At   room.State `live:"owner"`
	Gold int        `live:"owner"`
}

// Rope is the room's state. It is stored, and all the room's clients see it.
//
//troupe:live 2
type Rope struct {
	Room  room.Info `live:"all"`
	Pulls [2]int32  `live:"all"`
}

// Player is a player's actor.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[Ticket, Prize]{Result: p.collect})
}

// collect takes effect exactly once for each match.
func (p *Player) collect(_ context.Context, r room.Result[Prize]) error {
	p.Doc.Data.Gold += r.Value.Gold
	results <- fmt.Sprintf("%v has %d gold", p.Ref(), p.Doc.Data.Gold)
	return nil
}

// results lets the example wait for the players. A game's clients see PlayerData instead.
var results = make(chan string, 2)

// Tug is a room. The first player to pull three times wins.
type Tug struct {
	room.Room[Rope, Ticket, Prize]
}

func (t *Tug) OnActivate(ctx context.Context) error {
	return t.Start(ctx, room.Rules[Ticket, Prize]{Result: t.prize})
}

// Pull is a command. The server fills in the seat of the client that calls it.
//
//troupe:client
func (t *Tug) Pull(_ context.Context, seat room.Seat) error {
	t.Doc.Data.Pulls[seat]++
	if t.Doc.Data.Pulls[seat] == 3 {
		t.End()
	}
	return nil
}

func (t *Tug) prize(seat room.Seat) Prize {
	if t.Doc.Data.Pulls[seat] == 3 {
		return Prize{Gold: 10}
	}
	return Prize{Gold: 1}
}

// Two players play a match, and each gets a result.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		DataDir: dir, HTTP: "127.0.0.1:0", AdminHTTP: server.Off,
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Tug]("tug")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[Rope]("rope", orm.ShortLived())},
		Parts:     []server.Part{gate.Part(gate.PartConfig{}), room.Part(room.Config{})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	final := troupe.Name("tug", "final")
	panicOn(room.Open(ctx, s.Node(), final, "", troupe.Name("player", "ann"), troupe.Name("player", "bob")))
	for _, seat := range []room.Seat{0, 1, 0, 0} {
		// This call stands in for a client, which calls tug.pull() of the generated code.
		panicOn(s.Node().Call(ctx, final, "Pull", nil, seat))
	}
	fmt.Println(<-results)
	fmt.Println(<-results)
	// Unordered output:
	// player/ann has 10 gold
	// player/bob has 1 gold
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}

// A game writes none of the following. It stands in for the code from "troupe gen".

func (*PlayerData) LiveView() int32 { return 1 }
func (*Rope) LiveView() int32       { return 2 }

func (*Player) TroupeMethods() []troupe.AnyMethod { return playerMethods }
func (*Tug) TroupeMethods() []troupe.AnyMethod    { return tugMethods }

type pullArgs struct{ Seat room.Seat }

var (
	playerMethods = []troupe.AnyMethod{roomwire.NewPlayerRoomMessage(1), roomwire.NewPlayerSession(2)}
	tugMethods    = []troupe.AnyMethod{roomwire.NewRoomRoomMessage(1), &troupe.Method[pullArgs, struct{}]{
		Name: "Pull", Number: 2,
		Invoke: func(ctx context.Context, self any, a *pullArgs, _ *struct{}) error {
			return self.(*Tug).Pull(ctx, a.Seat)
		},
	}}
)
