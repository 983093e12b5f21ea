// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// This file detects lost sessions for a Presence. A gate whose node crashes cannot report that its sessions
// have ended, and the Closed event of a running gate can be lost. The player's actor therefore queries
// the gate when the events of its session stop arriving.
//
// The cluster's membership cannot replace this check. A node that was cut off for longer than its lease
// leaves the cluster and joins it again, but keeps its clients.

// lookEvery is the time without an event of its session after which a player's actor checks the session. Each
// event restarts the timer, so the check costs no turn while Alive events arrive. Like an Alive event, the
// timer prevents passivation while the actor has a session.
const lookEvery = 10 * time.Second

// maxSilence is the number of consecutive checks at which the session counts as lost. Each earlier check
// queries the gate, so one lost query does no harm.
const maxSilence = 3

// answerTimeout bounds a query to a gate.
const answerTimeout = 500 * time.Millisecond

// away reports whether the node of the session's gate is not in the cluster.
func (p *Presence) away(from troupe.Caller) bool {
	c, ok := troupe.Service[*Cluster](from)
	return ok && p.session.Gate != c.node.Name() && !c.member(p.session.Gate)
}

// timed is a Caller with timers: an actor, not a node.
type timed interface {
	troupe.Caller
	Ref() troupe.Ref
	Node() *troupe.Node
	After(d time.Duration, fn func(ctx context.Context)) troupe.Timer
}

// heard restarts the checks after an event of the session. They need an actor as the caller.
func (p *Presence) heard(from troupe.Caller) {
	p.silence = 0
	a, isActor := from.(timed)
	_, joined := troupe.Service[*Cluster](from)
	if isActor && joined {
		p.lookLater(a)
	}
}

// lookLater replaces the timer of the next check.
func (p *Presence) lookLater(a timed) {
	p.look.Stop()
	p.look = a.After(lookEvery, func(context.Context) { p.check(a) })
}

// check queries the gate of a silent session. If the session is lost, the actor receives the Closed event that
// the gate would have sent. The next check repeats a failed send.
func (p *Presence) check(a timed) {
	if p.session.IsZero() {
		return
	}
	p.silence++
	if p.silence < maxSilence {
		_ = tellGate(a, p.session.Gate, &gateMessage{Follow: &followArgs{Session: p.session.ID, State: true}})
	} else {
		e := SessionEvent{Change: Closed, Session: p.session, Identity: Identity{Player: a.Ref(), Issued: p.issued}, Reason: "gate lost"}
		_ = a.Node().Send(a.Ref(), SessionMethod, e)
	}
	p.lookLater(a)
}

// gateHas asks a gate whether it has a session or knows the session's new gate. With probe, it also asks
// whether the client responds. answers is false if the gate does not respond.
func gateHas(from troupe.Caller, s SessionRef, probe bool) (reply hasReply, answers bool) {
	c, ok := troupe.Service[*Cluster](from)
	if !ok {
		return hasReply{Has: true}, true
	}
	return c.queryGate(s.Gate, hasArgs{Session: s.ID, Probe: probe})
}

// connectedSession queries all gates for a connected session of a player.
func connectedSession(from troupe.Caller, player troupe.Ref) (session SessionRef, device string) {
	c, ok := troupe.Service[*Cluster](from)
	if !ok {
		return SessionRef{}, ""
	}
	for _, reply := range c.queryGates(hasArgs{Player: player}) {
		if !reply.Session.IsZero() {
			return reply.Session, reply.Device
		}
	}
	return SessionRef{}, ""
}

// hasOtherSession queries all gates for a session of a player other than id, also one that waits
// for a resume.
func hasOtherSession(from troupe.Caller, player troupe.Ref, id uint64) bool {
	c, ok := troupe.Service[*Cluster](from)
	return ok && slices.ContainsFunc(c.queryGates(hasArgs{Player: player, Offline: true}), func(reply hasReply) bool {
		return !reply.Session.IsZero() && reply.Session.ID != id
	})
}

// queryGates queries all gates. It waits up to answerTimeout, and ignores gates that do not respond: one
// crashed node must not block all logins.
func (c *Cluster) queryGates(args hasArgs) []hasReply {
	replies, _ := c.queryAll(args)
	return replies
}

// queryAll is queryGates, and also reports whether every member has responded.
func (c *Cluster) queryAll(args hasArgs) (replies []hasReply, complete bool) {
	members := c.node.Members()
	replies, responded := make([]hasReply, len(members)), make([]bool, len(members))
	var queries sync.WaitGroup
	for i, m := range members {
		queries.Go(func() { replies[i], responded[i] = c.queryGate(m.Name, args) })
	}
	queries.Wait()
	return append(replies, c.has(args)), !slices.Contains(responded, false) // a standalone node has no members
}

func (c *Cluster) queryGate(gate string, args hasArgs) (reply hasReply, answers bool) {
	if gate == c.node.Name() {
		return c.has(args), true
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	to := troupe.HandleOf(c.sender(), troupe.Ref{Kind: kindReceiver, Node: gate})
	reply, err := troupe.Invoke(ctx, to, hasMethod, args)
	return reply, err == nil
}

// has answers queryGate for the local gate.
func (c *Cluster) has(args hasArgs) (reply hasReply) {
	g := c.local()
	if g == nil {
		return reply
	}
	if args.Player != (troupe.Ref{}) {
		if s := g.current(args.Player); s != nil && (args.Offline || s.online()) {
			reply.Session, reply.Device, reply.Opened, reply.LastContact = s.ref(), s.who.Device, s.who.Opened, s.who.LastContact
			reply.Grant = s.who.Grant
		}
		return reply
	}
	_, moved := g.movedTo(args.Session)
	s := g.find(args.Session)
	if reply.Has = moved || s != nil; s != nil && args.Probe {
		reply.Client = s.probe()
	}
	return reply
}
