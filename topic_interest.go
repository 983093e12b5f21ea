// SPDX-License-Identifier: MIT

// The subscriber's side of actor topics.

package troupe

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// interest is the subscription of one instance to one actor topic.
type interest struct {
	cell  *cell
	owner Ref
	topic string
	nonce uint64

	confirmed atomic.Uint64 // epoch of the owner's claim that has confirmed it; 0 while it is requested
	requested atomic.Uint64 // subscriberEpoch of the last request
	ended     atomic.Bool

	// These belong to the turn.
	handlers []*topicFunc // replaced, never modified
	tries    int          // requests since the last confirmation
	requests int          // in all; identifies the newest timer
}

// topicFunc is the function of one call of Subscribe.
type topicFunc struct {
	handle func(ctx context.Context, m *topicMessage) error
	ended  atomic.Bool
}

// interestSet holds a node's interests in the topics of one owner.
type interestSet struct {
	mu      sync.Mutex
	all     map[*interest]struct{}
	deleted bool // from the node's table
}

// subscribeTo is ActorTopic.Subscribe without the message type. It runs on the turn.
func (c *cell) subscribeTo(owner Ref, topic string, handle func(context.Context, *topicMessage) error) (unsubscribe func(), err error) {
	if owner.Name != "" {
		owner.ID = 0
	}
	if err := c.checkOwner(owner); err != nil {
		return nil, err
	}
	i := c.interest(&owner, topic)
	if i == nil {
		i = &interest{cell: c, owner: owner, topic: topic, nonce: rand.Uint64()}
		i.begin()
	}
	f := &topicFunc{handle: handle}
	i.handlers = append(slices.Clip(i.handlers), f)
	return func() {
		if !f.ended.Swap(true) && !i.ended.Load() {
			c.pushSystem(func(*cell) { i.dropEnded() })
		}
	}, nil
}

// checkOwner returns why c cannot subscribe to the topics of owner, or nil.
func (c *cell) checkOwner(owner Ref) error {
	n := c.kind.node
	k := n.kindOf(owner.Kind)
	if k == nil {
		return n.unknownKind(owner.Kind)
	}
	switch err := k.checkTopicOwner(); {
	case err != nil:
		return err
	case owner.Node != "":
		return fmt.Errorf("%w: a Ref of this kind must not name a node", ErrBadArguments)
	case k.class == classStub && !k.isShard(owner):
		return fmt.Errorf("%w: shards are numbered from 0 to %d", ErrBadArguments, k.shards-1)
	case len(owner.Name) > maxKeyBytes:
		return fmt.Errorf("%w: the key has %d bytes, the limit is %d", ErrBadArguments, len(owner.Name), maxKeyBytes)
	case n.cluster != nil:
		return n.cluster.checkActorTopics(k)
	}
	return nil
}

func (t *actorTopics) interestSet(owner Ref) *interestSet {
	v, _ := t.interests.Load(owner)
	set, _ := v.(*interestSet)
	return set
}

// interest returns the subscription of c's instance to a topic, or nil. It runs on the turn.
func (c *cell) interest(owner *Ref, topic string) *interest {
	x := c.extra()
	if at, found := x.findInterest(owner, topic); found {
		return x.interests[at]
	}
	return nil
}

// findInterest searches x.interests, and defines their order.
func (x *cellExt) findInterest(owner *Ref, topic string) (at int, found bool) {
	return slices.BinarySearchFunc(x.interests, owner, func(i *interest, owner *Ref) int {
		return cmp.Or(cmp.Compare(i.owner.ID, owner.ID), strings.Compare(i.owner.Name, owner.Name),
			strings.Compare(i.owner.Kind, owner.Kind), strings.Compare(i.topic, topic))
	})
}

// add reports false if the set is no longer in the node's table.
func (s *interestSet) add(i *interest) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.deleted {
		s.all[i] = struct{}{}
	}
	return !s.deleted
}

