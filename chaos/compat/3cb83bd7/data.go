// SPDX-License-Identifier: MIT

package room

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
)

// PlayerData is the persistent state of a player. The player's own page receives the fields tagged live.
//
//troupe:live 1
type PlayerData struct {
	Name    string   `live:"owner"`
	Points  int64    `live:"owner" orm:"index"` // one for each opponent who was beaten
	Games   int32    `live:"owner"`
	Waiting bool     `live:"owner"` // searching for a game
	Room    string   `live:"owner"` // the current or the last room
	Seat    int32    `live:"owner"`
	Paid    []string // the last rooms whose points were counted
	Search  matchmaking.State
	Ranked  bool `orm:"index"` // Points is on the leaderboard; see upgrade.go
}

// RoomData is the persistent state of a game. The pages of its players receive the fields tagged live.
//
//troupe:live 2
type RoomData struct {
	Board Board  `live:"all"`
	Seats []Seat `live:"all"`
	Turn  int32  `live:"all"` // the index in Seats of the player to move
	Moves int32  `live:"all"` // the number of moves made
	Over  bool   `live:"all"`
	Left  int32  `live:"all" orm:"-"` // seconds left in this turn
	// Clients do not receive the remaining fields.
	Guests []Guest // in the order of Seats
	Idle   int32   // moves since the last one that won a field
	// Due is when the turn times out, or when a finished room is deleted. The watchdog finds overdue rooms by this
	// field.
	Due time.Time `orm:"index"`
}

// Seat is the part of a player's state that all players in the room see.
type Seat struct {
	Name   string // empty: the computer
	Fields int32
	Points int32 // when the game is over
	Missed int32 // consecutive turns that timed out
}

// Guest is the player on a seat.
type Guest struct {
	Player string // the player's key; empty if the computer plays
	Name   string
	Here   bool `orm:"-"` // the player's page is a viewer of the room
	Paid   bool // the player has confirmed the points
}

// Standing is a place in the ranking.
type Standing struct {
	Player string
	Name   string
	Points int64
}

// Ranking has the best players, and the caller's place.
type Ranking struct {
	Top     []Standing
	Place   int64 // 0 before the first game
	Players int64
}

// The errors that clients receive, with their codes.
var (
	ErrName   = &troupe.UserError{Code: 1, Text: "a name has 1 to 16 characters"}
	ErrNoRoom = &troupe.UserError{Code: 2, Text: "you are in no game"}
	ErrTurn   = &troupe.UserError{Code: 3, Text: "it is not your turn"}
	ErrColour = &troupe.UserError{Code: 4, Text: "somebody has this colour"}
)

func kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[Player]("player"),       // one for each player, on any node
		troupe.Virtual[Room]("room"),           // one for each game
		troupe.Singleton[Watchdog]("watchdog"), // one in the cluster, always active
	}
}

func documents() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[RoomData]("room")}
}
