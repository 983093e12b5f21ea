// SPDX-License-Identifier: MIT

package mongo

import (
	"context"
	"math"

	"github.com/troupe-go/troupe/orm/internal/conns"
)

// reservedConns is the number of connections that other requests leave to a node's heartbeats and probes.
const reservedConns = 2

// newSlots returns the limit of those other requests, for a pool of that size. Zero means a pool without a limit.
func newSlots(poolSize int) *conns.Slots {
	if poolSize == 0 {
		return conns.NewSlots(math.MaxInt)
	}
	queriesAndOneLoad := (poolSize+1)/2 + 1 // see package share
	return conns.NewSlots(max(poolSize-reservedConns, queriesAndOneLoad))
}

// enter waits until a request may use the driver's pool. Unless it fails, call leave with the same context afterward.
func (s *Store) enter(ctx context.Context) error {
	if conns.IsReserved(ctx) {
		return nil
	}
	return s.slots.Enter(ctx)
}

func (s *Store) leave(ctx context.Context) {
	if !conns.IsReserved(ctx) {
		s.slots.Leave()
	}
}
