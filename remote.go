// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/frame"
	"github.com/troupe-go/troupe/internal/mpsc"
	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/internal/tuning"
	"github.com/troupe-go/troupe/transport"
)

// sendForeign sends e to the node where c's actor lives.
func (c *cell) sendForeign(ctx context.Context, node string, from *cell, e *envelope) error {
	cl := c.kind.node.cluster
	session, ok := cl.view.Load().session[node]
	if !ok {
		return fmt.Errorf("%w: no member is called %q", ErrUnreachable, node)
	}
	link, err := cl.link(session)
	if err != nil {
		return fmt.Errorf("%w: %q: %w", ErrUnreachable, node, err)
	}
	if err := c.waitForRoomThere(ctx, link, from, e); err != nil {
		return err
	}
	var ref Ref
	var epoch uint64
	if from != nil && from.kind.clustered {
		ref, epoch = from.ref(), from.epoch.Load()
	}
	return cl.send(link, c, e, 0, ref, epoch)
}

// frameBuffer is where a frame is encoded before it is copied into a
// connection's queue. It is pooled, so that a remote send allocates nothing.
type frameBuffer struct{ b []byte }

// headBytes is what the head of a message may add to its arguments.
const headBytes = 4 << 10

// maxSpareFrame is the largest buffer that is kept for the next frame.
const maxSpareFrame = 64 << 10

func (cl *cluster) buffer() *frameBuffer {
	if w, ok := cl.buffers.Get().(*frameBuffer); ok {
		return w
	}
	return &frameBuffer{b: make([]byte, 0, 256)}
}

// finish checks the size of a frame that was encoded into w with its error.
func (cl *cluster) finish(w *frameBuffer, b []byte, err error) error {
	w.b = b[:0]
	if err == nil {
		err = cl.checkSize(b)
	}
	return err
}

// checkSize refuses a message that no node would take.
func (cl *cluster) checkSize(b []byte) error {
	if limit := cl.node.cfg.MaxMessageBytes; len(b) > limit+headBytes {
		return fmt.Errorf("%w: a message of %d bytes, Config.MaxMessageBytes is %d", ErrTooLarge, len(b), limit)
	}
	return nil
}

func (cl *cluster) done(w *frameBuffer) {
	if cap(w.b) <= maxSpareFrame {
		cl.buffers.Put(w)
	}
}

// orderKey keeps messages to one actor in order on a connection.
func orderKey(kind uint32, id int64, name string) uint64 {
	if name != "" {
		return hashName(name) ^ uint64(kind)
	}
	return mix64(uint64(id)) ^ uint64(kind)
}

// frameRefOf returns ref as it travels.
func frameRefOf(ref Ref) frame.Ref {
	return frame.Ref{Kind: kindHash(ref.Kind), ID: ref.ID, Name: ref.Name}
}

// forward sends e to the owner of a remote cell. It is called on the turn. When
// it returns an error the message is still the caller's.
func (c *cell) forward(e *envelope, from Ref, fromEpoch uint64) error {
	x := c.extra()
	if e.m != flushMethod && e.m.Info().Number == 0 { // of a topic: the subscription has ended here
		c.discard(e, CountDropStopped, ErrActorStopped)
		*e = envelope{}
		return nil
	}
	if e.meta != nil && e.meta.toEpoch > c.kind.node.cluster.meta.Applied() {
		// The sender knows of a later owner than the directory here, which
		// may well be this node.
		x.again = append(x.again, *e)
		*e = envelope{}
		c.locateLater(ErrNotOwner)
		return nil
	}
	if !c.sameOwner() || c.unclaimed(e) {
		x.again = append(x.again, *e)
		*e = envelope{}
		c.follow()
		return nil
	}
	if e.passedOn() {
		x.passed = true
	}
	err := c.pass(e, x.link, x.toEpoch(), from, fromEpoch)
	if err != nil && !c.sameOwner() {
		x.again = append(x.again, *e) // it went away just now
		*e = envelope{}
		c.follow()
		return nil
	}
	return err
}

