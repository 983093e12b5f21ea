// SPDX-License-Identifier: MIT

// The choice of virtual actors to passivate: those that are idle, and those above a kind's bounds.

package troupe

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// lru orders the active virtual actors of a kind by their last use, for IdleAfter, MaxActive and
// MaxActiveBytes.
//
// With IdleAfter alone, the order is approximate: a run only sets a flag, and the sweep moves
// flagged actors to the tail (the CLOCK algorithm). With MaxActive or MaxActiveBytes, each run
// moves its actor to the tail.
//
// An actor that exceeds a bound leaves the list when it is asked to passivate. If it stays in memory,
// it returns to the list only after a use or a backoff. So each request is caused by a message, a timer or
// the end of a backoff, and never by another request.
type lru struct {
	mu      sync.Mutex
	head    *cell // least recently used
	tail    *cell
	count   int // of all actors, in any state but lruOut
	bytes   int64
	leaving struct { // the part of count and bytes in state lruLeaving
		count int
		bytes int64
	}
	cursor *cell // the next cell that idle visits
	armed  bool  // a sweep is scheduled or running

	scanning sync.Mutex // held by idle, before mu
}

// lruState is the place of a cell in its lru.
type lruState uint8

const (
	lruOut     lruState = iota // it has no instance
	lruListed                  // it is in the list
	lruLeaving                 // it was asked to passivate
	lruBusy                    // it has stayed for a timer or other work, until its next use or the end of its backoff
	lruFailed                  // its deactivation has failed; it stays until the end of its backoff
)

// The backoff of an actor that stays in memory doubles from firstStay up to longestStay.
const (
	firstStay   = time.Second
	longestStay = time.Minute
)

// tracked reports whether the kind needs its lru.
func (k *kind) tracked() bool {
	return k.class == classVirtual && (k.idleAfter > 0 || k.bounded())
}

func (k *kind) bounded() bool { return k.maxActive > 0 || k.maxBytes > 0 }

// add appends an activated cell. If the kind then exceeds a bound, add requests the passivation of
// other actors.
func (l *lru) add(c *cell) {
	k, x := c.kind, c.extra()
	size := c.stateBytes(x)
	l.mu.Lock()
	l.moveLocked(c, lruListed)
	x.lastRun = time.Duration(k.node.now())
	l.resizeLocked(x, size)
	leave := l.overLocked(k, c)
	if k.idleAfter > 0 && !l.armed {
		l.armed = true
		l.sweepLater(k)
	}
	l.mu.Unlock()
	evict(leave)
}

// touch notes that the cell ran.
func (l *lru) touch(c *cell, x *cellExt) {
	if !c.kind.bounded() {
		if !x.ran.Load() {
			x.ran.Store(true)
		}
		return
	}
	size := c.stateBytes(x)
	l.mu.Lock()
	switch x.lruState {
	case lruOut:
		l.mu.Unlock()
		return
	case lruFailed:
		x.ran.Store(true) // for retry
	default:
		l.moveLocked(c, lruListed)
	}
	x.lastRun = time.Duration(c.kind.node.now())
	l.resizeLocked(x, size)
	leave := l.overLocked(c.kind, c)
	l.mu.Unlock()
	evict(leave)
}

// touchAfterRun is touch, unless the run only served an Inspector or Housekeep: neither may
// keep an actor in memory.
func (l *lru) touchAfterRun(c *cell, x *cellExt, turns int) {
	x.housekeeping = x.housekeeping && turns == 0
	onlyInspected := x.inspected && x.systemRuns <= 0
	onlyMaintenance := x.housekeeping || onlyInspected
	if turns > 0 || !onlyMaintenance {
		l.touch(c, x)
	}
	if x.wasEvicted {
		l.stay(c, lruBusy)
	}
	x.inspected, x.wasEvicted, x.systemRuns = false, false, 0
}

// evict asks the cells from overLocked to passivate.
func evict(cells []*cell) {
	for _, c := range cells {
		c.pushSystem(func(c *cell) {
			c.markInspected() // this is no use of the actor
			c.extra().wasEvicted = true
			c.requestIdlePassivation()
		})
	}
}

// stay notes that an actor of a bounded kind has not passivated, and asks others instead. The reason is
// lruBusy or lruFailed.
func (l *lru) stay(c *cell, reason lruState) {
	x := c.extra()
	l.mu.Lock()
	wasUsed := reason == lruBusy && x.lruState != lruLeaving
	if x.lruState == lruOut || wasUsed {
		l.mu.Unlock()
		return
	}
	l.moveLocked(c, reason)
	x.ran.Store(false)
	if x.retryArmed {
		x.retryIsEarly = reason == lruFailed
	} else {
		l.retryLaterLocked(c, x)
	}
	leave := l.overLocked(c.kind, c)
	l.mu.Unlock()
	evict(leave)
}

