// SPDX-License-Identifier: MIT

package sched

import "weak"

// queue holds the waiting jobs of a worker or a shard. If a method returns needsHelper, the caller must wake a
// helper for the queue (SC2).
type queue[J any] struct {
	isOwned     bool // by a worker; constant
	ownerYields atomicBool
	hasJobs     atomicBool // written under mu

	mu        mutex
	jobs      ring[J]
	hasHelper bool
}

// maxStolen bounds the time for which a helper holds the lock.
const maxStolen = 512

func (q *queue[J]) isEmpty() bool { return !q.hasJobs.Load() }

func (q *queue[J]) push(job *J) (needsHelper bool) {
	q.mu.Lock()
	q.jobs.push(job)
	needsHelper = q.changedLocked()
	q.mu.Unlock()
	return needsHelper
}

// pop moves the oldest job to out. Only the owner calls it.
func (q *queue[J]) pop(out *J) (found bool) {
	q.mu.Lock()
	if found = q.jobs.length > 0; found {
		q.jobs.pop(out)
	}
	if q.jobs.length == 0 {
		q.hasJobs.Store(false)
	}
	q.mu.Unlock()
	return found
}

// steal is called by the queue's helper. It moves the oldest job to first, and further jobs to rest.
func (q *queue[J]) steal(first *J, rest *ring[J]) (found, needsHelper bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.hasHelper = false
	if q.jobs.length == 0 || q.ownerYields.Load() {
		return false, false
	}
	count := q.jobs.length
	if q.isOwned {
		count = (count + 1) / 2
	}
	q.jobs.pop(first)
	for range min(count, maxStolen) - 1 {
		q.jobs.pop(rest.extend())
	}
	return true, q.changedLocked()
}

// adopt exchanges jobs with the ring of the queue, which must be empty.
func (q *queue[J]) adopt(jobs *ring[J]) (needsHelper bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.jobs, *jobs = *jobs, q.jobs
	return q.changedLocked()
}

func (q *queue[J]) claimHelper() (needsHelper bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.changedLocked()
}

func (q *queue[J]) changedLocked() (needsHelper bool) {
	hasJobs := q.jobs.length > 0
	if q.hasJobs.Load() != hasJobs {
		q.hasJobs.Store(hasJobs)
	}
	if !hasJobs || q.hasHelper {
		return false
	}
	q.hasHelper = true
	return true
}

// ring is a FIFO queue that grows.
type ring[J any] struct {
	items  []J // a power of two, or none
	head   int
	length int

	kept  []J               // the buffer of keptItems, once the ring has outgrown it
	spare weak.Pointer[[]J] // the longer buffer of the last burst
}

// An empty ring releases its buffer if that is longer than keptItems. The next burst takes it again, unless
// the garbage collector has freed it.
const (
	firstItems = 8
	keptItems  = 128
)

func (r *ring[J]) push(job *J) { *r.extend() = *job }

// extend appends a zero job.
func (r *ring[J]) extend() *J {
	if r.length == len(r.items) {
		r.grow()
	}
	r.length++
	return &r.items[(r.head+r.length-1)&(len(r.items)-1)]
}

func (r *ring[J]) grow() {
	items := r.longerBuffer()
	wrapped := copy(items, r.items[r.head:])
	copy(items[wrapped:], r.items[:r.head])
	if len(r.items) == keptItems {
		clear(r.items)
		r.kept = r.items
	}
	r.items, r.head = items, 0
}

func (r *ring[J]) longerBuffer() []J {
	if spare := r.spare.Value(); spare != nil && len(r.items) == keptItems {
		return *spare
	}
	return make([]J, max(firstItems, 2*len(r.items)))
}

// pop moves the oldest job to out. The ring must not be empty.
func (r *ring[J]) pop(out *J) {
	var zero J
	*out = r.items[r.head]
	r.items[r.head] = zero
	r.head = (r.head + 1) & (len(r.items) - 1)
	r.length--
	if r.length == 0 && len(r.items) > keptItems {
		r.release()
	}
}

func (r *ring[J]) release() {
	spare := r.items
	r.items, r.head, r.spare = r.kept, 0, weak.Make(&spare)
}
