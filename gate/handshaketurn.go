// SPDX-License-Identifier: MIT

package gate

import (
	"sync"
	"sync/atomic"
)

// A handshakeTurn makes the TLS handshakes of one address compute one at a time. Thousands at once
// would overload the node, which then refuses the logins of all addresses.
//
// The expensive part lies between the client's hello and the server's first write. The connection
// holds the lock of its address from each read until its next read, write or Close, so never while
// it waits for the client. The zero value never locks.
type handshakeTurn struct {
	address *sync.Mutex
	state   atomic.Uint32
}

const (
	turnOver uint32 = iota
	turnOpen
	turnHeld
)

// begin is called before the first read of the handshake.
func (t *handshakeTurn) begin(slot *ipSlot) {
	slot.locked(func() {
		if slot.table.quota.rate > 0 {
			t.address = &slot.entry.computing
			t.state.Store(turnOpen)
		}
	})
}

func (t *handshakeTurn) beforeRead() {
	if t.state.Load() == turnHeld && t.state.CompareAndSwap(turnHeld, turnOpen) {
		t.address.Unlock()
	}
}

func (t *handshakeTurn) afterRead() {
	if t.state.Load() == turnOpen {
		if t.address.Lock(); !t.state.CompareAndSwap(turnOpen, turnHeld) {
			t.address.Unlock()
		}
	}
}

// end may be called from any goroutine, any number of times.
func (t *handshakeTurn) end() {
	if t.state.Load() != turnOver && t.state.Swap(turnOver) == turnHeld {
		t.address.Unlock()
	}
}
