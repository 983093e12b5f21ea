// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/metastore/core"
)

// handOff moves ids to other nodes while messages keep coming:
//
//	active ─> (finish the mailbox) ─> deactivate, which flushes ─> waiting
//	   ─> transfer committed ─> remote: what has arrived meanwhile is forwarded
//
// HO1: the claim moves only after the instance is gone and its documents are
// durable. HO2: messages that arrive during the transfer wait in the cell and
// are forwarded in order.
type handOff struct {
	cl *cluster

	mu       sync.Mutex
	underWay map[*cell]*handOffState    // until the claim is transferred or that was given up
	counted  map[uint64]int             // by target session: how many of them count, see room
	freed    chan struct{}              // capacity 1: crowd has changed
	idle     chan struct{}              // closed while nothing is under way
	ready    map[uint64][]outgoingClaim // by target session
	busy     map[uint64]bool            // targets with a transfer under way
	ended    bool
	wake     chan struct{}
}

// handOffState is the hand-off of one cell.
type handOffState struct {
	target uint64 // session
	away   bool   // the instance is gone, messages wait
	slow   bool   // it does not count in crowd: it takes its time, and goes on working meanwhile
}

// outgoingClaim is a cell whose instance is gone, and the claim that is to move: by the time of
// the transfer the cell may have lost that one, and be active again under another.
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

// add asks a cell that is owned here to move to the session target. It reports
// false if it is under way already, or gone.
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

// done ends the hand-off of a cell, whatever became of it.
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
	if p.slow = true; h.counted[p.target] > 1 {
		h.counted[p.target]--
	} else {
		delete(h.counted, p.target)
	}
	select {
	case h.freed <- struct{}{}:
	default:
	}
}

// maxHandOffs is how many actors are under way to a session at a time, if many are to go: as
// many as two log entries carry, so that one gathers while the other is written. More
// would only wait for their turn, without an instance.
const maxHandOffs = 2 * transferBatch

// room waits until there is room for one more on the way to a session, but no longer than
// drainRound. After that, those that still work do not count any more.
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

func (h *handOff) has(c *cell) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.underWay[c] != nil
}

// moving returns how many cells are under way to each session, and in all.
func (h *handOff) moving() (to map[uint64]int64, all int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	to = make(map[uint64]int64)
	for _, p := range h.underWay {
		to[p.target]++
	}
	return to, len(h.underWay)
}

// wait returns when nothing is under way, or ctx has ended, but no later than
// patience: a cell whose handler takes its time must not hold up the others.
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

// beginHandOff runs on the turn.
func (c *cell) beginHandOff(h *handOff, target uint64) {
	x := c.extra()
	switch {
	case !c.owned() || x.moving != nil:
		h.done(c)
		return
	case c.state == waitsBackoff: // it starts again where it goes
		h.arrive(c, target)
		return
	case c.state != stateActive && c.state != stateFresh:
		h.done(c)
		return
	}
	if c.spare() { // whoever calls it next finds a place for it
		h.done(c)
		c.startRelease()
		return
	}
	// A busy mailbox may never run empty: what is queued now is handled here,
	// the rest is forwarded.
	x.moving = &move{h: h, target: target, left: c.depth()}
}

// move is a hand-off under way.
type move struct {
	h      *handOff
	target uint64
	left   int // messages still to be handled here
}

// finishMove is called between messages while x.moving is set. It reports
// whether the cell has stopped being active here.
func (c *cell) finishMove(empty bool) bool {
	x := c.extra()
	m := x.moving
	if !empty {
		if m.left--; m.left >= 0 {
			return false
		}
	}
	if x.pending > 0 && c.state == stateActive {
		return false // off-turn work wants to come back to this instance
	}
	if !c.owned() || c.leaseOver() {
		c.endMove()
		return false // run finds out
	}
	x.moving = nil
	if c.state == stateActive {
		if err := c.runDeactivate(true); err != nil {
			if n := c.kind.node; n.callbacks.mayLog("hand-off", time.Duration(n.now())) { // a node that stops tries again at once
				n.log.Warn("troupe: deactivation failed, actor stays in memory", "actor", c.ref(), "err", err)
			}
			m.h.done(c)
			return false
		}
		c.suspendInterests()
		c.endActivation()
		c.notifyWatchers(nil)
	}
	m.h.arrive(c, m.target)
	return true
}

// endMove gives a hand-off up, if there is one. Whatever ends an instance or lets
// the claim go in another way must call it.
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
	if !c.handOverTopics(target, func() { h.queue(target, l) }) {
		h.queue(target, l)
	}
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

