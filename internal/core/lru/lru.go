// SPDX-License-Identifier: MIT

// Package lru finds the objects that have not been used recently. [Use] finds those that are idle for a time.
// [List] finds those that exceed a bound on their number or size. Neither takes a lock for an ordinary use.
//
// A List is an approximate LRU cache, like that of Redis: it evicts the least recently used of a sample of
// entries. The order is exact for up to sampleSize entries.
//
// An eviction is a request, which an object may refuse:
//
//	out ──Add──> listed ──Evict──> leaving ──Stay──> busy or failed
//	               ^                  │                    │
//	               └──────Touch───────┘                    │
//	               └────────Retry, or Touch if busy────────┘        Remove leads from each state to out.
//
// # Invariants
//
//	LR1  Only a listed entry is evicted, and it is listed again only by Add, Touch or Retry. So evictions
//	     never cause each other.
//	LR2  A failed entry is listed again only after its backoff, however often it is used.
//	LR3  When no method runs, the totals are those of the entries that are neither out nor leaving.
//	LR4  A method that raises a total or lists an entry evicts entries until the totals are within the bounds,
//	     or only its own entry is listed. Concurrent calls on a list with several shards can each evict one more.
package lru

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/core/stripe"
)

// Owner is the object of an entry. Its methods must not block, or call the list.
type Owner interface {
	// Evict asks the object to leave. It must answer with Remove, Stay or Touch.
	Evict()
	// RetryAfter must call List.Retry after d.
	RetryAfter(d time.Duration)
}

// Entry is an object's place in a List. The zero Entry is out. Only one goroutine at a time may call Add, Touch,
// Stay and Remove for an entry.
type Entry struct {
	usedAt atomic.Int64
	state  atomic.Uint32 // written under the shard's lock, like the following fields

	stays        uint8 // how often the object has stayed; sets its backoff
	retryArmed   bool
	retryIsEarly bool // RetryAfter was called before the last failure
	index        int  // in shard.listed
	size         int64
	shard        *shard // constant after the first Add
	owner        Owner
}

// Size returns the size of the last Add or Touch.
func (e *Entry) Size() int64 { return e.size }

// The states of an entry.
const (
	out uint32 = iota
	listed
	leaving
	busy
	failed
)

// The backoff of an object that stays doubles from FirstStay up to LongestStay.
const (
	FirstStay   = time.Second
	LongestStay = time.Minute
)

const (
	sampleSize = 16
	// A list uses one more shard for each shardSize entries, so that a sample is a fair one.
	shardSize = 256
	maxShards = 32 // each Add reads the totals of all shards
)

// List bounds the number and the total size of its entries.
type List struct {
	maxCount int64
	maxSize  int64
	shards   []shard
}

type shard struct {
	count   atomic.Int64 // written under mu, like size and leaving
	size    atomic.Int64
	leaving atomic.Int64

	mu     sync.Mutex
	listed []*Entry
	_      [8]byte
}

// New returns an empty list. A bound of 0 means none.
func New(maxCount int, maxSize int64) *List {
	return &List{maxCount: int64(maxCount), maxSize: maxSize, shards: make([]shard, min(stripe.Count(), maxShards))}
}

// Totals returns the number and size of the entries that count toward the bounds (LR3).
func (l *List) Totals() (count, size int64) {
	for i := range l.shards {
		count += l.shards[i].count.Load()
		size += l.shards[i].size.Load()
	}
	return count, size
}

// Leaving returns the number of evictions that have no answer yet.
func (l *List) Leaving() (count int64) {
	for i := range l.shards {
		count += l.shards[i].leaving.Load()
	}
	return count
}

func (l *List) isOver() bool {
	count, size := l.Totals()
	tooMany := l.maxCount > 0 && count > l.maxCount
	tooLarge := l.maxSize > 0 && size > l.maxSize
	return tooMany || tooLarge
}

// Add lists an entry in any state. now is the time of the use, on any monotonic clock.
func (l *List) Add(e *Entry, owner Owner, now time.Duration, size int64) {
	if e.shard == nil {
		count, _ := l.Totals()
		e.shard = &l.shards[rand.IntN(min(1+int(count)/shardSize, len(l.shards)))]
		e.owner = owner
	}
	e.stamp(now)
	e.shard.mu.Lock()
	e.setLocked(listed, size)
	e.shard.mu.Unlock()
	l.trim(e)
}

// stamp advances usedAt even if the clock stands still.
func (e *Entry) stamp(now time.Duration) { e.usedAt.Store(max(int64(now), e.usedAt.Load()+1)) }

