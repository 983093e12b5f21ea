// SPDX-License-Identifier: MIT

package memlimit

import (
	"context"
	"io/fs"
	"math"
	"sync/atomic"
	"time"
)

// The thresholds are percentages of scale.room. The rest is left for garbage, so that the collector
// does not run continuously, and for an outage of the database, in which each player can add a stack and an encoded document.
const (
	unloadAbove = 60
	unloadTo    = 50
	refuseAbove = 75
	admitBelow  = 70
)

const (
	// maxGrowth is the growth in bytes per second that a Guard expects at most. It determines the
	// pause between two checks.
	maxGrowth = 512 << 20
	maxPause  = 5 * time.Second
	// minPause applies while the collector knows the limit, and minPacingPause otherwise.
	minPause       = 100 * time.Millisecond
	minPacingPause = 20 * time.Millisecond
	// sourcesEvery is how often the limits and their usage are read.
	sourcesEvery = 5 * time.Second
	// maxCollectPause is the longest pause between collections while logins are refused.
	maxCollectPause = 5 * time.Second
	// minSearchPause follows a search that has found no actor to unload.
	minSearchPause = 500 * time.Millisecond
	// restFactor times the duration of a collection or of an unsuccessful search passes before the next.
	restFactor = 10
)

// A Guard keeps a process within its memory limits.
//
// Its budget is the memory that the Go runtime may use: the limit, without a reserve and without the
// memory of other processes, of C code and of tmpfs files. The Guard compares the budget with the live
// heap, which only a collection measures, and never with the usage, which includes garbage.
type Guard struct {
	root     fs.FS
	sources  []source
	runtime  goRuntime
	unloader Unloader
	pacer    *Pacer

	limit, budget, reserve int64
	sourcesAt              time.Time
	// followsEnvironment makes GOMEMLIMIT a limit. It is false if the operator has stated another one.
	followsEnvironment bool
	// ownLimit is the limit of the runtime while the Guard may change it, and otherwise 0.
	ownLimit int64
	// unloadedIn is the number of collections after the last unloading, which the live heap does not show
	// before a further collection.
	unloadedIn          uint64
	unloaded            bool
	unloadAt, collectAt time.Time // the earliest times
	fullSince           time.Time
	recheckAt           time.Time // of the next collection while logins are refused

	fixed fixedEstimate
	// started passes the reading of Started to the next check.
	started chan reading

	full atomic.Bool
}

// Status is the result of a check.
type Status struct {
	// Limit is the one that leaves the least memory. Used is the part that is not available for more actors.
	Limit, Used int64
	// Low reports that idle actors are being unloaded, and Full that logins are refused.
	Low, Full bool
}

// NewGuard returns a Guard for the limits in root, which is the file system's root. stated is the operator's limit
// in bytes, or 0. NewGuard returns nil if no limit is known.
//
// With ownsProcess, the Guard sets the memory limit of the runtime, unless the user sets that before or later.
func NewGuard(root fs.FS, stated int64, unloader Unloader, ownsProcess bool) *Guard {
	return newGuard(root, stated, unloader, ownsProcess, thisRuntime{})
}

func newGuard(root fs.FS, stated int64, unloader Unloader, ownsProcess bool, runtime goRuntime) *Guard {
	limits := sources(root, stated)
	if len(limits) == 0 {
		return nil
	}
	g := &Guard{root: root, sources: limits, runtime: runtime, unloader: unloader, started: make(chan reading, 1)}
	g.followsEnvironment = stated == 0 && runtime.limitInEnvironment()
	if ownsProcess && !runtime.limitInEnvironment() {
		g.ownLimit = math.MaxInt64
	}
	m := runtime.read()
	g.readSources(m) // documents may be loaded before the first check
	g.pacer = NewPacer(g.budget, m.needed())
	g.fixed.reset(m)
	g.measure(m)
	return g
}

// Started counts the live memory as fixed. Any goroutine may call it, but only once: after the game has loaded its
// data, and before players arrive. It may wait for a garbage collection.
func (g *Guard) Started() {
	if g.runtime.read().objects > g.pacer.budget()/stepDivisor {
		g.runtime.collect()
	}
	g.started <- g.runtime.read()
}

// Pacer returns the Pacer that follows the Guard's measurements.
func (g *Guard) Pacer() *Pacer { return g.pacer }

// Full implements Admission. Any goroutine may call it.
func (g *Guard) Full() bool { return g.full.Load() }

// Check measures the memory, and frees some if necessary. The caller repeats it after the pause.
func (g *Guard) Check(ctx context.Context) (status Status, pause time.Duration) {
	select {
	case m := <-g.started:
		g.fixed.reset(m)
		g.sourcesAt = time.Time{}
	default:
	}
	m := g.runtime.read()
	if time.Since(g.sourcesAt) >= sourcesEvery {
		g.readSources(m)
	}
	g.measure(m)
	g.limitGarbage(m)
	target := g.scale()
	if g.ownLimit == 0 {
		target.budget = min(target.budget, m.limit) // the collector would run continuously at the user's limit
	}
	low := m.needed() > target.at(unloadAbove)
	if low {
		g.unload(ctx, m, target.at(unloadTo))
	}
	if g.mustCollect(m) {
		g.collect()
		m = g.runtime.read()
		g.measure(m)
	}
	status = Status{Limit: g.limit, Used: g.limit - g.budget + m.needed(), Low: low, Full: g.Full()}
	return status, g.pause(m)
}

