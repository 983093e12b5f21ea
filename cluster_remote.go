// SPDX-License-Identifier: MIT

// Sending messages and replies to other nodes.
//
// A remote cell forwards its mailbox to the owner, on its turn, which keeps the messages in order.
// Two fast paths avoid the worker: a sender takes the turn of an idle cell itself (takeRemote), and
// repeated one-way messages skip the turn altogether (directRoute). For kinds with the Wait policy,
// a sendWindow carries backpressure across nodes.
//
// If the owner changes or is unreachable, the message stays in the cell; see cluster_order.go and
// waitForOwner. So it does if the send queue is full; see cluster_sendqueue.go. cluster_receive.go is
// the receiving side.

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

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/sendqueue"
	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/internal/tuning"
	"github.com/troupe-go/troupe/internal/wakeup"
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
	if !e.isLocalCall() {
		from.noteSentOver(link.bit())
	}
	class := c.kind.oneWayClass(e.m.Info().Number)
	err = cl.send(link, c, e, class, 0, ref, epoch)
	if class == sendqueue.Held && !e.isLocalCall() && isQueueFull(err) { // the cell cannot hold e, so the sender waits
		cl.node.blockSender(ctx, from, func() bool {
			err = cl.send(link, c, e, class, 0, ref, epoch)
			return !isQueueFull(err)
		})
	}
	c.warnIfQueueFull(link, err)
	return err
}

// frameBuffer is where a frame is encoded before it is copied into a
// connection's queue. It is pooled, so that a remote send allocates nothing.
type frameBuffer struct {
	b         []byte
	smallUses int // consecutive frames that have needed only a small part of a large b
}

// headBytes is the allowance for a message's header, in addition to MaxMessageBytes.
const headBytes = 4 << 10

// A frameBuffer above smallFrame is freed after maxSmallUses, and one above maxSpareFrame at once.
const (
	smallFrame    = 64 << 10
	maxSmallUses  = 100
	maxSpareFrame = 2 << 20
)

// keep takes the buffer of an encoded frame for the next frame.
func (w *frameBuffer) keep(frame []byte) {
	if cap(frame) > smallFrame && len(frame) < cap(frame)/4 {
		w.smallUses++
	} else {
		w.smallUses = 0
	}
	w.b = frame[:0]
	if w.smallUses > maxSmallUses || cap(frame) > maxSpareFrame {
		w.b = nil
	}
}

func (cl *cluster) buffer() *frameBuffer {
	if w, ok := cl.buffers.Get().(*frameBuffer); ok {
		return w
	}
	return &frameBuffer{b: make([]byte, 0, 256)}
}

// finish keeps the buffer b in w for reuse. It returns err, the error of the encoding, or else an
// error if the frame is too large.
func (cl *cluster) finish(w *frameBuffer, b []byte, err error) error {
	w.keep(b)
	if err == nil {
		err = cl.checkSize(b)
	}
	return err
}

// checkSize refuses a frame that exceeds the size limit.
func (cl *cluster) checkSize(b []byte) error {
	if limit := cl.node.cfg.MaxMessageBytes; len(b) > limit+headBytes {
		return fmt.Errorf("%w: a message of %d bytes, Config.MaxMessageBytes is %d", ErrTooLarge, len(b), limit)
	}
	return nil
}

func (cl *cluster) done(w *frameBuffer) { cl.buffers.Put(w) }

// orderKey keeps messages to one actor in order on a connection.
func orderKey(kind uint32, id int64, name string) uint64 {
	if name != "" {
		return hashName(name) ^ uint64(kind)
	}
	return mix64(uint64(id)) ^ uint64(kind)
}

// frameRefOf returns the wire form of ref.
func frameRefOf(ref Ref) frame.Ref {
	return frame.Ref{Kind: kindHash(ref.Kind), ID: ref.ID, Name: ref.Name}
}

