// SPDX-License-Identifier: MIT

package troupe

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/internal/metastore/core"
)

// In a cluster a cell exists on every node that has something to say to its id,
// whoever owns it. It is where the messages of this node wait, in order, while
// the owner is looked up, claimed, or changes:
//
//	           locate                      claim granted
//	fresh ────────────> waiting ──────────────────────────> fresh, owned ─> active
//	  ^                    │ owned elsewhere                     │
//	  │                    v                                     │ hand-off,
//	  └── owner gone ── remote <──────────────────────────────── ┘ lease lost
//
// D1: only the owner of a live session activates. D2: a message is in one
// cell's mailbox, or sent, never both. D3: when the owner of a remote cell
// changes while the old one lives, the cell waits until what it sent the old
// way has arrived (flush).

// owned reports whether this node owns the id under its present session.
func (c *cell) owned() bool {
	x := c.ext.Load()
	return x != nil && x.session != nil && x.session == c.kind.node.cluster.session.Load()
}

// coreID is the id in the metadata store.
func (c *cell) coreID() core.ID { return core.ID{Kind: c.kind.name, Key: c.id, Name: c.name()} }

// lookup is ownerOf for the cell's id.
func (c *cell) lookup() (core.Owner, bool) {
	return c.kind.node.cluster.ownerOf(c.kind, c.id, c.name())
}

// ownerOf reads this node's copy of the directory.
func (cl *cluster) ownerOf(k *kind, id int64, name string) (core.Owner, bool) {
	if k.class == classStub {
		return cl.meta.LookupSlot(k.name, uint32(id))
	}
	return cl.meta.LookupClaim(core.ID{Kind: k.name, Key: id, Name: name})
}

// ready prepares a cell in a cluster for the message in t.env. It reports false
// when the message was forwarded, put aside or refused.
func (c *cell) ready(t *runner) bool {
	if m := t.env.meta; m != nil {
		if err := c.stale(m); err != nil {
			c.discard(&t.env, CountDropStale, err)
			return false
		}
	}
	switch c.state {
	case stateActive:
		if x := c.ext.Load(); x.session.Live() {
			return c.checkEpoch(t)
		}
		return c.checkLease(t) && c.checkEpoch(t)
	case stateRemote:
		if c.extra().mustPause() {
			c.setAside(t)
			return false
		}
		if err := c.forwardBlocker(t.env.meta); err != nil {
			c.setAside(t)
			c.where.Store(whereUnknown)
			c.locateLater(err)
			return false
		}
		if m := t.env.meta; m != nil && m.call != nil && !m.call.waiting() { // nobody wants it any more
			c.discard(&t.env, CountDropExpired, ErrTimeout)
			return false
		}
		switch err := c.forward(&t.env, Ref{}, 0); {
		case err == nil:
		case unreachable(err) && t.env.m != flushMethod:
			c.setAside(t)
			c.waitForOwner()
		default:
			c.discard(&t.env, CountDropUnreachable, err)
		}
		return false
	}
	if c.waits() {
		c.setAside(t)
		return false
	}
	if !c.owned() {
		c.setAside(t)
		c.locate()
		return false
	}
	return c.checkLease(t) && c.activate(t)
}

// allowed reports whether ready would let an active actor handle a message with
// that meta, the next of row, and do nothing else. The handler is to begin next.
func (c *cell) allowed(x *cellExt, m *meta, row *metastore.Row) bool {
	if m != nil && (m.toEpoch > c.epoch.Load() || c.stale(m) != nil) {
		return false
	}
	return x.session.LiveIn(row)
}

// forwardBlocker says why a message may not be passed on yet, if so. Its sender knows of a
// later owner, maybe of us: back to the one that is known here the message would go
// round, and what comes behind it could overtake it. Or this node has lost its
// session, and will only know with the next one whether the message is late (D4).
func (c *cell) forwardBlocker(m *meta) error {
	if m == nil || m.hops == 0 {
		return nil
	}
	if m.toEpoch > c.extra().remote.Epoch {
		if owner, ok := c.lookup(); ok && m.toEpoch > owner.Epoch {
			return ErrNotOwner
		}
	}
	if c.kind.node.cluster.session.Load().Gate() == core.GateFenced {
		return ErrNoQuorum
	}
	return nil
}

