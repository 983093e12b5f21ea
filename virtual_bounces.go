// SPDX-License-Identifier: MIT

// Messages that bounce between missing actors. A fallback of RunIfStored usually returns goods to their sender,
// who may be missing too. Each durable or one-way message of a fallback therefore counts the fallbacks in a row that
// have led to it. The count is in meta on a node, and precedes the encoded arguments elsewhere; see wakeup.AddBounces.

package troupe

import (
	"fmt"

	"github.com/troupe-go/troupe/internal/wakeup"
)

// maxBounces is the number of fallbacks in a row after which a message becomes a dead letter.
const maxBounces = 8

var errBounces = fmt.Errorf("%w: the message has found no receiver %d times in a row; "+
	"return goods through a handler whose //troupe:existing has no fallback that sends", ErrNoActor, maxBounces+1)

// bouncesIn returns the count of the message that c is handling.
func bouncesIn(c *cell) uint8 {
	if c.turn == nil || c.turn.meta == nil {
		return 0
	}
	return c.turn.meta.bounces
}

// bouncesOut returns the count of a message that c sends now. It may be called on any goroutine, and with a nil cell.
func bouncesOut(c *cell) uint8 {
	if by := c.uncommitted(); by >= byFallback {
		return uint8(by-byFallback) + 1
	}
	return 0
}

// withBounces returns a copy of m, which may be nil.
func (m *meta) withBounces(bounces uint8) *meta {
	var counted meta
	if m != nil {
		counted = *m
	}
	counted.bounces = bounces
	return &counted
}

// adoptBounces makes the count of a durable message that of the turn, until restore is called.
func adoptBounces(t *runner, a *Arrival) (restore func()) {
	_, bounces := wakeup.CutBounces(a.Args)
	if bounces == 0 || a.JSON {
		return func() {}
	}
	delivery := t.meta
	t.meta = delivery.withBounces(bounces)
	return func() { t.meta = delivery }
}