// forward sends e to the owner of a remote cell. It is called on the turn. After an error, the
// caller still owns the message.
func (c *cell) forward(e *envelope, from Ref, fromEpoch uint64) error {
	x := c.extra()
	if e.m != flushMethod && e.m.Info().Number == 0 { // a topic message; the subscription has ended with the instance
		c.discard(e, CountDropStopped, ErrActorStopped)
		*e = envelope{}
		return nil
	}
	if e.meta != nil && e.meta.toEpoch > c.kind.node.cluster.meta.Applied() {
		// The sender knows a newer owner than this node's directory. That owner may be this node.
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
		x.hasForwarded.Store(true)
	}
	err := c.pass(e, x.link, x.toEpoch(), from, fromEpoch)
	if err != nil && !c.sameOwner() {
		x.again = append(x.again, *e) // the owner changed during the send
		*e = envelope{}
		c.follow()
		return nil
	}
	return err
}

// pass sends e over link. After an error, the caller still owns the message.
func (c *cell) pass(e *envelope, link *peerLink, epoch uint64, from Ref, fromEpoch uint64) error {
	cl := c.kind.node.cluster
	switch m := e.meta; {
	case m == nil:
	case e.m == flushMethod && m.remote != nil:
		// The messages before this flush were forwarded. They have arrived when a flush from this
		// node completes.
		waiter, hops := m.remote, m.hops
		*e = envelope{}
		if _, isMarker := waiter.(cellMarker); isMarker || hops >= maxHops { // otherwise it would go in a circle
			waiter.reply(flushMethod, nil, nil)
			return nil
		}
		cl.spawn(func() { waiter.reply(flushMethod, nil, cl.flush(link, c, epoch, hops, flushTimeout)) })
		return nil
	case m.remote != nil && !cl.mayForward(m):
		// The caller looks up the owner again.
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
	return cl.send(link, c, e, sendqueue.Held, epoch, from, fromEpoch)
}

// unclaimed reports whether this node must claim the id for e, a message from another node (D8). If
// it forwarded e to the node that its own placement prefers, e could come back forever. A node that
// cannot claim, because it is draining, does forward e.
func (c *cell) unclaimed(e *envelope) bool {
	if e.m == flushMethod || e.meta == nil || e.meta.hops == 0 {
		return false
	}
	_, ok := c.lookup()
	return !ok && c.hostedBy(c.kind.node.name)
}

// hostedBy reports whether a node is a host of the cell's kind, according to this node's view.
func (c *cell) hostedBy(node string) bool {
	cl := c.kind.node.cluster
	return slices.ContainsFunc(cl.view.Load().hosts[c.kind.name], func(h Host) bool { return h.Node == node })
}

// toEpoch returns the epoch that messages to the owner of a remote cell carry. That is the epoch of
// the owner's claim or, if the owner has yet to claim the id, of its session. A claim is newer than
// its session, so in both cases the receiver can tell that a message is meant for an earlier
// session (D4).
func (x *cellExt) toEpoch() uint64 { return max(x.remote.Epoch, x.remote.Session) }

// maxHops limits how often a message is forwarded.
const maxHops = 8

// sameOwner reports whether a remote cell's owner is still the owner in this node's directory.
func (c *cell) sameOwner() bool {
	x := c.extra()
	applied := c.kind.node.cluster.meta.Applied() // read first, so that the lookup is at least as recent
	if x.knowsOwner(applied) {
		return true
	}
	owner, ok := c.lookup()
	if !ok {
		// The id has no owner yet. The messages go to the node that is to claim it.
		m := c.kind.node.cluster.view.Load().bySess[x.remote.Session]
		return m != nil && !m.Draining && c.hostedBy(m.Name)
	}
	if owner.Epoch >= x.remote.Epoch { // otherwise this node's directory is behind
		if owner.Session != x.remote.Session {
			return false
		}
		x.remote = owner
	}
	x.ownerAt = applied
	return true
}

// knowsOwner reports whether no log entry was applied since the owner was last confirmed.
func (x *cellExt) knowsOwner(applied uint64) bool { return x.ownerAt == applied && applied != 0 }

// send writes e to link. On success, the arguments are released, or kept by the waiting call. After
// an error, the caller still owns e. class applies if e is a one-way message.
func (cl *cluster) send(link *peerLink, c *cell, e *envelope, class sendqueue.Class, epoch uint64, from Ref, fromEpoch uint64) error {
	x := c.extra()
	if x.unused.Load() != 0 {
		x.unused.Store(0)
	}
	m := frame.Message{Kind: c.kind.hash, ID: c.key.ID, Name: c.name(), Method: e.m.Info().Number, Epoch: epoch, Hops: 1}
	if e.m != flushMethod { // a flush is sent off the turn, and must not read x.route
		m.Way = x.route
	}
	meta := e.meta
	var waiting *call
	var forwarded *remoteReply
	var bounces uint8
	if meta != nil {
		bounces = meta.bounces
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
			m.Call, m.Budget, m.Chain = waiting.Number(), cl.budgetUntil(waiting.Deadline()), chainOf(meta.chain)
			m.Async = waiting.isAsync.Load() && c.kind.clustered
		} else if forwarded = meta.asyncReplier(); forwarded != nil {
			m.Call, m.Budget, m.Async = forwarded.call, cl.budgetUntil(meta.deadline), true
			m.FromSession = cl.callerSession(meta)
		}
	}
	if m.Call != 0 {
		class = callClass(m.Method)
	} else if class == sendqueue.Held && link.isFull(class) {
		return errQueueFull // saves the encoding
	}
	if !from.IsZero() {
		m.From, m.FromEpoch = frameRefOf(from), fromEpoch
	}
	w := cl.buffer()
	b, err := e.m.encodeArgs(wakeup.AddBounces(m.AppendHead(w.b[:0]), bounces), *e)
	if e.wantsRoom() {
		b = append(b, askForRoom)
	}
	if err = cl.finish(w, b, err); err == nil {
		if waiting != nil {
			// The call owns the arguments from now on. Once the frame is sent, the call may be
			// completed and reused at any time.
			waiting.env = *e
			waiting.link.Store(link)
		}
		err = link.send(class, transport.Meta{Key: orderKey(m.Kind, m.ID, m.Name), Now: m.Call != 0}, b)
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
	if forwarded != nil {
		forwarded.forwardedTo(link.session)
	}
	if waiting == nil {
		e.m.drop(*e)
	}
	*e = envelope{}
	return nil
}

// budgetUntil returns frame.Message.Budget for a deadline in node time, which may be 0.
func (cl *cluster) budgetUntil(deadline int64) uint64 {
	if deadline == 0 {
		return 0
	}
	return uint64(max(deadline-cl.node.now(), int64(time.Millisecond))) / uint64(time.Millisecond)
}

// chainOf returns the wire form of a call chain, with at most frame.MaxChain entries. If the chain
// is longer, the last entry has no kind, and its ID is the number of omitted actors.
func chainOf(l *chainLink) (chain []frame.Ref) {
	for ; l != nil; l = l.next {
		if len(chain) == frame.MaxChain-1 && l.next != nil {
			return append(chain, frame.Ref{ID: int64(l.depth)})
		}
		chain = append(chain, frameRefOf(l.ref))
	}
	return chain
}

// sendError maps an error of the transport to a sentinel error of this package.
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

// linkError wraps a transport error with a sentinel. Its text is built lazily, because a sender
// that hits backpressure retries often.
type linkError struct{ kind, cause error }

func (e *linkError) Error() string { return e.kind.Error() + ": " + e.cause.Error() }

func (e *linkError) Unwrap() []error { return []error{e.kind, e.cause} }

// takeRemote makes the caller the consumer of a remote cell, if the cell is idle and no earlier
// message or other work is pending. It returns the cell's cellExt, or nil if the message has to be
// queued.
func (c *cell) takeRemote() *cellExt {
	if c.where.Load() != whereRemote || !c.tryAcquire() {
		return nil
	}
	x := c.extra()
	nothingPending := c.state == stateRemote && c.sys.Load() == nil && len(x.again) == 0
	canSend := nothingPending && !x.link.down.Load() && !x.mustPause()
	canSendToOwner := canSend && (x.knowsOwner(c.kind.node.cluster.meta.Applied()) || c.sameOwner())
	if !canSendToOwner {
		c.schedule()
		return nil
	}
	return x
}

// sendDirect is the fast path of calls to an actor on another node: the sender's
// goroutine takes the turn of the idle remote cell and writes the frame. It
// reports false if the caller has to queue the message in the cell. See postDirect.
func (c *cell) sendDirect(ctx context.Context, h *sending, e *envelope) (sent bool, err error) {
	if c.where.Load() == whereHere {
		return false, nil
	}
	if x := c.takeRemote(); x != nil {
		if sent, err := c.sendOnTurn(x, h.from, e); sent {
			return true, err
		}
	}
	if h.isSizeUnchecked {
		if err := h.checkSizeBeforeQueuing(e); err != nil {
			return true, err
		}
	}
	err = c.admitHeld(ctx, h.from, e)
	if err == nil && !e.isLocalCall() {
		h.from.noteQueuedIn(c)
	}
	return err != nil, err
}

// sendOnTurn sends e after takeRemote, and ends that turn. It reports false if e has to wait in the cell.
func (c *cell) sendOnTurn(x *cellExt, from *cell, e *envelope) (sent bool, err error) {
	var ref Ref
	var epoch uint64
	if from != nil && from.kind.clustered {
		ref, epoch = from.ref(), from.epoch.Load()
	}
	link, class := x.link, c.kind.oneWayClass(e.m.Info().Number)
	if !e.isLocalCall() {
		from.noteSentOver(link.bit())
	}
	err = c.kind.node.cluster.send(link, c, e, class, x.toEpoch(), ref, epoch)
	c.leaveTurn()
	if mustWait(class, err) {
		return false, nil
	}
	c.warnIfQueueFull(link, err)
	return true, err
}

// mustWait reports whether a new message whose send has failed with err is to wait in its cell.
func mustWait(class sendqueue.Class, err error) bool {
	return unreachable(err) || class == sendqueue.Held && isQueueFull(err)
}

// remoteReply answers a call from another node.
type remoteReply struct {
	cl     *cluster
	link   transport.Link
	call   uint64
	target *cell
	slot   *overload.Limiter // limiter in which the call holds a slot, or nil
	// caller is the session of the caller's node if the call was forwarded, and 0 if link leads there.
	caller uint64
	// isAsync is frame.Message.Async.
	isAsync bool
	// forClient: the caller is a gateway.
	forClient bool
	// isSync: the reply must follow all earlier frames; see sync.
	isSync bool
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
		p.Status, err = replyStatus(err)
	}
	if p.Status == frame.ReplyMoved && r.isAsync { // D12
		p.Status, err = frame.ReplyRefused, ErrStopped
	} else if p.Status == frame.ReplyMoved {
		p.Epoch = r.cl.meta.Applied()
	}
	r.send(&p, m, result, err)
	if m != nil {
		m.putReply(result)
	}
}