// stale says why a message that was held up while this node lost a session is
// not to be handled, if so.
//
// From another node, and for an activation under that session: its sender may
// have sent newer messages to the next owner. A call is answered "moved". From
// an actor that was active here under that session: its successor may have
// spoken (I2).
func (c *cell) stale(m *meta) error {
	cl := c.kind.node.cluster
	if cl.session.Load() == nil {
		return nil // the node is joining
	}
	if m.hops > 0 {
		if m.toEpoch != 0 && m.toEpoch < cl.session.Load().Epoch() {
			return ErrStopped
		}
		return nil
	}
	if m.fromEpoch == 0 || m.fromEpoch > cl.session.Load().Epoch() {
		return nil
	}
	if k := cl.node.kindOf(m.from.Kind); k != nil && k.clustered {
		return cl.fences.pass(cl, k, m.from, m.fromEpoch, false)
	}
	return nil
}

// outlived reports whether c was activated under a session that is over.
func (c *cell) outlived() bool {
	return c != nil && c.kind.clustered && c.epoch.Load() < c.kind.node.cluster.session.Load().Epoch()
}

// setAside keeps the message in t.env to be handled first when the cell has
// stopped waiting.
func (c *cell) setAside(t *runner) {
	x := c.extra()
	x.again = append(x.again, t.env)
	t.env = envelope{}
}

// resume handles what was set aside. It is called on the turn, when the cell
// is not waiting any more. A message may make the cell look for its owner, and find
// it: the resume in there then goes on with what this one has left.
func (c *cell) resume() {
	x := c.extra()
	x.rest = append(x.again, x.rest...)
	x.again = nil
	for len(x.rest) > 0 {
		if c.waits() {
			x.again, x.rest = append(x.again, x.rest...), nil
			return
		}
		e := x.rest[0]
		x.rest[0] = envelope{}
		x.rest = x.rest[1:]
		c.redeliver(e)
	}
	x.rest = nil
	x.gathered.Store(false)
}

// checkLease reports whether the lease allows the turn of the message in t.env.
// If not, the message waits for the gate to open, or for the next owner.
func (c *cell) checkLease(t *runner) bool {
	x := c.extra()
	lease := x.session.Gate()
	if lease == core.GateLive {
		return true
	}
	c.setAside(t)
	if lease == core.GateHold {
		c.waitForLease()
	} else {
		c.loseOwnership()
	}
	return false
}

func (c *cell) waitForLease() {
	c.listChanges()
	c.state = waitsLease
	c.kind.node.cluster.addLeaseWaiter(c)
}

// endLeaseWait is called when the gate has opened, or fenced.
func (c *cell) endLeaseWait() {
	if c.state != waitsLease {
		return
	}
	x := c.extra()
	if c.state = stateFresh; c.actor != nil {
		c.state = stateActive
	}
	if x.session.Gate() == core.GateFenced {
		c.loseOwnership()
		return
	}
	deferred := x.deferred
	x.deferred = nil
	for _, f := range deferred { // each may panic, or take until the lease is over
		c.runOneSystem(&sysMsg{run: func(c *cell) { c.whenLeaseLive(f) }})
	}
	c.resume()
}

// whenLeaseLive runs f on the turn if the lease allows it, now or when the gate has
// opened. If the activation is lost before, f is called then, and must see that for
// itself.
func (c *cell) whenLeaseLive(f func(c *cell)) {
	if !c.kind.clustered || c.state != stateActive && !c.waits() {
		f(c)
		return
	}
	x := c.extra()
	switch {
	case c.state == waitsLease:
		x.deferred = append(x.deferred, f)
	case c.waits() || x.session.Live():
		f(c)
	case x.session.Gate() == core.GateFenced:
		c.loseOwnership()
		f(c)
	case x.session.Gate() == core.GateHold:
		x.deferred = append(x.deferred, f)
		c.waitForLease()
	default:
		f(c)
	}
}

// leaseOver reports whether the lease under which the actor is active is over:
// it must not write anything any more.
func (c *cell) leaseOver() bool {
	if !c.kind.clustered {
		return false
	}
	s := c.extra().session
	return s == nil || s.Gate() == core.GateFenced
}

