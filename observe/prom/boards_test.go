// SPDX-License-Identifier: MIT

package prom_test

import (
	"context"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/server"
)

func TestPartExportsBoards(t *testing.T) {
	const board leaderboard.Board = "board"
	s, err := server.New(t.Context(), server.Config{Offline: true, DataDir: t.TempDir(), Parts: []server.Part{
		prom.Part(prom.Options{}), leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{board: {}}}),
	}})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	defer func() { require.NoError(t, s.Stop(context.Background())) }()
	for _, id := range []string{"a", "b", "b"} {
		_, err := board.Submit(t.Context(), s.Node(), leaderboard.Score{Player: troupe.ID("player", 1), ID: id})
		require.NoError(t, err)
	}
	require.NoError(t, board.EndSeason(t.Context(), s.Node(), 1))

	registry, _ := server.Shared[*prometheus.Registry](s)
	families, err := registry.Gather()
	require.NoError(t, err)
	got := make(map[string]float64)
	for _, f := range families {
		got[f.GetName()] = f.GetMetric()[0].GetCounter().GetValue()
	}
	require.EqualValues(t, 2, got["troupe_leaderboard_scores_total"])
	require.EqualValues(t, 1, got["troupe_leaderboard_seasons_ended_total"])
	require.GreaterOrEqual(t, got["troupe_leaderboard_commits_total"], 3.0)
}