// replyStatus returns the status and error of the reply to a call that failed with err.
func replyStatus(err error) (byte, error) {
	var refused *refusal
	switch {
	case !errors.As(err, &refused):
		return frame.ReplyFailed, ofHandler(err)
	case errors.Is(refused.err, ErrStopped):
		// The node is stopping, but the actor will have another owner. The caller looks that up.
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
	// Report a result that cannot be sent, so that the caller does not wait for its timeout.
	switch {
	case errors.Is(err, ErrEncoding), errors.Is(err, ErrTooLarge), errors.Is(err, transport.ErrFrameTooLarge):
		p.Status = frame.ReplyFailed
		err = r.sendOnce(p, nil, nil, sendError(err))
	case isQueueFull(err):
		r.reportLost(m)
		p.Status = frame.ReplyFailed
		err = r.sendOnce(p, nil, nil, errReplyLost)
	}
	if err != nil {
		r.cl.log.Debug("troupe: reply lost", "to", r.link.Peer().NodeID, "err", err)
	}
}

func (r *remoteReply) sendOnce(p *frame.Reply, m erased, result pointer, cause error) (err error) {
	w := r.cl.buffer()
	defer r.cl.done(w)
	b := p.AppendHead(w.b[:0])
	switch {
	case p.Status == frame.ReplyOK && r.forClient:
		b, err = encodeClientReply(b, m, result)
	case p.Status == frame.ReplyOK:
		b, err = m.encodeReply(b, result)
	case p.Status == frame.ReplyFailed, p.Status == frame.ReplyRefused:
		b = appendError(b, cause)
	}
	if err = r.cl.finish(w, b, err); err != nil {
		return err
	}
	how := sendqueue.Options{Class: sendqueue.Control, Barrier: r.isSync}
	if p.Status == frame.ReplyOK && m != flushMethod {
		how.Class = sendqueue.Replies
	}
	return r.sendFrame(how, b)
}

// outgoing holds the arguments and the frame buffer of a one-way message to another node. They are
// pooled together, so that a send needs one pool operation.
type outgoing struct {
	args  pointer // to an A
	room  pointer // storage for arguments that were inline in the envelope
	frame frameBuffer
}

// postHead caches the encoded header of the last one-way message that a remote cell sent on its
// turn.
type postHead struct {
	postKey
	head []byte
	key  uint64 // the orderKey, which is the same for all messages of the cell
	uses int    // reuses since head was encoded or a directRoute was opened
}

// postKey holds the values that determine the header of a one-way message.
type postKey struct {
	method int32
	epoch  uint64
	route  uint64
	from   *cell
	fence  uint64 // epoch of from
}

// postOut is postDirect for the message in e. It takes ownership of e if it reports sent.
func (m *typeless) postOut(h *sending, e *envelope) (sent bool, err error) {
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
	m.out.Put(o)
	return sent, err
}

// postDirect encodes args into a frame and sends it to the owner of h.to. It reports false if the
// message has to take the slow path, for example because it must queue behind others.
func (m *typeless) postDirect(h *sending, args *outgoing) (sent bool, err error) {
	c, info := h.to, &m.whole().MethodInfo
	if h.admit() != nil {
		return false, nil
	}
	if w := c.directRoute(h.from, info.Number); w != nil {
		err = m.post(c, args, w.head, w.link, transport.Meta{Lane: transport.LaneMessages, Key: w.key, Over: &w.over})
		switch {
		case err == nil:
			return true, nil
		case err == transport.ErrOver: //nolint:errorlint // as it is
		case unreachable(err):
			return false, nil
		default:
			c.warnIfQueueFull(w.link, err)
			return true, h.postError(info.Name, err)
		}
	}
	x := c.takeRemote()
	if x == nil {
		return false, nil
	}
	link, head := x.link, x.postHead(c, h.from, info.Number)
	h.from.noteSentOver(link.bit()) // also for the directRoute that this may open
	err = m.post(c, args, head.head, link, transport.Meta{Lane: transport.LaneMessages, Key: head.key})
	if c.kind.overflow == Wait {
		if err == nil {
			c.sentAhead(x.link, x.toEpoch(), len(head.head)+int(payloadBytes(m.sizing, args.args)))
		}
	} else {
		x.keepDirectRoute(head)
	}
	c.leaveTurn()
	if err == nil {
		return true, nil
	}
	if mustWait(c.kind.oneWayClass(info.Number), err) {
		return false, nil
	}
	c.warnIfQueueFull(link, err)
	return true, h.postError(info.Name, err)
}

// errDown is the error of a send over a link without a connection.
var errDown error = &linkError{ErrUnreachable, transport.ErrPeerUnreachable}

// unreachable reports whether a send failed because of the connection, and not because of the
// message. Such a message can be sent again later.
func unreachable(err error) bool {
	return err != nil && (errors.Is(err, transport.ErrPeerUnreachable) || errors.Is(err, transport.ErrClosed))
}

func (h *sending) postError(method string, err error) error {
	return &CallError{To: h.ref, Method: method, Err: sendError(err)}
}

// post sends a one-way message to the owner of a remote cell. It is called on the turn, or with a
// directRoute.
func (m *typeless) post(c *cell, o *outgoing, head []byte, link *peerLink, how transport.Meta) error {
	b, err := m.appendArgs(append(o.frame.b, head...), o.args)
	o.frame.keep(b)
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
	if c.kind.overflow == Wait {
		return link.send(sendqueue.Held, how, b)
	}
	return link.Send(how, b)
}

// postHead returns the header of a one-way message for the method number. from is the sending
// actor, or nil. It is called on the turn.
func (x *cellExt) postHead(c, from *cell, number int32) *postHead {
	k := postKey{method: number, epoch: x.toEpoch(), route: x.route}
	k.from, k.fence = remoteSender(from)
	h := x.posted
	if h == nil {
		h = &postHead{key: orderKey(c.kind.hash, c.key.ID, c.name())}
		x.posted = h
	}
	if h.head != nil && h.postKey == k {
		h.uses++
		return h
	}
	m := frame.Message{Kind: c.kind.hash, ID: c.key.ID, Name: c.name(), Method: number, Epoch: k.epoch, Hops: 1, Way: x.route}
	if k.from != nil {
		m.From, m.FromEpoch = frameRefOf(from.ref()), k.fence
	}
	h.postKey, h.head, h.uses = k, m.AppendHead(h.head[:0]), 0
	return h
}

// remoteSender returns the sender and epoch that a message to another node names. It returns nil
// for an actor that is bound to this node.
func remoteSender(from *cell) (*cell, uint64) {
	if from == nil || !from.kind.clustered {
		return nil, 0
	}
	return from, from.epoch.Load()
}

// directRoute lets one sender's one-way messages for one method go to the connection without taking
// the turn of the remote cell. It is immutable except for its atomic fields.
//
//   - D5: A frame on a direct route precedes everything that a later consumer of the cell sends, in
//     particular a flush (D3). That consumer first sets over, and the connection's queue checks
//     over under its lock.
//   - D6: A direct route is used only while the cell is idle, so the sender's earlier messages have
//     left the mailbox.
type directRoute struct {
	postKey
	head []byte
	key  uint64
	link *peerLink
	// ownerAt is a copy of locationExt.ownerAt. After any new log entry, the route is unusable
	// until a turn has confirmed the owner.
	ownerAt atomic.Uint64
	over    atomic.Bool
}

// directRoute returns the route for a message of from with that method number, or nil if the sender
// has to take the turn.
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
	sameSender := w.from == from && w.fence == fence
	if !sameSender || w.ownerAt.Load() != c.kind.node.cluster.meta.Applied() || !asQueue(&c.queue).Idle() {
		return nil
	}
	return w
}

