// SPDX-License-Identifier: MIT

// Held messages: those that wait in this node's cells for another node.
//
// A cell holds messages while the owner is unreachable or changes, while the send queue is full, and
// while its sendWindow is full. Each link counts their bytes. At ClusterConfig.MaxHeldBytes, the
// senders of further messages that would have to wait are blocked or refused. A message that is held
// already is never dropped for that limit.

package troupe

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
)

// heldMessages is the part of a link's held bytes that belongs to one cell. A sender adds the size of
// its message. The consumer subtracts the average size for each message that has left, so the amount
// is exact again when the cell is empty.
type heldMessages struct {
	mu    sync.Mutex
	link  *peerLink // nil unless the cell has a route to another node
	bytes int64
	count atomic.Int64 // written under mu
}

// heldAccount returns the counter of link for the cell's messages. Kinds with the Wait policy have
// their own, because their senders keep it at its limit.
func (c *cell) heldAccount(link *peerLink) (bytes *atomic.Int64, limit int64) {
	total := c.kind.node.cluster.cfg.MaxHeldBytes
	if c.kind.overflow == Wait {
		return &link.heldForWait, total / 4
	}
	return &link.held, total - total/4
}

// setHeldLocked changes what the cell holds for its link.
func (c *cell) setHeldLocked(count, bytes int64) {
	h := &c.extra().held
	if change := bytes - h.bytes; change != 0 {
		account, _ := c.heldAccount(h.link)
		account.Add(change)
		c.kind.node.cluster.held.Add(change)
	}
	h.bytes = bytes
	h.count.Store(count)
}

// holdFor moves the cell's held bytes to link, or releases them if link is nil. It is called on the turn.
func (c *cell) holdFor(link *peerLink) {
	h := &c.extra().held
	h.mu.Lock()
	defer h.mu.Unlock()
	count, bytes := h.count.Load(), h.bytes
	c.setHeldLocked(0, 0)
	h.link = link
	if link != nil {
		c.setHeldLocked(count, bytes)
	}
}

func (h *heldMessages) currentLink() *peerLink {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.link
}

