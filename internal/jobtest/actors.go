// SPDX-License-Identifier: MIT

// Package jobtest is the game that the tests and benchmarks of package jobs run.
package jobtest

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Data is the document of a player.
type Data struct {
	Realm int32     `orm:"index"`
	Seen  time.Time `orm:"index"`
	Name  string    `orm:"index"`
	// Gold changes by compensation and trades. Paid is the sum of the compensations.
	Gold, Paid int64
	Banned     bool
	Password   string `troupe:",secret"`
	Padding    string
	Outbox     orm.Outbox
}

// Hooks is an optional service by which a test observes and disturbs the players.
type Hooks struct {
	Activated func(p *Player)
	// Compensated runs at the end of the step, and provides its result.
	Compensated func(ctx context.Context, p *Player) error
}

// Player is a virtual actor with a document.
//
//troupe:kind player
type Player struct {
	troupe.Actor
	Doc   orm.Doc[Data]
	hooks Hooks
}

// OnActivate loads the player, and gives a new one its defaults as games do.
func (p *Player) OnActivate(ctx context.Context) error {
	if p.hooks, _ = troupe.Service[Hooks](p); p.hooks.Activated != nil {
		p.hooks.Activated(p)
	}
	err := p.Doc.Load(ctx, p)
	if err == nil && !p.Doc.Exists() {
		p.Doc.Data.Name = "new"
	}
	return err
}

// Compensate pays gold.
//
//troupe:step
func (p *Player) Compensate(ctx context.Context, gold int64) error {
	d := &p.Doc.Data
	d.Gold, d.Paid = d.Gold+gold, d.Paid+gold
	if d.Banned {
		return fmt.Errorf("banned: %w", jobs.ErrSkip)
	}
	if p.hooks.Compensated != nil {
		return p.hooks.Compensated(ctx, p)
	}
	return nil
}

// Move changes the realm.
//
//troupe:step
func (p *Player) Move(_ context.Context, realm int32) error {
	p.Doc.Data.Realm = realm
	return nil
}

// Reset replaces the password.
//
//troupe:step
//troupe:secret password
func (p *Player) Reset(_ context.Context, password string) error {
	p.Doc.Data.Password = password
	return nil
}

// Add is one side of a trade.
//
//troupe:step
func (p *Player) Add(_ context.Context, gold int64) error {
	p.Doc.Data.Gold += gold
	return nil
}

// Play changes the document, and returns the sum of the compensations.
func (p *Player) Play(context.Context) (int64, error) {
	p.Doc.Data.Seen = time.Now()
	return p.Doc.Data.Paid, nil
}

// Delete deletes the document.
func (p *Player) Delete(ctx context.Context) error { return p.Doc.Delete(ctx) }

// Kinds returns the kinds of the game.
func Kinds(options ...troupe.Option) []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[Player]("player", options...)}
}

// Documents returns the document types of the game.
func Documents() []*orm.Type { return []*orm.Type{orm.Document[Data]("player")} }
