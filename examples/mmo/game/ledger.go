// SPDX-License-Identifier: MIT

package game

import "maps"

// Ledger is the gold and the items that a character would own without its trades. A trade never
// changes a ledger, so the sum of all ledgers equals the sum of all belongings (G6).
type Ledger struct {
	Open  bool // false until a character of an earlier release is activated
	Gold  int64
	Items map[int32]int32
}

func (d *PlayerData) openLedger() {
	if d.Ledger.Items == nil {
		d.Ledger.Items = map[int32]int32{}
	}
	if !d.Ledger.Open {
		d.Ledger.Open, d.Ledger.Gold = true, d.Gold
		maps.Copy(d.Ledger.Items, d.Bag)
	}
}

// book adds gold and items from any source other than a trade. Negative amounts remove them.
// A reward may exceed maxStack, which limits only what the player buys or trades for.
func (d *PlayerData) book(gold int64, item, count int32) {
	d.Gold += gold
	d.Ledger.Gold += gold
	addItems(d.Bag, item, count)
	addItems(d.Ledger.Items, item, count)
}

func addItems(items map[int32]int32, item, count int32) {
	if items[item] += count; items[item] == 0 {
		delete(items, item)
	}
}
