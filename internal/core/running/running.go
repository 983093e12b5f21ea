// SPDX-License-Identifier: MIT

// Package running counts goroutines that can still start while their owner waits for them. A
// sync.WaitGroup panics if its count rises from zero before a Wait has returned.
package running

import (
	"context"
	"sync"
)

// A Group counts goroutines. Any goroutine may call its methods at any time. The zero value is empty.
type Group struct {
	mu    sync.Mutex
	count int
	empty chan struct{} // closed when count becomes 0; nil unless Wait was called since the last time
}

// Add counts a goroutine that is about to start.
func (g *Group) Add() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.count++
}

// Done counts the end of a goroutine.
func (g *Group) Done() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.count--
	if g.count == 0 && g.empty != nil {
		close(g.empty)
		g.empty = nil
	}
}

// Wait reports whether the group became empty before ctx ended.
func (g *Group) Wait(ctx context.Context) bool {
	g.mu.Lock()
	if g.count == 0 {
		g.mu.Unlock()
		return true
	}
	if g.empty == nil {
		g.empty = make(chan struct{})
	}
	empty := g.empty
	g.mu.Unlock()
	select {
	case <-empty:
		return true
	case <-ctx.Done():
		return false
	}
}
