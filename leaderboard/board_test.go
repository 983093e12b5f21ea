// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"context"
	"fmt"
	"math"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

func TestEqualScoresRankInOrderOfArrival(t *testing.T) {
	run(t, 1, leaderboard.Rules{}, func(t *testing.T, w *world) {
		arrival := []int{7, 12, 1, 10, 3, 9, 2, 11, 5, 8, 4, 6}
		for i, id := range arrival {
			require.EqualValues(t, i+1, w.submit(leaderboard.Score{Player: player(id), ID: "a", Value: 50}).Rank)
		}
		w.submit(leaderboard.Score{Player: player(7), ID: "b", Value: 50}) // an unchanged score keeps its place
		w.crash(0)
		require.Len(t, w.all(0), 12)

		synctest.Wait() // the activation has started the search for renamed kinds, which runs in the background
		before := w.store.requests.Load()
		top, err := board.Top(t.Context(), w.node(), 10)
		require.NoError(t, err)
		require.Len(t, top.Entries, 10)
		for i, id := range arrival {
			r, err := board.Rank(t.Context(), w.node(), player(id), 0)
			require.NoError(t, err)
			require.Equal(t, leaderboard.Entry{Rank: int64(i + 1), Player: player(id), Score: 50}, r.Own)
			if i < 10 {
				require.Equal(t, top.Entries[i], r.Own)
			}
		}
		require.Equal(t, before, w.store.requests.Load(), "requests to the database")
	})
}

func TestConcurrentSubmissionsShareCommits(t *testing.T) {
	run(t, 3, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, w *world) {
		const callers, each = 50, 10
		w.store.commitTime.Store(int64(10 * time.Millisecond))
		submitAll := func(round string, meanwhile func()) {
			var running sync.WaitGroup
			for caller := range callers {
				running.Go(func() {
					for i := range each {
						w.submit(leaderboard.Score{Player: player(1), ID: fmt.Sprint(round, caller, "-", i), Value: 1})
					}
				})
			}
			meanwhile()
			running.Wait()
		}
		submitAll("a", func() {})
		require.Less(t, w.store.saves.Load(), int64(callers*each/5))
		submitAll("b", func() {
			time.Sleep(45 * time.Millisecond)
			w.crash(5 * time.Second)
		})
		require.EqualValues(t, 2*callers*each, w.all(0)[0].Score)
	})
}

func TestUnsavedScoreIsNotConfirmed(t *testing.T) {
	run(t, 1, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a", Value: 1})
		w.store.refuse.Store(math.MaxInt64)
		second := leaderboard.Score{Player: player(1), ID: "b", Value: 1}
		for range 2 { // the second attempt finds the receipt, which is not saved either
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			_, err := board.Submit(ctx, w.node(), second)
			cancel()
			require.Error(t, err)
		}
		w.store.refuse.Store(0)
		require.EqualValues(t, 2, w.submit(second).Score)
	})
}

func TestExtremeScores(t *testing.T) {
	run(t, 1, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, w *world) {
		for id, value := range []int64{math.MinInt64, math.MaxInt64, 0} {
			w.submit(leaderboard.Score{Player: player(id), ID: "a", Value: value})
		}
		for id, value := range []int64{-1, 1} {
			_, err := board.Submit(t.Context(), w.node(), leaderboard.Score{Player: player(id), ID: "b", Value: value})
			require.ErrorIs(t, err, leaderboard.ErrInvalid)
		}
		require.Equal(t, []leaderboard.Entry{
			{Rank: 1, Player: player(1), Score: math.MaxInt64}, {Rank: 2, Player: player(2)}, {Rank: 3, Player: player(0), Score: math.MinInt64},
		}, w.all(0))
	})
}

func TestBadRequests(t *testing.T) {
	run(t, 2, leaderboard.Rules{}, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a"})
		ctx, remote := t.Context(), w.Node(1-w.host())
		failure := func(_ any, err error) error { return err }
		submit := func(s leaderboard.Score) error { return failure(board.Submit(ctx, remote, s)) }
		for text, err := range map[string]error{
			"Score.ID is empty":         submit(leaderboard.Score{Player: player(1)}),
			"Score.ID has 256 bytes":    submit(leaderboard.Score{Player: player(1), ID: strings.Repeat("x", 256)}),
			"must be a virtual actor":   submit(leaderboard.Score{ID: "b"}),
			"name has 250 bytes":        submit(leaderboard.Score{Player: troupe.Name("player", strings.Repeat("x", 250)), ID: "b"}),
			"entries is 1001":           failure(board.Top(ctx, remote, 1001)),
			"entries is -1":             failure(board.Top(ctx, remote, -1)),
			"ranks begin at 1":          failure(board.Page(ctx, remote, 0, 1)),
			"neighbors is 500":          failure(board.Rank(ctx, remote, player(1), 500)),
			"number of players is 1001": failure(board.Ranks(ctx, remote, make([]troupe.Ref, 1001))),
		} {
			assert.ErrorIs(t, err, leaderboard.ErrInvalid, text)
			assert.ErrorContains(t, err, text)
		}
		for _, season := range []leaderboard.Season{{Board: "other"}, {Board: "\x00"}, {}, board.Season(2), board.Season(-1)} {
			assert.ErrorIs(t, failure(season.Top(ctx, remote, 1)), leaderboard.ErrNotFound, season)
		}
		beyond, err := board.Page(ctx, remote, math.MaxInt64, 1000)
		require.NoError(t, err)
		require.Empty(t, beyond.Entries)
		require.Len(t, w.store.RowTokens("troupe_leaderboard"), 1)
	})
}

