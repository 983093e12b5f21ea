// SPDX-License-Identifier: MIT

// Market is a card game with an auction house, for trying history in the console and with "troupe
// history". At its first start, player/42 sells a card to player/7, and another card is duplicated.
//
//	go run ./examples/market -data DIR
package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

func main() {
	server.Main(server.Config{
		Name:      "market",
		Dev:       true,
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Auction]("auction")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[AuctionData]("auction")},
		Parts:     []server.Part{console.Part(console.Config{}), history.Part(history.Config{}), {Name: "story", Start: play}},
	})
}

func play(ctx context.Context, s *server.Server) error {
	if players, err := orm.Count[PlayerData](ctx, s.DB()); err != nil || players > 0 {
		return err
	}
	n := s.Node()
	ann, bob, house := PlayerOf(n, 42), PlayerOf(n, 7), AuctionOf(n, 1)
	lot := Lot{Card: Card{UID: 7340032001, Name: "Dragon Sword", Level: 1}, Seller: 42, Price: 450}
	const duplicated = 1<<53 + 1
	err := errors.Join(ann.Rename(ctx, "Ann"), bob.Rename(ctx, "Bob"), bob.Earn(ctx, 1000, "welcome gift"))
	for i := range int64(120) {
		err = errors.Join(err, ann.Earn(ctx, (i*37)%50-15, fmt.Sprint("match:", i)))
	}
	return errors.Join(err,
		ann.Draw(ctx, lot.Card.UID, lot.Card.Name),
		ann.Draw(ctx, duplicated, "<b>屠龙刀</b>"),
		bob.Draw(ctx, duplicated, "<b>屠龙刀</b>"),
		ann.Earn(ctx, -300, "=guild fee"),
		troupe.Atomically(ctx, n, ann.StepGive(lot.Card), house.StepOpen(lot)),
		troupe.Atomically(ctx, n, ann.StepSettle(lot), bob.StepSettle(lot), house.StepClose(lot)),
	)
}
