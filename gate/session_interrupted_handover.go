// SPDX-License-Identifier: MIT

// The list of interrupted sessions outlives its gate. A stopping gate passes it to another gate. The last
// gate, such as that of a standalone server, stores it in the database; see session_interrupted_store.go.

package gate

import (
	"context"
	"slices"

	"github.com/troupe-go/troupe"
)

// handOverSessions bounds the sessions of one message.
const handOverSessions = 2048

// interruptedList is a message to another gate.
type interruptedList struct {
	Sessions []interruptedSession `troupe:"1"`
}

// GateCall implements troupe.GateCall.
func (interruptedList) GateCall() {}

var interruptedMethod = &troupe.Method[interruptedList, struct{}]{
	Name: "Interrupted", Number: 6,
	Invoke: func(_ context.Context, self any, list *interruptedList, _ *struct{}) error {
		c, ok := troupe.Service[*Cluster](self.(*receiverActor))
		if !ok {
			return errNotJoined
		}
		g := c.local()
		if g == nil || !g.interrupted.add(list.Sessions...) {
			return ErrStopped
		}
		g.updateDirectory() // the players are about to log in
		return nil
	},
}

// close makes add fail. It returns the sessions, and whether the database may have a list of this gate.
func (l *interruptions) close() (sessions []interruptedSession, stored bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sessions = l.sessionsLocked()
	l.players, l.closed = nil, true
	return sessions, l.stored
}

// handOverInterrupted passes the list of a stopped gate on. Without another gate and without a database, only
// the actors that survive the stop get Closed, from their own checks.
func (g *Gate) handOverInterrupted(ctx context.Context) {
	c := g.cluster()
	sessions, stored := g.interrupted.close()
	if c == nil || c.node.Health().State != "running" {
		return
	}
	sessions = g.sendInterrupted(ctx, c, sessions)
	if len(sessions) == 0 && !stored {
		return
	}
	err := g.storeAtStop(ctx, c, sessions)
	switch {
	case err == nil, len(sessions) == 0:
	case g.cfg.storesLate:
		g.interrupted.swapUnstored(sessions)
	default:
		g.warnUnstored(len(sessions), err)
	}
}

// sendInterrupted passes sessions to another gate, and returns those that no gate has taken.
func (g *Gate) sendInterrupted(ctx context.Context, c *Cluster, sessions []interruptedSession) []interruptedSession {
	other, ok := g.cfg.Peers.Elsewhere()
	if !ok || g.leaseLow() { // the node needs the rest of its lease to save its actors
		return sessions
	}
	for part := range slices.Chunk(sessions, handOverSessions) {
		request, cancel := context.WithTimeout(ctx, answerTimeout)
		_, err := troupe.Invoke(request, c.receiverOf(other.Name), interruptedMethod, interruptedList{part})
		cancel()
		if err != nil {
			g.log.Debug("gate: failed to pass the interrupted sessions on", "to", other.Name, "error", err)
			break
		}
		sessions = sessions[len(part):]
	}
	return sessions
}