// pass sends e on over link. When it returns an error the message is still the
// caller's.
func (c *cell) pass(e *envelope, link *peerLink, epoch uint64, from Ref, fromEpoch uint64) error {
	cl := c.kind.node.cluster
	switch m := e.meta; {
	case m == nil:
	case e.m == flushMethod && m.remote != nil:
		// What came before it was passed on: it is through when a flush of
		// our own is.
		waiter, hops := m.remote, m.hops
		*e = envelope{}
		if hops >= maxHops {
			waiter.reply(flushMethod, nil, nil) // going round in a circle
			return nil
		}
		cl.spawn(func() { waiter.reply(flushMethod, nil, cl.flush(link, c, epoch, hops, flushTimeout)) })
		return nil
	case m.remote != nil:
		// A call from another node: let its caller find the owner itself.
		m.remote.moved(e.m)
		e.m.drop(*e)
		*e = envelope{}
		return nil
	case m.hops >= maxHops:
		return ErrNotOwner
	}
	if link.down.Load() {
		return errDown
	}
	return cl.send(link, c, e, epoch, from, fromEpoch)
}

// unclaimed reports whether e, from another node, waits for this one to claim
// the id: passed on to the node that was to do it, by our lights, it might come
// back, and so on for ever. A node that may not claim it, because it drains,
// passes it on.
func (c *cell) unclaimed(e *envelope) bool {
	if e.m == flushMethod || e.meta == nil || e.meta.hops == 0 {
		return false
	}
	_, ok := c.lookup()
	return !ok && c.hostedHere()
}

// hostedHere reports whether this node is one of those that may own the id, by
// its own view of the members.
func (c *cell) hostedHere() bool {
	cl := c.kind.node.cluster
	return slices.ContainsFunc(cl.view.Load().hosts[c.kind.name], func(h Host) bool { return h.Node == cl.node.name })
}

// toEpoch is the epoch that messages to the owner of a remote cell carry: of its
// claim, which is younger than the session, or, when it is to claim the id with
// this message, of the session. Either way the message is late, and is not
// handled or passed on, when the node at the other end has another session.
func (x *cellExt) toEpoch() uint64 { return max(x.remote.Epoch, x.remote.Session) }

// maxHops bounds how often a one-way message is passed on.
const maxHops = 8

// sameOwner reports whether the owner that a remote cell forwards to is still
// the right one, as far as the directory knows here.
func (c *cell) sameOwner() bool {
	x := c.extra()
	applied := c.kind.node.cluster.meta.Applied() // before the lookup: what it finds is no older
	if x.knowsOwner(applied) {
		return true
	}
	owner, ok := c.lookup()
	if !ok {
		// Nobody owns it yet: it was sent there to be claimed.
		m := c.kind.node.cluster.view.Load().bySess[x.remote.Session]
		return m != nil && !m.Draining
	}
	if owner.Epoch >= x.remote.Epoch { // else the directory here is behind
		if owner.Session != x.remote.Session {
			return false
		}
		x.remote = owner
	}
	x.ownerAt = applied
	return true
}

// knowsOwner reports whether nothing has been applied since the last look.
func (x *cellExt) knowsOwner(applied uint64) bool { return x.ownerAt == applied && applied != 0 }

// send writes e to link. On success the arguments are released, or kept by the
// call that waits; on an error e is still the caller's.
func (cl *cluster) send(link *peerLink, c *cell, e *envelope, epoch uint64, from Ref, fromEpoch uint64) error {
	x := c.extra()
	if x.unused.Load() != 0 {
		x.unused.Store(0)
	}
	m := frame.Message{Kind: c.kind.hash, ID: c.id, Name: c.name(), Method: e.m.Info().Number, Epoch: epoch, Hops: 1}
	if e.m != flushMethod { // which is not sent on the turn
		m.Way = x.route
	}
	meta := e.meta
	var waiting *call
	if meta != nil {
		if m.Hops = meta.hops + 1; m.Hops > 1 {
			m.Via = cl.session.Load().Epoch()
			m.Way, m.Path = meta.route, meta.pathWith(m.Way)
		}
		m.Trace, m.Client = (*frame.Trace)(meta.trace), meta.client
		if !meta.from.IsZero() {
			from, fromEpoch = meta.from, meta.fromEpoch
			m.FromSession = meta.fromSession
		}
		if waiting = meta.call; waiting != nil {
			m.Call = waiting.number()
			if d := waiting.deadline.Load(); d != 0 {
				m.Budget = uint64(max(d-cl.node.now(), int64(time.Millisecond))) / uint64(time.Millisecond)
			}
			m.Chain = chainOf(meta.chain)
		}
	}
	if !from.IsZero() {
		m.From, m.FromEpoch = frameRefOf(from), fromEpoch
	}
	w := cl.buffer()
	b, err := e.m.encodeArgs(m.AppendHead(w.b[:0]), *e)
	if e.wantsRoom() {
		b = append(b, askForRoom)
	}
	if err = cl.finish(w, b, err); err == nil {
		if waiting != nil {
			// From now on the arguments are the call's. Once it is sent it
			// may be answered, and used for another call, at any time.
			waiting.env = *e
			waiting.link.Store(link)
		}
		err = link.Send(transport.Meta{Lane: transport.LaneMessages, Key: orderKey(m.Kind, m.ID, m.Name), Now: waiting != nil}, b)
	}
	size := len(b)
	cl.done(w)
	if err != nil {
		if waiting != nil {
			waiting.env = envelope{}
			waiting.link.Store(nil)
		}
		return sendError(err)
	}
	if c.kind.overflow == Wait && e.m != flushMethod {
		c.sentAhead(link, epoch, size)
	}
	if waiting == nil {
		e.m.drop(*e)
	}
	*e = envelope{}
	return nil
}

