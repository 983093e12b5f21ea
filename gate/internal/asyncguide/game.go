// SPDX-License-Identifier: MIT

// Package asyncguide has the code of docs/guides/actors/async-calls.md, so that real clients can test it.
package asyncguide

import (
	"context"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

// Config returns the game's server, without a gateway.
func Config() server.Config {
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Guild]("guild")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[GuildData]("guild")},
	}
}

// PlayerData is the persistent state of a player.
type PlayerData struct {
	Miners int64
	Guild  string
}

// Player stands in for the tutorial's player.
type Player struct {
	troupe.Actor
	Doc    orm.Doc[PlayerData]
	Client gate.Presence
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error { return p.Doc.Load(ctx, p) }

// Session is called by the gate.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.Client.Handle(p, e) }

// Join stands in for the tutorial and the recipe of guilds.
//
//troupe:client
func (p *Player) Join(ctx context.Context, guild string, miners int64) error {
	p.Doc.Data = PlayerData{Miners: miners, Guild: guild}
	return GuildNamed(p, guild).Admit(ctx, p.ID())
}

// Apply asks the guild to make the player its champion.
//
//troupe:client
func (p *Player) Apply(ctx context.Context) error {
	return GuildNamed(p, p.Doc.Data.Guild).Promote(ctx, p.ID())
}

// GuildData is the persistent state of a guild.
type GuildData struct {
	Members  []int64
	Champion int64
}

// Guild stands in for the guild of the recipe.
type Guild struct {
	troupe.Actor
	doc orm.Doc[GuildData]
}

// OnActivate loads the guild.
func (g *Guild) OnActivate(ctx context.Context) error { return g.doc.Load(ctx, g) }

// Admit adds a member.
func (g *Guild) Admit(_ context.Context, player int64) error {
	g.doc.Data.Members = append(g.doc.Data.Members, player)
	return nil
}

// Champion returns the guild's champion, or 0.
func (g *Guild) Champion(context.Context) (int64, error) { return g.doc.Data.Champion, nil }

// Power returns the player's strength.
//
//troupe:ask
func (p *Player) Power(context.Context) (int64, error) {
	return p.Doc.Data.Miners, nil
}

// Promote makes a member the champion, if that member is strong enough.
func (g *Guild) Promote(ctx context.Context, player int64) error {
	future := PlayerOf(g, player).AskPower(ctx)
	future.Then(func(_ context.Context, power int64, err error) {
		d := &g.doc.Data
		if err == nil && power >= 100 && slices.Contains(d.Members, player) {
			d.Champion = player
		}
	})
	return nil
}

// TotalPower returns the sum of the members' power.
//
//troupe:ask
func (g *Guild) TotalPower(ctx context.Context) (int64, error) {
	reply, err := troupe.DeferReply[int64](g)
	if err != nil {
		return 0, err
	}
	var futures []troupe.Future[int64]
	for _, member := range g.doc.Data.Members {
		futures = append(futures, PlayerOf(g, member).AskPower(ctx))
	}
	all := troupe.WhenAll(g, futures)
	all.Then(func(_ context.Context, powers []int64, err error) {
		if err != nil {
			_ = reply.Fail(err) // fails only if the caller has given up
			return
		}
		var total int64
		for _, power := range powers {
			total += power
		}
		_ = reply.Send(total)
	})
	return 0, nil // ignored, because the reply is deferred
}

// GuildPower returns the total power of the player's guild.
//
//troupe:client
func (p *Player) GuildPower(ctx context.Context) (int64, error) {
	reply, err := troupe.DeferReply[int64](p)
	if err != nil {
		return 0, err
	}
	future := GuildNamed(p, p.Doc.Data.Guild).AskTotalPower(ctx)
	future.Then(func(_ context.Context, total int64, err error) {
		if err != nil {
			_ = reply.Fail(err) // fails only if the client's call has ended
			return
		}
		_ = reply.Send(total)
	})
	return 0, nil
}

// Scout responds with a report after 30 s.
//
//troupe:ask
func (g *Guild) Scout(context.Context) (string, error) {
	reply, err := troupe.DeferReply[string](g)
	if err != nil {
		return "", err
	}
	g.After(30*time.Second, func(context.Context) {
		_ = reply.Send("all quiet") // fails only if the caller has given up
	})
	return "", nil
}

const eventReport = 2

// FetchReport returns at once, and pushes the report later.
//
//troupe:client
func (p *Player) FetchReport(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	future := GuildNamed(p, p.Doc.Data.Guild).AskScout(ctx)
	future.Then(func(_ context.Context, report string, err error) {
		if err != nil {
			report = "the scouts have not returned"
		}
		_ = p.Client.Push(p, eventReport, []byte(report)) // the client reports a loss
	})
	return nil
}
