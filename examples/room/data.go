// SPDX-License-Identifier: MIT

package main

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -ts web/src/game.ts -go bots/game.go

// PlayerData is the persistent state of a player. The player's own page receives it.
//
//troupe:live 1
type PlayerData struct {
	At     room.State `live:"owner"`
	Name   string     `live:"owner"`
	Points int64      `live:"owner"` // one for each opponent who was beaten
	Games  int32      `live:"owner"` // played to the end
}

// GameData is the persistent state of a game. The pages of its players receive the fields tagged live.
//
//troupe:live 2
type GameData struct {
	Room  room.Info `live:"all"`
	Board Board     `live:"all"`
	Sides []Side    `live:"all"` // one for each seat, and one for the computer if there is only one seat
	Turn  room.Seat `live:"all"` // the index in Sides of the player to move
	Moves int32     `live:"all"` // the number of moves made
	Idle  int32     // moves since the last one that won a field
}

// Side is the score of a player or of the computer.
type Side struct {
	Fields int32
	Points int32 // when the game is over
	Missed int32 // consecutive turns that timed out
}

// Ticket is empty, because players are matched in the order of their arrival.
type Ticket struct{}

// Prize is what a player gets from a game.
type Prize struct{ Points int64 }

// Standing is a place in the ranking.
type Standing struct {
	Name   string
	Points int64
}

// Ranking has the best players, and the caller's place.
type Ranking struct {
	Top     []Standing
	Place   int64 // 0 before the first game
	Players int64
}

// The errors that clients receive, in addition to those of package room.
var (
	ErrName   = &troupe.UserError{Code: 1, Text: "a name has 1 to 16 characters"}
	ErrTurn   = &troupe.UserError{Code: 2, Text: "it is not your turn"}
	ErrColour = &troupe.UserError{Code: 3, Text: "this colour is not free"}
)