// chainOf returns who waits for a call, as it travels: frame.MaxChain actors at most. Of
// more, the last entry says how many the others are, as an actor that does not exist.
func chainOf(l *chainLink) (chain []frame.Ref) {
	for ; l != nil; l = l.next {
		if len(chain) == frame.MaxChain-1 && l.next != nil {
			return append(chain, frame.Ref{ID: int64(l.depth)})
		}
		chain = append(chain, frameRefOf(l.ref))
	}
	return chain
}

// sendError gives an error of the transport its public identity.
func sendError(err error) error {
	switch {
	case errors.Is(err, transport.ErrBackpressure):
		return &linkError{ErrBackpressure, err}
	case errors.Is(err, transport.ErrFrameTooLarge):
		return &linkError{ErrTooLarge, err}
	case errors.Is(err, ErrTooLarge), errors.Is(err, ErrEncoding):
		return err
	}
	return &linkError{ErrUnreachable, err}
}

// linkError is an error of the transport as one of this package. Its text is
// made when somebody asks for it: a sender that is too fast tries often.
type linkError struct{ kind, cause error }

func (e *linkError) Error() string { return e.kind.Error() + ": " + e.cause.Error() }

func (e *linkError) Unwrap() []error { return []error{e.kind, e.cause} }

// takeRemote makes the caller the consumer of a remote cell, if it is idle and
// messages may go straight to the owner: nothing waits that has to go before. It
// returns the cell's ext, or nil if not.
func (c *cell) takeRemote() *cellExt {
	if c.where.Load() != whereRemote || !c.tryAcquire() {
		return nil
	}
	x := c.extra()
	if c.state != stateRemote || c.sys.Load() != nil || len(x.again) > 0 || x.link.down.Load() || x.mustPause() ||
		!x.knowsOwner(c.kind.node.cluster.meta.Applied()) && !c.sameOwner() {
		c.schedule()
		return nil
	}
	return x
}

// sendDirect is the fast path of calls to an actor on another node: the sender's
// goroutine takes the turn of the idle remote cell and writes the frame. It
// reports false if the message has to queue behind others. See postDirect.
func (c *cell) sendDirect(from *cell, e *envelope) (sent bool, err error) {
	x := c.takeRemote()
	if x == nil {
		return false, nil
	}
	var ref Ref
	var epoch uint64
	if from != nil && from.kind.clustered {
		ref, epoch = from.ref(), from.epoch.Load()
	}
	err = c.kind.node.cluster.send(x.link, c, e, x.toEpoch(), ref, epoch)
	c.leaveTurn()
	return !unreachable(err), err // else it waits for the owner in the mailbox
}

// remoteReply answers a call from another node.
type remoteReply struct {
	cl     *cluster
	link   transport.Link
	call   uint64
	target *cell
	slot   *overload.Limiter // limiter in which the call holds a slot, or nil
}

// leave releases the limiter slot that the call holds.
func (r *remoteReply) leave() {
	if l := r.slot; l != nil {
		r.slot = nil
		l.Release()
	}
}

