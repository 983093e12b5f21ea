// SPDX-License-Identifier: MIT

package rooms

import (
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type (
	Ticket     struct{ Rating int }
	Prize      struct{ Gold int64 }
	PlayerData struct{ At room.State }
	TableData  struct{ Room room.Info }

	Player struct {
		room.Player[PlayerData, Ticket, Prize]
	}
	Table struct {
		room.Room[TableData, Ticket, Prize]
	}
)

func Config() server.Config {
	rule := matchmaking.ByRating(func(t Ticket) int { return t.Rating }, matchmaking.RatingRule{Size: 2})
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("player"), troupe.Virtual[Table]("table")},
		Documents: []*orm.Type{orm.Document[PlayerData]("player"), orm.Document[TableData]("table")},
		Parts:     []server.Part{matchmaking.Part(matchmaking.Config[Ticket]{Rule: rule, Begin: room.Begin[Ticket]("table")})},
	}
}
