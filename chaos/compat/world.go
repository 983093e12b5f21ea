// SPDX-License-Identifier: MIT

// Package compat tests that the data of earlier commits still opens; see README.md. The package itself has
// the actors of the worlds that commit 4f85915 stored (testdata/v1).
package compat

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen

// Item is a value inside documents and messages.
type Item struct {
	Name  string
	Count int32
	Price float64
	Runes []string
}

// Sheet has a field of every kind that a document may have.
type Sheet struct {
	Name    string        `orm:"index"`
	Gold    int64         `orm:"index"`
	Rating  float64       `orm:"index"`
	Created time.Time     `orm:"index"`
	Played  time.Duration `orm:"index"`
	Banned  bool          `orm:"index"`
	Level   int16         `orm:"name=lv"`
	I8      int8
	I32     int32
	Int     int
	U8      uint8
	U16     uint16
	U32     uint32
	U64     uint64
	Uint    uint
	F32     float32
	Local   time.Time
	Secret  []byte
	Slots   [3]int16
	Titles  []string
	None    []string
	Empty   []string
	Bag     map[int32]Item
	Friends map[string]int64
	Best    *Item
	Home    struct{ X, Y float32 }
	Grid    [][]int32 `troupe:"-"`         // messages have no lists of lists
	cache   int       `orm:"-" troupe:"-"` //nolint:unused // neither stored nor sent
}

// Diary is the second document of a player, with a key of its own.
type Diary struct {
	Lines []string
}

// Player is a virtual actor with two documents.
type Player struct {
	troupe.Actor
	sheet orm.Doc[Sheet]
	diary orm.Doc[Diary]
}

// OnActivate loads both documents.
func (p *Player) OnActivate(ctx context.Context) error {
	return errors.Join(p.sheet.Load(ctx, p), p.diary.LoadKey(ctx, p, "diary/"+p.Ref().String()))
}

// Create fills the documents of a new player.
func (p *Player) Create(ctx context.Context, name string, gold int64) error {
	p.sheet.Data = Full(name, gold)
	p.diary.Data.Lines = []string{name + " was born", "世界，你好"}
	return p.sheet.Save(ctx)
}

// Show returns copies of what the documents hold.
//
//troupe:client
func (p *Player) Show(context.Context) (Sheet, []string, error) {
	sheet := p.sheet.Data
	sheet.Bag, sheet.Friends = maps.Clone(sheet.Bag), maps.Clone(sheet.Friends)
	return sheet, slices.Clone(p.diary.Data.Lines), nil
}

// Trade takes and gives many kinds of values.
func (p *Player) Trade(ctx context.Context, give []Item, price map[string]int64, note *Item, at time.Time, raw []byte) (int64, Item, error) {
	for _, i := range give {
		p.sheet.Data.Gold += price[i.Name] * int64(i.Count)
	}
	if note == nil || at.IsZero() || len(raw) == 0 {
		return p.sheet.Data.Gold, Item{}, errors.New("something is missing")
	}
	return p.sheet.Data.Gold, *note, p.sheet.Save(ctx)
}

// Forget deletes the diary.
func (p *Player) Forget(ctx context.Context) error { return p.diary.Delete(ctx) }

// Guild is a singleton without a document.
type Guild struct {
	troupe.Actor
	members []string
}

// Join adds a member and returns how many there are.
func (g *Guild) Join(_ context.Context, name string) (int, error) {
	g.members = append(g.members, name)
	return len(g.members), nil
}

// Full is what the document of a player holds.
func Full(name string, gold int64) Sheet {
	created := time.Date(2026, 12, 19, 0, 9, 13, 123456000, time.UTC)
	s := Sheet{
		Name: name, Gold: gold, Rating: -0.125, Created: created, Played: 90*time.Minute + time.Nanosecond, Banned: true,
		Level: 77, I8: math.MinInt8, I32: math.MinInt32, Int: math.MinInt64, U8: math.MaxUint8, U16: math.MaxUint16,
		U32: math.MaxUint32, U64: math.MaxUint64, Uint: 12, F32: 1.5e-9, Local: created.In(time.FixedZone("", 8*3600)),
		Secret: []byte{0, 1, 0xff}, Slots: [3]int16{1, -2, 3}, Titles: []string{"", "a \"quoted\" 'one'\\", "\x00\n\u2028🐉"},
		Empty: []string{}, Bag: map[int32]Item{-7: {Name: "sword", Count: 1, Price: 99.5, Runes: []string{"ᚠ"}}, 9: {}},
		Friends: map[string]int64{"": 1, "张三": math.MaxInt64}, Best: &Item{Name: "crown"}, Grid: [][]int32{{1, 2}, nil, {}},
	}
	s.Home.X, s.Home.Y = 0.1, -4
	return s
}

// Types are the documents of the program.
func Types() []*orm.Type {
	return []*orm.Type{orm.Document[Sheet]("sheet"), orm.Document[Diary]("diary")}
}

// World is a running node with its database.
type World struct {
	Node *troupe.Node
	DB   *orm.DB
	IDs  *troupe.IDSource
}

// Open starts the only voter of a cluster, whose log is in dir, on a store.
func Open(ctx context.Context, dir string, store orm.Store) (*World, error) {
	quiet := slog.New(slog.DiscardHandler)
	db, err := orm.Open(ctx, store, orm.Config{Types: Types(), Logger: quiet})
	if err != nil {
		return nil, err
	}
	network := memory.New(1)
	node, err := troupe.New(troupe.Config{Name: "n1", Logger: quiet, Cluster: &troupe.ClusterConfig{
		Name: "world", Listen: "n1", Advertise: "n1", Dev: true, Voter: true, DataDir: dir, Ballast: -1, LowDisk: -1,
		TTL: time.Second, Bootstrap: []troupe.Server{{Name: "n1", Addr: "n1"}},
		Transport: func(c transport.Config) transport.Config { return network.Config("n1", c) },
	}})
	if err != nil {
		return nil, err
	}
	troupe.Provide(node, db)
	w := &World{Node: node, DB: db}
	if err := errors.Join(node.Register(troupe.Virtual[Player]("player"), troupe.Singleton[Guild]("guild")), node.Start(ctx)); err != nil {
		return nil, errors.Join(err, db.Close(ctx))
	}
	w.IDs, err = node.NewIDSource(ctx, "items", troupe.SnowflakeConfig{})
	return w, err
}

// Close saves everything.
func (w *World) Close(ctx context.Context) error {
	return errors.Join(w.Node.Stop(ctx), w.DB.Close(ctx))
}