// Touch notes a use of an entry, and its current size.
func (l *List) Touch(e *Entry, now time.Duration, size int64) {
	e.stamp(now)
	state := e.state.Load()
	keepsState := state == listed || state == failed // LR2
	if state == out || keepsState && size == e.size {
		return
	}
	e.shard.mu.Lock()
	mayExceed := size > e.size || e.state.Load() != listed
	if e.state.Load() == failed {
		e.setLocked(failed, size)
	} else {
		e.setLocked(listed, size)
	}
	e.shard.mu.Unlock()
	if mayExceed {
		l.trim(e)
	}
}

// Stay notes that an object has not left, and evicts others instead. hasFailed reports that it has tried to
// leave. Otherwise it was busy, and Stay does nothing unless the entry is still leaving.
func (l *List) Stay(e *Entry, hasFailed bool) {
	if state := e.state.Load(); state == out || state != leaving && !hasFailed {
		return
	}
	e.shard.mu.Lock()
	if hasFailed {
		e.setLocked(failed, e.size)
	} else {
		e.setLocked(busy, e.size)
	}
	if e.retryArmed {
		e.retryIsEarly = hasFailed
	} else {
		e.retryLaterLocked()
	}
	e.shard.mu.Unlock()
	l.trim(e)
}

func (e *Entry) retryLaterLocked() {
	backoff := FirstStay << e.stays
	if backoff < LongestStay {
		e.stays++
	}
	e.retryArmed = true
	e.retryIsEarly = false
	e.owner.RetryAfter(min(backoff, LongestStay))
}

// Retry lists an entry that has stayed. Any goroutine may call it.
func (l *List) Retry(e *Entry) {
	e.shard.mu.Lock()
	e.retryArmed = false
	state := e.state.Load()
	hasStayed := state == busy || state == failed
	switch {
	case hasStayed && e.retryIsEarly:
		e.retryLaterLocked()
	case hasStayed:
		e.moveLocked(listed)
	}
	e.shard.mu.Unlock()
	l.trim(nil)
}

// Remove takes out an entry in any state.
func (l *List) Remove(e *Entry) {
	if e.state.Load() == out {
		return
	}
	e.shard.mu.Lock()
	defer e.shard.mu.Unlock()
	e.setLocked(out, 0)
	e.stays = 0
}

func isCounted(state uint32) bool { return state != out && state != leaving }

func (e *Entry) setLocked(state uint32, size int64) {
	if isCounted(e.state.Load()) {
		e.shard.size.Add(size - e.size)
	}
	e.size = size
	e.moveLocked(state)
}

func (e *Entry) moveLocked(to uint32) {
	s, from := e.shard, e.state.Swap(to)
	switch {
	case isCounted(to) && !isCounted(from):
		s.count.Add(1)
		s.size.Add(e.size)
	case isCounted(from) && !isCounted(to):
		s.count.Add(-1)
		s.size.Add(-e.size)
	}
	switch {
	case to == leaving:
		s.leaving.Add(1)
	case from == leaving:
		s.leaving.Add(-1)
	}
	switch {
	case to == listed && from != listed:
		e.index = len(s.listed)
		s.listed = append(s.listed, e)
	case from == listed && to != listed:
		last := len(s.listed) - 1
		s.listed[e.index] = s.listed[last]
		s.listed[e.index].index = e.index
		s.listed[last] = nil
		s.listed = s.listed[:last]
	}
}

// trim evicts entries other than own while the list exceeds a bound.
func (l *List) trim(own *Entry) {
	for l.isOver() {
		first := l.randomShard()
		var victim *Entry
		for i := 0; i < len(l.shards) && victim == nil; i++ {
			victim = l.takeVictim(&l.shards[(first+i)%len(l.shards)], own)
		}
		if victim == nil {
			return
		}
		victim.owner.Evict()
	}
}

// randomShard returns the shard of a random entry.
func (l *List) randomShard() int {
	count, _ := l.Totals()
	left := rand.Int64N(max(count, 1))
	for i := range l.shards {
		if left -= l.shards[i].count.Load(); left < 0 {
			return i
		}
	}
	return 0
}

// takeVictim moves the least recently used entry of a sample to leaving. It returns nil if there is none, or
// if the list is within its bounds by now.
func (l *List) takeVictim(s *shard, own *Entry) (victim *Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.listed) == 0 || !l.isOver() {
		return nil
	}
	for i := range min(sampleSize, len(s.listed)) {
		e := s.listed[i]
		if len(s.listed) > sampleSize {
			e = s.listed[rand.IntN(len(s.listed))]
		}
		if e != own && (victim == nil || e.usedAt.Load() < victim.usedAt.Load()) {
			victim = e
		}
	}
	if victim != nil {
		victim.moveLocked(leaving)
	}
	return victim
}
