// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/bench/peers/game/actors"
	"github.com/troupe-go/troupe/bench/peers/game/arena"
	"github.com/troupe-go/troupe/bench/peers/game/year"
	"github.com/troupe-go/troupe/bench/peers/game/zone"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	rooms "github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

//go:generate ../../../bin/troupe gen -go bots/game.go ./actors
//go:generate ../../../bin/troupe gen -go arena/bots/game.go ./arena
//go:generate ../../../bin/troupe gen -go year/bots/game.go ./year
//go:generate ../../../bin/troupe gen -go zone/bots/game.go ./zone

// games has the assemblies of troupe's server, by the name of their package. They must not set an
// option that `troupe new` leaves at its default.
var games = map[string]func() server.Config{"actors": actorsGame, "arena": arenaGame, "year": year.Game, "zone": zone.Game}

// serve is troupe's server. It adds the parts of `troupe new` to a game.
func serve(game server.Config) {
	if file := os.Getenv(profileVariable); file != "" {
		go profileOnRequest(file) // ends with the process
	}
	noMail := func(context.Context, account.Account, string) error { return nil }
	game.Name = "game"
	game.Parts = append([]server.Part{
		gate.Part(gate.PartConfig{}),
		account.Part(account.Config{
			SendConfirm: noMail, SendReset: noMail, SendNotice: noMail,
		}),
		console.Part(console.Config{}),
		postgres.Part(postgres.Options{}),
	}, game.Parts...)
	server.Main(game)
}

func actorsGame() server.Config {
	return server.Config{
		Kinds:     actors.Kinds(),
		Documents: actors.Documents(),
		Parts: []server.Part{
			history.Part(history.Config{Keep: 30 * 24 * time.Hour}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{actors.Board: {}}}),
			{Name: "fill", Start: serveFill},
		},
	}
}

func arenaGame() server.Config {
	return server.Config{Kinds: arena.Kinds(), Documents: arena.Documents(), Parts: []server.Part{rooms.Part(rooms.Config{})}}
}

// serveFill adds the route behind troupeServer.fillBoard.
func serveFill(_ context.Context, s *server.Server) error {
	const submitters = 256
	const firstID = 1_000_000_000_000_000 // package account has IDs of 16 digits
	s.Handle("POST /fill/{count}", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		count, err := strconv.Atoi(r.PathValue("count"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		order := fixedRandom().Perm(count)
		err = forEach(r.Context(), count, submitters, func(ctx context.Context, i int) error {
			score := leaderboard.Score{Player: troupe.ID("player", firstID+int64(i)), ID: "fill", Value: 2 * int64(order[i]+1)}
			_, err := actors.Board.Submit(ctx, s.Node(), score)
			return err
		})
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
	return nil
}
