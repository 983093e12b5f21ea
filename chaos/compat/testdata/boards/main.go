// SPDX-License-Identifier: MIT

// Command boards serves leaderboards over HTTP. TestBoardsUpgrade builds it with 3cb83bd7 and with this version.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

func main() {
	boards := make(map[leaderboard.Board]leaderboard.Rules)
	for i := range 6 {
		boards[leaderboard.Board("b"+strconv.Itoa(i))] = leaderboard.Rules{Scoring: leaderboard.Sum, Reset: "@every 15s", Keep: 4 * time.Hour}
	}
	boards["b0"] = leaderboard.Rules{Scoring: leaderboard.Sum} // its only season fills several pages
	server.Main(server.Config{Parts: []server.Part{
		postgres.Part(postgres.Options{}),
		leaderboard.Part(leaderboard.Config{Boards: boards}),
		{Name: "routes", Start: func(_ context.Context, s *server.Server) error {
			s.Handle("/boards/{do}/{board}/{player}/{id}", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				result, err := serve(r, s.Node())
				if err == nil {
					err = json.NewEncoder(w).Encode(result)
				}
				if err != nil {
					http.Error(w, err.Error(), http.StatusInternalServerError)
				}
			}))
			return nil
		}},
	}})
}

func serve(r *http.Request, node *troupe.Node) (any, error) {
	ctx, board, player := r.Context(), leaderboard.Board(r.PathValue("board")), troupe.Name("player", r.PathValue("player"))
	switch r.PathValue("do") {
	case "submit":
		own, err := board.Submit(ctx, node, leaderboard.Score{Player: player, ID: r.PathValue("id"), Value: 1, Label: player.Name})
		return own.Score, err
	case "erase":
		return nil, leaderboard.Erase(ctx, node, player)
	case "export":
		all, err := leaderboard.Export(ctx, node, player)
		var sum int64
		for _, ranking := range all {
			sum += ranking.Own.Score
		}
		return sum, err
	case "sums":
		return sums(ctx, node, board)
	}
	return nil, errors.New("unknown request")
}

// sums adds up the scores of each player in all seasons.
func sums(ctx context.Context, node *troupe.Node, board leaderboard.Board) (map[string]int64, error) {
	seasons, err := board.Seasons(ctx, node)
	if err != nil {
		return nil, err
	}
	all := make(map[string]int64)
	for _, season := range seasons {
		for first := int64(1); first <= 4000; first += 1000 {
			page, err := season.Page(ctx, node, first, 1000)
			if err != nil {
				return nil, err
			}
			for _, e := range page.Entries {
				all[e.Label] += e.Score
			}
		}
	}
	return all, nil
}