// loseOwnership drops the activation without a word: somebody else may own the
// id by now. What was not handled goes to the next owner.
func (c *cell) loseOwnership() {
	if c.state == stateGone {
		return
	}
	x := c.extra()
	if c.actor != nil {
		c.noteDropped()
		c.endActivation()
		c.notifyWatchers(ErrFenced)
	}
	if c.state == waitsClaimEnd {
		c.endClaimWait()
	}
	x.session = nil
	c.where.Store(whereUnknown)
	c.endMove()
	if c.state == waitsOwner || c.state == waitsFlush {
		return
	}
	c.state = stateFresh
	if len(x.again) > 0 {
		c.locate()
	}
}

// ownerChanged is called with every change of the directory. Normally a cell
// knows before: this is for outcomes that were in doubt.
func (cl *cluster) ownerChanged(change *core.Change) {
	k := cl.node.kindOf(change.ID.Kind)
	if k == nil {
		return
	}
	c := k.registry.get(change.ID.Key, change.ID.Name)
	if c != nil && c.where.Load() == whereLost {
		c.pushSystem((*cell).recheckOwner)
	}
	s := cl.session.Load()
	claimed := change.Type == core.ChangeClaimed || change.Type == core.ChangeSlotClaimed
	if s != nil && claimed && change.Session == s.Epoch() {
		if change.Type == core.ChangeClaimed && (c == nil || c.where.Load() == whereRemote) && !cl.reserved.has(change.ID) {
			cl.unused.add(change.ID) // it was transferred to us
		}
		return
	}
	if s == nil || c == nil || c.where.Load() != whereHere || change.Epoch < c.epoch.Load() {
		return
	}
	epoch := change.Epoch
	c.pushSystem(func(c *cell) {
		if c.state == waitsClaimEnd || !c.owned() || epoch < c.epoch.Load() {
			return // a release or transfer of its own
		}
		c.kind.node.log.Warn("troupe: activation superseded by a newer one", "actor", c.ref(), "epoch", c.epoch.Load())
		c.loseOwnership()
	})
}

// checkEpoch looks at the epoch that a sender on another node believes the
// target to have: a newer one than ours means that our lease is in doubt.
func (c *cell) checkEpoch(t *runner) bool {
	m := t.env.meta
	if m == nil || m.toEpoch <= c.epoch.Load() {
		return true
	}
	if owner, ok := c.lookup(); ok && owner.Epoch > c.epoch.Load() {
		c.setAside(t)
		c.loseOwnership()
		return false
	}
	known := *m                           // other messages may share m
	known.toEpoch, t.env.meta = 0, &known // a renewal that commits after this proves us right
	c.extra().session.Suspect()
	return c.checkLease(t)
}

// The values of cell.where, a hint for senders.
const (
	whereUnknown uint32 = iota
	whereHere
	whereRemote
	whereLost // on a node that cannot be reached, see waitForOwner
)

// waitForOwner keeps what is sent to the actor here, since its node cannot be reached: it may
// be dead, and then nobody else owns the id before its lease is over. OL6: one question for all
// who call, when the member has left, the connection is back, or the directory names another
// owner. Calls end at their deadlines. It is called on the turn of a remote cell.
func (c *cell) waitForOwner() {
	link := c.extra().link
	c.state = waitsOwner
	c.where.Store(whereLost)
	link.add(c)
	// It may be back, or have left, since the message was refused.
	if err := link.dial(); err == nil && !link.down.Load() || !c.kind.node.cluster.alive(link.session) {
		c.pushSystem((*cell).recheckOwner)
	}
}

// recheckOwner ends waitForOwner if there is a reason. To the same owner what waits goes the same
// way: something may be under way there.
func (c *cell) recheckOwner() {
	x := c.extra()
	switch {
	case c.state != waitsOwner || c.where.Load() != whereLost:
	case !c.kind.node.cluster.alive(x.remote.Session) || !c.sameOwner():
		c.follow()
	case x.link.down.Load():
		c.waitForOwner()
	default:
		c.state = stateRemote
		c.where.Store(whereRemote)
		c.resume()
	}
}

