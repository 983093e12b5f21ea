// SPDX-License-Identifier: MIT

package pending

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Each sweep reads only the calls that are new, or whose deadline is within nearTime. It scans all calls of a
// shard when the earliest other deadline is half as far away. So a shard is scanned at most twice in nearTime.
const nearTime = int64(time.Second)

// never is the scan time of a shard without distant deadlines.
const never = math.MaxInt64

// Start starts the sweeper. It must be called once at most.
func (t *Table) Start() { go t.run() }

// Stop ends a sweeper that was started, and waits for it.
func (t *Table) Stop() {
	close(t.stop)
	<-t.done
}

// Wake makes a parked sweeper run.
func (t *Table) Wake() {
	if t.parked.Load() {
		t.unpark()
	}
}

func (t *Table) unpark() {
	if t.parked.CompareAndSwap(true, false) {
		select {
		case t.wake <- struct{}{}:
		default:
		}
	}
}

func (t *Table) run() {
	defer close(t.done)
	period := t.cfg.SweepPeriod
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for {
		var due time.Time
		select {
		case <-t.stop:
			return
		case due = <-ticker.C:
		}
		var next time.Duration
		if t.cfg.OnSweep != nil {
			next = t.cfg.OnSweep(due)
		}
		t.releaseUnused()
		if t.sweep() > 0 || next == period {
			continue
		}
		// Park. A call that begins after the second sweep sees parked.
		t.parked.Store(true)
		if t.sweep() > 0 {
			t.parked.Store(false)
			continue
		}
		ticker.Stop()
		mayRelease := t.records.Load() > Shards*(keptCalls+1) // each shard also has its hot call
		if next == 0 && mayRelease {
			next = releasePeriod
		}
		if scanAt := t.nextScan(); scanAt != never {
			untilScan := max(time.Duration(scanAt-t.cfg.Now()), period)
			next = min(cmp.Or(next, untilScan), untilScan)
		}
		if next > 0 {
			ticker.Reset(next)
		}
		select {
		case <-t.stop:
			return
		case <-t.wake:
		case <-ticker.C:
			t.parked.Store(false)
		}
		ticker.Reset(period)
	}
}

// sweep ends the calls whose deadline has passed, and returns how many have a near deadline.
func (t *Table) sweep() (near int) {
	now := t.cfg.Now()
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		near += t.sweepLocked(s, now)
		s.mu.Unlock()
	}
	return near
}

// nextScan returns the earliest scan time of the shards, or never.
func (t *Table) nextScan() int64 {
	earliest := int64(never)
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		earliest = min(earliest, s.scanAt)
		s.mu.Unlock()
	}
	return earliest
}

func (t *Table) sweepLocked(s *shard, now int64) (near int) {
	if now >= s.scanAt {
		s.scanAt = never
		for _, c := range s.all {
			if c != nil && c.IsWaiting() {
				s.watchLocked(c)
			}
		}
	}
	if hot := s.hotCall(); hot != nil && hot.IsWaiting() { // Begin has taken it without the lock
		s.watchLocked(hot)
	}
	s.watched = slices.DeleteFunc(s.watched, func(c *Call) bool {
		c.isWatched = t.checkLocked(s, c, now)
		return !c.isWatched
	})
	return len(s.watched)
}

func (s *shard) watchLocked(c *Call) {
	if !c.isWatched {
		c.isWatched = true
		s.watched = append(s.watched, c)
	}
}

// checkLocked ends c if its deadline has passed. It reports whether the next sweep must check c again.
func (t *Table) checkLocked(s *shard, c *Call, now int64) (isNear bool) {
	var deadline int64
	waits := t.endLocked(s, c, func(c *Call, phase Phase) error {
		if c.deadline.Load() == 0 {
			c.deadline.CompareAndSwap(0, now+int64(t.cfg.Timeout))
		}
		if deadline = c.deadline.Load(); deadline != 0 && now >= deadline {
			return t.timeoutIn(phase)
		}
		return nil
	})
	if waits && deadline-now > nearTime {
		s.scanAt = min(s.scanAt, deadline-nearTime/2)
		return false
	}
	return waits
}
