// SPDX-License-Identifier: MIT

package gate

import (
	"runtime"
	"slices"
	"sync"
	"time"
)

// A writerPool runs the writers of a gate's connections. A push to a thousand
// sessions wakes only GOMAXPROCS goroutines, whose stacks have already grown.
//
// Links wait in one queue, which normally has up to GOMAXPROCS workers. A write
// can block for Timeouts.Write, so the pool adds a worker whenever the queue
// has not advanced for stuckAfter.
//
// Invariants:
//   - GW1: a link is either in the queue or with one worker, never both
//     (link.writing).
//   - GW2: for each link in the queue, a worker has been woken or the timer is
//     set.
type writerPool struct {
	g *Gate

	mu      sync.Mutex
	wake    sync.Cond
	queue   []*link // queue[next:] are waiting; empty if none are
	next    int
	idle    int // workers that wait and were not woken
	workers int
	taken   time.Time // when a worker last took a link, or was woken or started
	timer   bool      // checkStuck will run
	ended   bool      // idle workers leave
}

// stuckAfter is how long the queue may stand still before another worker comes.
const stuckAfter = 3 * time.Millisecond

func (p *writerPool) init(g *Gate) {
	p.g = g
	p.wake.L = &p.mu
}

// add queues a link whose writing flag the caller has just set.
func (p *writerPool) add(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queue = append(p.queue, l)
	switch {
	case p.idle > 0:
		p.idle-- // now, so that the next add does not count on the same worker
		p.taken = p.g.clock()
		p.wake.Signal()
	case p.workers < runtime.GOMAXPROCS(0):
		p.startLocked()
	case !p.timer:
		p.timer = true
		time.AfterFunc(stuckAfter, p.checkStuck)
	}
}

func (p *writerPool) startLocked() {
	p.workers++
	p.taken = p.g.clock()
	p.g.wg.Go(p.run)
}

// checkStuck adds a worker when all others are blocked.
func (p *writerPool) checkStuck() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer = false
	if len(p.queue) == 0 {
		return
	}
	if p.idle == 0 && time.Since(p.taken) >= stuckAfter {
		p.startLocked()
	}
	p.timer = true
	time.AfterFunc(stuckAfter, p.checkStuck)
}

// run is a worker. It exits when the queue is empty and the pool has ended or
// has too many workers.
func (p *writerPool) run() {
	buf := make([]byte, 0, writeBatchBytes)
	p.mu.Lock()
	defer p.mu.Unlock()
	defer func() { p.workers-- }()
	for {
		for len(p.queue) == 0 {
			if p.ended || p.workers > runtime.GOMAXPROCS(0) {
				return
			}
			p.idle++
			p.wake.Wait()
		}
		l := p.queue[p.next]
		if p.next++; 2*p.next >= len(p.queue) {
			p.queue, p.next = slices.Delete(p.queue, 0, p.next), 0
		}
		p.taken = p.g.clock()
		p.mu.Unlock()
		if buf = l.write(buf[:0]); cap(buf) > 2*writeBatchBytes {
			buf = make([]byte, 0, writeBatchBytes)
		}
		p.mu.Lock()
	}
}

// end lets idle workers go; others follow when the queue is empty.
func (p *writerPool) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended, p.idle = true, 0
	p.wake.Broadcast()
}
