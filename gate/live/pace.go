// SPDX-License-Identifier: MIT

package live

import "time"

// A pace decides when a View runs its next diff. It has no clock or timer; the View passes the time.
//
// A timer's turn causes the database's check for changes, which is another turn. If a diff that a timer
// caused finds nothing, the next turn must therefore not start a timer, or an idle actor would run forever.
type pace struct {
	next  time.Time
	armed bool // a timer is running
	due   bool // the timer has fired
	quiet bool // the timer's diff found nothing, so the next turn gets a diff without a timer
	idle  bool // nothing has changed since a timer fired
	took  time.Duration

	rest      time.Time // start of the rest period of the last diff
	restLooks int       // diffs in that period
}

// maxPause bounds the pause after slow diffs.
const maxPause = time.Second

// Several views of one actor could still start each other's timers forever. For restTime at the start of each
// restPeriod, idle views therefore run up to restLooks diffs without starting a timer. All views use the same
// clock, and all running timers fire within restTime.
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

// wait returns the time until the next diff, or 0 if it is due.
func (p *pace) wait(now time.Time) time.Duration {
	wait := p.next.Sub(now)
	if p.due || p.quiet || wait <= 0 || p.resting(now) {
		return 0
	}
	return wait
}

// arm notes that a timer runs, and reports whether the caller must start it.
func (p *pace) arm() bool {
	was := p.armed
	p.armed = true
	return !was
}

func (p *pace) fire() { p.armed, p.due = false, true }

// looked records a diff that began at start, and schedules the next one.
func (p *pace) looked(start time.Time, took time.Duration, changed bool, every time.Duration) {
	// Use the shorter of the last two diffs, because one of them may have waited for a CPU.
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
