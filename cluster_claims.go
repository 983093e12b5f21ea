// SPDX-License-Identifier: MIT

// Claims: acquiring and releasing the ownership of ids in the Raft log.
//
// Claims and releases are sent in batches, so that one log entry serves many actors. A passivated
// actor's claim is released a moment later, and a message that arrives before then reuses it. A
// release whose outcome is in doubt is repeated until it is known, and the cell waits meanwhile: it
// must not activate under a claim that may be gone. Periodic sweeps remove unused remote cells and
// claims without a cell.

package troupe

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// claimQueue batches claims. Requests that arrive while batches are in flight form
// the next batches. The queue has no limit, because the cells in it have accepted their messages.
// Claims for calls have their own list, so that a burst of one-way messages does not make a login miss its deadline.
type claimQueue struct {
	cl   *cluster
	wake chan struct{} // capacity 1

	mu               sync.Mutex
	forCalls, others []claimRequest
	inFlight         int // batches
	lastSize         int // of the batch that has finished last
}

type claimRequest struct {
	cell    *cell
	session *metastore.Session
}

const (
	claimBatch    = 256
	claimInFlight = 4
)

// mayClaim reports whether a batch of the waiting claims may start. Each log entry costs all voters two writes to disk,
// so few large batches finish sooner than many small ones. Only a full batch therefore joins two others, which is as
// many as the metastore sends at once. The second waits until it is about as large as the last one that has finished,
// whose callers may be about to send their next claims.
func mayClaim(waiting, inFlight, lastSize int) bool {
	switch {
	case inFlight == 0:
		return true
	case waiting >= claimBatch:
		return inFlight < claimInFlight
	}
	return inFlight == 1 && 4*waiting >= 3*lastSize
}

func (q *claimQueue) init(cl *cluster) {
	q.cl, q.wake = cl, make(chan struct{}, 1)
	Provide[wakeup.Claimer[Ref]](cl.node, q)
}

// add queues a claim. The outcome is passed to cell.claimed. It is called on the turn.
func (q *claimQueue) add(c *cell, s *metastore.Session) {
	list := &q.others
	if slices.ContainsFunc(c.extra().again, func(e envelope) bool { return e.isCall() }) {
		list = &q.forCalls
	}
	q.mu.Lock()
	*list = append(*list, claimRequest{c, s})
	q.mu.Unlock()
	q.signal()
}

func (q *claimQueue) signal() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

func (q *claimQueue) run() {
	for {
		select {
		case <-q.cl.ctx.Done():
			return
		case <-q.wake:
		}
		for batch := q.take(); len(batch) > 0 && q.cl.ctx.Err() == nil; batch = q.take() {
			q.cl.wg.Go(func() {
				q.claim(batch)
				q.finish(len(batch))
			})
		}
	}
}

// finish is called when a batch is no longer in flight.
func (q *claimQueue) finish(size int) {
	q.mu.Lock()
	q.lastSize = size
	q.inFlight--
	q.mu.Unlock()
	q.signal()
}

// isCall reports whether a caller on any node waits for e.
func (e *envelope) isCall() bool {
	return e.meta != nil && (e.meta.call != nil || e.meta.remote != nil)
}

// take removes the next batch, if that may start. All its requests have the same session. It begins with the claims
// for calls, which leave half of the batch to the others.
func (q *claimQueue) take() (batch []claimRequest) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !mayClaim(len(q.forCalls)+len(q.others), q.inFlight, q.lastSize) {
		return nil
	}
	batch = moveClaims(batch, &q.forCalls, claimBatch-min(len(q.others), claimBatch/2))
	batch = moveClaims(batch, &q.others, claimBatch)
	if len(batch) > 0 {
		q.inFlight++
	}
	return batch
}

// moveClaims moves requests of the batch's session from the front of list to batch, until batch has that length.
func moveClaims(batch []claimRequest, list *[]claimRequest, length int) []claimRequest {
	rest := *list
	for len(rest) > 0 && len(batch) < length {
		if len(batch) > 0 && rest[0].session != batch[0].session {
			break
		}
		batch, rest = append(batch, rest[0]), rest[1:]
	}
	if len(rest) == 0 {
		rest = nil
	}
	*list = rest
	return batch
}

