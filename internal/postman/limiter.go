// SPDX-License-Identifier: MIT

package postman

import (
	"sync"
	"time"
)

// limiter runs retries, at most maxRetries at a time, so that many failing actors cannot overload
// the database or the message broker. Tasks with fewer failures go first: an actor that failed once
// does not wait for thousands that fail permanently. A task that blocks for LateAfter frees its slot.
type limiter struct {
	mu      sync.Mutex
	waiting [priorities][]func() // by the number of failures
	running int
	closed  bool
	done    sync.WaitGroup
}

const (
	maxRetries = 256
	priorities = 16
)

// run runs task on a goroutine when a slot is free. After close it does nothing.
func (l *limiter) run(failures int, task func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i := min(failures, priorities-1)
	l.waiting[i] = append(l.waiting[i], task)
	l.startLocked()
}

// startLocked starts the next task, if it may.
func (l *limiter) startLocked() {
	if l.closed || l.running >= maxRetries {
		return
	}
	for i, tasks := range l.waiting {
		if len(tasks) == 0 {
			continue
		}
		task := tasks[0]
		tasks[0], l.waiting[i] = nil, tasks[1:]
		l.running++
		l.done.Go(func() {
			late := time.AfterFunc(LateAfter, l.release)
			if task(); late.Stop() {
				l.release()
			}
		})
		return
	}
}

func (l *limiter) release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running--
	l.startLocked()
}

// close drops the waiting tasks and waits for the running ones.
func (l *limiter) close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.done.Wait()
}
