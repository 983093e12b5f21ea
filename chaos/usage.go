// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// Held compares a node's process at the start of the run with the one at the
// end, both without load. It need not be the same process.
type Held struct {
	Node  string        `json:"node"`
	Start testbed.Usage `json:"start"`
	End   testbed.Usage `json:"end"`
}

// A node may hold a tenth more at the end, and a little more: pools and caches are
// as full as the load before made them. restFor is how long it may take until what
// is idle is given back.
const (
	moreGoroutines = 16
	moreFiles      = 12
	moreHeapBytes  = 8 << 20
	restFor        = 75 * time.Second
)

func within(u, start testbed.Usage) bool {
	return u.Goroutines <= start.Goroutines*11/10+moreGoroutines && u.Files <= start.Files*11/10+moreFiles &&
		u.HeapBytes <= start.HeapBytes*11/10+moreHeapBytes
}

// atStart is the most that a node of i's kind held at the start: any of the
// voters may lead now, which takes more.
func atStart(held []Held, i int) (most testbed.Usage) {
	for j, h := range held {
		if (i < voters) == (j < voters) {
			most.Goroutines, most.Files = max(most.Goroutines, h.Start.Goroutines), max(most.Files, h.Start.Files)
			most.HeapBytes = max(most.HeapBytes, h.Start.HeapBytes)
		}
	}
	return most
}

// warmFor is longer than an entity stays that nobody asks for.
const warmFor = 11 * time.Second

// usage asks a node.
func (c *cluster) usage(i int) (testbed.Usage, error) {
	c.client.CloseIdleConnections()
	return testbed.ReadUsage(c.http(i))
}

// atRest measures all nodes when they have had a little load, for their pools
// and connections, and have given its entities up.
func (w *workload) atRest(ctx context.Context) {
	w.storm()
	testbed.Pause(ctx, warmFor)
	for i := range nodes {
		u, err := w.c.usage(i)
		w.violate(err)
		w.held = append(w.held, Held{Node: name(i), Start: u})
	}
}

// atEnd is I15: without load, every node comes to hold what it did at the start.
func (w *workload) atEnd(ctx context.Context) {
	for begin := w.now(); ctx.Err() == nil; testbed.Pause(ctx, time.Second) {
		bad := -1
		for i := range w.held {
			u, err := w.c.usage(i)
			if w.held[i].End = u; err != nil || !within(u, atStart(w.held, i)) {
				bad = i
			}
		}
		if bad < 0 {
			w.rested = w.now() - begin
			return
		}
		if w.now()-begin > restFor {
			w.violate(errorf("I15: %v after the load, %s holds %+v, at the start %+v", restFor, name(bad), w.held[bad].End, atStart(w.held, bad)))
			return
		}
	}
}