// wakeRun makes run look for what is ready.
func (h *handOff) wakeRun() {
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// end gives back what was not transferred.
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

// run transfers what arrives until ctx ends: to all targets at a time, so that no
// actor is away for longer than one log entry takes, and in groups, since others
// gather while one is under way.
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

// take returns what is ready for a target to which nothing is under way.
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

// free lets the next group go to a target.
func (h *handOff) free(target uint64) {
	h.mu.Lock()
	delete(h.busy, target)
	h.mu.Unlock()
	h.wakeRun()
}

// transfer moves the claims of cells to another session: all at a time, so that
// a node with many shards waits for one log entry and not for one after another.
func (h *handOff) transfer(target uint64, cells []outgoingClaim) {
	s := h.cl.session.Load()
	var moves sync.WaitGroup
	var ids []outgoingClaim
	for _, l := range cells {
		switch {
		case l.session != s: // its claim is over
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
		g.Epoch, err = s.MoveSlot(ctx, l.kind.name, uint32(l.id), l.claim, target)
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

// transferred tells a cell how its transfer ended.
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
		// Refused or in doubt: the directory knows, or will know.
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

// drainShare is for which part of what is left of the lease a node that stops asks
// the majority for leave. The last nodes of a cluster that stops as a whole get no
// answer: the rest is for their actors to save.
const drainShare = 3

// leaseKept is which part of the lease has to be left for a node that stops to go
// on handing over. It is renewed every quarter, so less means that the majority
// is gone, and what is left is for the actors to save.
const leaseKept = 2

// commitRoundTrips is what a request to the majority may take, with a new connection. On a slow
// network, drainShare and leaseKept allow for that in addition.
const commitRoundTrips = 8

// Between two rounds of asking what is left lies drainPause; a round waits for
// those under way, but not longer than drainRound for slow ones.
const (
	drainPause = 5 * time.Millisecond
	drainRound = 50 * time.Millisecond
)

// drain hands everything over before the node stops. It returns nil when nothing
// is owned here any more, or when there is no majority to hand over through, or
// not any more: actors then stop here. It fails with ErrLeaseLost when the session
// ended, or with ctx.
func (cl *cluster) drain(ctx context.Context) error {
	cl.draining.Store(true)
	s := cl.session.Load()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	cl.spawn(func() {
		select {
		case <-s.Done(): // nothing is owned any more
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
		return nil // while the lease lasts, they can save
	default:
		return fmt.Errorf("drain: %w", metaError(err))
	}
	h := newHandOff(cl)
	run, stop := context.WithCancel(cl.ctx)
	defer stop()
	cl.wg.Go(func() { h.run(run) })
	// Actors with work under way wait for it, and some of it waits for its context.
	timeout := time.AfterFunc(offTurnTimeout(ctx), cl.node.offTurn.cancel)
	defer timeout.Stop()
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
		// Some may be busy otherwise, or not want to go. To look at all takes a while, too.
		cl.sleep(min(max(drainPause, looked), drainRound))
	}
	return fmt.Errorf("drain: %w", context.Cause(ctx))
}

// maxLinger bounds how long a voter waits for other members to leave.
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
		if deadline, ok := ctx.Deadline(); ctx.Err() != nil || ok && time.Until(deadline) < maxLeaveReserve || !cl.meta.Status().Quorum {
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
		if staying >= needed || others == 0 || draining == 0 && time.Since(begun) >= waitForStops || !cl.sleep(leaseCheckPeriod) {
			return
		}
	}
}

// offTurnTimeout is how long a node that stops lets the work of Go end by itself: 5 s, or
// half of the time that it has.
func offTurnTimeout(ctx context.Context) time.Duration {
	timeout := 5 * time.Second
	if d, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(d)/2)
	}
	return timeout
}

// giveUpDrain leaves the actors to be saved here.
func (cl *cluster) giveUpDrain() { cl.noQuorum.Store(true) }

// moveAll asks every owned cell to move, some at a time, and returns how many there were:
// none if there is nobody to move to, since their claims end with the session. It ends
// early with ctx, or when goOn reports false while there is no room.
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

// otherHosts returns where actors of a kind can move to, and the view that says so.
func (cl *cluster) otherHosts(k *kind) (*view, []Host) {
	v := cl.view.Load()
	return v, slices.DeleteFunc(slices.Clone(v.hosts[k.name]), func(h Host) bool { return h.Node == cl.node.name })
}
