// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// handOff moves actors to other nodes while messages keep arriving:
//
//	active ─> (finish the mailbox) ─> deactivate, which flushes ─> waiting
//	   ─> transfer committed ─> remote: what has arrived meanwhile is forwarded
//
// Invariants:
//
//   - HO1: The claim moves only after the instance has ended and its documents are durable. If the
//     deactivation fails, the actor stays. The exception is giveUpUnsaved, which drops the changes.
//   - HO2: Messages that arrive during the transfer wait in the cell, and are forwarded in order.
//   - HO3: Every hand-off that has begun ends with done, even if something else ends the activation
//     first (see endMove). Otherwise drain would wait for it.
type handOff struct {
	cl *cluster
	// awaitUntil limits patience, to leave time for a drain's transfers. It may be zero.
	awaitUntil time.Time

	mu       sync.Mutex
	underWay map[*cell]*handOffState    // until the claim is transferred or the hand-off is given up
	counted  map[uint64]int             // by target session: hand-offs that count toward maxHandOffs
	freed    chan struct{}              // capacity 1; signals a decrease in counted
	idle     chan struct{}              // closed while no hand-off is in progress
	ready    map[uint64][]outgoingClaim // by target session
	busy     map[uint64]bool            // targets with a transfer in flight
	ended    bool
	wake     chan struct{}
}

// handOffState is the progress of one cell's hand-off.
type handOffState struct {
	target uint64 // session
	away   bool   // the instance has ended, and messages wait
	slow   bool   // not included in counted, because the actor is still working
}

// outgoingClaim is a claim to be transferred or released, with its cell. It records the session and
// epoch, because the cell may lose that claim and be active under another one before the request is
// sent.
type outgoingClaim struct {
	*cell
	session *metastore.Session
	claim   uint64 // its epoch
}

// transferBatch is how many ids one log entry moves.
const transferBatch = 256

func newHandOff(cl *cluster) *handOff {
	h := &handOff{
		cl: cl, underWay: make(map[*cell]*handOffState), idle: make(chan struct{}),
		counted: make(map[uint64]int), freed: make(chan struct{}, 1),
		ready: make(map[uint64][]outgoingClaim), busy: make(map[uint64]bool), wake: make(chan struct{}, 1),
	}
	close(h.idle)
	return h
}

// add asks a cell that is owned here to move to the session target. It reports false if the cell is
// already moving, or is gone.
func (h *handOff) add(c *cell, target uint64) bool {
	if target == 0 || !h.begin(c, target) {
		return false
	}
	if !c.pushSystem(func(c *cell) { c.beginHandOff(h, target) }) {
		h.done(c)
		return false
	}
	return true
}

func (h *handOff) begin(c *cell, target uint64) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, ok := h.underWay[c]; ok {
		return false
	}
	if len(h.underWay) == 0 {
		h.idle = make(chan struct{})
	}
	h.underWay[c] = &handOffState{target: target}
	h.counted[target]++
	return true
}

// done ends the hand-off of a cell, whatever its outcome.
func (h *handOff) done(c *cell) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.underWay[c]
	if p == nil {
		return
	}
	delete(h.underWay, c)
	h.uncountLocked(p)
	if len(h.underWay) == 0 {
		close(h.idle)
	}
}

func (h *handOff) uncountLocked(p *handOffState) {
	if p.slow {
		return
	}
	p.slow = true
	if h.counted[p.target] > 1 {
		h.counted[p.target]--
	} else {
		delete(h.counted, p.target)
	}
	select {
	case h.freed <- struct{}{}:
	default:
	}
}

// maxHandOffs limits the concurrent hand-offs to one session. It is two log entries' worth, so that
// one batch fills while the other is written. Further actors would only wait without an instance.
const maxHandOffs = 2 * transferBatch