func TestLongSeasons(t *testing.T) {
	for _, length := range []time.Duration{9 * 365 * day, 20 * 365 * day, 100 * 365 * day} {
		runStandalone(t, leaderboard.Rules{Reset: fmt.Sprint("@every ", length)}, func(t *testing.T, s *standalone) {
			s.submit(board, leaderboard.Score{Player: player(1), ID: "a"})
			s.restart(day)
			top := s.top(board.Season(0))
			require.EqualValues(t, 1, top.Total)
			require.Equal(t, length, top.Season.End.Sub(top.Season.Start))
		})
	}
}

func TestBadConfig(t *testing.T) {
	for text, boards := range map[string]map[leaderboard.Board]leaderboard.Rules{
		"the name must match": {"Weekly/1": {}},
		"unknown Scoring":     {board: {Scoring: 3}},
		"Keep is negative":    {board: {Keep: -1}},
		"Winners is negative": {board: {Winners: -1}},
		"Winners needs":       {board: {Winners: 3}},
		"cron":                {board: {Reset: "weekly"}},
		"never fires":         {board: {Reset: "0 0 30 2 *"}},
		"shorten Keep":        {board: {Reset: "@minutely"}},
	} {
		s, err := server.New(t.Context(), server.Config{
			DataDir: t.TempDir(), Offline: true, Parts: []server.Part{leaderboard.Part(leaderboard.Config{Boards: boards})},
		})
		if err == nil {
			err = s.Start(t.Context())
		}
		require.ErrorIs(t, err, server.ErrConfig)
		require.ErrorContains(t, err, text)
	}
}

func TestOperatorRemovesEntry(t *testing.T) {
	run(t, 1, leaderboard.Rules{}, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(42), ID: "a", Value: 9999})
		w.submit(leaderboard.Score{Player: player(1), ID: "a", Value: 5})
		for _, c := range []struct{ args, response string }{
			{`"board": "board", "season": "0", "player": "player/42"`, "Removed the entry of player/42"},
			{`"board": "board", "season": "0", "player": "player/42"`, "nothing was removed"},
			{`"board": "board", "season": "player/1", "player": "0"`, "the season must be a number"},
			{`"board": "other", "season": "0", "player": "player/1"`, "not in Config.Boards"},
		} {
			body := strings.NewReader(`{"why": "test", ` + c.args + `}`)
			r, response := httptest.NewRequestWithContext(t.Context(), "POST", "http://localhost/leaderboards/remove", body), httptest.NewRecorder()
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set("Content-Type", "application/json")
			w.Server(0).Admin().ServeHTTP(response, r)
			require.Contains(t, response.Body.String(), c.response)
		}
		w.crash(0)
		require.Zero(t, w.submit(leaderboard.Score{Player: player(42), ID: "a", Value: 9999}).Rank, "a retry does not restore the entry")
		require.Equal(t, []leaderboard.Entry{{Rank: 1, Player: player(1), Score: 5}}, w.all(0))
	})
}

func TestErasureCoversBoardThatLeftConfig(t *testing.T) {
	run(t, 1, leaderboard.Rules{Reset: "@minutely", Keep: time.Hour, LowerWins: true}, func(t *testing.T, w *world) {
		for _, id := range []string{"a", "b"} {
			w.submit(leaderboard.Score{Player: player(1), ID: id, Value: 5, Label: "annabel"})
			w.submit(leaderboard.Score{Player: player(2), ID: id, Value: 3})
			time.Sleep(time.Minute)
		}
		w.boards = nil
		w.RestartAll()
		export := must(w, func(ctx context.Context, from troupe.Caller) ([]leaderboard.Ranking, error) {
			return leaderboard.Export(ctx, from, player(1))
		})
		require.Len(t, export, 2)
		require.Equal(t, leaderboard.Entry{Rank: 2, Player: player(1), Score: 5, Label: "annabel"}, export[1].Own)
		require.True(t, w.store.has(t, "annabel"))
		require.NoError(t, leaderboard.Erase(t.Context(), w.node(), player(1)))
		require.False(t, w.store.has(t, "annabel"))
		_, err := board.Submit(t.Context(), w.node(), leaderboard.Score{Player: player(1), ID: "c"})
		require.ErrorIs(t, err, leaderboard.ErrNotFound)
	})
}

func TestEntriesFollowRenamedKind(t *testing.T) {
	run(t, 1, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, w *world) {
		w.submit(leaderboard.Score{Player: player(1), ID: "a", Value: 5})
		w.formerKinds = map[string]string{"hero": "player"}
		w.RestartAll()
		w.submit(leaderboard.Score{Player: troupe.ID("hero", 1), ID: "b", Value: 2})
		require.Equal(t, []leaderboard.Entry{{Rank: 1, Player: troupe.ID("hero", 1), Score: 7}}, w.all(0))
	})
}
