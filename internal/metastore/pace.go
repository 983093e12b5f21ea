// SPDX-License-Identifier: MIT

package metastore

import (
	"sync"
	"time"
)

// writePace is how long the disk takes for the writes that raft waits for. A write that
// hangs counts from its begin.
type writePace struct {
	clock func() int64 // as Config.Clock

	mu     sync.Mutex
	begun  int64 // of the oldest write under way; 0: none
	ends   int64 // of the present period
	now    time.Duration
	before time.Duration // the worst of the period before
}

// pacePeriod is for how long a slow write is remembered, at least.
const pacePeriod = 5 * time.Second

func (p *writePace) begin() (at int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	at = p.clock()
	if p.begun == 0 {
		p.begun = at
	}
	return at
}

func (p *writePace) end(at int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.begun == at {
		p.begun = 0
	}
	now := p.clock()
	p.turnLocked(now)
	p.now = max(p.now, time.Duration(now-at))
}

// turnLocked begins a new period if the present one is over.
func (p *writePace) turnLocked(now int64) {
	switch over := now - p.ends; {
	case over < 0:
		return
	case over < int64(pacePeriod):
		p.before = p.now
	default:
		p.before = 0
	}
	p.now, p.ends = 0, now+int64(pacePeriod)
}

// worst is the longest of the last seconds.
func (p *writePace) worst() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.clock()
	p.turnLocked(now)
	worst := max(p.now, p.before)
	if p.begun != 0 {
		worst = max(worst, time.Duration(now-p.begun))
	}
	return worst
}
