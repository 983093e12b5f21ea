// SPDX-License-Identifier: MIT

// Actor topics when actors move and nodes fail.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/syncmap"
)

// checkActorTopics returns why an actor on this node cannot subscribe to an owner, or nil.
func (cl *cluster) checkActorTopics(owner *kind) error {
	roles := cl.cfg.Roles
	if cl.cfg.Voter {
		roles = append(slices.Clone(roles), roleVoter)
	}
	if !owner.trusts(roles) {
		return fmt.Errorf("%w: a node with roles %q may not call %s", ErrAccess, roles, owner.name)
	}
	return nil
}

// topicHandOver precedes a claim that moves to the receiving node (AT3, AT4).
type topicHandOver struct {
	Subscribers []subscriber `troupe:"1"`
	Resume      bool         `troupe:"2"`
}

// topicHandOverMethod is handled by onHandOver on arrival, because the actor is not there yet.
var topicHandOverMethod = &Method[topicHandOver, struct{}]{
	Name: "topic hand-over", Number: topicHandOverNumber,
	Invoke: func(context.Context, any, *topicHandOver, *struct{}) error { return ErrUnknownMethod },
}

// handOverWait limits how long a move waits for the subscribers, and then for a next node that
// refuses them. After that the actor moves anyway.
const handOverWait = 500 * time.Millisecond

// handOverTopics prepares the transfer of c's claim to the session target, and then calls
// transfer on another goroutine. It reports false, and does nothing, if c has no part in an
// actor topic. It is called on the turn, after the instance has ended. timeout is that of each
// request to the next node, which waits behind the other traffic to that node.
func (c *cell) handOverTopics(target uint64, timeout time.Duration, transfer func()) bool {
	t, cl, ref := c.topics(), c.kind.node.cluster, c.ref()
	if !t.used.Load() {
		return false
	}
	_, resume := t.resuming.Load(ref)
	list, _ := t.audience(ref).snapshot()
	if !resume && len(list) == 0 {
		return false
	}
	if x := c.extra(); resume {
		x.again = append(x.again, envelopeOf(topicControlMethod, topicControl{Op: topicResume})) // follows the claim
	}
	cl.spawn(func() {
		t.awaitSubscribers(ref, list)
		err := cl.sendHandOver(c.kind.newCell(ref.ID, ref.Name), target, topicHandOver{list, resume}, timeout)
		if n := t.node; err != nil && n.callbacks.mayLog("topic hand-over", time.Duration(n.now())) {
			n.log.Warn("troupe: failed to hand over subscriptions, topic messages may be lost", "actor", ref, "err", err)
		}
		transfer()
	})
	return true
}

// handedOverTopics is called when the claim of c has moved to another node.
func (c *cell) handedOverTopics() {
	c.topics().dropAudience(c.ref())
	c.topics().takeResuming(c)
}

// adoptClaims makes cells for the owners and subscribers whose claim is here without one, and
// returns their number. A draining node hands over only the claims of cells. Such a claim has
// just arrived, or its actor has stopped.
func (t *actorTopics) adoptClaims() (count int) {
	n := t.node
	adopt := func(table *syncmap.Map, op uint32) {
		for key := range table.Range {
			ref := key.(Ref)
			k := n.kindOf(ref.Kind)
			if k.class != classVirtual {
				continue // a message activates a shard, which may fail every time
			}
			if c := k.find(ref); (c == nil || c.where.Load() != whereHere) && t.node.cluster.hasClaim(ref) {
				t.control(ref, topicControl{Op: op})
				count++
			}
		}
	}
	adopt(&t.audiences, topicTouch)
	adopt(&t.resuming, topicResume)
	return count
}

// awaitAtOnce is how many subscribers of one owner awaitSubscribers calls at a time.
const awaitAtOnce = 64

// awaitSubscribers waits until the subscribers have handled what the owner has published. A node
// refuses those messages once it has seen a message of the owner's next activation.
func (t *actorTopics) awaitSubscribers(owner Ref, list []subscriber) {
	ctx, cancel := context.WithTimeout(t.node.cluster.ctx, handOverWait)
	defer cancel()
	var calls sync.WaitGroup
	slots := make(chan struct{}, awaitAtOnce)
	for _, s := range list {
		if s.Actor == owner || ctx.Err() != nil {
			continue
		}
		slots <- struct{}{}
		calls.Go(func() {
			_, _ = Invoke(ctx, HandleOf(t.node.WhileDraining(), s.Actor), topicControlMethod, topicControl{Op: topicTouch})
			<-slots
		})
	}
	calls.Wait()
}

// sendHandOver sends m to the session target, in parts that fit into a message.
func (cl *cluster) sendHandOver(address *cell, target uint64, m topicHandOver, timeout time.Duration) error {
	list := m.Subscribers
	link, err := cl.link(target)
	if err != nil {
		return err
	}
	const overhead = 48 // of a subscriber's tags and numbers
	for limit := min(cl.node.cfg.MaxMessageBytes, 256<<10); ; {
		count := 0
		for size := 0; count < len(list); count++ {
			s := &list[count]
			if size += overhead + len(s.Topic) + len(s.Actor.Kind) + len(s.Actor.Node) + len(s.Actor.Name); size > limit && count > 0 {
				break
			}
		}
		if err := cl.askHandOver(link, address, topicHandOver{Subscribers: list[:count], Resume: m.Resume}, timeout); err != nil {
			return err
		}
		if list = list[count:]; len(list) == 0 {
			return nil
		}
	}
}

