// SPDX-License-Identifier: MIT

// The test adds this file to a copy of the starter.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing/fstest"

	"go.opentelemetry.io/otel/trace/noop"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/flow/editor"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/observe/otel"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"

	"mygame/game"
	"mygame/grown"
)

type (
	CropID int32
	Crop   struct {
		ID    CropID `table:"key"`
		Price int64
	}
	Tables struct{ Crops table.Of[CropID, Crop] }
)

// additions returns the parts that the starter lacks, by feature.
func additions() map[string][]server.Part {
	return map[string][]server.Part{
		"queue":       {mq.Part(mq.Config{})},
		"jobs":        {jobs.Part(jobs.Config{})},
		"history":     {history.Part(history.Config{})},
		"leaderboard": {leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{"best": {}}})},
		"matchmaking": {matchmaking.Part(matchmaking.Config[struct{}]{
			Rule:  matchmaking.ByRating[struct{}](nil, matchmaking.RatingRule{Size: 2}),
			Begin: func(context.Context, *troupe.Node, matchmaking.Match[struct{}]) error { return nil },
		})},
		"room": {room.Part(room.Config{MaxParty: 2})},
		"flow": {flow.Part(flow.Config{
			Palettes: []flow.Palette{grown.ChartPalette()},
			Files: fstest.MapFS{"rest.json": {Data: []byte(
				`{"chart": "rest", "self": "Pet", "root": {"id": "root", "steps": [{"id": "eat", "do": "eat"}]}}`)}},
		}), editor.Part()},
		"table":   {table.Part[Tables](fstest.MapFS{"Crops.csv": {Data: []byte("ID,Price\n1,10\n")}})},
		"hotfix":  {hotfix.Part(hotfix.Config{})},
		"prom":    {prom.Part(prom.Options{})},
		"otel":    {otel.Part(noop.NewTracerProvider(), otel.Options{})},
		"recipes": nil,
	}
}

// withRelease applies $RELEASE to the starter: "jobs" adds that feature, and "-gate" removes that part.
func withRelease(cfg server.Config) server.Config {
	newDocument := func() any { return new(game.PlayerData) }
	for _, name := range strings.Fields(os.Getenv("RELEASE")) {
		parts, isAddition := additions()[name]
		count := len(cfg.Parts)
		cfg.Parts = slices.DeleteFunc(cfg.Parts, func(p server.Part) bool { return "-"+p.Name == name })
		if !isAddition && len(cfg.Parts) == count {
			log.Fatalf("unknown feature %q", name)
		}
		cfg.Parts = append(cfg.Parts, parts...)
		if name == "recipes" {
			cfg.Kinds, cfg.Documents = grown.Kinds(), grown.Documents()
			newDocument = func() any { return new(grown.PlayerData) }
		}
	}
	cfg.Parts = append(cfg.Parts, server.Route("POST /players/{id}/{action}", serveAction(newDocument)))
	return cfg
}

// serveAction lets the test act as any player, also in a release without a gateway.
func serveAction(newDocument func() any) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id, badID := strconv.ParseInt(r.PathValue("id"), 10, 64)
		other, badOther := strconv.ParseInt(r.FormValue("other"), 10, 64)
		if err := errors.Join(badID, badOther); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		result, err := act(r.Context(), r.PathValue("action"), id, other, newDocument())
		if err == nil {
			err = json.NewEncoder(w).Encode(result)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}
}

func act(ctx context.Context, action string, id, other int64, document any) (result any, err error) {
	s := server.FromContext(ctx)
	player := grown.PlayerOf(s.Node(), id)
	sword, gold := grown.Goods{Item: "sword", Count: 1}, grown.Goods{Item: "gold", Count: 30}
	switch action {
	case "stored": // does not activate the player
		found, err := s.DB().Read(ctx, player.Ref(), document)
		if err == nil && !found {
			err = errors.New("the player has no document")
		}
		return document, err
	case "mails":
		return grown.InboxOf(s.Node(), id).List(ctx)
	case "befriend":
		return nil, player.SetFriend(ctx, other, true)
	case "gift":
		return nil, player.WriteMail(ctx, other, "a gift", sword)
	case "claim":
		return nil, player.ClaimMail(ctx, other)
	case "buy":
		return nil, player.Fulfill(ctx, fmt.Sprint("order ", other), sword)
	case "sell":
		offer, err := player.OfferTrade(ctx, other, sword, gold)
		if err != nil {
			return nil, err
		}
		return nil, grown.PlayerOf(s.Node(), other).AcceptTrade(ctx, offer)
	case "score":
		return leaderboard.Board("best").Submit(ctx, s.Node(), leaderboard.Score{Player: player.Ref(), ID: "first", Value: other})
	}
	return nil, s.Node().Call(ctx, player.Ref(), action, nil)
}
