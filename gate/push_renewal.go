// SPDX-License-Identifier: MIT

// Renewals after a loss between nodes.
//
// Package live sends differences, so one lost frame leaves a client's picture wrong until the next snapshot. The way to
// that snapshot has three steps, and each is repeated until it is confirmed:
//
//  1. The sender's tracker finds the loss, and reports the sessions to their gate; see push_delivery.go.
//  2. The gate sends Skipped to the player's actor, until each source of the session has a new viewer; see push_sources.go.
//  3. The source sends a snapshot, which the gate keeps like an ordinary push. Its loss leads back to step 1.
//
// The client is not told, because it has missed nothing that the snapshot does not replace.

package gate

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// The renewals after a loss are spread over spreadPerRenewal for each session. Their snapshots may cause the next
	// loss, so that time doubles with each loss that follows within lossMemory, up to maxSpread.
	spreadPerRenewal = 4 * time.Millisecond
	lossMemory       = maxSpread
	maxDoublings     = 8

	// missedTimeout bounds the delivery of one Missed event.
	missedTimeout = 5 * time.Second
)

// A lossStreak counts the recent losses on the way to one gate. The zero value has none.
type lossStreak struct {
	doublings int
	until     time.Time
}

// add records a loss, and returns the time over which its renewals are spread.
func (l *lossStreak) add(sessions int, now time.Time) (spread time.Duration) {
	l.doublings = min(l.doublings+1, maxDoublings)
	if now.After(l.until) {
		l.doublings = 0
	}
	spread = min(time.Duration(sessions)*spreadPerRenewal<<l.doublings, maxSpread)
	l.until = now.Add(spread + lossMemory)
	return spread
}

// reportLostFrames has a gate renew the viewers of the sessions that have missed frames.
func (c *Cluster) reportLostFrames(gate string, lost []trackedMessage) {
	sessions := make(map[uint64]bool)
	for _, m := range lost {
		for _, ids := range m.viewers {
			for _, id := range ids {
				sessions[id] = true
			}
		}
	}
	if len(sessions) == 0 {
		return
	}
	spread := c.tracker.spreadAfterLoss(gate, len(sessions))
	for part := range slices.Chunk(slices.Collect(maps.Keys(sessions)), maxReported) {
		_ = c.tell(gate, &gateMessage{Loss: &lossReport{Viewers: part, Spread: spread}}) // the tracker repeats it
	}
}

// scheduleRenewals renews the viewers of each session at a random time within spread. A session that has moved to
// another gate is renewed by that move.
func (g *Gate) scheduleRenewals(ids []uint64, spread time.Duration) {
	now := time.Now()
	for _, id := range ids {
		if s := g.find(id); s != nil {
			s.mu.Lock()
			s.sources.renewBy(now.Add(rand.N(max(spread, 1))))
			s.mu.Unlock()
		}
	}
}

// sendRenewal sends an event that renews the viewers of a session. The event can be lost, and so can the new viewers
// on their way to the sources.
func (c *Cluster) sendRenewal(e SessionEvent) error {
	var s *session
	if g := c.local(); g != nil {
		s = g.find(e.Session.ID)
	}
	if s == nil {
		return c.node.Send(e.Identity.Player, SessionMethod, e)
	}
	s.mu.Lock()
	s.sources.expectViewers(time.Now())
	s.mu.Unlock()
	if e.Change != Missed || !c.hasPeers() {
		return c.node.Send(e.Identity.Player, SessionMethod, e)
	}
	s.g.goUnlessStopped(func() { c.deliverMissed(s, e) })
	return nil
}

// deliverMissed uses a call, because Missed also renews the player's own views, which are not among the sources.
func (c *Cluster) deliverMissed(s *session, e SessionEvent) {
	ctx, cancel := context.WithTimeout(s.g.ctx, missedTimeout)
	defer cancel()
	err := c.node.Call(ctx, e.Identity.Player, SessionMethod, nil, e)
	if err == nil {
		return
	}
	cause, inner := outcome(err)
	code, _, _ := troupe.EncodeError(cause)
	hasRun := inner || code == troupe.CodeUser || errors.Is(cause, troupe.ErrPanic)
	if hasRun {
		s.g.log.Warn("gate: handler of a session event failed", "player", e.Identity.Player, "change", e.Change, "error", err)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.missed = true // the next upkeep repeats the event
}
