// SPDX-License-Identifier: MIT

// Pins keep an actor that is placed by hash on the node to which an operator has moved it.
//
// A pin is in the memory of that node, and lasts as long as the node has the actor's claim.

package troupe

import (
	"context"
	"fmt"
	"sync"
)

// pins has the node time at which each actor was pinned.
type pins struct {
	mu    sync.Mutex
	since map[Ref]int64
}

// pinMethod is handled by onPin on arrival, because the actor is not there yet.
var pinMethod = &Method[struct{}, struct{}]{
	Name: "pin", Number: pinNumber,
	Invoke: func(context.Context, any, *struct{}, *struct{}) error { return ErrUnknownMethod },
}

// pinBeforeMove tells node that it must keep the actor of c, if rebalance would move that actor away again.
func (cl *cluster) pinBeforeMove(c *cell, v *view, node string) error {
	k, ref := c.kind, c.ref()
	hosts := v.hosts[k.name]
	if k.placement != nil || hosts[PlaceHash(ref, hosts, -1)].Node == node {
		return nil
	}
	link, err := cl.link(v.session[node])
	if err == nil {
		err = cl.ask(cl.ctx, envelopeOf(pinMethod, struct{}{}), link, k.newCell(ref.ID, ref.Name), 0, 0, syncTimeout)
	}
	return err
}

// onPin runs on a connection's reader.
func (cl *cluster) onPin(c *cell, e envelope) error {
	defer e.m.drop(e)
	r, isCall := e.meta.remote.(*remoteReply)
	if !isCall || !c.kind.mayHost(r.link.Peer().Granted) {
		return fmt.Errorf("%w: only a node that hosts %s may move it", ErrAccess, c.kind.name)
	}
	p := &cl.pins
	p.mu.Lock()
	if p.since == nil {
		p.since = map[Ref]int64{}
	}
	p.since[c.ref()] = cl.node.now()
	p.mu.Unlock()
	r.reply(flushMethod, nil, nil)
	return nil
}

func (p *pins) has(ref Ref) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, ok := p.since[ref]
	return ok
}

// dropUnusedPins forgets the pins of the actors that have left this node, or have not arrived in time.
func (cl *cluster) dropUnusedPins() {
	p, n := &cl.pins, cl.node
	p.mu.Lock()
	defer p.mu.Unlock()
	for ref, since := range p.since {
		mayStillArrive := n.now()-since < int64(2*movePatience)
		if !mayStillArrive && !cl.hasClaim(ref) {
			delete(p.since, ref)
		}
	}
}

// hasClaim reports whether the directory gives a virtual actor or a shard to this node.
func (cl *cluster) hasClaim(ref Ref) bool {
	owner, _ := cl.ownerOf(cl.node.kindOf(ref.Kind), ref.ID, ref.Name)
	return owner.Session == cl.session.Load().Epoch()
}