func (r *remoteReply) reply(m erased, result pointer, err error) {
	r.leave()
	p := frame.Reply{Call: r.call, Status: frame.ReplyOK}
	if r.target != nil {
		p.Epoch = r.target.epoch.Load()
	}
	if err != nil {
		if p.Status, err = replyStatus(err); p.Status == frame.ReplyMoved {
			p.Epoch = r.cl.meta.Applied()
		}
	}
	r.send(&p, m, result, err)
	if m != nil {
		m.putReply(result)
	}
}

// replyStatus returns how an error is told to a caller on another node.
func replyStatus(err error) (byte, error) {
	var refused *refusal
	switch {
	case !errors.As(err, &refused):
		return frame.ReplyFailed, ofHandler(err)
	case errors.Is(refused.err, ErrStopped):
		// The node leaves, the id does not: let the caller find its next owner.
		return frame.ReplyMoved, nil
	}
	return frame.ReplyRefused, refused.err
}

func (r *remoteReply) moved(erased) {
	r.leave()
	r.send(&frame.Reply{Call: r.call, Status: frame.ReplyMoved, Epoch: r.cl.meta.Applied()}, nil, nil, nil)
}

// send writes a reply with the result of m or with an error.
func (r *remoteReply) send(p *frame.Reply, m erased, result pointer, cause error) {
	err := r.sendOnce(p, m, result, cause)
	if err == nil {
		return
	}
	if errors.Is(err, ErrEncoding) || errors.Is(err, ErrTooLarge) || errors.Is(err, transport.ErrFrameTooLarge) {
		// The result cannot travel; say so instead of letting the caller wait.
		p.Status = frame.ReplyFailed
		err = r.sendOnce(p, nil, nil, sendError(err))
	}
	if err != nil {
		r.cl.log.Debug("troupe: reply lost", "to", r.link.Peer().NodeID, "err", err)
	}
}

func (r *remoteReply) sendOnce(p *frame.Reply, m erased, result pointer, cause error) (err error) {
	w := r.cl.buffer()
	defer r.cl.done(w)
	b := p.AppendHead(w.b[:0])
	switch p.Status {
	case frame.ReplyOK:
		b, err = m.encodeReply(b, result)
	case frame.ReplyFailed, frame.ReplyRefused:
		b = appendError(b, cause)
	}
	if err = r.cl.finish(w, b, err); err != nil {
		return err
	}
	return r.link.Send(transport.Meta{Lane: transport.LaneMessages, Key: r.call, Now: true}, b)
}

// outgoing is what a one-way message to another node is made of: its arguments
// and its frame. It is pooled, so that such a send takes one thing from a pool.
type outgoing struct {
	args  pointer // to an A
	room  pointer // for one that comes inside of an envelope
	frame []byte
}

// postHead is the head of the last one-way message that was sent on the turn of a
// remote cell to its owner, and what it was made from.
type postHead struct {
	postKey
	head []byte
	key  uint64 // the same for all messages to the cell
	uses int    // since it was made, or the way was opened
}

// postKey is what the head of a one-way message depends on.
type postKey struct {
	method int32
	epoch  uint64
	route  uint64
	from   *cell
	fence  uint64 // epoch of from
}

// postOut is postDirect for the message in e, which it takes over if it reports true.
func (m *typeless) postOut(h *Handle, e *envelope) (sent bool, err error) {
	o, ok := m.out.Get().(*outgoing)
	if !ok {
		o = &outgoing{}
		if m.inline() {
			o.room = reflect.New(m.argsType).UnsafePointer()
		}
	}
	if o.args = e.ptr; m.inline() {
		o.args = o.room
		m.unload(e, o.args)
	}
	if sent, err = m.postDirect(h, o); sent {
		m.drop(*e)
	}
	if o.args = nil; m.inline() {
		wipe(o.room, m.argsSize, m.argsPtrs)
	}
	if cap(o.frame) <= maxSpareFrame {
		m.out.Put(o)
	}
	return sent, err
}