// room waits, for at most drainRound, until another hand-off to target may begin, and reports
// whether it may. After that time, actors that are still working no longer count toward the limit.
func (h *handOff) room(ctx context.Context, target uint64) bool {
	t := time.NewTimer(drainRound)
	defer t.Stop()
	for {
		h.mu.Lock()
		full := h.counted[target] >= maxHandOffs
		h.mu.Unlock()
		if !full {
			return true
		}
		select {
		case <-h.freed:
		case <-ctx.Done():
			return false
		case <-t.C:
			h.mu.Lock()
			defer h.mu.Unlock()
			for _, p := range h.underWay {
				if p.target == target && !p.away {
					h.uncountLocked(p)
				}
			}
			return h.counted[target] < maxHandOffs
		}
	}
}

// wakeAll makes the moving actors check whether they can leave.
func (h *handOff) wakeAll() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for c := range h.underWay {
		c.wake()
	}
}

func (h *handOff) has(c *cell) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.underWay[c] != nil
}

// moving returns the number of hand-offs in progress, by target session and in total.
func (h *handOff) moving() (to map[uint64]int64, all int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	to = make(map[uint64]int64)
	for _, p := range h.underWay {
		to[p.target]++
	}
	return to, len(h.underWay)
}

// wait returns when no hand-off is in progress, when ctx ends, or after timeout. The timeout keeps
// one slow handler from delaying the other actors.
func (h *handOff) wait(ctx context.Context, timeout time.Duration) {
	h.mu.Lock()
	idle := h.idle
	h.mu.Unlock()
	t := time.NewTimer(timeout)
	defer t.Stop()
	select {
	case <-idle:
	case <-t.C:
	case <-ctx.Done():
	}
}

// foundPassivated waits until c has the result of its hand-off, or until ctx ends. It reports whether the hand-off
// has ended because the actor was passivated before, and its node is releasing the claim.
func (h *handOff) foundPassivated(ctx context.Context, c *cell) bool {
	result := make(chan bool, 1)
	queued := c.pushSystem(func(c *cell) {
		isReleasing := c.spare() || c.state == waitsClaimEnd
		result <- isReleasing && !h.has(c)
	})
	if !queued {
		return false
	}
	select {
	case isPassivated := <-result:
		return isPassivated
	case <-ctx.Done():
		return false
	}
}

// beginHandOff runs on the turn.
func (c *cell) beginHandOff(h *handOff, target uint64) {
	x := c.extra()
	switch {
	case !c.owned() || x.moving != nil:
		h.done(c)
		return
	case c.state == waitsBackoff: // it restarts on the target node
		x.hasBegunMove.Store(true)
		h.arrive(c, target)
		return
	case c.state != stateActive && c.state != stateFresh:
		h.done(c)
		return
	}
	if c.spare() { // an unused claim is released; the next message places the actor again
		h.done(c)
		c.startRelease()
		return
	}
	// A busy mailbox may never become empty. The messages that are queued now are handled here, and
	// later ones are forwarded.
	x.hasBegunMove.Store(true)
	x.moving = &move{h: h, target: target, left: c.queued()}
}

// move is the state of a hand-off while the actor still handles messages.
type move struct {
	h      *handOff
	target uint64
	left   int // messages still to be handled here
	// overlaps: the actor has begun a call or work since the move was due.
	overlaps  bool
	hasPaused bool  // for overlapping calls
	resumesAt int64 // node time at which the last pause ends
}

func (m *move) isDue() bool { return m.left <= 0 }

// overlapPause is how long a moving actor whose calls overlap begins no message or timer, so that those calls can end. It
// pauses only once, because a call may wait for one of those messages.
const overlapPause = time.Second

// countForMove counts a message that has left the mailbox.
func (c *cell) countForMove() {
	if x := c.ext.Load(); x != nil && x.moving != nil {
		x.moving.left--
	}
}

// isMoveDue reports whether the actor is to move before its next message. After the grace period of a stopping node,
// the next owner handles the remaining messages.
func (c *cell) isMoveDue() bool {
	x := c.ext.Load()
	if x == nil || x.moving == nil {
		return false
	}
	return x.moving.isDue() || c.kind.node.isGraceOver()
}

