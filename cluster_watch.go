// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/transport"
)

// Watching an actor on another node takes two frames: a request, and a notification of the end.
// Both name the sessions of the two nodes. A request does not name its watcher, so the target's
// node stores one entry per actor and watching node, however many watchers there are.
//
//   - V1: The watcher's node records each request under the session of the target's node. If that
//     session ends, the watcher's node notifies the watchers itself.
//   - V2: A notification has an effect only if it was requested, and only once.
//   - V3: A node that opens a new session repeats its requests, because notifications for its old
//     session are dropped.
//   - V4: A broken connection can lose either frame, so a node repeats its requests after a reconnect.
//     Each request has a number, which its notification returns. The target's node keeps its recent
//     notifications, so a repeated request gets the same one, even if the actor is active again.

// clusterWatches records the actors on other nodes that actors of this node watch.
type clusterWatches struct {
	mu    sync.Mutex
	asked map[uint64]map[Ref]watchRequest // by the session of the target's node and target
	count int                             // the total number of watchers
	most  int                             // the count at which ended watchers are removed
	last  uint64                          // the number of the latest request

	sent sentNotifications
}

// watchRequest is shared by the watchers of one target.
type watchRequest struct {
	number   uint64
	watchers []Ref
}

// add returns the number of the target's request.
func (t *clusterWatches) add(n *Node, session uint64, target, watcher Ref) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.count >= t.most {
		t.dropGoneLocked(n)
		t.most = max(minWatched, 2*t.count)
	}
	if t.asked == nil {
		t.asked = make(map[uint64]map[Ref]watchRequest)
	}
	if t.asked[session] == nil {
		t.asked[session] = make(map[Ref]watchRequest)
	}
	request := t.asked[session][target]
	if request.number == 0 {
		t.last++
		request.number = t.last
	}
	request.watchers = append(request.watchers, watcher)
	t.asked[session][target] = request
	t.count++
	return request.number
}

// dropGoneLocked removes ended and duplicate watchers.
func (t *clusterWatches) dropGoneLocked(n *Node) {
	t.count = 0
	for session, targets := range t.asked {
		for target, request := range targets {
			request.watchers = slices.DeleteFunc(once(request.watchers), func(w Ref) bool { return n.kindOf(w.Kind).find(w) == nil })
			t.count += len(request.watchers)
			if len(request.watchers) > 0 {
				targets[target] = request
			} else {
				delete(targets, target)
			}
		}
		if len(targets) == 0 {
			delete(t.asked, session)
		}
	}
}

// once removes the duplicates from watchers.
func once(watchers []Ref) []Ref {
	seen := make(map[Ref]struct{}, len(watchers))
	return slices.DeleteFunc(watchers, func(w Ref) bool {
		_, again := seen[w]
		seen[w] = struct{}{}
		return again
	})
}

// take removes the watchers of target and returns them (V2).
func (t *clusterWatches) take(session uint64, target Ref, number uint64) []Ref {
	t.mu.Lock()
	defer t.mu.Unlock()
	request := t.asked[session][target]
	if number != request.number {
		return nil
	}
	t.count -= len(request.watchers)
	if delete(t.asked[session], target); len(t.asked[session]) == 0 {
		delete(t.asked, session)
	}
	return once(request.watchers)
}

// endDead notifies the watchers of actors whose node's session has ended (V1).
func (t *clusterWatches) endDead(cl *cluster) {
	t.sent.dropDead(cl)
	t.mu.Lock()
	var ended []map[Ref]watchRequest
	for session, targets := range t.asked {
		if !cl.alive(session) {
			ended = append(ended, targets)
			delete(t.asked, session)
			for _, request := range targets {
				t.count -= len(request.watchers)
			}
		}
	}
	t.mu.Unlock()
	for _, targets := range ended {
		for target, request := range targets {
			cl.notifyAll(once(request.watchers), target, ErrUnreachable)
		}
	}
}

func (cl *cluster) notifyAll(watchers []Ref, target Ref, cause error) {
	for _, w := range watchers {
		cl.node.notifyTerminated(w, target, cause)
	}
}

// askAgain repeats all requests under a new session (V3).
func (t *clusterWatches) askAgain(cl *cluster) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for session, targets := range t.asked {
		for target, request := range targets {
			cl.askWatch(session, target, request.number)
		}
	}
}