// postDirect encodes args into a frame to the owner of h.to. It reports false if
// the message has to queue behind others, or to take the long way for another
// reason.
func (m *typeless) postDirect(h *Handle, args *outgoing) (sent bool, err error) {
	c, info := h.to, &m.whole().MethodInfo
	if h.admit() != nil {
		return false, nil
	}
	if w := c.directRoute(h.from, info.Number); w != nil {
		err = m.post(c, args, w.head, w.link, transport.Meta{Lane: transport.LaneMessages, Key: w.key, Over: &w.over})
		switch {
		case err == transport.ErrOver: //nolint:errorlint // as it is
		case unreachable(err):
			return false, nil
		default:
			return true, h.postError(info.Name, err)
		}
	}
	x := c.takeRemote()
	if x == nil {
		return false, nil
	}
	head := x.postHead(c, h.from, info.Number)
	err = m.post(c, args, head.head, x.link, transport.Meta{Lane: transport.LaneMessages, Key: head.key})
	if c.kind.overflow == Wait {
		if err == nil {
			c.sentAhead(x.link, x.toEpoch(), len(head.head)+int(payloadBytes(m.sizing, args.args)))
		}
	} else {
		x.keepDirectRoute(head)
	}
	c.leaveTurn()
	if unreachable(err) {
		return false, nil // it waits for the owner in the mailbox
	}
	return true, h.postError(info.Name, err)
}

// errDown is why nothing is sent over a link without a connection.
var errDown error = &linkError{ErrUnreachable, transport.ErrPeerUnreachable}

// unreachable reports whether a message was not sent because of the way, and not because of
// what it is: it may be sent when there is one again.
func unreachable(err error) bool {
	return err != nil && (errors.Is(err, transport.ErrPeerUnreachable) || errors.Is(err, transport.ErrClosed))
}

func (h *Handle) postError(method string, err error) error {
	if err == nil {
		return nil
	}
	return &CallError{To: h.ref, Method: method, Err: sendError(err)}
}

// post sends a one-way message to the owner of a remote cell. It is called on the
// turn, or under an open way.
func (m *typeless) post(c *cell, o *outgoing, head []byte, link *peerLink, how transport.Meta) error {
	b, err := m.appendArgs(append(o.frame[:0], head...), o.args)
	o.frame = b[:0]
	if err != nil {
		return err
	}
	return c.postFrame(b, link, how)
}

// postFrame sends the frame of a one-way message.
func (c *cell) postFrame(b []byte, link *peerLink, how transport.Meta) error {
	if err := c.kind.node.cluster.checkSize(b); err != nil {
		return err
	}
	if x := c.ext.Load(); x.unused.Load() != 0 {
		x.unused.Store(0)
	}
	return link.Send(how, b)
}

// postHead returns the head of a one-way message by number from an actor, or from
// the node, to the owner of a remote cell. It is called on the turn.
func (x *cellExt) postHead(c, from *cell, number int32) *postHead {
	k := postKey{method: number, epoch: x.toEpoch(), route: x.route}
	k.from, k.fence = remoteSender(from)
	h := x.posted
	if h == nil {
		h = &postHead{key: orderKey(c.kind.hash, c.id, x.name)}
		x.posted = h
	}
	if h.head != nil && h.postKey == k {
		h.uses++
		return h
	}
	m := frame.Message{Kind: c.kind.hash, ID: c.id, Name: x.name, Method: number, Epoch: k.epoch, Hops: 1, Way: x.route}
	if k.from != nil {
		m.From, m.FromEpoch = frameRefOf(from.ref()), k.fence
	}
	h.postKey, h.head, h.uses = k, m.AppendHead(h.head[:0]), 0
	return h
}

// remoteSender returns the actor that a message to another node names as its sender,
// and its epoch: none for an actor that is only known here.
func remoteSender(from *cell) (*cell, uint64) {
	if from == nil || !from.kind.clustered {
		return nil, 0
	}
	return from, from.epoch.Load()
}

// directRoute lets senders of one-way messages by one method write frames to the owner
// of a remote cell without taking the cell's turn. It is immutable but for its
// atomic fields.
//
// D5: a frame that went an open way is in front of everything that a later consumer
// of the cell sends, because that one declares the way over first, and the
// connection's queue looks at that under its lock. D6: an open way is used only while
// the cell rests, so what its sender has put into the mailbox before is out of it.
type directRoute struct {
	postKey
	head []byte
	key  uint64
	link *peerLink
	// ownerAt is cellExt.ownerAt: a way waits for the next look when the log moves on.
	ownerAt atomic.Uint64
	over    atomic.Bool
}

