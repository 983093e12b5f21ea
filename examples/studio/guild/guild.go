// SPDX-License-Identifier: MIT

// Package guild is the guild service. It calls players, and players call it.
//
//troupe:references guildref
package guild

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/player/playerref"
	"github.com/troupe-go/troupe/orm"
)

// Jackpot is the gold that a guild pays to the donor who fills its bank.
const Jackpot = 100

const maxMottoBytes = 100

// ErrMotto refuses a badge.
var ErrMotto = &troupe.UserError{Code: 20, Text: "the motto is too long"}

// Data has the guilds of one shard, so the number of shards must not change. A large game gives each
// guild its own document, with LoadKey.
type Data struct {
	Guilds map[int64]*pb.Guild
	Outbox orm.Outbox
}

// Document is the type of Data.
var Document = orm.Document[Data]("guilds")

// Guild is a shard of the service.
type Guild struct {
	troupe.Actor
	doc orm.Doc[Data]
}

// Kind resumes after a panic. A restart would let the input of one client delay all others.
func Kind() troupe.Kind {
	return troupe.Stub[Guild]("guild", troupe.Shards(4), troupe.Supervise(troupe.Supervision{Directive: troupe.Resume}))
}

// OnActivate loads the shard.
func (g *Guild) OnActivate(ctx context.Context) error { return g.doc.Load(ctx, g) }

// Join adds a member, and returns the guild.
//
//troupe:atomic
func (g *Guild) Join(_ context.Context, player int64, q *pb.Join) (*pb.Guild, error) {
	motto := q.GetBadge().GetMotto() // a client can omit any nested message
	if len(motto) > maxMottoBytes {
		return nil, ErrMotto
	}
	guild := g.open(q.GetGuild())
	guild.Members[player] = &pb.Badge{Motto: motto}
	return guild, nil
}

// Deposit receives a donation.
//
//troupe:durable
func (g *Guild) Deposit(_ context.Context, id, donor, gold int64) error {
	gold += g.doc.Data.Guilds[id].GetGold()
	if gold >= Jackpot {
		err := playerref.PlayerOf(g, donor).DurableDeliver(&pb.Mail{Attachment: &pb.Mail_Gold{Gold: Jackpot}})
		if err != nil {
			return err
		}
		gold -= Jackpot
	}
	g.open(id).Gold = gold
	return nil
}

// open returns a guild, and creates it if it is new.
func (g *Guild) open(id int64) *pb.Guild {
	d := &g.doc.Data
	if d.Guilds == nil {
		d.Guilds = make(map[int64]*pb.Guild)
	}
	if d.Guilds[id] == nil {
		d.Guilds[id] = new(pb.Guild)
	}
	if d.Guilds[id].Members == nil {
		d.Guilds[id].Members = make(map[int64]*pb.Badge)
	}
	return d.Guilds[id]
}
