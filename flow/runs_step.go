// SPDX-License-Identifier: MIT

package flow

import (
	"iter"
	"slices"
	"time"
)

// catchUp steps the runs if a wait or a time limit has ended, and its timer has not fired yet.
func (r *Runs[T]) catchUp() {
	if r.next == never {
		return
	}
	now := r.wall().UnixMilli()
	if r.next <= now && slices.ContainsFunc(r.list, func(it *item) bool { return it.run != nil && it.run.deadline() <= now }) {
		r.step(false, nil)
	}
}

// step brings the runs up to the present (FC7), and then delivers event, if it is not nil. If all
// is false, it skips runs that are not due. Chart functions may call Begin, End and Tell during a
// step. Their events are delivered afterward.
func (r *Runs[T]) step(all bool, event any) {
	if r.busy {
		if event != nil {
			r.pendingEvents = append(r.pendingEvents, event)
		}
		return
	}
	r.busy = true
	defer func() {
		it := r.active
		if r.busy, r.active = false, nil; it != nil {
			r.suspend(it)
		}
	}()
	clock := r.clock()
	now := clock.UnixMilli()
	r.loadAll(now)
	r.at = r.earliest(now)
	for budget := maxReplay; r.at < now && !r.replay(now, budget); budget /= 2 {
		r.skip(now, budget)
	}
	r.at, r.poll = now, r.poll && !all
	r.stepInstant(all)
	if event != nil {
		r.pendingEvents = append(r.pendingEvents, event)
		r.stepInstant(false)
	}
	r.plan(clock)
}

// replay does the steps that were due before now. It reports false if they exceed budget.
func (r *Runs[T]) replay(now int64, budget int) bool {
	r.steps = 0
	for _, it := range r.list {
		it.steps = 0
	}
	for ; r.at < now && r.steps < budget; r.at = max(r.at+1, r.earliest(now)) {
		r.stepInstant(false)
	}
	return r.at >= now
}

// skip ends the replay of the runs that used most of the budget, so that a loop with a short wait
// does not keep a daily reward from being replayed. Below minReplay, it ends the replay of all
// runs.
func (r *Runs[T]) skip(now int64, budget int) {
	all, most := budget < minReplay, minReplay/2
	for _, it := range r.list {
		most = max(most, it.steps)
	}
	var charts []string
	for it := range r.running() {
		if it.due() < now && (all || it.steps >= most/2) {
			it.pause, charts = now, append(charts, it.program.chart)
		}
	}
	if charts != nil {
		r.owner.Logger().Warn("flow: runs are too far behind, skipping to the present", "behind", time.Duration(now-r.at)*time.Millisecond, "charts", charts,
			"remedy", "give the loops of these charts longer waits")
	}
	r.at = max(r.at, r.earliest(now))
}

// earliest returns when the next step is due, or limit.
func (r *Runs[T]) earliest(limit int64) int64 {
	for _, it := range r.list {
		limit = min(limit, it.due())
	}
	return limit
}

// stepInstant processes the instant r.at: the due steps, the queued events, and the steps that they
// trigger.
func (r *Runs[T]) stepInstant(all bool) {
	for changed := false; ; {
		r.stepUntilStable(all, changed)
		if len(r.pendingEvents) == 0 {
			return
		}
		what := r.pendingEvents[0]
		r.pendingEvents = slices.Delete(r.pendingEvents, 0, 1)
		event := r.charts.event(what)
		all, changed = false, false
		for it := range r.running() {
			if it.run.p.waitsFor(event) {
				changed = r.settle(it, true, event, what) || changed
			}
		}
	}
}

// stepUntilStable steps the due runs, or all runs. After any run has changed, it polls the conditions of all
// runs again and starts newly added runs, for up to maxRounds rounds.
func (r *Runs[T]) stepUntilStable(all, changed bool) {
	for round := range maxRounds {
		ask := changed
		changed = false
		for it := range r.running() {
			if due := it.due() <= r.at; it.pause <= r.at && (due || all && round == 0 || ask && it.run.p.asks) {
				changed = r.settle(it, !due && (!all || round > 0), nil, nil) || changed
			}
		}
		if !changed {
			return
		}
	}
}

// running yields the runs that are neither stalled nor suspended. It skips runs that begin or end
// during the iteration.
func (r *Runs[T]) running() iter.Seq[*item] {
	return func(yield func(*item) bool) {
		r.round = append(r.round[:0], r.list...)
		for _, it := range r.round {
			if it.run != nil && !yield(it) {
				break
			}
		}
		clear(r.round)
	}
}

// settle steps a run until it is no longer due immediately, at most maxSettle times. It reports
// whether the run has changed or has begun another run.
func (r *Runs[T]) settle(it *item, passive bool, event *Event, what any) (changed bool) {
	run, begun := it.run, r.begun
	at := max(r.at, min(run.last, r.last)) // another run may replay a time that this one has passed
	for n := 1; ; n++ {
		if r.steps++; !passive {
			it.steps++
		}
		run.passive = passive
		r.active = it
		status := run.stepMonitored(r.self, at, event, what)
		r.active, run.passive, event, what = nil, false, nil, nil
		switch {
		case it.run == nil: // a chart function has ended it
		case status != Running:
			r.remove(slices.Index(r.list, it))
		case run.wake > at:
			it.pause, it.pauses = 0, 0
		case n < maxSettle:
			continue
		default:
			it.pause = at + busyPause.Milliseconds()
			if it.pauses++; it.pauses > maxPauses {
				it.pause = max(it.pause, r.last)
			}
		}
		return it.run == nil || r.save(it, run) || r.begun != begun
	}
}

// save puts the state of a run into the document, and reports whether it has changed.
func (r *Runs[T]) save(it *item, run *run) bool {
	i := slices.Index(r.list, it)
	if i < 0 || !run.saveTo(&(*r.states)[i], &r.text) {
		return false
	}
	it.status.publish((*r.states)[i].Boxes)
	return true
}
