// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/syncmap"
	"github.com/troupe-go/troupe/internal/wire"
)

// ActorTopic names a topic that belongs to an actor, such as the events of a room. Only that
// actor, the owner, publishes to it. Every owner has its own topic of that name:
//
//	const Moves troupe.ActorTopic[Move] = "moves"
//
// Unlike the topics of Subscribe and Publish, with which it shares no names, an actor topic
// writes nothing to the Raft log and uses memory only on the nodes of its owner and subscribers.
// Use it when there are many topics with few subscribers each. The name has 1 to 255 bytes. M
// must be serializable, and each subscriber gets its own copy of a message. A node decodes a message
// once for all of its subscribers, unless M contains a slice, a map or a pointer.
type ActorTopic[M any] string

// maxActorTopicBytes is the longest name of an ActorTopic.
const maxActorTopicBytes = 255

// Subscribe calls fn on the subscriber's turn for the messages that owner publishes to the
// topic, in order and at most once. owner is a virtual actor, a shard or a singleton. Call
// Subscribe on the subscriber's turn. It does not block, and does not activate a virtual owner.
//
// The subscription is sent like a one-way message: it is in effect when the owner handles the
// subscriber's next call or send. If it is lost, or the owner's node crashes, it is sent again.
// It outlasts the owner's passivation, restart and move.
//
// The subscription ends with unsubscribe, which any goroutine may call, or with the instance.
// A subscriber that moves or restarts is activated again immediately. If it subscribes in
// OnActivate, it misses no message. A subscriber that was passivated or stopped is not activated.
//
// Subscribe fails with ErrBadArguments for a bad name, owner or fn, with ErrUnknownKind, with
// ErrEncoding if M is not serializable, and with ErrAccess if this node may not call the owner.
func (t ActorTopic[M]) Subscribe(subscriber ActorHolder, owner Ref, fn func(ctx context.Context, message M)) (unsubscribe func(), err error) {
	c, codec, err := t.prepare(subscriber)
	if err == nil && fn == nil {
		err = fmt.Errorf("%w: the function is nil", ErrBadArguments)
	}
	if err == nil {
		mayShare := isCopiedByAssignment(codec.Type())
		unsubscribe, err = c.subscribeTo(owner, string(t), func(ctx context.Context, m *topicMessage) error {
			message, err := m.decode(codec, mayShare)
			if err != nil {
				return fmt.Errorf("%w: topic %q: %w", ErrBadArguments, string(t), err)
			}
			fn(ctx, *(*M)(message))
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("subscribe to %.255q of %.255v: %w", string(t), owner, err)
	}
	return unsubscribe, nil
}

// Publish sends message to the subscribers of the owner's topic, as one one-way message each. The
// subscribers on one other node share a frame. Call it on the owner's turn. It never blocks.
//
// A message that a subscriber cannot take, for example because its mailbox is full, becomes a dead
// letter and does not affect other subscribers.
//
// Publish fails with ErrBadArguments for a bad name or owner, with ErrEncoding if M or the message
// is not serializable, and with ErrTooLarge above Config.MaxMessageBytes. No subscriber gets the
// message then.
func (t ActorTopic[M]) Publish(owner ActorHolder, message M) error {
	c, codec, err := t.prepare(owner)
	if err == nil {
		err = c.publishOwn(string(t), codec, reflect.ValueOf(&message).Elem())
	}
	if err != nil {
		return fmt.Errorf("publish %.255q: %w", string(t), err)
	}
	return nil
}

// Subscribers returns how many actors are subscribed to the owner's topic. Call it on the owner's
// turn. The count includes subscribers whose end the owner's node has not yet learned of.
func (t ActorTopic[M]) Subscribers(owner ActorHolder) int {
	c := owner.actorBase().cell
	if c == nil {
		return 0
	}
	a := c.topics().audience(c.ref())
	defer a.giveBack()
	return len(a.borrow(string(t)))
}

func (t ActorTopic[M]) prepare(a ActorHolder) (*cell, *wire.Codec, error) {
	return prepareActorTopic(a.actorBase(), string(t), reflect.TypeFor[M]())
}

// prepareActorTopic makes the checks that Subscribe and Publish share.
func prepareActorTopic(a *Actor, name string, typ reflect.Type) (*cell, *wire.Codec, error) {
	switch {
	case a.cell == nil:
		return nil, nil, errNoSender
	case a.ended.Load():
		return nil, nil, ErrActorStopped
	case name == "" || len(name) > maxActorTopicBytes:
		return nil, nil, fmt.Errorf("%w: the topic name has %d bytes, want 1 to %d", ErrBadArguments, len(name), maxActorTopicBytes)
	}
	codec, err := a.cell.topics().codecs.For(typ)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrEncoding, err)
	}
	return a.cell, codec, nil
}

// checkTopicOwner refuses kinds whose actors have no address that outlasts them.
func (k *kind) checkTopicOwner() error {
	if k.class != classVirtual && k.class != classStub {
		return fmt.Errorf("%w: %q is a %s kind; only virtual actors, shards and singletons own topics", ErrBadArguments, k.name, classNames[k.class])
	}
	return nil
}

