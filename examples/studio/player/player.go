// SPDX-License-Identifier: MIT

// Package player assembles the player's actor from its modules.
//
//troupe:references playerref
package player

import (
	"context"

	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/dice"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/social"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
)

// Data is the player's own document.
//
//troupe:live 1
type Data struct {
	At room.State `live:"owner"`
}

// Document is the type of Data.
var Document = orm.Document[Data]("player")

// Player has its modules as named fields, so their exported methods are not handlers.
type Player struct {
	room.Player[Data, dice.Ticket, dice.Prize]
	bag    bag.Module
	social social.Module
	// hasSentState is false in a new activation, which may have lost changes that the client has seen.
	hasSentState bool
}

// OnActivate loads the modules.
func (p *Player) OnActivate(ctx context.Context) error {
	if err := p.social.Load(ctx, &p.Actor, &p.bag); err != nil {
		return err
	}
	if err := p.bag.Load(ctx, &p.Actor, p.push); err != nil {
		return err
	}
	return p.Start(ctx, room.Options[dice.Ticket, dice.Prize]{Enter: p.buyIn, Result: p.cashOut})
}

// Deliver receives a mail from a player or a guild.
//
//troupe:durable
func (p *Player) Deliver(_ context.Context, mail *pb.Mail) error {
	if item := mail.GetItem(); item != nil {
		p.bag.Add(item)
	}
	p.bag.Earn(mail.GetGold())
	p.push(mail)
	return nil
}

// Online reports whether the player's client is connected.
func (p *Player) Online(context.Context) (bool, error) { return p.Client.Online(), nil }
