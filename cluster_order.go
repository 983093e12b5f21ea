// SPDX-License-Identifier: MIT

// Message order when an actor changes its owner.
//
// After a move, a sender's earlier messages may still be on their way through the old owner, which
// forwards them. Later messages that went straight to the new owner would overtake them. The
// sender's cell therefore sends a flush on the old route: an empty message whose reply proves that
// all earlier messages have arrived. (This flush is unrelated to the flush of documents.)
//
//   - D7: While a cell waits for the flush of its old route (D3), it holds back the messages that
//     were sent on this node. It may still forward those of other nodes (see passOn).
//   - D8: If a message for an unowned id arrives from another node, a node that hosts the kind
//     claims the id instead of forwarding the message (see unclaimed). A node that waits for its
//     own flush claims it too, when it receives another node's flush (see claimEarly). Two nodes
//     with different views therefore never wait for each other.
//   - D9: Messages of one sender that meet in a waiting cell are sorted back into send order, by
//     their route numbers (see nextRoute).
//   - D10: If the old owner's session has ended, there is nothing to flush. The cell instead waits
//     until the new owner has applied that end, and so refuses what the old owner forwarded (D4;
//     see catchUp). A stopping node keeps its session until its forwarded messages have arrived
//     (see finishForwarding).
//
// If the old owner is alive but unreachable for flushLimit, the cell gives up, and messages may be
// reordered.

package troupe

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/transport"
)

// follow locates the owner again after a change. If the old owner is alive, the messages that were
// sent to it must arrive first (D3).
func (c *cell) follow() {
	x := c.extra()
	c.where.Store(whereUnknown)
	cl := c.kind.node.cluster
	if !cl.alive(x.remote.Session) {
		x.passed = false
		c.locate()
		return
	}
	c.state, x.earlyClaim = waitsFlush, 0
	link, epoch := x.link, x.toEpoch()
	cl.spawn(func() {
		arrived := cl.confirm(link, c, func(timeout time.Duration) error { return cl.flush(link, c, epoch, 0, timeout) })
		ended := !arrived && !cl.alive(link.session)
		c.pushSystem(func(c *cell) { c.followed(ended) })
	})
}

// mustCatchUp reports whether owner may still accept messages that came over the link old and
// were forwarded to it. That is so if old's session has ended, and owner may not know it (D10).
func (cl *cluster) mustCatchUp(old *peerLink, owner core.Owner) bool {
	if old == nil || cl.alive(old.session) {
		return false
	}
	endedBy := cl.endedBy.get(old.session)
	if endedBy == 0 {
		endedBy = cl.meta.Applied()
		cl.endedBy.set(old.session, endedBy)
	}
	return owner.Epoch <= endedBy && cl.synced.get(owner.Session) < endedBy // a later claim needs no sync
}

// sessionIndexes holds a log index per session. It may forget, which costs another sync.
type sessionIndexes struct {
	mu sync.Mutex
	of map[uint64]uint64
}

const maxSessionIndexes = 4096

func (s *sessionIndexes) get(session uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of[session]
}

func (s *sessionIndexes) set(session, index uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.of == nil || len(s.of) >= maxSessionIndexes {
		s.of = make(map[uint64]uint64)
	}
	s.of[session] = index
}

// catchUp holds c's messages until owner has applied the log as far as this node, and so refuses
// what the previous owner has forwarded (D4). It is called on c's turn.
func (cl *cluster) catchUp(c *cell, owner core.Owner) {
	x := c.extra()
	c.where.Store(whereUnknown)
	c.state, x.earlyClaim, x.passed = waitsFlush, 0, false
	index := cl.meta.Applied()
	cl.spawn(func() {
		defer c.pushSystem(func(c *cell) { c.followed(false) })
		link, err := cl.link(owner.Session)
		if err != nil {
			return // it has left
		}
		if cl.confirm(link, c, func(timeout time.Duration) error { return cl.sync(cl.ctx, link, index, max(timeout, syncTimeout)) }) {
			cl.synced.set(owner.Session, index)
		}
	})
}

