// SPDX-License-Identifier: MIT

// Farm is the game of web/test/support.mjs. Its players trade tools, and support can return a tool or pay coins.
// Its own test adds all other parts, and runs every command and every request of the pages.
package main

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

func main() {
	cfg := assembly()
	cfg.Parts = append(cfg.Parts, server.Part{Name: "test", Setup: setup})
	server.Main(cfg)
}

// slowJobsVariable lets a test stop the server in the middle of a job.
const slowJobsVariable = "FARM_SLOW_JOBS"

// assembly has the parts that the browser test needs.
func assembly() server.Config {
	anyTicket := func(_ context.Context, ticket string) (string, error) { return ticket, nil }
	var jobConfig jobs.Config
	if os.Getenv(slowJobsVariable) != "" {
		jobConfig.Rate = 1
	}
	return server.Config{
		Name:      "farm",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player")},
		Documents: []*orm.Type{orm.Document[Farm]("farm")},
		Parts: []server.Part{
			account.Part(account.Config{Passwords: account.AnyPassword, Tickets: map[string]account.TicketFunc{"steam": anyTicket}}),
			gate.Part(gate.PartConfig{}), console.Part(console.Config{}), history.Part(history.Config{}), jobs.Part(jobConfig),
		},
	}
}

// setup adds the players' routes to the admin listener, because the test learns only one address.
func setup(_ context.Context, s *server.Server) error {
	s.HandleAdmin("POST /account/", s.Handler())
	s.HandleAdmin("POST /login", s.Handler())
	troupe.Provide[troupe.Carrier](s.Node(), noBroker{})
	return nil
}

// noBroker lets players set reminders, none of which becomes due during the test.
type noBroker struct{}

func (noBroker) Carry(context.Context, troupe.Ref, []troupe.Letter) (uint64, error) {
	return 0, errors.New("the farm has no message broker")
}

func (noBroker) Expect(time.Time) {}

func (noBroker) Holds(context.Context, troupe.Ref) (bool, error) { return false, nil }

// Tool is a unique item.
type Tool struct {
	UID  int64 `orm:"item"`
	Name string
}

// Soil is the quality of a field.
type Soil int8

// The soils.
const (
	Sand Soil = iota
	Loam
)

// Bed is a raised bed, which can have another soil than the ground.
type Bed struct{ Soil Soil }

// Store has the goods of a player.
type Store struct {
	Coins int64
	Seeds map[string]int32
	Tools []Tool
}

// Farm is the document of a player.
type Farm struct {
	Store  Store `orm:"history"`
	Sown   time.Time
	PIN    string `troupe:",secret"`
	Outbox orm.Outbox
	Soil   Soil `orm:"history"`
	Plots  map[Soil]int32
	Beds   map[Soil]Bed `orm:"history"`
}

// Player owns a farm.
type Player struct {
	troupe.Actor
	doc orm.Doc[Farm]
}

// OnActivate implements troupe.Activator.
func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

// Session accepts every session.
func (p *Player) Session(context.Context, gate.SessionEvent) error { return nil }

// Erase deletes the farm.
func (p *Player) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }

// Begin gives a new player goods, including tools with the IDs uid and uid+1.
func (p *Player) Begin(ctx context.Context, uid int64) error {
	d := &p.doc.Data
	d.Store = Store{120, map[string]int32{"wheat": 12, "sweet corn": 3}, []Tool{{uid, "Golden Hoe"}, {uid + 1, "<i>Sickle</i>"}}}
	d.Soil, d.Plots = Loam, map[Soil]int32{Sand: 2, Loam: 6}
	d.Beds = map[Soil]Bed{Sand: {Loam}}
	d.Sown, d.PIN = time.Now(), "the secret PIN"
	return errors.Join(PlayerOf(p, p.ID()).At(d.Sown.Add(48*time.Hour)).DurableHarvest(), p.doc.Save(ctx))
}

// Harvest pays for the crop.
//
//troupe:durable
func (p *Player) Harvest(ctx context.Context) error { return p.Compensate(ctx, 10) }

// Lend gives the first tool to another player.
func (p *Player) Lend(ctx context.Context, to int64) error {
	if len(p.doc.Data.Store.Tools) == 0 {
		return errors.New("no tool")
	}
	tool := p.doc.Data.Store.Tools[0]
	return troupe.Atomically(ctx, p, PlayerOf(p, p.ID()).StepRemoveTool(tool.UID), PlayerOf(p, to).StepGiveTool(tool.UID, tool.Name))
}

// RemoveTool is one half of Lend.
//
//troupe:step
func (p *Player) RemoveTool(_ context.Context, uid int64) error {
	s := &p.doc.Data.Store
	s.Tools = slices.DeleteFunc(s.Tools, func(t Tool) bool { return t.UID == uid })
	return nil
}

// GiveTool adds a tool.
//
//troupe:step
//troupe:support
func (p *Player) GiveTool(_ context.Context, uid int64, name string) error {
	p.doc.Data.Store.Tools = append(p.doc.Data.Store.Tools, Tool{uid, name})
	return nil
}

// Reclaim takes a lent tool back from its holder.
//
//troupe:support
func (p *Player) Reclaim(ctx context.Context, holder int64, tool Tool) error {
	return troupe.Atomically(ctx, p, PlayerOf(p, holder).StepRemoveTool(tool.UID), PlayerOf(p, p.ID()).StepGiveTool(tool.UID, tool.Name))
}

// Compensate pays up to 1,000 coins.
//
//troupe:step
//troupe:job
//troupe:support
func (p *Player) Compensate(_ context.Context, coins int64) error {
	if coins < 1 || coins > 1000 {
		return errors.New("a compensation is 1 to 1,000 coins")
	}
	p.doc.Data.Store.Coins += coins
	return nil
}
