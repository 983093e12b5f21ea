// SPDX-License-Identifier: MIT

package main

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -ts web/src/game.ts -go bots/game.go

// PlayerData is a player in the database, and what the player's own page shows of it.
//
//troupe:live 1
type PlayerData struct {
	Name    string   `live:"owner"`
	Points  int64    `live:"owner" orm:"index"` // one for each opponent who was beaten
	Games   int32    `live:"owner"`
	Waiting bool     `live:"owner"` // for a game
	Room    string   `live:"owner"` // where the player sits, or has sat last
	Seat    int32    `live:"owner"`
	Paid    []string // the last rooms whose points were counted
	Search  matchmaking.State
	Ranked  bool `orm:"index"` // Points is on the leaderboard; see upgrade.go
}

// RoomData is a game in the database, and what the pages of its players show of it.
//
//troupe:live 2
type RoomData struct {
	Board Board  `live:"all"`
	Seats []Seat `live:"all"`
	Turn  int32  `live:"all"` // whose it is: a number of Seats
	Moves int32  `live:"all"` // so far
	Over  bool   `live:"all"`
	Left  int32  `live:"all" orm:"-"` // seconds of this turn
	// What follows is for the server only.
	Guests []Guest // who sits on Seats
	Idle   int32   // moves since the last one that won something
	// Due is when the room has to do something by itself. The watchdog finds the room by
	// this field.
	Due time.Time `orm:"index"`
}

// Seat is what everybody sees of a player.
type Seat struct {
	Name   string // empty: the computer
	Fields int32
	Points int32 // when the game is over
	Missed int32 // turns in a row that ended by themselves
}

// Guest is who sits on a seat.
type Guest struct {
	Player string // the key; empty: the computer plays
	Name   string
	Here   bool `orm:"-"` // the player's page sees the room
	Paid   bool // the player has the points
}

// Standing is a place in the ranking.
type Standing struct {
	Player string
	Name   string
	Points int64
}

// Ranking is the best players, and the place of who asks.
type Ranking struct {
	Top     []Standing
	Place   int64 // 0 before the first game
	Players int64
}

// What players are told, by number.
var (
	ErrName   = &troupe.UserError{Code: 1, Text: "a name has 1 to 16 characters"}
	ErrNoRoom = &troupe.UserError{Code: 2, Text: "you are in no game"}
	ErrTurn   = &troupe.UserError{Code: 3, Text: "it is not your turn"}
	ErrColour = &troupe.UserError{Code: 4, Text: "somebody has this colour"}
)

func kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player]("player"),       // one for each player, wherever there is room
		troupe.Virtual[Room]("room"),           // one for each game
		troupe.Singleton[Watchdog]("watchdog"), // one in the whole cluster, and always there
	}
}

func documents() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[RoomData]("room")}
}
