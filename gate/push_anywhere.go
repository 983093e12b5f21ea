// SPDX-License-Identifier: MIT

// Nodes that can push to any session.
//
// A gate cannot know which nodes have a SessionRef of its sessions. A node therefore declares itself before its
// first push through a SessionRef, a Group or a Batch to another node. Its crash is then reported to all clients.
// Most nodes do so long before that push, when they get an actor that can send it; see push_anywhere_kinds.go.
//
// The node may crash right after that push, and must not wait for a slow member. It tells all members, asks a few
// of them to repeat the declaration, and waits for the first of these. Later members learn it from the node's status.

package gate

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

// liveEvent is live.Event. That package registers its senders with Viewer.Track.
const liveEvent = 127

// declarationRelays is the number of members that repeat a declaration.
const declarationRelays = 3

var errUndeclared = fmt.Errorf("gate: push not sent, because no other node responds: %w", troupe.ErrUnreachable)

// A declaration is the state of this node.
type declaration struct {
	kinds func() senderKinds // must not be called before the node starts

	first     sync.Once
	declared  atomic.Bool
	confirmed chan struct{} // closed when the declaration would survive a crash; made by first
	deadline  time.Time     // of the wait for confirmed; set by first
}

// applies reports whether this node can push to any session.
func (d *declaration) applies() bool { return d.declared.Load() || d.kinds().everywhere }

// needsDeclaration reports whether m has an ordinary push whose sender the gate cannot know.
func needsDeclaration(m *gateMessage) bool {
	if m.Deliver != nil {
		return !m.Deliver.Push.Volatile && m.Deliver.Push.Event != liveEvent
	}
	for i := range m.Batch.Items {
		if item := &m.Batch.Items[i]; !item.Volatile && item.Event != liveEvent {
			return true
		}
	}
	return false
}

// pushAnywhere is tell for a Deliver or a Batch that does not come from a Presence.
func (c *Cluster) pushAnywhere(gate string, m *gateMessage) error {
	if gate != c.node.Name() && needsDeclaration(m) && !c.declare() {
		c.reportUndelivered(m)
		return errUndeclared
	}
	c.repeatReplacements(gate, m)
	return c.tell(gate, m)
}

// noteClaim handles a node that is about to run an actor of a kind. It does not block.
func (c *Cluster) noteClaim(kind, node string) {
	if node == "" || !c.anywhere.kinds().claimed[kind] {
		return
	}
	c.roster.noteDeclared(node)
	if node == c.node.Name() {
		c.beginDeclaration() // for members that join later, or lack the kind
	}
}

func (c *Cluster) beginDeclaration() {
	d := &c.anywhere
	d.first.Do(func() {
		d.confirmed, d.deadline = make(chan struct{}), time.Now().Add(answerTimeout)
		d.declared.Store(true)
		go c.sendDeclaration()
	})
}

// declare reports whether the declaration is confirmed. It blocks only within answerTimeout of the declaration's start.
func (c *Cluster) declare() bool {
	d := &c.anywhere
	if d.kinds().everywhere { // each status has had it, and a node without a known status counts as declared
		return true
	}
	c.beginDeclaration()
	select {
	case <-d.confirmed:
		return true
	default:
	}
	select {
	case <-d.confirmed:
		return true
	case <-time.After(time.Until(d.deadline)):
		return false
	}
}

// sendDeclaration repeats the declaration until it is confirmed, or the node stops.
func (c *Cluster) sendDeclaration() {
	switch {
	case c.declareToAll():
		close(c.anywhere.confirmed)
	case !c.stopped():
		time.AfterFunc(peerCheck, c.sendDeclaration)
	}
}

// declareToAll reports whether a relay, or else each member, has the declaration.
func (c *Cluster) declareToAll() bool {
	type response struct{ relay, ok bool }
	classes := c.roster.routes.Load().classes
	responses := make(chan response, len(classes))
	calls, relays := 0, 0
	for name, class := range classes { // in random order
		if name == c.node.Name() || class == peerNotJoined {
			continue
		}
		args := declarationArgs{Node: c.node.Name(), Relay: class == peerCurrent && relays < declarationRelays}
		calls++
		if args.Relay {
			relays++
		}
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), peerTimeout)
			defer cancel()
			_, err := troupe.Invoke(ctx, c.receiverOf(name), declarationMethod, args)
			responses <- response{relay: args.Relay, ok: err == nil || hasNotJoined(err)}
		}()
	}
	all := true
	for range calls {
		r := <-responses
		if r.relay && r.ok {
			return true
		}
		all = all && r.ok
	}
	return all
}

type declarationArgs struct {
	Node  string `troupe:"1"`
	Relay bool   `troupe:"2"`
}

// GateCall implements troupe.GateCall.
func (declarationArgs) GateCall() {}

var declarationMethod = &troupe.Method[declarationArgs, struct{}]{
	Name: "Declare", Number: 12,
	Invoke: func(_ context.Context, self any, args *declarationArgs, _ *struct{}) error {
		self.(interface{ noteDeclaration(*declarationArgs) }).noteDeclaration(args) // see packetMethod
		return nil
	},
}

func (a *receiverActor) noteDeclaration(args *declarationArgs) {
	c := a.cluster
	c.roster.noteDeclared(args.Node)
	if !args.Relay {
		return
	}
	for name, class := range c.roster.routes.Load().classes {
		if class == peerCurrent && name != args.Node && name != c.node.Name() {
			_ = troupe.Post(c.receiverOf(name), declarationMethod, declarationArgs{Node: args.Node}) // one of four copies
		}
	}
}

func (r *roster) noteDeclared(node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.peers {
		if p.name == node {
			p.pushesAnywhere = true
		}
	}
}
