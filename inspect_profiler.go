// SPDX-License-Identifier: MIT

// The actor profiler: samples which actors use the most time, and reports the deepest
// mailboxes and the stack of a running actor.

package troupe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Lookout is a sampling actor profiler: it finds the actors of a node that use the most time.
// It scans all mailboxes at random moments, so it finds an actor running in proportion to that
// actor's running time. It also notes the next actor that runs after each scan, which finds those
// with many short turns. Actors that it has found are then measured for as long as sampling
// continues. It detects slow, busy and blocked actors alike, and costs nothing while it is not
// sampling. It is not safe for concurrent use.
//
// Used by the console and other operations tools; game logic does not need it.
type Lookout struct {
	node     *Node
	profiled []profiled
	kinds    []kindCells
	next     time.Duration // node time at which kinds is rebuilt next
	found    Running
	jitter   *rand.Rand // varies the pauses, so that scans do not run in step with a game's ticks

	looked time.Duration // total sampling time
	until  time.Duration // the node time up to which looked is counted
}

// kindCells is a recent list of a kind's cells. Scanning the list is three times as fast as
// building it.
type kindCells struct {
	kind  string
	cells []*cell
}

// Running counts the actors of each kind that a Lookout found running, summed over all scans.
// The count divided by the number of scans is the mean number of running actors. That mean
// divided by the messages per second is the mean time per message.
//
// Used by the console and other operations tools; game logic does not need it.
type Running struct {
	Walks int64
	Kinds map[string]int64
}

// profiled is a Lookout's record of one actor. Its times advance only during Look.
type profiled struct {
	cell  *cell
	since time.Duration // the value of Lookout.looked at which the measurement starts
	ran   time.Duration // running time, without what watch has counted since from
	watch *stopwatch
	from  int64 // the reading of watch at the last update
	// unmeasured: the current turn began before watch was installed. Until it ends, the scans
	// estimate its time.
	unmeasured bool
	busy       time.Duration // node time since which every scan has found it running; 0 if the last one did not

	// turns is the number of messages that the actor has handled in the time counted.
	turns, turnsFrom int64 // turnsFrom is the count of watch at the last update
	counted          time.Duration
}

// rate returns the messages per second. It is too low at first, so that a single message counts little.
func (m *profiled) rate() float64 {
	return float64(m.turns) / max(m.counted, 5*lookoutPause).Seconds()
}

const (
	lookoutKeeps  = 100                   // the number of actors that are measured
	lookoutByRate = 20                    // of them, those that are kept for their messages per second
	lookoutPause  = 40 * time.Millisecond // mean time between scans
	lookoutShare  = 500                   // scans take at most 1/500 of the time
	lookoutBefore = 5 * time.Second       // a newly found actor counts as idle for this long before
	lookoutForget = 30 * time.Second      // the window after which older samples count half
	listLeast     = time.Second           // minimum time between two rebuilds of the lists
	// pauseMost limits both pauses. They are multiples of a measured time, which includes preemption,
	// and an old list misses new actors and keeps ended ones in memory.
	pauseMost = 20 * time.Second
)

// Lookout returns a new actor profiler without samples.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Lookout() *Lookout {
	// The clock is the seed, so that a test in virtual time gets the same scan times in every run.
	jitter := rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0))
	return &Lookout{node: i.node, found: Running{Kinds: make(map[string]int64)}, jitter: jitter}
}

// Running returns the totals of all scans so far.
//
// Used by the console and other operations tools; game logic does not need it.
func (l *Lookout) Running() Running { return Running{l.found.Walks, maps.Clone(l.found.Kinds)} }

// Busy is an actor that the profiler found running.
//
// Used by the console and other operations tools; game logic does not need it.
type Busy struct {
	Ref Ref `json:"ref"`
	// Share is the fraction of the time in which the actor was running, from 0 to 1.
	Share float64 `json:"share"`
	// Rate is the messages per second that the actor has handled since the profiler found it.
	Rate float64 `json:"rate"`
	// For is how long the actor has been running in every sample. It is large for an actor with
	// long turns, with a mailbox that is never empty, or with a blocked handler.
	For    time.Duration `json:"for"` // in nanoseconds
	Queued int           `json:"queued"`
}