// actorTopics is a node's state of actor topics. All that they send arrives as ordinary actor messages
// to built-in handlers, so routing, order, authorization and dead letters are those of any message.
//
//   - AT1 The owner's node keeps the subscribers (audience). An owner with subscribers keeps its
//     claim, with or without an instance.
//   - AT2 The subscriber's node repeats a subscription until the owner's present claim has
//     confirmed it (interest). This repairs every loss of an audience.
//   - AT3 Before an owner's claim moves, its messages are handled and the next node has the
//     audience. This makes a graceful move lossless.
//   - AT4 A topic's message or control message activates a virtual actor only if that actor is a
//     subscriber whose instance ended by a move or a restart.
//   - AT5 A subscriber leaves an audience when it unsubscribes, gets a message that it does not
//     want, or has neither a claim nor a node lease.
//
// The tables are syncmap.Maps because iteration does not block writers, and deleting an entry frees its memory.
type actorTopics struct {
	node   *Node
	codecs wire.Cache
	// used is set with the first entry of a table. Until then, each hook costs one load.
	used      atomic.Bool
	audiences syncmap.Map // owner's Ref -> *audience
	interests syncmap.Map // owner's Ref -> *interestSet
	resuming  syncmap.Map // subscriber's Ref -> node time of the entry (AT4)
	reviews   atomic.Int32
	groups    sync.Pool // of *fanOutGroup
}

func (c *cell) topics() *actorTopics { return &c.kind.node.actorTopics }

// topicControl maintains a subscription. It is sent as the node, not as an actor, because an
// actor's message would fence the messages of its previous activation that are still in transit.
type topicControl struct {
	Op    uint32 `troupe:"1"`
	Topic string `troupe:"2"`
	Peer  Ref    `troupe:"3"` // the actor that it is from
	Epoch uint64 `troupe:"4"` // of Peer; see subscriberEpoch
	Nonce uint64 `troupe:"5"` // identifies the subscription that is confirmed
}

// The values of topicControl.Op. They are on the wire.
const (
	topicTouch       uint32 = iota // does nothing, but gives the receiver a cell with its claim
	topicSubscribe                 // to the owner
	topicUnsubscribe               // to the owner
	topicConfirm                   // to the subscriber
	topicResume                    // activates the subscriber
)

var topicMessageMethod = &Method[topicMessage, struct{}]{
	Name: "topic message", Number: topicMessageNumber,
	Invoke: func(ctx context.Context, self any, m *topicMessage, _ *struct{}) error {
		topicHandler(self.(ActorHolder).actorBase().cell).onTopicMessage(ctx, m)
		return nil
	},
}

var topicControlMethod = &Method[topicControl, struct{}]{
	Name: "topic subscription", Number: topicControlNumber,
	Invoke: func(_ context.Context, self any, m *topicControl, _ *struct{}) error {
		topicHandler(self.(ActorHolder).actorBase().cell).onTopicControl(m)
		return nil
	},
}

// topicHandler is a *cell. The interface avoids an initialization cycle of the methods.
type topicHandler interface {
	onTopicMessage(ctx context.Context, m *topicMessage)
	onTopicControl(m *topicControl)
}

// registerTopics adds the built-in handlers of topics and moves, unless the program uses their numbers.
func (k *kind) registerTopics() {
	for _, m := range []AnyMethod{topicMessageMethod, topicControlMethod, topicHandOverMethod, pinMethod} {
		if _, taken := k.byNumber[m.Info().Number]; !taken {
			k.byNumber[m.Info().Number] = m.untyped()
		}
	}
}

// deadLetterMethod returns DeadLetter.Method for a message that this node has refused on arrival.
func deadLetterMethod(number int32) string {
	switch number {
	case topicMessageNumber:
		return topicMessageMethod.Name
	case topicControlNumber:
		return topicControlMethod.Name
	}
	return fmt.Sprint(number)
}

// envelopeOf returns a message for m.
func envelopeOf[A any](m *Method[A, struct{}], args A) envelope {
	e := envelope{m: &m.core}
	*(*A)(argsOutside(m, &e)) = args
	return e
}

// argsOf returns the arguments of e if it is a message for m, and nil otherwise.
func argsOf[A, R any](m *Method[A, R], e *envelope) *A {
	if e.m != erased(&m.core) {
		return nil
	}
	if at := m.core.inside(e); at != nil {
		return (*A)(at)
	}
	return (*A)(e.ptr)
}

// isTopicTouch reports whether e is a topicTouch. It carries nothing, so its loss is no dead letter.
func (e *envelope) isTopicTouch() bool {
	m := argsOf(topicControlMethod, e)
	return m != nil && m.Op == topicTouch
}

// noWaiting is a context that has ended: a sender that passes it never waits for mailbox capacity.
var noWaiting = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// post sends e from an actor, or from the node if from is nil. It never blocks.
func (t *actorTopics) post(from *cell, to Ref, e envelope) error {
	h := sending{node: t.node, from: from, kind: t.node.kindOf(to.Kind), ref: to, whileDraining: true}
	err := h.admit()
	if err == nil {
		err = h.route(noWaiting, &e)
	}
	if err != nil {
		e.m.drop(e)
	}
	return err
}

