// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/metastore/core"
)

// claimQueue groups claims: while some are under way, others gather.
type claimQueue struct {
	cl *cluster
	in chan claimRequest
}

type claimRequest struct {
	cell    *cell
	session *metastore.Session
}

const (
	claimBatch    = 256
	claimInFlight = 4
)

func (q *claimQueue) init(cl *cluster) {
	q.cl, q.in = cl, make(chan claimRequest, 4096)
}

// add queues a claim; the outcome comes to the cell's claimed.
func (q *claimQueue) add(c *cell, s *metastore.Session) {
	if !q.ask(c, s) {
		c.locateLater(ErrBackpressure)
	}
}

// ask is add that reports false when too many wait.
func (q *claimQueue) ask(c *cell, s *metastore.Session) bool {
	select {
	case q.in <- claimRequest{c, s}:
		return true
	default:
		return false
	}
}

func (q *claimQueue) run() {
	slots := make(chan struct{}, claimInFlight)
	for {
		var batch []claimRequest
		select {
		case <-q.cl.ctx.Done():
			return
		case r := <-q.in:
			batch = append(batch, r)
		}
		slots <- struct{}{}
	gather:
		for len(batch) < claimBatch {
			select {
			case r := <-q.in:
				if r.session != batch[0].session {
					r.cell.pushSystem(func(c *cell) { c.claimed(r.session, metastore.Grant{Err: metastore.ErrSessionLost}) })
					continue
				}
				batch = append(batch, r)
			default:
				break gather
			}
		}
		q.cl.wg.Go(func() {
			q.claim(batch)
			<-slots
		})
	}
}

// claim asks for a batch and tells the cells.
func (q *claimQueue) claim(batch []claimRequest) {
	s := batch[0].session
	ctx, cancel := context.WithTimeout(q.cl.ctx, q.cl.node.cfg.CallTimeout)
	defer cancel()
	var ids []core.ID
	slots := map[string][]uint32{}
	for _, r := range batch {
		if r.cell.kind.class == classStub {
			slots[r.cell.kind.name] = append(slots[r.cell.kind.name], uint32(r.cell.id))
		} else {
			ids = append(ids, r.cell.coreID())
		}
	}
	grants := make(map[core.ID]metastore.Grant, len(batch))
	note := func(gs []metastore.Grant, asked []core.ID, err error) {
		for i, id := range asked {
			g := metastore.Grant{ID: id, Err: err}
			if err == nil {
				g = gs[i]
			}
			grants[id] = g
		}
	}
	if len(ids) > 0 {
		gs, err := s.Claim(ctx, ids...)
		note(gs, ids, err)
	}
	for kind, shards := range slots {
		asked := make([]core.ID, len(shards))
		for i, shard := range shards {
			asked[i] = core.ID{Kind: kind, Key: int64(shard)}
		}
		gs, err := s.ClaimSlots(ctx, kind, shards...)
		note(gs, asked, err)
	}
	for _, r := range batch {
		g := grants[r.cell.coreID()]
		r.cell.pushSystem(func(c *cell) { c.claimed(s, g) })
	}
}

// releaseQueue gives up the claims of passivated actors, in groups. Until it is a cell's
// turn, its next message finds the claim where it was. Then the cell waits until the
// outcome is known: otherwise that message could claim the id again before the release
// takes that claim away.
type releaseQueue struct {
	cl   *cluster
	wake chan struct{}

	mu   sync.Mutex
	idle []*cell
}

func (q *releaseQueue) init(cl *cluster) {
	q.cl, q.wake = cl, make(chan struct{}, 1)
}

