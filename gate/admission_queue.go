// SPDX-License-Identifier: MIT

package gate

import (
	"container/list"
	"context"
	"math"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/overload"
)

// A loginQueue makes logins wait while the node is overloaded. An overload that the logins have
// caused themselves ends during that pause, so they are refused only if it continues without them.
//
// A flood would build a long backlog before the node notices the overload. The queue therefore also
// limits the running logins to a loginWindow, and releases waiting ones at a loginPace.
type loginQueue struct {
	overloaded func() bool // called without mu
	capacity   [loginStages]int

	mu         sync.Mutex
	waiting    [loginStages]list.List // of chan struct{}, which is closed on release
	pausedAt   time.Time              // start of the overload, or zero
	releasing  bool                   // a call of release is scheduled
	formed     time.Time              // when the first of the waiting logins came
	signUps    recentCount            // that release has started
	emptied    time.Time              // when release last left the queue empty
	rushEnds   time.Time              // see rushTime; zero before the first login at atReturn
	window     loginWindow
	pace       loginPace
	hasSignUps bool // a request has come to atSignUp, so the server has such routes
}

// A loginStage is a point at which a login can wait. The queue releases lower stages first, because the
// node has done more work for them. Within a stage, it releases the oldest login first.
type loginStage int

const (
	atRejoin    loginStage = iota // a sign-up after its slow work, which an overload does not pause
	atHandshake                   // the hello at the gate
	// atReturn is atEndpoint after a handover, with the newest login first. A client whose resume has
	// just failed logs in again, and would otherwise wait behind all others a second time.
	atReturn
	atEndpoint // the request to /login
	atSignUp   // a request to a route of Gate.Guard
	loginStages
)

const (
	// maxLoginWait limits the wait at each stage. It is half of the clients' shortest timeout.
	maxLoginWait = 5 * time.Second
	// The queue releases logins once per releaseEvery.
	releaseEvery = 10 * time.Millisecond
	// paceLifetime is how long an empty queue keeps its pace.
	paceLifetime = time.Second
)

// init takes Limits.Pending. Waiting handshakes count as pending, and leave half of that to resumes.
func (q *loginQueue) init(pending int, overloaded func() bool) {
	if pending < 0 {
		pending = math.MaxInt32
	}
	q.capacity = [...]int{
		atRejoin: math.MaxInt, atHandshake: pending / 2, atReturn: max(pending, maxReturning), atEndpoint: pending, atSignUp: pending,
	}
	q.overloaded = overloaded
	q.window.size = minWindow
}

// wait blocks until a login may proceed, and the caller must then call leave. It reports false after
// maxLoginWait, or when ctx ends. It reports false at once if the queue is full, or if the overload
// has already lasted maxLoginWait.
func (q *loginQueue) wait(ctx context.Context, stage loginStage) bool {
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

	ctx, cancel := context.WithTimeout(ctx, maxLoginWait)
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

func (q *loginQueue) leave() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.window.leave(time.Now())
}

// rejoin is wait for a login that has left in the middle of its work, and must not be rejected.
func (q *loginQueue) rejoin(ctx context.Context) {
	if q.wait(ctx, atRejoin) {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.window.enter(time.Now())
}

// refusing reports whether the node has been overloaded for maxLoginWait, although logins were paused.
// It must be called regularly, so that the queue notices the end of an overload without a login.
func (q *loginQueue) refusing() bool {
	overloaded := q.overloaded()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.noteLocked(overloaded)
	return q.refusingLocked()
}

// flooded reports whether so many logins wait that a further delay of milliseconds is of no account.
func (q *loginQueue) flooded() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.lenLocked() > minWindow || q.refusingLocked()
}

// rejectsSignUps reports whether a new sign-up would probably be rejected, at once or after its wait. It
// reserves 1/8 of the capacity for the requests that have been accepted, but do not wait yet.
func (q *loginQueue) rejectsSignUps() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	waiting := q.waiting[atSignUp].Len()
	nearlyFull := waiting >= q.capacity[atSignUp]-q.capacity[atSignUp]/8
	knowsRate := time.Since(q.formed) > time.Second
	tooSlow := knowsRate && waiting > minWindow+int(q.signUps.at(time.Now()))
	hasNoPlace := nearlyFull || tooSlow || q.refusingLocked()
	return q.hasSignUps && hasNoPlace
}

func (q *loginQueue) refusingLocked() bool {
	return !q.pausedAt.IsZero() && time.Since(q.pausedAt) >= maxLoginWait
}

func (q *loginQueue) noteLocked(overloaded bool) {
	switch {
	case !overloaded:
		q.pausedAt = time.Time{}
	case q.pausedAt.IsZero():
		q.pausedAt = time.Now()
	}
}

func (q *loginQueue) noteStageLocked(stage loginStage) {
	switch {
	case stage == atSignUp:
		q.hasSignUps = true
	case stage == atReturn && q.rushEnds.IsZero():
		q.rushEnds = time.Now().Add(rushTime)
	}
}

func (q *loginQueue) lenLocked() (count int) {
	for stage := range q.waiting {
		count += q.waiting[stage].Len()
	}
	return count
}

// beginLocked starts the releases for the first waiting login.
func (q *loginQueue) beginLocked() {
	q.window.beginQueue(time.Now())
	if time.Since(q.emptied) > paceLifetime {
		q.pace.reset()
	}
	q.releasing, q.formed = true, time.Now()
	time.AfterFunc(releaseEvery, q.release)
}

// release lets logins proceed. It repeats while logins wait.
func (q *loginQueue) release() {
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
func (q *loginQueue) startLocked(count int) {
	now := time.Now()
	for stage := range loginStages {
		for waiting := &q.waiting[stage]; count > 0 && waiting.Len() > 0; count-- {
			next := waiting.Front()
			if stage == atReturn {
				next = waiting.Back()
			}
			released, _ := waiting.Remove(next).(chan struct{})
			close(released)
			q.window.enter(now)
			if stage == atSignUp {
				q.signUps.add(now)
			}
		}
	}
}
