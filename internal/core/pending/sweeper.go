// SPDX-License-Identifier: MIT

package pending

import "time"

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

// sweep ends the calls whose deadline has passed, and returns how many wait.
func (t *Table) sweep() (waiting int) {
	now := t.cfg.Now()
	return t.End(func(c *Call, phase Phase) error {
		deadline := c.deadline.Load()
		if deadline == 0 {
			c.deadline.CompareAndSwap(0, now+int64(t.cfg.Timeout))
		} else if now >= deadline {
			return t.timeoutIn(phase)
		}
		return nil
	})
}
