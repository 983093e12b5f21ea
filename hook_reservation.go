// SPDX-License-Identifier: MIT

// Reservations: a job claims the offline actors of a round together, visits them on its own node, and
// releases them together. A visit then needs neither a log entry nor a route.
//
// A reserved claim is an ordinary claim without a cell, like that of an idle actor after a hand-off.
// Any message activates the actor under it, and it ends with the node lease.

package troupe

import (
	"context"
	"slices"
	"sync"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/txn"
)

// reserveSlack is the number of active actors that a job's node may have above 5/4 of the busiest other host.
const reserveSlack = 256

// reservations implements txn.Reserver. Any goroutine may call its methods.
type reservations struct {
	cl   *cluster
	jobs jobsFeature // written before Start

	mu sync.Mutex
	// cells has the reserved actors. The value is nil until a cell has used the claim.
	cells map[core.ID]*cell
}

func (r *reservations) init(cl *cluster) {
	r.cl, r.cells = cl, make(map[core.ID]*cell)
	Provide[txn.Reserver[Ref]](cl.node, r)
}

// Announce implements txn.Reserver.
func (r *reservations) Announce(documentVersions uint32) {
	r.jobs = jobsFeature{announced: true, documentVersions: documentVersions}
}

func (r *reservations) hasSameVersions(m *Member) bool {
	return r.jobs.announced && m.features.jobs == r.jobs
}

// Reserve implements txn.Reserver.
func (r *reservations) Reserve(ctx context.Context, actors []Ref) (release func()) {
	ids := r.eligible(actors)
	if len(ids) == 0 {
		return func() {}
	}
	r.mu.Lock()
	for _, id := range ids {
		r.cells[id] = nil
	}
	r.mu.Unlock()
	if err := r.claim(ctx, ids); err != nil {
		r.cl.log.Debug("troupe: reservation failed, each visit claims its own actor", "actors", len(ids), "err", err)
	}
	return func() { r.release(ids) }
}

// eligible returns the actors that have no owner, and that this node may activate.
func (r *reservations) eligible(actors []Ref) (ids []core.ID) {
	cl, v := r.cl, r.cl.view.Load()
	if len(actors) == 0 {
		return nil
	}
	k, hosts := cl.node.kindOf(actors[0].Kind), v.hosts[actors[0].Kind]
	self := slices.IndexFunc(hosts, func(h Host) bool { return h.Node == cl.node.name })
	if self < 0 || k == nil || k.class != classVirtual {
		return nil
	}
	all := r.mayVisitForOthers(k, v)
	for _, ref := range actors {
		if _, owned := cl.ownerOf(k, ref.ID, ref.Name); owned || k.find(ref) != nil || len(ref.Name) > maxKeyBytes {
			continue
		}
		if all || cl.choose(k.newCell(ref.ID, ref.Name), hosts, self) == self {
			ids = append(ids, core.ID{Kind: k.name, Key: ref.ID, Name: ref.Name})
		}
	}
	return ids
}

// mayVisitForOthers reports whether this node may activate actors that the placement assigns to other hosts.
func (r *reservations) mayVisitForOthers(k *kind, v *view) bool {
	if k.placement != nil {
		return false // it may pin actors, and rebalancing would not move them back
	}
	busiest := int64(0)
	for _, h := range v.hosts[k.name] {
		if h.Node == r.cl.node.name {
			continue
		}
		if !r.hasSameVersions(v.bySess[v.session[h.Node]]) {
			return false // a visit could upgrade a document, which that host could no longer load
		}
		busiest = max(busiest, h.Load)
	}
	// Some steps keep their actors active, for example with a durable message. Those must not fill this node.
	return r.cl.load() <= busiest+busiest/4+reserveSlack
}

// claim returns when this node's copy of the directory has the granted claims, so that the visits find them.
func (r *reservations) claim(ctx context.Context, ids []core.ID) error {
	ctx, cancel := context.WithTimeout(ctx, r.cl.node.cfg.CallTimeout)
	defer cancel()
	grants, err := r.cl.session.Load().Claim(ctx, ids...)
	if err != nil {
		return err
	}
	newest := uint64(0)
	for _, g := range grants {
		newest = max(newest, g.Epoch)
	}
	return r.cl.meta.WaitApplied(ctx, newest)
}

// has reports whether an actor is reserved. A draining node holds no claim back.
func (r *reservations) has(id core.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, reserved := r.cells[id]
	return reserved && !r.cl.draining.Load()
}

// use records the cell that owns a claim from now on, if the actor is reserved.
func (r *reservations) use(c *cell) {
	id := c.coreID()
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, reserved := r.cells[id]; reserved {
		r.cells[id] = c
	}
}

// take ends the reservation of an actor, and returns the cell that has used it, or nil.
func (r *reservations) take(id core.ID) *cell {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.cells[id]
	delete(r.cells, id)
	return c
}

// release queues the claims for their release. A claim that was in doubt and commits later is left to sweepUnused.
func (r *reservations) release(ids []core.ID) {
	cl := r.cl
	k := cl.node.kindOf(ids[0].Kind)
	for _, id := range ids {
		user := r.take(id)
		switch {
		case user != nil:
			cl.releases.add(user) // an active actor keeps its claim
		case k.registry.get(id.Key, id.Name) != nil:
			cl.unused.add(id) // messages of that cell may still be on their way through another node (D3)
		default:
			cl.releaseIfUnused(id)
		}
	}
}
