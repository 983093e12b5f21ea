// SPDX-License-Identifier: MIT

package cases

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
)

// Overload is the library of the program in which overload/flood runs. It is one of its own
// because the other process of the case has a role that no library here has.
func Overload() Library {
	return Library{Name: compare.Ours, Roles: map[string]compare.Role{"flooded": flooded}}
}

// The processors of overload/flood: who loads the nodes takes nothing from them.
const (
	serversCore = 0
	loadCore    = 1
)

// flooded is the role of the nodes that are flooded. Each connection to the address that it
// says is told what they have done so far, as floodState.
func flooded(ctx context.Context, _ []string, ready func(string)) error {
	compare.Pin(serversCore)
	c := startCrew(3)
	defer c.end()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = fmt.Fprintln(conn, labored.Load(), c.leases.Load(), c.elections.Load(), int64(cpuTime()))
			_ = conn.Close()
		}
	}()
	ready(l.Addr().String() + " " + c.nodes[0].Members()[0].Addr)
	<-ctx.Done()
	_ = l.Close()
	return nil
}

// floodState is what the nodes that are flooded have done.
type floodState struct {
	handled, leases, elections int64
	cpu                        time.Duration
}

func (s *floodState) add(o floodState, factor int64) {
	s.handled += factor * o.handled
	s.leases += factor * o.leases
	s.elections += factor * o.elections
	s.cpu += time.Duration(factor) * o.cpu
}

func askFlooded(addr string) (s floodState) {
	conn, err := net.Dial("tcp", addr)
	compare.Must(err)
	defer func() { _ = conn.Close() }()
	_, err = fmt.Fscan(conn, &s.handled, &s.leases, &s.elections, (*int64)(&s.cpu))
	compare.Must(err)
	return s
}

// served is what callers got in a while.
type served struct {
	took []time.Duration // of each call that was answered
	floodState
}

func (s *served) perSecond(d time.Duration) float64 { return float64(len(s.took)) / d.Seconds() }

// serve lets loops callers make one call after the other for a while, and others come at a rate,
// whatever becomes of those before them.
func serve(d time.Duration, loops int, rate float64, call func() bool) (s served) {
	var callers sync.WaitGroup
	var mu sync.Mutex
	begin := time.Now()
	one := func() {
		at := time.Now()
		if call() {
			mu.Lock()
			s.took = append(s.took, time.Since(at))
			mu.Unlock()
		}
	}
	for range loops {
		callers.Go(func() {
			for time.Since(begin) < d {
				one()
			}
		})
	}
	for made := 0; time.Since(begin) < d; time.Sleep(time.Millisecond) {
		for due := int(rate * time.Since(begin).Seconds()); made < due; made++ {
			callers.Go(one)
		}
	}
	callers.Wait()
	return s
}

// flood finds out what three nodes can serve, before and after it offers them three times as much
// from another process, and looks how they do a second later.
func flood(b *compare.B) func(n int) {
	const ids, loops, timeout, short = 3_000, 96, time.Second, 4 * time.Second
	if !compare.Pin(loadCore) {
		b.Report("one_machine", 1) // the figures say little
	}
	addr, member, _ := strings.Cut(b.Start("flooded").Line, " ")
	own := new(crew)
	node := own.start("load", &troupe.ClusterConfig{Listen: "127.0.0.1:0", Join: []string{member}})
	b.Cleanup(func() { stopNode(node, time.Second) })
	measure := func(d time.Duration, loops int, rate float64) served {
		before := askFlooded(addr)
		s := serve(d, loops, rate, func() bool {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()
			var out int64
			return node.Call(ctx, troupe.ID("laborer", rand.Int64N(ids)), "Work", &out) == nil
		})
		s.floodState = askFlooded(addr)
		s.add(before, -1)
		return s
	}
	return func(n int) {
		long := time.Duration(n) * time.Second
		measure(time.Second, loops, 0) // the actors wake up
		best := measure(short, loops, 0)
		during := measure(long, 0, 3*best.perSecond(short))
		time.Sleep(time.Second)
		after := measure(short, 0, best.perSecond(short)/2)
		again := measure(short, loops, 0)
		best.took = append(best.took, again.took...)
		best.add(again.floodState, 1)

		b.Elapsed(long)
		rate, cpu := best.perSecond(2*short), best.cpu.Seconds()/float64(len(best.took))
		b.Report("best_per_s", rate)
		b.Report("share_of_best", during.perSecond(long)/rate)
		b.Report("share_of_best_per_cpu", cpu/(during.cpu.Seconds()/float64(len(during.took))))
		b.Report("in_vain", 1-float64(len(during.took))/float64(during.handled))
		for name, s := range map[string]served{"": during, "_best": best, "_after": after} {
			slices.Sort(s.took)
			b.Report("p50"+name+"_s", compare.Quantile(s.took, 0.5))
			b.Report("p99"+name+"_s", compare.Quantile(s.took, 0.99))
		}
		b.Report("leases_lost", float64(best.leases+during.leases+after.leases+own.leases.Load()))
		b.Report("elections", float64(best.elections+during.elections+after.elections))
	}
}
