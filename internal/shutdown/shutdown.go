// SPDX-License-Identifier: MIT

// Package shutdown has the state that a clustered node and its server share while they stop.
package shutdown

import (
	"context"
	"sync"
)

// Finisher is a service that needs the other nodes at the end of a graceful stop. Package gate provides it.
type Finisher interface {
	// Finish is called after the node has handed over all its actors, while it can still send. It is not
	// called if the hand-over has failed. It returns when ctx ends.
	Finish(ctx context.Context)
}

// Losses counts the unsaved actors that Stop reports: those dropped with the node's last lease, and
// all that are dropped during the shutdown. The node provides it as a service, since a server's
// shutdown begins before Node.Stop. Any goroutine may use it.
type Losses struct {
	mu    sync.Mutex
	begun bool
	lease uint64 // the epoch of the last lease
	count int64
}

// Begin marks the beginning of the shutdown. Further calls have no effect.
func (l *Losses) Begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.begun = true
}

// NewLease records the epoch of a new node lease. Before Begin it resets the count, because the node
// has recovered.
func (l *Losses) NewLease(epoch uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lease = epoch
	if !l.begun {
		l.count = 0
	}
}

// Add counts one actor. expired is the epoch of the lease with which it was dropped, or 0 if its
// lease is still valid.
func (l *Losses) Add(expired uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.begun || expired == l.lease {
		l.count++
	}
}

// Count returns the number of actors to report.
func (l *Losses) Count() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.count
}
