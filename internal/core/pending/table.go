// SPDX-License-Identifier: MIT

package pending

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

// Config configures a Table. All fields but OnBurst and OnSweep are required.
type Config struct {
	// Now returns monotonic nanoseconds.
	Now func() int64
	// Timeout is that of a call without a deadline.
	Timeout time.Duration
	// SweepPeriod is the time between two sweeps. A call may end up to two periods after its deadline.
	SweepPeriod time.Duration
	// NewCall returns the Call in a new record.
	NewCall func() *Call
	// ErrTimeout is the error of a call that reaches its deadline, and ErrShed is that in the phase Shed.
	ErrTimeout, ErrShed error
	// OnBurst is called when the table grows to BurstCalls records, without those that were made for a Listener.
	OnBurst func()
	// OnSweep is called before each sweep, with the time at which it was due. It returns the time until the next
	// sweep if no call needs one, or 0 for none.
	OnSweep func(due time.Time) (next time.Duration)
}

// Table owns the calls of a node. Deadlines are swept, so a call costs no timer. The sweeper runs after a call
// has begun and while a deadline is near, and parks otherwise. Any goroutine may call the methods.
type Table struct {
	cfg    Config
	parked atomic.Bool
	wake   chan struct{}
	stop   chan struct{}
	done   chan struct{}

	shards [Shards]shard

	records      atomic.Int64 // of all shards; written only when a record is made or dropped
	burstRecords atomic.Int64 // those of them with Call.inBurst
	releasedAt   int64        // the time of the last releaseUnused; owned by the sweeper
}

const (
	// Shards is the number of shards. Call.Number()>>32 modulo Shards is a call's shard.
	Shards = 64
	// BurstCalls is the number of records from which the table reports a burst.
	BurstCalls = 2048
	// A shard drops the free records above keptCalls that it has not needed for releasePeriod.
	keptCalls     = 4
	releasePeriod = 10 * time.Second
)

type shard struct {
	// hot is a *Call that Begin can take without the lock, unless it is busy. An atomic.Pointer would add to
	// the compile time of games.
	hot   unsafe.Pointer
	mu    sync.Mutex
	all   []*Call // by index / Shards; nil where abandoned
	free  []*Call
	holes []hole
	// watched are the calls that the next sweep reads. scanAt is when the others need that; see nearTime.
	watched []*Call
	scanAt  int64
	// unneeded is the least length of free since the last releaseUnused.
	unneeded int
	// serial is the highest one of the slots that were cut from all. New slots continue from it.
	serial uint32
	_      [60]byte // a whole number of cache lines
}

func (s *shard) hotCall() *Call { return (*Call)(atomic.LoadPointer(&s.hot)) }

// hole is the slot of a dropped call, with that call's last serial.
type hole struct{ slot, serial uint32 }

// NewTable returns a table whose sweeper is not running.
func NewTable(cfg Config) *Table {
	return &Table{cfg: cfg, wake: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{})}
}

// Begin returns a waiting call. The hash of the caller chooses the shard. deadline is 0 for Config.Timeout.
// onEnd may be nil.
func (t *Table) Begin(callerHash uint32, deadline int64, onEnd Listener) *Call {
	s := &t.shards[callerHash%Shards]
	c := s.hotCall()
	if c == nil || !c.busy.CompareAndSwap(false, true) {
		c = t.beginSlow(s, callerHash%Shards, deadline, onEnd)
	} else {
		c.begin(deadline, onEnd)
	}
	t.Wake()
	return c
}

// beginSlow takes a call from the free list, or makes one.
func (t *Table) beginSlow(s *shard, index uint32, deadline int64, onEnd Listener) (c *Call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.free); n > 0 {
		c = s.free[n-1]
		s.free = s.free[:n-1]
		s.unneeded = min(s.unneeded, n-1)
	} else {
		c = t.newCallLocked(s, index, onEnd == nil)
	}
	c.begin(deadline, onEnd) // under the lock, so that no sweep takes c for a call that has ended
	s.watchLocked(c)
	if s.hotCall() == nil {
		c.busy.Store(true)
		atomic.StorePointer(&s.hot, unsafe.Pointer(c))
	}
	return c
}

func (t *Table) newCallLocked(s *shard, index uint32, blocks bool) *Call {
	t.records.Add(1)
	if blocks && t.burstRecords.Add(1) == BurstCalls && t.cfg.OnBurst != nil {
		t.cfg.OnBurst()
	}
	c := t.cfg.NewCall()
	c.Ended, c.inBurst = make(chan struct{}, 1), blocks
	if n := len(s.holes); n > 0 {
		hole := s.holes[n-1]
		s.holes = s.holes[:n-1]
		c.index = hole.slot*Shards + index
		c.serial = hole.serial // C4
		s.all[hole.slot] = c
		return c
	}
	c.index = uint32(len(s.all))*Shards + index
	c.serial = max(s.serial, 1)
	s.all = append(s.all, c)
	return c
}

