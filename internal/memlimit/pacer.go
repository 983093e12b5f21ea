// SPDX-License-Identifier: MIT

package memlimit

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Work is a class of work that a Pacer delays.
type Work int

// The classes. A later class yields to an earlier one.
const (
	// Load is the load of a document.
	Load Work = iota
	// Call is a call of the library to an active actor, such as the delivery of a durable message. It needs a
	// stack and the buffer of a save while it runs.
	Call
	// Wakeup is such a call that activates the actor.
	Wakeup
	classes
)

var rules = [classes]struct {
	// waitAbove is a percentage of scale.room. Wakeups wait after unloading has begun and before logins are
	// refused.
	waitAbove int64
	// minReserved is the least memory that running work may need. The size of a document is unknown before its load.
	minReserved int64
	// fillTime is the time in which the work would fill the whole room at its minimum rate.
	fillTime time.Duration
	// minRunning is how many may run at once without room.
	minRunning int64
}{
	Load:   {refuseAbove, 4 << 20, time.Minute, 0},
	Call:   {65, 64 << 10, time.Minute, 64},
	Wakeup: {65, 256 << 10, 2 * time.Minute, 0},
}

const (
	// A loaded document is estimated at actorBytes, plus decodedFactor times its stored size: the value, the copy
	// for comparisons, and the buffer of a save.
	actorBytes    = 16 << 10
	decodedFactor = 4
	// runningFactor times that estimate is reserved while work runs, for the buffers of the driver and the decoder.
	runningFactor = 2
	// maxGap is the longest time between two starts in a class while its work waits.
	maxGap = 2 * time.Second
)

// A Pacer delays work while the memory has no room for it. Its Guard measures the memory only
// after a collection, so the Pacer estimates what has been added since. Without room, work still starts at a
// minimum rate, because connected players can keep the memory full.
//
// It is a service of a node whose server has a memory limit. A nil Pacer delays nothing. Any goroutine may call
// its methods.
type Pacer struct {
	queues [classes]queue
	loads  atomic.Int64 // the calls of Loaded

	mu      sync.Mutex
	scale   scale
	needed  int64
	added   int64 // the estimate for the loads that needed does not include
	typical int64 // a decaying maximum of the estimates for recent loads
	delayed bool  // work has found no room since the last call of awaitsCollection
}

// queue has the state of one class.
type queue struct {
	first   chan struct{} // is held by the oldest waiter
	changed chan struct{} // wakes that waiter

	// Pacer.mu guards the following fields.
	running int64
	startAt time.Time // of the next start without room
}

// NewPacer returns a Pacer for a budget in bytes, of which needed are in use.
func NewPacer(budget, needed int64) *Pacer {
	p := &Pacer{scale: scale{budget: budget}, needed: needed, typical: actorBytes}
	for i := range p.queues {
		p.queues[i] = queue{first: make(chan struct{}, 1), changed: make(chan struct{}, 1)}
	}
	return p
}

// Begin waits until work may start, in the order of the calls. The caller must then call End. It fails only
// when ctx ends.
func (p *Pacer) Begin(ctx context.Context, work Work) error {
	if p == nil {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	q := &p.queues[work]
	select {
	case q.first <- struct{}{}:
	case <-ctx.Done():
		return waitError(ctx)
	}
	defer func() { <-q.first }()
	for {
		wait := p.tryBegin(work)
		if wait <= 0 {
			return nil
		}
		select {
		case <-q.changed:
		case <-time.After(wait):
		case <-ctx.Done():
			return waitError(ctx)
		}
	}
}

func waitError(ctx context.Context) error {
	return fmt.Errorf("waiting for memory, which is nearly exhausted: %w", ctx.Err())
}

// tryBegin starts work, or returns the longest time that it has to wait.
func (p *Pacer) tryBegin(work Work) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	q := &p.queues[work]
	if q.running >= rules[work].minRunning && !p.hasRoomLocked(work) {
		p.delayed = true
		if wait := time.Until(q.startAt); wait > 0 {
			return wait
		}
		share := min(float64(p.typical)/float64(max(p.scale.room(), 1)), 1)
		q.startAt = time.Now().Add(min(time.Duration(share*float64(rules[work].fillTime)), maxGap))
	}
	q.running++
	return 0
}

func (p *Pacer) hasRoomLocked(work Work) bool {
	expected := p.needed + p.added + p.typical
	for w := range work + 1 {
		expected += p.queues[w].running * max(runningFactor*p.typical, rules[w].minReserved)
	}
	return expected <= p.scale.at(rules[work].waitAbove)
}

// Loaded records a document that stays in memory, with its stored size in bytes. It precedes End.
func (p *Pacer) Loaded(size int) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	estimate := actorBytes + decodedFactor*int64(size)
	p.loads.Add(1)
	p.added += estimate
	p.typical = max(estimate, p.typical-p.typical/8)
}

// End ends the work of a successful Begin.
func (p *Pacer) End(work Work) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.queues[work].running--
	p.wake()
}

func (p *Pacer) budget() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.scale.budget
}

// measured records a reading of the Guard.
func (p *Pacer) measured(s scale, m reading) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.scale, p.needed = s, m.needed()
	p.added = min(p.added, m.garbage()) // no more than that was allocated since the collection
	p.wake()
}

// awaitsCollection reports whether work was delayed by an estimate that a collection would replace.
func (p *Pacer) awaitsCollection() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	delayed := p.delayed
	p.delayed = false
	return delayed && p.added > p.scale.room()/64
}

func (p *Pacer) wake() {
	for i := range p.queues {
		select {
		case p.queues[i].changed <- struct{}{}:
		default:
		}
	}
}