// Look samples on the caller's goroutine for d, or until ctx ends. It uses less than 1% of a
// CPU core. After 5 s, the shares are accurate to a few percentage points. They are estimates: an
// actor counts as idle until a scan finds it running, which in rare cases takes seconds.
//
// Used by the console and other operations tools; game logic does not need it.
func (l *Lookout) Look(ctx context.Context, d time.Duration) {
	pause := time.NewTimer(time.Hour) // must not fire before the first Reset
	defer pause.Stop()
	l.until = l.now()
	l.watch(l.profiled)
	l.node.sampler.addLookers(1)
	defer func() {
		l.node.sampler.addLookers(-1)
		l.count()
		l.unwatch(l.profiled)
	}()
	every := lookoutPause
	for end := l.until + d; l.until < end; {
		pause.Reset(every/2 + time.Duration(l.jitter.Int64N(int64(every))))
		select {
		case <-ctx.Done():
			return
		case <-pause.C:
		}
		if begun := l.now(); begun >= l.next {
			l.gather()
			l.next = begun + min(max(listLeast, 8*lookoutShare*(l.now()-begun)), pauseMost)
		}
		before := l.until
		l.count()
		l.walk(l.until - before)
		every = min(max(lookoutPause, lookoutShare*(l.now()-l.until)), pauseMost)
	}
}

func (l *Lookout) now() time.Duration { return time.Duration(l.node.now()) }

// gather lists all actors.
func (l *Lookout) gather() {
	kinds := l.node.sortedKinds()
	l.kinds = slices.Grow(l.kinds, len(kinds))[:len(kinds)]
	for i, k := range kinds {
		all := l.kinds[i].cells
		clear(all)
		all = all[:0]
		k.registry.each(func(c *cell) { all = append(all, c) })
		l.kinds[i] = kindCells{k.name, all}
	}
}

// count adds the time since its previous call to the measurements.
func (l *Lookout) count() {
	now := l.now()
	passed := now - l.until
	l.until, l.looked = now, l.looked+passed
	l.profiled = slices.DeleteFunc(l.profiled, func(m profiled) bool {
		gone := m.cell.sys.Load() == &laneClosed
		if gone {
			l.unwatch([]profiled{m})
		}
		return gone
	})
	for i := range l.profiled {
		m := &l.profiled[i]
		shown := m.watch.read(int64(now))
		running := isRunning(m.cell)
		m.unmeasured = m.unmeasured && running && shown == m.from
		if m.unmeasured {
			m.ran += passed
		}
		m.ran, m.from = m.ran+time.Duration(shown-m.from), shown
		if !running {
			m.busy = 0
		} else if m.busy == 0 {
			m.busy = now
		}
		if window := l.looked - m.since; window > lookoutForget {
			m.since += window / 2
			m.ran /= 2
		}
		turns := m.watch.turns.Load()
		m.turns, m.turnsFrom, m.counted = m.turns+turns-m.turnsFrom, turns, m.counted+passed
		if m.counted > lookoutForget {
			m.turns, m.counted = m.turns/2, m.counted/2
		}
	}
}

// walk scans all cells for running actors that are not measured yet. passed is the time since the
// previous scan.
func (l *Lookout) walk(passed time.Duration) {
	l.found.Walks++
	l.trim()
	known := len(l.profiled)
	for _, k := range l.kinds {
		running := int64(0)
		for _, c := range k.cells {
			if !isRunning(c) {
				continue
			}
			running++
			if !slices.ContainsFunc(l.profiled[:known], func(m profiled) bool { return m.cell == c }) {
				// Earlier scans did not find it running.
				l.profiled = append(l.profiled, profiled{cell: c, since: max(0, l.looked-lookoutBefore), ran: passed, busy: l.until})
			}
		}
		l.found.Kinds[k.kind] += running
	}
	l.addCaught()
	l.watch(l.profiled[known:])
}

// addCaught adds the first actor that has run since the previous scan.
func (l *Lookout) addCaught() {
	s := &l.node.sampler
	c := s.caught.Swap(nil)
	s.catching.Store(true)
	if c != nil && !slices.ContainsFunc(l.profiled, func(m profiled) bool { return m.cell == c }) {
		l.profiled = append(l.profiled, profiled{cell: c, since: max(0, l.looked-lookoutBefore)})
	}
}

func (s *sampler) addLookers(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lookers += n
	s.watch(*s.watches.Load())
	if s.lookers == 0 {
		s.catching.Store(false)
		s.caught.Store(nil)
	}
}

// trim ends the measurement of all but lookoutKeeps actors. Running time includes waiting, as for a save, so a
// crowd of waiting actors must not displace those with the most messages.
func (l *Lookout) trim() {
	if len(l.profiled) <= lookoutKeeps {
		return
	}
	l.order()
	slices.SortStableFunc(l.profiled[lookoutKeeps-lookoutByRate:], func(a, b profiled) int { return cmp.Compare(b.rate(), a.rate()) })
	l.unwatch(l.profiled[lookoutKeeps:])
	clear(l.profiled[lookoutKeeps:])
	l.profiled = l.profiled[:lookoutKeeps]
}

