// SPDX-License-Identifier: MIT

// Package casino has the actors of the worlds that commit c1eded0f stored: rooms with stakes, and players
// who store and publish protobuf messages.
package casino

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// retention keeps the stored seats, pauses and events from expiring.
const retention = 50 * 365 * 24 * time.Hour

// Assembly returns the server without its database. The caller provides *Build before the start.
func Assembly() server.Config {
	return server.Config{
		Name: "mygame", HTTP: "127.0.0.1:0",
		Kinds: []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Table]("table")},
		Documents: []*orm.Type{
			orm.Document[PlayerData]("player"), orm.Document[opaquepb.Bag]("bag"), orm.Document[TableData]("table", orm.ShortLived()),
		},
		Parts: []server.Part{
			room.Part(room.Config{PublicRooms: true}),
			mq.Part(mq.Config{KeepEvents: retention}),
		},
	}
}

// Rules are those of a table.
type Rules = room.Rules[struct{}, *openpb.Bag]

// Build is a node service with the faults of one deploy.
type Build struct {
	// Break, if set, changes the rules of the tables other than "open".
	Break func(*Rules)
}

// PlayerData is a player's document. Gold begins at 0, and can be negative.
//
//troupe:live 1
type PlayerData struct {
	At       room.State `live:"owner"`
	Gold     int64
	Receipts []Receipt
	Bag      *openpb.Bag
	Outbox   orm.Outbox
}

// A Receipt records the result of a room, so that a duplicate is visible.
type Receipt struct {
	Paid    int64
	Aborted bool
	Prize   *openpb.Bag
}

// Player has a message in a field, and a message as a whole document.
type Player struct {
	room.Player[PlayerData, struct{}, *openpb.Bag]
	bag   orm.Doc[opaquepb.Bag]
	buyIn int64
}

// OnActivate implements troupe.Activator.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Start(ctx, room.Options[struct{}, *openpb.Bag]{Enter: p.enter, Result: p.collect})
}

func (p *Player) enter(context.Context, room.Entry) error {
	p.Doc.Data.Gold -= p.buyIn
	return p.PayIn(p.buyIn)
}

func (p *Player) collect(_ context.Context, r room.Result[*openpb.Bag]) error {
	d := &p.Doc.Data
	d.Gold += r.Payout
	d.Receipts = append(d.Receipts, Receipt{Paid: r.Paid, Aborted: r.Aborted, Prize: r.Value})
	return nil
}

// Sit opens or joins the table with a key. Without a key, it joins any table of the mode "open".
func (p *Player) Sit(ctx context.Context, key string, opens bool, buyIn int64) error {
	p.buyIn = buyIn
	switch {
	case opens:
		return room.Open(ctx, p, troupe.Name("table", key), key, p.Ref())
	case key == "":
		return p.JoinAny(ctx, "table", "open")
	}
	return p.JoinRoom(ctx, troupe.Name("table", key))
}

// Loot stores Bag in both documents, and publishes it.
func (p *Player) Loot(ctx context.Context, name string) error {
	p.Doc.Data.Bag = Bag(name)
	data, err := proto.Marshal(p.Doc.Data.Bag)
	if err == nil {
		err = p.bag.Load(ctx, p)
	}
	if err == nil {
		err = proto.Unmarshal(data, &p.bag.Data)
	}
	if err == nil {
		err = troupe.PublishDurable(p, "loot", p.Doc.Data.Bag)
	}
	if err != nil {
		return err
	}
	return p.Doc.Save(ctx)
}

// TableData is the state of a table.
//
//troupe:live 2
type TableData struct {
	Room  room.Info `live:"all"`
	Prize *openpb.Bag
}

// Table is a public room without a tick. Each player's prize is the Bag with the table's key.
type Table struct {
	room.Room[TableData, struct{}, *openpb.Bag]
}

// OnActivate implements troupe.Activator.
func (t *Table) OnActivate(ctx context.Context) error {
	rules := Rules{
		MaxPlayers: 5, Endless: true, Grace: retention, MaxPause: retention,
		Open: func(context.Context, room.Opening[struct{}]) error {
			t.Doc.Data.Prize = Bag(t.Key())
			return nil
		},
		Result: func(room.Seat) *openpb.Bag { return t.Doc.Data.Prize },
	}
	if build, _ := troupe.Service[*Build](t); build.Break != nil && t.Key() != "open" {
		build.Break(&rules)
	}
	return t.Start(ctx, rules)
}

// Move moves a stake. The first move makes the table public.
func (t *Table) Move(_ context.Context, from, to room.Seat, amount int64) error {
	if t.Doc.Data.Room.Access == room.Locked {
		t.SetAccess(room.Public)
		t.SetLabel("牌桌 " + t.Key())
	}
	return t.MoveStake(from, to, amount)
}

// Bag returns a message with each sort of field. Only its binary form has the unknown field.
func Bag(name string) *openpb.Bag {
	gem := &openpb.Item{Id: 1<<63 - 1, Sort: &openpb.Item_Potion{Potion: "药水"}, Rarity: openpb.Rarity_RARE}
	bag := &openpb.Bag{
		Name:   name,
		Items:  map[int64]*openpb.Item{1<<53 + 1: {Id: -1 << 63, Sort: &openpb.Item_Gem{Gem: gem}}, -1: {}},
		Worn:   []*openpb.Item{{Id: 2, Sort: &openpb.Item_Attack{}}, {Id: 1, MaxUses: new(int32(0))}},
		Best:   gem,
		Counts: map[string]int32{"": -1, "arrows": 20},
		Odds:   map[bool]float64{true: 0.1},
		Icon:   []byte{0, 0xff},
		Tags:   []string{"b", "", "a"},
	}
	bag.ProtoReflect().SetUnknown([]byte{0x78, 7}) // field 15
	return bag
}