func (l *lru) retryLaterLocked(c *cell, x *cellExt) {
	backoff := firstStay << x.stays
	if backoff < longestStay {
		x.stays++
	}
	x.retryArmed, x.retryIsEarly = true, false
	c.kind.node.afterFunc(min(backoff, longestStay), c.hash(), func() { evict(l.retry(c)) })
}

// retry returns a cell to the list after its backoff. It returns the cells to evict.
func (l *lru) retry(c *cell) []*cell {
	x := c.extra()
	l.mu.Lock()
	defer l.mu.Unlock()
	x.retryArmed = false
	switch {
	case x.lruState != lruBusy && x.lruState != lruFailed:
		return nil
	case x.retryIsEarly:
		l.retryLaterLocked(c, x)
		return nil
	}
	l.moveLocked(c, lruListed)
	if !x.ran.Load() { // it is still among the least recently used
		l.unlinkLocked(c, x)
		l.linkLocked(c, x, nil, l.head)
	}
	return l.overLocked(c.kind, nil)
}

// remove takes out a cell whose instance is gone.
func (l *lru) remove(c *cell) {
	x := c.extra()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.resizeLocked(x, 0)
	l.moveLocked(c, lruOut)
	x.stays = 0
}

// moveLocked changes the state of a cell. With lruListed, the cell becomes the tail.
func (l *lru) moveLocked(c *cell, to lruState) {
	x := c.ext.Load()
	switch x.lruState {
	case lruOut:
		l.count++
	case lruListed:
		l.unlinkLocked(c, x)
	case lruLeaving:
		l.leaving.count--
		l.leaving.bytes -= x.bytesHeld
	}
	x.lruState = to
	switch to {
	case lruOut:
		l.count--
	case lruListed:
		l.linkLocked(c, x, l.tail, nil)
	case lruLeaving:
		l.leaving.count++
		l.leaving.bytes += x.bytesHeld
	}
}

// linkLocked inserts c between two neighbors. A nil neighbor is an end of the list.
func (l *lru) linkLocked(c *cell, x *cellExt, prev, next *cell) {
	x.lruPrev, x.lruNext = prev, next
	if prev != nil {
		prev.ext.Load().lruNext = c
	} else {
		l.head = c
	}
	if next != nil {
		next.ext.Load().lruPrev = c
	} else {
		l.tail = c
	}
}

func (l *lru) unlinkLocked(c *cell, x *cellExt) {
	if l.cursor == c {
		l.cursor = x.lruNext
	}
	if x.lruPrev != nil {
		x.lruPrev.ext.Load().lruNext = x.lruNext
	} else {
		l.head = x.lruNext
	}
	if x.lruNext != nil {
		x.lruNext.ext.Load().lruPrev = x.lruPrev
	} else {
		l.tail = x.lruPrev
	}
	x.lruNext, x.lruPrev = nil, nil
}

func (l *lru) resizeLocked(x *cellExt, size int64) {
	l.bytes += size - x.bytesHeld
	if x.lruState == lruLeaving {
		l.leaving.bytes += size - x.bytesHeld
	}
	x.bytesHeld = size
}

// stateBytes returns the actor's StateBytes, or the previous size if that method panics.
func (c *cell) stateBytes(x *cellExt) (size int64) {
	if !c.kind.measured {
		return 0
	}
	size = x.bytesHeld
	defer func() {
		if v := recover(); v != nil {
			_ = newPanicError(c, "StateBytes", v) // logged, and counted
		}
	}()
	if s, ok := c.actor.(stateSizer); ok {
		size = s.StateBytes()
	}
	return size
}

// overLocked returns the least recently used cells whose passivation brings the kind back within
// its bounds, and moves them to lruLeaving. The caller must evict them. It never returns the running cell.
func (l *lru) overLocked(k *kind, running *cell) []*cell {
	if !k.bounded() {
		return nil
	}
	var leave []*cell
	for c := l.head; c != nil; {
		countFits := k.maxActive <= 0 || l.count-l.leaving.count <= k.maxActive
		bytesFit := k.maxBytes <= 0 || l.bytes-l.leaving.bytes <= k.maxBytes
		if countFits && bytesFit {
			break
		}
		next := c.ext.Load().lruNext
		if c != running {
			leave = append(leave, c)
			l.moveLocked(c, lruLeaving)
		}
		c = next
	}
	return leave
}

