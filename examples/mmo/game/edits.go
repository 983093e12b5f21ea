// SPDX-License-Identifier: MIT

// The edits of the console that would have no effect, or would break a consistency rule.

package game

import (
	"errors"
	"maps"
)

// CheckEdit refuses an edit of the body while a line has it (G7), of the belongings, which the ledger must follow (G6),
// and of the fields that other actors have a copy of.
func (d *PlayerData) CheckEdit(next *PlayerData) error {
	changesBelongings := next.Gold != d.Gold || !maps.Equal(next.Bag, d.Bag)
	changesLedger := next.Trades != d.Trades || next.Ledger.Open != d.Ledger.Open ||
		next.Ledger.Gold != d.Ledger.Gold || !maps.Equal(next.Ledger.Items, d.Ledger.Items)
	switch {
	case changesBelongings || changesLedger:
		return errors.New("gold and items must match the ledger; call Grant instead")
	case next.Name != d.Name:
		return errors.New("the name is the player's login, and cannot change; the player can create a character with another name")
	case next.Guild != d.Guild:
		return errors.New("the guild has its own list of members; call JoinGuild or LeaveGuild instead")
	case d.At.Playing && next.Look != d.Look:
		return errors.New("the line has the look of a player in the world; edit after the logout")
	case d.At.Playing && next.body() != d.body():
		return errors.New("the line has the position and the health of a player in the world; call Teleport, or edit after the logout")
	}
	return nil
}

func (d *PlayerData) body() Body {
	return Body{Zone: d.Zone, X: d.X, Y: d.Y, HP: d.HP, Healed: d.Healed}
}

// CheckEdit refuses an edit of the map, which the line reads from the tables every second.
func (d *LineData) CheckEdit(next *LineData) error {
	if next.Map != d.Map {
		return errors.New("the map comes from the table Zones; apply a new version of that table instead")
	}
	return nil
}
