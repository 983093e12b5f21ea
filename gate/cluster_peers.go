// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// releaseTimeout limits the wait for another gate to release a session. It
// covers a running request and the round trip.
const releaseTimeout = 8 * time.Second

// peerCheck is how often a waiting gate checks that the other gate's node is
// still a member.
const peerCheck = 250 * time.Millisecond

// nodePeers reaches other gates through the node.
type nodePeers struct{ c *Cluster }

// Release implements Peers. It returns ErrReload at once if the other gate's
// node is unreachable, has left the cluster, or has restarted. The session is
// then either gone, or will be replaced by the player's next login.
func (p *nodePeers) Release(ctx context.Context, gate string, r ReleaseRequest) (SessionState, error) {
	c := p.c
	nodeSession, ok := c.memberSession(gate)
	if !ok {
		return SessionState{}, ErrReload
	}
	call, replies := c.begin()
	defer c.forgetCall(call)
	ctx, cancel := context.WithTimeout(ctx, releaseTimeout)
	request := &releaseCall{Call: call, From: c.node.Name(), Request: r}
	if err := c.tell(gate, &gateMessage{Release: request}); err != nil {
		cancel()
		if errors.Is(err, troupe.ErrBackpressure) { // the session stays, and the client repeats its resume
			return SessionState{}, errBusy.because(err)
		}
		return SessionState{}, ErrReload
	}
	gone := c.probe(ctx, gate)
	defer func() {
		cancel()
		if gone != nil {
			<-gone // the probe ends with ctx
		}
	}()
	tick := time.NewTicker(peerCheck)
	defer tick.Stop()
	for {
		select {
		case reply := <-replies:
			if reply.Busy {
				return SessionState{}, errBusy
			}
			if !reply.OK {
				return SessionState{}, ErrReload
			}
			reply.State.senders = reply.Senders
			return reply.State, nil
		case <-ctx.Done():
			return SessionState{}, ErrReload
		case unreachable := <-gone:
			gone = nil
			if unreachable {
				return SessionState{}, ErrReload
			}
		case <-tick.C:
			if now, ok := c.memberSession(gate); !ok || now != nodeSession {
				return SessionState{}, ErrReload
			}
		}
	}
}

// probe calls the node of another gate, and sends true if the call fails with
// ErrUnreachable. A slow node does not count as unreachable. The channel gets
// one value, at the latest when ctx ends.
func (c *Cluster) probe(ctx context.Context, gate string) chan bool {
	result := make(chan bool, 1)
	go func() {
		_, err := troupe.Invoke(ctx, c.receiverOf(gate), wakeMethod, wakeArgs{})
		result <- errors.Is(err, troupe.ErrUnreachable)
	}()
	return result
}

func (c *Cluster) begin() (call uint64, replies chan releaseReply) {
	replies = make(chan releaseReply, 1)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next++
	c.calls[c.next] = replies
	return c.next, replies
}

func (c *Cluster) forgetCall(call uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.calls, call)
}

func (c *Cluster) replied(r releaseReply) {
	c.mu.Lock()
	replies, g := c.calls[r.Call], c.gate
	c.mu.Unlock()
	switch {
	case replies != nil:
		select {
		case replies <- r:
		default: // answered already
		}
	case r.OK && g != nil:
		g.lose(SessionRef{Gate: r.State.Gate, ID: r.State.ID}, r.State.Identity) // the reply came after Release had given up
	}
}

// Forward implements Peers.
func (p *nodePeers) Forward(gate string, ids []uint64, push Push) error {
	return p.c.tell(gate, &gateMessage{Deliver: &deliverArgs{Sessions: ids, Push: push}})
}

// end passes on an order to end a session.
func (p *nodePeers) end(gate string, id uint64, bye frame.Goodbye) {
	order := &endArgs{Session: id, Replaced: bye.Reason == frame.ReasonReplaced, Text: bye.Text}
	if err := p.c.tell(gate, &gateMessage{End: order}); err != nil {
		p.c.node.Logger().Warn("gate: failed to send request to end a session", "gate", gate, "error", err)
	}
}

// Elsewhere implements Peers.
func (p *nodePeers) Elsewhere() (Info, bool) {
	all, _ := p.c.Gates(context.Background())
	return spread(all, p.c.node.Name())
}
