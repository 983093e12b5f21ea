// SPDX-License-Identifier: MIT

// Package pending holds the calls that wait for a reply. Its table recycles their records, finds them by number
// for replies from other nodes, and ends those whose deadline has passed.
//
//	free ──Begin──> waiting ──Move──> done ──Recycle──> free
//	                   │
//	                   └──Abandon, End or the deadline──> abandoned
//
// An abandoned call is left to the garbage collector instead of being reused, because the callee or the sending
// goroutine may still refer to it.
//
// # Invariants
//
//	C1  A call ends by one compare-and-swap from a waiting phase, and the goroutine that wins it sets the
//	    outcome. The same word holds the serial, so a late reply cannot complete a later use of the record.
//	C2  A callee does not access the call after Settle, because the caller may reuse it at once.
//	C3  The outcome is written before the caller is signaled, so the caller reads it without a lock.
//	C4  Two uses of records never have the same number, until a serial wraps around.
package pending

import "sync/atomic"

// Call is the record of one call. The table's user embeds it in a struct with the request and the result.
type Call struct {
	state atomic.Uint64 // serial<<8 | phase
	// Ended receives one value when the call ends, unless the caller has abandoned it or OnEnd is set.
	Ended chan struct{}
	// OnEnd replaces Ended. It must not block or use the table. Begin sets it.
	OnEnd Listener
	// Err is the callee's error, or why the call was abandoned.
	Err     error
	busy    atomic.Bool // the call is in use; meaningful only while it is shard.hot
	inBurst bool        // the record was made for a caller that blocks
	// isWatched: the call is in shard.watched. The shard's lock guards it.
	isWatched bool
	// index is the call's position in the table. Together with serial it forms the call's number.
	index    uint32
	serial   uint32
	deadline atomic.Int64 // 0 until the sweeper stamps the default
}

// Listener is a caller that does not block.
type Listener interface{ CallEnded() }

// Phase is the state of a call.
type Phase uint8

// The phases of a call. Moving and Shed are waiting phases too.
const (
	Waiting   Phase = 1 + iota
	Done            // also the phase of a free call
	Abandoned       // the caller no longer waits
	Moving          // between two attempts to reach an owner that has changed
	Shed            // until the call is resent to the overloaded node that shed it
)

func word(serial uint32, phase Phase) uint64 { return uint64(serial)<<8 | uint64(phase) }

func (p Phase) waits() bool { return p == Waiting || p == Moving || p == Shed }

func (c *Call) begin(deadline int64, onEnd Listener) {
	c.serial++
	c.OnEnd = onEnd
	if c.deadline.Load() != deadline {
		c.deadline.Store(deadline)
	}
	c.state.Store(word(c.serial, Waiting))
}

// Phase returns the current phase.
func (c *Call) Phase() Phase { return Phase(c.state.Load()) }

// IsWaiting reports whether the caller still wants the reply.
func (c *Call) IsWaiting() bool { return c.Phase().waits() }

// Number is the call's correlation number on the wire. Its lower 32 bits are the serial.
func (c *Call) Number() uint64 { return uint64(c.index)<<32 | uint64(c.serial) }

// Serial identifies the current attempt. Only the holder of the request may call it.
func (c *Call) Serial() uint32 { return c.serial }

// Attempt is Serial for any goroutine. It is never 0, until a serial wraps around.
func (c *Call) Attempt() uint32 { return uint32(c.state.Load() >> 8) }

// Deadline returns the deadline on the table's clock, or 0 if the default is not stamped yet.
func (c *Call) Deadline() int64 { return c.deadline.Load() }

// Move is the compare-and-swap of C1. After a move to Done, the caller must call Settle.
func (c *Call) Move(serial uint32, from, to Phase) bool {
	return c.state.CompareAndSwap(word(serial, from), word(serial, to))
}

// Again prepares another attempt of a waiting call, and moves it to Moving or Shed. It increments the serial,
// so that replies to earlier attempts are ignored. It reports false if the call has ended.
func (c *Call) Again(serial uint32, phase Phase) bool {
	if !c.state.CompareAndSwap(word(serial, Waiting), word(serial+1, phase)) {
		return false
	}
	c.serial = serial + 1
	return true
}

// Settle signals the caller of a call that has ended.
func (c *Call) Settle(err error) {
	c.Err = err
	if c.OnEnd != nil {
		c.OnEnd.CallEnded()
		return
	}
	c.Ended <- struct{}{}
}

// abandonAt abandons the call if its state is still the same.
func (c *Call) abandonAt(state uint64) bool {
	return c.state.CompareAndSwap(state, word(uint32(state>>8), Abandoned))
}