// claim commits a batch, and passes each outcome to its cell.
func (q *claimQueue) claim(batch []claimRequest) {
	s := batch[0].session
	ctx, cancel := context.WithTimeout(q.cl.ctx, q.cl.node.cfg.CallTimeout)
	defer cancel()
	ids, actors := make([]core.ID, 0, len(batch)), batch[:0]
	slots := map[string][]claimRequest{}
	for _, r := range batch {
		if k := r.cell.kind; k.class == classStub {
			slots[k.name] = append(slots[k.name], r)
		} else {
			ids, actors = append(ids, r.cell.coreID()), append(actors, r)
		}
	}
	grants, err := s.Claim(ctx, ids...)
	passGrants(actors, grants, err)
	for kind, requests := range slots {
		shards := make([]uint32, len(requests))
		for i, r := range requests {
			shards[i] = uint32(r.cell.key.ID)
		}
		grants, err := s.ClaimSlots(ctx, kind, shards...)
		passGrants(requests, grants, err)
	}
}

// passGrants passes to each cell its grant, or the error of the whole request.
func passGrants(requests []claimRequest, grants []metastore.Grant, err error) {
	for i, r := range requests {
		g := &grants[i]
		if err != nil {
			*g = metastore.Grant{ID: g.ID, Err: err}
		}
		r.cell.pushSystem(func(c *cell) { c.claimed(r.session, *g) })
	}
}

// claimAheadFor is how long a claim from ClaimAhead or a flush waits for its first message.
const claimAheadFor = 10 * time.Second

// ClaimAhead implements wakeup.Claimer. It sends a one-way topicTouch, which is routed and claimed like
// any message.
func (q *claimQueue) ClaimAhead(actor Ref) {
	cl := q.cl
	k := cl.node.kindOf(actor.Kind)
	if k == nil || k.class != classVirtual {
		return
	}
	if k.placement != nil {
		return // it may choose another node for the sender of the first message
	}
	if _, owned := cl.ownerOf(k, actor.ID, actor.Name); owned {
		return
	}
	cl.node.actorTopics.control(actor, topicControl{Op: topicTouch})
}

// releaseQueue releases the claims of passivated actors, in batches. While a cell is only queued,
// its next message reuses the claim. Once its release starts, the cell waits for the outcome.
// Otherwise a message could claim the id again just before the release removes that claim.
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

// releasePause lets a batch fill, and lets the cell that was added last go idle.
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

// awaitRelease puts an idle cell into waitsClaimEnd, and returns the claim to release. It reports
// false if the cell is busy, is active again, or has lost the claim.
func (c *cell) awaitRelease() (l outgoingClaim, ok bool) {
	x := c.extra()
	x.releasing.Store(false) // add may queue the cell again from now on
	if !c.tryAcquire() {
		c.pushSystem((*cell).releaseIdle)
		return l, false
	}
	switch {
	case c.sys.Load() != nil:
		c.pushSystemOwned((*cell).releaseIdle)
	case c.state == stateFresh && c.owned() && !c.hasSubscribers():
		l, ok = outgoingClaim{c, x.session, c.epoch.Load()}, true
		c.state = waitsClaimEnd
		if c.hold() {
			return l, true
		}
	}
	c.schedule()
	return l, ok
}

// releaseIdle queues the release of an unused claim. It runs on the turn, for example of a cell
// that was busy during awaitRelease.
func (c *cell) releaseIdle() {
	if c.spare() {
		c.startRelease()
	}
}

