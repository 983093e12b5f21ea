// SPDX-License-Identifier: MIT

package wheel

import (
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	defaultWheelTick = 10 * time.Millisecond
	minWheelTick     = time.Millisecond
	// preciseTick is the tick of the precise wheels. It is below 1 ms because the runtime's timer adds up to 1 ms.
	preciseTick = 250 * time.Microsecond

	maxWheelShards = 16
	wheelBatch     = 512 // firings delivered per call; bounds a lock's hold time
)

// Driver drives timing wheels in real time with one goroutine. Timers can
// be armed and cancelled by any goroutine, also from deliver and after stop
// (then nothing fires any more).
//
// The wheels are sharded by key, each under its own lock, because turns of
// many actors arm timers at the same time. Timers of one key that are due in
// the same tick fire in the order in which they were armed.
//
// With the default tick, a second set of shards holds the timers of AddPrecise. One fine wheel
// for all timers would give slow timers smaller batches and more cascades. After a firing of a precise
// timer, the precise wheels rest for minWheelTick. A lone timer is therefore punctual, and many timers
// share at most 1,000 wake-ups per second.
//
// Time is the monotonic clock: steps of the wall clock have no effect. While
// no timer is armed, and between ticks that need work, the goroutine sleeps.
// In a testing/synctest bubble it follows the bubble's clock.
type Driver[T any] struct {
	begin   time.Time
	tick    time.Duration // the shortest tick of any shard, and the unit of wakeAt and restUntil
	deliver func([]Firing[T])
	shards  []wheelShard[T]

	keyMask      uint8 // selects a shard within its set
	firstPrecise uint8 // index of the first precise shard, or 0 if there is none
	restUntil    atomic.Int64

	// wakeAt is the tick at which the goroutine will wake. It is 0 while the goroutine fires
	// timers, because it scans the shards afterward anyway. It is MaxInt64 from the start of that
	// scan until the result is known. So no wake-up is lost: a newly armed timer is either seen by
	// the scan (both hold the shard's lock), or its caller reads a wakeAt that shows whether to
	// wake the goroutine.
	wakeAt atomic.Int64
	wake   chan struct{} // capacity 1

	wakeups atomic.Uint64

	startOnce, stopOnce sync.Once
	quit, done          chan struct{}
}

type wheelShard[T any] struct {
	mu    sync.Mutex
	wheel wheel[T]
	pool  timerPool[T]

	scale     int64 // ticks of the driver per tick of the wheel; constant
	isPrecise bool  // constant
}

// NewDriver returns a driver that is not started. tick is at least 1 ms, and applies to all timers.
// A tick of 0 means 10 ms, with precise wheels for AddPrecise. shards is rounded up to a power of two
// and defaults to the number of processors, at most 16.
//
// deliver is called on the driver's goroutine, with no lock held. It receives at most wheelBatch
// firings, in a slice that is valid until it returns. After the last batch of due timers, it is
// called once with nil. It must not block, because all other timers wait for it.
func NewDriver[T any](tick time.Duration, shards int, deliver func([]Firing[T])) *Driver[T] {
	if shards <= 0 {
		shards = runtime.GOMAXPROCS(0)
	}
	n := 1
	for n < shards && n < maxWheelShards {
		n *= 2
	}
	d := &Driver[T]{
		begin:   time.Now(),
		tick:    max(tick, minWheelTick),
		deliver: deliver,
		keyMask: uint8(n - 1),
		wake:    make(chan struct{}, 1),
		quit:    make(chan struct{}),
		done:    make(chan struct{}),
	}
	coarseTick := d.tick
	if tick == 0 {
		coarseTick, d.tick, d.firstPrecise = defaultWheelTick, preciseTick, uint8(n)
	}
	d.shards = make([]wheelShard[T], n+int(d.firstPrecise))
	for i := range d.shards {
		s := &d.shards[i]
		s.isPrecise = i >= n
		if s.isPrecise {
			s.wheel.init(preciseTick, preciseMaxSpares)
		} else {
			s.wheel.init(coarseTick, wheelMaxSpares)
		}
		s.scale = s.wheel.tick / int64(d.tick)
	}
	return d
}

// Start starts the goroutine. It has no effect when called again or after Stop.
func (d *Driver[T]) Start() { d.startOnce.Do(func() { go d.run() }) }

// Stop ends the goroutine and waits for it, so deliver must not call Stop. It can be called more
// than once.
func (d *Driver[T]) Stop() {
	d.startOnce.Do(func() { close(d.done) }) // never started: nothing to wait for
	d.stopOnce.Do(func() { close(d.quit) })
	<-d.done
}

// After arms t to fire once, after delay. A delay of zero or less means the next tick. Timers that
// must fire in order need the same key, and a timer's key must never change. After blocks only for
// the shard's lock, and does not allocate the timer.
func (d *Driver[T]) After(key uint64, t *Timer[T], delay time.Duration) {
	d.Arm(key, t, delay, 0, Skip)
}

// Arm is like After, but if period is positive, t then fires every period without drift. A period
// below the tick is raised to the tick. See Spread for choosing the first delay.
func (d *Driver[T]) Arm(key uint64, t *Timer[T], delay, period time.Duration, c Policy) {
	at := d.timeAfter(delay)
	shard := d.shardOf(key)
	s := &d.shards[shard]
	s.mu.Lock()
	if t.shard != shard { // write only the first time: Cancel reads it without the lock
		t.shard = shard
	}
	due := s.wheel.arm(t, at, period, c)
	s.mu.Unlock()
	d.wakeFor(d.wakeTick(s, due))
}

