// SPDX-License-Identifier: MIT

package troupe

import (
	"sync"
)

// Watch requests a call of OnTerminated when the actor ref ends, on any node. If that actor
// does not exist, or no node of the cluster can be asked, OnTerminated is called immediately.
// For a virtual actor or a shard, Watch reports the end of the current activation, which
// includes a move to another node. An inactive virtual actor counts as not existing, and Watch
// does not activate it. If the connection to the actor's node breaks, the call follows the reconnect.
func (a *Actor) Watch(ref Ref) error {
	n, c := a.callerOf()
	if c == nil {
		return errNoSender
	}
	k := n.kindOf(ref.Kind)
	if k == nil {
		return n.unknownKind(ref.Kind)
	}
	w := watcher{ref: c.ref()}
	switch {
	case k.clustered:
		n.cluster.watchID(k, ref, w)
	case n.cluster != nil && ref.Node != "" && ref.Node != n.name:
		n.cluster.watchLocal(ref, w)
	case k.isShard(ref):
		k.watchShard(ref, w)
	case !k.addWatcher(ref, w):
		n.notifyWatcher(w, ref, ErrNoActor)
	}
	return nil
}

// watcher is an actor that watches another. If session is 0, ref names an actor of this node.
// Otherwise the watcher stands for all watchers on the node with that session; see clusterWatches.
type watcher struct {
	ref     Ref
	session uint64
	request uint64 // see V4; 0 for a local watcher
}

// watchShard watches a shard of a standalone node. As in a cluster, a watch of a shard without an
// instance applies to the next one.
func (k *kind) watchShard(ref Ref, w watcher) {
	later := func() { k.node.afterFunc(watchPause, uint64(ref.ID), func() { k.watchShard(ref, w) }) }
	c := k.registry.get(ref.ID, "")
	accepted := c != nil && c.pushSystem(func(c *cell) {
		if c.state == stateActive {
			c.addWatcher(w)
		} else {
			later()
		}
	})
	if !accepted {
		later()
	}
}

// addWatcher reports false when there is no such actor here.
func (k *kind) addWatcher(ref Ref, w watcher) bool {
	c := k.find(ref)
	return c != nil && c.addWatcher(w)
}

func (c *cell) addWatcher(w watcher) bool {
	x := c.extra()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.watchers == nil {
		x.watchers = make(map[watcher]uint64)
	}
	if len(x.watchers) >= x.watched {
		c.kind.node.dropGone(x.watchers)
		x.watched = max(minWatched, 2*len(x.watchers))
	}
	request := w.request
	w.request = 0
	x.watchers[w] = max(x.watchers[w], request)
	if c.sys.Load() != &laneClosed {
		return true // notifyWatchers runs after the lane is closed, and will see w
	}
	if _, waits := x.watchers[w]; !waits {
		return true
	}
	delete(x.watchers, w)
	return false
}

// minWatched is the number of watchers at which ended ones are first removed. That is repeated
// whenever the number has doubled.
const minWatched = 16

// dropGone removes local watchers that have ended, and the watchers of nodes that have left.
func (n *Node) dropGone(watchers map[watcher]uint64) {
	for w := range watchers {
		nodeLeft := w.session != 0 && !n.cluster.alive(w.session)
		actorEnded := w.session == 0 && n.kindOf(w.ref.Kind).find(w.ref) == nil
		if nodeLeft || actorEnded {
			delete(watchers, w)
		}
	}
}

// notifyWatchers reports the end of the cell's actor to all its watchers.
func (c *cell) notifyWatchers(cause error) {
	x := c.ext.Load()
	if x == nil {
		return
	}
	x.mu.Lock()
	watchers := x.watchers
	x.watchers = nil
	x.mu.Unlock()
	for w, request := range watchers {
		w.request = request
		c.kind.node.notifyWatcher(w, c.ref(), cause)
	}
}

func (n *Node) notifyWatcher(w watcher, ref Ref, cause error) {
	if w.session != 0 {
		n.cluster.sendEnded(w, ref, cause)
		return
	}
	n.notifyTerminated(w.ref, ref, cause)
}

// notifyTerminated runs OnTerminated on the turn of a watcher of this node.
func (n *Node) notifyTerminated(watcher, ref Ref, cause error) {
	k := n.kindOf(watcher.Kind)
	if k == nil {
		return
	}
	c := k.find(watcher)
	if c == nil {
		return
	}
	c.pushEntry(&sysMsg{kind: orderedTurn, run: func(c *cell) {
		c.whenLeaseLive(func(c *cell) {
			if w, ok := c.actor.(TerminationWatcher); ok {
				w.OnTerminated((*cellContext)(c), ref, cause)
			}
		})
	}})
}

// relationsExt holds an actor's subscriptions and watchers, guarded by mu.
type relationsExt struct {
	mu         sync.Mutex
	subscribed map[*subscription]struct{}
	watchers   map[watcher]uint64 // the value is watcher.request, which is 0 in the key
	interests  []*interest        // turn, not mu; see findInterest
	suspended  *suspension        // turn, not mu
	watched    int                // the number of watchers at which ended ones are removed
}
