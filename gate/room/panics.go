// SPDX-License-Identifier: MIT

package room

import (
	"fmt"
	"maps"
	"runtime/debug"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// A room pauses after maxPanics panics of its rules, each within panicWindow of the last.
	maxPanics   = 5
	panicWindow = 5 * time.Minute
)

// panicCounts counts the recent panics of the rooms on one node. A room cannot store its own count,
// because a panic discards its unsaved changes.
type panicCounts struct {
	mu     sync.Mutex
	rooms  map[troupe.Ref]panicCount
	pruned time.Time
}

type panicCount struct {
	count int
	last  time.Time
	taken bool
}

func (p *panicCounts) add(room troupe.Ref) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if p.rooms == nil {
		p.rooms = map[troupe.Ref]panicCount{}
	}
	if now.Sub(p.pruned) > panicWindow {
		p.pruned = now
		maps.DeleteFunc(p.rooms, func(_ troupe.Ref, c panicCount) bool { return now.Sub(c.last) > panicWindow })
	}
	c := p.rooms[room]
	if now.Sub(c.last) > panicWindow {
		c.count = 0
	}
	p.rooms[room] = panicCount{count: c.count + 1, last: now}
}

// take returns the count of a room, or zero if it has had no recent panic since the last call.
func (p *panicCounts) take(room troupe.Ref) panicCount {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.rooms[room]
	if c.taken || time.Since(c.last) > panicWindow {
		return panicCount{}
	}
	c.taken = true
	p.rooms[room] = c
	return c
}

// recovered runs a function of the game, and returns its panic as an error with the stack.
func recovered(fn func() error) (err error) {
	defer func() {
		cause := recover()
		if cause != nil {
			err = fmt.Errorf("%w: %v\n%s", troupe.ErrPanic, cause, debug.Stack())
		}
	}()
	return fn()
}