// add queues the release of a cell's claim, which happens if the cell is fresh by then. Any goroutine may call it.
func (q *releaseQueue) add(c *cell) {
	if c.extra().releasing.Swap(true) {
		return
	}
	q.mu.Lock()
	q.idle = append(q.idle, c)
	q.mu.Unlock()
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// releasePause lets others gather, and the cell of the last one come to rest.
const releasePause = time.Millisecond

func (q *releaseQueue) run() {
	for {
		select {
		case <-q.cl.ctx.Done():
			return
		case <-q.wake:
		}
		q.cl.sleep(releasePause)
		for cells := q.take(); len(cells) > 0; cells = q.take() {
			var batch []outgoingClaim
			for _, c := range cells {
				if l, ok := c.awaitRelease(); ok {
					batch = append(batch, l)
				}
			}
			q.release(batch)
		}
	}
}

func (q *releaseQueue) take() []*cell {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := min(len(q.idle), claimBatch)
	cells := q.idle[:n:n]
	if q.idle = q.idle[n:]; len(q.idle) == 0 {
		q.idle = nil
	}
	return cells
}

// awaitRelease makes an idle cell wait for its claim to leave. It reports false if the actor is
// there again, or the claim is lost.
func (c *cell) awaitRelease() (l outgoingClaim, ok bool) {
	x := c.extra()
	x.releasing.Store(false) // from now on add takes the cell again
	if !c.tryAcquire() {
		c.pushSystem((*cell).releaseIdle)
		return l, false
	}
	switch {
	case c.sys.Load() != nil:
		c.pushSystemOwned((*cell).releaseIdle)
	case c.state == stateFresh && c.owned() && !c.hasSubscribers():
		l, ok = outgoingClaim{c, x.session, c.epoch.Load()}, true
		if c.state = waitsClaimEnd; c.hold() {
			return l, true
		}
	}
	c.schedule()
	return l, ok
}

// releaseIdle is called on the turn of a cell that was busy when it was to part.
func (c *cell) releaseIdle() {
	if c.spare() {
		c.startRelease()
	}
}

// spare reports whether this node owns the id of a virtual actor that nobody needs now.
// It is called on the turn.
func (c *cell) spare() bool {
	return c.kind.class == classVirtual && c.state == stateFresh && c.owned() && c.depth() == 0 && len(c.extra().again) == 0 &&
		!c.hasSubscribers()
}

func (q *releaseQueue) release(batch []outgoingClaim) {
	bySession := map[*metastore.Session][]core.IDEpoch{}
	for _, l := range batch {
		bySession[l.session] = append(bySession[l.session], core.IDEpoch{ID: l.coreID(), Epoch: l.claim})
	}
	for s, items := range bySession {
		err := q.cl.untilKnown(s, func(ctx context.Context) error {
			_, err := s.Release(ctx, items...)
			return err
		})
		if err != nil && q.cl.ctx.Err() == nil {
			q.cl.log.Debug("troupe: release failed", "ids", len(items), "err", err)
		}
		for _, l := range batch {
			if l.session == s {
				l.pushSystem(func(c *cell) { c.released(s) })
			}
		}
	}
}

// untilKnown repeats a request that gives ownership away until its outcome is
// known: an actor must not go on here while its claim may still leave. It ends
// with the session, which ends the doubt too.
func (cl *cluster) untilKnown(s *metastore.Session, request func(ctx context.Context) error) error {
	for {
		ctx, cancel := context.WithTimeout(cl.ctx, cl.node.cfg.CallTimeout)
		err := request(ctx)
		cancel()
		var refused *metastore.RefusedError
		if err == nil || errors.As(err, &refused) || errors.Is(err, metastore.ErrClosed) || cl.ctx.Err() != nil {
			return err
		}
		select {
		case <-s.Done():
			return err
		default:
			cl.sleep(10 * time.Millisecond)
		}
	}
}

// startRelease begins to leave: the instance is gone, the claim is still ours, and the
// next message uses it if it comes soon.
func (c *cell) startRelease() {
	c.endMove() // the next owner is whoever wants the id next
	c.state = stateFresh
	if cl := c.kind.node.cluster; !cl.reserved.has(c.coreID()) { // otherwise the reservation releases it
		cl.releases.add(c)
	}
}

// endClaimWait is called when a claim has left, or is lost, or that is in doubt. Until then
// the cell must stay: another one would find itself the owner and activate. Whoever has
// asked for a stop meanwhile was too late, since the instance was gone: what waits is for
// the next one.
func (c *cell) endClaimWait() {
	x := c.extra()
	if req := x.stopping; req != nil && !req.passive && !c.kind.node.stopping.Load() {
		x.stopping = nil
		for _, done := range req.done {
			done()
		}
	}
}

// released is called when the claim under s was given up, or that is in doubt.
func (c *cell) released(s *metastore.Session) {
	x := c.extra()
	if c.state != waitsClaimEnd || x.session != s {
		return
	}
	c.endClaimWait()
	x.session = nil
	c.where.Store(whereUnknown)
	c.state = stateFresh
	if len(x.again) > 0 {
		c.resume()
		return
	}
	c.leave()
}

// A cell of an actor on another node stays after its last message, since it
// knows the way and where its own messages went (D3). runSweep lets go of those
// that were not used for a while: by then everything they sent has arrived, or
// never will.
const (
	// sweepRemoteEvery must be longer than flushLimit.
	sweepRemoteEvery = 30 * time.Second
	// sweepRemoteAfter is how many sweeps in a row must find a cell unused.
	sweepRemoteAfter = 3
)

// runSweep ends with the cluster.
func (cl *cluster) runSweep() {
	ticker := time.NewTicker(sweepRemoteEvery)
	defer ticker.Stop()
	for {
		select {
		case <-cl.ctx.Done():
			return
		case <-ticker.C:
		}
		for _, k := range cl.node.sortedKinds() {
			if k.clustered {
				k.registry.each((*cell).sweepRemote)
			}
		}
		cl.sweepUnused()
		cl.node.actorTopics.reviewSoon()
	}
}

// sweepRemote asks a cell that has not been used to leave.
func (c *cell) sweepRemote() {
	x := c.ext.Load()
	if x == nil || c.where.Load() == whereHere {
		return
	}
	if x.unused.Add(1) > sweepRemoteAfter {
		c.pushSystem((*cell).leaveRemote)
	}
}

// leaveRemote takes the cell out of the registry if it has nothing to do: no
// message waits, and the actor is not here.
func (c *cell) leaveRemote() {
	x := c.extra()
	idle := c.state == stateRemote || c.state == stateFresh && !c.owned()
	if idle && len(x.again) == 0 && x.unused.Load() > sweepRemoteAfter {
		c.leave()
	}
}

// unusedClaims are ids that this node owns without having a cell for them: an
// idle actor was handed over to it, or one has stopped, or failed to activate. If no
// message comes, the claim is given back; otherwise it would stay for as long as the
// node does.
type unusedClaims struct {
	// addAll is set when changes were missed.
	addAll atomic.Bool

	mu    sync.Mutex
	fresh map[core.ID]struct{} // since the last sweep
	old   map[core.ID]struct{} // before; the sweep's own
}

// add may be called by any goroutine.
func (u *unusedClaims) add(id core.ID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.fresh == nil {
		u.fresh = make(map[core.ID]struct{})
	}
	u.fresh[id] = struct{}{}
}

// leaveClaim is called with the end of a cell whose claim, if there is one, stays: its
// next activation may be soon.
func (c *cell) leaveClaim() {
	if n := c.kind.node; c.owned() && !n.stopping.Load() { // else it ends with the session
		n.cluster.unused.add(c.coreID())
	}
}

// sweepUnused gives back what came before the last sweep and is still unused.
func (cl *cluster) sweepUnused() {
	s := cl.session.Load()
	u := &cl.unused
	old := u.old
	u.mu.Lock()
	u.old, u.fresh = u.fresh, nil
	u.mu.Unlock()
	if u.addAll.Swap(false) {
		if old == nil {
			old = make(map[core.ID]struct{})
		}
		for _, claim := range cl.meta.ClaimsOf(s.Epoch()) {
			old[claim.ID] = struct{}{}
		}
	}
	for id := range old {
		cl.releaseIfUnused(id)
	}
}

// releaseIfUnused gives back a claim of this node that no cell uses.
func (cl *cluster) releaseIfUnused(id core.ID) {
	s := cl.session.Load()
	k := cl.node.kindOf(id.Kind)
	if k == nil || k.class != classVirtual {
		return
	}
	owner, ok := cl.meta.LookupClaim(id)
	if c := k.registry.get(id.Key, id.Name); !ok || owner.Session != s.Epoch() || c != nil && c.where.Load() == whereHere {
		return
	}
	if c, err := k.resolve(Ref{Kind: k.name, ID: id.Key, Name: id.Name}); err == nil {
		c.pushSystem((*cell).releaseUnused)
	}
}

// releaseUnused gives back the claim of a cell that does not use it.
func (c *cell) releaseUnused() {
	if c.state != stateFresh && c.state != stateRemote || c.owned() {
		return
	}
	s := c.kind.node.cluster.session.Load()
	if owner, ok := c.lookup(); ok && owner.Session == s.Epoch() {
		c.ownFound(s, owner.Epoch)
		if c.state == stateFresh {
			c.startRelease()
		}
	}
}
