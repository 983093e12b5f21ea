// SPDX-License-Identifier: MIT

package metastore

import (
	"sync"
	"time"
)

// writePace measures the latency of Raft's disk writes, for Status.DiskWrite. It includes a write
// that is still in progress.
type writePace struct {
	clock func() int64 // as Config.Clock

	mu     sync.Mutex
	begun  int64 // start of the oldest write in progress, or 0
	ends   int64 // end of the current period
	now    time.Duration
	before time.Duration // the maximum latency of the previous period; now is that of the current one
}

// pacePeriod is the minimum time for which a slow write is remembered.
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

// worst returns the maximum latency in the current and the previous period.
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
