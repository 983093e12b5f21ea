// SPDX-License-Identifier: MIT

// Receiving messages and replies from other nodes.
//
// These functions run on the reader goroutine of a connection, which serves many actors and must
// never block. A message is checked (cluster_authorize.go), decoded and put into its target's mailbox. A
// call that cannot be accepted gets a reply that says why, and such a one-way message becomes a
// dead letter. A reply of "moved" or "later" makes the calling node send the call again.

package troupe

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/internal/core/pending"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/internal/wakeup"
	"github.com/troupe-go/troupe/transport"
)

// HandleFrame implements transport.Handler.
func (cl *cluster) HandleFrame(from transport.Link, _ transport.Lane, b []byte) {
	if !cl.backlog.over.Load() && cl.hold(from, b) {
		return
	}
	cl.onFrame(from, b, nil)
}

// HandleFrames implements transport.BatchHandler.
func (cl *cluster) HandleFrames(from transport.Link, _ transport.Lane, frames [][]byte) {
	if !cl.backlog.over.Load() && cl.hold(from, frames...) {
		return
	}
	if len(frames) == 1 {
		cl.onFrame(from, frames[0], nil)
		return
	}
	s, ok := cl.streaks.Get().(*streak)
	if !ok {
		s = new(streak)
	}
	for i, b := range frames {
		s.slab.want = len(frames) - i
		if s.n == streakGroup {
			s.flush(cl, from, frames[:i])
		}
		if !s.take(b) {
			s.flush(cl, from, frames[:i])
			cl.onFrame(from, b, s)
		}
	}
	s.flush(cl, from, frames)
	s.end()
	cl.streaks.Put(s)
}

// startBacklog holds the frames that arrive before Start has the node's lease. Other nodes may
// learn of a member, and move actors to it, before that node does.
type startBacklog struct {
	over atomic.Bool // written under mu

	mu        sync.Mutex
	frames    []heldFrame
	bytes     int
	releasing bool
}

type heldFrame struct {
	from transport.Link
	b    []byte
}

const (
	// A starting node holds as much as one mailbox does by default.
	maxBacklogBytes = DefaultMailboxBytes
	heldFrameBytes  = 48 // in addition to the frame itself
)

// hold copies frames into the backlog, and refuses those beyond its limit. It reports false if
// the backlog has been released.
func (cl *cluster) hold(from transport.Link, frames ...[]byte) bool {
	q := &cl.backlog
	q.mu.Lock()
	if q.over.Load() {
		q.mu.Unlock()
		return false
	}
	for ; len(frames) > 0 && q.bytes < maxBacklogBytes; frames = frames[1:] {
		q.frames = append(q.frames, heldFrame{from, bytes.Clone(frames[0])})
		q.bytes += len(frames[0]) + heldFrameBytes
	}
	q.mu.Unlock()
	if len(frames) > 0 {
		cl.node.repeats.Warn(cl.log, "troupe: too many messages wait for a node to start, message refused", "from", from.Peer().NodeID,
			"remedy", "check why the start is slow, or lower ClusterConfig.RebalanceRate on the other nodes")
	}
	for _, b := range frames {
		cl.refuseHeld(heldFrame{from, b})
	}
	return true
}

// release passes the held frames to handle in order, including those that arrive meanwhile.
// Only the first call has an effect.
func (q *startBacklog) release(handle func(heldFrame)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.releasing {
		return
	}
	q.releasing = true
	for len(q.frames) > 0 {
		frames := q.frames
		q.frames, q.bytes = nil, 0
		q.mu.Unlock()
		for _, f := range frames {
			handle(f)
		}
		q.mu.Lock()
	}
	q.over.Store(true)
}

// refuseHeld makes a dead letter of a one-way message, and sends a call back to its caller.
func (cl *cluster) refuseHeld(f heldFrame) {
	if len(f.b) > 0 && f.b[0] == frame.TypeFanOut {
		cl.lostFanOut(f.b[1:], ErrStopped)
	}
	var msg frame.Message
	if len(f.b) == 0 || f.b[0] != frame.TypeMessage || frame.ParseMessage(f.b[1:], &msg) != nil {
		return
	}
	if msg.Call != 0 {
		if r, ok := cl.replierOf(f.from, &msg); ok {
			r.reply(nil, nil, &refusal{ErrStopped})
		}
	} else if k := cl.byHash[msg.Kind]; k != nil {
		k.lostFrame(&msg, ErrStopped)
	}
}