// pausesForMove reports whether the actor runs only continuations for now.
func (c *cell) pausesForMove() bool {
	x := c.extra()
	mustStop := x.stopping != nil && !x.stopping.passive
	return x.moving != nil && x.pending > 0 && !mustStop && c.kind.node.now() < x.moving.resumesAt
}

func (c *cell) pauseForMove(d time.Duration) {
	c.extra().moving.resumesAt = c.kind.node.now() + int64(d)
	c.beginRounds()
	time.AfterFunc(d, c.wake) // a stopping node may stop its wheel before then
}

// wake makes the cell check its state.
func (c *cell) wake() { c.pushSystem(func(*cell) {}) }

// finishCallsForMove reports whether an active actor has run all its continuations, which belong to this instance.
func (c *cell) finishCallsForMove(m *move) bool {
	x := c.extra()
	switch {
	case !x.closing && c.kind.node.isGraceOver():
		x.closing = true
		if x.hasSentFutures() {
			c.pauseForMove(shortCallTime)
		}
	case x.pending > 0 && m.overlaps && !m.hasPaused && !x.closing:
		m.hasPaused = true
		c.pauseForMove(overlapPause)
	}
	if x.pending == 0 || x.closing && !c.pausesForMove() {
		c.runLastTurns(lastPasses)
	}
	return x.pending == 0 && c.state == stateActive && x.moving == m
}

// finishMove is called between turns, if the move is due or the mailbox is empty. It reports whether the cell has a new
// state, or has begun to lag.
func (c *cell) finishMove() bool {
	x := c.extra()
	m := x.moving
	m.left = 0
	if c.state == stateActive && !c.finishCallsForMove(m) {
		return c.state != stateActive || x.delayed != nil
	}
	if !c.owned() || c.leaseOver() {
		c.endMove()
		return x.delayed != nil // run handles the lost ownership
	}
	x.moving = nil
	if c.state == stateActive {
		if err := c.runDeactivate(true); err != nil {
			// a stopping node retries at once, so limit the log rate
			if n := c.kind.node; n.callbacks.mayLog("hand-off", time.Duration(n.now())) {
				n.log.Warn("troupe: deactivation failed, actor stays in memory", "actor", c.ref(), "err", err)
			}
			m.h.done(c)
			return x.delayed != nil
		}
		c.suspendInterests()
		announceMove(c)
		c.endActivation()
		c.notifyWatchers(nil)
	}
	m.h.arrive(c, m.target)
	return true
}

// endMove cancels the cell's hand-off, if there is one. All other code that ends an instance or
// gives up the claim must call it (HO3).
func (c *cell) endMove() {
	if x := c.ext.Load(); x != nil && x.moving != nil {
		x.moving.h.done(c)
		x.moving = nil
	}
}

// arrive queues a cell whose instance is gone for the transfer. It is called on the turn.
func (h *handOff) arrive(c *cell, target uint64) {
	x := c.extra()
	c.state = waitsClaimEnd
	l := outgoingClaim{c, x.session, c.epoch.Load()}
	queue := func() { h.queue(target, l) }
	c.awaitSent(h.patience(), func(onTurn bool) {
		if !onTurn || c.state != waitsClaimEnd || !c.handOverTopics(target, max(h.patience(), syncTimeout), queue) {
			queue()
		}
	})
}

// patience is how long an actor without an instance may wait for a busy link before its transfer.
func (h *handOff) patience() time.Duration {
	if h.awaitUntil.IsZero() {
		return flushLimit
	}
	return min(flushLimit, time.Until(h.awaitUntil))
}

// queue makes l ready for the transfer.
func (h *handOff) queue(target uint64, l outgoingClaim) {
	h.mu.Lock()
	ended := h.ended
	if p := h.underWay[l.cell]; p != nil {
		p.away = true
	}
	if !ended {
		h.ready[target] = append(h.ready[target], l)
	}
	h.mu.Unlock()
	if ended {
		h.transferred(target, l, metastore.Grant{Err: metastore.ErrClosed})
		return
	}
	h.wakeRun()
}