// isRunning reports whether an actor of this node has a consumer. Any goroutine may call it.
func isRunning(c *cell) bool {
	return !c.quiet() && c.held.Load() == 0 && c.where.Load() != whereRemote && c.sys.Load() != &laneClosed
}

// order sorts the busiest actors first. The weights are smoothed, so that an actor's first samples
// count little, but a new actor still ranks above those that hardly ever run.
func (l *Lookout) order() {
	weight := func(m profiled) float64 {
		return float64(m.ran+lookoutPause) / float64(l.looked-m.since+20*lookoutPause)
	}
	slices.SortFunc(l.profiled, func(a, b profiled) int { return cmp.Compare(weight(b), weight(a)) })
}

// Busiest returns the n actors with the greatest shares. Actors that were never found running
// are omitted.
//
// Used by the console and other operations tools; game logic does not need it.
func (l *Lookout) Busiest(n int) []Busy {
	busy := []Busy{}
	l.order()
	for _, m := range l.profiled {
		if len(busy) >= n {
			break
		}
		if m.ran == 0 {
			continue
		}
		b := Busy{Ref: m.cell.ref(), Share: min(1, m.ran.Seconds()/(l.looked-m.since).Seconds()), Rate: m.rate(), Queued: m.cell.depth()}
		if m.busy != 0 {
			b.For = l.now() - m.busy
		}
		busy = append(busy, b)
	}
	return busy
}

// stopwatch sums an actor's running time, in nanoseconds. While the actor runs, sum holds the total
// minus the node time at the start of the run, which is negative. Only the actor's consumer writes
// it.
type stopwatch struct {
	sum   atomic.Int64
	turns atomic.Int64 // of the runs that have ended
	users int          // Lookouts that use it; guarded by sampler.mu
}

func (w *stopwatch) read(now int64) int64 {
	sum := w.sum.Load()
	if sum < 0 {
		sum += now
	}
	return sum
}

// begin starts a run, and returns the mark to pass to end.
func (w *stopwatch) begin(now int64) (mark int64) {
	mark = w.read(now) - now
	w.sum.Store(mark)
	return mark
}

// end ends a run. It may be called after the next consumer has begun, whose begin has then counted
// this run.
func (w *stopwatch) end(mark, now int64) { w.sum.CompareAndSwap(mark, mark+now) }

// watch begins to measure some actors.
func (l *Lookout) watch(some []profiled) {
	if len(some) == 0 {
		return
	}
	s := &l.node.sampler
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[*cell]*stopwatch)
	maps.Copy(all, *s.watches.Load())
	for i := range some {
		m := &some[i]
		if w := all[m.cell]; w != nil {
			m.watch = w
		} else if m.watch == nil {
			m.watch = &stopwatch{}
		}
		all[m.cell] = m.watch
		m.watch.users++
		m.from, m.turnsFrom = m.watch.read(int64(l.until)), m.watch.turns.Load()
		m.unmeasured = m.watch.sum.Load() >= 0
	}
	s.watch(all)
}

// unwatch undoes watch.
func (l *Lookout) unwatch(some []profiled) {
	if len(some) == 0 {
		return
	}
	s := &l.node.sampler
	s.mu.Lock()
	defer s.mu.Unlock()
	all := maps.Clone(*s.watches.Load())
	for _, m := range some {
		if m.watch.users--; m.watch.users == 0 {
			delete(all, m.cell)
		}
	}
	s.watch(all)
}

// maxStacks limits the size of the goroutine dump that Stack searches.
const maxStacks = 64 << 20

// Stack returns the stack of the goroutine that runs an actor of this node, or "" if the actor
// is not running. It pauses all goroutines, for about 10 ms per 5,000, so call it only on
// demand.
//
// Used by the console and other operations tools; game logic does not need it.
func (i Inspector) Stack(ref Ref) string {
	k := i.node.kindOf(ref.Kind)
	if k == nil {
		return ""
	}
	c := k.registry.get(ref.ID, ref.Name)
	if c == nil || !isRunning(c) {
		return ""
	}
	b := make([]byte, 1<<20)
	n := runtime.Stack(b, true)
	for n == len(b) && n < maxStacks {
		b = make([]byte, 2*n)
		n = runtime.Stack(b, true)
	}
	frame := fmt.Sprintf("(*cell).run(%p", c)
	one := fmt.Sprintf("(*cell).runOne(%p", c)
	for goroutine := range strings.SplitSeq(string(b[:n]), "\n\n") {
		if strings.Contains(goroutine, frame) || strings.Contains(goroutine, one) {
			return goroutine
		}
	}
	return ""
}
