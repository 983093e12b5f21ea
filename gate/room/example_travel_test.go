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

// Body is what a map owns during a stay. The ticket brings it, and the result returns it.
type Body struct {
	Map      string
	HP       int
	Entrance string `json:",omitzero"`
}

// TravelerData is a player's document.
//
//troupe:live 1
type TravelerData struct {
	At   room.State `live:"owner"`
	Body Body
}

// Traveler is a player's actor.
type Traveler struct {
	room.Player[TravelerData, Body, Body]
}

func (p *Traveler) OnActivate(ctx context.Context) error {
	err := p.Start(ctx, room.Options[Body, Body]{Ticket: p.ticket, Result: p.result, Location: p.location})
	if err == nil && !p.Doc.Exists() {
		p.Doc.Data.Body = Body{Map: "town", HP: 100}
	}
	return err
}

func (p *Traveler) ticket(string) Body {
	body := p.Doc.Data.Body
	body.Entrance = p.Destination().Entrance
	return body
}

func (p *Traveler) result(_ context.Context, r room.Result[Body]) error {
	if !r.Aborted && !r.Late {
		p.Doc.Data.Body = r.Value
	}
	return nil
}

// location returns the hero to its last map after each login.
func (p *Traveler) location(error) room.Destination {
	return room.Destination{Kind: "map", Mode: p.Doc.Data.Body.Map}
}

// Walk moves the hero to a line of a map.
//
//troupe:client
func (p *Traveler) Walk(ctx context.Context, to string) error {
	return p.Travel(ctx, room.Destination{Kind: "map", Mode: to, Entrance: "gate"})
}

// MapData is the state of one line of a map.
//
//troupe:live 2
type MapData struct {
	Room   room.Info `live:"all"`
	Heroes [100]Body `live:"all"`
}

// Map is a room. Its mode is the name of the map.
type Map struct {
	room.Room[MapData, Body, Body]
}

func (m *Map) OnActivate(ctx context.Context) error {
	return m.Start(ctx, room.Rules[Body, Body]{MaxPlayers: len(m.Doc.Data.Heroes), Join: m.join, Result: m.result})
}

func (m *Map) join(seat room.Seat, e room.Entrant[Body]) error {
	d := &m.Doc.Data
	fmt.Printf("%s enters the %s at its %s with %d HP\n", e.Player.Name, d.Room.Mode, e.Ticket.Entrance, e.Ticket.HP)
	d.Heroes[seat] = Body{Map: d.Room.Mode, HP: e.Ticket.HP - 10} // each map has a trap
	return nil
}

func (m *Map) result(seat room.Seat) Body { return m.Doc.Data.Heroes[seat] }

// A hero enters a map, and carries its hit points into the next one.
func ExamplePlayer_Travel() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "example")
	panicOn(err)
	defer os.RemoveAll(dir)
	s, err := server.New(ctx, server.Config{ // a game calls server.Main instead
		DataDir: dir, HTTP: "127.0.0.1:0", AdminHTTP: server.Off,
		Kinds:     []troupe.Kind{troupe.Virtual[Traveler]("player"), troupe.Virtual[Map]("map")},
		Documents: []*orm.Type{orm.Document[TravelerData]("player"), orm.Document[MapData]("map", orm.ShortLived())},
		Parts:     []server.Part{gate.Part(gate.PartConfig{}), room.Part(room.Config{PublicRooms: true})},
	})
	panicOn(err)
	panicOn(s.Start(ctx))
	defer func() { panicOn(s.Stop(ctx)) }()

	for _, to := range []string{"town", "forest"} {
		// This call stands in for a client, which calls player.walk(to) of the generated code.
		panicOn(s.Node().Call(ctx, troupe.Name("player", "ann"), "Walk", nil, to))
	}
	// Output:
	// ann enters the town at its gate with 100 HP
	// ann enters the forest at its gate with 90 HP
}

// A game writes none of the following. It stands in for the code from "troupe gen".

func (*TravelerData) LiveView() int32 { return 1 }
func (*MapData) LiveView() int32      { return 2 }

func (*Traveler) TroupeMethods() []troupe.AnyMethod { return travelerMethods }
func (*Map) TroupeMethods() []troupe.AnyMethod      { return mapMethods }

type walkArgs struct{ To string }

var (
	mapMethods      = []troupe.AnyMethod{roomwire.NewRoomRoomMessage(1)}
	travelerMethods = []troupe.AnyMethod{roomwire.NewPlayerRoomMessage(1), roomwire.NewPlayerSession(2), &troupe.Method[walkArgs, struct{}]{
		Name: "Walk", Number: 3,
		Invoke: func(ctx context.Context, self any, a *walkArgs, _ *struct{}) error {
			return self.(*Traveler).Walk(ctx, a.To)
		},
	}}
)