// dropLocked leaves a call that is abandoned or free to the garbage collector.
func (t *Table) dropLocked(s *shard, c *Call) {
	t.records.Add(-1)
	if c.inBurst {
		t.burstRecords.Add(-1)
	}
	if s.hotCall() == c {
		atomic.StorePointer(&s.hot, nil)
	}
	s.holes = append(s.holes, hole{slot: c.index / Shards, serial: uint32(c.state.Load() >> 8)})
	s.all[c.index/Shards] = nil
}

// Recycle frees a call that is done. It stays done until Begin.
func (t *Table) Recycle(c *Call) {
	c.Err, c.OnEnd = nil, nil
	s := &t.shards[c.index%Shards]
	if s.hotCall() == c {
		c.busy.Store(false)
		return
	}
	s.mu.Lock()
	s.free = append(s.free, c)
	s.mu.Unlock()
}

// Abandon is called by a caller that stops waiting. It sets Err as if the deadline had passed. It reports false
// if the call has ended already; the caller must then receive from Ended.
func (t *Table) Abandon(c *Call) bool {
	for state := c.state.Load(); Phase(state).waits(); state = c.state.Load() {
		if c.abandonAt(state) {
			c.Err = t.timeoutIn(Phase(state))
			s := &t.shards[c.index%Shards]
			s.mu.Lock()
			t.dropLocked(s, c)
			s.mu.Unlock()
			return true
		}
	}
	return false
}

func (t *Table) timeoutIn(phase Phase) error {
	if phase == Shed {
		return t.cfg.ErrShed
	}
	return t.cfg.ErrTimeout
}

// Find returns the call whose current attempt has that number, or nil.
func (t *Table) Find(number uint64) *Call {
	index, serial := uint32(number>>32), uint32(number)
	s := &t.shards[index%Shards]
	s.mu.Lock()
	defer s.mu.Unlock()
	slot := int(index / Shards)
	if slot >= len(s.all) || s.all[slot] == nil || s.all[slot].state.Load()>>8 != uint64(serial) {
		return nil
	}
	return s.all[slot]
}

// End abandons each waiting call for which cause returns an error, and returns how many calls still wait. cause
// runs under a lock. It may read only atomic fields, because the call can end and be reused meanwhile. End then
// ignores its result.
func (t *Table) End(cause func(*Call, Phase) error) (waiting int) {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		for _, c := range s.all {
			if c != nil && t.endLocked(s, c, cause) {
				waiting++
			}
		}
		s.mu.Unlock()
	}
	return waiting
}

func (t *Table) endLocked(s *shard, c *Call, cause func(*Call, Phase) error) (waits bool) {
	for state := c.state.Load(); Phase(state).waits(); state = c.state.Load() {
		err := cause(c, Phase(state))
		if err == nil {
			return true
		}
		if c.abandonAt(state) {
			t.dropLocked(s, c)
			c.Settle(err)
			break
		}
	}
	return false
}

// releaseUnused shrinks the table after a burst, because a scan reads all records.
func (t *Table) releaseUnused() {
	now := t.cfg.Now()
	if now-t.releasedAt < int64(releasePeriod) {
		return
	}
	t.releasedAt = now
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		if s.unneeded > keptCalls {
			t.shrinkLocked(s, s.unneeded-keptCalls)
		}
		s.unneeded = len(s.free)
		s.mu.Unlock()
	}
}

// shrinkLocked drops the n free calls with the highest slots, and cuts the empty slots from the end of the shard.
func (t *Table) shrinkLocked(s *shard, n int) {
	slices.SortFunc(s.free, func(a, b *Call) int { return cmp.Compare(b.index, a.index) })
	for _, c := range s.free[:n] {
		t.dropLocked(s, c)
	}
	s.free, s.watched = slices.Clone(s.free[n:]), slices.Clone(s.watched)

	end := len(s.all)
	for end > 0 && s.all[end-1] == nil {
		end--
	}
	s.all = slices.Clone(s.all[:end])
	var holes []hole
	for _, hole := range s.holes {
		if int(hole.slot) < end {
			holes = append(holes, hole)
		} else {
			s.serial = max(s.serial, hole.serial)
		}
	}
	s.holes = holes
}
