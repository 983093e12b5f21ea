// SPDX-License-Identifier: MIT

// Package serving defines when a node is able to serve: it can read and write its databases, and it
// reaches its queue if it has one.
//
// The node repeats a check for each of these needs. It is unable to serve from the time at which a check
// has failed for the need's patience, until that check succeeds. The result is Health.Unable. Readiness,
// placement, the choice of a gateway, the command check-restart and the console follow from it.
package serving

import (
	"cmp"
	"sync"
	"time"
)

// Need is a service without which a node cannot do its work.
type Need int

// The needs, in the order in which Status reports them.
const (
	Database Need = iota
	Queue
)

const (
	// DatabasePatience is longer than a node takes to replace a dead connection.
	DatabasePatience = 5 * time.Second
	// QueuePatience is longer than the queue's servers take to elect a leader.
	QueuePatience = 15 * time.Second
	// slowAfter is when a check that is still running counts as failing.
	slowAfter = time.Second
)

func (n Need) patience() time.Duration {
	if n == Database {
		return DatabasePatience
	}
	return QueuePatience
}

// Describe returns the text of Health.Unable.
func (n Need) Describe(cause string) string {
	if n == Database {
		return "the node cannot read and write its database: " + cause
	}
	return "the node cannot reach the queue: " + cause
}

// Registers reports whether the program of a troupe.Member has a virtual kind or a stub. Member.Kinds cannot tell,
// because it omits the persistent kinds while the member is unable to serve. Each node provides it as a service.
type Registers[Member any] func(m Member, kind string) bool

// Monitor has the checks of one node, which provides it as a service. Any goroutine may call the methods.
type Monitor struct {
	mu     sync.Mutex
	checks []*Check
}

// Check has the state of one repeated check.
type Check struct {
	monitor *Monitor
	need    Need
	// since is the start of the first attempt after the last success, or zero.
	since time.Time
	cause error // of the last attempt that has ended
	// begun is the start of the running attempt, or zero. failed is that of the last attempt that has failed.
	begun, failed time.Time
}

// Add returns a check that has not failed yet.
func (m *Monitor) Add(need Need) *Check {
	c := &Check{monitor: m, need: need}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.checks = append(m.checks, c)
	return c
}

// Begin records the start of an attempt, which counts as failed until End. It is optional.
func (c *Check) Begin() {
	c.monitor.mu.Lock()
	defer c.monitor.mu.Unlock()
	c.begun = time.Now()
	c.since = cmp.Or(c.since, c.begun)
}

// End records the result of an attempt, and returns for how long the check has been failing.
func (c *Check) End(err error) time.Duration {
	c.monitor.mu.Lock()
	defer c.monitor.mu.Unlock()
	begun := cmp.Or(c.begun, time.Now())
	c.cause, c.begun = err, time.Time{}
	if err == nil {
		c.since, c.failed = time.Time{}, time.Time{}
		return 0
	}
	c.since, c.failed = cmp.Or(c.since, begun), begun
	return time.Since(c.since)
}

// Status is the result of all checks.
type Status struct {
	// Unable is the reason why the node cannot serve, or "". Need, Since and LastFailed belong to that reason.
	Unable string
	Need   Need
	Since  time.Time
	// LastFailed is the start of the last attempt that has ended with an error, or zero.
	LastFailed time.Time
	// Failing reports that a check fails, even if it has not lasted for its patience.
	Failing bool
}

// Status does not block.
func (m *Monitor) Status() (s Status) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range m.checks {
		if c.since.IsZero() {
			continue
		}
		lasted := time.Since(c.since)
		s.Failing = s.Failing || c.cause != nil || lasted >= slowAfter
		hasPriority := s.Unable == "" || c.need < s.Need
		if lasted < c.need.patience() || !hasPriority {
			continue
		}
		cause := "no response"
		if c.cause != nil {
			cause = c.cause.Error()
		}
		s.Unable, s.Need = c.need.Describe(cause), c.need
		s.Since, s.LastFailed = c.since, c.failed
	}
	return s
}
