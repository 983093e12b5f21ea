// SPDX-License-Identifier: MIT

// Each kind has one queue for first attempts and one for retries, so neither a busy kind nor failing actors
// delay the others.

package due

import (
	"context"
	"maps"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
)

const (
	// maxQueued bounds the memory of a queue. Later rounds find the other actors again.
	maxQueued = 10_000
	// Running calls count as hanging, and give up their slots, every slotsLast. First attempts also do so when
	// none has returned for stallAfter. A busy database still completes calls, and so limits the rate.
	slotsLast  = time.Second
	stallAfter = 100 * time.Millisecond
)

// actor is an actor that is due. Scheduler.mu guards all fields but ref.
type actor struct {
	ref     troupe.Ref
	stored  time.Time
	foundBy *Round
	busy    bool // it is queued, or Wake is running
	tries   int
	retryAt time.Time
}

type queueKey struct {
	kind    string
	retries bool
}

type queue struct {
	queueKey
	waiting []*actor // guarded by Scheduler.mu
	added   chan struct{}
}

// A Round collects the actors that are due. Only Scheduler.Find may use it.
type Round struct {
	// More means that due actors were left out. The next round then begins as soon as a queue is empty.
	More bool

	scheduler *Scheduler
	ctx       context.Context // of Run
	began     time.Time
	took      time.Duration
	found     bool
	misdated  bool // it has found a time that a wrong clock has left
}

// Wake queues an actor, unless it is queued or waits for a retry. A new stored time ends the actor's backoff.
func (r *Round) Wake(ref troupe.Ref, stored time.Time) {
	s := r.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	r.found = true
	a := s.actors[ref]
	hasNewTime := a != nil && !a.busy && a.foundBy != r && !a.stored.Equal(stored)
	if a == nil || hasNewTime {
		a = &actor{ref: ref, stored: stored}
	}
	a.foundBy = r
	if a.busy || r.began.Before(a.retryAt) {
		return
	}
	key := queueKey{ref.Kind, !a.retryAt.IsZero()}
	q := s.queues[key]
	if q == nil {
		q = &queue{queueKey: key, added: make(chan struct{}, 1)}
		s.queues[key] = q
		s.running.Go(func() { s.serve(r.ctx, q) })
	}
	if !q.retries && len(q.waiting) >= maxQueued {
		r.More = true
		return
	}
	a.busy = true
	s.actors[ref] = a
	q.waiting = append(q.waiting, a)
	signal(q.added)
}

// Woken returns how many actors of the last round have been woken. A query without paging must read past them.
func (r *Round) Woken() int {
	s := r.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.actors) - s.queuedLocked()
}

// queuedLocked counts the actors that wait for their first attempt.
func (s *Scheduler) queuedLocked() (count int) {
	for _, q := range s.queues {
		if !q.retries {
			count += len(q.waiting)
		}
	}
	return count
}

// Resume restarts the backoff of all actors, so that the next round wakes those that are still due.
func (s *Scheduler) Resume() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.actors {
		if a.tries > 0 {
			a.tries, a.retryAt = 0, time.Unix(0, 0) // not zero: the actor stays among the retries
		}
	}
}

// forgetMissing forgets the actors that are no longer due.
func (s *Scheduler) forgetMissing(r *Round) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.actors, func(_ troupe.Ref, a *actor) bool { return a.foundBy != r && !a.busy })
}

// serve wakes the actors of a queue until ctx ends.
func (s *Scheduler) serve(ctx context.Context, q *queue) {
	var slots chan struct{}
	var slotsEnd time.Time
	for a := s.take(ctx, q); a != nil; a = s.take(ctx, q) {
		wait := time.Until(slotsEnd)
		if !q.retries {
			wait = min(wait, stallAfter)
		}
		select {
		case slots <- struct{}{}:
		case <-time.After(wait):
			slots, slotsEnd = make(chan struct{}, s.AtOnce), time.Now().Add(slotsLast)
			slots <- struct{}{}
		}
		release, err := Admit(ctx, s.memory, a.ref)
		if err != nil {
			return
		}
		held := slots
		s.running.Go(func() {
			s.wake(ctx, a)
			release()
			<-held
		})
	}
}

// take waits for the next actor of a queue. It returns nil when ctx has ended.
func (s *Scheduler) take(ctx context.Context, q *queue) *actor {
	for ctx.Err() == nil {
		s.mu.Lock()
		if len(q.waiting) > 0 {
			a := q.waiting[0]
			q.waiting[0], q.waiting = nil, q.waiting[1:]
			s.mu.Unlock()
			return a
		}
		s.mu.Unlock()
		if !q.retries {
			signal(s.drained)
		}
		select {
		case <-q.added:
		case <-ctx.Done():
		}
	}
	return nil
}

func (s *Scheduler) wake(ctx context.Context, a *actor) {
	call, cancel := context.WithTimeout(ctx, s.Timeout)
	err := s.Wake(call, a.ref)
	cancel()
	s.mu.Lock()
	isRetry := a.tries > 0
	a.busy, a.retryAt = false, time.Now().Add(s.Retry.Pause(a.tries))
	a.tries++
	s.mu.Unlock()
	if err != nil && isRetry { // one failure is usual while a node stops
		s.warn(ctx, "troupe: failed to wake an actor that is due, will retry", "actor", a.ref, "err", err)
	}
}

// Admit is memory.Admit, but memory may be nil.
func Admit(ctx context.Context, memory memlimit.Wakeups[troupe.Ref], actor troupe.Ref) (done func(), err error) {
	if memory == nil {
		return func() {}, nil
	}
	return memory.Admit(ctx, actor)
}
