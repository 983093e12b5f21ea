// SPDX-License-Identifier: MIT

// Package cash is the game of docs/guides/rooms/stakes.md, which has copies of player.go, table.go and match.go.
// The other files add the journals and the faults with which package roommodel tests that code.
package cash

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go bots/game.go

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
)

// Seats is the size of both kinds of room.
const Seats = 3

// The refusals of the game.
var (
	ErrNoGold  = &troupe.UserError{Code: 1, Text: "not enough gold"}
	ErrRefused = &troupe.UserError{Code: 2, Text: "refused"}
)

// Ticket tells a room how the player has asked for its seat.
type Ticket struct{ Way string }

// Prize has the points of a settlement. All gold is in Result.Payout.
type Prize struct{ Points int64 }

// Wallet is a player's document.
//
//troupe:live 3
type Wallet struct {
	At       room.State `live:"owner"`
	Gold     int64      `live:"owner"`
	Payments []Payment
}

// State is the state of both kinds of room.
//
//troupe:live 4
type State struct {
	Room    room.Info `live:"all"`
	Scores  [Seats]int64
	Journal []Event
	Bets    [Seats]int64 // in the present hand
	Held    [Seats]bool
}

// Player is the actor of one player.
//
//troupe:kind player
type Player struct {
	room.Player[Wallet, Ticket, Prize]
	fee int64
	way string // of the running request for a seat

	// See attached.go.
	tracker                          live.Tracker
	speaksOwnProtocol, hasSentWallet bool
}

// Table is an endless room with bets and purchases.
//
//troupe:kind table
type Table struct {
	room.Room[State, Ticket, Prize]
}

// Match is a room whose winner gets the entry fees.
//
//troupe:kind match
type Match struct {
	room.Room[State, Ticket, Prize]
}
