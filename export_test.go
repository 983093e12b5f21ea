// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"slices"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/core/pending"
	"github.com/troupe-go/troupe/internal/syncmap"
	"github.com/troupe-go/troupe/transport"
)

// DropLease takes a lease from its holder in the log, as its expiry would.
func DropLease(n *Node, l *Lease) error {
	return n.cluster.session.Load().ReleaseLease(context.Background(), l.name, l.epoch)
}

// DropKey deletes a key of a node, as a request does whose answer is lost.
func DropKey(n *Node, key string) error {
	return n.cluster.session.Load().Delete(context.Background(), key, 0)
}

// DoubtLease makes a node wait for the next renewal of its lease, as it does after a pause.
func DoubtLease(n *Node) { n.cluster.session.Load().Suspect() }

// LogIndex says how long the cluster's log is.
func LogIndex(n *Node) uint64 { return n.cluster.meta.Applied() }

// CountAnnouncements counts how often members announce their kinds and load from now on.
func CountAnnouncements(n *Node) *atomic.Int64 {
	var count atomic.Int64
	n.cluster.meta.Subscribe(func(changes []core.Change) {
		for _, c := range changes {
			if c.Type == core.ChangeSessionUpdated {
				count.Add(1)
			}
		}
	})
	return &count
}

// Cells returns how many cells of a kind a node has, of actors here and
// elsewhere.
func Cells(n *Node, kindName string) int { return n.kindOf(kindName).registry.Len() }

func waitingCalls(n *Node) (calls []*call) {
	n.calls.End(func(c *pending.Call, _ pending.Phase) error {
		calls = append(calls, callOf(c))
		return nil
	})
	return calls
}

// Leftovers counts what a node of a cluster keeps for work and for other nodes.
func Leftovers(n *Node) map[string]int {
	cl := n.cluster
	left := map[string]int{
		"members":   len(n.Members()),
		"transport": cl.ep.Links(),
		"claims":    0,
		"calls":     len(waitingCalls(n)),
	}
	left["timers"], _ = driverOf(n.timers).Armed()
	for _, k := range n.sortedKinds() {
		left["cells of "+k.name] = k.registry.Len() + int(k.foreignCount.Load())
	}
	cl.mu.Lock()
	left["links"], left["held"] = len(cl.links), len(cl.leaseWaiters)
	cl.mu.Unlock()
	for _, m := range cl.meta.Members() {
		left["claims"] += len(cl.meta.ClaimsOf(m.Epoch))
	}
	cl.topics.mu.Lock()
	left["topics"] = len(cl.topics.nodes)
	cl.topics.mu.Unlock()
	return left
}

// SetVersions makes a node speak other versions of the protocol than this build.
func SetVersions(cfg *ClusterConfig, oldest, newest uint32) {
	cfg.versions = core.Formats{Min: oldest, Max: newest}
}

// PassivateInHandOff lets an actor be passivated just after its hand-off to
// another node has begun. ended is closed when the hand-off is over.
func PassivateInHandOff(n *Node, kindName string, id int64, to string) (ended <-chan struct{}) {
	cl := n.cluster
	h, done := newHandOff(cl), make(chan struct{})
	target := cl.view.Load().session[to]
	moving := n.kindOf(kindName).registry.get(id, "")
	h.begin(moving, target)
	moving.pushSystem(func(c *cell) {
		c.beginHandOff(h, target)
		c.extra().stopping = &stopRequest{passive: true}
	})
	cl.spawn(func() { h.run(cl.ctx) })
	cl.spawn(func() {
		if h.wait(cl.ctx, time.Hour); cl.ctx.Err() == nil {
			close(done)
		}
	})
	return done
}

// LateHandOff begins to move an actor that is owned here to another node. The transfer
// waits until transfer is called, which returns when that has ended.
func LateHandOff(n *Node, ref Ref, to string) (transfer func()) {
	cl := n.cluster
	h, target := newHandOff(cl), cl.view.Load().session[to]
	h.busy[target] = true // with an earlier one
	cl.spawn(func() { h.run(cl.ctx) })
	h.add(n.kindOf(ref.Kind).registry.get(ref.ID, ref.Name), target)
	return func() {
		h.free(target)
		h.wait(cl.ctx, time.Minute)
	}
}

