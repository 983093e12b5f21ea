// SPDX-License-Identifier: MIT

package prom_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type searcher struct {
	troupe.Actor
	state  matchmaking.State
	seeker matchmaking.Seeker[int]
}

func (s *searcher) OnActivate(context.Context) error {
	return s.seeker.Start(s, matchmaking.Options{State: &s.state, Save: func(context.Context) error { return nil }, Present: func() bool { return true }})
}

func (s *searcher) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	return s.seeker.Handle(ctx, e)
}

func (s *searcher) Search(ctx context.Context, queue string) error {
	return s.seeker.Search(ctx, queue, 0)
}

// fourRooms stands in for package room, which this module does not depend on.
type fourRooms struct{}

func (fourRooms) RoomStats(visit func(kind string, opened, refused, completed, aborted, paused, joined, joinsRefused int64)) {
	visit("arena", 4, 3, 2, 1, 5, 6, 7)
}

func (fourRooms) HouseStats(visit func(kind, mode string, won, paid int64)) {
	visit("table", "low", 30, 8)
	visit("table", "high", 5, 0)
}

func matchServer(int) server.Config {
	rooms := server.Part{Name: "room", Before: []string{"metrics"}, Setup: func(_ context.Context, s *server.Server) error {
		s.Share(fourRooms{})
		return nil
	}}
	return server.Config{Kinds: []troupe.Kind{troupe.Virtual[searcher]("searcher")}, Parts: []server.Part{
		prom.Part(prom.Options{}), rooms,
		matchmaking.Part(matchmaking.Config[int]{
			Rule:   matchmaking.ByRating[int](nil, matchmaking.RatingRule{Size: 2}),
			Begin:  func(context.Context, *troupe.Node, matchmaking.Match[int]) error { return nil },
			Limits: func(string) matchmaking.Limits { return matchmaking.Limits{MaxWait: 10 * time.Second} },
		}),
	}}
}

func TestPartExportsQueuesAndRooms(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 1, Server: matchServer})
		scrape := func() (sums map[string]float64, series map[string]int) {
			registry, _ := server.Shared[*prometheus.Registry](c.Server(0))
			families, err := registry.Gather()
			require.NoError(t, err)
			sums, series = map[string]float64{}, map[string]int{}
			for _, f := range families {
				for _, m := range f.GetMetric() {
					sums[f.GetName()] += m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetSummary().GetSampleSum()
					series[f.GetName()]++
				}
			}
			return sums, series
		}
		for id := range int64(101) { // only the first queue has two players
			require.NoError(t, c.Node(0).Call(t.Context(), troupe.ID("searcher", id), "Search", nil, fmt.Sprint(id%100)))
		}
		time.Sleep(5 * time.Second)
		sums, series := scrape()
		require.EqualValues(t, 99, sums["troupe_matchmaking_waiting_players"])
		require.Equal(t, 65, series["troupe_matchmaking_waiting_players"])
		require.EqualValues(t, 1, sums["troupe_matchmaking_matches_total"])
		require.InDelta(t, 4, sums["troupe_matchmaking_wait_seconds"], 1)
		require.EqualValues(t, 4, sums["troupe_rooms_opened_total"])
		require.EqualValues(t, 1, sums["troupe_rooms_aborted_total"])
		require.EqualValues(t, 5, sums["troupe_rooms_paused_total"])
		require.EqualValues(t, 6, sums["troupe_rooms_joins_total"])
		require.EqualValues(t, 35, sums["troupe_rooms_house_won_total"])
		require.EqualValues(t, 8, sums["troupe_rooms_house_paid_total"])

		time.Sleep(10 * time.Second)
		sums, _ = scrape()
		require.Zero(t, sums["troupe_matchmaking_waiting_players"])
		require.EqualValues(t, 99, sums["troupe_matchmaking_timeouts_total"])
	})
}