// HandleBatchEnd implements transport.Handler.
func (cl *cluster) HandleBatchEnd(transport.Link, transport.Lane) {}

func (cl *cluster) onFrame(from transport.Link, b []byte, s *streak) {
	if len(b) == 0 {
		return
	}
	var err error
	switch b[0] {
	case frame.TypeMessage:
		err = cl.onMessage(from, b, s)
	case frame.TypeReply:
		err = cl.onReply(from, b[1:])
	case frame.TypeForwarded, frame.TypeForwardedReply:
		err = cl.onForwarded(from, b)
	case frame.TypeFanOut:
		err = cl.onFanOut(from, b[1:])
	case frame.TypePublish:
		err = cl.topics.onPublish(from.Peer().Granted, b[1:])
	case frame.TypeWatch:
		err = cl.onWatch(from.Peer(), b[1:])
	default:
		err = fmt.Errorf("%w: type %d", frame.ErrMalformed, b[0])
	}
	if err == nil {
		return
	}
	cl.node.repeats.Warn(cl.log, "troupe: frame ignored", "from", from.Peer().NodeID, "err", err)
	if errors.Is(err, frame.ErrMalformed) {
		from.Refuse(transport.LaneMessages) // no version sends frames that another cannot parse
	}
}

// onMessage puts a message from another node into the mailbox of its target.
func (cl *cluster) onMessage(from transport.Link, b []byte, s *streak) error {
	var msg frame.Message
	if err := frame.ParseMessage(b[1:], &msg); err != nil {
		return err
	}
	var slot *overload.Limiter
	if msg.Call != 0 {
		if msg.Kind == 0 {
			cl.onSync(from, msg.Call, msg.Epoch)
			return nil
		}
		shed := false
		if slot, shed = cl.shedCall(from, &msg); shed {
			return nil
		}
	}
	s.snapshot(cl)
	e, c, err := cl.accept(from, &msg)
	if err == nil {
		s.begin(b, &msg, c, &e)
		if slot != nil {
			e.meta.remote.(*remoteReply).slot = slot
		}
		err = cl.receive(c, e)
	}
	if err == nil {
		return nil
	}
	if msg.Call != 0 {
		r, ok := cl.replierOf(from, &msg)
		if !ok {
			return err
		}
		if !errors.Is(err, errReentrantCall) {
			r.slot = slot
			r.reply(nil, nil, &refusal{err})
		}
		return nil
	}
	return cl.refuseOneWay(&msg, err)
}

// refuseOneWay makes a dead letter of a message that has failed with err. It returns err if the kind is unknown.
func (cl *cluster) refuseOneWay(msg *frame.Message, err error) error {
	k := cl.byHash[msg.Kind]
	if k == nil {
		return err
	}
	k.lostFrame(msg, err)
	cl.node.actorTopics.onRefused(msg, Ref{Kind: k.name, ID: msg.ID, Name: msg.Name}, err)
	return nil
}

// shedCall applies admission control to an external call, before it is decoded. If this node is
// overloaded and at its concurrency limit, shedCall replies "later" and reports shed. slot is the
// limiter in which an admitted call holds a slot, or nil if the call is not limited.
//
// OL1: work that has started completes, so calls from handlers, flushes and calls of AccessSystem
// methods are never shed.
func (cl *cluster) shedCall(from transport.Link, msg *frame.Message) (slot *overload.Limiter, shed bool) {
	n := cl.node
	n.calls.Wake() // the sweeper measures the scheduler latency
	limiter := &n.monitor.Remote
	if !limiter.Active() || msg.Method == flushNumber || msg.From.Kind != 0 || len(msg.Chain) > 0 {
		return nil, false
	}
	if k := cl.byHash[msg.Kind]; k == nil {
		return nil, false
	} else if m, ok := k.method(msg.Method); !ok || m.Info().Access == AccessSystem {
		return nil, false
	}
	after, ok := limiter.TryAcquire()
	if ok {
		return limiter, false
	}
	return nil, replyLater(from, msg.Call, after) == nil
}

