// SPDX-License-Identifier: MIT

// The nodes whose crash can lose pushes to a session.
//
// A node that crashes cannot report its lost pushes, and the gate may never have received a push from it. The gate
// therefore derives the possible senders: the node of the player's actor, from the Raft log; the nodes of the
// session's sources; and the session's previous gates. push_anywhere.go covers all other senders.

package gate

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

const (
	// anyNode stands for an unknown sender. It is not a valid name of a node.
	anyNode = "*"
	// confirmedWithin is the time in which a running node detects and reports a lost push; see push_delivery.go.
	confirmedWithin = 5 * deliveryQueryEvery
	// keepSenders is how long a former sender counts if the time of its crash is unknown. It must exceed a node lease.
	keepSenders = 2 * time.Minute

	// Reports to all clients of a gate are spread over spreadPerSession for each session, within these bounds.
	minSpread        = 10 * time.Second
	maxSpread        = 30 * time.Second
	spreadPerSession = 10 * time.Millisecond
)

// senders are the nodes that can push to a player's sessions, in addition to their present sources.
type senders struct {
	host   string // of the player's actor; "" if it has none
	former []formerSender
}

type formerSender struct {
	node  string
	until time.Time // of its last possible push
}

func (s *senders) setHost(node string) {
	if s.host != "" && s.host != node {
		s.add(s.host, time.Now())
	}
	s.host = node
}

func (s *senders) add(node string, until time.Time) {
	s.former = slices.DeleteFunc(s.former, func(f formerSender) bool { return time.Since(f.until) > keepSenders })
	switch i := slices.IndexFunc(s.former, func(f formerSender) bool { return f.node == node }); {
	case i < 0:
		s.former = append(s.former, formerSender{node, until})
	case until.After(s.former[i].until):
		s.former[i].until = until
	}
}

// include reports whether a node can have pushed after the given time.
func (s *senders) include(node string, since time.Time) bool {
	matches := func(name string) bool { return name == node || name == anyNode }
	return matches(s.host) || slices.ContainsFunc(s.former, func(f formerSender) bool { return matches(f.node) && f.until.After(since) })
}

// claimObserver implements wakeup.ClaimObserver without adding methods to Cluster.
type claimObserver Cluster

func (o *claimObserver) OwnerChanged(actor troupe.Ref, node string) {
	(*Cluster)(o).noteClaim(actor.Kind, node)
	o.listings.change(actor, func(e *listing) { e.senders.setHost(node) })
}

func (o *claimObserver) OwnersRestored() {
	l := &o.listings
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.players {
		e.senders.setHost(anyNode)
	}
}

// noteHost records the node of a listed player's actor. OwnerChanged records the later nodes.
func (c *Cluster) noteHost(player troupe.Ref) {
	node, active := c.node.Inspect().Where(player)
	if !active {
		return
	}
	c.listings.change(player, func(e *listing) {
		if e.senders.host == "" {
			e.senders.host = node
		}
	})
}

// A movedSender is a formerSender of a session in transit.
type movedSender struct {
	Node   string `troupe:"1"`
	Millis int64  `troupe:"2"` // from now to formerSender.until
	// Source is set for a view or space that has the session as a viewer.
	Source *sourceArgs `troupe:"3"`
}

// handOverSendersLocked returns the senders of a session that leaves this gate, and makes a scheduled loss report now.
func (s *session) handOverSendersLocked() []movedSender {
	c := s.g.directory()
	if c == nil {
		return nil
	}
	if s.lossReport.cancel() {
		s.missLocked(1)
	}
	moved := []movedSender{{Node: s.g.cfg.Name, Millis: forwardFor.Milliseconds()}}
	for _, source := range s.sources.list {
		m := movedSender{Node: source.Node}
		if source.due.IsZero() {
			m.Source = &source.sourceArgs
		}
		moved = append(moved, m)
	}
	c.listings.change(s.who.Player, func(e *listing) {
		moved = append(moved, movedSender{Node: e.senders.host})
		for _, f := range e.senders.former {
			moved = append(moved, movedSender{Node: f.node, Millis: time.Until(f.until).Milliseconds()})
		}
	})
	return moved
}

// takeOverSenders records the senders and the sources of an admitted session that has come from another gate.
func (g *Gate) takeOverSenders(s *session, moved []movedSender) {
	c := g.directory()
	if c == nil {
		return
	}
	c.listings.change(s.who.Player, func(e *listing) {
		for _, m := range moved {
			e.senders.add(m.Node, time.Now().Add(time.Duration(m.Millis)*time.Millisecond))
		}
	})
	s.mu.Lock()
	for _, m := range moved {
		if m.Source != nil {
			s.sources.note(m.Source, time.Now())
		}
	}
	s.mu.Unlock()
	if c.leaving.crashedWithin(releaseTimeout) { // the previous gate may not have known of the crash yet
		s.miss(1)
	}
}

// nodeLeft schedules the events and loss reports of the sessions after a member has left the cluster. lossy
// means that it has not confirmed its last pushes.
func (g *Gate) nodeLeft(c *Cluster, left peer, draining, lossy bool) {
	now := time.Now()
	unconfirmedSince := now.Add(-keepSenders)
	if !left.heard.IsZero() {
		unconfirmedSince = left.heard.Add(-confirmedWithin)
	}
	own := left.name == g.cfg.Name // reportLostLease tells the clients
	for _, s := range g.snapshot() {
		s.mu.Lock()
		involved := own || s.sources.hasNode(left.name)
		c.listings.change(s.who.Player, func(e *listing) { involved = involved || e.senders.include(left.name, unconfirmedSince) })
		s.sources.nodeLeft(left.name, now)
		if !draining {
			s.sources.renewAfterCrash(involved, now)
		}
		if involved {
			s.earlyAlive.set(g, renewAfter) // the last actors of a stopping node end when it can no longer send
		}
		if involved && lossy && !own {
			s.lossReport.set(g, crashReportDelay)
		}
		s.mu.Unlock()
	}
	mayAffectAll := left.pushesAnywhere || left.class == peerUnknown
	if lossy && !own && mayAffectAll {
		g.reportToAllGradually()
	}
}

// reportToAllGradually schedules a loss report for each session, so that the clients do not all load their state at once.
func (g *Gate) reportToAllGradually() {
	all := g.snapshot()
	spread := min(max(minSpread, time.Duration(len(all))*spreadPerSession), maxSpread)
	for _, s := range all {
		s.mu.Lock()
		s.lossReport.set(g, crashReportDelay+rand.N(spread))
		s.mu.Unlock()
	}
}
