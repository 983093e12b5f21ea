// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"sync/atomic"
)

const (
	shopPrice  = 10
	tradePrice = 7
)

func echo(ctx context.Context, w *world, players int) error {
	guests, err := w.connectGuests(ctx, players)
	if err != nil {
		return err
	}
	return w.measureCalls(ctx, players, 4000, echoOf(guests))
}

func echoOf(guests []*guest) operation {
	var calls atomic.Int32
	return func(ctx context.Context, i int) error {
		sent := ping{N: 100_000 + calls.Add(1), X: 12.25, Y: float32(i) + 0.5, Text: "hello, world"}
		got, err := guests[i].player.echo(ctx, sent)
		if err != nil {
			return err
		}
		return expect("echo", got, sent)
	}
}

func purchases(rate float64) scenario {
	return func(ctx context.Context, w *world, players int) error {
		guests, err := w.connectGuests(ctx, players)
		if err != nil {
			return err
		}
		err = w.measureCalls(ctx, players, rate, func(ctx context.Context, i int) error {
			buyer := guests[i]
			got, err := buyer.player.buy(ctx)
			if err != nil {
				return err
			}
			w.book(buyer, -shopPrice, 1)
			return expect("wallet after a purchase", got, buyer.wallet)
		})
		if err != nil {
			return err
		}
		return w.checkStored(ctx)
	}
}

// trades gives each player a seller of its own, who is online.
func trades(rate float64) scenario {
	return func(ctx context.Context, w *world, players int) error {
		guests, err := w.connectGuests(ctx, 2*players)
		if err != nil {
			return err
		}
		err = w.measureCalls(ctx, players, rate, func(ctx context.Context, i int) error {
			buyer, seller := guests[i], guests[players+i]
			got, err := buyer.player.trade(ctx, seller.device.id)
			if err != nil {
				return err
			}
			w.book(buyer, -tradePrice, 1)
			w.book(seller, tradePrice, -1)
			return expect("wallet after a trade", got, buyer.wallet)
		})
		if err != nil {
			return err
		}
		return w.checkStored(ctx)
	}
}

// book records a change that the server has acknowledged.
func (w *world) book(g *guest, gold, swords int64) {
	g.wallet.Gold += gold
	g.wallet.Swords += swords
	w.ledgerEntries.Add(1)
}