// replyLater asks the caller's node to repeat a call after a pause.
func replyLater(to transport.Link, call uint64, after time.Duration) error {
	p := frame.Reply{Call: call, Status: frame.ReplyLater}
	b := binary.AppendUvarint(p.AppendHead(nil), uint64(after.Milliseconds()))
	return sendAs(to, sendqueue.Options{Class: sendqueue.Control}, transport.Meta{Key: call}, b)
}

// retryShedCall sends a call again after the delay that the overloaded peer has requested. It also
// starts the limiter that queues this node's other external calls to that peer.
func (cl *cluster) retryShedCall(call *call, serial uint32, rest []byte) {
	r := fields.Reader{Rest: rest}
	after := time.Duration(min(r.Uvarint(), 10_000)) * time.Millisecond
	if link := call.link.Load(); link != nil {
		link.shed.Store(true)
		if link.limiter.Start(cl.node.now()) {
			cl.node.monitor.Peers.Add(1)
		}
	}
	if !call.Again(serial, pending.Shed) {
		return
	}
	serial++
	e, target := call.env, call.target
	call.env = envelope{}
	call.link.Store(nil)
	cl.sendAgain(call, serial, pending.Shed, e, target, after+rand.N(after/2+time.Millisecond))
}

// samplePeerLimiters is called every sweepPeriod while the limiter for any peer is active.
func (cl *cluster) samplePeerLimiters(now int64) {
	cl.mu.Lock()
	links := slices.Collect(maps.Values(cl.links))
	cl.mu.Unlock()
	for _, l := range links {
		if !l.limiter.Active() {
			continue
		}
		if _, stopped := l.limiter.Sample(l.shed.Swap(false), now); stopped {
			cl.node.monitor.Peers.Add(-1)
		}
	}
}

// lost reports a one-way message between nodes that does not reach its target.
func (k *kind) lost(to Ref, method int32, err error) {
	k.count(CountDropUnreachable, 1)
	k.dropOneWay(method, DeadLetter{To: to, Method: deadLetterMethod(method), Reason: err})
}

// lostFrame is lost for a message that is not decoded. It ignores a topicTouch; see isTopicTouch.
func (k *kind) lostFrame(msg *frame.Message, err error) {
	isTouch := msg.Method == topicControlNumber && len(msg.Args) == 0
	if !isTouch {
		k.lost(Ref{Kind: k.name, ID: msg.ID, Name: msg.Name}, msg.Method, err)
	}
}

// errReentrantCall reports that a new goroutine has taken over the call; see checkChain.
var errReentrantCall = errors.New("troupe: reentrant call")

// accept checks and decodes a message.
func (cl *cluster) accept(from transport.Link, msg *frame.Message) (envelope, *cell, error) {
	if cl.session.Load() == nil {
		return envelope{}, nil, ErrStopped // the node has no session yet
	}
	k := cl.byHash[msg.Kind]
	if k == nil {
		return envelope{}, nil, fmt.Errorf("%w: hash %#x", ErrUnknownKind, msg.Kind)
	}
	var m erased = flushMethod
	if msg.Method != flushNumber {
		var ok bool
		if m, ok = k.method(msg.Method); !ok {
			return envelope{}, nil, fmt.Errorf("%w: %s has no handler %d", ErrUnknownMethod, k.name, msg.Method)
		}
	}
	peer := from.Peer()
	sender := cl.senderOf(peer.NodeID, msg)
	if err := k.admitOrigin(peer.NodeID, peer.Granted, sender.kind, msg); err != nil {
		return envelope{}, nil, err
	}
	if err := k.admit(peer.NodeID, peer.Granted, m, msg); err != nil {
		return envelope{}, nil, err
	}
	isLate, err := cl.fences.check(cl, &sender, k, msg)
	if err != nil {
		return envelope{}, nil, err
	}
	if err := cl.checkVia(k, msg); err != nil {
		return envelope{}, nil, err
	}
	ref := Ref{Kind: k.name, ID: msg.ID, Name: msg.Name}
	if !k.clustered {
		ref.Node = cl.node.name
	}
	c, err := k.resolve(ref)
	if err != nil {
		return envelope{}, nil, err
	}
	e, err := m.decodeArgs(msg.Args)
	if err != nil {
		return envelope{}, nil, err
	}
	if m == flushMethod && len(msg.Args) > 0 {
		e.words[0] = askForRoom
	}
	e.meta = cl.metaOf(from, &sender, msg, c, isLate)
	if msg.Call == 0 && m.Info().Existing {
		if args, bounces := wakeup.CutBounces(msg.Args); bounces > 0 {
			e.meta, msg.Args = e.meta.withBounces(bounces), args // a streak must compare the count too
		}
	}
	if e.meta.chain != nil {
		if err := cl.checkChain(c, &e); err != nil {
			if !errors.Is(err, errReentrantCall) {
				m.drop(e)
			}
			return envelope{}, nil, err
		}
	}
	return e, c, nil
}

