// SPDX-License-Identifier: MIT

// How a new instance of a player's actor finds its session. Find makes the session's gate send an event.
// The first event can also be delayed, come from a session that a login has missed, or be restored from
// a document. Pushes therefore wait until verify has asked the gates.

package gate

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// Find queries the gates for the player's session, unless the session is known or a query
// was already sent. Call it in OnActivate if the actor needs the session before its first
// Push. from is the actor. Find does not block: if a session exists, the actor receives a
// session event, which is Offline if the session waits for a resume.
func (p *Presence) Find(from troupe.Caller) {
	if p.hasSession() || !p.asked.IsZero() {
		return
	}
	a, isActor := private.ActorAs[timed](from)
	c, joined := troupe.Service[*Cluster](from)
	if !isActor || !joined || !c.hasPeers() {
		p.askGates(from)
		return
	}
	p.asked = time.Now()
	if c.found(a.Ref()) {
		return
	}
	a.After(findDelay, func(context.Context) {
		if !p.hasSession() && p.certainty != verified {
			p.askGates(a)
		}
	})
}

// findDelay lets the actor handle the event that has activated it. After a login, Find then needs no message.
const findDelay = 5 * time.Millisecond

func (p *Presence) askGates(from troupe.Caller) {
	a, ok := private.ActorAs[fenced](from)
	if !ok {
		return
	}
	p.asked = time.Now()
	if c, ok := troupe.Service[*Cluster](from); ok {
		c.ask(a.Ref())
	}
}

// background is a Caller that can work off its turn: an actor, not a node.
type background interface {
	troupe.Caller
	troupe.ActorHolder
	Ref() troupe.Ref
}

// playerSessions is the result of a query of the gates.
type playerSessions struct {
	replies  []hasReply
	complete bool
}

func (c *Cluster) querySessions(player troupe.Ref) (found playerSessions) {
	found.replies, found.complete = c.queryEach(c.gatesOf(player), hasArgs{Player: player, Offline: true})
	return found
}

// verify starts to check that the session is the player's newest, unless that is known. It does not block.
func (p *Presence) verify(from troupe.Caller) {
	if p.certainty != unverified {
		return
	}
	a, isActor := private.ActorAs[background](from)
	c, joined := troupe.Service[*Cluster](from)
	if !isActor || !joined {
		p.certainty = verified
		return
	}
	player, session := a.Ref(), p.session
	if !c.hasPeers() {
		p.compare(a, c.querySessions(player))
		return
	}
	work := func(context.Context) (playerSessions, error) { return c.querySessions(player), nil }
	err := troupe.Go(a, work, func(found playerSessions, _ error) { p.finishVerify(a, session, found) })
	if err == nil { // otherwise the node stops
		p.certainty = verifying
	}
}

// finishVerify applies the result of the query that began when the Presence had the given session.
func (p *Presence) finishVerify(a background, session SessionRef, found playerSessions) {
	if p.certainty != verifying { // a login was faster
		return
	}
	p.certainty = unverified
	switch {
	case !p.hasSession():
	case p.session != session:
		p.verify(a)
	default:
		p.compare(a, found)
	}
	if p.settles.IsZero() {
		p.settle(a)
	}
}

// compare keeps the newest of the sessions that the gates have, and ends the others. If that is not the
// session that p knows, pushes wait for its event.
func (p *Presence) compare(a background, found playerSessions) {
	newest := p.newestOf(found)
	for _, r := range found.replies {
		if !r.Session.IsZero() && r.Session.ID != newest.Session.ID {
			_ = r.Session.replace(a) // if this fails, the session has ended, or its next event repeats it
		}
	}
	switch {
	case newest != nil && newest.Session == p.session:
		p.certainty = verified
	case newest == nil && !found.complete: // the session's gate may be the one that has not responded
	default:
		p.state = stateUnlocated
		p.askGates(a)
	}
}

// newestOf returns the reply with the session that stays, or nil.
func (p *Presence) newestOf(found playerSessions) (newest *hasReply) {
	for i := range found.replies {
		r := &found.replies[i]
		if !r.Session.IsZero() && (newest == nil || p.prefers(r, newest)) {
			newest = r
		}
	}
	return newest
}

// prefers reports whether the session of r stays instead of that of other.
func (p *Presence) prefers(r, other *hasReply) bool {
	order := compareLogins(r.login(), other.login())
	return order > 0 || order == 0 && r.Session == p.session
}