// recountHeld is called on the turn, after a message of a remote cell was sent, refused or set aside.
func (c *cell) recountHeld() {
	x := c.extra()
	h := &x.held
	if h.count.Load() == 0 && len(x.again) == 0 {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	aside := int64(len(x.again) + len(x.rest))
	switch count, left := h.count.Load(), aside+int64(c.depth()); {
	case h.link == nil:
	case left < count:
		c.setHeldLocked(left, h.bytes/count*left)
	case count < aside: // they arrived before the cell had to wait, or from other nodes
		bytes := int64(0)
		for _, messages := range [][]envelope{x.again, x.rest} {
			for i := range messages {
				bytes += c.heldSize(&messages[i])
			}
		}
		c.setHeldLocked(aside, max(bytes, h.bytes))
	}
}

// heldOverhead is the memory of a held message in addition to its encoded arguments.
const heldOverhead = 128

// heldSize estimates the memory of e. Unlike payloadBytes, it includes nested values.
func (c *cell) heldSize(e *envelope) int64 {
	if e.ptr == nil {
		return heldOverhead
	}
	if m := argsOf(topicMessageMethod, e); m != nil {
		return heldOverhead + int64(len(m.Body)/max(m.sharedBy, 1))
	}
	cl := c.kind.node.cluster
	w := cl.buffer()
	defer cl.done(w)
	b, _ := e.m.encodeArgs(w.b[:0], *e) // the send reports an error
	w.keep(b)
	return heldOverhead + int64(len(b))
}

var errHeldFull error = &linkError{ErrBackpressure, errors.New("too many messages wait for the actor's node")}

// admitHeld is called by the sender of e before it queues e in the cell of an actor that is not known
// to be on this node. from is the sending actor, or nil. It blocks only for the Wait policy.
func (c *cell) admitHeld(ctx context.Context, from *cell, e *envelope) error {
	link := c.awaitedLink()
	if e.m == flushMethod || c.replacesOldest() {
		return nil
	}
	if link == nil {
		return c.admitFirst(e)
	}
	if !c.mayHold(link, e) && !c.waitToHold(ctx, from, e) {
		if n := c.kind.node; link.heldWarning.isDue(n.now()) {
			n.log.Warn("troupe: too many messages wait for a node, message refused", "to", link.Peer().NodeID, "actor", c.ref(),
				"connected", !link.down.Load(), "remedy", "check that node, send less to it, or raise ClusterConfig.MaxHeldBytes or MailboxLimit")
		}
		return errHeldFull
	}
	size, h := c.heldSize(e), &c.extra().held
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.link != nil {
		c.setHeldLocked(h.count.Load()+1, h.bytes+size)
	}
	return nil
}

var errFirstFull error = &linkError{ErrBackpressure, errors.New("too many messages wait for a quorum")}

// admitFirst limits the messages to actors without a known owner while the renewal of the node's lease is
// overdue. No claim is granted then, so they all wait. The count starts again with the next outage.
func (c *cell) admitFirst(e *envelope) error {
	cl := c.kind.node.cluster
	if c.where.Load() != whereUnknown {
		return nil
	}
	session := cl.session.Load()
	isOverdue := session != nil && session.Left() < cl.cfg.TTL/2
	if !isOverdue {
		if cl.firstBytes.Load() != 0 {
			cl.firstBytes.Store(0)
		}
		return nil
	}
	if cl.firstBytes.Load() > cl.cfg.MaxHeldBytes/8*3 {
		cl.node.repeats.Warn(cl.log, "troupe: too many messages wait for a quorum, message refused", "actor", c.ref())
		return errFirstFull
	}
	cl.firstBytes.Add(c.heldSize(e))
	return nil
}

// replacesOldest reports whether a new message would take the place of another.
func (c *cell) replacesOldest() bool {
	return c.kind.overflow == DropOldest && c.depth() >= c.kind.limit
}

// mayHold reports whether link has space for e. One-way messages leave space for topics, whose
// publishers get no error, and both leave space for calls.
func (c *cell) mayHold(link *peerLink, e *envelope) bool {
	k := c.kind
	outrunsLink := k.overflow == Refuse && k.limit > 0 && c.depth() >= k.limit && link.isFull(sendqueue.Held)
	if outrunsLink {
		return false // ErrMailboxFull would blame the actor
	}
	bytes, limit := c.heldAccount(link)
	switch {
	case e.isLocalCall():
	case isTopicMethod(e.m.Info().Number):
		limit -= limit / 4
	default:
		limit -= limit / 2
	}
	return bytes.Load() <= limit
}

func (e *envelope) isLocalCall() bool { return e.meta != nil && e.meta.call != nil }

// waitToHold blocks the sender of e if the kind has the Wait policy. It reports whether e may be queued.
func (c *cell) waitToHold(ctx context.Context, from *cell, e *envelope) bool {
	if c.kind.overflow != Wait || isTopicMethod(e.m.Info().Number) {
		return false
	}
	return c.kind.node.blockSender(ctx, from, func() bool {
		link := c.awaitedLink()
		return link == nil || c.mayHold(link, e)
	})
}

// awaitedLink returns the link for which a new message would wait in the cell, or nil. Any goroutine
// may call it.
func (c *cell) awaitedLink() *peerLink {
	x := c.extra()
	switch c.where.Load() {
	case whereHere:
		return nil
	case whereRemote:
		link := x.lastLink.Load()
		if x.held.count.Load() == 0 && !link.down.Load() && !link.isFull(sendqueue.Held) {
			return nil // the cell is only busy
		}
		return link
	}
	if link := x.held.currentLink(); link != nil {
		return link
	}
	return c.expectedLink()
}

// expectedLink returns the link that a cell without a route will probably use, or nil. Without it,
// the first messages to many actors would not be limited.
func (c *cell) expectedLink() *peerLink {
	cl := c.kind.node.cluster
	if leastLimit := cl.cfg.MaxHeldBytes / 8; cl.held.Load() <= leastLimit {
		return nil
	}
	owner, isOwned := c.lookup()
	if v := cl.view.Load(); !isOwned && c.kind.class == classVirtual && len(v.hosts[c.kind.name]) > 0 {
		hosts := cl.withoutLost(v.hosts[c.kind.name])
		self := slices.IndexFunc(hosts, func(h Host) bool { return h.Node == cl.node.name })
		owner.Session = v.session[hosts[cl.choose(c, hosts, self)].Node]
	}
	cl.mu.Lock()
	link := cl.links[owner.Session]
	cl.mu.Unlock()
	if link == nil || !link.down.Load() && !link.isFull(sendqueue.Held) {
		return nil
	}
	return link
}

// maxHeldWait limits how long a stopping node waits for held messages, which its remaining actors may
// keep sending.
const maxHeldWait = time.Minute

// sendHeld waits until a stopping node has passed its held messages to the send queues.
func (cl *cluster) sendHeld(ctx context.Context) {
	for begun := time.Now(); ; cl.sleep(flushPause) {
		patience, isCertain := cl.heldPatience()
		if time.Since(begun) < patience && ctx.Err() == nil && cl.ctx.Err() == nil {
			continue
		}
		if isCertain {
			cl.log.Warn("troupe: stopping with messages that wait for other nodes", "waited", time.Since(begun), "remedy", stopRemedy)
			cl.heldGivenUp = true
		}
		return
	}
}

// sendLastHeld is sendHeld for the messages of the actors that were not handed over. It leaves most of the
// time for saving those actors.
func (cl *cluster) sendLastHeld(ctx context.Context) {
	const share = 1.0 / 4
	if cl.session.Load() == nil || cl.heldGivenUp || cl.node.aborted.Load() || cl.noQuorum.Load() || cl.isLeaseLow() {
		return
	}
	if _, isCertain := cl.heldPatience(); !isCertain {
		return
	}
	ctx, cancel := shareOf(ctx, share)
	defer cancel()
	cl.sendHeld(ctx)
}

const stopRemedy = "check the other nodes and the network, or give Stop more time"

// heldPatience returns how long sendHeld should wait for the cells that may hold messages for other nodes,
// and whether one certainly does. A cell can also wait for its owner without a message. heldPatience ends
// the pauses of cells whose sendWindow is full.
func (cl *cluster) heldPatience() (patience time.Duration, isCertain bool) {
	forConnected, forFailover := maxHeldWait, cl.cfg.TTL+syncTimeout
	if cl.isLeaseLow() {
		forConnected, forFailover = syncTimeout, 0
	}
	for _, k := range cl.node.sortedKinds() {
		if !k.clustered {
			continue
		}
		k.registry.each(func(c *cell) {
			where := c.where.Load()
			isOnlyBusy := where == whereRemote && c.extra().held.count.Load() == 0
			if where == whereHere || c.quiet() || isOnlyBusy {
				return
			}
			isCertain = isCertain || c.extra().held.count.Load() > 0 || c.depth() > 0
			switch link := c.extra().held.currentLink(); {
			case link == nil:
				patience = max(patience, syncTimeout)
			case link.down.Load():
				patience = max(patience, forFailover)
			default:
				patience = max(patience, forConnected)
			}
			if where == whereRemote {
				c.pushSystem((*cell).sendUnpaused)
			}
		})
	}
	return patience, isCertain
}

// isLeaseLow reports whether a stopping node needs the rest of its lease to save actors.
func (cl *cluster) isLeaseLow() bool { return cl.session.Load().Left() < cl.cfg.TTL/leaseKept }