// askHandOver sends one part. It repeats the part for a node that is starting: such a node is a
// member, but refuses messages with ErrNotOwner until it has learned that itself.
func (cl *cluster) askHandOver(link *peerLink, address *cell, m topicHandOver, timeout time.Duration) error {
	const pause = 10 * time.Millisecond
	ctx, cancel := cl.whileBusy(link)
	defer cancel()
	for end := cl.node.now() + int64(handOverWait); ; {
		err := cl.ask(ctx, envelopeOf(topicHandOverMethod, m), link, address, 0, 0, timeout)
		if !errors.Is(err, ErrNotOwner) || cl.node.now() >= end || !cl.sleep(pause) {
			return err
		}
	}
}

// whileBusy returns a context that ends after syncTimeout, or later while frames are queued for link.
func (cl *cluster) whileBusy(link *peerLink) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(cl.ctx)
	cl.spawn(func() {
		defer cancel()
		for isBusy := true; isBusy && sleep.For(ctx, syncTimeout); {
			isBusy = link.hasQueuedFrames()
		}
	})
	return ctx, cancel
}

// onHandOver stores what the previous node of c's actor has sent. It runs on a connection's reader.
func (t *actorTopics) onHandOver(c *cell, e envelope) error {
	defer e.m.drop(e)
	if e.meta.remote == nil || !c.kind.clustered {
		return fmt.Errorf("%w: topic hand-over without a caller or a claim", ErrBadArguments)
	}
	m := argsOf(topicHandOverMethod, &e)
	for _, s := range m.Subscribers {
		t.add(c.ref(), s)
	}
	if m.Resume {
		t.setResuming(c.ref())
	}
	e.meta.remote.reply(flushMethod, nil, nil)
	return nil
}

// onRefused unsubscribes an actor of this node that no longer exists, if msg is a topic message (AT5).
func (t *actorTopics) onRefused(msg *frame.Message, to Ref, err error) {
	if msg.Method != topicMessageNumber || !errors.Is(err, ErrNoActor) {
		return
	}
	e, err := topicMessageMethod.untyped().decodeArgs(msg.Args)
	if err != nil {
		return
	}
	defer e.m.drop(e)
	m := argsOf(topicMessageMethod, &e)
	to.Node = t.node.name
	t.control(m.Owner, topicControl{Op: topicUnsubscribe, Topic: m.Topic, Peer: to, Epoch: t.node.cluster.session.Load().Epoch()})
}

// onChanges follows the directory; it runs on the metadata store's goroutine.
func (t *actorTopics) onChanges(changes []core.Change) {
	if !t.used.Load() {
		return
	}
	for i := range changes {
		switch c := &changes[i]; c.Type {
		case core.ChangeClaimed, core.ChangeSlotClaimed:
			if set := t.interestSet(Ref{Kind: c.ID.Kind, ID: c.ID.Key, Name: c.ID.Name}); set != nil {
				set.renewLapsed()
			}
		case core.ChangeSessionDead, core.ChangeRestored:
			t.reviewSoon()
		}
	}
}

// reviewSoon starts a review, or makes the running one repeat. It does not block.
func (t *actorTopics) reviewSoon() {
	if !t.used.Load() || t.reviews.Add(1) > 1 {
		return
	}
	t.node.cluster.spawn(func() {
		for asked := t.reviews.Load(); asked > 0; asked = t.reviews.Add(-asked) {
			t.review()
		}
	})
}

// A review renews reviewBatch subscriptions, and then pauses for reviewPause.
const (
	reviewBatch = 256
	reviewPause = 5 * time.Millisecond
)

// arrivalWait is how long a node keeps what was handed over for a claim that does not arrive.
const arrivalWait = 10 * time.Second

// review compares the tables with the directory (AT2, AT5).
func (t *actorTopics) review() {
	cl, renewed := t.node.cluster, 0
	for _, set := range t.interests.Range {
		if renewed += set.(*interestSet).renewLapsed(); renewed >= reviewBatch {
			if renewed = 0; !cl.sleep(reviewPause) {
				return
			}
		}
	}
	for owner, a := range t.audiences.Range {
		t.reviewAudience(owner.(Ref), a.(*audience))
	}
	for ref, since := range t.resuming.Range {
		if t.abandoned(ref.(Ref), since.(int64)) {
			t.resuming.CompareAndDelete(ref, since)
		}
	}
}

// abandoned reports whether an entry from node time since is for an actor that will not be here.
func (t *actorTopics) abandoned(ref Ref, since int64) bool {
	return !t.node.cluster.hasClaim(ref) && t.node.now()-since > int64(arrivalWait)
}

func (t *actorTopics) reviewAudience(owner Ref, a *audience) {
	n, cl := t.node, t.node.cluster
	list, added := a.snapshot()
	if t.abandoned(owner, added) {
		t.dropAudience(owner)
		return
	}
	for _, s := range list {
		k := n.kindOf(s.Actor.Kind)
		if s.Epoch > cl.meta.Applied() {
			continue // this node's copy of the log is behind
		}
		claimEnded := k.clustered && cl.newestEpoch(k, s.Actor) == 0
		leaseEnded := !k.clustered && !cl.alive(s.Epoch)
		if claimEnded || leaseEnded {
			t.remove(owner, s)
		}
	}
	if c := n.kindOf(owner.Kind).find(owner); c != nil && !c.hasSubscribers() {
		c.pushSystem((*cell).releaseIdle)
	}
}
