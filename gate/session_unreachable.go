// SPDX-License-Identifier: MIT

// The end of a session whose gate the player's node cannot reach. Other nodes may reach that gate earlier.

package gate

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

const (
	// keepReplaced exceeds the time for which an isolated gate keeps a session by default.
	keepReplaced = 5 * time.Minute
	// kickRelays is the number of other nodes through which a kick stops direct room commands.
	kickRelays = 3
)

// replacedSessions has the last replaced sessions whose gates have not confirmed their end. The zero value is ready to use.
type replacedSessions struct {
	sessions endedSessions
	until    atomic.Int64 // a duration since Cluster.begun; 0 if there has been no such session
}

// replaceThrough makes this node and the given nodes pass the replacement of s on. It waits up to answerTimeout.
func (c *Cluster) replaceThrough(nodes []string, s SessionRef) {
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return node == s.Gate || node == c.node.Name() })
	c.queryEach(nodes, hasArgs{Session: s.ID, ReplaceAt: s.Gate})
}

// passReplacementOn handles hasArgs.ReplaceAt.
func (c *Cluster) passReplacementOn(s SessionRef) {
	c.replaced.sessions.add(s.ID)
	c.replaced.until.Store(int64(time.Since(c.begun) + keepReplaced))
	_ = s.replace(c.node) // repeatReplacements covers a failure
}

// repeatReplacements must precede the Deliver or Batch in m. The gate then ends the replaced recipients before it gets m.
func (c *Cluster) repeatReplacements(gate string, m *gateMessage) {
	until := time.Duration(c.replaced.until.Load())
	if until == 0 || time.Since(c.begun) > until {
		return
	}
	repeat := func(recipients []uint64) {
		for _, id := range recipients {
			if c.replaced.sessions.has(id) {
				_ = SessionRef{Gate: gate, ID: id}.replace(c.node) // if the gate is unreachable, m fails too
			}
		}
	}
	if m.Deliver != nil {
		repeat(m.Deliver.Sessions)
		return
	}
	for i := range m.Batch.Items {
		repeat(m.Batch.Items[i].Sessions)
	}
}

// stopDirectCommands makes a kicked session ask its player before its next room command. The kick itself is not
// relayed, because it must not overtake earlier pushes. stopDirectCommands does not block.
func (c *Cluster) stopDirectCommands(s SessionRef) {
	_, hasRooms := troupe.Service[roomlink.Rooms](c.node)
	classes := c.roster.routes.Load().classes
	if !hasRooms || s.Gate == c.node.Name() || classes[s.Gate] != peerCurrent {
		return
	}
	relays := 0
	for name, class := range classes { // in random order
		isThirdNode := name != s.Gate && name != c.node.Name()
		if isThirdNode && class == peerCurrent && relays < kickRelays {
			relays++
			_ = troupe.Post(c.receiverOf(name), endRouteMethod, endRouteArgs{Session: s}) // one of several copies
		}
	}
}

type endRouteArgs struct {
	Session SessionRef `troupe:"1"`
}

// GateCall implements troupe.GateCall.
func (endRouteArgs) GateCall() {}

var endRouteMethod = &troupe.Method[endRouteArgs, struct{}]{
	Name: "EndRoute", Number: 13,
	Invoke: func(_ context.Context, self any, args *endRouteArgs, _ *struct{}) error {
		self.(interface{ endRoute(SessionRef) }).endRoute(args.Session) // see packetMethod
		return nil
	},
}

func (a *receiverActor) endRoute(kicked SessionRef) {
	c := a.cluster
	if kicked.Gate != c.node.Name() {
		_ = troupe.Post(c.receiverOf(kicked.Gate), endRouteMethod, endRouteArgs{Session: kicked}) // one of several copies
		return
	}
	g := c.local()
	if g == nil {
		return
	}
	if s := g.find(kicked.ID); s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.endRouteLocked()
	}
}