// locate finds out who owns the id, or makes somebody its owner. It is called
// on the turn of a fresh cell that is not owned.
func (c *cell) locate() {
	cl := c.kind.node.cluster
	s := cl.session.Load()
	if s == nil {
		c.locateLater(ErrNoQuorum) // Start is still joining
		return
	}
	x := c.extra()
	c.state = waitsOwner
	owner, ok := c.lookup()
	switch {
	case s.Gate() == core.GateFenced:
		c.locateLater(ErrNoQuorum) // until there is a new session
	case c.newestSeen() > max(cl.meta.Applied(), owner.Epoch):
		c.locateLater(ErrNotOwner) // a sender knows more than the directory here
	case x.link != nil && owner.Session != x.remote.Session && cl.alive(x.remote.Session):
		c.follow() // it was remote before it had to look again
	case ok && owner.Session == s.Epoch():
		c.ownFound(s, owner.Epoch)
	case ok && cl.mustCatchUp(x.link, owner):
		cl.catchUp(c, owner)
	case ok:
		c.goRemote(owner)
	default:
		c.place(s)
	}
}

// place chooses a node for an id that nobody owns.
func (c *cell) place(s *metastore.Session) {
	cl := c.kind.node.cluster
	x := c.extra()
	v := cl.view.Load()
	hosts := cl.reachable(c, v.hosts[c.kind.name])
	if len(hosts) == 0 {
		c.refuseLocating(ErrNoHost)
		return
	}
	self := -1
	for i, h := range hosts {
		if h.Node == cl.node.name {
			self = i
		}
	}
	if self >= 0 && (c.fromElsewhere() || x.tries > 2) {
		// Another node sent the message here: its view chose us.
		cl.claims.add(c, s)
		return
	}
	chosen := cl.choose(c, hosts, self)
	if chosen == self && self >= 0 {
		cl.claims.add(c, s)
		return
	}
	c.goRemote(core.Owner{Node: hosts[chosen].Node, Session: v.session[hosts[chosen].Node]})
}

func (cl *cluster) choose(c *cell, hosts []Host, self int) int {
	k := c.kind
	if k.class == classStub {
		return max(cl.propose(k, hosts)[c.id], 0)
	}
	return min(max(c.placeBy(hosts, self), 0), len(hosts)-1)
}

// propose assigns the shards of a kind to hosts, from where they are now.
func (cl *cluster) propose(k *kind, hosts []Host) []int {
	v := cl.view.Load()
	index := make(map[uint64]int, len(hosts))
	for i, h := range hosts {
		index[v.session[h.Node]] = i
	}
	owners := make([]int, k.shards)
	for shard := range owners {
		owners[shard] = -1
		if owner, ok := cl.meta.LookupSlot(k.name, uint32(shard)); ok {
			if i, ok := index[owner.Session]; ok {
				owners[shard] = i
			}
		}
	}
	return proposeShards(k.name, owners, hosts)
}

// newestSeen is the newest epoch that senders of waiting messages believe the
// target to have.
func (c *cell) newestSeen() uint64 {
	newest := uint64(0)
	for _, e := range c.extra().again {
		if e.meta != nil {
			newest = max(newest, e.meta.toEpoch)
		}
	}
	return newest
}

// fromElsewhere reports whether a message that waits came from another node.
func (c *cell) fromElsewhere() bool {
	for _, e := range c.extra().again {
		if e.meta != nil && e.meta.hops > 0 {
			return true
		}
	}
	return false
}

// ownFound is own with a claim that this node's copy of the directory has.
func (c *cell) ownFound(s *metastore.Session, epoch uint64) {
	c.own(s, epoch, c.kind.node.cluster.meta.Disturbed())
}

// own makes the cell the place of the id under session s.
func (c *cell) own(s *metastore.Session, epoch, disturbed uint64) {
	x := c.extra()
	x.session, x.link, x.remote, x.disturbed = s, nil, core.Owner{}, disturbed
	x.passed, x.passedToNext, x.tries = false, false, 0
	c.epoch.Store(epoch)
	c.state = stateFresh
	c.where.Store(whereHere)
	c.kind.node.cluster.reserved.use(c)
	x.again = c.gather()
	if c.kind.class == classStub && len(x.again) == 0 && c.turn != nil {
		c.restart() // shards are activated without a message
		return
	}
	c.resume()
}

