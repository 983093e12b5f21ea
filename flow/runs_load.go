// SPDX-License-Identifier: MIT

package flow

import (
	"reflect"
	"slices"
)

// loadAll brings the runs to the versions of their charts that are active for the actor.
func (r *Runs[T]) loadAll(now int64) {
	retryDue := r.retry != 0 && now >= r.retry
	if !r.chartsChanged() && r.loaded && !retryDue {
		return
	}
	r.loaded, r.at, r.retry = true, now, 0
	for _, it := range slices.Clone(r.list) {
		if i := slices.Index(r.list, it); i >= 0 { // unless a stopping action has ended this run
			r.load(it, (*r.states)[i], now)
		}
	}
}

// load restores a run from its state, or moves it to another version of its chart. If the chart or
// a running box is missing, the run stalls until a version has it again or names a replacement
// (FC6).
func (r *Runs[T]) load(it *item, s State, now int64) {
	e, p := r.charts.entry(s.Chart)
	if p != nil && p.self != reflect.TypeFor[T]().Name() {
		p = nil
	}
	if p == it.program && it.known {
		return
	}
	it.program, it.known = p, true
	if p == nil {
		r.stall(it, now)
		r.owner.Logger().Warn("flow: run stalled, its chart is missing", "chart", s.Chart, "version", s.Version)
		return
	}
	if it.status.set != &e.statuses { // the chart is back
		it.status.remove()
		it.status = e.statuses.add(r.owner.Ref(), &s)
	}
	if r.isSuspended(p, now) {
		r.stall(it, now)
		it.known = false
		it.status.held.Store(false) // suspended, not stalled
		return
	}
	next, lost, err := p.load(s, now)
	if len(lost) > 0 || err != nil {
		r.stall(it, now)
		r.owner.Logger().Warn("flow: run stalled, its box is missing", "chart", s.Chart, "version", p.version, "boxes", lost, "error", err)
		return
	}
	run := it.run
	if run == nil {
		next.from, next.keep = e, true
		run, it.run = &next, &next
	} else {
		run.switchTo(r.self, now, &next)
	}
	run.wake, it.pause = min(run.deadline(), now), 0
	it.status.held.Store(false)
}

// stall stalls a run. Its actions are stopped, and restart when the run continues.
func (r *Runs[T]) stall(it *item, now int64) {
	it.status.held.Store(true)
	run := it.run
	if run == nil {
		return
	}
	it.run = nil
	run.stopActions(r.self, now, nil)
	r.save(it, run)
}
