// SPDX-License-Identifier: MIT

package gate

import (
	"container/list"
	"context"
	"math"
	"sync"
	"time"
)

// A loginQueue makes logins wait while the node is overloaded. An overload that the logins have
// caused themselves ends during that pause, so they are refused only if it continues without them.
//
// Afterwards the queue releases the oldest logins first. It also limits the running logins to a
// window, because a flood would build a long backlog before the node notices the overload.
type loginQueue struct {
	overloaded func() bool // called without mu
	capacity   [loginStages]int

	mu       sync.Mutex
	waiting  [loginStages]list.List // of chan struct{}, which is closed on release
	pausedAt time.Time              // start of the overload, or zero
	due      time.Time              // of the next call of release, or zero if there is none
	window   int
	running  int // logins between wait and leave
}

// A loginStage is a point at which a login can wait. The queue releases lower stages first.
type loginStage int

const (
	atHandshake loginStage = iota // the node has already done the work of the endpoint
	atEndpoint
	loginStages
)

const (
	// maxLoginWait limits the wait at each stage. It is half of the clients' shortest timeout.
	maxLoginWait = 5 * time.Second
	// The queue releases logins once per releaseEvery. The window grows while releases are punctual,
	// because the running logins may only be waiting for a database. It halves when a release is
	// late, which means that the CPU is exhausted.
	releaseEvery = 10 * time.Millisecond
	minWindow    = 64
	windowStep   = 4
)

// init takes Limits.Pending. Waiting handshakes count as pending, and leave half of that to resumes.
func (q *loginQueue) init(pending int, overloaded func() bool) {
	if pending < 0 {
		pending = math.MaxInt
	}
	q.capacity[atHandshake], q.capacity[atEndpoint] = pending/2, pending
	q.overloaded = overloaded
}

// wait blocks until a login may proceed, and the caller must then call leave. It reports false after
// maxLoginWait, or when ctx ends. It reports false at once if the queue is full, or if the overload
// has already lasted maxLoginWait.
func (q *loginQueue) wait(ctx context.Context, stage loginStage) bool {
	overloaded := q.overloaded()
	q.mu.Lock()
	q.noteLocked(overloaded)
	if !overloaded && q.emptyLocked() && q.running < minWindow {
		q.running++
		q.mu.Unlock()
		return true
	}
	if q.refusingLocked() || q.waiting[stage].Len() >= q.capacity[stage] {
		q.mu.Unlock()
		return false
	}
	released := make(chan struct{})
	place := q.waiting[stage].PushBack(released)
	if q.due.IsZero() {
		q.window = max(q.running, minWindow) // a smaller window would stall a steady stream of slow logins
		q.scheduleLocked()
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
	q.running--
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

func (q *loginQueue) emptyLocked() bool {
	return q.waiting[atHandshake].Len()+q.waiting[atEndpoint].Len() == 0
}

func (q *loginQueue) scheduleLocked() {
	q.due = time.Now().Add(releaseEvery)
	time.AfterFunc(releaseEvery, q.release)
}

// release lets logins proceed, unless the node is overloaded. It repeats while logins wait.
func (q *loginQueue) release() {
	overloaded := q.overloaded()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.noteLocked(overloaded)
	q.window = nextWindow(q.window, overloaded, time.Since(q.due))
	if !overloaded {
		q.fillWindowLocked()
	}
	if q.emptyLocked() {
		q.due = time.Time{}
		return
	}
	q.scheduleLocked()
}

func nextWindow(window int, overloaded bool, late time.Duration) int {
	switch {
	case overloaded:
		return minWindow
	case late > releaseEvery:
		return max(window/2, minWindow)
	}
	return window + windowStep
}

// fillWindowLocked releases at least one login, so that slow clients cannot block the queue.
func (q *loginQueue) fillWindowLocked() {
	left := max(q.window-q.running, 1)
	for stage := range q.waiting {
		for waiting := &q.waiting[stage]; left > 0 && waiting.Len() > 0; left-- {
			released, _ := waiting.Remove(waiting.Front()).(chan struct{})
			close(released)
			q.running++
		}
	}
}