// wakeRun makes run check for claims that are ready.
func (h *handOff) wakeRun() {
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// end fails the transfers that have not started.
func (h *handOff) end() {
	h.mu.Lock()
	left := h.ready
	h.ready, h.ended = nil, true
	h.mu.Unlock()
	for target, cells := range left {
		for _, l := range cells {
			h.transferred(target, l, metastore.Grant{Err: metastore.ErrClosed})
		}
	}
}

// run transfers the queued claims until ctx ends. Targets are served concurrently, so that no actor
// waits for transfers to other nodes. The claims that queue up during one transfer form the next
// batch.
func (h *handOff) run(ctx context.Context) {
	defer h.end()
	var transfers sync.WaitGroup
	defer transfers.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.wake:
		}
		for {
			target, cells := h.take()
			if len(cells) == 0 {
				break
			}
			transfers.Go(func() {
				h.transfer(target, cells)
				h.free(target)
			})
		}
	}
}

// take returns the next batch for a target that has no transfer in flight.
func (h *handOff) take() (uint64, []outgoingClaim) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for target, cells := range h.ready {
		if h.busy[target] {
			continue
		}
		h.busy[target] = true
		n := min(len(cells), transferBatch)
		batch := cells[:n:n]
		if n == len(cells) {
			delete(h.ready, target)
		} else {
			h.ready[target] = cells[n:]
		}
		return target, batch
	}
	return 0, nil
}

// free allows the next batch for target.
func (h *handOff) free(target uint64) {
	h.mu.Lock()
	delete(h.busy, target)
	h.mu.Unlock()
	h.wakeRun()
}

// transfer moves claims to another session. The requests run concurrently, so that a node with many
// shards waits for one commit instead of one per shard.
func (h *handOff) transfer(target uint64, cells []outgoingClaim) {
	s := h.cl.session.Load()
	var moves sync.WaitGroup
	var ids []outgoingClaim
	for _, l := range cells {
		switch {
		case l.session != s: // the claim has ended with its session
			h.transferred(target, l, metastore.Grant{Err: metastore.ErrSessionLost})
		case l.kind.class == classStub:
			moves.Go(func() { h.transferShard(s, target, l) })
		default:
			ids = append(ids, l)
		}
	}
	if len(ids) > 0 {
		h.transferIDs(s, target, ids)
	}
	moves.Wait()
}

func (h *handOff) transferShard(s *metastore.Session, target uint64, l outgoingClaim) {
	var g metastore.Grant
	g.Err = h.cl.untilKnown(s, func(ctx context.Context) (err error) {
		g.Epoch, err = s.MoveSlot(ctx, l.kind.name, uint32(l.key.ID), l.claim, target)
		return err
	})
	h.transferred(target, l, g)
}

func (h *handOff) transferIDs(s *metastore.Session, target uint64, cells []outgoingClaim) {
	items := make([]core.IDEpoch, 0, len(cells))
	for _, l := range cells {
		items = append(items, core.IDEpoch{ID: l.coreID(), Epoch: l.claim})
	}
	var grants []metastore.Grant
	err := h.cl.untilKnown(s, func(ctx context.Context) (err error) {
		grants, err = s.Transfer(ctx, target, items...)
		return err
	})
	for i, l := range cells {
		g := metastore.Grant{Err: err}
		if err == nil {
			g = grants[i]
		}
		h.transferred(target, l, g)
	}
}

// transferred reports the outcome of a transfer to its cell.
func (h *handOff) transferred(target uint64, l outgoingClaim, g metastore.Grant) {
	l.pushSystem(func(c *cell) { c.moved(l.session, target, g) })
	h.done(l.cell)
}

