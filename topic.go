// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/internal/deepcopy"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/wire"
	"github.com/troupe-go/troupe/transport"
)

// Subscribe calls fn on the actor's turn for every later message that is published to the
// topic. Messages from one publisher arrive in order. They wait in the actor's mailbox and
// count toward its limits. All messages of a topic have the type M. The subscription ends with
// unsubscribe or with the instance, so subscribe in OnActivate.
//
// In a cluster, other nodes learn of this node's first subscriber after a short delay, and what
// they publish during that delay is not delivered. A topic name of more than about 900 bytes is
// refused in a cluster.
//
// A published message does not activate an actor. A virtual actor that was passivated, or moved
// to another node, receives nothing until a call or send activates it and it subscribes again.
//
// In a cluster, each topic is stored in the Raft log and on every node. For a topic per room or
// per player, use ActorTopic.
func Subscribe[M any](a ActorHolder, topic string, fn func(ctx context.Context, message M)) (unsubscribe func(), err error) {
	c := a.actorBase().cell
	if c == nil {
		return nil, errNoSender
	}
	base := a.actorBase()
	s := &subscription{topic: topic, cell: c, base: base}
	m := &Method[topicArgs[M], struct{}]{
		Name: topic,
		Invoke: func(ctx context.Context, self any, m *topicArgs[M], _ *struct{}) error {
			if !s.ended.Load() && self.(ActorHolder).actorBase() == base {
				fn(ctx, m.Message)
			}
			return nil
		},
	}
	n := c.kind.node
	m.core.codecs.compileIn(&n.topics.codecs, reflect.TypeFor[topicArgs[M]](), reflect.TypeFor[struct{}]())
	s.method = m.untyped().(*typeless)
	s.method.copies.args = n.topics.copyPlans.For(reflect.TypeFor[topicArgs[M]](), c.kind.typ.Elem().PkgPath())
	if n.cluster != nil {
		if err := n.cluster.topics.check(topic); err != nil {
			return nil, err
		}
	}
	if err := n.topics.add(topic, reflect.TypeFor[M](), s); err != nil {
		return nil, err
	}
	x := c.extra()
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.subscribed == nil {
		x.subscribed = make(map[*subscription]struct{})
	}
	x.subscribed[s] = struct{}{}
	return s.cancel, nil
}

// Publish sends message to all subscribers of a topic, without waiting for them. If a subscriber's
// mailbox is full, the message for that subscriber becomes a dead letter.
//
// A publisher or a subscriber with documents has its own copy of the message. The others on one
// node share it, so they must not modify what it points to.
//
// ErrUnreachable and ErrBackpressure are partial failures: one node has missed the message, and
// the other nodes get it. A retry repeats the message for them. After ErrEncoding and ErrTooLarge,
// only the subscribers on this node have the message.
func Publish[M any](from Caller, topic string, message M) error {
	_, err := PublishCounted(from, topic, message)
	return err
}

// PublishCounted is like Publish, and returns the number of local subscribers plus the number
// of other nodes with subscribers. 0 means that no subscriber is known, or not yet known; see
// Subscribe.
func PublishCounted[M any](from Caller, topic string, message M) (reached int, err error) {
	n, c := callerNode(from)
	if n == nil {
		return 0, errNoSender
	}
	if err := n.admit(takenWhileDraining(from, c)); err != nil {
		return 0, fmt.Errorf("publish %q: %w", topic, err)
	}
	var trace *TraceContext
	if parent := c.turnSpan(); parent != nil {
		s := n.beginSpan(&SpanInfo{Kind: SpanPublish, From: c.ref(), Method: topic, OneWay: true, Parent: parent.trace})
		defer func() { s.finish(err) }()
		trace = s.context()
	}
	here, err := publishLocal(n, c, topic, message, trace)
	if n.cluster == nil || err != nil {
		return here, err
	}
	there, err := n.cluster.topics.publish(topic, reflect.ValueOf(&message).Elem(), trace)
	if there > 0 {
		c.noteSentOver(allLinks)
	}
	return here + there, err
}

