// SPDX-License-Identifier: MIT

// Package arena is the game of the cases game/arena/* and game/resting, for troupe. It follows docs/guides/rooms/first-room.md.
package arena

import (
	"context"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// Kinds returns the actor types.
func Kinds() []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Arena]("arena"), troupe.Virtual[Table]("table")}
}

// Documents returns the types that are saved in the database.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[ArenaData]("arena", orm.ShortLived()), orm.Document[TableData]("table")}
}

// Ticket is empty, because the game has no matchmaking.
type Ticket struct{}

// Prize is the result of a room.
type Prize struct{ Coins int32 }

// PlayerData is a player's document.
//
//troupe:live 1
type PlayerData struct {
	Coins int64      `live:"owner"`
	At    room.State `live:"owner"`
}

// Player is the actor of one player.
type Player struct {
	room.Player[PlayerData, Ticket, Prize]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[Ticket, Prize]{Name: p.name, Result: p.pay})
}

func (p *Player) name() string { return fmt.Sprint("Guest ", p.ID()%10_000) }

func (p *Player) pay(_ context.Context, result room.Result[Prize]) error {
	p.Doc.Data.Coins += int64(result.Value.Coins)
	return nil
}

// OpenRoom opens a room for the players with the given IDs. A real game would first need their consent.
//
//troupe:client
func (p *Player) OpenRoom(ctx context.Context, kind, key string, ids []int64) error {
	var players []troupe.Ref
	for _, id := range ids {
		players = append(players, troupe.ID("player", id))
	}
	return room.Open(ctx, p, troupe.Name(kind, key), "", players...)
}