// sweepPeriod returns the time between two sweeps for idle actors.
func (k *kind) sweepPeriod() time.Duration {
	return min(max(k.idleAfter/8, k.node.cfg.WheelTick), 10*time.Second)
}

// sweepLater schedules the next sweep. The sweep gets its own goroutine, because it would delay the
// timers of all actors on the timer driver's goroutine.
func (l *lru) sweepLater(k *kind) {
	work := &k.node.offTurn
	k.node.afterFunc(k.sweepPeriod(), 0, func() {
		if work.enter() {
			go work.run(func() { l.sweep(k) })
		}
	})
}

// sweep passivates the actors that have been idle for IdleAfter. It schedules the next sweep only
// while the kind has active actors.
func (l *lru) sweep(k *kind) {
	l.passivateAll(k.node.offTurn.ctx, l.idle(k, k.idleAfter))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.armed = l.count > 0
	if l.armed {
		l.sweepLater(k)
	}
}

// idle returns the actors that have been idle for at least that long. An actor that is running is not idle,
// however long its turn takes.
func (l *lru) idle(k *kind, least time.Duration) (leave []*cell) {
	l.scanning.Lock()
	defer l.scanning.Unlock()
	l.mu.Lock()
	l.cursor = l.head
	unvisited := l.count // cells that move to the tail must not prolong the scan
	l.mu.Unlock()
	found := make([]*cell, 0, min(unvisited, scanSlice)) // so that leave does not grow under the lock
	for ; unvisited > 0; unvisited -= scanSlice {
		leave = append(leave, l.scan(k, least, min(unvisited, scanSlice), found)...)
		runtime.Gosched() // a goroutine that waits for the lock gets it first
	}
	return leave
}

// scanSlice is how many cells idle visits while it holds the lock that each activation needs.
const scanSlice = 512

// scan visits up to most cells from the cursor on, and appends the idle ones to idle.
func (l *lru) scan(k *kind, least time.Duration, most int, idle []*cell) []*cell {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Duration(k.node.now())
	for ; most > 0 && l.cursor != nil; most-- {
		c := l.cursor
		x := c.ext.Load()
		l.cursor = x.lruNext
		switch {
		case x.ran.Swap(false), !c.quiet() && x.inspectors.Load() == 0:
			x.lastRun = now
			l.moveLocked(c, lruListed)
		case now-x.lastRun >= least:
			idle = append(idle, c)
		}
	}
	return idle
}

// Idle actors are passivated in groups, because each one occupies a worker and may have to save.
// The next group starts when half of the previous group is gone, or after leaveTimeout, because
// some actors may stay.
const (
	leaveGroup   = 512
	leaveTimeout = 100 * time.Millisecond
)

func (l *lru) passivateAll(ctx context.Context, leave []*cell) {
	for group := range slices.Chunk(leave, leaveGroup) {
		for _, c := range group {
			c.passivateIdle()
		}
		for waited := time.Duration(0); waited < leaveTimeout && l.countIn(group) > len(group)/2; waited += time.Millisecond {
			time.Sleep(time.Millisecond)
		}
		if ctx.Err() != nil {
			return // the node stops
		}
	}
}

// quiet reports whether the cell has neither messages nor a consumer. Any goroutine may call it.
func (c *cell) quiet() bool {
	if c.kind.overflow == DropOldest { // testing c.ext would cost a cache miss per cell in a Lookout's scan
		return asRing(c.ext.Load().ring).Idle()
	}
	return asQueue(&c.queue).Idle()
}

// countIn returns how many cells of group are in the lru.
func (l *lru) countIn(group []*cell) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range group {
		if c.ext.Load().lruState != lruOut {
			n++
		}
	}
	return n
}

// useExt holds a cell's entry in the kind's lru. The lru's lock guards the fields before ran.
type useExt struct {
	lruNext, lruPrev *cell
	bytesHeld        int64
	lastRun          time.Duration
	lruState         lruState
	stays            uint8 // how often the instance has stayed; sets its backoff
	retryArmed       bool  // the timer of retryLater is armed
	retryIsEarly     bool  // that timer was armed before the last failure
	ran              atomic.Bool
	inspectors       atomic.Int32 // inspections and taps in progress
	systemRuns       int32        // turn; system entries other than inspections since the last touchAfterRun
	inspected        bool         // turn; an inspection has run since then
	wasEvicted       bool         // turn; the request of evict has run since then
}
