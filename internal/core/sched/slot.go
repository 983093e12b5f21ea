// SPDX-License-Identifier: MIT

// Slots, and the timer that takes a job out of the slot of a slow or blocked worker (SC3).
//
// The check never overlooks a full slot. Add fills the slot before it reads Worker.listed, and the check clears
// listed before it reads the slot. So either the check sees the job, or Add lists the worker again. shard.period
// and checker.period are ordered in the same way. The timer does not run while no worker is listed.

package sched

import (
	"slices"
	"time"
)

const (
	// CheckPeriod is the time between two checks of the slots.
	CheckPeriod = 500 * time.Microsecond
	// LentCheckPeriod replaces it while only lent workers use their slots. A gateway lends its reader
	// only while handlers are fast, and each check costs about as much as a client's message.
	LentCheckPeriod = 5 * time.Millisecond
)

// slot holds the job that a worker runs next. Only that worker fills it. job belongs to the worker while the
// slot is empty, and then to the goroutine that changes the state from full.
type slot[J any] struct {
	state atomicUint32 // the number of uses times slotUse, plus the phase
	job   J
}

const (
	slotEmpty = iota
	slotFull
	slotEmptying // takeAway copies the job
	slotPhases   = 3
	slotUse      = 4
)

func (s *slot[J]) isFull() bool { return s.state.Load()&slotPhases == slotFull }

// put reports false if the slot is not empty.
func (s *slot[J]) put(job *J) bool {
	state := s.state.Load()
	if state&slotPhases != slotEmpty {
		return false
	}
	s.job = *job
	s.state.Store(state + slotUse + slotFull)
	return true
}

// take moves the job to out, if there is one. Only the slot's worker calls it.
func (s *slot[J]) take(out *J) bool {
	state := s.state.Load()
	if state&slotPhases != slotFull || !s.state.CompareAndSwap(state, state-slotFull) {
		return false
	}
	var zero J
	*out = s.job
	s.job = zero
	return true
}

// takeAway is take for other goroutines.
func (s *slot[J]) takeAway(out *J) bool {
	state := s.state.Load()
	if state&slotPhases != slotFull || !s.state.CompareAndSwap(state, state-slotFull+slotEmptying) {
		return false
	}
	var zero J
	*out = s.job
	s.job = zero
	s.state.Store(state - slotFull)
	return true
}

// checker is the timer that runs checkSlots.
type checker struct {
	period atomicInt64 // of the timer while it is armed or the check runs, and otherwise 0; written under mu

	mu      mutex
	timer   *time.Timer // nil until it is needed
	stopped bool
}

func (c *checker) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopped = true
	if c.timer != nil {
		c.timer.Stop()
	}
}

// shorter returns the shorter of two periods, where 0 means none.
func shorter(a, b int64) int64 {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}

// watch lists w for checkSlots, and arms the timer unless it fires soon enough.
func (s *Scheduler[J]) watch(w *Worker[J], period time.Duration) {
	home := w.home
	home.mu.Lock()
	if w.listed.Load() == 0 {
		home.watched = append(home.watched, w)
	}
	w.listed.Store(int64(period))
	home.period.Store(shorter(home.period.Load(), int64(period)))
	home.mu.Unlock()

	c := &s.checker
	isSoonEnough := func() bool { return shorter(c.period.Load(), int64(period)) == c.period.Load() }
	if isSoonEnough() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !isSoonEnough() {
		s.armLocked(int64(period))
	}
}

func (s *Scheduler[J]) armLocked(period int64) {
	c := &s.checker
	c.period.Store(period)
	switch {
	case period == 0 || c.stopped:
	case c.timer == nil:
		c.timer = time.AfterFunc(time.Duration(period), s.checkSlots)
	default:
		c.timer.Reset(time.Duration(period))
	}
}

// checkSlots passes each job that has been in a slot since the previous check to another worker.
func (s *Scheduler[J]) checkSlots() {
	for i := range s.shards {
		if home := &s.shards[i]; home.period.Load() != 0 {
			s.checkShard(home)
		}
	}
	c := &s.checker
	c.mu.Lock()
	defer c.mu.Unlock()
	if needed := s.neededPeriod(); needed != c.period.Load() {
		c.period.Store(needed) // a watch that has seen the old period is in the next result of neededPeriod
	}
	s.armLocked(s.neededPeriod())
}

func (s *Scheduler[J]) neededPeriod() (period int64) {
	for i := range s.shards {
		period = shorter(period, s.shards[i].period.Load())
	}
	return period
}

// checkShard unlists the workers that have not filled their slot since the previous check, and empties those
// slots.
func (s *Scheduler[J]) checkShard(home *shard[J]) {
	home.mu.Lock()
	defer home.mu.Unlock()
	period := int64(0)
	home.watched = slices.DeleteFunc(home.watched, func(w *Worker[J]) (isUnused bool) {
		if uses := w.slot.state.Load() / slotUse; uses != w.slotSeen {
			w.slotSeen = uses
			period = shorter(period, w.listed.Load())
			return false
		}
		w.listed.Store(0)
		s.handOverLocked(w)
		return true
	})
	home.period.Store(period)
}

// handOverLocked passes the job in the slot of w to another worker. The lock of w.home keeps that shard from counting w as
// parked before the other worker has the job (SC4).
func (s *Scheduler[J]) handOverLocked(w *Worker[J]) {
	var job J
	if w.slot.takeAway(&job) {
		s.takeLocked(w.home).start(&job)
	}
}