func publishLocal[M any](n *Node, from *cell, topic string, message M, trace *TraceContext) (reached int, err error) {
	subs, typ := n.topics.subscribers(topic)
	if len(subs) == 0 {
		return 0, nil
	}
	if typ != reflect.TypeFor[M]() {
		return 0, fmt.Errorf("publish %q: %w: subscribers take %v, got %T", topic, ErrBadArguments, typ, message)
	}
	e := envelope{meta: tracedMeta(trace)}
	if at := subs[0].method.inside(&e); at != nil {
		*(*M)(at) = message
	} else {
		e.ptr, e.words[0] = pointer(&topicArgs[M]{message}), sharedArgs
	}
	offerAll(from, subs, e)
	return len(subs), nil
}

// offerAll queues e, whose arguments are inline or shared, for each subscription. from is the publishing actor, or nil.
func offerAll(from *cell, subs []*subscription, e envelope) {
	mayShare := !from.hasDocuments()
	for _, s := range subs {
		m := s.method
		e.m = m
		switch {
		case m.copies.args == nil:
		case s.cell.hasDocuments():
			s.cell.offer(m.copyArgs(e))
			continue
		case !mayShare: // the subscribers without documents share one copy
			e, mayShare = m.copyArgs(e), true
			if !m.inline() {
				e.words[0] = sharedArgs
			}
		}
		s.cell.offer(e)
	}
}

// tracedMeta returns the meta of a published message: nil unless it has a trace context.
func tracedMeta(trace *TraceContext) *meta {
	if trace == nil {
		return nil
	}
	return &meta{trace: trace}
}

// topicArgs is the argument struct of a subscriber's method.
type topicArgs[M any] struct{ Message M }

// subscription is one actor's interest in a topic.
type subscription struct {
	topic  string
	cell   *cell
	base   *Actor
	method *typeless // of a Method[topicArgs[M], struct{}]
	ended  atomic.Bool
	index  int // in topic.subs, guarded by the topicTable
}

// cancel ends the subscription. Any goroutine may call it, more than once.
func (s *subscription) cancel() {
	s.ended.Store(true)
	s.cell.kind.node.topics.remove(s.topic, s)
	x := s.cell.extra()
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.subscribed, s)
}

// topicTable holds the subscriptions of a node.
type topicTable struct {
	node *Node
	// codecs and copyPlans are for the methods of all subscriptions.
	codecs    wire.Cache
	copyPlans deepcopy.Cache

	mu     sync.RWMutex
	topics map[string]*topic
}

// topic keeps its subscribers in two lists, so that subscribing and unsubscribing take constant
// time, and Publish holds no lock while it delivers.
type topic struct {
	typ    reflect.Type
	subs   []*subscription // each subscription stores its index
	shared []*subscription // an immutable copy for publishers; nil after subs has changed
}

func (t *topicTable) init(n *Node) {
	t.node = n
	t.topics = make(map[string]*topic)
}

func (t *topicTable) add(name string, typ reflect.Type, s *subscription) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	tp := t.topics[name]
	if tp == nil {
		tp = &topic{typ: typ}
		t.topics[name] = tp
		if t.node.cluster != nil {
			t.node.cluster.topics.set(name, true)
		}
	}
	if tp.typ != typ {
		return fmt.Errorf("subscribe %q: %w: others subscribed with %v, not %v", name, ErrBadArguments, tp.typ, typ)
	}
	s.index = len(tp.subs)
	tp.subs, tp.shared = append(tp.subs, s), nil
	return nil
}

func (t *topicTable) remove(name string, s *subscription) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tp := t.topics[name]
	if tp == nil || s.index < 0 {
		return // removed before
	}
	end := len(tp.subs) - 1
	last := tp.subs[end]
	tp.subs[s.index], last.index = last, s.index
	tp.subs[end], s.index = nil, -1
	tp.subs, tp.shared = tp.subs[:end], nil
	if end == 0 {
		delete(t.topics, name)
		if t.node.cluster != nil {
			t.node.cluster.topics.set(name, false)
		}
	}
}