// connectionChanged repeats the requests to a node whose connection has come up (V4). After a
// disconnect it repeats only one, which postWatch retries until a new connection is open.
func (t *clusterWatches) connectionChanged(cl *cluster, session uint64, up bool) {
	t.sent.connectionChanged(session, up, cl.node.now())
	cl.node.afterFunc(watchPause, session, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		for target, request := range t.asked[session] {
			cl.askWatch(session, target, request.number)
			if !up {
				return
			}
		}
	})
}

// watchLocal watches an actor that belongs to another node, whose name is in ref.
func (cl *cluster) watchLocal(ref Ref, w watcher) {
	if session := cl.view.Load().session[ref.Node]; session != 0 {
		cl.watch(session, ref, w.ref)
		return
	}
	cl.node.notifyWatcher(w, ref, ErrNoActor)
}

// watchID watches the activation of an id. It prefers this node's cell, if there is one, because
// the directory may be slightly behind.
func (cl *cluster) watchID(k *kind, ref Ref, w watcher) {
	if c := k.registry.get(ref.ID, ref.Name); c != nil && c.pushSystem(func(c *cell) { c.watchedBy(w) }) {
		return
	}
	owner, _ := cl.ownerOf(k, ref.ID, ref.Name)
	switch {
	case w.session == 0 && owner.Session != 0 && owner.Session != cl.session.Load().Epoch():
		cl.watch(owner.Session, ref, w.ref)
	case k.isShard(ref) && len(cl.view.Load().hosts[k.name]) > 0:
		cl.watchLater(k, ref, w) // the shard is about to be activated
	default:
		cl.node.notifyWatcher(w, ref, ErrNoActor)
	}
}

func (cl *cluster) watchLater(k *kind, ref Ref, w watcher) {
	cl.node.afterFunc(watchPause, uint64(ref.ID), func() { cl.watchID(k, ref, w) })
}

// isShard reports whether ref names a shard that the kind has.
func (k *kind) isShard(ref Ref) bool {
	return k.class == classStub && ref.Name == "" && ref.ID >= 0 && ref.ID < int64(k.shards)
}

// watchedBy adds w to the cell's actor, wherever that lives. It is called on the turn.
func (c *cell) watchedBy(w watcher) {
	cl, x := c.kind.node.cluster, c.extra()
	fresh := c.state == stateFresh
	startsAgain := c.kind.class == classStub && (fresh || c.state == stateGone)
	switch {
	case c.state == stateActive:
		c.addWatcher(w)
	case c.state == stateRemote && w.session == 0:
		cl.watch(x.remote.Session, c.ref(), w.ref)
	case c.waits(), fresh && (c.depth() > 0 || len(x.again) > 0), startsAgain:
		cl.watchLater(c.kind, c.ref(), w) // the actor is being located, claimed or activated
	default:
		cl.node.notifyWatcher(w, c.ref(), ErrNoActor)
	}
}

// watch asks the node that holds session to report the end of target.
func (cl *cluster) watch(session uint64, target, watcher Ref) {
	number := cl.watches.add(cl.node, session, target, watcher)
	cl.askWatch(session, target, number)
	if !cl.alive(session) {
		cl.watches.endDead(cl)
	}
}

func (cl *cluster) askWatch(session uint64, target Ref, number uint64) {
	cl.postWatch(watchFrame{what: watchAsk, to: session, target: frameRefOf(target), rest: binary.AppendUvarint(nil, number)})
}

// watchFrame is a watch request or a notification.
type watchFrame struct {
	what     byte
	to, from uint64 // sessions
	// watcher is zero in a request, and has the request's number as its ID in a notification.
	watcher frame.Ref
	target  frame.Ref
	rest    []byte // the number of a request, or the encoded cause of the end; points into the frame
}

// The values of watchFrame.what.
const (
	watchAsk    byte = 0
	watchEnded  byte = 1
	watchFailed byte = 2 // it ended with an error
)

func (f *watchFrame) bytes() []byte {
	b := []byte{frame.TypeWatch, f.what}
	b = binary.AppendUvarint(b, f.to)
	b = binary.AppendUvarint(b, f.from)
	return append(f.target.Append(f.watcher.Append(b)), f.rest...)
}

