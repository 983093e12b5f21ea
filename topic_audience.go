// SPDX-License-Identifier: MIT

// The owner's side of actor topics.

package troupe

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"
)

// subscriber is one actor's subscription to one topic, as the owner's node knows it.
type subscriber struct {
	Topic string `troupe:"1"`
	Actor Ref    `troupe:"2"`
	Epoch uint64 `troupe:"3"` // see subscriberEpoch
}

func compareSubscribers(a, b subscriber) int {
	return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Actor.ID, b.Actor.ID), strings.Compare(a.Actor.Name, b.Actor.Name),
		strings.Compare(a.Actor.Kind, b.Actor.Kind), strings.Compare(a.Actor.Node, b.Actor.Node))
}

// audience holds the subscribers of all topics of one owner. A nil audience is empty.
type audience struct {
	mu      sync.Mutex
	list    []subscriber // sorted by compareSubscribers
	added   int64        // node time of the last addition
	deleted bool         // from the node's table
	readers int          // calls of borrow without giveBack
	isLent  bool         // a reader may have the memory of list
}

func (t *actorTopics) audience(owner Ref) *audience {
	if !t.used.Load() {
		return nil
	}
	v, _ := t.audiences.Load(owner)
	a, _ := v.(*audience)
	return a
}

// hasSubscribers reports whether the cell has to keep its claim (AT1).
func (c *cell) hasSubscribers() bool { return c.topics().audience(c.ref()) != nil }

// borrow returns the subscribers of a topic. The list does not change until the caller calls giveBack.
func (a *audience) borrow(topic string) []subscriber {
	if a == nil {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.readers++
	a.isLent = true
	first := sort.Search(len(a.list), func(i int) bool { return a.list[i].Topic >= topic })
	end := sort.Search(len(a.list), func(i int) bool { return a.list[i].Topic > topic })
	return a.list[first:end]
}

func (a *audience) giveBack() {
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.readers--
	a.isLent = a.isLent && a.readers > 0
}

// unshareLocked is called before a change of the list.
func (a *audience) unshareLocked() {
	if a.isLent {
		a.list, a.isLent = slices.Clone(a.list), false
	}
}

// snapshot returns a copy of all subscribers, and the node time of the last addition.
func (a *audience) snapshot() (list []subscriber, added int64) {
	if a == nil {
		return nil, 0
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.list), a.added
}

// add adds s to the audience of owner. It reports false if this node cannot send to s.
func (t *actorTopics) add(owner Ref, s subscriber) bool {
	n := t.node
	k := n.kindOf(s.Actor.Kind)
	if k == nil {
		if n.callbacks.mayLog("subscriber kind", time.Duration(n.now())) {
			n.log.Warn("troupe: subscription refused, the subscriber's kind is not registered on this node",
				"actor", owner, "topic", s.Topic, "subscriber", s.Actor)
		}
		return false
	}
	s.Actor.Kind = k.name // shares the string
	t.used.Store(true)
	for {
		v, ok := t.audiences.Load(owner)
		if !ok {
			v, _ = t.audiences.LoadOrStore(owner, new(audience))
		}
		if v.(*audience).add(s, n.now()) {
			return true
		}
	}
}

// add reports false if the audience is no longer in the node's table.
func (a *audience) add(s subscriber, now int64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.deleted {
		return false
	}
	a.unshareLocked()
	if i, found := slices.BinarySearchFunc(a.list, s, compareSubscribers); found {
		a.list[i].Epoch = max(a.list[i].Epoch, s.Epoch)
	} else {
		a.list = slices.Insert(a.list, i, s)
	}
	a.added = now
	return true
}

// remove takes s out of the audience of owner, unless a later activation has subscribed.
func (t *actorTopics) remove(owner Ref, s subscriber) {
	a := t.audience(owner)
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	i, found := slices.BinarySearchFunc(a.list, s, compareSubscribers)
	if !found || a.list[i].Epoch > s.Epoch {
		return
	}
	a.unshareLocked()
	switch a.list = slices.Delete(a.list, i, i+1); {
	case len(a.list) == 0:
		a.deleted = true
		t.audiences.CompareAndDelete(owner, a)
	case len(a.list) < cap(a.list)/4:
		a.list = slices.Clone(a.list)
	}
}

// dropAudience forgets the subscribers of an owner that lives on another node.
func (t *actorTopics) dropAudience(owner Ref) {
	if a := t.audience(owner); a != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.list, a.deleted = nil, true
		t.audiences.CompareAndDelete(owner, a)
	}
}
