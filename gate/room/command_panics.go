// SPDX-License-Identifier: MIT

// The rollback of a command that panics.
//
// A rollback needs a copy of the state, which would make frequent commands slow. A room therefore copies its state
// about once a second, which covers a game that is played by turns. A panic without a copy restarts the
// room from its last save. The node then copies the state for that command in all rooms, so it causes no second restart.

package room

import (
	"maps"
	"time"

	"github.com/troupe-go/troupe"
)

// copyBurst is the number of ordinary commands in a row that run with a copy. A room gains one more per maintainEvery.
const copyBurst = 4

// commandGuard decides which commands of one room run with a copy.
type commandGuard struct {
	fullAt  int                         // the value of Room.checks at which the whole copyBurst is available
	logged  map[playerCommand]time.Time // nil until the first panic
	rations map[int32]*ration           // by method; see command_ration.go
}

type playerCommand struct {
	player troupe.Ref
	method int32
}

// notePanic reports whether to log a panic. The log must name each player, and a client must not fill it.
func (g *commandGuard) notePanic(player troupe.Ref, method int32) bool {
	if g.logged == nil {
		g.logged = map[playerCommand]time.Time{}
	}
	maps.DeleteFunc(g.logged, func(_ playerCommand, at time.Time) bool { return time.Since(at) >= logEvery })
	key := playerCommand{player, method}
	_, isLogged := g.logged[key]
	if !isLogged {
		g.logged[key] = time.Now()
	}
	return !isLogged
}

// takeCopy reports whether the room can afford a copy, and counts it. After a panic, it always can.
func (g *commandGuard) takeCopy(checks int) bool {
	if g.fullAt-checks >= copyBurst {
		return g.logged != nil
	}
	g.fullAt = max(g.fullAt, checks) + 1
	return true
}
