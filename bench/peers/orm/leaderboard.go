// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

const (
	points       leaderboard.Board = "points"
	boardNodes                     = 3
	submitters                     = 256
	ranksPerRun                    = 20_000
	firstAccount                   = 1_000_000_000_000_000 // package account has IDs of 16 digits
)

// boardGame is a cluster with one leaderboard, in tables of its own.
type boardGame struct {
	b                *compare.B
	dsn, prefix, dir string
	peers            []troupe.Server
	servers          [boardNodes]*server.Server
	statements       atomic.Int64
}

// countingStore counts the queries and saves of leaderboards.
type countingStore struct {
	*postgres.Store
	statements *atomic.Int64
}

func (s countingStore) count(t *orm.Table) {
	if strings.HasPrefix(t.Name, "troupe_leaderboard") {
		s.statements.Add(1)
	}
}

func (s countingStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	s.count(t)
	return s.Store.Find(ctx, t, q)
}

func (s countingStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, g := range groups {
		s.count(g[0].Table)
	}
	return s.Store.Save(ctx, groups)
}

func leaderboardRanks(dsn string) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		g := startBoardGame(b, dsn)
		empty, start := heapBytes(), time.Now()
		g.fill()
		perSecond := float64(b.N) / time.Since(start).Seconds()
		perEntry := (heapBytes() - empty) / float64(b.N)
		return func(n int) {
			b.Report("submissions_per_second", perSecond)
			b.Report("bytes_per_entry", perEntry)
			g.measureRanks(n)
			b.Report("move_s", g.secondsAfter(func(s *server.Server) { compare.Must(s.Stop(b.Context)) }))
			b.Report("failover_s", g.secondsAfter((*server.Server).Abort))
		}
	}
}

func startBoardGame(b *compare.B, dsn string) *boardGame {
	dir, err := os.MkdirTemp("", "boardbench")
	compare.Must(err)
	g := &boardGame{b: b, dsn: dsn, dir: dir, prefix: "boardbench_" + strings.ToLower(rand.Text()[:8]) + "_"}
	g.peers, err = jobtest.Peers(boardNodes)
	compare.Must(err)
	var starting sync.WaitGroup
	for i := range g.servers {
		starting.Go(func() { g.start(i) })
	}
	starting.Wait()
	b.Cleanup(func() {
		for _, s := range g.servers {
			s.Abort()
		}
		dropTables(b, dsn, g.prefix)
		compare.Must(os.RemoveAll(dir))
	})
	return g
}

func (g *boardGame) start(i int) {
	store, err := postgres.Open(g.b.Context, g.dsn, postgres.Options{Prefix: g.prefix})
	compare.Must(err)
	name := fmt.Sprint("n", i)
	g.servers[i], err = server.New(g.b.Context, server.Config{
		Name: "game", Store: countingStore{store, &g.statements}, DataDir: filepath.Join(g.dir, name), Peers: g.peers, HTTP: "off", AdminHTTP: "off",
		Node:  troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler)},
		Parts: []server.Part{leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{points: {}}})},
	})
	compare.Must(err)
	compare.Must(g.servers[i].Start(g.b.Context))
}

func boardPlayer(i int) troupe.Ref { return troupe.ID("player", firstAccount+int64(i)) }

// boardScore gives the players scores in no order, many of them equal.
func boardScore(i int) int64 { return int64(i) * 7919 % 100_003 }

// fill submits one score with a label for each player.
func (g *boardGame) fill() {
	_, err := points.Top(g.b.Context, g.servers[0].Node(), 1) // activates the board
	compare.Must(err)
	node := g.servers[g.host()].Node()
	var running sync.WaitGroup
	for first := range submitters {
		running.Go(func() {
			for i := first; i < g.b.N; i += submitters {
				score := leaderboard.Score{Player: boardPlayer(i), ID: "match", Value: boardScore(i), Label: fmt.Sprint("Player ", i)}
				_, err := points.Submit(g.b.Context, node, score)
				compare.Must(err)
			}
		})
	}
	running.Wait()
}

// host returns the index of the board's node.
func (g *boardGame) host() int {
	name, _ := g.servers[0].Node().Inspect().Where(troupe.Name("troupe_leaderboard", string(points)))
	return max(0, slices.IndexFunc(g.servers[:], func(s *server.Server) bool { return s.Node().Name() == name }))
}

// rank reads and checks the rank of a random player.
func (g *boardGame) rank(from *troupe.Node) error {
	i := mathrand.N(g.b.N)
	r, err := points.Rank(g.b.Context, from, boardPlayer(i), 5)
	if err != nil {
		return err
	}
	compare.Check("entries", r.Total, int64(g.b.N))
	compare.Check("score", r.Own.Score, boardScore(i))
	compare.Check("own entry among the neighbors", r.Entries[r.Own.Rank-r.Entries[0].Rank], r.Own)
	return nil
}

// awaitRank returns when the board responds.
func (g *boardGame) awaitRank(from *troupe.Node) {
	for g.rank(from) != nil {
		compare.Must(g.b.Context.Err())
		time.Sleep(10 * time.Millisecond)
	}
}

func (g *boardGame) measureRanks(n int) {
	g.awaitRank(g.servers[0].Node())
	from, count := g.servers[(g.host()+1)%boardNodes].Node(), min(n, ranksPerRun)
	statements, cpu, start := g.statements.Load(), processCPU(), time.Now()
	for range count {
		compare.Must(g.rank(from))
	}
	g.b.Elapsed(time.Since(start) / time.Duration(count) * time.Duration(n))
	g.b.Report("rank_cpu_us", float64((processCPU()-cpu).Microseconds())/float64(count))
	g.b.Report("rank_statements", float64(g.statements.Load()-statements))
}

// secondsAfter ends the board's node, and returns the time until the board responds again. It then restarts the node.
func (g *boardGame) secondsAfter(end func(*server.Server)) float64 {
	host, start := g.host(), time.Now()
	end(g.servers[host])
	other := g.servers[(host+1)%boardNodes].Node()
	g.awaitRank(other)
	seconds := time.Since(start).Seconds()
	g.start(host)
	g.awaitRank(g.servers[host].Node())
	return seconds
}

func heapBytes() float64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

func processCPU() time.Duration {
	var usage syscall.Rusage
	compare.Must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