// timeAfter returns the time that is delay from now.
func (d *Driver[T]) timeAfter(delay time.Duration) time.Duration {
	at := d.now()
	if delay > 0 {
		at += min(delay, maxWheelTime-at)
	}
	return at
}

func (d *Driver[T]) shardOf(key uint64) uint8 { return uint8(key) & d.keyMask }

// wakeTick returns the driver's tick in which it handles tick due of the wheel of s.
func (d *Driver[T]) wakeTick(s *wheelShard[T], due int64) int64 {
	if s.isPrecise {
		return max(due, d.restUntil.Load())
	}
	return due * s.scale
}

// wakeFor wakes the goroutine if it would sleep beyond tick due.
func (d *Driver[T]) wakeFor(due int64) {
	if due < d.wakeAt.Load() {
		select {
		case d.wake <- struct{}{}:
		default: // it is being woken already
		}
	}
}

// Cancel disarms t. No firing of t begins after Cancel returns, not even one that waits in a
// mailbox. It reports whether there was anything to cancel; t may be new, or have fired long ago.
// The owner may drop or arm t immediately afterward.
func (d *Driver[T]) Cancel(t *Timer[T]) bool {
	s := &d.shards[t.shard]
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.wheel.cancel(t)
}

// Armed returns the number of armed timers, and the number of firings that the policies of periodic
// timers have dropped.
func (d *Driver[T]) Armed() (timers int, skipped uint64) {
	for i := range d.shards {
		s := &d.shards[i]
		s.mu.Lock()
		timers += s.wheel.count
		skipped += s.wheel.skipped
		s.mu.Unlock()
	}
	return timers, skipped
}

// Wakeups returns how often the goroutine has woken.
func (d *Driver[T]) Wakeups() uint64 { return d.wakeups.Load() }

// now returns the monotonic time since the driver was made.
func (d *Driver[T]) now() time.Duration { return time.Since(d.begin) }

// run is the driver's goroutine. It ends when quit is closed.
func (d *Driver[T]) run() {
	defer close(d.done)
	batch := make([]Firing[T], 0, wheelBatch)
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		d.wakeups.Add(1)
		d.wakeAt.Store(0)
		d.fire(batch)
		sleep, ok := d.next()
		var expired <-chan time.Time // nil, for ever, when nothing is armed
		if ok {
			timer.Reset(sleep)
			expired = timer.C
		}
		select {
		case <-expired:
		case <-d.wake:
		case <-d.quit:
			return
		}
	}
}

// fire delivers all due timers. It takes one batch from each shard in turn, so a shard with many
// due timers delays neither the other shards nor Stop for long.
func (d *Driver[T]) fire(batch []Firing[T]) {
	now := d.now()
	delivered := false
	for busy := true; busy; {
		busy = false
		for i := range d.shards {
			if d.followsPrecise(i, now) {
				busy = true
				continue
			}
			s := &d.shards[i]
			s.mu.Lock()
			fired, more := s.wheel.advance(now, batch[:0])
			s.mu.Unlock()
			if len(fired) > 0 {
				if s.isPrecise {
					d.restUntil.Store(int64((now + minWheelTick) / preciseTick))
				}
				d.deliver(fired)
				clear(fired) // do not keep timers alive
				delivered = true
			}
			busy = busy || more
		}
		select {
		case <-d.quit:
			return
		default:
		}
	}
	if delivered {
		d.deliver(nil)
	}
}

// followsPrecise reports whether a shard has to wait for the precise shard with the same keys, because that is a
// coarse tick or more behind. Otherwise a slow timer would overtake an earlier precise timer after a pause.
func (d *Driver[T]) followsPrecise(shard int, now time.Duration) bool {
	if shard >= int(d.firstPrecise) {
		return false
	}
	precise := &d.shards[shard+int(d.firstPrecise)]
	precise.mu.Lock()
	defer precise.mu.Unlock()
	tick, ok := precise.wheel.nextTick()
	return ok && tick <= int64((now-defaultWheelTick)/preciseTick)
}

// next returns how long the goroutine may sleep, and sets wakeAt accordingly.
func (d *Driver[T]) next() (time.Duration, bool) {
	d.wakeAt.Store(math.MaxInt64)
	first := int64(math.MaxInt64)
	for i := range d.shards {
		s := &d.shards[i]
		s.mu.Lock()
		if tick, ok := s.wheel.nextTick(); ok {
			first = min(first, d.wakeTick(s, tick))
		}
		s.mu.Unlock()
	}
	if first == math.MaxInt64 {
		return 0, false
	}
	d.wakeAt.Store(first)
	return max(0, time.Duration(first)*d.tick-d.now()), true
}

// Sweep cancels the armed timers for whose value dead returns true. It visits all timers, one shard
// at a time. dead is called under the shard's lock.
func (d *Driver[T]) Sweep(dead func(T) bool) {
	var found []*Timer[T]
	for i := range d.shards {
		s := &d.shards[i]
		s.mu.Lock()
		found = found[:0]
		for l := range s.wheel.lists {
			for c := s.wheel.lists[l].head; c != nil; c = c.next {
				for _, t := range c.items[c.first:c.end] {
					if t != nil && dead(t.Value) {
						found = append(found, t)
					}
				}
			}
		}
		for _, t := range found {
			s.wheel.cancel(t)
			s.pool.put(t)
		}
		s.mu.Unlock()
	}
}

// Free returns the number of pooled timers that are ready for reuse, and the number of shards.
func (d *Driver[T]) Free() (places, shards int) {
	for i := range d.shards {
		s := &d.shards[i]
		s.mu.Lock()
		places += len(s.pool.free)
		s.mu.Unlock()
	}
	return places, len(d.shards)
}
