// SPDX-License-Identifier: MIT

// Package admission decides when a gate takes a login: the login queue, retry times, and the cap on sessions after an overload.
package admission

import (
	"container/list"
	"context"
	"math"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/overload"
)

// A Queue makes logins wait while the node is overloaded. An overload that the logins have
// caused themselves ends during that pause, so they are refused only if it continues without them.
//
// A flood would build a long backlog before the node notices the overload. The queue therefore also
// limits the running logins to a loginWindow, and releases waiting ones at a loginPace.
type Queue struct {
	overloaded func() bool // called without mu
	capacity   [loginStages]int

	mu         sync.Mutex
	waiting    [loginStages]list.List // of chan struct{}, which is closed on release
	pausedAt   time.Time              // start of the overload, or zero
	releasing  bool                   // a call of release is scheduled
	formed     time.Time              // when the first of the waiting logins came
	signUps    recentCount            // that release has started
	emptied    time.Time              // when release last left the queue empty
	rushEnds   time.Time              // see rushTime; zero before the first login at AtReturn
	window     loginWindow
	pace       loginPace
	hasSignUps bool // a request has come to AtSignUp, so the server has such routes
}

// A Stage is a point at which a login can wait. The queue releases lower stages first, because the
// node has done more work for them. Within a stage, it releases the oldest login first.
type Stage int

const (
	atRejoin    Stage = iota // a sign-up after its slow work, which an overload does not pause
	AtHandshake              // the hello at the gate
	// AtReturn is AtEndpoint after a handover, with the newest login first. A client whose resume has
	// just failed logs in again, and would otherwise wait behind all others a second time.
	AtReturn
	AtEndpoint // the request to /login
	AtSignUp   // a request to a route of Gate.Guard
	loginStages
)

const (
	// MaxWait limits the wait at each stage. It is half of the clients' shortest timeout.
	MaxWait = 5 * time.Second
	// The queue releases logins once per releaseEvery.
	releaseEvery = 10 * time.Millisecond
	// paceLifetime is how long an empty queue keeps its pace.
	paceLifetime = time.Second
	// rushTime is how long the pace of logins ignores the scheduler latency. Few players are online yet.
	rushTime = 5 * time.Second
	// maxReturning limits the waiting logins. A successor holds as many requests before its start.
	maxReturning = 10_000
)

// Init takes Limits.Pending. Waiting handshakes count as pending, and leave half of that to resumes.
func (q *Queue) Init(pending int, overloaded func() bool) {
	if pending < 0 {
		pending = math.MaxInt32
	}
	q.capacity = [...]int{
		atRejoin: math.MaxInt, AtHandshake: pending / 2, AtReturn: max(pending, maxReturning), AtEndpoint: pending, AtSignUp: pending,
	}
	q.overloaded = overloaded
	q.window.size = minWindow
}

// Wait blocks until a login may proceed, and the caller must then call Leave. It reports false after
// MaxWait, or when ctx ends. It reports false at once if the queue is full, or if the overload
// has already lasted MaxWait.
func (q *Queue) Wait(ctx context.Context, stage Stage) bool {
	overloaded := q.overloaded()
	q.mu.Lock()
	q.noteLocked(overloaded)
	q.noteStageLocked(stage)
	if !overloaded && q.lenLocked() == 0 && q.window.running < minWindow {
		q.window.enter(time.Now())
		q.mu.Unlock()
		return true
	}
	if q.refusingLocked() || q.waiting[stage].Len() >= q.capacity[stage] {
		q.mu.Unlock()
		return false
	}
	released := make(chan struct{})
	place := q.waiting[stage].PushBack(released)
	if !q.releasing {
		q.beginLocked()
	}
	q.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()
	select {
	case <-released:
	case <-ctx.Done():
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	select {
	case <-released:
		return true
	default:
		q.waiting[stage].Remove(place)
		return false
	}
}

func (q *Queue) Leave() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.window.leave(time.Now())
}

