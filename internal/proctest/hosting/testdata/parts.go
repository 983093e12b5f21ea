// SPDX-License-Identifier: MIT

// BuildStarter adds this file to the starter's package main. TestUpgrade also builds the files of
// this folder with the previous release, so they use only its API.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/cmd/troupe/internal/scaffold/_game/game"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/server"
)

var idFile = flag.String("id-file", "", "append a new ID to this `file` every millisecond while the server serves")

var admitAll = flag.Bool("admit-all", false, "turn off the admission control, which refuses logins on a busy machine")

func configure(_ context.Context, s *server.Server) error {
	if *admitAll {
		s.Config().Node.Late = -1
	}
	return nil
}

func withAdditions(cfg server.Config) server.Config {
	cfg.Parts = append(cfg.Parts,
		mysql.Part(mysql.Options{}),
		mq.Part(mq.Config{}),
		server.Part{Name: "ids", Configure: configure, Setup: provideIDs, Start: startIssuingIDs},
		server.Route("GET /stored", http.HandlerFunc(serveStored)),
	)
	if os.Getenv("DEPLOYS_RIVALS") != "" {
		return withRivals(cfg)
	}
	if os.Getenv("DEPLOYS_ALL_PARTS") == "" { // see hosting.AllParts
		return cfg
	}
	cfg.Documents = append(cfg.Documents, orm.Document[trophies]("trophies"))
	cfg.Parts = append(cfg.Parts,
		history.Part(history.Config{Keep: 30 * 24 * time.Hour}),
		leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{"weekly": {Reset: "0 0 * * MON"}}}),
		matchmaking.Part(matchmaking.Config[struct{}]{
			Rule:  matchmaking.ByRating[struct{}](nil, matchmaking.RatingRule{Size: 2}),
			Begin: func(context.Context, *troupe.Node, matchmaking.Match[struct{}]) error { return nil },
		}),
	)
	return cfg
}

// trophies gives the history a field to keep.
type trophies struct {
	Count int64 `orm:"history"`
}

func provideIDs(ctx context.Context, s *server.Server) error {
	ids, err := s.Node().NewIDSource(ctx, "orders", troupe.SnowflakeConfig{})
	if err != nil {
		return err
	}
	troupe.Provide(s.Node(), ids)
	return nil
}

// startIssuingIDs issues IDs so often that two processes that serve at the same time repeat one.
func startIssuingIDs(_ context.Context, s *server.Server) error {
	if *idFile == "" {
		return nil
	}
	file, err := os.OpenFile(*idFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	ids, _ := troupe.Service[*troupe.IDSource](s.Node())
	s.Go(func(ctx context.Context) error {
		for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
			id, err := ids.Next()
			if err != nil {
				s.Node().Logger().Warn("ids: failed to issue an ID", "err", err)
				time.Sleep(100 * time.Millisecond)
				continue
			}
			_, err = fmt.Fprintln(file, int64(id))
			if err != nil {
				return errors.Join(err, file.Close())
			}
		}
		return file.Close()
	})
	return nil
}

// serveStored responds with the players as the database has them. It activates no player.
func serveStored(w http.ResponseWriter, r *http.Request) {
	s := server.FromContext(r.Context())
	page, findErr := orm.Find[game.PlayerData](r.Context(), s.DB(), orm.Limit(10_000))
	queue, _ := server.Shared[*mq.Queue](s)
	dead, queueErr := queue.DeadLetters(r.Context(), 0, 100)
	if err := errors.Join(findErr, queueErr); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	type player struct {
		Key  string
		Gold int64
		game.Ledger
	}
	var players []player
	for _, found := range page.Items {
		players = append(players, player{found.Key, found.Data.Gold, found.Data.Ledger})
	}
	err := json.NewEncoder(w).Encode(map[string]any{"Players": players, "DeadLetters": dead})
	if err != nil {
		s.Node().Logger().Warn("stored: failed to respond", "err", err)
	}
}