// renewLapsed requests the subscriptions again that are not in effect, and returns their number.
func (s *interestSet) renewLapsed() (count int) {
	var lapsed []*interest
	s.mu.Lock()
	for i := range s.all {
		if !i.inEffect() {
			lapsed = append(lapsed, i)
		}
	}
	s.mu.Unlock()
	for _, i := range lapsed {
		i.cell.pushSystem(func(*cell) {
			if i.tries != 1 { // the first request is probably still in transit
				i.renew()
			}
		})
	}
	return len(lapsed)
}

// begin registers i and informs the owner.
func (i *interest) begin() {
	c, t := i.cell, i.cell.topics()
	t.used.Store(true)
	for added := false; !added; {
		v, ok := t.interests.Load(i.owner)
		if !ok {
			v, _ = t.interests.LoadOrStore(i.owner, &interestSet{all: make(map[*interest]struct{})})
		}
		added = v.(*interestSet).add(i)
	}
	x := c.extra()
	at, _ := x.findInterest(&i.owner, i.topic)
	x.interests = slices.Insert(x.interests, at, i)
	if t.node.cluster == nil {
		t.add(i.owner, subscriber{Topic: i.topic, Actor: c.ref()})
		return
	}
	i.renew()
}

// end removes i from this node. The owner is not informed.
func (i *interest) end() {
	i.ended.Store(true)
	i.handlers = nil
	t, x := i.cell.topics(), i.cell.extra()
	at, _ := x.findInterest(&i.owner, i.topic)
	x.interests = slices.Delete(x.interests, at, at+1)
	if len(x.interests) == 0 {
		x.interests = nil
	}
	set := t.interestSet(i.owner)
	set.mu.Lock()
	defer set.mu.Unlock()
	if delete(set.all, i); len(set.all) == 0 {
		set.deleted = true
		t.interests.CompareAndDelete(i.owner, set)
	}
}

// dropEnded removes the functions that were unsubscribed, and with the last of them the interest.
func (i *interest) dropEnded() {
	if i.ended.Load() {
		return
	}
	i.handlers = slices.DeleteFunc(slices.Clone(i.handlers), func(f *topicFunc) bool { return f.ended.Load() })
	if len(i.handlers) == 0 {
		i.end()
		i.cell.sendUnsubscribe(i.owner, i.topic)
	}
}

// subscriberEpoch orders the requests of a subscriber's activations, and tells the owner's node
// how long the subscriber can exist. It is the epoch of the claim or, for an actor that is bound
// to its node, of the node lease.
func (c *cell) subscriberEpoch() uint64 {
	cl := c.kind.node.cluster
	if cl == nil {
		return 0
	}
	if s := cl.session.Load(); s != nil && !c.kind.clustered {
		return s.Epoch()
	}
	return c.epoch.Load()
}

// inEffect reports whether the owner's present claim has confirmed i, as far as this node's copy
// of the directory shows. Any goroutine may call it.
func (i *interest) inEffect() bool {
	n, epoch := i.cell.kind.node, i.confirmed.Load()
	if epoch == 0 || i.requested.Load() != i.cell.subscriberEpoch() {
		return false
	}
	return epoch > n.cluster.meta.Applied() || epoch == n.cluster.newestEpoch(n.kindOf(i.owner.Kind), i.owner)
}

// A request is repeated after renewFirst. The pause doubles renewDoublings times.
const (
	renewFirst     = time.Second
	renewDoublings = 4
	renewWarnAt    = 4 // the request with which the node logs a warning
)

// renew sends the subscription to the owner until it is in effect (AT2). It runs on the turn.
func (i *interest) renew() {
	if i.ended.Load() || i.inEffect() {
		return
	}
	c, n := i.cell, i.cell.kind.node
	i.confirmed.Store(0)
	i.requested.Store(c.subscriberEpoch())
	pause := renewFirst << min(i.tries, renewDoublings)
	i.tries++
	i.requests++
	if i.tries >= renewWarnAt && n.callbacks.mayLog("subscription", time.Duration(n.now())) {
		n.log.Warn("troupe: subscription not confirmed, retrying", "actor", c.ref(), "owner", i.owner, "topic", i.topic,
			"tries", i.tries, "err", c.checkOwner(i.owner))
	}
	c.topics().control(i.owner, topicControl{Op: topicSubscribe, Topic: i.topic, Peer: c.ref(), Epoch: i.requested.Load(), Nonce: i.nonce})
	request := i.requests
	n.afterFunc(pause, c.hash(), func() {
		if i.ended.Load() || i.inEffect() {
			return
		}
		c.pushSystem(func(*cell) {
			if i.requests == request {
				i.renew()
			}
		})
	})
}

