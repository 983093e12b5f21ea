// SPDX-License-Identifier: MIT

package live

import "time"

// A pace decides when a View runs its next diff. It has no clock or timer; the View passes the time.
//
// Each diff with changes moves next by one interval, so a late timer does not lower the rate. An actor that
// ticks at about that rate sets the phase: the diff follows each tick, and other turns wait for the next tick.
// Otherwise jitter would decide whether a diff precedes or follows a tick, and two ticks would share a push.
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

	slow  bool          // slow diffs have made the interval longer
	early time.Duration // how long before next the running turn may diff; 0 unless it is a tick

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

// tick notes that a periodic timer of the actor fires. A faster timer cannot have a diff for each
// firing, and a much slower one gets it anyway.
func (p *pace) tick(period, every time.Duration) {
	atRate := period >= every && period < 2*every
	if atRate && !p.slow {
		p.early = every * 3 / 2 // enough if another turn has just had a diff
	}
}

func (p *pace) endTurn() { p.early = 0 }

// wait returns the time until the next diff, or 0 if it is due.
func (p *pace) wait(now time.Time) time.Duration {
	wait := p.next.Sub(now)
	reached := p.due || wait <= p.early
	if reached || p.quiet || p.resting(now) {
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

// disarm reports whether a timer runs, which the caller must stop.
func (p *pace) disarm() bool {
	was := p.armed
	p.armed = false
	return was
}

func (p *pace) fire() { p.armed, p.due = false, true }

// looked records a diff that began at start, and schedules the next one.
func (p *pace) looked(start time.Time, took time.Duration, changed bool, every time.Duration) {
	// Use the shorter of the last two diffs, because one of them may have waited for a CPU.
	pause := min(100*min(took, p.took), maxPause)
	p.took = took
	p.slow = pause > every
	if p.slow {
		p.next = start.Add(pause)
	} else if changed {
		p.next = p.slot(start, every).Add(every)
	}
	p.early = 0
	p.quiet = p.due && !changed
	p.idle = (p.idle || p.due) && !changed
	p.due = false
	p.restLooks++
}

// slot returns the time from which the interval after a diff counts.
func (p *pace) slot(start time.Time, every time.Duration) time.Time {
	late := start.Sub(p.next)
	isTick := p.early > 0 && -late <= p.early
	switch {
	case isTick:
		return later(p.next, start.Add(every/4)) // the next tick may be that late
	case late >= every: // after a pause
		return start
	case late >= 0:
		return p.next
	}
	return later(p.next.Add(-every), start) // a diff out of turn, such as that of Now
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