// followed ends waitsFlush. ended reports that the flush failed because the old owner's session has
// ended.
func (c *cell) followed(ended bool) {
	x := c.extra()
	if c.state != waitsFlush {
		return
	}
	x.passed, x.passedToNext = x.passedToNext, false
	if !ended { // else mustCatchUp needs the link
		x.link, x.remote = nil, core.Owner{} // no message is in transit on it any more
	}
	x.again = c.gather()
	if s := c.kind.node.cluster.session.Load(); x.earlyClaim > s.Epoch() && s.Gate() != core.GateFenced {
		c.own(s, x.earlyClaim, x.disturbed)
		return
	}
	c.locate()
}

// passedOn reports whether e is a message from another node that a remote cell forwards. A blocking
// call is returned to its caller instead, and a flush waits for the messages before it.
func (e *envelope) passedOn() bool {
	isFromOtherNode := e.meta != nil && e.meta.hops > 0
	return isFromOtherNode && (e.meta.remote == nil || e.meta.asyncReplier() != nil)
}

// A flush is answered within one round trip or, during a transfer, when the transfer ends. A failed
// flush is repeated for flushLimit. That limit is reached only if this node cannot reach a node
// whose session is alive. The messages that such a node still holds may then be overtaken.
//
// The first attempts have short timeouts. Two nodes that have not yet learned of a move between
// them may wait for each other's flush. By the next attempt, their directories have caught up.
// Later attempts allow for a long send queue.
const (
	flushFirst   = 50 * time.Millisecond
	flushTimeout = 6 * time.Second
	flushPause   = 20 * time.Millisecond
	flushLimit   = 15 * time.Second
)

// flushMethod is an empty message. Its reply proves that all earlier messages on the same route
// have reached the actor's mailbox. It does not activate a virtual actor.
var flushMethod = (&Method[struct{}, struct{}]{
	Name: "flush", Number: flushNumber, Access: AccessSystem,
	Invoke:     func(context.Context, any, *struct{}, *struct{}) error { return nil },
	AppendArgs: func(b []byte, _ *struct{}) []byte { return b },
	ParseArgs:  func([]byte, *struct{}) error { return nil },
	AppendReply: func(b []byte, _ *struct{}) []byte {
		return b
	},
	ParseReply: func([]byte, *struct{}) error { return nil },
}).untyped().(*typeless)

// confirm repeats a request about c's messages until it succeeds, which it reports. It gives up
// with link's session, or after flushLimit.
func (cl *cluster) confirm(link *peerLink, c *cell, request func(timeout time.Duration) error) bool {
	limit := cl.node.now() + int64(flushLimit)
	for timeout := flushFirst; request(timeout) != nil; timeout = min(2*timeout, flushTimeout) {
		if !cl.alive(link.session) || cl.ctx.Err() != nil {
			return false
		}
		if cl.node.now() > limit {
			cl.log.Warn("troupe: previous owner did not confirm delivery, messages may be reordered",
				"actor", c.ref(), "node", link.Peer().NodeID, "waited", flushLimit)
			return false
		}
		cl.sleep(flushPause)
	}
	return true
}

// flush waits, for at most timeout, until the messages that were sent to c's id over link have
// arrived.
func (cl *cluster) flush(link *peerLink, c *cell, epoch, hops uint64, timeout time.Duration) error {
	return cl.ask(cl.ctx, envelope{m: flushMethod}, link, c, epoch, hops, timeout)
}

// ask sends e, a flush or another request without a result, and waits for the reply for at most
// timeout.
func (cl *cluster) ask(ctx context.Context, e envelope, link *peerLink, c *cell, epoch, hops uint64, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	n := cl.node
	call := n.beginCall(nil, n.now()+int64(timeout), nil)
	call.m, call.target = flushMethod, c
	// call.meta is not used, because finishCall does not reset hops for the next call.
	e.meta = &meta{call: call, hops: hops}
	if err := cl.send(link, c, &e, sendqueue.Control, epoch, Ref{}, 0); err != nil {
		n.discardCall(call)
		return err
	}
	if !n.waitForCall(call, ctx.Done()) {
		return contextError(ctx)
	}
	r, err := n.outcome(call)
	if err == nil {
		n.release(flushMethod, r)
	}
	return err
}

