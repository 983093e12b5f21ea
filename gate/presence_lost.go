// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"slices"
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

// interruptedChecks is the number of further checks for an interrupted session, for which no gate may be
// running.
const interruptedChecks = int(returnTimeout / lookEvery)

// reasonGateLost is the Reason of the Closed event that check sends.
const reasonGateLost = "gate lost"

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
	p.checksLeft = maxSilence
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
	if p.checksLeft > 1 {
		p.checksLeft--
		_ = tellGate(a, p.session.Gate, &gateMessage{Follow: &followArgs{Session: p.session.ID, State: true}})
	} else if !isAtAGate(a, p.session.ID) {
		e := SessionEvent{Change: Closed, Session: p.session, Identity: Identity{Player: a.Ref(), Issued: p.login.issued}, Reason: reasonGateLost}
		_ = a.Node().Send(a.Ref(), SessionMethod, e)
	}
	p.lookLater(a)
}

// isAtAGate reports whether a gate has the session, whose events a full send queue can refuse, or waits for
// the actor's player to return from an interruption.
func isAtAGate(a timed, session uint64) bool {
	c, ok := troupe.Service[*Cluster](a)
	return ok && slices.ContainsFunc(c.queryGates(hasArgs{Player: a.Ref(), Offline: true}), func(r hasReply) bool {
		return r.Session.ID == session || r.Interrupted.Ended != 0
	})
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

// hasOtherSession queries the gates for a session of a player other than id, also one that waits
// for a resume.
func hasOtherSession(from troupe.Caller, player troupe.Ref, id uint64) bool {
	c, ok := troupe.Service[*Cluster](from)
	return ok && slices.ContainsFunc(c.queryGates(hasArgs{Player: player, Offline: true}), func(reply hasReply) bool {
		return !reply.Session.IsZero() && reply.Session.ID != id
	})
}

func (c *Cluster) queryGate(gate string, args hasArgs) (reply hasReply, answers bool) {
	if gate == c.node.Name() {
		return c.has(args), true
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	reply, err := troupe.Invoke(ctx, c.receiverOf(gate), hasMethod, args)
	return reply, err == nil || hasNotJoined(err) // such a node has no session
}

// has answers queryGate for the local gate.
func (c *Cluster) has(args hasArgs) hasReply {
	switch g := c.local(); {
	case args.ReplaceAt != "":
		c.passReplacementOn(SessionRef{Gate: args.ReplaceAt, ID: args.Session})
		return hasReply{}
	case g == nil:
		return hasReply{}
	case args.Player != (troupe.Ref{}):
		return g.hasPlayer(args)
	default:
		return g.hasID(args)
	}
}

func (g *Gate) hasPlayer(args hasArgs) (reply hasReply) {
	reply.Interrupted, reply.Moved = g.interrupted.of(args.Player), g.movedPlayer(args.Player)
	if args.Forget {
		g.interrupted.forget(args.Player)
	}
	s := g.current(args.Player)
	if s == nil {
		return reply
	}
	offline := !s.online()
	if offline && !args.Offline {
		return reply
	}
	reply.Session, reply.Offline, reply.Grant = s.ref(), offline, s.who.Grant
	reply.Device, reply.Issued, reply.Opened, reply.LastContact = s.who.Device, s.who.Issued, s.who.Opened, s.who.LastContact
	return reply
}

func (g *Gate) hasID(args hasArgs) (reply hasReply) {
	if args.Replace && g.Replace(args.Session) == nil {
		return reply
	}
	to, moved := g.movedTo(args.Session)
	if moved {
		reply.Moved = SessionRef{Gate: to, ID: args.Session}
	}
	s := g.find(args.Session)
	reply.Has = moved || s != nil
	if s != nil && args.Probe {
		reply.Client = s.probe()
	}
	return reply
}