func parseWatch(b []byte, f *watchFrame) error {
	r := frame.ReaderOf(b)
	f.what, f.to, f.from = r.Byte(), r.Uvarint(), r.Uvarint()
	f.watcher, f.target = r.Ref(), r.Ref()
	f.rest = r.Rest
	if r.Bad || f.what > watchFailed {
		return frame.ErrMalformed
	}
	return nil
}

// sendEnded notifies a watcher on another node that ref has ended.
func (cl *cluster) sendEnded(w watcher, ref Ref, cause error) {
	f := watchFrame{what: watchEnded, to: w.session, watcher: frame.Ref{ID: int64(w.request)}, target: frameRefOf(ref)}
	if cause != nil {
		f.what, f.rest = watchFailed, appendError(nil, cause)
	}
	if cl.node.aborted.Load() {
		return
	}
	cl.watches.sent.add(w.request, f, cl.node.now())
	cl.postWatch(f)
}

// watchPause is the delay before a watch request or notification is retried.
const watchPause = 20 * time.Millisecond

// postWatch sends a frame, and retries while the destination session may be alive. That includes a
// session that is newer than this node's copy of the log.
func (cl *cluster) postWatch(f watchFrame) {
	link, err := cl.link(f.to)
	if err == nil {
		f.from = cl.session.Load().Epoch()
		key := orderKey(f.target.Kind, f.target.ID, f.target.Name) // ordered after the messages to the target
		err = link.send(sendqueue.Control, transport.Meta{Key: key}, f.bytes())
	}
	if err != nil && (cl.alive(f.to) || f.to > cl.meta.Applied()) {
		cl.node.afterFunc(watchPause, f.to, func() { cl.postWatch(f) })
	}
}

// watchDropped is called with a frame that certainly did not arrive.
func (cl *cluster) watchDropped(b []byte) {
	var f watchFrame
	if parseWatch(bytes.Clone(b[1:]), &f) == nil {
		cl.node.afterFunc(watchPause, f.to, func() { cl.postWatch(f) })
	}
}

// onWatch handles a watch frame from another node.
func (cl *cluster) onWatch(peer transport.Peer, b []byte) error {
	var f watchFrame
	if err := parseWatch(b, &f); err != nil {
		return err
	}
	if s := cl.session.Load(); s == nil || s.Epoch() != f.to {
		return nil // meant for an earlier session; V1 and V3 cover that
	}
	k := cl.byHash[f.target.Kind]
	if k == nil {
		return fmt.Errorf("%w: hash %#x", ErrUnknownKind, f.target.Kind)
	}
	ref := cl.refOf(f.target)
	if f.what != watchAsk {
		return cl.onEnded(peer, k, ref, &f)
	}
	w := watcher{session: f.from}
	if s, ok := cl.meta.SessionByEpoch(f.from); ok && s.Node != peer.NodeID {
		return fmt.Errorf("%w: node %q may not send for node lease %d", ErrAccess, peer.NodeID, f.from)
	}
	w.request, _ = binary.Uvarint(f.rest)
	notification, hasEnded := cl.watches.sent.find(w.session, w.request)
	switch {
	case hasEnded:
		cl.postWatch(notification)
	case !k.trusts(peer.Granted):
		cl.sendEnded(w, ref, ErrAccess)
	case k.clustered:
		cl.watchID(k, ref, w)
	case !k.addWatcher(ref, w):
		cl.sendEnded(w, ref, ErrNoActor)
	}
	return nil
}

// onEnded notifies the local watchers that ref, of kind k, has ended on another node.
func (cl *cluster) onEnded(peer transport.Peer, k *kind, ref Ref, f *watchFrame) error {
	if s, ok := cl.meta.SessionByEpoch(f.from); !ok || s.Node != peer.NodeID {
		return fmt.Errorf("%w: node %q may not send for node lease %d", ErrAccess, peer.NodeID, f.from)
	}
	var cause error
	if f.what == watchFailed {
		cause = parseError(f.rest)
	}
	if !k.clustered {
		ref.Node = peer.NodeID
	}
	cl.notifyAll(cl.watches.take(f.from, ref, uint64(f.watcher.ID)), ref, cause)
	return nil
}