func (g *Guard) scale() scale { return scale{budget: g.budget, fixed: g.fixed.bytes} }

// measure applies a reading to the estimate of the fixed memory, to logins and to the Pacer.
func (g *Guard) measure(m reading) {
	g.fixed.update(g.budget, m, census{holders: int64(g.unloader.Holders()), loads: g.pacer.loads.Load()})
	g.noteFull(m)
	g.pacer.measured(g.scale(), m)
}

// readSources sets the budget from the source that leaves the least memory.
func (g *Guard) readSources(m reading) {
	g.sourcesAt, g.budget = time.Now(), math.MaxInt64
	for _, s := range g.sources {
		limit := s.limit(g.root)
		available := max(limit-max(s.usage(g.root)-m.resident, 0), 0)
		// The reserve is for the program's code, for files, and for growth during a collection.
		reserve := min(available/10+16<<20, available/4)
		if budget := available - reserve; budget < g.budget {
			g.limit, g.budget, g.reserve = limit, budget, reserve
		}
	}
	// Fixed data that fills GOMEMLIMIT shows that the process can use more. Players must not be locked out then.
	holdsFixedData := g.fixed.bytes <= m.limit-m.limit/10
	if g.followsEnvironment && holdsFixedData && m.limit < g.budget {
		g.limit, g.budget, g.reserve = m.limit, m.limit, 0
	}
}

func (g *Guard) noteFull(m reading) {
	switch {
	case !g.Full() && m.needed() > g.scale().at(refuseAbove):
		g.fullSince, g.recheckAt = time.Now(), time.Now()
		g.full.Store(true)
	case m.needed() < g.scale().at(admitBelow):
		g.full.Store(false)
	}
}

// limitGarbage keeps the heap with its garbage within the budget. If the live heap alone is too large
// for that, it allows a tenth more: a process that only collects could not even save its actors.
func (g *Guard) limitGarbage(m reading) {
	ceiling := max(g.budget, m.needed()+m.needed()/10)
	if m.limit != g.ownLimit {
		g.ownLimit = 0
	}
	switch {
	case g.ownLimit == ceiling:
	case g.ownLimit != 0:
		g.ownLimit = ceiling
		g.runtime.setLimit(ceiling)
	case !g.mustPace(m):
	case m.resident > ceiling && m.free+m.garbage() > ceiling/16:
		g.runtime.release()
	case m.overhead+m.objects > ceiling-ceiling/8 && m.garbage() > ceiling/16: // the heap grows during the collection
		g.runtime.collect()
	}
}

// mustPace reports whether the Guard has to start collections, because the runtime has no limit that
// protects the process.
func (g *Guard) mustPace(m reading) bool { return g.ownLimit == 0 && m.limit > g.budget+g.reserve/2 }

// unload passivates the share of the actors that should reduce the memory to target.
func (g *Guard) unload(ctx context.Context, m reading, target int64) {
	if g.awaitsCollection(m) || time.Now().Before(g.unloadAt) {
		return
	}
	began := time.Now()
	share := float64(m.needed()-target) / float64(max(m.needed()-g.fixed.bytes, 1))
	if g.unloader.Unload(ctx, min(share, 1)) == 0 {
		g.unloadAt = time.Now().Add(min(max(restFactor*time.Since(began), minSearchPause), maxPause))
		return
	}
	g.unloaded, g.unloadedIn = true, g.runtime.read().collections
}

func (g *Guard) awaitsCollection(m reading) bool { return g.unloaded && m.collections == g.unloadedIn }

// mustCollect reports whether a decision waits for a collection. A server that refuses logins allocates
// little, so the runtime may not start one for two minutes.
func (g *Guard) mustCollect(m reading) bool {
	now := time.Now()
	if now.Before(g.collectAt) {
		return false
	}
	recheckIsDue := g.Full() && !now.Before(g.recheckAt)
	return recheckIsDue || g.awaitsCollection(m) || g.pacer.awaitsCollection()
}

func (g *Guard) collect() {
	began := time.Now()
	g.runtime.collect()
	now := time.Now()
	g.collectAt = now.Add(restFactor * now.Sub(began))
	g.recheckAt = now.Add(min(now.Sub(g.fullSince), maxCollectPause))
}

// pause returns the time in which the heap can come close to the budget.
func (g *Guard) pause(m reading) time.Duration {
	least := minPause
	if g.mustPace(m) {
		least = minPacingPause
	}
	room := g.budget - g.budget/8 - m.overhead - m.objects
	seconds := min(float64(room)/maxGrowth, maxPause.Seconds())
	return max(time.Duration(seconds*float64(time.Second)), least)
}