// confirm records that the owner's claim with that epoch has the subscription. It runs on the turn.
func (i *interest) confirm(epoch uint64) {
	i.confirmed.Store(max(epoch, i.confirmed.Load()))
	i.tries = 0
}

func (c *cell) sendUnsubscribe(owner Ref, topic string) {
	if t := c.topics(); t.node.cluster == nil {
		t.remove(owner, subscriber{Topic: topic, Actor: c.ref()})
	} else {
		t.control(owner, topicControl{Op: topicUnsubscribe, Topic: topic, Peer: c.ref(), Epoch: c.subscriberEpoch()})
	}
}

// onTopicMessage runs on the turn of an instance.
func (c *cell) onTopicMessage(ctx context.Context, m *topicMessage) {
	i := c.interest(&m.Owner, m.Topic)
	if i == nil {
		c.sendUnsubscribe(m.Owner, m.Topic) // AT5
		return
	}
	for _, f := range i.handlers {
		if f.ended.Load() {
			continue
		}
		if err := f.handle(ctx, m); err != nil {
			c.kind.count(CountDropUnreachable, 1) // as for arguments that cannot be decoded
			c.kind.dropOneWay(topicMessageNumber, DeadLetter{To: c.ref(), Method: topicMessageMethod.Name, From: m.Owner, Reason: err})
		}
	}
}

// endInterests unsubscribes an instance that ends.
func (c *cell) endInterests(x *cellExt) {
	for _, i := range slices.Backward(x.interests) {
		i.end()
		c.sendUnsubscribe(i.owner, i.topic)
	}
	if s := x.suspended; s != nil && s.forNext {
		s.forNext = false
	} else if s != nil {
		x.suspended = nil
		for key := range s.topics {
			c.sendUnsubscribe(key.owner, key.topic)
		}
	}
}

// suspension holds the subscriptions that an actor on a standalone node had before its restarts.
// The owners keep them, although the next instance may not subscribe. They end with the actor (AT5).
type suspension struct {
	topics  map[ownedTopic]struct{}
	forNext bool // the instance that is ending has a successor
}

type ownedTopic struct {
	owner Ref
	topic string
}

// suspendInterests is called before an instance ends by a move or a restart. The owners keep
// sending, for the next instance (AT4). It reports whether a virtual actor has to be activated
// for that; other kinds activate by themselves.
func (c *cell) suspendInterests() (resume bool) {
	x := c.extra()
	resume = len(x.interests) > 0 && c.kind.class == classVirtual
	for _, i := range slices.Backward(x.interests) {
		i.end()
	}
	if resume {
		c.topics().setResuming(c.ref())
	}
	return resume
}

// resumeAfterRestart is suspendInterests for a restart.
func (c *cell) resumeAfterRestart() {
	if c.kind.node.cluster == nil { // a cluster's review finds such subscribers
		c.extra().noteSuspended()
	}
	if c.suspendInterests() {
		c.topics().control(c.ref(), topicControl{Op: topicResume})
	}
}

// noteSuspended adds the interests of an instance that restarts to x.suspended.
func (x *cellExt) noteSuspended() {
	if x.suspended == nil {
		if len(x.interests) == 0 {
			return
		}
		x.suspended = &suspension{topics: make(map[ownedTopic]struct{})}
	}
	x.suspended.forNext = true
	for _, i := range x.interests {
		x.suspended.topics[ownedTopic{i.owner, i.topic}] = struct{}{}
	}
}

func (t *actorTopics) setResuming(subscriber Ref) {
	t.used.Store(true)
	t.resuming.Store(subscriber, t.node.now())
}

// takeResuming reports whether c was waiting for its next instance, and ends that state.
func (t *actorTopics) takeResuming(c *cell) bool {
	if !t.used.Load() {
		return false
	}
	_, was := t.resuming.LoadAndDelete(c.ref())
	return was
}