// syncTimeout bounds the wait for one node in sync. It allows for a new connection.
const syncTimeout = 3 * time.Second

// sync waits until the node at the end of link has applied the log up to index, and until the
// messages that the two nodes sent each other before have arrived. The request is a flush
// without a kind.
func (cl *cluster) sync(ctx context.Context, link *peerLink, index uint64, timeout time.Duration) error {
	n := cl.node
	call := n.beginCall(nil, n.now()+int64(timeout), nil)
	call.m, call.env = flushMethod, envelope{m: flushMethod}
	call.link.Store(link)
	m := frame.Message{Epoch: index, Hops: 1, Call: call.Number()}
	how := sendqueue.Options{Class: sendqueue.Control, Barrier: true}
	if err := sendAs(link.Link, how, transport.Meta{Now: true}, m.AppendHead(nil)); err != nil {
		n.discardCall(call)
		return sendError(err)
	}
	if !n.waitForCall(call, ctx.Done()) {
		return contextError(ctx)
	}
	r, err := n.outcome(call)
	if err == nil {
		n.release(flushMethod, r)
	}
	return err
}

// onSync answers sync.
func (cl *cluster) onSync(from transport.Link, call, index uint64) {
	r := &remoteReply{cl: cl, link: from, call: call, isSync: true}
	cl.whenApplied(index, func() {
		var err error
		if cl.meta.Applied() < index {
			err = &refusal{ErrNoQuorum}
		}
		r.reply(flushMethod, nil, err)
	})
}

// forwardGrace is the time for what sync does not cover: a send that had chosen its route
// already.
const forwardGrace = 200 * time.Millisecond

// finishForwarding keeps a node that has handed everything over in the cluster until no message
// needs its lease any more (D4). After the first round its peers send to the new owners. After
// the second, those have what this node has forwarded. A peer that is not connected is left out.
func (cl *cluster) finishForwarding(ctx context.Context) {
	silent := cl.syncAll(ctx, cl.usedLinks())
	cl.sleep(forwardGrace)
	cl.sendHeld(ctx)
	cl.syncAll(ctx, slices.DeleteFunc(cl.usedLinks(), func(l *peerLink) bool {
		return slices.Contains(silent, l) && l.down.Load()
	}))
	cl.flushForwarded(ctx)
}

// flushForwarded waits until the forwarded messages have reached their actors, which may have moved again. Once
// this node has left, their senders have no route to flush.
func (cl *cluster) flushForwarded(ctx context.Context) {
	var flushes sync.WaitGroup
	defer flushes.Wait()
	slots := make(chan struct{}, maxHandOffs)
	for _, c := range cl.forwarders() {
		link := c.extra().lastLink.Load()
		if link.down.Load() || ctx.Err() != nil || cl.isLeaseLow() {
			continue
		}
		slots <- struct{}{}
		flushes.Go(func() {
			defer func() { <-slots }()
			cl.confirm(link, c, func(timeout time.Duration) error {
				if ctx.Err() != nil || link.down.Load() || cl.isLeaseLow() {
					return nil
				}
				return cl.ask(ctx, envelope{m: flushMethod}, link, c, 0, 0, timeout) // without an epoch; see deliverFlush
			})
		})
	}
}

// forwarders returns the cells that have forwarded a message of another node, and whose actors are not here.
func (cl *cluster) forwarders() (cells []*cell) {
	for _, k := range cl.node.sortedKinds() {
		if !k.clustered {
			continue
		}
		k.registry.each(func(c *cell) {
			if x := c.ext.Load(); x != nil && x.hasForwarded.Load() && c.where.Load() != whereHere {
				cells = append(cells, c)
			}
		})
	}
	return cells
}

