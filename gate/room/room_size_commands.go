// SPDX-License-Identifier: MIT

// The commands whose growth a room that lasts checks.
//
// A check copies and encodes the state, which a crowd's moves cannot afford. The room instead measures its state after a
// few unchecked calls of any one seat, which costs the same for a crowd as for one player. Near the limit, it checks a
// random sample of calls, the commands that ran while the state grew, and each call of a command that it has refused before.

package room

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// unmeasuredCalls is the number of unchecked calls of one seat between two measurements.
	unmeasuredCalls = 8
	// unmeasuredBytes bounds the arguments of all unchecked calls between two measurements.
	unmeasuredBytes = 32 << 10
	// sampledCalls is about the number of calls of one command that are checked per maintainEvery.
	sampledCalls = 4
	// suspectCalls is the number of calls that are checked after a command has run while the state grew.
	suspectCalls = 16
)

// These are multiples of MaxDocBytes.
const (
	// notableGrowth exceeds what a crowd adds by replacing numbers with longer ones.
	notableGrowth = 1.0 / 64
	// allCheckedAbove leaves the space up to pausedAbove to the calls between two measurements.
	allCheckedAbove = 2
)

var errStateIsFull = fmt.Errorf("%w: the state of the room exceeds orm.Config.MaxDocBytes, and the command grows it", troupe.ErrTooLarge)

// commandSizes is what a room knows about the growth of its state by commands.
type commandSizes struct {
	byMethod map[int32]*commandSize
	// calls, by seat, and argBytes count the unchecked calls since the last measurement.
	calls    []uint8
	argBytes int
	// baseline is the lowest measured usage since the last notable growth.
	baseline float64
}

// commandSize is the part of commandSizes for one command.
type commandSize struct {
	// calls and refusal belong to the value at of roomCore.checks, and earlierCalls to the value before.
	at, calls, earlierCalls int
	refusal                 error

	hasRunUnchecked bool    // since the last measurement
	owedChecks      int     // of suspectCalls
	wasRefused      bool    // by this instance
	excess          float64 // the usage that checked calls have added to a full state
	// isBlocked marks a command that has saved too much excess, which cannot be undone.
	isBlocked bool
}

// countCall returns the entry of a command. now is roomCore.checks.
func (s *commandSizes) countCall(method int32, now int) *commandSize {
	c := s.byMethod[method]
	if c == nil {
		if s.byMethod == nil {
			s.byMethod = map[int32]*commandSize{}
		}
		c = &commandSize{at: now}
		s.byMethod[method] = c
	}
	if c.at != now {
		c.earlierCalls = 0
		if c.at == now-1 {
			c.earlierCalls = c.calls
		}
		c.at, c.calls, c.refusal = now, 0, nil
	}
	c.calls++
	return c
}

// needsCheck draws the sample at random, so that a client cannot time its calls to avoid it.
func (c *commandSize) needsCheck() bool {
	return c.wasRefused || c.owedChecks > 0 || rand.IntN(max(c.calls, c.earlierCalls)) < sampledCalls
}

// runCommand runs, checks or refuses a call.
func (g *sizeGuard) runCommand(seat Seat, method int32, argBytes int, run func() ([]byte, error)) ([]byte, error) {
	s, isTurnChecked := &g.commands, g.undo != nil // server code has called the command as a handler
	if missing := int(seat) + 1 - len(s.calls); missing > 0 {
		s.calls = append(s.calls, make([]uint8, missing)...)
	}
	if s.calls[seat] >= unmeasuredCalls || s.argBytes > 0 && s.argBytes+argBytes > unmeasuredBytes {
		g.findSuspects()
	}
	c := s.countCall(method, g.room.checks)
	if g.Usage() <= 1 {
		c.excess, c.isBlocked = 0, false
	}
	switch {
	case c.isBlocked:
		return nil, errStateIsFull
	case c.refusal != nil && c.calls > sampledCalls:
		return nil, c.refusal
	case isTurnChecked, argBytes > unmeasuredBytes, g.Usage() > allCheckedAbove, g.isChecking() && c.needsCheck():
		return g.runChecked(c, method, run)
	}
	s.calls[seat]++
	s.argBytes += argBytes
	c.hasRunUnchecked = true
	return run()
}

// findSuspects measures the state. If it has grown near the limit, the commands that have run unchecked need checks.
func (g *sizeGuard) findSuspects() {
	s, usage := &g.commands, g.measure()
	hasGrown := usage > s.baseline+notableGrowth
	if hasGrown || usage < s.baseline {
		s.baseline = usage
	}
	for _, c := range s.byMethod {
		if hasGrown && c.hasRunUnchecked && g.isChecking() {
			c.owedChecks = suspectCalls
		}
		c.hasRunUnchecked = false
	}
	clear(s.calls)
	s.argBytes = 0
}

// measure encodes the state, and returns its new Usage. It ends a Watch.
func (g *sizeGuard) measure() (usage float64) {
	if r := g.room; g.Refusal() == nil { // a new reserve would forget the refusal
		g.Reserve = r.service.documents().OpenReserve(r, r.data)
	}
	return g.Usage()
}

// runChecked undoes a call whose changes do not fit.
func (g *sizeGuard) runChecked(c *commandSize, method int32, run func() ([]byte, error)) ([]byte, error) {
	c.owedChecks = max(0, c.owedChecks-1)
	before := g.measure()
	rollBack := g.room.service.documents().Checkpoint(g.room)
	g.Watch()
	defer g.endCheck()
	reply, err := run()
	refusal := g.Check()
	if refusal == nil && before > 1 {
		refusal = c.addExcess(before, g.measure())
	}
	if refusal == nil {
		return reply, err
	}
	c.wasRefused = true
	if !rollBack() {
		c.isBlocked = true
		return reply, err
	}
	g.measure()
	c.refusal = refusal
	g.room.logRefusedCommand(method, refusal)
	return nil, refusal
}

// addExcess bounds the sum of the few bytes that Reserve.Check tolerates in each call. Its arguments are usages.
func (c *commandSize) addExcess(before, after float64) error {
	excess := max(0, c.excess+after-before)
	if after > before && (excess > notableGrowth || after > allCheckedAbove) {
		return errStateIsFull
	}
	c.excess = excess
	return nil
}

func (r *roomCore) logRefusedCommand(method int32, refusal error) {
	if time.Since(r.refusedCommand) >= logEvery {
		r.refusedCommand = time.Now()
		r.Logger().Error("room: command undone, its changes cannot be saved", "command", r.commandName(method), "error", refusal)
	}
}