// checkChain detects a call cycle: the target is among the actors that wait for the call.
func (cl *cluster) checkChain(c *cell, e *envelope) error {
	ref := c.ref()
	if !e.meta.chain.contains(ref) {
		return nil
	}
	if !c.allowsCallBack() {
		return &CycleError{Chain: append(e.meta.chain.refs(), ref)}
	}
	// The target's handler is suspended in the chain, so the call runs on another goroutine.
	env, m := *e, *e.meta
	cl.spawn(func() { c.runReentrant(env, &m) })
	return errReentrantCall
}

// incoming combines a meta and its remoteReply in one allocation.
type incoming struct {
	meta  meta
	reply remoteReply
}

// metaOf returns the meta of a received message.
func (cl *cluster) metaOf(from transport.Link, sender *messageSender, msg *frame.Message, c *cell, isLate bool) *meta {
	head := meta{
		toEpoch: msg.Epoch, hops: max(msg.Hops, 1), route: msg.Way, path: msg.Path,
		trace: (*TraceContext)(msg.Trace), fromEpoch: msg.FromEpoch, client: msg.Client, isLate: isLate,
		from: sender.ref, fromSession: sender.session,
	}
	if head.trace != nil {
		head.queued = cl.node.now()
	}
	if msg.Call == 0 && len(msg.Chain) == 0 {
		return c.incomingMeta(&head)
	}
	in := &incoming{meta: head}
	m := &in.meta
	if msg.Call != 0 {
		in.reply, _ = cl.replierOf(from, msg) // admitOrigin has made the same check
		in.reply.target = c
		m.remote = &in.reply
		if msg.Budget != 0 {
			m.deadline = cl.node.now() + int64(time.Duration(msg.Budget)*time.Millisecond)
		}
	}
	for i := len(msg.Chain) - 1; i >= 0; i-- {
		if msg.Chain[i].Kind == 0 { // see chainOf
			m.chain = &chainLink{depth: int(min(max(msg.Chain[i].ID, 0), maxCallDepth))}
			continue
		}
		link := &chainLink{ref: cl.refOf(msg.Chain[i]), next: m.chain, depth: m.chain.length() + 1}
		if k := cl.node.kindOf(link.ref.Kind); k != nil {
			link.cell = k.find(link.ref) // nil unless the actor has a cell on this node
		}
		m.chain = link
	}
	return m
}

// incomingMeta returns a meta that equals head. Consecutive one-way messages with equal metadata share one.
func (c *cell) incomingMeta(head *meta) *meta {
	came := &c.extra().lastIncoming
	if last := came.Load(); last != nil && *last == *head {
		return last
	}
	m := new(meta)
	*m = *head
	came.Store(m)
	return m
}

// refOf converts a decoded frame.Ref. Kind is empty if this node does not know the kind.
func (cl *cluster) refOf(f frame.Ref) Ref {
	r := Ref{ID: f.ID, Name: f.Name}
	if k := cl.byHash[f.Kind]; k != nil {
		r.Kind = k.name
	}
	return r
}