// syncAll is sync with several nodes at once, for a stopping node. It returns those that did not answer.
func (cl *cluster) syncAll(ctx context.Context, links []*peerLink) (silent []*peerLink) {
	errs := make([]error, len(links))
	var peers sync.WaitGroup
	for i, link := range links {
		peers.Go(func() { errs[i] = cl.syncWhileConnected(ctx, link) })
	}
	peers.Wait()
	for i, link := range links {
		if errs[i] != nil {
			cl.log.Debug("troupe: peer did not confirm the hand-over", "node", link.Peer().NodeID, "err", errs[i])
			silent = append(silent, link)
		}
	}
	return silent
}

// syncWhileConnected repeats sync for a connection that works, but has much to carry.
func (cl *cluster) syncWhileConnected(ctx context.Context, link *peerLink) (err error) {
	for timeout := syncTimeout; timeout < maxHeldWait; timeout *= 2 {
		err = cl.sync(ctx, link, cl.meta.Applied(), timeout)
		if !errors.Is(err, ErrTimeout) || link.down.Load() || ctx.Err() != nil || cl.isLeaseLow() {
			break
		}
	}
	return err
}

// emptySendQueues waits for the frames that are still queued when the actors have stopped. Other nodes
// close their connections once the node lease is released.
func (cl *cluster) emptySendQueues(ctx context.Context) {
	if cl.noQuorum.Load() {
		return
	}
	ctx, cancel := shareOf(ctx, finishShare)
	defer cancel()
	busy := slices.DeleteFunc(cl.usedLinks(), func(l *peerLink) bool { return l.down.Load() || !l.hasQueuedFrames() })
	for _, link := range cl.syncAll(ctx, busy) {
		if link.hasQueuedFrames() {
			cl.log.Warn("troupe: stopping with messages that wait for other nodes", "to", link.Peer().NodeID, "remedy", stopRemedy)
		}
	}
}

// usedLinks returns the links to the members that this node is connected to, or has messages for.
func (cl *cluster) usedLinks() (used []*peerLink) {
	connected := make(map[string]bool)
	cl.mu.Lock()
	for link := range cl.up {
		connected[link.Peer().NodeID] = true
	}
	for _, link := range cl.links {
		link.mu.Lock()
		if len(link.waiting) > 0 {
			connected[link.Peer().NodeID] = true
		}
		link.mu.Unlock()
	}
	cl.mu.Unlock()
	for _, m := range cl.view.Load().members {
		if !connected[m.Name] {
			continue
		}
		if link, err := cl.link(m.Session); err == nil {
			used = append(used, link)
		}
	}
	return used
}

// AwaitHandled blocks until an actor has handled the messages that this node has sent to it, or
// until they are known to be lost. Messages that another node sends afterwards cannot overtake
// them. It does not activate a virtual actor, and returns at once for kinds that do not live in
// a cluster. It fails if ctx ends first or if this node has stopped.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) AwaitHandled(ctx context.Context, ref Ref) error {
	if k := n.kindOf(ref.Kind); k == nil || !k.clustered {
		return nil
	}
	for {
		// Not a flush: what waits in a mailbox may still be sorted among other nodes' messages (D9).
		_, err := Invoke(ctx, HandleOf(n.WhileDraining(), ref), topicControlMethod, topicControl{Op: topicTouch})
		switch {
		case err == nil:
			return nil
		case errors.Is(err, ErrNoHost), errors.Is(err, ErrActivation), errors.Is(err, ErrUnknownKind):
			return nil // the earlier messages were refused too
		case errors.Is(err, ErrAccess):
			return nil // the owner has at least received them
		case ctx.Err() != nil, n.admit(true) != nil, !n.cluster.sleep(flushPause):
			return err
		}
	}
}

// deliverFlush passes a flush from another node to the cell's system lane; see flushed.
func (cl *cluster) deliverFlush(c *cell, e envelope) error {
	if e.meta == nil || e.meta.remote == nil {
		return fmt.Errorf("%w: flush request without a remote caller", ErrBadArguments)
	}
	isFromStoppingNode := e.meta.toEpoch == 0
	if isFromStoppingNode && c.where.Load() == whereHere && !c.extra().hasBegunMove.Load() {
		e.meta.remote.reply(flushMethod, nil, nil) // a slow handler must not delay that stop
		return nil
	}
	if !c.pushSystem(func(c *cell) { c.flushed(e) }) {
		return ErrActorStopped
	}
	return nil
}

