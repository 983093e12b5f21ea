// SPDX-License-Identifier: MIT

package flow

import (
	"errors"
	"slices"
)

// maxReplay bounds the steps that a run, or all runs of an actor, replay at a time (FC7). An actor's
// slower runs then go on with half of it, and so on down to minReplay.
const (
	maxReplay = 1_000_000
	minReplay = 1_000
)

// leftOut stays in run.wake if a step did not happen, because the editor has paused the run.
const leftOut = -1

var errBehind = errors.New("the run is too far behind and skips to the present")

// progress says what has ended in a step. A loop that goes back without progress is busy: it does
// one round in each step of its owner, and is not replayed.
type progress uint8

const (
	timed   progress = 1 << iota // a wait, a time limit or an on box, at a known time
	polled                       // a box that waited for a question or an action
	counted                      // a round of a finite repeat
)

// advance is Step and Tell of a Run. Running actions are called in one of its steps only, so that
// catching up does not make a monster walk faster.
func (r *run) advance(self any, now int64, event *Event, what any) Status {
	if !r.current(self, now) {
		return Failed
	}
	if r.wake < now {
		if s := r.replay(self, now); s != Running {
			return s
		}
	}
	s := r.seen(self, now, nil, nil)
	if event == nil || !r.p.hears(event) {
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
	follows := timed // the progress that calls for another step at the same time
	for range maxReplay {
		at := r.last
		if r.progress&follows == 0 || r.wake > at && !r.p.asks {
			at = r.deadline()
		}
		follows = timed | polled
		if at >= now || !r.runs() {
			return Running
		}
		r.wake = leftOut
		if s := r.passively(self, at, nil, nil); s != Running || r.wake == leftOut {
			return s
		}
	}
	r.from.failed(r.p, r.p.ops[0].id, errBehind)
	return Running
}

func (r *run) passively(self any, now int64, event *Event, what any) Status {
	r.passive = true
	s := r.seen(self, now, event, what)
	r.passive = false // also if the step was left out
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

func (p *program) hears(event *Event) bool { return slices.Contains(p.events, event) }
