// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// Desks are the shards of a stub. They have no documents: what keeps two of them
// from serving are the slot's claim and the lease alone (I14).
const (
	desks     = 20
	deskBase  = int64(4_000_000_000)
	deskEvery = 250 * time.Millisecond
	// mostMoved is 1.25·K/n for the five nodes: how many may move when one comes
	// or goes.
	mostMoved = desks * 5 / 4 / nodes
)

// attended is an answer of a desk.
type attended struct {
	Generation uint64 `json:"generation"`
	Epoch      uint64 `json:"epoch"`
	Node       string `json:"node"`
	start      time.Duration
}

// deskLog is the newest answer of each desk, and what was measured.
type deskLog struct {
	mu     sync.Mutex
	newest [desks]attended
	moved  []int // when a node went or came
	// After every fault, the time from all nodes being ready to the last desk's
	// answer, in seconds; seen is that of the present one, since ready.
	took        []float64
	seen, ready time.Duration
}

// runDesk asks for the desk k at an even pace until ctx ends.
func (w *workload) runDesk(ctx context.Context, k int) {
	rng := rand.New(rand.NewPCG(w.seed, uint64(0xde5c+k)))
	for ; ctx.Err() == nil; testbed.Pause(ctx, deskEvery/2+time.Duration(rng.Int64N(int64(deskEvery)))) {
		var a attended
		what := fmt.Sprintf("/desk/%d", k)
		_, ok := w.repeat(ctx, rng, "desk", what, func(ctx context.Context, node int) error {
			a = attended{start: w.now()}
			return w.post(ctx, node, what, nil, &a)
		})
		if ok {
			w.desk.mu.Lock()
			w.desk.newest[k] = a
			w.desk.mu.Unlock()
		}
	}
}

// owners returns who serves which desk, by answers to what was asked after
// since; false if one is missing.
func (l *deskLog) owners(since time.Duration) (list [desks]string, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for k, a := range l.newest {
		if a.start < since {
			return list, false
		}
		list[k] = a.Node
	}
	return list, true
}

// even reports whether so many nodes have all desks, none two more than another.
func even(owners [desks]string, among int) bool {
	count := make(map[string]int)
	for _, node := range owners {
		count[node]++
	}
	least, most := desks, 0
	for _, n := range count {
		least, most = min(least, n), max(most, n)
	}
	return len(count) == among && most-least < 2
}

// moveDesks is the last part of I14: a node goes and comes back, once in good
// order and once not, and no more desks move than must.
func (w *workload) moveDesks(ctx context.Context) {
	before := w.evenDesks(ctx, nodes)
	for _, worker := range []int{nodes - 1, nodes - 2} {
		if worker == nodes-1 {
			w.drain(worker)
		} else {
			<-w.c.signal(worker, syscall.SIGKILL).Done()
		}
		before = w.moved(before, w.evenDesks(ctx, nodes-1), name(worker)+" went")
		w.c.revive(ctx, worker)
		w.violate(w.c.ready(ctx, worker))
		w.leaving[worker].Store(false)
		before = w.moved(before, w.evenDesks(ctx, nodes), name(worker)+" came")
	}
}

// evenDesks waits until so many nodes share the desks.
func (w *workload) evenDesks(ctx context.Context, among int) (owners [desks]string) {
	for begin := w.now(); ctx.Err() == nil; testbed.Pause(ctx, 50*time.Millisecond) {
		now, ok := w.desk.owners(max(begin, w.now()-2*time.Second))
		if ok && even(now, among) {
			return now
		}
		if w.now()-begin > settleFor {
			w.violate(errorf("I14: %v later, %d nodes do not share the desks: %v", settleFor, among, now))
			return now
		}
	}
	return owners
}

// moved counts the desks that changed hands.
func (w *workload) moved(before, after [desks]string, when string) [desks]string {
	n := 0
	for k := range before {
		if before[k] != after[k] {
			n++
		}
	}
	w.desk.moved = append(w.desk.moved, n)
	if n > mostMoved {
		w.violate(errorf("I14: %d desks moved when %s, %d may", n, when, mostMoved))
	}
	return after
}

// served is the second part of I14: when all nodes were ready at ready, every
// desk is served within two leases. It is a bar: how long, not whether.
func (w *workload) served(ready time.Duration) (missing string) {
	w.desk.mu.Lock()
	defer w.desk.mu.Unlock()
	for k, a := range w.desk.newest {
		if a.start < ready {
			return fmt.Sprintf("desk %d is not served", k)
		}
	}
	if w.desk.ready != ready {
		w.desk.ready, w.desk.seen = ready, w.now()-ready
	}
	return ""
}

// atOnce is the first part of I14, by intervals: a handler of an older epoch
// does not run while one of a newer epoch begins, unless its process was paused.
// desk is sorted by begin.
func (w *workload) atOnce(list []handled) {
	var last handled // of those that ended last
	for _, h := range list {
		older := last.generation < h.generation || last.generation == h.generation && last.epoch < h.epoch
		if older && last.end > h.begin && !w.stoppedIn(last) {
			w.violate(errorf("I14: desk %d is served by %s until %v after %s began", h.entity-deskBase, name(last.node), time.Duration(last.end-h.begin), name(h.node)))
		}
		if h.end > last.end {
			last = h
		}
	}
}

// stoppedIn reports whether a handler's process was stopped before it ended.
func (w *workload) stoppedIn(h handled) bool {
	from, to := time.Duration(h.begin-w.begin), time.Duration(h.end-w.begin)
	return slices.ContainsFunc(w.stops, func(s stopped) bool {
		return s.node == h.node && s.begin <= to && s.end+resumeSlack >= from
	})
}

// found reads what the actors found themselves, and adds up what they counted.
func (w *workload) notes() map[string]int {
	counts := make(map[string]int)
	for _, base := range w.c.records() {
		for line := range textLines(base+".found", w.violate) {
			w.violate(errors.New(line))
		}
		for line := range textLines(base+".tally", w.violate) {
			var what string
			var n int
			if _, err := fmt.Sscan(line, &what, &n); err == nil {
				counts[what] += n
			}
		}
	}
	return counts
}

// textLines are the lines of a file, which need not exist; what a killed process
// did not finish writing is left out.
func textLines(path string, fail func(error)) func(func(string) bool) {
	return func(yield func(string) bool) {
		f, err := os.Open(path)
		if errors.Is(err, fs.ErrNotExist) {
			return
		}
		if err != nil {
			fail(err)
			return
		}
		defer f.Close()
		in := bufio.NewReader(f)
		for {
			line, err := in.ReadString('\n')
			if err != nil || !yield(strings.TrimSpace(line)) {
				return
			}
		}
	}
}

// records are the files of handlers of all nodes, without suffix.
func (c *cluster) records() []string {
	list, _ := filepath.Glob(filepath.Join(c.dir, "handlers.*"))
	return slices.DeleteFunc(list, func(path string) bool {
		return strings.HasSuffix(path, ".found") || strings.HasSuffix(path, ".tally") || strings.HasSuffix(path, ".asked")
	})
}
