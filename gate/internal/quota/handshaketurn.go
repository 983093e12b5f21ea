// SPDX-License-Identifier: MIT

package quota

import (
	"sync"
	"sync/atomic"
	"time"
)

// A HandshakeTurn makes the TLS handshakes of one address compute one at a time, with pauses.
// Thousands at once would overload the node, which then refuses the logins of all addresses.
//
// The expensive part lies between the client's hello and the server's first write. The connection
// holds the lock of its address from each read until its next read, write or Close, so never while
// it waits for the client. The zero value never locks.
type HandshakeTurn struct {
	address *handshakeLock
	state   atomic.Uint32
}

const (
	turnOver uint32 = iota
	turnOpen
	turnHeld
)

// Begin is called before the first read of the handshake.
func (t *HandshakeTurn) Begin(slot *Slot) {
	slot.locked(func() {
		if slot.table.Quota.Rate > 0 {
			t.address = &slot.entry.computing
			t.state.Store(turnOpen)
		}
	})
}

func (t *HandshakeTurn) BeforeRead() {
	if t.state.Load() == turnHeld && t.state.CompareAndSwap(turnHeld, turnOpen) {
		t.address.release()
	}
}

func (t *HandshakeTurn) AfterRead() {
	if t.state.Load() == turnOpen {
		if t.address.acquire(); !t.state.CompareAndSwap(turnOpen, turnHeld) {
			t.address.Unlock()
		}
	}
}

// End may be called from any goroutine, any number of times.
func (t *HandshakeTurn) End() {
	if t.state.Load() != turnOver && t.state.Swap(turnOver) == turnHeld {
		t.address.release()
	}
}

const (
	// A handshake is followed by a pause of handshakePause times its duration, so an address gets
	// 1/4 of a CPU. Without the pause, a flood keeps a CPU busy, and the node counts as overloaded.
	handshakePause = 3
	// maxHandshakePause applies if the process was stalled during a handshake.
	maxHandshakePause = 6 * time.Millisecond
	// handshakeCredit is the time that an idle address saves up, so that a few handshakes do not wait.
	handshakeCredit = 20 * time.Millisecond
)

// A handshakeLock is held while a handshake of its address computes.
type handshakeLock struct {
	sync.Mutex
	acquired time.Time
	resumeAt time.Time // the end of the pause
}

func (l *handshakeLock) acquire() {
	l.Lock()
	time.Sleep(time.Until(l.resumeAt))
	l.acquired = time.Now()
}

// release unlocks, and charges the address for the time since acquire.
func (l *handshakeLock) release() {
	if earliest := l.acquired.Add(-handshakeCredit); l.resumeAt.Before(earliest) {
		l.resumeAt = earliest
	}
	held := time.Since(l.acquired)
	l.resumeAt = l.resumeAt.Add(held + min(handshakePause*held, maxHandshakePause))
	l.Unlock()
}