// moved is called on the turn with the outcome of a transfer of the claim under s.
func (c *cell) moved(s *metastore.Session, target uint64, g metastore.Grant) {
	x := c.extra()
	if c.state != waitsClaimEnd || x.session != s {
		return
	}
	c.endClaimWait()
	x.session = nil
	c.where.Store(whereUnknown)
	if g.Err != nil {
		// The transfer was refused or is in doubt. The directory will show the owner.
		c.locateLater(metaError(g.Err))
		return
	}
	c.handedOverTopics()
	to, ok := c.kind.node.cluster.meta.SessionByEpoch(target)
	if !ok {
		c.locateLater(ErrUnreachable)
		return
	}
	c.goRemote(core.Owner{Node: to.Node, Session: target, Epoch: g.Epoch})
}

// drainShare: a stopping node spends at most 1/3 of its remaining lease on committing its draining
// state. When a whole cluster stops, the last nodes have no quorum for that, and need the rest of
// the lease to save their actors.
const drainShare = 3

// leaseKept: a stopping node continues the hand-over only while 1/2 of the TTL is left. The lease
// is renewed every quarter of the TTL, so less than that means that the quorum is lost. The rest of
// the lease is for saving the actors.
const leaseKept = 2

// transferShare: in the last 1/4 of a drain, no actor waits for its messages to arrive.
const transferShare = 4

// commitRoundTrips is what a request to the majority may take, with a new connection. On a slow
// network, drainShare and leaseKept allow for that in addition.
const commitRoundTrips = 8

// A round of drain starts the hand-offs of all remaining actors, and waits for them for at most
// drainRound. Rounds are at least drainPause apart.
const (
	drainPause = 5 * time.Millisecond
	drainRound = 50 * time.Millisecond
)

// drain hands over all actors before the node stops. It returns nil when no actor is left to hand
// over. It also returns nil if there is no quorum; the actors then stop on this node. It fails if
// the session ends (ErrLeaseLost) or ctx ends.
func (cl *cluster) drain(ctx context.Context) error {
	cl.draining.Store(true)
	s := cl.session.Load()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	cl.spawn(func() {
		select {
		case <-s.Done(): // the node no longer owns any actor
			cancel(ErrLeaseLost)
		case <-ctx.Done():
		}
	})
	_, roundTrip := cl.rpc.Farthest()
	// The network may have become slower since that measurement. One slow request is no proof of it.
	slack := func(took time.Duration) time.Duration {
		return min(commitRoundTrips*max(roundTrip, min(took, s.RenewalTook())), cl.cfg.TTL/4)
	}
	asked, share := time.Now(), s.Left()/drainShare
	asking, giveUp := context.WithTimeout(ctx, share+min(slack(share), share))
	err := s.Drain(asking)
	giveUp()
	took := time.Since(asked)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return fmt.Errorf("drain: %w", context.Cause(ctx))
	case asking.Err() != nil || errors.Is(err, metastore.ErrNoQuorum):
		cl.log.Warn("troupe: no quorum, stopping actors without hand-over", "err", err)
		cl.giveUpDrain()
		return nil // the actors can save while the lease lasts
	default:
		return fmt.Errorf("drain: %w", metaError(err))
	}
	h := newHandOff(cl)
	if deadline, ok := ctx.Deadline(); ok {
		h.awaitUntil = deadline.Add(-time.Until(deadline) / transferShare)
	}
	run, stop := context.WithCancel(cl.ctx)
	defer stop()
	cl.wg.Go(func() { h.run(run) })
	defer context.AfterFunc(cl.node.offTurn.ctx, h.wakeAll)() // at the end of the grace period
	majority := func() bool { return s.Left() >= cl.cfg.TTL/leaseKept-slack(took) }
	for ctx.Err() == nil {
		begun := time.Now()
		if cl.node.actorTopics.adoptClaims()+cl.moveAll(ctx, h, majority) == 0 {
			return nil
		}
		looked := time.Since(begun)
		h.wait(ctx, drainRound)
		if !majority() && ctx.Err() == nil {
			_, left := h.moving()
			cl.log.Warn("troupe: quorum lost, stopping the remaining actors without hand-over",
				"under_way", left, "lease_left", s.Left())
			cl.giveUpDrain()
			return nil
		}
		// Some actors are busy or could not deactivate. Pause at least as long as the scan took.
		cl.sleep(min(max(drainPause, looked), drainRound))
	}
	return fmt.Errorf("drain: %w", context.Cause(ctx))
}

