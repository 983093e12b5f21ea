// SPDX-License-Identifier: MIT

package live

import "time"

// A pace says when to look next. It is pure: its View has the clock and the timer.
//
// A timer's turn ends like any other, after which a database looks for changes, which is a
// turn, too. So a look that a timer asked for and that found nothing must not lead to the
// next timer, or an idle actor would never rest.
type pace struct {
	next  time.Time
	armed bool // a timer will fire
	due   bool // it has
	quiet bool // and nothing had changed: the next turn is looked at without a timer
	idle  bool // nothing has changed since a timer fired
	took  time.Duration

	rest      time.Time // start of the rest period of the last look
	restLooks int       // in that period
}

// maxPause bounds the pause after looks that took long.
const maxPause = time.Second

// Several views of one actor would still start each other's timers for ever. So at the start of
// each restPeriod, by the clock that they share, idle views look at up to restLooks turns without
// a timer. All running timers fire within restTime.
const (
	restPeriod = 16 * time.Second
	restTime   = 3 * maxPause
	restLooks  = 64
)

func (p *pace) resting(now time.Time) bool {
	if !p.idle {
		return false
	}
	if rest := now.Truncate(restPeriod); !rest.Equal(p.rest) {
		p.rest, p.restLooks = rest, 0
	}
	return now.Sub(p.rest) < restTime && p.restLooks < restLooks
}

// wait returns how long to wait before the next look, 0: not at all.
func (p *pace) wait(now time.Time) time.Duration {
	wait := p.next.Sub(now)
	if p.due || p.quiet || wait <= 0 || p.resting(now) {
		return 0
	}
	return wait
}

// arm reports whether a timer has to be started.
func (p *pace) arm() bool {
	was := p.armed
	p.armed = true
	return !was
}

func (p *pace) fire() { p.armed, p.due = false, true }

// looked notes a look that began at start.
func (p *pace) looked(start time.Time, took time.Duration, changed bool, every time.Duration) {
	// The smaller of two, because this goroutine may have had to wait for a processor.
	pause := min(100*min(took, p.took), maxPause)
	p.took = took
	if changed || pause > every {
		p.next = start.Add(max(every, pause))
	}
	p.quiet = p.due && !changed
	p.idle = (p.idle || p.due) && !changed
	p.due = false
	p.restLooks++
}