// keepDirectRoute is called on the turn after a message with the header h was sent. It confirms the
// direct route for h, or opens one if h has been used often enough.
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

// closeDirectRoutes closes the direct routes over a broken connection, so that further messages
// wait in their cells instead of in the connection's queue.
func (cl *cluster) closeDirectRoutes(l *peerLink) {
	for _, k := range cl.node.sortedKinds() {
		if !k.clustered {
			continue
		}
		k.registry.each(func(c *cell) {
			if x := c.ext.Load(); x == nil {
				return
			} else if w := x.direct.Load(); w != nil && w.link == l {
				c.pushSystem(func(*cell) {}) // run closes the route
			}
		})
	}
}

// closeDirectRoute makes senders take the turn again. The consumer calls it before it does anything
// else with a remote cell (D5).
func (x *cellExt) closeDirectRoute() {
	if w := x.direct.Load(); w != nil {
		w.over.Store(true)
		x.direct.Store(nil)
	}
}

// sendWindow is flow control for an actor on another node whose kind has the Wait policy. It counts
// the messages that were sent and may still be waiting for mailbox space there.
//
// When the window is half full, this node sends a capacity request, which the owner answers when
// all earlier messages are in the mailbox. When the window is full, this node stops sending until
// that reply. Messages then queue in the local cell, and senders block when that mailbox is full
// too.
//
// A capacity request is a flush with an argument. Nodes of protocol version 1 ignore the argument:
// they reply at once, and refuse messages that do not fit.
type sendWindow struct {
	mu     sync.Mutex
	link   *peerLink // the link to which the counts apply
	series int       // counts the changes of link
	sent   load
	acked  load          // the part of sent that is known to be in the mailbox
	asking bool          // a capacity request is in flight
	room   chan struct{} // closed at the next reply; nil if no sender waits

	// Only the consumer accesses these fields. A foreign cell has no consumer and does not use
	// them.
	paused *peerLink // the link on which sending is paused until the reply
	urgent int       // how many messages may be sent despite a full window
}