// SetLate makes a node believe that it is late and has a million calls of other nodes under way,
// which takes the limit 1.5 s to reach, while somebody calls.
func SetLate(n *Node) { n.monitor.Remote.Saturate(n.now(), 1<<20) }

// LinesThere is for how many other nodes n has a line of callers.
func LinesThere(n *Node) int { return int(n.monitor.Peers.Load()) }

// Passivate and StopActor do what Actor.Passivate and Actor.Stop do, to an actor of n.
func Passivate(n *Node, ref Ref) { n.kindOf(ref.Kind).registry.get(ref.ID, ref.Name).passivate() }

func StopActor(n *Node, ref Ref) { n.kindOf(ref.Kind).registry.get(ref.ID, ref.Name).stop(nil) }

// Watches returns how many watches of actors on other nodes n remembers, and Watchers how
// many watchers an actor of n.
func Watches(n *Node) int {
	w := &n.cluster.watches
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.count
}

func Watchers(n *Node, ref Ref) int {
	x := n.kindOf(ref.Kind).find(ref).extra()
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.watchers)
}

// slowLink is a link whose Send tells that it has begun, and how it ends.
type slowLink struct {
	transport.Link
	sends chan chan error
}

func (l *slowLink) Send(transport.Meta, []byte) error {
	end := make(chan error)
	l.sends <- end
	return <-end
}

// SlowLink lets the messages of n to an actor on another node go over a link of its own:
// each is given to sends, and refused with the error that comes back. broken ends the link.
func SlowLink(n *Node, to Ref) (sends <-chan chan error, broken func()) {
	l := &slowLink{sends: make(chan chan error)}
	n.kindOf(to.Kind).registry.get(to.ID, to.Name).pushSystem(func(c *cell) {
		x := c.extra()
		l.Link = x.link.Link
		x.link = &peerLink{Link: l, session: x.link.session}
	})
	synctest.Wait() // until the turn has ended, a message would be queued instead of sent directly
	return l.sends, func() {
		n.cluster.HandlePeer(transport.PeerEvent{Link: l, Peer: l.Peer(), Lane: transport.LaneMessages, Err: transport.ErrClosed})
	}
}

// Streak hands the same one-way message n times to a node, as one read of its
// connection from another node would. now is called when they have been taken and
// before they are delivered.
func Streak(n *Node, node string, to Ref, method string, from Ref, fromEpoch uint64, times int, now func()) error {
	cl := n.cluster
	k := n.kindOf(to.Kind)
	session := cl.view.Load().session[node]
	link, err := cl.link(session)
	if err != nil {
		return err
	}
	msg := frame.Message{Kind: k.hash, ID: to.ID, Method: k.byName[method].Info().Number, Hops: 1, From: frameRefOf(from), FromEpoch: fromEpoch}
	b := msg.AppendHead(nil)
	var s streak
	for range 2 { // the first one may be what tells the fences of its sender
		cl.onFrame(link.Link, b, &s)
	}
	for range times - 2 {
		if !s.take(b) {
			return frame.ErrMalformed
		}
	}
	now()
	s.flush(cl, link.Link, slices.Repeat([][]byte{b}, times))
	return nil
}

// PassedOn returns a function that delivers a one-way message without arguments to a
// node, as if another one had passed it on just now.
func PassedOn(n *Node, node string, to Ref, method string) (arrive func(), err error) {
	cl, k := n.cluster, n.kindOf(to.Kind)
	session := cl.view.Load().session[node]
	link, err := cl.link(session)
	msg := frame.Message{Kind: k.hash, ID: to.ID, Method: k.byName[method].Info().Number, Hops: 2, Via: session}
	return func() { cl.onFrame(link.Link, msg.AppendHead(nil), nil) }, err
}