// directRoute returns the way that a message of from by number may go now, nil if it has
// to take the turn.
func (c *cell) directRoute(from *cell, number int32) *directRoute {
	x := c.ext.Load()
	if x == nil {
		return nil
	}
	w := x.direct.Load()
	if w == nil || w.method != number {
		return nil
	}
	from, fence := remoteSender(from)
	if w.from != from || w.fence != fence || w.ownerAt.Load() != c.kind.node.cluster.meta.Applied() || !asQueue(&c.queue).Idle() {
		return nil
	}
	return w
}

// keepDirectRoute opens a way for messages with the head of the one that was just sent, or
// notes that an open one still leads to the owner. It is called on the turn.
func (x *cellExt) keepDirectRoute(h *postHead) {
	w := x.direct.Load()
	if w != nil && w.postKey == h.postKey {
		w.ownerAt.Store(x.ownerAt)
		return
	}
	if h.uses < tuning.OpenAfter || x.ring != nil {
		return
	}
	h.uses = 0
	x.closeDirectRoute()
	w = &directRoute{postKey: h.postKey, head: slices.Clone(h.head), key: h.key, link: x.link}
	w.ownerAt.Store(x.ownerAt)
	x.direct.Store(w)
}

// closeDirectRoutes ends the open ways over a connection that broke, so that what is sent waits in the
// cells instead of the connection's queue.
func (cl *cluster) closeDirectRoutes(l *peerLink) {
	for _, k := range cl.node.sortedKinds() {
		if !k.clustered {
			continue
		}
		k.registry.each(func(c *cell) {
			if x := c.ext.Load(); x == nil {
				return
			} else if w := x.direct.Load(); w != nil && w.link == l {
				c.pushSystem(func(*cell) {}) // whoever runs the cell ends it
			}
		})
	}
}

// closeDirectRoute makes senders take the turn again. It is called on the turn, before
// anything else is done with a cell that may be remote.
func (x *cellExt) closeDirectRoute() {
	if w := x.direct.Load(); w != nil {
		w.over.Store(true)
		x.direct.Store(nil)
	}
}

// sendWindow is how far this node is ahead of an actor on another one, whose kind says Wait:
// what was sent and may still wait there for room. Above a bound the node asks, and sends
// no more until it has the answer, which comes when all before the question is in the
// mailbox. Meanwhile messages wait here, in the mailbox of the actor's cell, and when
// that is full as well so do their senders.
//
// The question is a flush with an argument, which nodes of version 1 do not look at: they
// answer at once, and refuse what they have no room for.
type sendWindow struct {
	mu     sync.Mutex
	link   *peerLink // for which the figures are
	series int       // counts the changes of link
	sent   load
	acked  load          // of that, certainly in the mailbox
	asking bool          // a question is under way
	room   chan struct{} // closed with the next answer; nil: nobody waits for it

	// For cells with a turn, on which these are used.
	paused *peerLink // over which nothing is sent until the answer has come
	urgent int       // how many messages are sent all the same
}

// load is an amount of messages.
type load struct{ messages, bytes int64 }

const (
	windowMessages = 1024
	windowBytes    = 1 << 20
)

// withinLocked reports whether the lead is less than one in part of the bound.
func (d *sendWindow) withinLocked(part int64) bool {
	return part*(d.sent.messages-d.acked.messages) < windowMessages && part*(d.sent.bytes-d.acked.bytes) < windowBytes
}

// full reports whether no more may be sent over link, until room is closed.
func (d *sendWindow) full(link *peerLink) (room <-chan struct{}, full bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.link != link || d.withinLocked(1) {
		return nil, false
	}
	if d.room == nil {
		d.room = make(chan struct{})
	}
	return d.room, true
}

// count adds a message that was sent over link. It reports whether it is time to ask
// for room, in that series.
func (d *sendWindow) count(link *peerLink, bytes int) (series int, ask bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.link != link {
		d.link, d.sent, d.acked, d.asking = link, load{}, load{}, false
		d.series++
		d.wakeLocked()
	}
	d.sent.messages++
	d.sent.bytes += int64(bytes)
	if d.asking || d.withinLocked(2) {
		return 0, false
	}
	d.asking = true
	return d.series, true
}

// answered notes that all of what was sent is in the mailbox. It reports whether to ask
// again at once.
func (d *sendWindow) answered(series int, in load) (again bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.series != series {
		return false
	}
	d.acked = in
	d.asking = !d.withinLocked(2)
	d.wakeLocked()
	return d.asking
}

