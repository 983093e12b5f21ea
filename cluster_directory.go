// SPDX-License-Identifier: MIT

package troupe

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// In a cluster, every node that sends to an id has a cell for it, regardless of the owner. The
// node's messages wait in that cell, in order, while the owner is looked up, claimed or changed:
//
//	           locate                      claim granted
//	fresh ────────────> waiting ──────────────────────────> fresh, owned ─> active
//	  ^                    │ owned elsewhere                     │
//	  │                    v                                     │ hand-off,
//	  └── owner gone ── remote <──────────────────────────────── ┘ lease lost
//
// This node's copy of the directory can be behind, and its lease can expire at any time. These
// invariants keep that from causing a second activation, or lost or reordered messages:
//
//   - D1: A node activates an actor, or starts a handler, only if it owns the id under its current
//     session and that session is live (see ready, restart and awaitLease).
//   - D2: A message is either held by one cell or has been sent, never both.
//   - D3: If the owner of a remote cell changes while the old owner is alive, the cell sends a
//     flush on the old route. It waits until the flush confirms that its earlier messages have
//     arrived, for at most flushLimit (see follow).
//   - D4: A message between nodes is bound to the session of its destination. After that session
//     has ended, the destination neither handles nor forwards it (see stale). A forwarded message
//     is also refused if the session of the forwarding node has ended (see checkVia). In both cases
//     the sender may already have sent newer messages to the next owner.
//
// D5 and D6 are in cluster_remote.go, D7 to D10 in cluster_order.go, D11 in cluster_expiry.go, D12
// in cluster_forward.go, and D13 and D14 in cluster_sender.go.

// owned reports whether this node owns the id under its present session.
func (c *cell) owned() bool {
	x := c.ext.Load()
	return x != nil && x.session != nil && x.session == c.kind.node.cluster.session.Load()
}

// coreID is the id in the metadata store.
func (c *cell) coreID() core.ID { return core.ID{Kind: c.kind.name, Key: c.key.ID, Name: c.name()} }

// lookup is ownerOf for the cell's id.
func (c *cell) lookup() (core.Owner, bool) {
	return c.kind.node.cluster.ownerOf(c.kind, c.key.ID, c.name())
}

// ownerOf reads this node's copy of the directory.
func (cl *cluster) ownerOf(k *kind, id int64, name string) (core.Owner, bool) {
	if k.class == classStub {
		return cl.meta.LookupSlot(k.name, uint32(id))
	}
	return cl.meta.LookupClaim(core.ID{Kind: k.name, Key: id, Name: name})
}