// subscribers returns a list that must not be changed, and the type of the messages.
func (t *topicTable) subscribers(name string) ([]*subscription, reflect.Type) {
	t.mu.RLock()
	tp := t.topics[name]
	if tp == nil {
		t.mu.RUnlock()
		return nil, nil
	}
	shared := tp.shared
	t.mu.RUnlock()
	if shared == nil {
		shared = t.share(tp)
	}
	return shared, tp.typ
}

// share rebuilds the copy for publishers, unless another goroutine has done so.
func (t *topicTable) share(tp *topic) []*subscription {
	t.mu.Lock()
	defer t.mu.Unlock()
	if tp.shared == nil {
		tp.shared = slices.Clone(tp.subs)
	}
	return tp.shared
}

// clusterTopics knows which nodes have subscribers of a topic. Each node with
// subscribers keeps an ephemeral key "topic/<node>/<topic>" in the metadata
// store, so publishing is a memory read and one frame per node.
type clusterTopics struct {
	cl     *cluster
	codecs wire.Cache

	mu        sync.Mutex                     // guards the next two fields; Publish takes it
	nodes     map[string][]uint64            // topic -> sessions with subscribers
	bySession map[uint64]map[string]struct{} // the inverse of nodes

	ownMu     sync.Mutex          // guards the next three fields
	want      map[string]bool     // topics with subscribers here
	announced map[string]bool     // as announced under the present session
	dirty     map[string]struct{} // topics for which want and announced may differ
	wake      chan struct{}       // capacity 1
}

const topicPrefix = "topic/"

func (t *clusterTopics) init(cl *cluster) {
	t.cl = cl
	t.nodes, t.bySession = make(map[string][]uint64), make(map[uint64]map[string]struct{})
	t.want, t.announced, t.dirty = make(map[string]bool), make(map[string]bool), make(map[string]struct{})
	t.wake = make(chan struct{}, 1)
}

// set notes whether this node has subscribers of a topic.
func (t *clusterTopics) set(topic string, subscribed bool) {
	t.ownMu.Lock()
	if subscribed {
		t.want[topic] = true
	} else {
		delete(t.want, topic)
	}
	t.dirty[topic] = struct{}{}
	t.ownMu.Unlock()
	t.poke()
}

// reannounce writes the keys of all topics again, for a new session.
func (t *clusterTopics) reannounce() {
	t.ownMu.Lock()
	t.announced = make(map[string]bool)
	for topic := range t.want {
		t.dirty[topic] = struct{}{}
	}
	t.ownMu.Unlock()
	t.poke()
}

