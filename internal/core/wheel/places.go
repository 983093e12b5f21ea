// SPDX-License-Identifier: MIT

package wheel

import "time"

// timerPool is a shard's pool of timers for Driver.Add. A timer that was cancelled or has fired is
// reused, so programs that constantly arm and cancel timers create no garbage. Invariants:
//
//	WP1  One use of a pooled timer is identified by the pointer and the generation.
//	     Each use has a new generation, so a stale handle or firing has no effect.
//	     A timer whose generations are exhausted is left to the garbage collector.
//	WP2  A free timer holds no references.
//
// Timers are allocated in small groups, which cuts the cost to 1/3. In return, a timer that is not
// kept for reuse is collected only together with its whole group.
type timerPool[T any] struct {
	free  []*Timer[T]
	fresh []Timer[T] // never used, the rest of the last allocation
}

const (
	// timersPerAlloc is the number of timers per allocation: 384 bytes for timers of actors.
	timersPerAlloc = 8
	// maxFreeTimers limits the free timers that a shard keeps: 48 KiB for timers of actors.
	maxFreeTimers = 1024
)

// get returns an unused timer.
func (p *timerPool[T]) get() *Timer[T] {
	if last := len(p.free) - 1; last >= 0 {
		t := p.free[last]
		p.free[last] = nil
		p.free = p.free[:last]
		return t
	}
	if len(p.fresh) == 0 {
		p.fresh = make([]Timer[T], timersPerAlloc)
	}
	t := &p.fresh[0]
	p.fresh = p.fresh[1:]
	t.pooled = true
	return t
}

// put returns t to the pool. t must be disarmed, and its generation must just have been advanced.
// put does nothing if t is not from the pool.
func (p *timerPool[T]) put(t *Timer[T]) {
	if !t.pooled {
		return
	}
	var none T
	t.Value = none
	if len(p.free) < maxFreeTimers && t.Generation() < wheelLastGen {
		p.free = append(p.free, t)
	}
}

// Add is like Arm, but takes the timer from the driver's pool. t and gen together identify the
// timer until it is cancelled or its last firing has ended.
func (d *Driver[T]) Add(key uint64, value T, delay, period time.Duration, c Policy) (t *Timer[T], gen uint32) {
	return d.add(d.shardOf(key), value, delay, period, c)
}

// AddPrecise is like Add, but the timer expires less than 1 ms after its time, and its period is at least 1 ms.
// It can therefore overtake a timer of Add. If the driver was given a tick, AddPrecise is Add.
func (d *Driver[T]) AddPrecise(key uint64, value T, delay, period time.Duration, c Policy) (t *Timer[T], gen uint32) {
	if period > 0 {
		period = max(period, minWheelTick)
	}
	return d.add(d.firstPrecise+d.shardOf(key), value, delay, period, c)
}

func (d *Driver[T]) add(shard uint8, value T, delay, period time.Duration, c Policy) (t *Timer[T], gen uint32) {
	at := d.timeAfter(delay)
	s := &d.shards[shard]
	s.mu.Lock()
	t = s.pool.get()
	if t.shard != shard { // write only the first time: CancelLife reads it without the lock
		t.shard = shard
	}
	t.Value = value
	due := s.wheel.arm(t, at, period, c)
	gen = t.Generation()
	s.mu.Unlock()
	d.wakeFor(d.wakeTick(s, due))
	return t, gen
}

// CancelLife is like Cancel for a timer returned by Add. It does nothing if that use of the timer
// has ended, even if t has been reused.
func (d *Driver[T]) CancelLife(t *Timer[T], gen uint32) bool {
	s := &d.shards[t.shard]
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.Generation() != gen {
		return false
	}
	cancelled := s.wheel.cancel(t)
	s.pool.put(t)
	return cancelled
}

// Last reports whether f is the only firing of a timer returned by Add. Such a firing may be ended
// with CancelLife instead of End. CancelLife returns false if the timer was already cancelled.
func (f Firing[T]) Last() bool { return f.last }

// End finishes ran runs of the firing f, and reports whether more are due; see Timer.end. It
// returns a pooled timer that will not fire again to the pool.
func (d *Driver[T]) End(f Firing[T], ran int) (more bool) {
	if f.last {
		d.CancelLife(f.Timer, f.Gen)
		return false
	}
	return f.Timer.end(f.Gen, ran)
}
