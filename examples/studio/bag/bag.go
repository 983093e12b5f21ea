// SPDX-License-Identifier: MIT

// Package bag is a module of the player: its gold and items.
package bag

import (
	"context"
	"math/rand/v2"

	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/studio/legacy"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/orm"
)

// The economy, in gold.
const (
	StartGold = 10_000
	Price     = 10
)

const maxNameBytes = 40

// The refusals that clients get.
var (
	ErrGold = &troupe.UserError{Code: 1, Text: "not enough gold, or an invalid amount"}
	ErrItem = &troupe.UserError{Code: 2, Text: "no such item"}
	ErrName = &troupe.UserError{Code: 3, Text: "the name is too long"}
)

// Data is stored. Bag is nil until the player's first activation.
type Data struct {
	Bag *pb.Bag `live:"owner"`
}

// Document is the type of Data.
var Document = orm.Document[Data]("bag")

// Module is a field of the player.
type Module struct {
	doc     orm.Doc[Data]
	tracker live.Tracker
	push    func(proto.Message)
}

// Handlers has a line for each message of the module.
var Handlers = []gate.Handler[*Module]{
	gate.Handle((*Module).look),
	gate.HandleAtomic((*Module).buy),
}

// buy is saved before its reply leaves, or rolled back if it fails.
func (m *Module) buy(_ context.Context, q *pb.Buy) (*pb.Bought, error) {
	if len(q.Name) > maxNameBytes {
		return nil, ErrName
	}
	item := &pb.Item{Id: rand.Int64(), Name: q.Name}
	m.Add(item)
	return &pb.Bought{Item: item}, m.Pay(Price)
}

func (m *Module) look(context.Context, *pb.Look) (*pb.Looked, error) {
	m.tracker.Now() // earlier changes precede the reply
	return &pb.Looked{Bag: m.doc.Data.Bag}, nil
}

// Load belongs in the player's OnActivate. push sends a message to the player's client.
func (m *Module) Load(ctx context.Context, player *troupe.Actor, push func(proto.Message)) error {
	m.push = push
	err := m.doc.Load(ctx, player)
	if err == nil && m.doc.Data.Bag == nil {
		err = m.create(ctx, player)
	}
	if err != nil {
		return err
	}
	return m.tracker.Track(player, &m.doc.Data, m.pushChanges)
}

// create stores the player's bag from the old tables, or the bag of a new player.
func (m *Module) create(ctx context.Context, player *troupe.Actor) error {
	bag, err := legacy.Move(ctx, player)
	if err != nil {
		return err // the login fails; a new bag would replace the old one
	}
	if bag == nil {
		bag = &pb.Bag{Gold: StartGold}
	}
	m.doc.Data.Bag = bag
	return m.doc.Save(ctx)
}

// pushChanges runs after a turn that has changed the bag.
func (m *Module) pushChanges(updates []live.Update) {
	for _, u := range updates {
		switch {
		case u.Field == "Bag.Gold":
			m.push(&pb.Changed{Change: &pb.Changed_Gold{Gold: u.Value.(int64)}})
		case u.Field != "Bag.Items" || u.Key == nil:
			m.PushAll()
		case u.Value == nil:
			m.push(&pb.Changed{Change: &pb.Changed_Removed{Removed: u.Key.(int64)}})
		default:
			m.push(&pb.Changed{Change: &pb.Changed_Added{Added: u.Value.(*pb.Item)}})
		}
	}
}

// PushAll replaces the client's copy of the bag.
func (m *Module) PushAll() {
	m.tracker.Now() // later changes then start from this state
	m.push(m.doc.Data.Bag)
}

// Earn adds gold.
func (m *Module) Earn(gold int64) { m.doc.Data.Bag.Gold += gold }

// Pay removes a positive amount of gold.
func (m *Module) Pay(gold int64) error {
	if gold <= 0 || gold > m.doc.Data.Bag.Gold {
		return ErrGold
	}
	m.doc.Data.Bag.Gold -= gold
	return nil
}

// Add adds an item.
func (m *Module) Add(item *pb.Item) {
	bag := m.doc.Data.Bag
	if bag.Items == nil {
		bag.Items = make(map[int64]*pb.Item)
	}
	bag.Items[item.Id] = item
}

// Take removes an item.
func (m *Module) Take(id int64) (*pb.Item, error) {
	item := m.doc.Data.Bag.Items[id]
	if item == nil {
		return nil, ErrItem
	}
	delete(m.doc.Data.Bag.Items, id)
	return item, nil
}