// Heard notes that a message from an actor with an epoch was accepted.
func Heard(n *Node, from Ref, epoch uint64) error {
	return n.cluster.fences.pass(n.cluster, n.kindOf(from.Kind), from, epoch, true)
}

// LockFences takes all locks that the fence of a sender needs. It returns those of the others that need none of them.
func LockFences(n *Node, sender Ref, others []Ref) (unrelated []Ref, unlock func()) {
	fences := &n.cluster.fences
	s := fences.stripeOf(sender)
	s.mu.Lock()
	s.delivering.Lock()
	unrelated = slices.DeleteFunc(slices.Clone(others), func(other Ref) bool { return fences.stripeOf(other) == s })
	return unrelated, func() {
		s.delivering.Unlock()
		s.mu.Unlock()
	}
}

// MayClaim is mayClaim.
var MayClaim = mayClaim

// HandOver moves an actor that is owned here to another node and waits until that
// has ended.
func HandOver(n *Node, ref Ref, to string) {
	cl := n.cluster
	h := newHandOff(cl)
	ctx, cancel := context.WithCancel(cl.ctx)
	defer cancel()
	cl.spawn(func() { h.run(ctx) })
	h.add(n.kindOf(ref.Kind).registry.get(ref.ID, ref.Name), cl.view.Load().session[to])
	h.wait(ctx, time.Minute)
}

// Answer lets a node answer all calls that n waits for, whomever n has asked. It returns
// how many there are.
func Answer(n *Node, node string) (calls int, err error) {
	cl := n.cluster
	link, err := cl.link(cl.view.Load().session[node])
	if err != nil {
		return 0, err
	}
	for _, c := range waitingCalls(n) {
		calls++
		cl.HandleFrame(link.Link, transport.LaneMessages, (&frame.Reply{Call: c.Number()}).AppendHead(nil))
	}
	return calls, nil
}

// Pretend checks a message from a node to an actor of n, which says that it is from an
// actor, or was passed on by so many nodes.
func Pretend(n *Node, node string, to Ref, method string, from Ref, fromEpoch, hops uint64) error {
	cl, k := n.cluster, n.kindOf(to.Kind)
	session := cl.view.Load().session[node]
	link, err := cl.link(session)
	if err != nil {
		return err
	}
	msg := frame.Message{Kind: k.hash, ID: to.ID, Method: k.byName[method].Info().Number, Hops: hops, Via: session, FromEpoch: fromEpoch}
	if !from.IsZero() {
		msg.From = frameRefOf(from)
	}
	_, _, err = cl.accept(link.Link, &msg)
	return err
}

// SendFrame sends any bytes to another node, where a message should be.
func SendFrame(n *Node, node string, b []byte) error {
	link, err := n.cluster.link(n.cluster.view.Load().session[node])
	if err != nil {
		return err
	}
	return link.Send(transport.Meta{Lane: transport.LaneMessages}, b)
}

// TopicTargets returns how many other nodes n knows to have subscribers of a topic.
func TopicTargets(n *Node, topic string) int { return len(n.cluster.topics.targets(topic)) }

// ActorTopicEntries counts the entries of a node's tables of actor topics.
func ActorTopicEntries(n *Node) (count int) {
	t := &n.actorTopics
	for _, table := range []*syncmap.Map{&t.audiences, &t.interests, &t.resuming} {
		for range table.Range {
			count++
		}
	}
	return count
}

// AddSubscriber adds an actor, which need not exist, to the subscribers of an actor topic.
func AddSubscriber(n *Node, owner Ref, topic string, actor Ref) {
	n.actorTopics.add(owner, subscriber{Topic: topic, Actor: actor})
}

// Owner returns the node that has the claim of a virtual actor in the directory of n, or "".
func Owner(n *Node, ref Ref) string {
	owner, _ := n.cluster.ownerOf(n.kindOf(ref.Kind), ref.ID, ref.Name)
	return owner.Node
}

// ClaimAhead calls the service of that name.
func ClaimAhead(n *Node, ref Ref) { n.cluster.claims.ClaimAhead(ref) }
