// SPDX-License-Identifier: MIT

// Package realms has two recipes of docs/guides/data: mail to all players, and realms with their merge.
// It is meant to be copied, not imported.
package realms

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Config returns the server of one node.
func Config() server.Config {
	return server.Config{
		Name:      "realms",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Singleton[Gifts]("gifts")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[GiftsData]("gifts")},
		Parts:     []server.Part{jobs.Part(jobs.Config{})},
	}
}

// PlayerData is the persistent state of a player.
type PlayerData struct {
	Realm     int32 `orm:"index"`
	Gold      int64
	GiftsSeen int
	Outbox    orm.Outbox // needed for jobs
}

// Player is the actor of one player.
type Player struct {
	troupe.Actor
	Doc orm.Doc[PlayerData]
}

// OnActivate loads the player.
func (p *Player) OnActivate(ctx context.Context) error { return p.Doc.Load(ctx, p) }

// Erase deletes the player. Package account calls it. The list of gifts names no player.
func (p *Player) Erase(ctx context.Context) error { return p.Doc.Delete(ctx) }

// Profile is what other players may see.
type Profile struct {
	Realm int32
	Gold  int64
}

// Profile returns the player's profile.
func (p *Player) Profile(context.Context) (Profile, error) {
	return Profile{p.Doc.Data.Realm, p.Doc.Data.Gold}, nil
}
