// SPDX-License-Identifier: MIT

package cases

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	matchSize   = 4
	matchSpread = 100
	// matchClients is the number of concurrent calls of Search.
	matchClients = 128
)

// matchmakingCases have the number of matched players as their N.
func matchmakingCases() []compare.Case {
	return []compare.Case{{
		Name: "matchmaking/queue", N: 10_000, SmokeN: 100, Runs: 1, MaxRounds: 3, Long: true, Timeout: 5 * time.Minute,
		Contenders: []compare.Contender{{Name: compare.Ours, New: newMatchmaking}},
		About: "10,000 players wait in one queue without a match, while 10,000 new players search there until all have saved a seat in a match of four; " +
			"one node with the embedded store. cpu_us is the CPU time per matched player, and waiting_cpu_percent the share of one core that the waiting alone takes",
	}}
}

// matchCounts is what the players and Begin report.
type matchCounts struct {
	seated  sync.WaitGroup
	matches atomic.Int64
}

type seekerData struct{ Search matchmaking.State }

type seeker struct {
	troupe.Actor
	doc    orm.Doc[seekerData]
	search matchmaking.Seeker[int]
}

// OnActivate loads the search.
func (p *seeker) OnActivate(ctx context.Context) error {
	if err := p.doc.Load(ctx, p); err != nil {
		return err
	}
	return p.search.Start(p, matchmaking.Options{State: &p.doc.Data.Search, Save: p.doc.Save, Present: func() bool { return true }})
}

// Search enters the queue.
func (p *seeker) Search(ctx context.Context, rating int) error {
	return p.search.Search(ctx, "ranked", rating)
}

// Matchmaking counts the seat when it is saved.
func (p *seeker) Matchmaking(ctx context.Context, e matchmaking.Event) error {
	before := p.doc.Data.Search.Match
	err := p.search.Handle(ctx, e)
	if p.doc.Data.Search.Match != before {
		counts, _ := troupe.Service[*matchCounts](p)
		counts.seated.Done()
	}
	return err
}

func newMatchmaking(b *compare.B) func(n int) {
	counts := new(matchCounts)
	node := startMatchmaking(b, counts)
	var lastID atomic.Int64
	search := func(players int, rating func(id int64) int) {
		var clients sync.WaitGroup
		for client := range matchClients {
			clients.Go(func() {
				for i := client; i < players; i += matchClients {
					id := lastID.Add(1)
					compare.Must(searchWhenAdmitted(b.Context, node, id, rating(id)))
				}
			})
		}
		clients.Wait()
	}

	search(b.N, func(id int64) int { return -2 * matchSpread * int(id) }) // too far apart for a match
	const idle = 3 * time.Second
	time.Sleep(idle) // the queue's warm-up
	before := cpuTime()
	time.Sleep(idle)
	b.Report("waiting_cpu_percent", 100*(cpuTime()-before).Seconds()/idle.Seconds())

	return func(n int) {
		players := max(n/matchSize, 1) * matchSize
		counts.matches.Store(0)
		counts.seated.Add(players)
		begin, before := time.Now(), cpuTime()
		search(players, func(id int64) int { return int(id % matchSpread) })
		counts.seated.Wait()
		compare.Check("matches", counts.matches.Load(), int64(players/matchSize))
		b.Report("per_second", float64(players)/time.Since(begin).Seconds())
		b.Report("cpu_us", float64((cpuTime()-before).Microseconds())/float64(players))
	}
}

// searchWhenAdmitted repeats a call that the overloaded node has shed, as a client does.
func searchWhenAdmitted(ctx context.Context, node *troupe.Node, id int64, rating int) error {
	for {
		err := node.Call(ctx, troupe.ID("seeker", id), "Search", nil, rating)
		var failed *troupe.CallError
		if !errors.Is(err, troupe.ErrBusy) || !errors.As(err, &failed) {
			return err
		}
		time.Sleep(failed.After)
	}
}

func startMatchmaking(b *compare.B, counts *matchCounts) *troupe.Node {
	dir, err := os.MkdirTemp("", "bench-matchmaking")
	compare.Must(err)
	b.Cleanup(func() { compare.Must(os.RemoveAll(dir)) })
	s, err := server.New(b.Context, server.Config{
		DataDir: dir, HTTP: "off", AdminHTTP: "off", Node: troupe.Config{Logger: slog.New(slog.DiscardHandler)},
		Kinds: []troupe.Kind{troupe.Virtual[seeker]("seeker")}, Documents: []*orm.Type{orm.Document[seekerData]("seeker")},
		Parts: []server.Part{matchmaking.Part(matchmaking.Config[int]{
			Rule: matchmaking.ByRating(func(rating int) int { return rating }, matchmaking.RatingRule{Size: matchSize, Spread: matchSpread}),
			Begin: func(context.Context, *troupe.Node, matchmaking.Match[int]) error {
				counts.matches.Add(1)
				return nil
			},
		})},
	})
	compare.Must(err)
	troupe.Provide(s.Node(), counts)
	compare.Must(s.Start(b.Context))
	b.Cleanup(func() { compare.Must(s.Stop(context.Background())) })
	return s.Node()
}