// goRemote makes the cell forward to the owner.
func (c *cell) goRemote(owner core.Owner) {
	cl := c.kind.node.cluster
	link, err := cl.link(owner.Session)
	if err != nil {
		c.locateLater(err)
		return
	}
	x := c.extra()
	x.session, x.link, x.remote, x.ownerAt = nil, link, owner, 0
	x.tries = 0
	x.lastLink.Store(link)
	c.state = stateRemote
	c.where.Store(whereRemote)
	c.nextRoute()
	x.again = c.gather()
	c.resume()
}

// maxLocateTries bounds the tries to find an owner for the messages that wait;
// with the growing pauses between them that is about 10 s.
const maxLocateTries = 14

// locateLater tries again after a pause, or refuses what waits.
func (c *cell) locateLater(cause error) {
	x := c.extra()
	x.tries++
	if x.tries > maxLocateTries {
		c.refuseLocating(cause)
		return
	}
	c.state = waitsOwner
	pause := min(time.Millisecond<<x.tries, time.Second)
	c.kind.node.after(pause, c, func(c *cell) {
		if c.state == waitsOwner {
			c.locate()
		}
	})
}

// refuseLocating answers what waits: no owner could be found or made.
func (c *cell) refuseLocating(err error) {
	c.terminateCell(CountDropUnreachable, err)
}

// claimed is called with the outcome of a claim.
func (c *cell) claimed(s *metastore.Session, g metastore.Grant) {
	switch {
	case c.state == waitsFlush:
		c.claimedEarly(g)
	case c.state != waitsOwner: // what came of an earlier one is settled
	case g.Err == nil:
		if s != c.kind.node.cluster.session.Load() {
			c.locateLater(ErrFenced)
			return
		}
		c.own(s, g.Epoch, g.Disturbed)
	case errors.Is(g.Err, metastore.ErrNoQuorum), errors.Is(g.Err, metastore.ErrClosed):
		c.refuseLocating(metaError(g.Err))
	default:
		// Somebody else was faster, the session is going, or the outcome is
		// in doubt: look again.
		c.locateLater(metaError(g.Err))
	}
}

// placeBy asks the kind's Placement. If that panics, the hash decides.
func (c *cell) placeBy(hosts []Host, self int) (i int) {
	place := c.kind.placement
	if place == nil {
		return PlaceHash(c.ref(), hosts, self)
	}
	defer func() {
		if v := recover(); v != nil {
			_ = newPanicError(c, "PlaceBy", v) // logged, and counted
			i = PlaceHash(c.ref(), hosts, self)
		}
	}()
	return place(c.ref(), hosts, self)
}

// wakeShard makes an idle shard look for its owner, which is this node.
func (c *cell) wakeShard() {
	switch c.state {
	case stateFresh:
		if c.owned() {
			c.restart()
		} else {
			c.locate()
		}
	case stateRemote:
		if owner, ok := c.lookup(); !ok || owner.Session != c.extra().remote.Session {
			c.follow()
		}
	}
}

// locationExt is where the actor lives, as this node knows. It belongs to the turn,
// session also to the lease.
type locationExt struct {
	session      *metastore.Session       // under which this node owns the id; nil: it does not
	link         *peerLink                // to the owner, in stateRemote
	lastLink     atomic.Pointer[peerLink] // the last link; any goroutine, if where is whereRemote
	remote       core.Owner
	route        uint64 // number of the way over link, see order.go
	ownerAt      uint64 // log index at which remote was seen to be the owner
	posted       *postHead
	direct       atomic.Pointer[directRoute] // written on the turn
	passed       bool                        // something from another node went over link
	passedToNext bool                        // the same in waitsFlush, to the next owner already
	earlyClaim   uint64                      // epoch of a claim that was made in waitsFlush
	disturbed    uint64                      // what the claim knew of core.State.Disturbed
	moving       *move
	tries        int
	deferred     []func(*cell)        // to be run when the gate opens
	releasing    atomic.Bool          // in the queue of the releases; any goroutine
	answered     atomic.Uint64        // newest epoch of a reply from another node; any goroutine
	stamped      atomic.Pointer[meta] // of one-way messages from this activation; any goroutine
	lastIncoming atomic.Pointer[meta] // of the last one-way message from another node; any goroutine
	unused       atomic.Uint32        // sweeps since the last message to another node
}