func (t *clusterTopics) poke() {
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

func (t *clusterTopics) key(topic string) string { return topicPrefix + t.cl.node.name + "/" + topic }

// check refuses a topic that the metadata store would not take.
func (t *clusterTopics) check(topic string) error {
	if most := maxKeyBytes - len(t.key("")); len(topic) > most {
		return fmt.Errorf("subscribe: %w: the topic has %d bytes, the limit on this cluster node is %d", ErrBadArguments, len(topic), most)
	}
	return nil
}

// run brings the announced topics in line with the wanted ones.
func (t *clusterTopics) run() {
	for {
		select {
		case <-t.cl.ctx.Done():
			return
		case <-t.wake:
		}
		for t.announce() != nil && t.cl.ctx.Err() == nil {
			t.cl.sleep(200 * time.Millisecond)
		}
	}
}

// announceAtOnce is how many keys are written concurrently. The voters commit concurrent writes
// together, so they take little longer than one.
const announceAtOnce = 256

// announce writes or deletes the keys of the topics that have changed. If some writes fail, it
// returns one of their errors, and those topics stay dirty.
func (t *clusterTopics) announce() error {
	changed := t.unannounced()
	s := t.cl.session.Load()
	var next atomic.Int64
	var failed atomic.Pointer[error]
	var writers sync.WaitGroup
	for range min(announceAtOnce, len(changed)) {
		writers.Go(func() {
			for i := next.Add(1) - 1; i < int64(len(changed)); i = next.Add(1) - 1 {
				if err := t.writeKey(s, changed[i]); err != nil {
					failed.Store(&err)
					t.ownMu.Lock()
					t.dirty[changed[i]] = struct{}{}
					t.ownMu.Unlock()
				}
			}
		})
	}
	writers.Wait()
	if err := failed.Load(); err != nil {
		return *err
	}
	return nil
}

// unannounced returns the topics whose key has to be written or deleted. It examines only the topics
// that changed since the previous call.
func (t *clusterTopics) unannounced() (changed []string) {
	t.ownMu.Lock()
	defer t.ownMu.Unlock()
	for topic := range t.dirty {
		if t.want[topic] != t.announced[topic] {
			changed = append(changed, topic)
		}
	}
	t.dirty = make(map[string]struct{})
	return changed
}

// writeKey writes or deletes the key of a topic.
func (t *clusterTopics) writeKey(s *metastore.Session, topic string) error {
	ctx, cancel := context.WithTimeout(t.cl.ctx, t.cl.node.cfg.CallTimeout)
	defer cancel()
	t.ownMu.Lock()
	want := t.want[topic]
	t.ownMu.Unlock()
	var err error
	if want {
		_, err = s.Put(ctx, t.key(topic), nil, true)
	} else if err = s.Delete(ctx, t.key(topic), 0); errors.Is(err, metastore.ErrAbsent) {
		err = nil // an earlier attempt, whose response was lost, has deleted it
	}
	if err != nil {
		return err
	}
	t.ownMu.Lock()
	defer t.ownMu.Unlock()
	switch {
	case t.cl.session.Load() != s: // the keys of s are gone; see reannounce
	case want:
		t.announced[topic] = true
	default:
		delete(t.announced, topic)
	}
	return nil
}

// onChanges follows the keys; it runs on the metadata store's goroutine.
func (t *clusterTopics) onChanges(changes []core.Change) {
	for i := range changes {
		switch c := &changes[i]; c.Type {
		case core.ChangeKey, core.ChangeKeyGone:
			if strings.HasPrefix(c.Key, topicPrefix) {
				t.mu.Lock()
				t.note(c.Key, c.Session, c.Type == core.ChangeKey)
				t.mu.Unlock()
			}
		case core.ChangeSessionDead:
			t.forget(c.Session) // its keys died with it
		case core.ChangeRestored:
			t.reload()
		}
	}
}

// note records whether a session has subscribers of the topic in key. t.mu is held.
func (t *clusterTopics) note(key string, session uint64, on bool) {
	_, topic, ok := strings.Cut(strings.TrimPrefix(key, topicPrefix), "/")
	if !ok {
		return
	}
	if !on {
		if delete(t.bySession[session], topic); len(t.bySession[session]) == 0 {
			delete(t.bySession, session)
		}
		t.dropLocked(topic, session)
		return
	}
	if t.bySession[session] == nil {
		t.bySession[session] = make(map[string]struct{})
	}
	if _, known := t.bySession[session][topic]; !known {
		t.bySession[session][topic] = struct{}{}
		t.nodes[topic] = append(t.nodes[topic], session)
	}
}

func (t *clusterTopics) dropLocked(topic string, session uint64) {
	if left := slices.DeleteFunc(t.nodes[topic], func(s uint64) bool { return s == session }); len(left) > 0 {
		t.nodes[topic] = left
	} else {
		delete(t.nodes, topic)
	}
}

// forget removes the topics of a session that ended. Publishers wait for one topic at most.
func (t *clusterTopics) forget(session uint64) {
	t.mu.Lock()
	topics := t.bySession[session]
	delete(t.bySession, session)
	t.mu.Unlock()
	for topic := range topics {
		t.mu.Lock()
		t.dropLocked(topic, session)
		t.mu.Unlock()
	}
}

// reload reads all topics from the metadata store. It holds the lock throughout, so a publisher
// never sees a partial table, and concurrent changes are applied after it.
func (t *clusterTopics) reload() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.nodes, t.bySession = make(map[string][]uint64), make(map[uint64]map[string]struct{})
	for _, kv := range t.cl.meta.List(topicPrefix) {
		t.note(kv.Key, kv.Session, true)
	}
}