// receive puts a decoded message into a mailbox. It never blocks.
func (cl *cluster) receive(c *cell, e envelope) error {
	switch {
	case e.wantsRoom():
		return c.answerRoom(e)
	case e.m == flushMethod:
		if c.extra().window.Load() != nil {
			c.pushSystem((*cell).sendUnpaused)
		}
		return cl.deliverFlush(c, e)
	case e.m == erased(&topicHandOverMethod.core):
		return cl.node.actorTopics.onHandOver(c, e)
	case e.m == erased(&pinMethod.core):
		return cl.onPin(c, e)
	case e.m == erased(&txProbeMethod.core):
		return cl.node.transactions.onProbe(c, e)
	case !c.kind.clustered && c.postponeCall(&e): // ready does this for other kinds
		return nil
	case c.kind.inline && e.meta.remote != nil && cl.deliverInline(c, &e):
		return nil
	case e.meta != nil && e.meta.remote == nil && e.meta.fromEpoch != 0:
		return cl.fences.deliver(c, e)
	}
	return c.deliver(e)
}

// deliverInline runs the turn of an idle Inline actor on the connection's reader, which saves two
// goroutine switches. It reports false if the message has to be queued.
func (cl *cluster) deliverInline(c *cell, e *envelope) bool {
	if !c.tryBorrow() {
		return false
	}
	t := cl.node.turns.Get().(*runner)
	t.env = *e
	c.turn, t.cell = t, c
	if c.prepare(t) {
		c.handle(t)
		c.kind.count(CountTurns, 1)
	}
	c.endBorrowed()
	cl.node.putRunner(t)
	return true
}

// onReply completes a call to another node. Call numbers can be guessed, so it accepts a reply only
// from the node that was called.
func (cl *cluster) onReply(from transport.Link, b []byte) error {
	var p frame.Reply
	if err := frame.ParseReply(b, &p); err != nil {
		return err
	}
	call := callOf(cl.node.calls.Find(p.Call))
	if call == nil {
		return nil // its caller has given up
	}
	if asked := call.link.Load(); asked.leadsTo(from) { // not if the call has been resent to another node
		cl.applyReply(call, &p, asked.session)
	}
	return nil
}

// leadsTo reports whether l, which may be nil, has the same node at its end as link.
func (l *peerLink) leadsTo(link transport.Link) bool {
	return l != nil && (l.Link == link || l.Peer().NodeID == link.Peer().NodeID)
}

// applyReply ends or repeats call, as the reply from the node with that session says.
func (cl *cluster) applyReply(call *call, p *frame.Reply, session uint64) {
	serial := uint32(p.Call)
	switch p.Status {
	case frame.ReplyMoved:
		cl.retryCall(call, serial, ErrNotOwner, p.Epoch)
		return
	case frame.ReplyLater:
		cl.retryShedCall(call, serial, p.Rest)
		return
	}
	if !call.Move(serial, pending.Waiting, pending.Done) {
		return
	}
	// The call cannot be reused before settle. A duplicate reply finds it done.
	if err := cl.checkReply(call, session, p.Epoch); err != nil {
		call.settle(nil, err)
		return
	}
	switch p.Status {
	case frame.ReplyOK:
		result, err := call.m.decodeReply(p.Rest)
		if err != nil {
			call.m.putReply(result)
			result, err = nil, fmt.Errorf("%w: the handler has run, but its reply is invalid: %w", ErrEncoding, err)
		}
		call.settle(result, err)
	case frame.ReplyFailed:
		call.settle(nil, parseError(p.Rest))
	default:
		call.settle(nil, &refusal{parseError(p.Rest)})
	}
}

// behindFor limits how long a call waits for this node's copy of the log to catch up. It exceeds
// the 2 to 3 s after which a non-voter stops following a voter that has no majority.
const behindFor = 5 * time.Second

// maxMoves bounds how often a call follows an owner that changes.
const maxMoves = 10