// Rejoin is Wait for a login that has left in the middle of its work, and must not be rejected.
func (q *Queue) Rejoin(ctx context.Context) {
	if q.Wait(ctx, atRejoin) {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.window.enter(time.Now())
}

// Refusing reports whether the node has been overloaded for MaxWait, although logins were paused.
// It must be called regularly, so that the queue notices the end of an overload without a login.
func (q *Queue) Refusing() bool {
	overloaded := q.overloaded()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.noteLocked(overloaded)
	return q.refusingLocked()
}

// PauseSince backdates the current overload, for tests in real time.
func (q *Queue) PauseSince(start time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.pausedAt = start
}

// Flooded reports whether so many logins wait that a further delay of milliseconds is of no account.
func (q *Queue) Flooded() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.lenLocked() > minWindow || q.refusingLocked()
}

// RejectsSignUps reports whether a new sign-up would probably be rejected, at once or after its wait. It
// reserves 1/8 of the capacity for the requests that have been accepted, but do not wait yet.
func (q *Queue) RejectsSignUps() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	waiting := q.waiting[AtSignUp].Len()
	nearlyFull := waiting >= q.capacity[AtSignUp]-q.capacity[AtSignUp]/8
	knowsRate := time.Since(q.formed) > time.Second
	tooSlow := knowsRate && waiting > minWindow+int(q.signUps.at(time.Now()))
	hasNoPlace := nearlyFull || tooSlow || q.refusingLocked()
	return q.hasSignUps && hasNoPlace
}

func (q *Queue) refusingLocked() bool {
	return !q.pausedAt.IsZero() && time.Since(q.pausedAt) >= MaxWait
}

func (q *Queue) noteLocked(overloaded bool) {
	switch {
	case !overloaded:
		q.pausedAt = time.Time{}
	case q.pausedAt.IsZero():
		q.pausedAt = time.Now()
	}
}

func (q *Queue) noteStageLocked(stage Stage) {
	switch {
	case stage == AtSignUp:
		q.hasSignUps = true
	case stage == AtReturn && q.rushEnds.IsZero():
		q.rushEnds = time.Now().Add(rushTime)
	}
}

func (q *Queue) lenLocked() (count int) {
	for stage := range q.waiting {
		count += q.waiting[stage].Len()
	}
	return count
}

// beginLocked starts the releases for the first waiting login.
func (q *Queue) beginLocked() {
	q.window.beginQueue(time.Now())
	if time.Since(q.emptied) > paceLifetime {
		q.pace.reset()
	}
	q.releasing, q.formed = true, time.Now()
	time.AfterFunc(releaseEvery, q.release)
}

// release lets logins proceed. It repeats while logins wait.
func (q *Queue) release() {
	latency := overload.Latency()
	overloaded := q.overloaded()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.noteLocked(overloaded)
	if time.Now().After(q.rushEnds) {
		q.pace.observe(latency)
	}
	ready := q.lenLocked()
	if overloaded {
		q.window.shrink()
		ready = q.waiting[atRejoin].Len()
	}
	if ready > 0 {
		free := q.window.free(time.Now())
		count := q.pace.grant(min(ready, free))
		if count == free && ready > free {
			q.window.noteLimit()
		}
		q.startLocked(count)
	}
	if q.lenLocked() == 0 {
		q.releasing, q.emptied = false, time.Now()
		return
	}
	time.AfterFunc(releaseEvery, q.release)
}

// startLocked releases the first count logins.
func (q *Queue) startLocked(count int) {
	now := time.Now()
	for stage := range loginStages {
		for waiting := &q.waiting[stage]; count > 0 && waiting.Len() > 0; count-- {
			next := waiting.Front()
			if stage == AtReturn {
				next = waiting.Back()
			}
			released, _ := waiting.Remove(next).(chan struct{})
			close(released)
			q.window.enter(now)
			if stage == AtSignUp {
				q.signUps.add(now)
			}
		}
	}
}
