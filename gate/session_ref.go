// SPDX-License-Identifier: MIT

// Messages from any actor or node to a session.

package gate

import (
	"errors"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// Push sends an event to a session from any node. from is the pushing actor or a node; an
// actor's pushes carry its Fence. A nil error does not mean that the client has received
// the event: a session that has ended is no error. data must not change afterward.
//
// All clients report Lossy after the crash of a node that can push through a SessionRef, a
// Group or a Batch. The fields and handlers of the node's actors normally show that in advance.
// Otherwise the node's first such push to another node waits for one round trip, at most 0.5 s.
// Until another node has responded, these pushes fail with troupe.ErrUnreachable.
// Presence.Push and package live have none of these effects.
func (s SessionRef) Push(from troupe.Caller, event int32, data []byte) error {
	return push(from, s.Gate, []uint64{s.ID}, newPush(from, event, data, false))
}

// PushVolatile is like Push, for data that the next push replaces; see Push.Volatile.
func (s SessionRef) PushVolatile(from troupe.Caller, event int32, data []byte) error {
	return push(from, s.Gate, []uint64{s.ID}, newPush(from, event, data, true))
}

// Kick ends the session and shows text to the client. Earlier pushes from the same actor
// are sent first. If its Presence still holds pushes, Kick waits up to 1 s for the gates.
// In a handler of HandleAtomic, the kick follows the commit or the rollback. An attached client first gets the messages
// that reach its gate within 100 ms, and the response to its running request, for which the gate waits up to Timeouts.Call.
// No further request begins after a kick by the player itself, or once the gate has another kick.
func (s SessionRef) Kick(from troupe.Caller, text string) error {
	return kickAfterPushes(from, s, text)
}

func (s SessionRef) replace(from troupe.Caller) error {
	return tellGate(from, s.Gate, &gateMessage{End: &endArgs{Session: s.ID, Replaced: true}})
}

// maxHops bounds how many gates replaceNow asks for a session that moves on.
const maxHops = 3

// replaceNow is replace that waits until the session accepts no more pushes, or until a gate has not
// responded for answerTimeout. In that case all nodes pass the replacement on, ahead of their later pushes. If the
// session's own client reconnects, as all do after a gate's crash, only newGate does.
func (s SessionRef) replaceNow(from troupe.Caller, newGate string, reconnects bool) {
	_ = s.replace(from) // if this fails, the session has ended, or its next event repeats it
	c, joined := troupe.Service[*Cluster](from)
	if !joined {
		return
	}
	for range maxHops {
		var reply hasReply
		isMember, responded := s.Gate == c.node.Name() || c.member(s.Gate), false
		if isMember {
			reply, responded = c.queryGate(s.Gate, hasArgs{Session: s.ID, Replace: true})
		}
		switch {
		case responded:
		case !reconnects:
			c.replaceThrough(c.peers(), s)
		case isMember:
			c.replaceThrough([]string{newGate}, s)
		}
		if reply.Moved.IsZero() {
			return
		}
		s = reply.Moved
	}
}

// fenced is a Caller with a fence: an actor, not a node.
type fenced interface {
	Ref() troupe.Ref
	Fence() troupe.Fence
}

func newPush(from troupe.Caller, event int32, data []byte, volatile bool) Push {
	p := Push{Event: event, Data: data, Volatile: volatile}
	if a, ok := private.ActorAs[fenced](from); ok {
		f := a.Fence()
		p.From, p.Fence = a.Ref(), Fence{Generation: f.Generation, Epoch: f.Epoch}
	}
	return p
}

func push(from troupe.Caller, gate string, ids []uint64, p Push) error {
	if err := p.checkSize(); err != nil {
		return err
	}
	c, err := clusterFor(from, gate)
	if err != nil {
		return unlessNoSession(err)
	}
	d := c.newDelivery(ids, p)
	defer c.recycle(d)
	return unlessNoSession(c.pushAnywhere(gate, &d.message))
}

// unlessNoSession returns the error of a push for the game. A handler that returns it must not fail because
// a player is offline, and a gate on another node could not report that anyway.
func unlessNoSession(err error) error {
	if errors.Is(err, ErrNoSession) {
		return nil
	}
	return err
}

// A delivery is a reusable gateMessage with a push.
type delivery struct {
	message gateMessage
	args    deliverArgs
}

func (c *Cluster) newDelivery(ids []uint64, p Push) *delivery {
	d, ok := c.deliveries.Get().(*delivery)
	if !ok {
		d = new(delivery)
	}
	d.args = deliverArgs{Sessions: ids, Push: p}
	d.message.Deliver = &d.args
	return d
}

func (c *Cluster) recycle(d *delivery) {
	*d = delivery{}
	c.deliveries.Put(d)
}

func tellGate(from troupe.Caller, gate string, m *gateMessage) error {
	c, err := clusterFor(from, gate)
	if err != nil {
		return err
	}
	return c.tell(gate, m)
}

// clusterFor returns the Cluster through which from reaches a gate.
func clusterFor(from troupe.Caller, gate string) (*Cluster, error) {
	if gate == "" {
		return nil, ErrNoSession
	}
	c, ok := troupe.Service[*Cluster](from)
	if !ok {
		return nil, errNotJoined
	}
	return c, nil
}