// retryCall resends a call that certainly did not reach its target's owner, because the owner has
// changed or does not exist yet. After maxMoves the call fails with why. at is the log index of the
// node that refused the call. The retry waits for that index, because an outdated directory would
// send the call to the same node again.
func (cl *cluster) retryCall(call *call, serial uint32, why error, at uint64) {
	if !call.Again(serial, pending.Moving) {
		return
	}
	serial++
	e, target := call.env, call.target
	call.env = envelope{}
	call.link.Store(nil)
	call.moves++
	if call.moves > maxMoves || call.m == flushMethod { // a flush is valid only on its own route
		if call.Move(serial, pending.Moving, pending.Waiting) {
			e.m.drop(e)
			call.completeSerial(serial, nil, &refusal{why})
		}
		return
	}
	pause := time.Millisecond << min(call.moves, 8)
	cl.whenApplied(at, func() { cl.sendAgain(call, serial, pending.Moving, e, target, pause) })
}

// sendAgain returns a call to the cell of its target after a pause, if the call is then still in
// the given phase.
func (cl *cluster) sendAgain(call *call, serial uint32, phase pending.Phase, e envelope, target *cell, pause time.Duration) {
	cl.node.afterFunc(pause, target.hash(), func() {
		if !call.Move(serial, phase, pending.Waiting) {
			e.m.drop(e)
			return
		}
		refuse := func(err error) {
			if err != nil {
				call.completeSerial(serial, nil, &refusal{err})
			}
		}
		c, err := target.kind.resolve(target.ref())
		if err != nil {
			e.m.drop(e)
		} else if x := c.ext.Load(); x != nil && x.foreign != "" { // a foreign cell has no consumer
			cl.spawn(func() {
				err := c.sendForeign(cl.ctx, x.foreign, nil, &e)
				if err != nil {
					e.m.drop(e)
				}
				refuse(err)
			})
		} else {
			err = c.deliver(e)
		}
		refuse(err)
	})
}

// whenApplied calls f when this node's copy of the log is at index, or after behindFor.
func (cl *cluster) whenApplied(index uint64, f func()) {
	if index <= cl.meta.Applied() {
		f()
		return
	}
	cl.spawn(func() {
		ctx, cancel := context.WithTimeout(cl.ctx, behindFor)
		defer cancel()
		_ = cl.meta.WaitApplied(ctx, index)
		f()
	})
}

// HandleDrop implements transport.Handler: a frame was accepted but certainly
// not delivered.
func (cl *cluster) HandleDrop(to transport.Link, _ transport.Lane, b []byte, reason error) {
	if len(b) == 0 {
		return
	}
	switch b[0] {
	case frame.TypeWatch:
		cl.watchDropped(b)
	case frame.TypeFanOut:
		cl.lostFanOut(b[1:], sendError(reason))
	case frame.TypePublish:
		cl.lostPublish(to, b[1:], sendError(reason))
	case frame.TypeMessage:
		cl.messageDropped(to, b[1:], reason)
	}
}

func (cl *cluster) messageDropped(to transport.Link, b []byte, reason error) {
	var msg frame.Message
	if err := frame.ParseMessage(b, &msg); err != nil {
		return
	}
	k := cl.byHash[msg.Kind]
	switch {
	case isForwardedCall(&msg):
		cl.forwardDropped(to, &msg, sendError(reason))
	case msg.Call != 0:
		cl.callDropped(msg.Call, sendError(reason), k != nil && k.clustered)
	case k != nil:
		k.lostFrame(&msg, sendError(reason))
	}
}

// callDropped handles a call whose request never left this node. If the destination has left the
// cluster, or is unreachable and the target can move, the call returns to the target's cell and
// waits for an owner. Otherwise it fails, as an asynchronous call always does (D12).
func (cl *cluster) callDropped(number uint64, reason error, mayMove bool) {
	call := callOf(cl.node.calls.Find(number))
	if call == nil {
		return
	}
	canWaitForOwner := mayMove && !errors.Is(reason, ErrTooLarge)
	link := call.link.Load()
	mayRepeat := link != nil && !call.isAsync.Load()
	if mayRepeat && (canWaitForOwner || !cl.alive(link.session)) {
		cl.retryCall(call, uint32(number), reason, 0)
		return
	}
	call.completeSerial(uint32(number), nil, &refusal{reason})
}

