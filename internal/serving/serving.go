// SPDX-License-Identifier: MIT

// Package serving defines when a node is able to serve: it can read and write its databases.
//
// The node repeats a check for each database. It is unable to serve from the time at which a check
// has failed for DatabasePatience, until that check succeeds. The result is Health.Unable. Readiness,
// placement, the choice of a gateway, the command check-restart and the console follow from it.
package serving

import (
	"cmp"
	"sync"
	"time"
)

const (
	// DatabasePatience is longer than a node takes to replace a dead connection.
	DatabasePatience = 5 * time.Second
	// slowAfter is when a check that is still running counts as failing.
	slowAfter = time.Second
)

// Describe returns the text of Health.Unable.
func Describe(cause string) string { return "the node cannot read and write its database: " + cause }

// Monitor has the checks of one node, which provides it as a service. Any goroutine may call the methods.
type Monitor struct {
	mu     sync.Mutex
	checks []*Check
}

// Check has the state of one repeated check.
type Check struct {
	monitor *Monitor
	// since is the start of the first attempt after the last success, or zero.
	since time.Time
	cause error // of the last attempt that has ended
	// begun is the start of the running attempt, or zero. failed is that of the last attempt that has failed.
	begun, failed time.Time
}

// Add returns a check that has not failed yet.
func (m *Monitor) Add() *Check {
	c := &Check{monitor: m}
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
	// Unable is the reason why the node cannot serve, or "". Since and LastFailed belong to that reason.
	Unable string
	Since  time.Time
	// LastFailed is the start of the last attempt that has ended with an error, or zero.
	LastFailed time.Time
	// Failing reports that a check fails, even if it has not lasted for DatabasePatience.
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
		if lasted < DatabasePatience || s.Unable != "" {
			continue
		}
		cause := "no response"
		if c.cause != nil {
			cause = c.cause.Error()
		}
		s.Unable, s.Since, s.LastFailed = Describe(cause), c.since, c.failed
	}
	return s
}
