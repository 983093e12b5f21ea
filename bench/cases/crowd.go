// SPDX-License-Identifier: MIT

package cases

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/crowd"
	"github.com/troupe-go/troupe/bench/compare"
)

func startCrowd(b *compare.B, metrics troupe.Metrics, options ...troupe.Option) (*troupe.Node, *crowd.Done) {
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler), Metrics: metrics})
	compare.Must(err)
	done := new(crowd.Done)
	troupe.Provide(node, done)
	compare.Must(node.Register(crowd.Kinds(options...)...))
	compare.Must(node.Start(b.Context))
	b.Cleanup(func() { compare.Must(node.Stop(b.Context)) })
	return node, done
}

// lifeCases measure the activation of virtual actors, and references that outlive an activation.
func lifeCases() []compare.Case {
	activate := func(player func(*troupe.Node, int) crowd.PlayerRef) func(b *compare.B) func(n int) {
		return func(b *compare.B) func(n int) {
			node, _ := startCrowd(b, nil)
			return Crowd(b, func(i int) {
				_, err := player(node, i).Earn(b.Context, 1)
				compare.Must(err)
			}, func(int) {})
		}
	}
	return []compare.Case{
		{
			Name: "life/virtual", N: 100_000, Runs: 1,
			About: "a call that activates a virtual actor; bytes_idle is what each then holds. strings has keys of 16 bytes",
			Contenders: []compare.Contender{
				{Name: compare.Ours, New: activate(func(node *troupe.Node, i int) crowd.PlayerRef { return crowd.PlayerOf(node, int64(i)) })},
				{Name: "strings", New: activate(func(node *troupe.Node, i int) crowd.PlayerRef {
					return crowd.PlayerNamed(node, fmt.Sprintf("player-%09d", i))
				})},
			},
		},
		{
			Name: "life/kept", N: 200_000,
			About:      "one-way messages through a reference from before the actor's last passivation; fresh has a reference from after it",
			Contenders: []compare.Contender{{Name: compare.Ours, New: sendAfterPassivation(true)}, {Name: "fresh", New: sendAfterPassivation(false)}},
		},
	}
}

func sendAfterPassivation(isKept bool) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		node, _ := startCrowd(b, nil)
		gold := func() int64 {
			gold, err := crowd.PlayerOf(node, 1).Earn(b.Context, 0)
			compare.Must(err)
			return gold
		}
		gold()
		player := crowd.PlayerOf(node, 1)
		compare.Must(player.Leave(b.Context))
		for node.Active("player") > 0 {
			runtime.Gosched()
		}
		gold()
		if !isKept {
			player = crowd.PlayerOf(node, 1)
		}
		return func(n int) {
			before := gold()
			for range n {
				compare.Must(player.SendEarn(1))
			}
			compare.Check("gold", gold()-before, int64(n))
		}
	}
}

// isolationCases measure how long blocking work delays an unrelated actor. N is the number of blocking actors.
func isolationCases() (all []compare.Case) {
	for _, work := range []crowd.Work{crowd.InHandler, crowd.InTimer, crowd.InHook, crowd.InContinuation} {
		all = append(all, compare.Case{
			Name: "isolation/" + string(work), N: 2000, SmokeN: 16, Runs: 1, Long: true,
			About:      "40 bursts of actors that each block for 5 ms, beside a loop of 50 ms; worst_ms is its longest time between two ticks, less 50 ms",
			Contenders: []compare.Contender{{Name: compare.Ours, New: delayBy(work, true)}, {Name: "idle", New: delayBy(work, false)}},
		})
	}
	return all
}

func delayBy(work crowd.Work, hasBursts bool) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		node, done := startCrowd(b, nil)
		takeGaps := func() []time.Duration {
			gaps, err := crowd.ZoneOf(node, 0).TakeGaps(b.Context)
			compare.Must(err)
			return gaps
		}
		return func(n int) {
			takeGaps()
			time.Sleep(2 * crowd.TickPeriod)
			for range min(40, n) {
				time.Sleep(rand.N(crowd.TickPeriod))
				if hasBursts {
					done.Add(n)
					compare.Must(crowd.SaverOf(node, 0).Fan(b.Context, work, int64(n)))
					done.Wait()
				}
			}
			time.Sleep(2 * crowd.TickPeriod)
			b.Report("worst_ms", (slices.Max(takeGaps())-crowd.TickPeriod).Seconds()*1e3)
		}
	}
}

// groupWork makes one group do n operations, and calls done.Done at the end. The group has the players 2*group and
// 2*group+1.
type groupWork func(b *compare.B, node *troupe.Node, done *crowd.Done, group, n int64)

// groupCases measure how independent groups of actors scale with the CPUs. The ratio to "one" is the speedup.
func groupCases() (all []compare.Case) {
	send := func(_ *compare.B, node *troupe.Node, _ *crowd.Done, group, n int64) {
		compare.Must(crowd.PlayerOf(node, 2*group).SendPass(2*group+1, n))
	}
	for _, c := range []struct {
		name, about string
		work        groupWork
		metrics     troupe.Metrics
		options     []troupe.Option
	}{
		{name: "send", about: "one-way messages between two actors", work: send},
		{name: "maxactive", about: "the same with MaxActive", work: send, options: []troupe.Option{troupe.MaxActive(100_000)}},
		{name: "metrics", about: "the same with Config.Metrics", work: send, metrics: &lockedMetrics{}},
		{name: "call", about: "calls from one actor to another", work: func(_ *compare.B, node *troupe.Node, _ *crowd.Done, group, n int64) {
			compare.Must(crowd.PlayerOf(node, 2*group).SendPay(2*group+1, n))
		}},
		{name: "ask", about: "asynchronous calls from one actor to another", work: func(_ *compare.B, node *troupe.Node, _ *crowd.Done, group, n int64) {
			compare.Must(crowd.PlayerOf(node, 2*group).SendPayWithoutBlocking(2*group+1, n))
		}},
		{name: "child", about: "the whole life of a child: its spawn, a message, a response and its stop", work: func(_ *compare.B, node *troupe.Node, _ *crowd.Done, group, n int64) {
			compare.Must(crowd.PlayerOf(node, 2*group).SendBreed(n))
		}},
		{name: "activate", about: "an activation by a call from a goroutine, and a passivation", work: func(b *compare.B, node *troupe.Node, done *crowd.Done, group, n int64) {
			defer done.Done()
			for i := range n {
				compare.Must(crowd.PlayerOf(node, group<<32|i).Leave(b.Context))
			}
		}},
	} {
		contender := func(name string, groups func() int) compare.Contender {
			return compare.Contender{Name: name, New: func(b *compare.B) func(n int) {
				node, done := startCrowd(b, c.metrics, c.options...)
				return func(n int) {
					count := min(groups(), n)
					done.Add(count)
					for group := range count {
						go c.work(b, node, done, int64(group), int64(Share(n, count, group)))
					}
					done.Wait()
				}
			}}
		}
		all = append(all, compare.Case{
			Name: "groups/" + c.name, N: 200_000,
			About:      c.about + ", in one independent group for each CPU; one has a single group, so its ratio is the speedup",
			Contenders: []compare.Contender{contender(compare.Ours, func() int { return runtime.GOMAXPROCS(0) }), contender("one", func() int { return 1 })},
		})
	}
	return all
}

// lockedMetrics is the worst kind of Metrics for many CPUs: one counter under one lock.
type lockedMetrics struct {
	troupe.NoMetrics
	mu  sync.Mutex
	sum int64
}

func (m *lockedMetrics) Add(_ troupe.Counter, _ string, n int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sum += n
}
