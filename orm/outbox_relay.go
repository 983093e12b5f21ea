// SPDX-License-Identifier: MIT

// The outbox relay: forwards an actor's saved durable messages to the message broker.

package orm

import (
	"context"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
)

// outboxRelay forwards the saved messages of one owner to the message broker,
// in order and outside of the turn. It runs a goroutine while messages are
// waiting, at most until the DB closes. Its methods are safe for concurrent
// use.
type outboxRelay struct {
	db      *DB
	carrier troupe.Carrier // constant; nil: the node has none
	owner   Owner
	settled func(context.Context) // runs on the owner's turn after the broker has stored messages

	mu      sync.Mutex
	letters []troupe.Letter
	last    uint64 // sequence number of the last message that was added
	stored  uint64 // sequence number of the last message that the broker has stored
	idle    chan struct{}
	failing bool
	ended   bool
}

// The delay between attempts doubles from carryMin to carryMax.
const (
	carryMin = 50 * time.Millisecond
	carryMax = 5 * time.Second
	// leaveWait limits how long a deactivation waits for the broker to store the
	// last messages.
	leaveWait = time.Second
)

func (c *outboxRelay) init(u *unit, settled func(context.Context)) {
	c.db, c.owner, c.settled = u.db, u.owner, settled
	if caller, ok := u.owner.(troupe.Caller); ok {
		c.carrier, _ = troupe.Service[troupe.Carrier](caller)
	}
}

// queued returns the sequence number of the last message that was added.
func (c *outboxRelay) queued() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.last
}

// progress returns the sequence number of the last message that the broker has stored.
func (c *outboxRelay) progress() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stored
}

// add queues saved messages for forwarding. It skips those that were added
// before.
func (c *outboxRelay) add(letters []troupe.Letter) {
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

// enter registers a goroutine that Close must wait for. It reports false after
// Close.
func (db *DB) enter() bool {
	db.mu.Lock()
	defer db.mu.Unlock()
	if !db.close {
		db.done.Add(1)
	}
	return !db.close
}

// run forwards messages until none are left.
func (c *outboxRelay) run() {
	defer c.db.done.Done()
	from, pauses := c.owner.Ref(), backoff.Backoff{Min: carryMin, Max: carryMax}
	for {
		letters := c.next()
		if letters == nil {
			return
		}
		number, err := c.carrier.Carry(c.db.ctx, from, letters)
		if c.note(number, err) {
			_ = c.owner.Do(c.settled) // if the owner has ended, DB.Due finds the messages, and the broker deduplicates them
			pauses.Reset()
			if err == nil {
				continue
			}
		}
		if !c.db.sleep(backoff.Jitter(pauses.Next())) {
			c.end()
		}
	}
}

// next returns the messages to forward. If it returns nil, run must end. After the owner has ended,
// failed messages are not retried here: the next activation forwards them.
func (c *outboxRelay) next() []troupe.Letter {
	c.mu.Lock()
	defer c.mu.Unlock()
	leftToSuccessor := c.ended && c.failing
	if len(c.letters) == 0 || leftToSuccessor {
		close(c.idle)
		c.idle = nil
		return nil
	}
	return c.letters
}

// note records the broker's response, and reports whether the broker has stored
// more messages.
func (c *outboxRelay) note(number uint64, err error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failing = err != nil
	if number <= c.stored {
		return false
	}
	c.stored = number
	for len(c.letters) > 0 && c.letters[0].Number <= number {
		c.letters = c.letters[1:]
	}
	return true
}

// await waits up to leaveWait until the broker has stored all messages. It
// returns at once if the last attempt has failed.
func (c *outboxRelay) await(ctx context.Context) {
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

// forget restarts the sequence numbers at 1. No message may be waiting.
func (c *outboxRelay) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last, c.stored = 0, 0
}

// end stops the retries of failed attempts.
func (c *outboxRelay) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
}
