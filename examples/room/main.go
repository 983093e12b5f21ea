// SPDX-License-Identifier: MIT

// Command room is Spill, a board game for 2 to 4 players. It shows a game with turns on package
// gate/room, with guest accounts, matchmaking, invitation codes and a leaderboard.
//
//	go run ./examples/room
//
// Open the address that it prints, in one or more browsers. The source files:
//
//	main.go    the parts of the server
//	data.go    the persistent state, and the fields that clients see
//	game.go    the room: commands, turns and points
//	board.go   the board, and the computer's choice of a colour
//	player.go  the player: the name, the start of a game, and the ranking
//	bots/      the generated Go client, which the tests use
//	web/       the web client
package main

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/examples/room/web"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	maxSeats = 4
	waitTime = 10 * time.Second // until a game begins with fewer players
)

func main() {
	cfg := assembly()
	cfg.Dev = true // remove this line from a real game, and run that with troupe dev
	server.Main(cfg)
}

// assembly returns the server, for main and for the tests.
func assembly() server.Config {
	byArrival := matchmaking.ByRating[Ticket](nil, matchmaking.RatingRule{Size: maxSeats, MinSize: 1, FewerAfter: waitTime})
	return server.Config{
		Name:      "spill",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Game]("game")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[GameData]("game", orm.ShortLived())},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
			room.Part(room.Config{MaxParty: maxSeats}),
			matchmaking.Part(matchmaking.Config[Ticket]{Rule: byArrival, Begin: room.Begin[Ticket]("game"), MaxParty: maxSeats}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{allTime: {Scoring: leaderboard.Sum}}}),
			console.Part(console.Config{}),
			server.Route("GET /", web.Page()),
		},
	}
}