// load is an amount of messages.
type load struct{ messages, bytes int64 }

const (
	windowMessages = 1024
	windowBytes    = 1 << 20
)

// withinLocked reports whether less than 1/part of the window is in use.
func (d *sendWindow) withinLocked(part int64) bool {
	return part*(d.sent.messages-d.acked.messages) < windowMessages && part*(d.sent.bytes-d.acked.bytes) < windowBytes
}

// full reports whether the window for link is full. If so, room is closed when that may have
// changed.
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

// count adds a message that was sent over link. It reports whether the caller must start a capacity
// request, and the series to which that request belongs.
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

// answered records that the amount in has reached the mailbox. It reports whether another request
// is needed at once.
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

// wakeLocked wakes the senders that wait for the window.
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

// sentAhead counts a message to another node in the cell's window. It is called for kinds with the
// Wait policy.
func (c *cell) sentAhead(link *peerLink, epoch uint64, bytes int) {
	x := c.extra()
	if x.window.Load() == nil {
		x.window.CompareAndSwap(nil, new(sendWindow))
	}
	if series, ask := x.window.Load().count(link, bytes); ask {
		c.kind.node.cluster.spawn(func() { c.askForRoom(link, epoch, series) })
	}
}

// askForRoom sends capacity requests over link until less than half of the window is in use.
func (c *cell) askForRoom(link *peerLink, epoch uint64, series int) {
	cl, x := c.kind.node.cluster, c.extra()
	for again := true; again; {
		sent := x.window.Load().sentSoFar()
		for {
			err := cl.ask(cl.ctx, envelope{m: flushMethod, words: [3]uint64{askForRoom}}, link, c, epoch, 0, cl.node.cfg.CallTimeout)
			transient := errors.Is(err, ErrTimeout) || errors.Is(err, ErrBackpressure)
			if !transient || !cl.alive(link.session) || cl.ctx.Err() != nil {
				break // after any other error, none of the messages is still waiting there
			}
			cl.sleep(flushPause)
		}
		again = x.window.Load().answered(series, sent)
		if x.foreign == "" {
			c.pushSystem((*cell).resumeSending)
		}
	}
}

// askForRoom in words[0] marks a flush as a capacity request.
const askForRoom = 1

// wantsRoom reports whether e is a capacity request.
func (e *envelope) wantsRoom() bool { return e.m == flushMethod && e.words[0] == askForRoom }

// answerRoom replies to a capacity request when all earlier messages are in the mailbox. If gather
// has taken them out, it replies when they have been handled.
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

// resumeSending ends the pause after a reply to a capacity request.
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

// sendUnpaused sends all queued messages regardless of the window, because a flush waits behind
// them or the cell has to stop.
func (c *cell) sendUnpaused() {
	if x := c.extra(); x.pausing() {
		x.window.Load().urgent = c.depth() + len(x.again)
		c.resumeSending()
	}
}

// waitForRoomThere blocks the sender while the window of a foreign cell is full. Such a cell has no
// consumer, so it cannot queue messages.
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
