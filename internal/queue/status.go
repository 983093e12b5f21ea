// SPDX-License-Identifier: MIT

// The state of the queue, for its page, its metrics and its problems.

package queue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Status describes one or more partitions.
type Status struct {
	// Nodes has the nodes on which they run, in order.
	Nodes []string `troupe:"1"`
	// Waiting counts the messages that are not done, and Parked those among them that have left the journal.
	// Oldest is Message.Stored of the first one, or 0.
	Waiting int   `troupe:"2"`
	Parked  int   `troupe:"3"`
	Oldest  int64 `troupe:"4"`
	// Delayed counts the delayed receivers, and Troubles has those that have been delayed longest.
	Delayed  int       `troupe:"5"`
	Troubles []Trouble `troupe:"6"`
	Dead     int       `troupe:"7"`
	// Partitions is the greatest head.Partitions.
	Partitions int `troupe:"8"`
}

// Trouble is a receiver whose messages are delayed because it is slow, fails or cannot be activated.
type Trouble struct {
	To troupe.Ref `troupe:"1"`
	// Since is in microseconds since 1970.
	Since int64 `troupe:"2"`
	// Reason is the last error. It is empty if the receiver is only slow.
	Reason string `troupe:"3"`
	Tries  int    `troupe:"4"`
}

// The limits of Status.Troubles.
const maxTroubles, maxTroubleReason = 100, 200

func (s *Status) add(o *Status) {
	s.Nodes = slices.Compact(slices.Sorted(slices.Values(append(s.Nodes, o.Nodes...))))
	s.Waiting, s.Parked, s.Oldest = s.Waiting+o.Waiting, s.Parked+o.Parked, earlier(s.Oldest, o.Oldest)
	s.Delayed, s.Dead, s.Partitions = s.Delayed+o.Delayed, s.Dead+o.Dead, max(s.Partitions, o.Partitions)
	s.Troubles = longestDelayed(append(s.Troubles, o.Troubles...))
}

func longestDelayed(list []Trouble) []Trouble {
	slices.SortFunc(list, func(a, b Trouble) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), strings.Compare(a.To.Kind, b.To.Kind), cmp.Compare(a.To.ID, b.To.ID), strings.Compare(a.To.Name, b.To.Name))
	})
	return list[:min(len(list), maxTroubles)]
}

func (p *partition) status() Status {
	status := Status{Nodes: []string{p.q.node.Name()}, Partitions: int(p.partitions.Load())}
	p.inspect(func(s *state) {
		status.Waiting, status.Oldest = s.journal.pending()
		status.Parked, status.Dead = sum(s.head.Parked), sum(s.head.Dead)
	})
	status.Waiting += status.Parked

	d := p.delivery
	d.mu.Lock()
	for _, l := range d.lines {
		status.Oldest = earlier(status.Oldest, l.oldest)
		if !l.since.IsZero() {
			status.Troubles = append(status.Troubles, Trouble{l.to, l.since.UnixMicro(), l.reason, l.tries + l.away})
		}
	}
	status.Delayed = len(status.Troubles) + max(d.backlog.now.count, d.backlog.before.count)
	status.Oldest = earlier(status.Oldest, earlier(d.backlog.now.oldest, d.backlog.before.oldest))
	d.mu.Unlock()

	status.Troubles = longestDelayed(status.Troubles)
	for i := range status.Troubles {
		t := &status.Troubles[i]
		t.To, t.Reason = p.q.currentName(t.To), shorten(t.Reason, maxTroubleReason)
	}
	return status
}

// running returns the open partitions of this node, in order.
func (q *Queue) running() (list []*partition) {
	for i := range q.local {
		p := q.local[i].Load()
		if p == nil || p.ctx.Err() != nil {
			continue
		}
		select {
		case <-p.opened:
			list = append(list, p)
		default:
		}
	}
	return list
}

// Status describes the partitions that run on this node. It does not block.
func (q *Queue) Status() (sum Status) {
	for _, p := range q.running() {
		sum.add(new(p.status()))
	}
	return sum
}

var statusOp = newOperation("Status", 15, func(p *partition, _ context.Context, _ *none) (Status, error) {
	return p.status(), nil
})

// Overview describes all partitions that have responded.
type Overview struct {
	Status
	// Err is why a partition is missing, or nil.
	Err error
	// running counts the partitions that have responded.
	running int
}

// statusTimeout bounds the wait for one partition.
const statusTimeout = 2 * time.Second

// Overview asks all partitions. It blocks.
func (q *Queue) Overview(ctx context.Context) (o Overview) {
	var mu sync.Mutex
	var calls sync.WaitGroup
	var ask func(partition int)
	ask = func(partition int) {
		call, cancel := context.WithTimeout(ctx, statusTimeout)
		defer cancel()
		status, err := statusOp.call(call, q, partition, none{})
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			o.Err = cmp.Or(o.Err, fmt.Errorf("%w: partition %d does not respond: %w", ErrNotReady, partition+1, err))
			return
		}
		o.add(&status)
		o.running++
		for _, child := range childrenOf(partition, status.Partitions) {
			calls.Go(func() { ask(child) })
		}
	}
	ask(0)
	calls.Wait()
	return o
}

// report updates the metrics and the problems until the partition has ended.
func (p *partition) report() {
	q := p.q
	for sleep.For(p.ctx, reportEvery) {
		q.problems.set(faultReceivers.in(p.number), p.delivery.failing())
		if all := q.running(); len(all) > 0 && all[0] == p { // the first one reports for the node
			q.reportState()
		}
	}
	q.problems.set(faultReceivers.in(p.number), nil)
	q.reportState()
}

func (q *Queue) reportState() {
	if q.cfg.Metrics == (noMetrics{}) {
		return
	}
	status, age := q.Status(), time.Duration(0)
	if status.Oldest != 0 {
		age = time.Since(time.UnixMicro(status.Oldest))
	}
	q.cfg.Metrics.State(status.Waiting, age, status.Delayed, uint64(max(status.Dead, 0)))
}

// failing returns an error that describes the receivers whose last attempt has failed, or nil.
func (d *delivery) failing() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	var first *line
	count := 0
	for _, l := range d.lines {
		if l.reason == "" {
			continue
		}
		if count++; first == nil || l.since.Before(first.since) {
			first = l
		}
	}
	if first == nil {
		return nil
	}
	return fmt.Errorf("failing receivers: %d; the first is %v: %s", count, d.p.q.currentName(first.to), first.reason)
}