// flushed handles a flush from another node, on the turn. If the actor lives here, the earlier
// messages are already in its cell, so flushed replies at once. Otherwise the flush has to follow
// those messages.
func (c *cell) flushed(e envelope) {
	// During and after a transfer, the earlier messages may have to be forwarded, so the flush
	// queues behind them. But a cell that is about to find itself the owner must reply now: it may
	// be waiting for a flush through the sender's node.
	cl := c.kind.node.cluster
	x := c.extra()
	s := cl.session.Load()
	own := s.Epoch()
	owner, ok := c.lookup()
	if c.state == stateActive && c.owned() && x.moving == nil {
		e.meta.remote.reply(flushMethod, nil, nil)
		return
	}
	ours := s.Gate() != core.GateFenced && owner.Session == own
	switch c.state {
	case waitsOwner:
		if ours {
			e.meta.remote.reply(flushMethod, nil, nil)
			return
		}
	case waitsFlush:
		switch {
		case ours, s.Gate() != core.GateFenced && x.earlyClaim > own:
			e.meta.remote.reply(flushMethod, nil, nil)
			return
		case !ok:
			c.claimEarly()
		case !x.passed && c.passOn(owner, &e):
			return
		}
	}
	if err := c.deliver(e); err != nil {
		e.meta.remote.reply(flushMethod, nil, err)
	}
}

// claimEarly claims the id while the cell waits for a flush (D8).
func (c *cell) claimEarly() {
	cl := c.kind.node.cluster
	s := cl.session.Load()
	if s.Gate() == core.GateLive && c.hostedBy(c.kind.node.name) {
		cl.claims.add(c, s)
	}
}

// claimedEarly is called with the outcome of claimEarly. If this node is now the owner, it replies
// to the flushes that wait in the cell.
func (c *cell) claimedEarly(g metastore.Grant) {
	if g.Err != nil {
		return // the next flush looks up the node that claimed first
	}
	x := c.extra()
	x.earlyClaim, x.disturbed = g.Epoch, g.Disturbed
	for _, e := range c.gather() {
		if e.m == flushMethod && e.meta.remote != nil && !e.wantsRoom() {
			e.meta.remote.reply(flushMethod, nil, nil)
			continue
		}
		x.again = append(x.again, e)
	}
}

// passOn forwards the messages of other nodes to owner, followed by flush. Messages from this node
// keep waiting (D7). It reports false if that is not possible yet. The caller has checked that no
// message of another node took the route that this cell is flushing.
func (c *cell) passOn(owner core.Owner, flush *envelope) bool {
	cl := c.kind.node.cluster
	link, err := cl.link(owner.Session)
	if err == nil && link.down.Load() {
		err = errors.Join(link.dial(), errDown)
	}
	if err != nil || flush.meta.toEpoch > cl.meta.Applied() || cl.session.Load().Gate() == core.GateFenced {
		return false // see forwardBlocker
	}
	x := c.extra()
	epoch := max(owner.Epoch, owner.Session)
	c.nextRoute()
	all := c.gather()
	for i, e := range all {
		if e.passes() == 0 {
			x.again = append(x.again, e)
			continue
		}
		if e.meta.toEpoch > cl.meta.Applied() { // its sender knows a newer owner
			x.again = append(x.again, all[i:]...)
			return false
		}
		x.passedToNext = x.passedToNext || e.passedOn()
		if err := c.stale(e.meta); err != nil {
			c.discard(&e, CountDropStale, err)
		} else if err := c.pass(&e, link, epoch, Ref{}, 0); err != nil {
			x.again = append(x.again, e)
			x.again = append(x.again, all[i+1:]...)
			return false
		}
	}
	_ = c.pass(flush, link, epoch, Ref{}, 0) // pass always replies to a flush, and cannot fail
	return true
}

