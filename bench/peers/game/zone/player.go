// SPDX-License-Identifier: MIT

// Package zone is the game of the cases zone/*: an open world whose maps are rooms with an area of interest.
package zone

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// Game returns the assembly of the server.
func Game() server.Config {
	return server.Config{
		Kinds: []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Zone]("zone")},
		Documents: []*orm.Type{
			orm.Document[PlayerData]("player"),
			orm.Document[Data]("zone", orm.ShortLived(), orm.FlushEvery(10*time.Second)),
		},
		Parts: []server.Part{room.Part(room.Config{PublicRooms: true})},
	}
}

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	At    room.State `live:"owner"`
	Stays int32      `live:"owner"`
	Hero  Hero       // as it has left its last zone
}

// Player is the actor of one player.
type Player struct {
	room.Player[PlayerData, Hero, Hero]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[Hero, Hero]{
		Name:   func() string { return fmt.Sprint("Guest ", p.ID()%10_000) },
		Ticket: func(string) Hero { return p.Doc.Data.Hero },
		Enter:  p.countStay,
		Result: p.takeHero,
	})
}

// Enter creates a hero in a map.
//
//troupe:client
func (p *Player) Enter(ctx context.Context, id int64, to string) error {
	p.Doc.Data.Hero = Hero{ID: id, Pos: [2]float32{Start, Start}, HP: 100, To: to}
	return p.JoinOrOpen(ctx, "zone", to)
}

func (p *Player) countStay(context.Context, room.Entry) error {
	p.Doc.Data.Stays++
	return nil
}

func (p *Player) takeHero(_ context.Context, result room.Result[Hero]) error {
	p.Doc.Data.Hero = result.Value
	return p.Do(p.arrive)
}

// arrive does not try again, so a join that fails also fails the case.
func (p *Player) arrive(ctx context.Context) {
	err := p.JoinOrOpen(ctx, "zone", p.Doc.Data.Hero.To)
	if err != nil {
		p.Logger().Error("zone: hero has not arrived", "error", err)
	}
}
