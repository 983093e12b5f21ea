// SPDX-License-Identifier: MIT

// The counters of a kind. They are striped, because all players are one kind.

package troupe

import (
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/core/stripe"
)

// countStripe holds a part of each counter of a kind, in whole cache lines.
type countStripe [numCounters]atomic.Int64

// reportStripe records what Config.Metrics has received of a countStripe. Metrics usually has one counter for all
// goroutines. So after directReports reports, a stripe adds up its counts for reportPause.
type reportStripe struct {
	reported countStripe
	reports  atomic.Int64 // since the last pause
	_        [56]byte
}

const (
	directReports = 256
	reportPause   = 100 * time.Millisecond
)

func (k *kind) initCounts() {
	k.counts = make([]countStripe, stripe.Count())
	if k.node.sampler.on {
		k.reports = make([]reportStripe, len(k.counts))
	}
}

// count adds to a counter of the kind.
func (k *kind) count(c Counter, n int64) {
	if n == 0 {
		return
	}
	i := int(stripe.OfGoroutine()) & (len(k.counts) - 1)
	k.counts[i][c].Add(n)
	if k.reports != nil {
		k.reportUnlessPaused(i, c)
	}
}

// total returns a counter of the kind.
func (k *kind) total(c Counter) (sum int64) {
	for i := range k.counts {
		sum += k.counts[i][c].Load()
	}
	return sum
}

// instances returns the number of activations that have not ended.
func (k *kind) instances() int64 {
	ended := k.total(CountDeactivations) // first, so that the result is never negative
	return k.total(CountActivations) - ended
}

func (k *kind) reportUnlessPaused(i int, c Counter) {
	r := &k.reports[i]
	if r.reports.Load() >= directReports && !k.node.timers.stopped.Load() {
		return
	}
	if r.reports.Add(1) == directReports {
		k.node.afterFunc(reportPause, uint64(i), func() { k.endReportPause(i) })
	}
	k.report(i, c)
}

func (k *kind) endReportPause(i int) {
	k.reports[i].reports.Store(0) // first, so that each count is reported by its own goroutine or by this one
	for c := range numCounters {
		k.report(i, c)
	}
}

// report passes the unreported part of one stripe's counter to Config.Metrics.
func (k *kind) report(i int, c Counter) {
	reported := &k.reports[i].reported[c]
	for {
		before, now := reported.Load(), k.counts[i][c].Load()
		if now == before {
			return
		}
		if reported.CompareAndSwap(before, now) {
			k.node.metrics.Add(c, k.name, now-before)
			return
		}
	}
}

// endReportPauses is called after the node's timers have stopped.
func (n *Node) endReportPauses() {
	for _, k := range n.kinds {
		for i := range k.reports {
			k.endReportPause(i)
		}
	}
}
