// SPDX-License-Identifier: MIT

package leaderboard_test

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	levels leaderboard.Family = "level"
	day                       = 24 * time.Hour
)

// standalone is a server in virtual time. Unlike a cluster, it passes hours quickly. Its store outlives it.
type standalone struct {
	*server.Server
	logBuffer
	t     *testing.T
	store *store
	// wrapper, if set, is given to the server instead of store.
	wrapper orm.Store
	dir     string
	cfg     leaderboard.Config // applies at the next start
}

// withRules returns a Config with board and levels.
func withRules(rules leaderboard.Rules) leaderboard.Config {
	return leaderboard.Config{
		Boards: map[leaderboard.Board]leaderboard.Rules{board: rules}, Families: map[leaderboard.Family]leaderboard.Rules{levels: rules},
	}
}

func newStandalone(t *testing.T, rules leaderboard.Rules) *standalone {
	return &standalone{t: t, store: newStore(), dir: t.TempDir(), cfg: withRules(rules)}
}

func runStandalone(t *testing.T, rules leaderboard.Rules, test func(t *testing.T, s *standalone)) {
	s := newStandalone(t, rules)
	s.runAt(t, 0, func(t *testing.T) { test(t, s) })
}

// runAt runs the server with a new clock, which starts at a time after midnight.
func (s *standalone) runAt(t *testing.T, clock time.Duration, test func(t *testing.T)) {
	synctest.Test(t, func(t *testing.T) {
		s.t = t
		time.Sleep(clock)
		s.start()
		defer s.stop()
		test(t)
	})
}

func (s *standalone) start() {
	var err error
	s.Server, err = server.New(s.t.Context(), server.Config{
		Offline: true, Store: cmp.Or(s.wrapper, orm.Store(s.store)), DataDir: s.dir, Parts: []server.Part{leaderboard.Part(s.cfg)},
		Node:      troupe.Config{Logger: slog.New(slog.NewTextHandler(s, nil))},
		Kinds:     []troupe.Kind{troupe.Virtual[wallet]("wallet")},
		Documents: []*orm.Type{orm.Document[walletData]("wallet")},
	})
	require.NoError(s.t, err)
	require.NoError(s.t, s.Start(s.t.Context()))
}

func (s *standalone) stop() { assert.NoError(s.t, s.Stop(context.Background())) }

func (s *standalone) restart(down time.Duration) {
	s.stop()
	time.Sleep(down)
	s.start()
}

func (s *standalone) submit(b leaderboard.Board, score leaderboard.Score) leaderboard.Entry {
	s.t.Helper()
	own, err := b.Submit(s.t.Context(), s.Node(), score)
	assert.NoError(s.t, err)
	return own
}

func (s *standalone) top(season leaderboard.Season) leaderboard.Ranking {
	s.t.Helper()
	top, err := season.Top(s.t.Context(), s.Node(), 1000)
	require.NoError(s.t, err)
	return top
}

func (s *standalone) activeBoards() int { return s.Node().Active("troupe_leaderboard") }

// rewardsOf returns what a wallet has recorded.
func (s *standalone) rewardsOf(id int) []int64 {
	var d walletData
	_, err := s.DB().Read(s.t.Context(), walletOf(id), &d)
	require.NoError(s.t, err)
	return d.Seasons
}

// inParallel calls f for 1 to n, 50 at a time.
func inParallel(n int, f func(i int)) {
	var running sync.WaitGroup
	for first := 1; first <= 50; first++ {
		running.Go(func() {
			for i := first; i <= n; i += 50 {
				f(i)
			}
		})
	}
	running.Wait()
}
