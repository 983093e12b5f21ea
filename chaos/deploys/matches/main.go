// SPDX-License-Identifier: MIT

// Command matches is the game server of TestMatches. Its rooms record what they have received.
package main

import (
	"context"
	"flag"
	"os"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/internal/roomgame"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

var tickFile = flag.String("tick-file", os.DevNull, "append the key of the room and the number of each tick to this `file`")

func main() {
	pairs := matchmaking.ByRating[roomgame.Ticket](nil, matchmaking.RatingRule{Size: 2})
	server.Main(server.WithEnvironment(server.Config{
		Name:      "matches",
		Kinds:     []troupe.Kind{troupe.Virtual[roomgame.Player]("player"), troupe.Virtual[roomgame.Match]("match")},
		Documents: roomgame.MatchDocuments(),
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
			postgres.Part(postgres.Options{}),
			room.Part(room.Config{}),
			matchmaking.Part(matchmaking.Config[roomgame.Ticket]{Rule: pairs, Begin: room.Begin[roomgame.Ticket]("match")}),
			{Name: "ticks", Configure: admitAll, Setup: openTickFile},
		},
	}))
}

// admitAll turns off the admission control, which refuses logins on a busy machine.
func admitAll(_ context.Context, s *server.Server) error {
	s.Config().Node.Late = -1
	return nil
}

// openTickFile provides the file to the rooms. It stays open until the process ends.
func openTickFile(_ context.Context, s *server.Server) error {
	file, err := os.OpenFile(*tickFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	troupe.Provide(s.Node(), file)
	return nil
}
