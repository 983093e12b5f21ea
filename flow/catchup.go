// SPDX-License-Identifier: MIT

// Catching up (FC7). A run that was not stepped for a while first replays the steps that were due,
// each at its own time. This file does that for a Run, and runs_step.go for Runs.
//
// Replayed steps are passive: they start new actions, but do not call running ones. A loop that
// never waits is not replayed, and a run that needs more than maxReplay steps skips to the present.

package flow

import (
	"errors"
	"slices"
)

// maxReplay limits the steps that a run, or all runs of an actor, replay at a time. When an actor
// reaches the limit, its busiest runs skip to the present. The others continue with half the limit,
// and so on down to minReplay.
const (
	maxReplay = 1_000_000
	minReplay = 1_000
)

// stepSkipped is stored in run.wake before a step. If it is still there afterward, the step was skipped
// because the editor has paused the run.
const stepSkipped = -1

var errBehind = errors.New("the run is too far behind and skips to the present")

// progress records what ended in a step. A loop that restarts without progress is a busy loop: it
// does one round per step of its owner, and is not replayed.
type progress uint8

const (
	timed   progress = 1 << iota // a wait, a time limit or an on box, at a known time
	polled                       // a box that waited for a condition or an action
	counted                      // a round of a finite repeat
)

// advance implements Run.Step and Run.Tell. It may step the run several times, but calls running
// actions only once, so that catching up does not make a monster walk faster.
func (r *run) advance(self any, now int64, event *Event, what any) Status {
	if !r.current(self, now) {
		return Failed
	}
	if r.wake < now {
		if s := r.replay(self, now); s != Running {
			return s
		}
	}
	s := r.stepMonitored(self, now, nil, nil)
	if event == nil || !r.p.waitsFor(event) {
		return s
	}
	for n := 0; s == Running && (r.wake <= now || r.p.asks) && r.progress != 0 && n < maxRounds; n++ {
		s = r.passively(self, now, nil, nil)
	}
	if s != Running {
		return s
	}
	return r.passively(self, now, event, what)
}

// replay does the steps that were due before now.
func (r *run) replay(self any, now int64) Status {
	follows := timed // the kinds of progress that need another step at the same time
	for range maxReplay {
		at := r.last
		if r.progress&follows == 0 || r.wake > at && !r.p.asks {
			at = r.deadline()
		}
		follows = timed | polled
		if at >= now || !r.runs() {
			return Running
		}
		r.wake = stepSkipped
		if s := r.passively(self, at, nil, nil); s != Running || r.wake == stepSkipped {
			return s
		}
	}
	r.from.failed(r.p, r.p.ops[0].id, errBehind)
	return Running
}

func (r *run) passively(self any, now int64, event *Event, what any) Status {
	r.passive = true
	s := r.stepMonitored(self, now, event, what)
	r.passive = false // also if the step was skipped
	return s
}

// deadline returns when the first wait or time limit ends, or never.
func (r *run) deadline() int64 {
	first := int64(never)
	for i := range r.p.ops {
		o := &r.p.ops[i]
		if r.cells[o.cell] == 0 {
			continue
		}
		if o.kind == kindWait {
			first = min(first, r.cells[o.cell])
		}
		if o.limit != 0 {
			first = min(first, r.cells[o.due])
		}
	}
	return first
}

func (p *program) waitsFor(event *Event) bool { return slices.Contains(p.events, event) }
