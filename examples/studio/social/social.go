// SPDX-License-Identifier: MIT

// Package social is a module of the player: gifts to other players, and the membership in a guild.
package social

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/guild/guildref"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/player/playerref"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
)

// The refusals that clients get.
var (
	ErrNoGuild    = &troupe.UserError{Code: 10, Text: "choose a guild first"}
	ErrOtherGuild = &troupe.UserError{Code: 11, Text: "already in another guild"}
)

// Data is stored, always together with the bag.
type Data struct {
	Guild  int64      // 0: none
	Outbox orm.Outbox // the durable messages of the whole player
}

// Document is the type of Data.
var Document = orm.Document[Data]("social")

// Module is a field of the player.
type Module struct {
	doc    orm.Doc[Data]
	player *troupe.Actor
	bag    *bag.Module
}

// Handlers has a line for each message of the module.
var Handlers = []gate.Handler[*Module]{
	gate.HandleAtomic((*Module).give),
	gate.HandleAtomic((*Module).join),
	gate.HandleAtomic((*Module).donate),
}

// Load belongs in the player's OnActivate.
func (m *Module) Load(ctx context.Context, player *troupe.Actor, bag *bag.Module) error {
	m.player, m.bag = player, bag
	return m.doc.Load(ctx, player)
}

// give sends an item, which arrives exactly once. A real game first checks that the receiver exists.
func (m *Module) give(_ context.Context, q *pb.Give) (*pb.Given, error) {
	item, err := m.bag.Take(q.Item)
	if err != nil {
		return nil, err
	}
	mail := &pb.Mail{Attachment: &pb.Mail_Item{Item: item}}
	return &pb.Given{}, playerref.PlayerOf(m.player, q.To).DurableDeliver(mail)
}

// join can be repeated. A crash between the two saves leaves the member only in the guild's list until then.
func (m *Module) join(ctx context.Context, q *pb.Join) (*pb.Joined, error) {
	switch current := m.doc.Data.Guild; {
	case q.Guild == 0:
		return nil, ErrNoGuild
	case current != 0 && current != q.Guild:
		return nil, ErrOtherGuild
	}
	m.doc.Data.Guild = q.Guild
	guild, err := guildref.GuildFor(m.player, q.Guild).Join(ctx, m.player.ID(), q)
	return &pb.Joined{Guild: guild}, err
}

func (m *Module) donate(_ context.Context, q *pb.Donate) (*pb.Donated, error) {
	guild := m.doc.Data.Guild
	if guild == 0 {
		return nil, ErrNoGuild
	}
	if err := m.bag.Pay(q.Gold); err != nil {
		return nil, err
	}
	return &pb.Donated{}, guildref.GuildFor(m.player, guild).DurableDeposit(guild, m.player.ID(), q.Gold)
}
