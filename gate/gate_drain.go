// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Clients are redirected in steps, drainInterval apart, so that they do not all
// reconnect at once. A step has 1/drainSteps of the sessions, and at least
// drainStep.
const (
	drainInterval = 20 * time.Millisecond
	drainSteps    = 50
	drainStep     = 100
)

// drainAlone is how long Drain waits for another gate to announce itself, in a
// cluster of several nodes.
const drainAlone = infoFresh

// Drain moves all clients to other gates, for a graceful shutdown. New logins are refused
// as busy, so those clients ask the login endpoint again. Each connected client receives
// the goodbye "move" and resumes its session at the other gate. No push is lost and no
// request fails.
//
// Drain returns when no session is left, or with ctx's error. Sessions whose client does
// not reconnect remain until Stop. If there is no other gate, all sessions remain and
// Drain returns nil; Stop then tells the clients to retry later. In a cluster with other
// nodes, Drain needs a few seconds to determine that there is no other gate. Drain also
// returns nil when the node's lease runs low, as in a stop of the whole cluster, so that
// the node can still save its actors. The gate keeps serving Release until Stop.
//
// The sessions of Attach cannot move. They finish their accepted requests, and end with the reason "shutdown".
func (g *Gate) Drain(ctx context.Context) error {
	g.draining.Store(true)
	g.announce()
	attached := g.drainAttached()
	err := g.moveClients(ctx)
	if err != nil || attached == nil || g.leaseLow() {
		return err
	}
	select {
	case <-attached:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (g *Gate) moveClients(ctx context.Context) error {
	tick := time.NewTicker(drainInterval)
	defer tick.Stop()
	since := time.Now() // when another gate was last available
	for {
		all := g.snapshot()
		if len(all) == 0 || g.leaseLow() {
			return nil
		}
		if g.others() {
			since = time.Now()
		} else if g.single() || time.Since(since) > drainAlone {
			return nil
		}
		budget := max(drainStep, len(all)/drainSteps)
		for _, s := range all {
			if budget > 0 && s.sendAway() {
				budget--
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-g.ctx.Done():
			return ErrStopped
		case <-tick.C:
		}
	}
}

// single reports whether there is no other node that could have a gate.
func (g *Gate) single() bool {
	p, ok := g.cfg.Peers.(*nodePeers)
	return g.cfg.Peers == nil || ok && len(p.c.node.Members()) <= 1
}

func (g *Gate) leaseLow() bool {
	p, ok := g.cfg.Peers.(*nodePeers)
	return ok && p.c.node.Health().LeaseLow
}

// others reports whether there is another gate for clients.
func (g *Gate) others() bool {
	if g.cfg.Peers == nil {
		return false
	}
	_, ok := g.cfg.Peers.Elsewhere()
	return ok
}

// sendAway redirects a connected client to another gate, if there is one. The
// session stays until that gate fetches it.
func (s *session) sendAway() bool {
	s.mu.Lock()
	l := s.link
	s.mu.Unlock()
	if l == nil || s.attached != nil {
		return false
	}
	bye := s.g.elsewhere(l.conn.Name(), frame.ReasonShutdown)
	if bye.Reason != frame.ReasonMove {
		return false
	}
	return s.disconnect(bye)
}
