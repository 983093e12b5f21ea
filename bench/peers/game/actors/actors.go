// SPDX-License-Identifier: MIT

// Package actors is the game of the comparison, for troupe. It follows the manual's everyday
// cases, and uses none of the hints for frequent handlers.
package actors

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// The errors that reach the client.
var (
	ErrNotEnough = &troupe.UserError{Code: 1, Text: "not enough gold or swords"}
	ErrNoSeat    = &troupe.UserError{Code: 2, Text: "no such seat"}
)

// Kinds returns the actor types.
func Kinds() []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Room]("room")}
}

// Documents returns the types that are saved in the database.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player")}
}
