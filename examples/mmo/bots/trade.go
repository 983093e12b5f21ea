// SPDX-License-Identifier: MIT

package bots

import (
	"context"

	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/examples/mmo/gameclient"
	"github.com/troupe-go/troupe/gate/client"
)

// A bot cancels a trade after this many steps. A person gets more time than another bot.
const (
	botTradeSteps    = 100
	personTradeSteps = 1800
)

// onSheet applies a push to the mirror of the bot's own state, and to its events. The mirror of the zone gets it too,
// because the client reports a new session to all mirrors in such a push.
func (b *bot) onSheet(p client.Push) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := b.sheet.Take(p.Event, p.Data); err != nil {
		b.fleet.failed("sheet", err)
	}
	if _, err := b.near.Take(p.Event, p.Data); err != nil {
		b.fleet.failed("frame", err)
	}
	if _, err := b.placements.Take(p.Event, p.Data); err != nil {
		b.fleet.failed("event", err)
	}
	b.trades = max(b.trades, b.sheet.State.Trades)
}

// invite opens a trade with the next bot.
func (b *bot) invite(ctx context.Context) {
	to := botName(b.fleet.cfg.Seed, (b.index+1)%b.fleet.cfg.Count)
	_ = b.fleet.call(ctx, "trade", func(ctx context.Context) error { return b.player.OpenTrade(ctx, to) })
}

// bargain returns the bot's next request in its open trade, or nil. The bot offers a little gold
// and one item, and accepts any offer that is not empty. A failed request is repeated later.
func (b *bot) bargain(step int) func(context.Context) {
	b.mu.Lock()
	defer b.mu.Unlock()
	own := &b.sheet.State
	t := own.Trade
	if t.ID != b.trade {
		b.trade, b.tradeBegan = t.ID, step
	}
	if t.ID == 0 {
		return nil
	}
	limit := personTradeSteps
	if _, isBot := b.fleet.byID.Load(t.Partner); isBot {
		limit = botTradeSteps
	}
	offer := gameclient.Goods{Gold: min(own.Gold, int64(1+step%7))}
	for item := range own.Bag {
		offer.Items = []gameclient.Stack{{Item: item, Count: 1}}
	}
	var request func(context.Context) error
	switch {
	case step-b.tradeBegan > limit:
		request = func(ctx context.Context) error { return b.player.CancelTrade(ctx, t.ID) }
	case isEmpty(t.Give):
		request = func(ctx context.Context) error { return b.player.OfferTrade(ctx, t.ID, offer) }
	case !t.Confirmed && !isEmpty(t.Get):
		request = func(ctx context.Context) error { return b.player.ConfirmTrade(ctx, t.ID, t.Revision) }
	default:
		return nil
	}
	return func(ctx context.Context) { _ = b.fleet.call(ctx, "trade", request) }
}

func isEmpty(g game.Goods) bool { return g.Gold == 0 && len(g.Items) == 0 }

// Balance compares the belongings of all characters with their ledgers; see game.Ledger.
type Balance struct {
	Trades     int64           `json:"trades"`
	TradesLost int64           `json:"trades_lost"` // that a bot saw complete, and that its character lacks
	Gold       int64           `json:"gold"`
	GoldWant   int64           `json:"gold_expected"`
	Items      int64           `json:"items"`
	ItemsWant  int64           `json:"items_expected"`
	Surplus    map[int32]int64 `json:"items_surplus,omitempty"` // by item; negative for missing items

	sides int64 // two per trade
}

// Conserved reports whether trades have neither created nor destroyed gold or items. The result is
// reliable only if no node wrote to the database during the audit.
func (b *Balance) Conserved() bool {
	return b.Gold == b.GoldWant && len(b.Surplus) == 0 && b.sides%2 == 0
}

func (b *Balance) add(d *game.PlayerData) {
	if !d.Ledger.Open {
		return
	}
	if b.Surplus == nil {
		b.Surplus = map[int32]int64{}
	}
	count := func(items map[int32]int32, sign int64) (total int64) {
		for item, n := range items {
			total += int64(n)
			if b.Surplus[item] += sign * int64(n); b.Surplus[item] == 0 {
				delete(b.Surplus, item)
			}
		}
		return total
	}
	b.Gold += d.Gold
	b.GoldWant += d.Ledger.Gold
	b.Items += count(d.Bag, 1)
	b.ItemsWant += count(d.Ledger.Items, -1)
	b.sides += d.Trades
	b.Trades = b.sides / 2
}
