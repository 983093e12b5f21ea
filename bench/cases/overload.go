// SPDX-License-Identifier: MIT

package cases

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
)

// overloadCases give a cluster more to do than it can. What counts is in their further figures:
// who got no answer, and which leases and elections it cost.
func overloadCases() []compare.Case {
	return []compare.Case{
		{
			Name: "overload/storm", N: 100_000, Runs: 1, MaxRounds: 1, Long: true, SmokeN: 2_000, Timeout: time.Minute,
			About:      "this many callers want an answer of 1,000 ids at once and repeat until they have it, while one of 5 nodes is killed",
			Contenders: []compare.Contender{{Name: compare.Ours, New: storm}},
		},
		{
			Name: "overload/flood", N: 60, Runs: 1, MaxRounds: 5, Long: true, SmokeN: 1, Timeout: 3 * time.Minute,
			About:      "for this many seconds, 3 nodes on one processor are offered 3 times the calls that they can serve, from a process on another one",
			Contenders: []compare.Contender{{Name: compare.Ours, Program: "overload", New: flood}},
		},
	}
}

// laborer is an actor whose calls cost time.
type laborer struct{ troupe.Actor }

// labored counts calls that were handled, whether or not their callers still waited.
var labored atomic.Int64

// Work takes about 50 us of a core.
func (*laborer) Work(context.Context) (int64, error) {
	labored.Add(1)
	x := uint64(1)
	for range 30_000 {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
	}
	return int64(x >> 63), nil
}

// crew is a cluster of this process, of which the first three nodes vote, and what its log says.
type crew struct {
	nodes             []*troupe.Node
	dir               string
	leases, elections atomic.Int64 // lost, and begun
}

func startCrew(size int) *crew {
	dir, err := os.MkdirTemp("", "troupe-bench")
	compare.Must(err)
	c := &crew{nodes: make([]*troupe.Node, size), dir: dir}
	var names []string
	for i := range size {
		names = append(names, fmt.Sprintf("n%d", i))
	}
	list := voterList(names)
	var starting sync.WaitGroup
	for i, s := range list {
		starting.Go(func() {
			cfg := &troupe.ClusterConfig{Listen: s.Addr, Voter: i < 3, Roles: []string{"labor"}}
			for _, v := range list[:3] {
				cfg.Join = append(cfg.Join, v.Addr)
			}
			if cfg.Voter {
				cfg.Bootstrap, cfg.DataDir = list[:3], filepath.Join(dir, s.Name)
			}
			c.nodes[i] = c.start(s.Name, cfg)
		})
	}
	starting.Wait()
	for slices.ContainsFunc(c.nodes, func(n *troupe.Node) bool { return len(n.Members()) != size }) {
		time.Sleep(time.Millisecond)
	}
	c.leases.Store(0)
	c.elections.Store(0)
	return c
}

// end stops the nodes.
func (c *crew) end() {
	var stopping sync.WaitGroup
	for _, n := range c.nodes {
		stopping.Go(func() { stopNode(n, time.Second) })
	}
	stopping.Wait()
	_ = os.RemoveAll(c.dir)
}

// start starts a node. One without the role "labor" hosts nothing.
func (c *crew) start(name string, cfg *troupe.ClusterConfig) *troupe.Node {
	cfg.Name, cfg.Dev, cfg.LowDisk, cfg.Ballast = "bench", true, -1, -1
	n, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(c), Cluster: cfg})
	compare.Must(err)
	compare.Must(n.Register(troupe.Virtual[laborer]("laborer", troupe.Role("labor"))))
	compare.Must(n.Start(context.Background()))
	return n
}

// Enabled implements slog.Handler.
func (c *crew) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelInfo }

// Handle counts what the log tells.
func (c *crew) Handle(_ context.Context, r slog.Record) error {
	switch {
	case strings.Contains(r.Message, "node lease lost"):
		c.leases.Add(1)
	case strings.Contains(r.Message, "entering candidate state"):
		c.elections.Add(1)
	}
	return nil
}

// WithAttrs implements slog.Handler.
func (c *crew) WithAttrs([]slog.Attr) slog.Handler { return c }

// WithGroup implements slog.Handler.
func (c *crew) WithGroup(string) slog.Handler { return c }

func (c *crew) report(b *compare.B) {
	b.Report("leases_lost", float64(c.leases.Load()))
	b.Report("elections", float64(c.elections.Load()))
}

// work makes one call and reports whether it was answered.
func (c *crew) work(node int, id int64, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var out int64
	return c.nodes[node].Call(ctx, troupe.ID("laborer", id), "Work", &out) == nil
}

// storm kills a node that is no voter.
func storm(b *compare.B) func(n int) {
	const size, ids, patience = 5, 1_000, 15 * time.Second
	return func(n int) {
		c := startCrew(size)
		b.Cleanup(c.end)
		begin := time.Now()
		var callers sync.WaitGroup
		var gaveUp, last atomic.Int64
		for i := range n {
			callers.Go(func() {
				for !c.work(i%(size-1), int64(i%ids), 3*time.Second) {
					if time.Since(begin) > patience {
						gaveUp.Add(1)
						return
					}
					time.Sleep(10*time.Millisecond + rand.N(20*time.Millisecond))
				}
				last.Store(int64(time.Since(begin)))
			})
		}
		time.Sleep(40 * time.Millisecond)
		c.nodes[size-1].Abort()
		callers.Wait()
		b.Elapsed(time.Since(begin))
		b.Report("gave_up", float64(gaveUp.Load()))
		b.Report("last_answer_s", time.Duration(last.Load()).Seconds())
		c.report(b)
	}
}
