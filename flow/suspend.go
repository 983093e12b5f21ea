// SPDX-License-Identifier: MIT

package flow

import (
	"maps"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// A panic in a chart function goes to the actor's supervisor, which discards the incomplete step.
// The next instance would repeat the step and panic again, so the node remembers the run and
// suspends it. The pause doubles with each panic.
const (
	minSuspension = time.Minute
	maxSuspension = time.Hour
)

// suspensions are the saved runs that have panicked lately. The zero value is ready.
type suspensions struct {
	mu      sync.Mutex
	runs    map[runKey]suspension
	sweepAt int // size of runs at which expired entries are removed
}

type runKey struct {
	actor          troupe.Ref
	chart, version string
}

type suspension struct {
	since, pause int64 // in ms
}

// expired reports whether the next panic counts as the first.
func (s suspension) expired(now int64) bool {
	return now >= s.since+s.pause+maxSuspension.Milliseconds()
}

// add suspends a run, and returns for how long.
func (s *suspensions) add(key runKey, now int64) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs == nil {
		s.runs = make(map[runKey]suspension)
	}
	if len(s.runs) >= s.sweepAt {
		maps.DeleteFunc(s.runs, func(_ runKey, old suspension) bool { return old.expired(now) })
		s.sweepAt = 2 * len(s.runs)
	}
	pause := minSuspension.Milliseconds()
	if old, ok := s.runs[key]; ok && !old.expired(now) {
		pause = min(2*old.pause, maxSuspension.Milliseconds())
	}
	s.runs[key] = suspension{now, pause}
	return time.Duration(pause) * time.Millisecond
}

// until returns when a run may continue, or 0 if it was never suspended.
func (s *suspensions) until(key runKey, now int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.runs[key]
	return min(old.since, now) + old.pause // the clock may have been set back
}

// suspend suspends a run whose step is panicking.
func (r *Runs[T]) suspend(it *item) {
	p := it.program
	pause := r.charts.suspended.add(runKey{r.owner.Ref(), p.chart, p.version}, r.last)
	r.owner.Logger().Warn("flow: run suspended after a panic", "chart", p.chart, "version", p.version, "retry", pause)
	it.run, it.known, r.loaded = nil, false, false // for a supervisor that resumes the instance
	r.arm(r.last, time.UnixMilli(r.last))
}

// isSuspended reports whether the run of p is still suspended. If so, it schedules the retry.
func (r *Runs[T]) isSuspended(p *program, now int64) bool {
	until := r.charts.suspended.until(runKey{r.owner.Ref(), p.chart, p.version}, now)
	if until <= now {
		return false
	}
	if r.retry == 0 || until < r.retry {
		r.retry = until
	}
	return true
}