// ready prepares a cell in a cluster for the message in t.env. It reports false if the message was
// forwarded, set aside or refused.
func (c *cell) ready(t *runner) bool {
	if m := t.env.meta; m != nil {
		if err := c.stale(m); err != nil {
			c.discard(&t.env, CountDropStale, err)
			c.recountHeld()
			return false
		}
	}
	if c.state != stateRemote && c.postponeCall(&t.env) {
		return false
	}
	switch c.state {
	case stateActive:
		if x := c.ext.Load(); x.session.Live() {
			return c.checkEpoch(t)
		}
		return c.checkLease(t) && c.checkEpoch(t)
	case stateRemote:
		c.forwardOrHold(t)
		c.recountHeld()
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

// forwardOrHold is ready for a remote cell.
func (c *cell) forwardOrHold(t *runner) {
	if c.extra().mustPause() {
		c.setAside(t)
		return
	}
	if err := c.forwardBlocker(t.env.meta); err != nil {
		c.setAside(t)
		c.where.Store(whereUnknown)
		c.locateLater(err)
		return
	}
	if m := t.env.meta; m != nil && m.call != nil && !m.call.IsWaiting() { // the caller has given up (OL7)
		c.discard(&t.env, CountDropExpired, ErrTimeout)
		return
	}
	switch err := c.forward(&t.env, Ref{}, 0); {
	case err == nil:
	case unreachable(err) && t.env.m != flushMethod:
		c.setAside(t)
		c.waitForOwner()
	case isQueueFull(err):
		c.setAside(t)
		c.waitForSpace()
	default:
		c.discard(&t.env, CountDropUnreachable, err)
	}
}

// allowed is the fast path of ready for an active actor. It reports whether the message with meta m
// can be handled without further work. row lets consecutive messages share a clock reading, so the
// handler must start immediately.
func (c *cell) allowed(x *cellExt, m *meta, row *metastore.Row) bool {
	if m != nil && (m.toEpoch > c.epoch.Load() || c.stale(m) != nil || m.repliesAreBehind()) {
		return false
	}
	return x.session.LiveIn(row)
}

// forwardBlocker returns why a message from another node must not be forwarded yet, or nil. There
// are two reasons:
//
//   - The sender knows a newer owner, possibly this node. Forwarding to the owner that is known
//     here would send the message in a circle, and later messages could overtake it.
//   - This node has lost its session. Only its next session shows whether the message is stale
//     (D4).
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

// stale returns an error if a message was delayed past the end of one of this node's sessions, and
// must be refused. It also applies D14. There are two cases:
//
//   - The message came from another node and is addressed to the ended session (D4). Its sender may
//     have sent newer messages to the next owner. A call gets the reply "moved".
//   - The sender is an actor that was active here under the ended session, and a newer activation
//     of it exists, which may have sent messages already (I2).
func (c *cell) stale(m *meta) error {
	cl := c.kind.node.cluster
	if cl.session.Load() == nil {
		return nil // the node is joining
	}
	needsSenderCheck := m.fromEpoch != 0 && (m.isLate || c.extra().senders != nil)
	if needsSenderCheck && c.owned() {
		if err := c.checkSender(m); err != nil {
			return err
		}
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

// resume handles the messages that were set aside. It is called on the turn, when the cell has
// stopped waiting. It can be reentered: a message may make the cell locate its owner, which calls
// resume again. The inner call then continues with the rest of the messages.
func (c *cell) resume() {
	x := c.extra()
	x.rest = append(x.again, x.rest...)
	x.again = nil
	var slice turnSlice
	for len(x.rest) > 0 {
		if c.waits() || c.leavesRestToRounds(&slice) {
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

// checkLease reports whether the node lease allows a turn for the message in t.env. Otherwise it
// sets the message aside, until the lease is renewed or the id has a new owner.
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

// endLeaseWait ends waitsLease. It is called when the lease is live again or has ended, and when a
// frozen actor may continue (see freezer.thaw).
func (c *cell) endLeaseWait() {
	if c.state != waitsLease {
		return
	}
	x := c.extra()
	if c.state = stateFresh; c.actor != nil {
		c.state = stateActive
	}
	if c.leaseOver() {
		c.loseOwnership()
		return
	}
	deferred := x.deferred
	x.deferred = nil
	for _, f := range deferred { // each one may panic, or outlast the lease
		c.runOneSystem(&sysMsg{run: func(c *cell) { c.whenLeaseLive(f) }})
	}
	c.resume()
	if c.kind.class == classStub {
		c.restart() // unless it has an instance
	}
}

// awaitLease precedes a call back to a Reentrant actor (D1). That call cannot wait in the mailbox,
// so it blocks while the lease is in doubt. deadline is in node time, or 0. Any goroutine may call it.
func (c *cell) awaitLease(deadline int64) error {
	if !c.kind.clustered {
		return nil
	}
	cl := c.kind.node.cluster
	s := cl.session.Load()
	if c.epoch.Load() < s.Epoch() {
		return ErrFenced // the activation is of an earlier session
	}
	for !s.Live() {
		if s.Gate() == core.GateFenced {
			return ErrFenced
		}
		if deadline != 0 && cl.node.now() > deadline {
			return ErrTimeout
		}
		if !cl.sleep(leaseCheckPeriod) {
			return ErrStopped
		}
	}
	return nil
}

// whenLeaseLive runs f on the turn: immediately, or after the renewal of a lease in doubt, or when a
// frozen actor continues. f is also called if the activation is lost first, so f must check that its
// instance is still active.
func (c *cell) whenLeaseLive(f func(c *cell)) {
	needsLease := c.kind.clustered && (c.state == stateActive || c.waits())
	if !needsLease && c.state != waitsLease {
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

// leaseOver reports whether the lease of the activation has ended. The actor must then write
// nothing more.
func (c *cell) leaseOver() bool {
	if !c.kind.clustered {
		return false
	}
	s := c.extra().session
	return s == nil || s.Gate() == core.GateFenced
}

// loseOwnership drops the activation without hooks or saving, because another node may own the id
// by now. Unhandled messages go to the next owner.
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

// ownerChanged is called for every change of the directory. A cell normally learns of a change from
// its own request. This function covers requests whose outcome was in doubt, claims that were
// transferred to this node, and cells that wait for an unreachable owner.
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
		unused := c == nil || c.where.Load() == whereRemote
		if change.Type == core.ChangeClaimed && unused && !cl.reserved.has(change.ID) {
			cl.unused.add(change.ID) // it was transferred to us
		}
		return
	}
	ownedHere := s != nil && c != nil && c.where.Load() == whereHere
	if !ownedHere || change.Epoch < c.epoch.Load() {
		return
	}
	epoch := change.Epoch
	c.pushSystem(func(c *cell) {
		if c.state == waitsClaimEnd || !c.owned() || epoch < c.epoch.Load() {
			return // the cell has released or transferred the claim itself, or has a newer one
		}
		c.kind.node.log.Warn("troupe: activation superseded by a newer one", "actor", c.ref(), "epoch", c.epoch.Load())
		c.loseOwnership()
	})
}

// checkEpoch reports whether the message in t.env may be handled. If its sender knows a newer epoch
// of the target than this activation has, the activation is superseded or the lease is in doubt.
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
	known.toEpoch, t.env.meta = 0, &known // a renewal that commits after this point proves the lease valid
	c.extra().session.Suspect()
	return c.checkLease(t)
}

// The values of cell.where, a hint for senders.
const (
	whereUnknown uint32 = iota
	whereHere
	whereRemote
	whereLost // on a node that takes no message now; see waitForOwner and waitForSpace
)

// waitForOwner holds the messages of a remote cell whose owner is unreachable. The owner may have
// crashed, but no other node can own the id before its lease expires. The cell checks again, once
// for all its callers (OL6), when the member leaves, the connection returns, or the directory names
// another owner. Calls end at their own deadlines. It is called on the turn.
func (c *cell) waitForOwner() {
	link := c.extra().link
	c.state = waitsOwner
	c.where.Store(whereLost)
	link.add(c)
	// The connection may have returned, or the member may have left, since the send failed.
	err := link.dial()
	connected := err == nil && !link.down.Load()
	if connected || !c.kind.node.cluster.alive(link.session) {
		c.pushSystem((*cell).recheckOwner)
	}
}

// recheckOwner ends waitForOwner or waitForSpace, unless the owner is still unreachable. If the owner
// is the same, the cell keeps its route, because earlier messages may still be in transit on it.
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

// locate looks up the owner of the id, or has a node claim it. It is called on the turn of a cell
// that this node does not own.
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
	case !s.Live() && s.Gate() == core.GateFenced: // Gate is a system call
		c.locateLater(ErrNoQuorum) // until there is a new session
	case c.newestSeen() > max(cl.meta.Applied(), owner.Epoch):
		c.locateLater(ErrNotOwner) // a sender knows a newer owner than this node's directory
	case x.link != nil && owner.Session != x.remote.Session && cl.alive(x.remote.Session):
		c.follow() // the previous route must be flushed first (D3)
	case ok && owner.Session == s.Epoch():
		c.trackSenders()
		c.ownFound(s, owner.Epoch)
	case ok && cl.mustCatchUp(x.link, owner):
		cl.catchUp(c, owner)
	case ok:
		c.goRemote(owner)
	default:
		c.place(s)
	}
}

// place chooses a node for an id without an owner.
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
	isHost, keepsFailing := self >= 0, x.tries > 2
	if isHost && (c.fromElsewhere() || keepsFailing) {
		// Claim the id here: another node's placement chose this node, or several attempts have
		// failed.
		cl.claims.add(c, s)
		return
	}
	chosen := cl.choose(c, hosts, self)
	if isHost && chosen == self {
		cl.claims.add(c, s)
		return
	}
	c.goRemote(core.Owner{Node: hosts[chosen].Node, Session: v.session[hosts[chosen].Node]})
}

func (cl *cluster) choose(c *cell, hosts []Host, self int) int {
	k := c.kind
	if k.class == classStub {
		return max(cl.propose(k, hosts)[c.key.ID], 0)
	}
	return min(max(c.placeBy(hosts, self), 0), len(hosts)-1)
}

// propose assigns the shards of a kind to hosts, starting from their current owners.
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

// newestSeen returns the newest target epoch among the messages that were set aside.
func (c *cell) newestSeen() uint64 {
	newest := uint64(0)
	for _, e := range c.extra().again {
		if e.meta != nil {
			newest = max(newest, e.meta.toEpoch)
		}
	}
	return newest
}

// fromElsewhere reports whether a message that was set aside came from another node.
func (c *cell) fromElsewhere() bool {
	for _, e := range c.extra().again {
		if e.meta != nil && e.meta.hops > 0 {
			return true
		}
	}
	return false
}

// ownFound is own for a claim that was found in this node's copy of the directory.
func (c *cell) ownFound(s *metastore.Session, epoch uint64) {
	c.own(s, epoch, c.kind.node.cluster.meta.Disturbed())
}

// own records that this node owns the id under session s, and handles the waiting messages.
func (c *cell) own(s *metastore.Session, epoch, disturbed uint64) {
	x := c.extra()
	x.session, x.link, x.remote, x.disturbed = s, nil, core.Owner{}, disturbed
	x.passed, x.passedToNext, x.tries = false, false, 0
	x.hasBegunMove.Store(false)
	c.holdFor(nil)
	c.epoch.Store(epoch)
	c.state = stateFresh
	c.where.Store(whereHere)
	c.kind.node.cluster.reserved.use(c)
	x.again = c.gather()
	c.resume()
	if c.kind.class == classStub && c.turn != nil {
		c.restart() // unless one of the messages has activated it; all of them may be stale
	}
}

// goRemote makes the cell forward to the owner.
func (c *cell) goRemote(owner core.Owner) {
	cl := c.kind.node.cluster
	link, err := cl.link(owner.Session)
	if err != nil {
		c.locateLater(err)
		return
	}
	c.routeTo(link, owner)
	c.extra().again = c.gather()
	c.resume()
}

// routeTo is goRemote without the messages that wait in the cell.
func (c *cell) routeTo(link *peerLink, owner core.Owner) {
	x := c.extra()
	x.session, x.link, x.remote, x.ownerAt = nil, link, owner, 0
	x.tries = 0
	x.lastLink.Store(link)
	c.holdFor(link)
	c.state = stateRemote
	c.where.Store(whereRemote)
	c.nextRoute()
}

// maxLocateTries limits the attempts to find an owner. With the growing pauses, they take about 6
// s.
const maxLocateTries = 14

// locateLater repeats locate after a pause. After maxLocateTries it refuses the waiting messages
// with cause.
func (c *cell) locateLater(cause error) {
	x := c.extra()
	x.tries++
	if x.tries > maxLocateTries {
		c.refuseLocating(cause)
		return
	}
	c.state = waitsOwner
	pause := backoff.Backoff{Min: time.Millisecond, Max: time.Second}.Pause(int(x.tries))
	c.kind.node.after(pause, c, func(c *cell) {
		if c.state == waitsOwner {
			c.locate()
		}
	})
}

// refuseLocating ends the cell and refuses its messages, because no owner could be found or
// claimed.
func (c *cell) refuseLocating(err error) {
	c.terminateCell(CountDropUnreachable, err)
}

// claimed is called with the outcome of a claim.
func (c *cell) claimed(s *metastore.Session, g metastore.Grant) {
	switch {
	case c.state == waitsFlush:
		c.claimedEarly(g)
	case c.state != waitsOwner: // the outcome of an earlier claim, which no longer matters
	case g.Err == nil:
		if s != c.kind.node.cluster.session.Load() {
			c.locateLater(ErrFenced)
			return
		}
		c.own(s, g.Epoch, g.Disturbed)
	case errors.Is(g.Err, metastore.ErrNoQuorum), errors.Is(g.Err, metastore.ErrClosed):
		c.refuseLocating(metaError(g.Err))
	default:
		// Another node claimed first, the session is ending, or the outcome is in doubt. Look the
		// owner up again.
		c.locateLater(metaError(g.Err))
	}
}

// placeBy calls the kind's Placement. If that panics, it uses PlaceHash.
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

// wakeShard activates a shard that belongs on this node, without waiting for a message.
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

// locationExt holds what this node knows about the location of an actor. Only the consumer accesses
// the fields that are not atomic.
type locationExt struct {
	session      *metastore.Session       // the session under which this node owns the id, or nil
	link         *peerLink                // to the owner, in stateRemote
	lastLink     atomic.Pointer[peerLink] // the latest value of link, for senders while where is whereRemote
	remote       core.Owner
	route        uint64 // the number of the route over link; see D9
	ownerAt      uint64 // the log index at which remote was last confirmed as the owner
	held         heldMessages
	sent         sentMessages
	senders      *recentSenders // nil unless the claim has just arrived
	posted       *postHead
	direct       atomic.Pointer[directRoute] // written on the turn
	passed       bool                        // a message from another node was forwarded over link
	hasForwarded atomic.Bool                 // passed has been true, and so lastLink is set
	passedToNext bool                        // in waitsFlush: such a message was already forwarded to the next owner
	earlyClaim   uint64                      // the epoch of a claim that was granted in waitsFlush (D8)
	disturbed    uint64                      // core.State.Disturbed at the time of the claim
	moving       *move
	hasBegunMove atomic.Bool // under the present claim; the messages that arrive may then be forwarded
	tries        int
	since        uint32               // the node time of the activation in seconds; see begun
	deferred     []func(*cell)        // see whenLeaseLive
	releasing    atomic.Bool          // the cell is in the releaseQueue
	answered     atomic.Uint64        // the newest epoch in a reply from another node
	stamped      atomic.Pointer[meta] // shared by the one-way messages of this activation
	lastIncoming atomic.Pointer[meta] // of the last one-way message from another node
	unused       atomic.Uint32        // sweeps since the last message to another node
}
