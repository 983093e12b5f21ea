// SPDX-License-Identifier: MIT

package wheel

import "time"

// places is the memory of a shard's timers that nobody else allocates. A
// place whose timer was cancelled or has fired is the next timer's: programs that
// arm and cancel all the time make no garbage. Invariants:
//
//	WP1  a timer is named by its place and its generation. Each timer of a place
//	     has another one, so that a handle or a firing that outlives its timer
//	     does nothing. A place whose generations are used up is left to the
//	     garbage collector.
//	WP2  a free place refers to nothing.
//
// The places are allocated a few at a time, for a third of the cost. The price: a
// place that is not kept for reuse is memory again only when its neighbours are
// free, too.
type places[T any] struct {
	free  []*Timer[T]
	fresh []Timer[T] // never used, the rest of the last allocation
}

const (
	// freshPlaces are allocated together: 384 bytes for timers of actors.
	freshPlaces = 8
	// maxFreePlaces bounds the free places that a shard keeps, 48 KiB for timers of
	// actors.
	maxFreePlaces = 1024
)

// get returns a place for a new timer.
func (p *places[T]) get() *Timer[T] {
	if last := len(p.free) - 1; last >= 0 {
		t := p.free[last]
		p.free[last] = nil
		p.free = p.free[:last]
		return t
	}
	if len(p.fresh) == 0 {
		p.fresh = make([]Timer[T], freshPlaces)
	}
	t := &p.fresh[0]
	p.fresh = p.fresh[1:]
	t.placed = true
	return t
}

// put frees the place of t, which is not armed and whose generation has just been
// ended. It does nothing if t is its owner's.
func (p *places[T]) put(t *Timer[T]) {
	if !t.placed {
		return
	}
	var none T
	t.Value = none
	if len(p.free) < maxFreePlaces && t.Generation() < wheelLastGen {
		p.free = append(p.free, t)
	}
}

// add is arm for a new timer in a place of the driver's. It returns what names the
// timer until it was cancelled, or has fired once and for all.
func (d *Driver[T]) Add(key uint64, value T, delay, period time.Duration, c Policy) (t *Timer[T], gen uint32) {
	at := d.timeAfter(delay)
	shard := d.shardOf(key)
	s := &d.shards[shard]
	s.mu.Lock()
	t = s.places.get()
	if t.shard != shard { // a new place: cancelLife reads it without the lock
		t.shard = shard
	}
	t.Value = value
	due := s.wheel.arm(t, at, period, c)
	gen = t.Generation()
	s.mu.Unlock()
	d.wakeFor(due)
	return t, gen
}

// cancelLife is cancel for a timer that add has made. It does nothing if that
// timer is gone, whoever has its place now.
func (d *Driver[T]) CancelLife(t *Timer[T], gen uint32) bool {
	s := &d.shards[t.shard]
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.Generation() != gen {
		return false
	}
	cancelled := s.wheel.cancel(t)
	s.places.put(t)
	return cancelled
}

// Last reports whether f is the only firing of a timer that Add has made. Such a timer may be
// ended with CancelLife instead of End, which says whether somebody else has cancelled it.
func (f Firing[T]) Last() bool { return f.last }

// end is Timer.end for the firing f. It frees the place of a timer that will
// not fire again.
func (d *Driver[T]) End(f Firing[T], ran int) (more bool) {
	if f.last {
		d.CancelLife(f.Timer, f.Gen)
		return false
	}
	return f.Timer.end(f.Gen, ran)
}