// maxLinger limits how long a voter waits for other members to leave.
const maxLinger = 10 * time.Second

// lastReplyWait is how long a voter stays after the last release is committed. A member that gets
// no reply to its release retries without a quorum, and then reports a failure.
const lastReplyWait = 250 * time.Millisecond

// linger keeps a voter that has released its lease voting, if the quorum would end with it while
// other members are stopping too. They need the quorum to release their leases. Otherwise the next
// start of the cluster waits until those leases expire. hadOthers says that there were other members before the release.
func (cl *cluster) linger(ctx context.Context, hadOthers bool) {
	needed := cl.node.Quorum().Needed()
	waitForStops := cl.cfg.Linger
	if deadline, ok := ctx.Deadline(); ok {
		// The caller may stop the other members next, with the same context.
		waitForStops = min(waitForStops, time.Until(deadline)/2)
	}
	for begun := time.Now(); cl.cfg.Voter && time.Since(begun) < max(maxLinger, cl.cfg.Linger); {
		deadline, hasDeadline := ctx.Deadline()
		endsSoon := hasDeadline && time.Until(deadline) < maxLeaveReserve
		if ctx.Err() != nil || endsSoon || !cl.meta.Status().Quorum {
			return
		}
		others, draining, staying := 0, 0, 0
		for _, m := range cl.view.Load().members {
			switch {
			case m.Name == cl.node.name:
				continue
			case m.Draining:
				draining++
			case m.Voter:
				staying++
			}
			others++
		}
		if others == 0 && hadOthers {
			cl.sleep(lastReplyWait)
		}
		voteNeeded := others > 0 && staying < needed
		othersMayStop := draining > 0 || time.Since(begun) < waitForStops
		if !voteNeeded || !othersMayStop || !cl.sleep(leaseCheckPeriod) {
			return
		}
	}
}

// giveUpDrain records that the actors are saved on this node instead of being handed over.
func (cl *cluster) giveUpDrain() { cl.noQuorum.Store(true) }

// moveAll starts the hand-off of every owned cell, within the limit of maxHandOffs, and returns the
// number of those cells. It does not count cells without another host, whose claims end with the
// session. It returns early if it is waiting at the limit and ctx ends or goOn reports false.
func (cl *cluster) moveAll(ctx context.Context, h *handOff, goOn func() bool) (count int) {
	for _, k := range cl.node.sortedKinds() {
		if !k.clustered {
			continue
		}
		v, hosts := cl.otherHosts(k)
		ended := false
		k.registry.each(func(c *cell) {
			if ended || c.where.Load() != whereHere {
				return
			}
			if v != cl.view.Load() {
				v, hosts = cl.otherHosts(k)
			}
			if len(hosts) == 0 {
				return
			}
			count++
			if h.has(c) {
				return
			}
			target := v.session[hosts[cl.choose(c, hosts, -1)].Node]
			for !h.room(ctx, target) {
				if ended = ctx.Err() != nil || !goOn(); ended {
					return
				}
			}
			h.add(c, target)
		})
	}
	return count
}

// hasActorsToMove reports whether a cell has found its claim on this node after a drain. During the drain it was
// still looking for its owner, because its transfer had failed or its claim had only just arrived.
func (cl *cluster) hasActorsToMove() (found bool) {
	for _, k := range cl.node.sortedKinds() {
		if _, hosts := cl.otherHosts(k); k.clustered && len(hosts) > 0 {
			k.registry.each(func(c *cell) { found = found || c.where.Load() == whereHere })
		}
	}
	return found
}

// otherHosts returns the current view, and the other hosts of a kind in that view.
func (cl *cluster) otherHosts(k *kind) (*view, []Host) {
	v := cl.view.Load()
	return v, slices.DeleteFunc(slices.Clone(v.hosts[k.name]), func(h Host) bool { return h.Node == cl.node.name })
}
