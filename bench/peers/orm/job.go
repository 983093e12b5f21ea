// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

// jobGame is a game with b.N stored players, in tables of its own.
type jobGame struct {
	b       *compare.B
	servers []*server.Server
	paid    int64
}

// jobNode describes one node of a jobGame, also to another process.
type jobNode struct {
	Name, Dir, Database, Prefix string
	Peers                       []troupe.Server
	Jobs                        jobs.Config
}

func (n jobNode) newServer(ctx context.Context) (*server.Server, error) {
	return server.New(ctx, server.Config{
		Name: "game", Kinds: jobtest.Kinds(), Documents: jobtest.Documents(),
		Parts:    []server.Part{jobs.Part(n.Jobs), postgres.Part(postgres.Options{Prefix: n.Prefix})},
		Database: n.Database, DataDir: filepath.Join(n.Dir, n.Name), Peers: n.Peers, HTTP: "off", AdminHTTP: "off",
		Node: troupe.Config{Name: n.Name, Logger: slog.New(slog.DiscardHandler)},
	})
}

const jobNodeRole = "job node"

// serveJobNode is a compare.Role. Its argument is a jobNode in JSON.
func serveJobNode(ctx context.Context, args []string, ready func(string)) error {
	var n jobNode
	if err := json.Unmarshal([]byte(args[0]), &n); err != nil {
		return err
	}
	s, err := n.newServer(ctx)
	if err != nil {
		return err
	}
	defer s.Abort()
	ready(n.Name) // Start waits for the other nodes
	if err := s.Start(ctx); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// startJobGame starts nodes, of which the first local run in this process, and each other in its own.
func startJobGame(b *compare.B, dsn string, nodes, local int, cfg jobs.Config) *jobGame {
	opts := postgres.Options{Prefix: "jobbench_" + strings.ToLower(rand.Text()[:8]) + "_"}
	b.Cleanup(func() { dropTables(b, dsn, opts.Prefix) })
	store, err := postgres.Open(b.Context, dsn, opts)
	compare.Must(err)
	compare.Must(errors.Join(jobtest.Populate(b.Context, store, b.N, 1900), store.Close()))
	dir, err := os.MkdirTemp("", "jobbench")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })

	var peers []troupe.Server
	if nodes > 1 {
		peers, err = jobtest.Peers(nodes)
		compare.Must(err)
	}
	g := &jobGame{b: b}
	for i := range nodes {
		n := jobNode{Name: fmt.Sprint("n", i), Dir: dir, Database: dsn, Prefix: opts.Prefix, Peers: peers, Jobs: cfg}
		if i >= local {
			description, err := json.Marshal(n)
			compare.Must(err)
			b.Start(jobNodeRole, string(description))
			continue
		}
		s, err := n.newServer(b.Context)
		compare.Must(err)
		g.servers = append(g.servers, s)
	}
	g.each(func(s *server.Server) error { return s.Start(b.Context) })
	b.Cleanup(func() {
		compare.Must(jobtest.Audit(b.Context, g.servers[0].DB(), int64(b.N), g.paid))
		g.each(func(s *server.Server) error { s.Abort(); return nil })
	})
	return g
}

func dropTables(b *compare.B, dsn, prefix string) {
	conn, err := pgx.Connect(b.Context, dsn)
	compare.Must(err)
	rows, _ := conn.Query(b.Context, "SELECT quote_ident(tablename) FROM pg_tables WHERE starts_with(tablename, $1)", prefix) // CollectRows has the error
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	compare.Must(err)
	_, err = conn.Exec(b.Context, "DROP TABLE "+strings.Join(names, ", "))
	compare.Must(errors.Join(err, conn.Close(b.Context)))
}

func (g *jobGame) each(f func(s *server.Server) error) {
	var all sync.WaitGroup
	errs := make([]error, len(g.servers))
	for i, s := range g.servers {
		all.Go(func() { errs[i] = f(s) })
	}
	all.Wait()
	compare.Must(errors.Join(errs...))
}

func (g *jobGame) node() *troupe.Node { return g.servers[0].Node() }

// pay starts a job that pays 1 to all players, and returns its name.
func (g *jobGame) pay() string {
	g.paid++
	name := fmt.Sprint("pay-", g.paid)
	compare.Must(jobs.Start(g.b.Context, g.node(), name, jobtest.PlayerOf(g.node(), 0).StepCompensate(1), jobs.All()))
	return name
}

func (g *jobGame) isDone(name string) bool {
	s, err := jobs.Get(g.b.Context, g.node(), name)
	compare.Must(err)
	compare.Check("failed players", s.Failed, 0)
	return s.State == jobs.Done
}

// jobRate returns the work of one job over all players. It reports the largest live heap.
func jobRate(dsn string, nodes int) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		g := startJobGame(b, dsn, nodes, nodes, jobs.Config{Rate: -1})
		return func(int) {
			heap, peak := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, uint64(0)
			for name := g.pay(); !g.isDone(name); time.Sleep(50 * time.Millisecond) {
				metrics.Read(heap)
				peak = max(peak, heap[0].Value.Uint64())
			}
			b.Report("peak_heap_bytes", float64(peak))
		}
	}
}

const (
	// jobPhase is how long the job runs, and then pauses.
	jobPhase   = 2 * time.Second
	tradeEvery = 10 // calls
)

// latencies has the durations of calls and of trades.
type latencies struct {
	mu            sync.Mutex
	calls, trades []time.Duration
}

// play makes a call every millisecond for one phase, without waiting for earlier calls.
func (g *jobGame) play(online int64, l *latencies) {
	var all sync.WaitGroup
	timed := func(list *[]time.Duration, f func() error) {
		all.Go(func() {
			began := time.Now()
			err := f()
			took := time.Since(began)
			compare.Must(err)
			l.mu.Lock()
			defer l.mu.Unlock()
			*list = append(*list, took)
		})
	}
	for i, began := 0, time.Now(); i < int(jobPhase/time.Millisecond); i++ {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Millisecond)))
		n := g.node()
		timed(&l.calls, func() error {
			_, err := jobtest.PlayerOf(n, 1+mathrand.Int64N(online)).Play(g.b.Context)
			return err
		})
		if i%tradeEvery == 0 {
			timed(&l.trades, func() error { return jobtest.Trade(g.b.Context, n, online) })
		}
	}
	all.Wait()
}

// jobLatency returns the work of one job at the default rate, which pauses in every second phase.
func jobLatency(dsn string) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		g, online := startJobGame(b, dsn, 3, 1, jobs.Config{}), int64(min(b.N, actors))
		shared(int(online), func(i int64) error {
			_, err := jobtest.PlayerOf(g.node(), i+1).Play(b.Context)
			return err
		})
		return func(int) {
			var with, without latencies
			for name, done := g.pay(), false; !done; {
				g.play(online, &with)
				done = errors.Is(jobs.Pause(b.Context, g.node(), name), jobs.ErrState)
				g.play(online, &without)
				if done = done || g.isDone(name); !done {
					compare.Must(jobs.Resume(b.Context, g.node(), name))
				}
			}
			for name, list := range map[string][]time.Duration{"call_job": with.calls, "call_idle": without.calls, "trade_job": with.trades, "trade_idle": without.trades} {
				slices.Sort(list)
				b.Report(name+"_p50_ms", 1000*compare.Quantile(list, 0.5))
				b.Report(name+"_p99_ms", 1000*compare.Quantile(list, 0.99))
			}
		}
	}
}
