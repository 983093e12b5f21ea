// SPDX-License-Identifier: MIT

package main

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
)

// Player is the actor of one player.
type Player struct {
	troupe.Actor
	Doc    orm.Doc[Bag]
	Client gate.Presence
}

var router = gate.NewCodecRouter(codec,
	gate.HandleRouteAtomic("Add", (*Player).add),
	gate.HandleRoute("Look", (*Player).look),
)

// OnActivate loads the bag.
func (p *Player) OnActivate(ctx context.Context) error {
	return p.Doc.Load(ctx, p)
}

// Session receives logins and logouts.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error {
	return p.Client.Handle(p, e)
}

// Frame receives the client's messages, in order.
func (p *Player) Frame(ctx context.Context, f gate.Frame) error {
	return router.Dispatch(ctx, p, &p.Client, f)
}

func (p *Player) add(_ context.Context, q *Add) (*Added, error) {
	bag := &p.Doc.Data
	if len(bag.Items) >= 100 {
		return nil, &troupe.UserError{Code: 1, Text: "the bag is full"}
	}
	bag.Items = append(bag.Items, q.Item)
	return &Added{len(bag.Items)}, codec.Push(p, &p.Client, "Bag", bag)
}

func (p *Player) look(context.Context, *Look) (*Bag, error) {
	return &p.Doc.Data, nil
}
