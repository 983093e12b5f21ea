// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"database/sql"

	"github.com/troupe-go/troupe/orm/internal/conns"
)

// fifo admits callers to the connections of a pool in the order of their arrival. database/sql gives a
// free connection to a random waiter, so one call can lose many times. A nil fifo admits all at once.
// A node's heartbeats and probes pass the waiting callers.
type fifo chan struct{}

func newFIFO(db *sql.DB) fifo {
	if limit := db.Stats().MaxOpenConnections; limit > 0 {
		return make(fifo, limit)
	}
	return nil
}

// enter waits for the caller's turn. Unless it fails, call leave with the same context afterward.
func (f fifo) enter(ctx context.Context) error {
	if f == nil || conns.IsReserved(ctx) {
		return nil
	}
	select {
	case f <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (f fifo) leave(ctx context.Context) {
	if f != nil && !conns.IsReserved(ctx) {
		<-f
	}
}