// spare reports whether this node owns the id of a virtual actor that has no instance, messages or
// subscribers. It is called on the turn.
func (c *cell) spare() bool {
	ownedWithoutInstance := c.kind.class == classVirtual && c.state == stateFresh && c.owned()
	if !ownedWithoutInstance {
		return false
	}
	hasMessages := c.depth() != 0 || len(c.extra().again) > 0
	return !hasMessages && !c.hasSubscribers()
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

// untilKnown repeats a request that gives up ownership until its outcome is known, because an actor
// must not continue here while its claim may still be removed. It also returns when the session
// ends, which ends all its claims.
func (cl *cluster) untilKnown(s *metastore.Session, request func(ctx context.Context) error) error {
	for {
		ctx, cancel := context.WithTimeout(cl.ctx, cl.node.cfg.CallTimeout)
		err := request(ctx)
		cancel()
		var refused *metastore.RefusedError
		known := err == nil || errors.As(err, &refused)
		closed := errors.Is(err, metastore.ErrClosed) || cl.ctx.Err() != nil
		if known || closed {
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

// startRelease queues the release of the claim after the instance has ended. A message that arrives
// before the release reuses the claim.
func (c *cell) startRelease() {
	c.endMove() // the next message decides the next owner
	c.state = stateFresh
	if c.kind.class == classStub { // its subscribers may keep the cell, which runShards then takes for active
		c.kind.node.after(shardPeriod, c, (*cell).restart)
	}
	if cl := c.kind.node.cluster; !cl.reserved.has(c.coreID()) { // otherwise the reservation releases it
		cl.releases.add(c)
	}
}

// endClaimWait is called when the release or transfer of a claim has ended, with any outcome. The
// cell must not end before that: a new cell would find this node as the owner and activate. A stop
// that was requested meanwhile is completed without effect, because the instance was already gone.
// The waiting messages are for the next instance.
func (c *cell) endClaimWait() {
	x := c.extra()
	if req := x.stopping; req != nil && !req.passive && !c.kind.node.stopping.Load() {
		x.stopping = nil
		for _, done := range req.done {
			done()
		}
	}
}

// released is called when the claim under s was released, or the outcome is in doubt.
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

// A remote cell stays after its last message, because it knows the route that its messages took
// (D3). runSweep removes the cells that have been unused for a while. By then their messages have
// arrived, or never will.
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

// leaveRemote removes the cell from the registry if it is still unused, has no messages, and the
// actor is not on this node.
func (c *cell) leaveRemote() {
	x := c.extra()
	unowned := c.state == stateFresh && !c.owned()
	idle := c.state == stateRemote || unowned
	if idle && len(x.again) == 0 && x.unused.Load() > sweepRemoteAfter && c.leave() {
		c.holdFor(nil)
	}
}

// unusedClaims are ids that this node owns without a cell: an idle actor was handed over to this
// node, or an actor has stopped or failed to activate. If no message arrives, the claim is
// released. Otherwise it would last as long as the node.
type unusedClaims struct {
	// addAll makes the next sweep check all claims, after changes of the directory were missed.
	addAll atomic.Bool

	mu    sync.Mutex
	fresh map[core.ID]struct{} // added since the last sweep
	old   map[core.ID]struct{} // added before that; only the sweep uses it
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

// leaveClaim is called when a cell ends. Its claim, if any, is kept until a later sweep, because
// the actor may be activated again soon.
func (c *cell) leaveClaim() {
	c.holdFor(nil)
	if n := c.kind.node; c.owned() && !n.stopping.Load() { // otherwise the claim ends with the session
		n.cluster.unused.add(c.coreID())
	}
}

// sweepUnused releases the claims that were added before the previous sweep and are still unused.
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

// releaseIfUnused releases a claim of this node that no cell uses.
func (cl *cluster) releaseIfUnused(id core.ID) {
	s := cl.session.Load()
	k := cl.node.kindOf(id.Kind)
	if k == nil || k.class != classVirtual {
		return
	}
	owner, ok := cl.meta.LookupClaim(id)
	claimedHere := ok && owner.Session == s.Epoch()
	user := k.registry.get(id.Key, id.Name)
	inUse := user != nil && user.where.Load() == whereHere
	if !claimedHere || inUse {
		return
	}
	if c, err := k.resolve(Ref{Kind: k.name, ID: id.Key, Name: id.Name}); err == nil {
		c.pushSystem((*cell).releaseUnused)
	}
}

// releaseUnused releases the claim of a cell that does not use it.
func (c *cell) releaseUnused() {
	idle := c.state == stateFresh || c.state == stateRemote
	if !idle || c.owned() {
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

// observeClaims passes the changes of the directory to the node's wakeup.ClaimObserver, if it has one.
func (cl *cluster) observeClaims(changes []core.Change) {
	observer, ok := Service[wakeup.ClaimObserver[Ref]](cl.node)
	if !ok {
		return
	}
	for i := range changes {
		c := &changes[i]
		actor := Ref{Kind: c.ID.Kind, ID: c.ID.Key, Name: c.ID.Name}
		switch c.Type {
		case core.ChangeClaimed, core.ChangeSlotClaimed:
			observer.OwnerChanged(actor, c.Node)
		case core.ChangeReleased, core.ChangeSlotReleased:
			observer.OwnerChanged(actor, "")
		case core.ChangeRestored:
			observer.OwnersRestored()
		}
	}
}
