// SPDX-License-Identifier: MIT

package systemtest

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// The budget of an idle hour. Each request costs 100 to 200 bytes on the network in addition to its documents, and a
// month has 720 such hours. If you raise a number, give the reason in the commit, and measure
// "An idle server" in docs/reference/benchmarks/system.md again.
const (
	idleReads, idleWrites           = 4900, 2800
	idleBytesRead, idleBytesWritten = 40_000, 620_000
)

// TestIdleBudget counts the database requests of a standalone server that has all parts and no players.
func TestIdleBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &countingStore{Shared: storetest.New(), requests: map[string]int{}}
		s, err := server.New(t.Context(), idleConfig(t, store))
		require.NoError(t, err)
		require.NoError(t, s.Start(t.Context()))
		defer func() { require.NoError(t, s.Stop(context.Background())) }()
		require.NoError(t, s.Node().Call(t.Context(), troupe.ID("player", 1), "Earn", nil))
		time.Sleep(2 * time.Minute)

		store.reset()
		time.Sleep(time.Hour)
		used, report := store.reset()
		t.Logf("%+v\n%s", used, report)
		assert.LessOrEqual(t, used.reads, idleReads)
		assert.LessOrEqual(t, used.writes, idleWrites)
		assert.LessOrEqual(t, used.bytesRead, idleBytesRead)
		assert.LessOrEqual(t, used.bytesWritten, idleBytesWritten)
		assert.Greater(t, used.writes, 3600/2, "the server must write a heartbeat at least every 2 s")
		assert.True(t, s.Node().Health().Ready)
	})
}

type idleData struct {
	Gold   int64 `orm:"history"`
	Outbox orm.Outbox
}

type idlePlayer struct {
	troupe.Actor
	doc orm.Doc[idleData]
}

func (p *idlePlayer) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

func (p *idlePlayer) Earn(ctx context.Context) error {
	p.doc.Data.Gold++
	return p.doc.Save(ctx)
}

func (p *idlePlayer) Erase(ctx context.Context) error { return p.doc.Delete(ctx) }

func idleConfig(t *testing.T, store orm.Store) server.Config {
	return server.Config{
		Name: "mygame", HTTP: server.Off, AdminHTTP: server.Off, DataDir: t.TempDir(), Store: store,
		Node:      troupe.Config{Logger: slog.New(slog.DiscardHandler)},
		Kinds:     []troupe.Kind{troupe.Virtual[idlePlayer]("player")},
		Documents: []*orm.Type{orm.Document[idleData]("player")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{}),
			console.Part(console.Config{}),
			mq.Part(mq.Config{}),
			history.Part(history.Config{Keep: 30 * 24 * time.Hour}),
			jobs.Part(jobs.Config{}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{"weekly": {Reset: "0 0 * * MON"}}}),
			matchmaking.Part(matchmaking.Config[struct{}]{
				Rule:  matchmaking.ByRating[struct{}](nil, matchmaking.RatingRule{Size: 2}),
				Begin: func(context.Context, *troupe.Node, matchmaking.Match[struct{}]) error { return nil },
			}),
		},
	}
}

type usage struct{ reads, writes, bytesRead, bytesWritten int }

// countingStore counts requests, and the bytes of their documents.
type countingStore struct {
	*storetest.Shared

	mu       sync.Mutex
	used     usage
	requests map[string]int // by method and table
}

func (s *countingStore) count(method string, table *orm.Table, u usage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests[method+" "+table.Name]++
	s.used = usage{s.used.reads + u.reads, s.used.writes + u.writes, s.used.bytesRead + u.bytesRead, s.used.bytesWritten + u.bytesWritten}
}

// reset returns the usage since its last call, and a line for each kind of request.
func (s *countingStore) reset() (used usage, report string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.requests)) {
		fmt.Fprintf(&lines, "%6d %s\n", s.requests[name], name)
	}
	used, s.used = s.used, usage{}
	clear(s.requests)
	return used, lines.String()
}

func (s *countingStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	row, err := s.Shared.LoadFence(ctx, t, key, first)
	s.count("LoadFence", t, usage{writes: 1, bytesRead: len(row.Data)})
	return row, err
}

func (s *countingStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, w := range slices.Concat(groups...) {
		s.count("Save", w.Table, usage{writes: 1, bytesWritten: len(w.Data)})
	}
	return s.Shared.Save(ctx, groups)
}

func (s *countingStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	rows, err := s.Shared.Find(ctx, t, q)
	u := usage{reads: 1}
	for _, row := range rows {
		u.bytesRead += len(row.Data)
	}
	s.count("Find", t, u)
	return rows, err
}

func (s *countingStore) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	s.count("Tokens", t, usage{reads: 1})
	return s.Shared.Tokens(ctx, t, after, limit)
}

func (s *countingStore) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (int64, error) {
	s.count("Count", t, usage{reads: 1})
	return s.Shared.Count(ctx, t, where)
}

func (s *countingStore) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	s.count("SwapToken", t, usage{writes: 1})
	return s.Shared.SwapToken(ctx, t, key, was, next)
}