// control sends m. AT2 and AT5 make up for a message that is lost.
func (t *actorTopics) control(to Ref, m topicControl) {
	_ = t.post(nil, to, envelopeOf(topicControlMethod, m))
}

// publishOwn sends an encoded message to the subscribers of one of c's topics.
func (c *cell) publishOwn(topic string, codec *wire.Codec, message reflect.Value) error {
	n, t, owner := c.kind.node, c.topics(), c.ref()
	if err := c.kind.checkTopicOwner(); err != nil {
		return err
	}
	if err := n.admit(true); err != nil {
		return err
	}
	body := codec.Append(nil, message)
	if len(body) > n.cfg.MaxMessageBytes {
		return fmt.Errorf("%w: %d bytes, Config.MaxMessageBytes is %d", ErrTooLarge, len(body), n.cfg.MaxMessageBytes)
	}
	if err := checkTopicMessage(codec, message, body); err != nil {
		return err
	}
	var trace *TraceContext
	if parent := c.turnSpan(); parent != nil {
		s := n.beginSpan(&SpanInfo{Kind: SpanPublish, From: owner, Method: topic, OneWay: true, Parent: parent.trace})
		defer s.finish(nil)
		trace = s.context()
	}
	a := t.audience(owner)
	subscribers := a.borrow(topic)
	defer a.giveBack()
	if len(subscribers) == 0 {
		return nil
	}
	published := topicMessage{Owner: owner, Topic: topic, Body: body}
	left := len(subscribers)
	var isSent []bool
	if n.cluster != nil && left > 1 && len(n.cluster.view.Load().members) > 1 {
		isSent, left = n.cluster.fanOut(c, subscribers, published, trace)
	}
	e := published.shareAmong(left)
	for i, s := range subscribers {
		if isSent != nil && isSent[i] {
			continue
		}
		e.meta = tracedMeta(trace)
		switch err := t.post(c, s.Actor, e); {
		case err == nil, errors.Is(err, ErrMailboxFull): // the mailbox has reported it
		case errors.Is(err, ErrNoActor):
			t.remove(owner, s)
		default:
			reason := CountDropUnreachable
			if errors.Is(err, ErrBackpressure) {
				reason = CountDropFull
			}
			k := n.kindOf(s.Actor.Kind)
			k.count(reason, 1)
			k.dropOneWay(topicMessageNumber, DeadLetter{To: s.Actor, Method: topicMessageMethod.Name, From: owner, Reason: err})
		}
	}
	return nil
}

// onTopicControl runs on the turn, with or without an instance.
func (c *cell) onTopicControl(m *topicControl) {
	t, s := c.topics(), subscriber{Topic: m.Topic, Actor: m.Peer, Epoch: m.Epoch}
	switch m.Op {
	case topicSubscribe:
		if t.add(c.ref(), s) {
			t.control(m.Peer, topicControl{Op: topicConfirm, Topic: m.Topic, Peer: c.ref(), Epoch: c.epoch.Load(), Nonce: m.Nonce})
		}
	case topicUnsubscribe:
		t.remove(c.ref(), s)
	case topicConfirm:
		if i := c.interest(&m.Peer, m.Topic); i != nil && i.nonce == m.Nonce {
			i.confirm(m.Epoch)
		}
	}
}

// handledWithoutInstance is called before an activation. It reports whether it has handled the
// message in r.env, which then activates nothing (AT4).
func (c *cell) handledWithoutInstance(r *runner) bool {
	if c.kind.class != classVirtual {
		return false
	}
	t, e := c.topics(), &r.env
	switch control, message := argsOf(topicControlMethod, e), argsOf(topicMessageMethod, e); {
	case control != nil && control.Op != topicResume:
		c.onTopicControl(control)
	case e.m == flushMethod: // an activation could create a deleted actor again
	case t.takeResuming(c), message == nil:
		return false
	default:
		c.sendUnsubscribe(message.Owner, message.Topic)
	}
	isCall := e.isCall()
	if isCall {
		answer(e.m, e.meta, e.m.(*typeless).emptyReply(), nil)
	}
	isClaimedAhead := e.isTopicTouch() && !isCall
	expectsMessage := isClaimedAhead || e.m == flushMethod // the sender of a flush holds its next messages back
	if expectsMessage {
		c.kind.node.after(claimAheadFor, c, (*cell).leaveUnused)
	} else {
		c.pushSystemOwned((*cell).leaveUnused)
	}
	e.m.drop(*e)
	*e = envelope{}
	return true
}

// leaveUnused ends a cell that has no instance and no reason to stay. It runs on the turn.
func (c *cell) leaveUnused() {
	if c.kind.clustered {
		c.releaseIdle()
	} else if c.state == stateFresh && len(c.extra().again) == 0 {
		c.leave()
	}
}
