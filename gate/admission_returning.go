// SPDX-License-Identifier: MIT

// Admission after a handover, when all players of a standalone server's predecessor log in at once.
// The server has carried these players before, so only its speed should limit their return.

package gate

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/internal/identity"
)

const (
	// returnTime is how long after its start a gate expects the players.
	returnTime = time.Minute
	// requestsPerReturn covers a failed resume, the new login, and one retry of both.
	requestsPerReturn = 4
)

// returning returns an upper bound of the players that the gate expects, or 0 after returnTime.
func (g *Gate) returning() int {
	backend, onNode := g.cfg.Backend.(*nodeBackend)
	if !onNode || time.Since(g.begun) >= returnTime {
		return 0
	}
	process, standalone := troupe.Service[*identity.Process](backend.node)
	if !standalone {
		return 0
	}
	return int(min(process.Predecessor().Players, defaultSessions)) // it counts requests, at least one per player
}

// awaitReturn is admission.Queue.Wait for a returning player. The waits differ in length, because the queue
// would be empty for a second if the players that came together were also rejected together.
func (g *Gate) awaitReturn(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, admission.MaxWait/2+rand.N(admission.MaxWait/2))
	defer cancel()
	return g.loginQueue.Wait(ctx, admission.AtReturn)
}
