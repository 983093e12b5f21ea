// SPDX-License-Identifier: MIT

// The outbox relay: forwards an actor's saved durable messages to the message broker.

package orm

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// courier gives an owner's letters to the carrier: those that are saved, in order, off the
// turn. It has a goroutine while there are some, which ends with the DB. Its methods may be
// called on any goroutine.
type courier struct {
	db      *DB
	carrier troupe.Carrier // constant; nil: the node has none
	owner   Owner
	settled func(context.Context) // to be run on the owner's turn when some are stored

	mu      sync.Mutex
	letters []troupe.Letter
	last    uint64      // number of the last letter that was added
	stored  uint64      // number of the last one that the carrier has
	at      troupe.Mark // where that lies
	idle    chan struct{}
	failing bool
	ended   bool
}

// The pauses between tries double from carryMin to carryMax.
const (
	carryMin = 50 * time.Millisecond
	carryMax = 5 * time.Second
	// leaveWait bounds how long an actor that leaves memory waits for its last letters.
	leaveWait = time.Second
)

func (c *courier) init(u *unit, settled func(context.Context), last troupe.Mark) {
	c.db, c.owner, c.settled, c.at = u.db, u.owner, settled, last
	if caller, ok := u.owner.(troupe.Caller); ok {
		c.carrier, _ = troupe.Service[troupe.Carrier](caller)
	}
}

// queued returns the number of the last letter that was added.
func (c *courier) queued() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.last
}

// progress returns the number of the last letter that is stored, and where it lies.
func (c *courier) progress() (uint64, troupe.Mark) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stored, c.at
}

// add takes over letters that are saved, and leaves out those that it has had.
func (c *courier) add(letters []troupe.Letter) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range letters {
		if l.Number > c.last {
			c.letters, c.last = append(c.letters, l), l.Number
		}
	}
	if len(c.letters) > 0 && c.idle == nil && c.carrier != nil && c.db.enter() {
		c.idle = make(chan struct{})
		go c.run()
	}
}

// enter counts a goroutine for which Close waits. It reports false after Close.
func (db *DB) enter() bool {
	db.mu.Lock()
	defer db.mu.Unlock()
	if !db.close {
		db.done.Add(1)
	}
	return !db.close
}

// run brings letters to the carrier until there are none.
func (c *courier) run() {
	defer c.db.done.Done()
	from, pause := c.owner.Ref(), carryMin
	for {
		letters, last := c.next()
		if letters == nil {
			return
		}
		number, at, err := c.carrier.Carry(c.db.ctx, from, last, letters)
		if c.note(number, at, err) {
			_ = c.owner.Do(c.settled) // if it is gone, DB.Due finds them, and the carrier knows them
			if pause = carryMin; err == nil {
				continue
			}
		}
		if !c.db.sleep(pause/2 + rand.N(pause/2+1)) {
			c.end()
		}
		pause = min(2*pause, carryMax)
	}
}

// next returns what is to be stored, and where the letter before lies. When there is nothing,
// the goroutine is over. One whose owner is gone does not repeat what has failed: the next
// activation does.
func (c *courier) next() ([]troupe.Letter, troupe.Mark) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.letters) == 0 || c.ended && c.failing {
		close(c.idle)
		c.idle = nil
		return nil, c.at
	}
	return c.letters, c.at
}

// note takes the answer of the carrier into account, and reports whether it has got on.
func (c *courier) note(number uint64, at troupe.Mark, err error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failing = err != nil
	if number <= c.stored {
		return false
	}
	c.stored, c.at = number, at
	for len(c.letters) > 0 && c.letters[0].Number <= number {
		c.letters = c.letters[1:]
	}
	return true
}

// await waits a moment until all letters are stored, unless the carrier fails just now.
func (c *courier) await(ctx context.Context) {
	c.mu.Lock()
	idle, failing := c.idle, c.failing
	c.mu.Unlock()
	if idle == nil || failing {
		return
	}
	t := time.NewTimer(leaveWait)
	defer t.Stop()
	select {
	case <-idle:
	case <-t.C:
	case <-ctx.Done():
	}
}

// forget begins anew with number 1, when nothing is left to store.
func (c *courier) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last, c.stored, c.at = 0, 0, troupe.Mark{}
}

// end stops repeating.
func (c *courier) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
}