// HandlePeer implements transport.Handler. When a connection breaks, the calls in flight on it fail
// with an unknown outcome.
func (cl *cluster) HandlePeer(ev transport.PeerEvent) {
	if !ev.Up {
		cl.refreshSoon() // the peer may have left the cluster already
	}
	if ev.Lane != transport.LaneMessages {
		return
	}
	cl.lost.note(ev.Peer.NodeID, ev.Up, cl.node.now())
	cl.noteConnection(ev.Link, ev.Up)
	if ev.Up {
		return
	}
	cl.node.endSentCalls(ev.Link, fmt.Errorf("%w: %w", ErrUnreachable, ev.Err))
}

// streak is a sequence of one-way messages in one read whose headers are identical, so they have
// the same sender, target and method. The lookup and checks of the first message also hold for the
// others, as long as the streakView is unchanged. The messages enter the mailbox in groups. A
// streak belongs to the reader of a connection.
//
// B1: flush delivers the messages of a streak before any later frame is processed, so batching
// never reorders messages.
type streak struct {
	head []byte // points into the read buffer; nil if there is no streak
	cell *cell
	meta *meta
	m    erased
	seen streakView
	slab argSlab

	// The messages that are decoded and not yet delivered.
	n     int
	taken [streakGroup]envelope
}

// streakGroup is the maximum number of messages per delivery. It covers everything that the
// transport passes in one call, because each group may have to wake the actor's worker.
const streakGroup = 128

// streakView is the state that accept depends on, apart from the header and the fence table.
type streakView struct {
	session *metastore.Session
	view    *view
	applied uint64 // the log index, which covers claims and sessions
}

func (cl *cluster) streakView() streakView {
	return streakView{cl.session.Load(), cl.view.Load(), cl.meta.Applied()}
}

// snapshot records the state on which the checks of the next message are based. It must be called
// before those checks.
func (s *streak) snapshot(cl *cluster) {
	if s != nil {
		s.head = nil
		s.seen = cl.streakView()
	}
}

// begin starts a streak with an accepted message, if that is eligible.
func (s *streak) begin(b []byte, msg *frame.Message, c *cell, e *envelope) {
	if s == nil || msg.Call != 0 || !c.kind.clustered || e.m == flushMethod {
		return // each call has its own number, and only clustered kinds are batched
	}
	if s.m != e.m {
		s.slab = argSlab{want: s.slab.want}
	}
	s.head = b[:len(b)-len(msg.Args)]
	s.cell, s.m, s.meta = c, e.m, e.meta
}

// take decodes a frame that continues the streak. It reports false if the frame needs the full
// checks. s.taken must have a free entry.
func (s *streak) take(b []byte) bool {
	if s.head == nil || !bytes.HasPrefix(b, s.head) {
		return false
	}
	e := &s.taken[s.n]
	if s.m.decodeNext(b[len(s.head):], e, &s.slab) != nil {
		return false // the full path reports the error
	}
	e.meta = s.meta
	s.n++
	return true
}

// flush delivers the taken messages, whose frames are the last ones of before. If the streakView
// has changed since the first message was checked, each frame goes through the full checks instead.
func (s *streak) flush(cl *cluster, from transport.Link, before [][]byte) {
	n := s.n
	if n == 0 {
		return
	}
	s.n = 0
	if !s.deliver(cl, n) {
		s.head = nil
		for i := range n {
			s.m.drop(s.taken[i])
		}
		for _, b := range before[len(before)-n:] {
			cl.onFrame(from, b, nil)
		}
	}
	clear(s.taken[:n])
}

// deliver queues the first n taken messages. It reports false if they need the full checks.
func (s *streak) deliver(cl *cluster, n int) bool {
	if s.meta != nil && s.meta.fromEpoch != 0 {
		fences := cl.fences.stripeOf(s.meta.from)
		fences.delivering.RLock()
		defer fences.delivering.RUnlock()
		if fences.recheck(s.meta) != nil {
			return false
		}
	}
	if s.seen != cl.streakView() || cl.node.stopping.Load() {
		return false
	}
	s.cell.deliverMany(s.taken[:n])
	return true
}

// end clears the references, so that a pooled streak keeps nothing alive.
func (s *streak) end() {
	s.head, s.cell, s.meta, s.m, s.slab, s.seen = nil, nil, nil, nil, argSlab{}, streakView{}
}
