// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
)

func TestScoreIsOneSmallWrite(t *testing.T) {
	const players, scores = 2000, 5000
	runStandalone(t, leaderboard.Rules{Reset: "0 0 * * MON"}, func(t *testing.T, s *standalone) {
		submit := func(i, value int) {
			withLongID := troupe.ID("player", 1<<60+int64(i))
			s.submit(board, leaderboard.Score{Player: withLongID, ID: fmt.Sprint(value), Value: int64(value), Label: fmt.Sprint("player", i)})
		}
		inParallel(players, func(i int) { submit(i, 0) })
		bytes, writes := s.store.boardBytes.Load(), s.store.boardWrites.Load()
		for i := 1; i <= scores; i++ { // each has its own commit
			submit(1+i*7919%players, i)
		}
		assert.Less(t, (s.store.boardBytes.Load()-bytes)/scores, int64(1000))
		assert.Less(t, s.store.boardWrites.Load()-writes, int64(scores*3/2))
		assert.Less(t, s.store.rows("_page"), 100, "pages are merged")
	})
}

func TestReadsDoNotWaitForCommits(t *testing.T) {
	runStandalone(t, leaderboard.Rules{Scoring: leaderboard.Sum}, func(t *testing.T, s *standalone) {
		inParallel(12_000, func(i int) { // the bot has records in many pages
			score := leaderboard.Score{Player: player(i), ID: fmt.Sprint(i), Value: 1}
			if i%20 == 0 {
				score.Player, score.Label = player(0), "the bot"
			}
			s.submit(board, score)
		})
		s.store.commitTime.Store(int64(time.Second))
		var writers sync.WaitGroup
		defer writers.Wait()
		writers.Go(func() { s.submit(board, leaderboard.Score{Player: player(1), ID: "slow", Value: 1}) })
		writers.Go(func() {
			removed, err := board.Remove(t.Context(), s.Node(), player(0))
			assert.NoError(t, err)
			assert.True(t, removed)
			assert.False(t, s.store.has(t, "the bot"))
		})
		for range 50 {
			time.Sleep(100 * time.Millisecond)
			start := time.Now()
			s.top(board.Season(0))
			require.Zero(t, time.Since(start))
		}
	})
}

func TestErasureAndExportReadOnlyOwnSeasons(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		inParallel(200, func(i int) {
			for season := range 3 {
				s.submit(level(i), leaderboard.Score{Player: player(i), ID: fmt.Sprint(season), Label: fmt.Sprintf("<%d>", i)})
				s.submit(level(i), leaderboard.Score{Player: player(0), ID: fmt.Sprint(season)})
				assert.NoError(t, level(i).EndSeason(t.Context(), s.Node(), 0))
			}
		})
		time.Sleep(2 * time.Minute)
		before := s.store.rowsRead.Load()
		export, err := leaderboard.Export(t.Context(), s.Node(), player(7))
		require.NoError(t, err)
		require.Len(t, export, 3)
		require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(7)))
		require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(999)))
		require.False(t, s.store.has(t, "<7>"))
		require.Equal(t, 2*200*3-3, s.store.rows("_player"))
		require.Equal(t, 1, s.activeBoards())
		require.Less(t, s.store.rowsRead.Load()-before, int64(40))

		start := time.Now()
		export, err = leaderboard.Export(t.Context(), s.Node(), player(0))
		require.NoError(t, err)
		require.Len(t, export, 600)
		require.Less(t, time.Since(start), time.Second)
		time.Sleep(3 * time.Second)
		require.Zero(t, s.activeBoards())
	})
}

func TestErasureHoldsOneSeasonAtATime(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const seasons, players, bytesPerEntry = 10, 2000, 200
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	runStandalone(t, leaderboard.Rules{}, func(t *testing.T, s *standalone) {
		for season := range seasons {
			inParallel(players, func(i int) {
				s.submit(board, leaderboard.Score{Player: player(i), ID: fmt.Sprint(season), Label: strings.Repeat("x", 64)})
			})
			require.NoError(t, board.EndSeason(t.Context(), s.Node(), 0))
		}
		time.Sleep(40 * time.Second)
		before := heap()
		require.NoError(t, leaderboard.Erase(t.Context(), s.Node(), player(7)))
		require.Less(t, heap()-before, int64(3*players*bytesPerEntry))
	})
}
