// SPDX-License-Identifier: MIT

// Network partitions: a gate that is isolated from the cluster disconnects its clients, so
// that they reconnect to another gate.

package gate

import (
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// The clients may still reach an isolated gate, but it cannot serve them. If
// the whole cluster has lost its quorum, however, no other gate is better, and
// the clients should stay. The gate distinguishes the two cases by the other
// gates' announcements, which an isolated node does not receive.

// aloneAfter is how long a node must be without its lease, and without
// announcements from most other gates, before its gate disconnects its clients.
const aloneAfter = 5 * time.Second

// alone reports whether this node is superseded, or has been cut off from other gates for aloneAfter.
func (c *Cluster) alone() bool {
	health := c.node.Health()
	if health.Superseded != "" {
		return true
	}
	lease := health.Lease
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	others, silent := 0, 0
	for name, h := range c.heard {
		if name == c.node.Name() || h.info.Draining || !c.member(name) {
			continue
		}
		if others++; now.Sub(h.at) > infoFresh {
			silent++
		}
	}
	switch {
	case lease == "" || lease == "live" || 2*silent <= others:
		c.cutOff = time.Time{}
	case c.cutOff.IsZero():
		c.cutOff = now
	}
	return !c.cutOff.IsZero() && now.Sub(c.cutOff) >= aloneAfter
}

// checkAlone refuses new clients while the gate is isolated. Each call also
// disconnects 1/5 of the sessions, at least drainStep, whose clients then ask
// the login endpoint for another gate.
func (g *Gate) checkAlone() {
	if g.cfg.alone == nil {
		return
	}
	alone := g.cfg.alone()
	if g.alone.Swap(alone) != alone {
		if alone {
			g.log.Warn("gate: node isolated from the cluster, redirecting clients to other gates")
		} else {
			g.log.Info("gate: node reconnected to the cluster")
		}
		g.announce()
	}
	if !alone {
		return
	}
	all := g.snapshot()
	budget := max(drainStep, len(all)/5)
	for _, s := range all {
		if budget > 0 && s.disconnect(frame.Goodbye{Reason: frame.ReasonBusy}) {
			budget--
		}
	}
}

// disconnect disconnects the session's client with a goodbye, and reports
// whether it was connected. The session can be resumed.
func (s *session) disconnect(bye frame.Goodbye) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.link
	if l != nil {
		s.detachQuietlyLocked(l, bye)
	}
	return l != nil
}