// Route numbers (D9). Each time a cell starts to send to another node, it takes a greater number.
// Every message that it sends or forwards records that number, so a message carries one number per
// hop.
//
// Of two messages of one sender, the earlier one is, in this order:
//
//  1. the one from the earlier activation of the sender;
//  2. the one that has left the sender's node, if the other has not;
//  3. the one with the smaller number at the first hop where their numbers differ;
//  4. the one with more hops. It has been in this cell before and has come back. If the other
//     message were older, it would have been forwarded too.

// nextRoute is called on the turn when the cell starts to send to another node. The counter belongs
// to the node, so a cell that is removed and created again never reuses a number.
func (c *cell) nextRoute() { c.extra().route = c.kind.node.cluster.lastRoute.Add(1) }

// pathWith returns the path of a message that is forwarded on route.
func (m *meta) pathWith(route uint64) string {
	return string(binary.BigEndian.AppendUint64([]byte(m.path), route))
}

// sentBefore reports whether m was sent before o, which has the same sender (D9).
func (m *meta) sentBefore(o *meta) bool {
	switch {
	case m.fromEpoch != o.fromEpoch:
		return m.fromEpoch < o.fromEpoch
	case m.hops == 0 || o.hops == 0:
		return m.hops != 0
	case m.route != o.route:
		return m.route < o.route
	case strings.HasPrefix(m.path, o.path):
		return len(m.path) > len(o.path)
	}
	return m.path < o.path && !strings.HasPrefix(o.path, m.path)
}

// gather removes all waiting messages from the cell, and returns them in the order in which they
// must be handled or forwarded.
func (c *cell) gather() []envelope {
	x := c.extra()
	x.gathered.Store(true) // set before the pops free any space
	all := append(x.again, x.rest...)
	x.again, x.rest = nil, nil
	var e envelope
	for r := c.pop(&e); r != mpsc.Empty; r = c.pop(&e) {
		if r == mpsc.Popped {
			all = append(all, e)
		} else {
			runtime.Gosched() // its producer is about to write it
		}
	}
	if len(all) > 1 && slices.ContainsFunc(all, func(e envelope) bool { return e.passes() > 0 }) {
		arrange(all, c.kind.node.isBoundToNode)
	}
	x.gathered.Store(len(all) > 0)
	return all
}

// sentHere is used in place of a nil meta.
var sentHere = new(meta)

// arrange moves each message ahead of the later messages of its sender (D9). A flush is never moved
// forward, so it stays behind the messages that it follows.
//
// The one-way messages of an actor that is bound to its node name no sender, so its calls are treated as
// if they named none either.
func arrange(all []envelope, isBoundToNode func(Ref) bool) {
	metaOf := func(e envelope) *meta {
		switch m := e.meta; {
		case m == nil:
			return sentHere
		case (m.call != nil || m.remote != nil) && isBoundToNode(m.from):
			return &meta{hops: m.hops, route: m.route, path: m.path}
		}
		return e.meta
	}
	newest := make(map[Ref]*meta, 1)
	var last *meta
	for i, e := range all {
		m := metaOf(e)
		if m == last || e.m == flushMethod {
			continue
		}
		last = m
		if n := newest[m.from]; n == nil || !m.sentBefore(n) {
			newest[m.from] = m
			continue
		}
		last = nil // the next one may have to move as well
		at := slices.IndexFunc(all[:i], func(o envelope) bool {
			n := metaOf(o)
			return o.m != flushMethod && n.from == m.from && m.sentBefore(n)
		})
		copy(all[at+1:i+1], all[at:i])
		all[at] = e
	}
}

func (n *Node) isBoundToNode(actor Ref) bool {
	k := n.kindOf(actor.Kind)
	return k != nil && !k.clustered
}

// passes returns the message's hops, which is 0 if it was sent on this node.
func (e *envelope) passes() uint64 {
	if e.meta == nil {
		return 0
	}
	return e.meta.hops
}
