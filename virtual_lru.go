// SPDX-License-Identifier: MIT

// The choice of virtual actors to passivate: those that are idle, and those above a kind's bounds. See
// internal/core/lru.

package troupe

import (
	"context"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/core/lru"
)

// useExt holds what decides whether a run was a use of the actor.
type useExt struct {
	bound      *lru.Entry   // nil unless the kind has MaxActive or MaxActiveBytes; constant
	inspectors atomic.Int32 // inspections and taps in progress
	systemRuns int32        // turn; system entries other than inspections since the last touchAfterRun
	inspected  bool         // turn; an inspection has run since then
	wasEvicted bool         // turn; the request of Evict has run since then
	hadMessage bool         // turn; redeliver has handled a message since then
}

// track begins to watch the use of an activated virtual actor. If the kind then exceeds a bound, other actors are
// asked to passivate.
func (c *cell) track() {
	k := c.kind
	if k.class != classVirtual {
		return
	}
	if k.idleAfter > 0 {
		c.use.Begin()
		k.sweepLater()
	}
	if k.bounds != nil {
		x := c.extra()
		k.bounds.Add(x.bound, (*boundedCell)(c), time.Duration(k.node.now()), c.stateBytes(x))
		if k.bounds.Leaving() > mostLeaving {
			runtime.Gosched() // callers and their actors wake each other, which keeps the evicted actors from a CPU
		}
	}
}

// mostLeaving is the number of unfinished evictions above which an activation yields.
const mostLeaving = 32

// untrack is called when the instance is gone, except for a restart.
func (c *cell) untrack() {
	if c.use.IsTracked() {
		c.use.End()
	}
	if bounds := c.kind.bounds; bounds != nil {
		bounds.Remove(c.extra().bound)
	}
}

// touch notes a use of an active actor.
func (c *cell) touch() {
	c.use.Mark()
	if c.kind.bounds != nil {
		c.touchBounded()
	}
}

func (c *cell) touchBounded() {
	x := c.extra()
	c.kind.bounds.Touch(x.bound, time.Duration(c.kind.node.now()), c.stateBytes(x))
}

// touchAfterRun is touch, unless the run only served an Inspector or Housekeep: neither may
// keep an actor in memory.
func (c *cell) touchAfterRun(turns int) {
	x := c.ext.Load()
	if x == nil {
		c.use.Mark()
		return
	}
	hadMessage := turns > 0 || x.hadMessage
	x.housekeeping = x.housekeeping && !hadMessage
	onlyInspected := x.inspected && x.systemRuns <= 0
	onlyMaintenance := x.housekeeping || onlyInspected
	if hadMessage || !onlyMaintenance {
		c.touch()
	}
	if x.wasEvicted {
		c.kind.bounds.Stay(x.bound, false)
	}
	x.inspected, x.wasEvicted, x.hadMessage, x.systemRuns = false, false, false, 0
}

// stateBytes returns the actor's StateBytes, or the previous size if that method panics.
func (c *cell) stateBytes(x *cellExt) (size int64) {
	if !c.kind.measured {
		return 0
	}
	size = x.bound.Size()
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

// boundedCell implements lru.Owner.
type boundedCell cell

func (b *boundedCell) Evict() {
	b.pushSystem(func(c *cell) {
		c.markInspected() // this is no use of the actor
		c.extra().wasEvicted = true
		c.requestIdlePassivation()
	})
}

func (b *boundedCell) RetryAfter(d time.Duration) {
	b.kind.node.afterFunc(d, (*cell)(b).hash(), func() { b.kind.bounds.Retry(b.extra().bound) })
}

// sweepLater schedules a sweep for idle actors, unless one is scheduled or running. The sweep gets its own
// goroutine, because it would delay the timers of all actors on the timer driver's goroutine.
func (k *kind) sweepLater() {
	if k.sweeping.Load() || !k.sweeping.CompareAndSwap(false, true) {
		return
	}
	work := &k.node.offTurn
	period := min(max(k.idleAfter/8, k.node.cfg.WheelTick), 10*time.Second)
	k.node.afterFunc(period, 0, func() {
		if work.enter() {
			go work.run(k.sweep)
		}
	})
}

// sweep passivates the actors that have been idle for IdleAfter. It schedules the next sweep only
// while the kind has cells.
func (k *kind) sweep() {
	passivateAll(k.node.offTurn.ctx, k.idleCells(k.idleAfter))
	k.sweeping.Store(false)
	if k.registry.Len() > 0 {
		k.sweepLater()
	}
}

// scanSlice is how many cells idleCells visits before it lets other goroutines run.
const scanSlice = 4096

// idleCells returns the actors that have been idle for at least that long. It takes no lock. An actor that is
// running is not idle, however long its turn takes.
func (k *kind) idleCells(least time.Duration) (idle []*cell) {
	now, unit := time.Duration(k.node.now()), lru.Unit(k.idleAfter)
	visited := 0
	k.registry.each(func(c *cell) {
		if c.use.Idle(now, unit, c.isInUse()) >= least {
			idle = append(idle, c)
		}
		visited++
		if visited%scanSlice == 0 {
			runtime.Gosched()
			now = time.Duration(k.node.now())
		}
	})
	return idle
}

// idleTime returns how long a cell has been idle at least.
func (c *cell) idleTime() time.Duration {
	return c.use.Idle(time.Duration(c.kind.node.now()), lru.Unit(c.kind.idleAfter), false)
}

// isInUse reports whether the cell has messages or a consumer, and is not being inspected.
func (c *cell) isInUse() bool {
	if c.quiet() {
		return false
	}
	x := c.ext.Load()
	return x == nil || x.inspectors.Load() == 0
}

// quiet reports whether the cell has neither messages nor a consumer. Any goroutine may call it.
func (c *cell) quiet() bool {
	if c.kind.overflow == DropOldest { // testing c.ext would cost a cache miss per cell in a Lookout's scan
		return asRing(c.ext.Load().ring).Idle()
	}
	return asQueue(&c.queue).Idle()
}

// Idle actors are passivated in groups, because each one occupies a worker and may have to save.
// The next group starts when half of the previous group has left or refused, or after leaveTimeout.
const (
	leaveGroup   = 512
	leaveTimeout = 100 * time.Millisecond
)

func passivateAll(ctx context.Context, leave []*cell) {
	for group := range slices.Chunk(leave, leaveGroup) {
		for _, c := range group {
			c.pushSystem((*cell).passivateIfIdle)
		}
		for waited := time.Duration(0); waited < leaveTimeout && countUnanswered(group) > len(group)/2; waited += time.Millisecond {
			time.Sleep(time.Millisecond)
		}
		if ctx.Err() != nil {
			return // the node stops
		}
	}
}

// countUnanswered counts the cells that have neither left nor run. A refusal is a use.
func countUnanswered(cells []*cell) (n int) {
	for _, c := range cells {
		if c.use.IsUnused() {
			n++
		}
	}
	return n
}