// wakeLocked wakes who waits for room.
func (d *sendWindow) wakeLocked() {
	if d.room != nil {
		close(d.room)
		d.room = nil
	}
}

func (d *sendWindow) sentSoFar() load {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.sent
}

// sentAhead is called for each message to another node whose kind says Wait.
func (c *cell) sentAhead(link *peerLink, epoch uint64, bytes int) {
	x := c.extra()
	if x.window.Load() == nil {
		x.window.CompareAndSwap(nil, new(sendWindow))
	}
	if series, ask := x.window.Load().count(link, bytes); ask {
		c.kind.node.cluster.spawn(func() { c.askForRoom(link, epoch, series) })
	}
}

// askForRoom asks the node at the end of link until the lead is small.
func (c *cell) askForRoom(link *peerLink, epoch uint64, series int) {
	cl, x := c.kind.node.cluster, c.extra()
	for again := true; again; {
		sent := x.window.Load().sentSoFar()
		for {
			err := cl.ask(envelope{m: flushMethod, words: [3]uint64{askForRoom}}, link, c, epoch, 0, cl.node.cfg.CallTimeout)
			if !errors.Is(err, ErrTimeout) && !errors.Is(err, ErrBackpressure) || !cl.alive(link.session) || cl.ctx.Err() != nil {
				break // any other error says that nothing of it waits there
			}
			cl.sleep(flushPause)
		}
		again = x.window.Load().answered(series, sent)
		if x.foreign == "" {
			c.pushSystem((*cell).resumeSending)
		}
	}
}

// askForRoom is words[0] of the flush that asks.
const askForRoom = 1

// wantsRoom reports whether e is the question of another node for room.
func (e *envelope) wantsRoom() bool { return e.m == flushMethod && e.words[0] == askForRoom }

// answerRoom answers such a question when all that came before it is in the mailbox, or
// has been handled if it was taken out while the actor's place was found.
func (c *cell) answerRoom(e envelope) error {
	if e.meta.remote == nil {
		return fmt.Errorf("%w: mailbox capacity request without a remote caller", ErrBadArguments)
	}
	x := c.extra()
	if x.gathered.Load() {
		return c.deliver(e)
	}
	if !x.hasWaiters() || c.addWaiter(&waiter{e: e}) != mpsc.Pushed {
		e.meta.remote.reply(flushMethod, nil, nil)
	}
	return nil
}

// mustPause reports whether a remote cell has to wait before it sends another message.
// It is called on the turn.
func (x *cellExt) mustPause() bool {
	d := x.window.Load()
	switch {
	case d == nil:
		return false
	case d.urgent > 0:
		d.urgent--
		return false
	case d.paused != x.link:
		d.paused = nil
		if _, full := d.full(x.link); full {
			d.paused = x.link
		}
	}
	return d.paused != nil
}

// pausing reports whether a remote cell has stopped sending. It is called on the turn.
func (x *cellExt) pausing() bool {
	d := x.window.Load()
	return d != nil && d.paused != nil && d.paused == x.link
}

// resumeSending sends what has waited for the answer.
func (c *cell) resumeSending() {
	x := c.extra()
	if !x.pausing() {
		return
	}
	x.window.Load().paused = nil
	if c.state == stateRemote {
		c.resume()
	}
}

// sendUnpaused sends all that is here without waiting for room: a flush is behind it, or the
// cell is to leave.
func (c *cell) sendUnpaused() {
	if x := c.extra(); x.pausing() {
		x.window.Load().urgent = c.depth() + len(x.again)
		c.resumeSending()
	}
}

// waitForRoomThere is for senders to an actor that lives on another node only, and whose
// cell here has no turn.
func (c *cell) waitForRoomThere(ctx context.Context, link *peerLink, from *cell, e *envelope) error {
	d := c.extra().window.Load()
	if d == nil {
		return nil
	}
	room, full := d.full(link)
	if !full {
		return nil
	}
	ctx, cancel := c.kind.node.waitContext(ctx)
	defer cancel()
	if from != nil {
		from.turn.handOn()
	}
	for full {
		select {
		case <-room:
		case <-ctx.Done():
			return c.refuseAfterWait(e)
		}
		room, full = d.full(link)
	}
	return nil
}
