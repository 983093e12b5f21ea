// SPDX-License-Identifier: MIT

package game

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	arenaKind                   = "arena"
	weekly    leaderboard.Board = "weekly" // the coins of this week's ranked matches
)

// Kinds returns the actor types.
func Kinds() []troupe.Kind {
	return []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Arena](arenaKind)}
}

// Documents returns the types that are saved in the database.
func Documents() []*orm.Type {
	return []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[ArenaData]("arena", orm.ShortLived())}
}

// Rooms runs the arenas, and lets friends gather by a code.
func Rooms() server.Part { return room.Part(room.Config{MaxParty: maxPlayers}) }

// Matchmaker opens an arena for players with similar ratings. Two friends can search together.
func Matchmaker() server.Part {
	byRating := matchmaking.ByRating(func(t Ticket) int { return int(t.Rating) }, matchmaking.RatingRule{
		Size: maxPlayers, MinSize: 2, FewerAfter: 2 * time.Second, // wait longer when your game has many players
		Spread: 100, WidenPerSecond: 50,
		NeedOpponent: true, // a party does not play a ranked match against itself
	})
	return matchmaking.Part(matchmaking.Config[Ticket]{Rule: byRating, MaxParty: 2, Begin: room.Begin[Ticket](arenaKind)})
}