// targets returns the sessions of other nodes with subscribers.
func (t *clusterTopics) targets(topic string) []uint64 {
	own := uint64(0)
	if s := t.cl.session.Load(); s != nil {
		own = s.Epoch()
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	var list []uint64
	for _, s := range t.nodes[topic] {
		if s == own {
			continue
		}
		if t.cl.alive(s) {
			list = append(list, s)
		}
	}
	return list
}

// publish sends message to the other nodes with subscribers, and returns to how many.
func (t *clusterTopics) publish(topic string, message reflect.Value, trace *TraceContext) (reached int, err error) {
	targets := t.targets(topic)
	if len(targets) == 0 {
		return 0, nil
	}
	codec, err := t.codecs.For(message.Type())
	if err != nil {
		return 0, fmt.Errorf("publish %q: %w: %w", topic, ErrEncoding, err)
	}
	b := append([]byte{frame.TypePublish}, binary.AppendUvarint(nil, uint64(len(topic)))...)
	b = frame.AppendTopicTrace(append(b, topic...), (*frame.Trace)(trace))
	header := len(b)
	b = codec.Append(b, message)
	if len(b) > t.cl.node.cfg.MaxMessageBytes {
		return 0, fmt.Errorf("publish %q: %w: %d bytes", topic, ErrTooLarge, len(b))
	}
	if err := checkTopicMessage(codec, message, b[header:]); err != nil {
		return 0, fmt.Errorf("publish %q: %w", topic, err)
	}
	class := sendqueue.OneWay
	if strings.HasPrefix(topic, gateTopics) {
		class = sendqueue.Pushes
	}
	var first error
	for _, s := range targets {
		link, err := t.cl.link(s)
		if err == nil {
			err = link.send(class, transport.Meta{Key: hashName(topic)}, b)
			if isQueueFull(err) {
				t.cl.warnOfFullQueue(link, "topic", topic)
			}
		}
		if err == nil {
			reached++
		} else if first == nil {
			first = fmt.Errorf("publish %q: %w", topic, sendError(err))
		}
	}
	return reached, first
}

// lostPublish reports the message of a global topic that was accepted for a node, but never written.
func (cl *cluster) lostPublish(to transport.Link, b []byte, reason error) {
	r := fields.Reader{Rest: b}
	topic, node := r.Text(), to.Peer().NodeID
	if strings.HasPrefix(topic, gateTopics) {
		return // the gateway reports lost pushes
	}
	cl.node.deadLetter(DeadLetter{To: Ref{Node: node}, Method: topic, Reason: reason})
	cl.node.repeats.Warn(cl.log, "troupe: topic message lost", "topic", topic, "to", node, "err", reason,
		"remedy", "check that node and the network; use durable messages for events that must not be lost")
}

// onPublish hands a message from another node, which has these roles, to the
// subscribers here.
func (t *clusterTopics) onPublish(roles []string, b []byte) error {
	r := fields.Reader{Rest: b}
	topic := r.Text()
	if r.Bad {
		return frame.ErrMalformed
	}
	if err := admitTopic(topic, roles); err != nil {
		return err
	}
	subs, typ := t.cl.node.topics.subscribers(topic)
	if len(subs) == 0 {
		return nil
	}
	codec, err := t.codecs.For(typ)
	if err != nil {
		return fmt.Errorf("topic %q: %w", topic, err)
	}
	message := reflect.New(typ) // has the layout of its topicArgs
	if err := codec.Parse(r.Rest, message.Elem()); err != nil {
		return fmt.Errorf("topic %q: %w", topic, err)
	}
	e := envelope{meta: tracedMeta((*TraceContext)(frame.TopicTrace(r.Rest)))}
	if m := subs[0].method; m.inline() {
		m.load(&e, message.UnsafePointer())
	} else {
		e.ptr, e.words[0] = message.UnsafePointer(), sharedArgs
	}
	offerAll(nil, subs, e)
	return nil
}
