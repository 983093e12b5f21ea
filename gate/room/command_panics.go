// SPDX-License-Identifier: MIT

// The rollback of a command that panics.
//
// A rollback needs a copy of the state, which would make frequent commands slow. A room therefore copies its state
// about once a second, which covers a game that is played by turns. A panic without a copy restarts the
// room from its last save. The node then copies the state for that command in all rooms, so it causes no second restart.

package room

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

// copyBurst is the number of ordinary commands in a row that run with a copy. A room gains one more per maintainEvery.
const copyBurst = 4

// commandGuard decides which commands of one room run with a copy.
type commandGuard struct {
	fullAt    int       // the value of Room.checks at which the whole copyBurst is available
	lastPanic time.Time // that was logged
}

// takeCopy reports whether the room can afford a copy, and counts it. After a panic, it always can.
func (g *commandGuard) takeCopy(checks int) bool {
	if g.fullAt-checks >= copyBurst {
		return !g.lastPanic.IsZero()
	}
	g.fullAt = max(g.fullAt, checks) + 1
	return true
}

// faultyCommands lists each command that has panicked on one node once. Any goroutine may use it.
type faultyCommands struct {
	mu     sync.RWMutex
	list   []faultyCommand
	hasAny atomic.Bool
}

type faultyCommand struct {
	room   troupe.Ref // of the first panic
	method int32
}

func (c faultyCommand) is(room troupe.Ref, method int32) bool {
	return c.method == method && c.room.Kind == room.Kind
}

func (f *faultyCommands) add(room troupe.Ref, method int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.ContainsFunc(f.list, func(c faultyCommand) bool { return c.is(room, method) }) {
		f.list = append(f.list, faultyCommand{room: room, method: method})
		f.hasAny.Store(true)
	}
}

// needsCopy reports whether a command has panicked, or another command has restarted this room.
func (f *faultyCommands) needsCopy(room troupe.Ref, method int32) bool {
	if !f.hasAny.Load() {
		return false
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	return slices.ContainsFunc(f.list, func(c faultyCommand) bool { return c.is(room, method) || c.room == room })
}
