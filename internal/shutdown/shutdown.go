// SPDX-License-Identifier: MIT

// Package shutdown has the state that a clustered node and its server share while they stop.
package shutdown

import "sync/atomic"

// Losses counts the actors that a node drops unsaved during a shutdown, because its lease has
// expired. The node provides it as a service, since a server's shutdown begins before Node.Stop.
// Any goroutine may use it.
type Losses struct {
	begun atomic.Bool
	count atomic.Int64
}

// Begin marks the beginning of the shutdown. Further calls have no effect.
func (l *Losses) Begin() { l.begun.Store(true) }

// Add counts one actor. It has no effect before Begin.
func (l *Losses) Add() {
	if l.begun.Load() {
		l.count.Add(1)
	}
}

// Count returns the number of actors that were dropped since Begin.
func (l *Losses) Count() int64 { return l.count.Load() }
