// SPDX-License-Identifier: MIT

// Mailboxes: the bounded queue of each actor, and what happens when it is full.
//
// A mailbox has two lanes. Messages go into a lock-free queue, or into a ring if the kind has
// DropOldest, and are bounded by count and by bytes. Timers, continuations and the node's own work
// go into the system lane, which is unbounded; see mailbox_lane.go. Any goroutine may push.
// Only the cell's consumer pops (A1 in mailbox_cell.go).
//
// A push can fail in two ways. If the mailbox is closed, the actor has ended, and the sender looks
// up the cell again. If it is full, the kind's Overflow policy decides. Under Wait, the message
// joins a waitQueue, which must neither reorder a sender's messages nor miss a wake-up (K1 to K3).

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/core/registry"
	"github.com/troupe-go/troupe/internal/loglimit"
)

// Overflow is the backpressure policy of a mailbox: what happens to a message when the mailbox
// is full.
type Overflow uint8

const (
	// Refuse returns ErrMailboxFull to the sender, and logs a warning once a minute for each kind. It is the
	// default. While a large mailbox is more than half full, about 1 in 60 sends on its node pauses for 1 ms.
	// Timers, and actors that have called Every, never pause.
	Refuse Overflow = iota
	// DropOldest dead-letters the oldest message to free space. Use it for state updates, where
	// only the newest matters.
	DropOldest
	// Wait blocks the sender until the mailbox has space or the sender's context ends. Without
	// a deadline, the limit is Config.CallTimeout. Two actors that wait for each other's
	// mailbox block until that limit. A sender on another node can be about 1,000 messages or 1
	// MiB ahead before it blocks. Publish never blocks.
	Wait
)

// MailboxLimit bounds the number of messages that wait for an actor. Defaults
// to DefaultMailboxLimit, 65,536; -1 means no bound.
func MailboxLimit(messages int) Option {
	return option("MailboxLimit", func(c *kindConfig) error { c.limit = messages; return atLeast(messages, -1) })
}

// MailboxBytes bounds the bytes of the messages that wait for an actor: the
// envelope and the strings and slices directly among the arguments. Defaults
// to DefaultMailboxBytes, 64 MiB; -1 means no bound. It does not apply to DropOldest.
func MailboxBytes(bytes int64) Option {
	return option("MailboxBytes", func(c *kindConfig) error { c.limitBytes = bytes; return atLeast(int(min(bytes, 1)), -1) })
}

// OnFull chooses what a full mailbox does. Defaults to Refuse.
func OnFull(o Overflow) Option {
	return option("OnFull", func(c *kindConfig) error {
		c.overflow = o
		if o > Wait {
			return fmt.Errorf("unknown overflow policy %d", o)
		}
		return nil
	})
}

// everFits reports whether e would fit into an empty mailbox of the kind.
func (k *kind) everFits(e *envelope) bool {
	return k.limitBytes < 0 || e.ptr == nil || e.payloadBytes() <= k.limitBytes
}

// mailbox holds an actor's address and everything that is queued for the actor. It is always the
// first field of a cell.
//
// A cell has three cache lines. The first one has the fields before queue, which senders and the consumer mostly read.
// Senders write the second one, and the consumer the third. Otherwise each message would move further lines between CPUs.
type mailbox struct {
	key registry.Entry // must be the first field; see cellOf
	// sys is the system lane, a stack of continuations, timer firings and stop requests. It is
	// unbounded and runs before the queue.
	sys   atomic.Pointer[sysMsg]
	kind  *kind                   // has the bounds and the overflow policy
	ext   atomic.Pointer[cellExt] // rarely needed fields, including mailboxExt
	where atomic.Uint32           // in a cluster: a hint for senders, see cluster_directory.go
	held  atomic.Uint32           // 1 while the cell waits without a consumer (see hold), or tapWaits
	epoch atomic.Uint64           // fencing epoch of the activation; written on the turn
	init  initFunc                // the init function passed to Spawn, or nil; constant

	queue queueState // its Charged counts bytes against MailboxBytes
}

// queueState and ringState have the fields of the generic types, but not their methods, which every
// package that uses a Node would compile again. See "Compile time" in docs/contributing/tests.md.
type (
	queueState mpsc.Queue[envelope]
	ringState  mpsc.Ring[envelope]
)

// asQueue and asRing convert a state for a method call. Unlike a function, a conversion does not
// count against the caller's inlining budget.
type (
	asQueue = *mpsc.Queue[envelope]
	asRing  = *mpsc.Ring[envelope]
)

// cell returns the cell whose first field is b. Storing a pointer would cost 16 bytes per actor.
func (b *mailbox) cell() *cell { return (*cell)(unsafe.Pointer(b)) }

// This does not compile unless a cell begins with its mailbox, and that with its key.
var _ [0]struct{} = [unsafe.Offsetof(cell{}.mailbox) + unsafe.Offsetof(mailbox{}.key)]struct{}{}

// ref returns the actor's Ref.
func (b *mailbox) ref() Ref {
	r := Ref{Kind: b.kind.name, ID: b.key.ID, Name: b.name()}
	if b.kind.class == classLocal || b.kind.class == classPool {
		r.Node = b.kind.node.name
		if x := b.ext.Load(); x != nil && x.foreign != "" {
			r.Node = x.foreign
		}
	}
	return r
}

// name returns the string key, or "" if the key is an integer.
func (b *mailbox) name() string { return b.key.Name() }

// extra returns the cell's cellExt, making it on first use. Any goroutine may
// call it.
func (b *mailbox) extra() *cellExt {
	if x := b.ext.Load(); x != nil {
		return x
	}
	b.ext.CompareAndSwap(nil, new(cellExt))
	return b.ext.Load()
}

// afterPush schedules the cell or yields, as the result of a successful push requires.
func (b *mailbox) afterPush(r mpsc.PushResult, from *cell) {
	switch r {
	case mpsc.PushedFirst:
		b.cell().start(&job{}, from)
	case mpsc.PushedAhead:
		// The sender is far ahead of the actor. Let the actor run while its messages are still in
		// the CPU cache.
		runtime.Gosched()
	}
}

// senderPause is how long a sender sleeps when it begins a segment of a queue that is more than half full.
// With the default limit, a consumer can thus go without a CPU for 0.5 s before one sender fills its mailbox.
const senderPause = time.Millisecond

// slowSender is called after PushedAhead by a sender that may block. from is the sending actor, or nil.
func (b *mailbox) slowSender(from *cell) {
	from.beforeBlocking()
	k := b.kind
	isFilling := k.overflow == Refuse && k.limit > 0 && asQueue(&b.queue).Len() > k.limit/2
	if !isFilling || from == b.cell() || delaysTimer(from) {
		runtime.Gosched() // let the actor run while its messages are still in the CPU cache
		return
	}
	time.Sleep(senderPause)
}

// delaysTimer reports whether a pause of the sender would delay a tick or a running timer. A timer can also send as the
// node, or through an Inline actor. from may be nil.
func delaysTimer(from *cell) bool {
	ticks := from != nil && from.timers&usesEvery != 0
	return ticks || calledBy((*cell).runTimerFunc)
}

// Every sender calls push, and then full if the result is Full. full applies the kind's Overflow
// policy. The callers differ in what waits under the Wait policy: sending.route blocks the sender,
// deliver queues only the message, and offer refuses the message. The fast path of Post and
// pushMany push directly, and fall back to these functions.

// push appends e if the kind's bounds allow it and no other message waits for space.
func (b *mailbox) push(e *envelope) mpsc.PushResult {
	if b.hasWaiters() {
		return mpsc.Full // K1
	}
	return b.insert(e)
}

// hasWaiters reports whether a message waits for space.
func (b *mailbox) hasWaiters() bool {
	if b.kind.overflow != Wait {
		return false
	}
	x := b.ext.Load()
	return x != nil && x.hasWaiters()
}

// insert is push without the check for waiters.
func (b *mailbox) insert(e *envelope) mpsc.PushResult {
	k := b.kind
	if k.direct {
		if k.limitBytes < 0 {
			return asQueue(&b.queue).Push(e)
		}
		return b.pushSized(e, e.payloadBytes())
	}
	r, oldest, evicted := asRing(b.extra().ring).Push(*e)
	if evicted {
		k.discard(b.ref(), &oldest, CountDropOldest, ErrMailboxFull)
	}
	return r
}

// pushSized pushes a message whose strings and slices have n bytes, and charges them against MailboxBytes.
func (b *mailbox) pushSized(e *envelope, n int64) mpsc.PushResult {
	if n == 0 {
		return asQueue(&b.queue).Push(e)
	}
	b.extra() // the consumer subtracts the bytes only if the cell has a cellExt
	if b.queue.Charged.Add(n) > b.kind.limitBytes {
		b.queue.Charged.Add(-n)
		return mpsc.Full
	}
	r := asQueue(&b.queue).Push(e)
	if !r.OK() {
		b.queue.Charged.Add(-n)
	}
	return r
}

// pushSizedOrAcquire is pushSized for the fast path of Post. A message for an idle actor is never queued, so it is not
// charged, and the actor needs no cellExt.
func (b *mailbox) pushSizedOrAcquire(e *envelope, n int64) mpsc.PushResult {
	if n <= b.kind.limitBytes && asQueue(&b.queue).TryAcquire() {
		return mpsc.Acquired
	}
	if b.hasWaiters() {
		return mpsc.Full // small messages would keep a large one waiting
	}
	return b.pushSized(e, n)
}

// pusher describes the origin of a message that has found the mailbox full.
type pusher struct {
	waits waitPolicy
	ctx   context.Context // the sender's context, or nil
	from  *cell           // the sending actor, or nil
}

// waitPolicy says what waits for space if the kind's Overflow is Wait.
type waitPolicy uint8

const (
	noWait waitPolicy = iota
	senderWaits
	messageWaits
)

// full applies the overflow policy to a message that did not fit. If it returns closed (the cell
// has ended meanwhile) or an error, the caller still owns the message. An actor never waits for its
// own mailbox.
func (b *mailbox) full(e *envelope, by pusher) (closed bool, err error) {
	k := b.kind
	switch {
	case !k.everFits(e):
		return false, b.refuse(e, fmt.Errorf("%w: the message exceeds MailboxBytes, %d", ErrTooLarge, k.limitBytes))
	case k.overflow != Wait || by.waits == noWait || by.from == b.cell():
	case by.waits == senderWaits:
		return b.waitForRoom(by.ctx, by.from, e)
	default:
		switch b.addWaiter(&waiter{e: *e, bytes: e.payloadBytes()}) {
		case mpsc.Closed:
			return true, nil
		case mpsc.Pushed:
			return false, nil
		}
	}
	return false, b.refuse(e, ErrMailboxFull)
}

// refuse counts and dead-letters a message that the mailbox did not accept, and returns err.
func (b *mailbox) refuse(e *envelope, err error) error {
	if e.m == flushMethod || e.isTopicTouch() {
		return err // an internal message, which its sender repeats
	}
	letter := DeadLetter{To: b.ref(), Method: e.m.Info().Name, Reason: err}
	if e.meta != nil {
		letter.From = e.meta.from
	}
	b.kind.count(CountDropFull, 1)
	b.kind.node.deadLetter(letter)
	b.kind.warnOfRefusal(letter)
	return err
}

// warnOfRefusal logs at most one refusal of the kind in loglimit.Every. It takes no lock, because all
// senders call it while a mailbox is full.
func (k *kind) warnOfRefusal(letter DeadLetter) {
	now, next := k.node.now(), k.nextRefusalLog.Load()
	if now < next || !k.nextRefusalLog.CompareAndSwap(next, now+int64(loglimit.Every)) {
		return
	}
	k.node.log.Warn("troupe: mailbox full, message refused", "actor", letter.To, "method", letter.Method, "err", letter.Reason,
		"refused_total", k.total(CountDropFull),
		"remedy", "raise MailboxLimit or MailboxBytes, or use OnFull(Wait) for a stream; a one-way sender on another node gets no error")
}

// deliver queues a message for a caller that must not block, such as a connection's reader or a
// timer. It takes ownership of the message, and refuses it if there is no space. An error means
// that the actor no longer exists. The message is then dropped, and the caller of deliver must
// report that.
func (b *mailbox) deliver(e envelope) error {
	for {
		closed, err := false, error(nil)
		switch b.push(&e) {
		case mpsc.PushedFirst:
			b.cell().schedule()
		case mpsc.Full:
			closed, err = b.full(&e, pusher{waits: messageWaits})
		case mpsc.Closed:
			closed = true
		}
		switch {
		case err != nil:
			e.refused(err)
			return nil
		case !closed:
			return nil
		}
		next, err := b.kind.resolve(b.ref())
		if err != nil {
			e.m.drop(e)
			return err
		}
		b = &next.mailbox
		if e.meta == nil {
			continue
		}
		if r, ok := e.meta.remote.(*remoteReply); ok {
			r.target = next
		}
	}
}

// offer queues a message if there is space, and otherwise refuses it. It never waits.
func (b *mailbox) offer(e envelope) {
	switch r := b.push(&e); r {
	case mpsc.Full:
		_, err := b.full(&e, pusher{})
		e.refused(err)
	case mpsc.Closed:
		b.discard(&e, CountDropStopped, ErrActorStopped)
	default:
		b.afterPush(r, nil)
	}
}

// waitQueue holds the messages that wait for space in a full mailbox under the Wait policy, in
// arrival order. A local sender blocks while its message waits. A message from another node waits
// without a goroutine, because the connection's reader must go on serving other actors.
//
//   - K1: While the wait queue is not empty, push treats the mailbox as full, so a new message
//     cannot overtake a waiting one from the same sender. On a standalone node, the fast path of Post
//     skips this check, because a local sender is blocked for as long as its earlier message waits.
//     In a cluster, the sender may have moved here after it sent that message.
//   - K2: No message keeps waiting while the mailbox is empty. A new waiter first becomes visible
//     in mailboxExt.waiters, and then retries if the mailbox is at most half full. The consumer
//     checks for waiters while it pops, and again after it has gone idle. So one of the two sees
//     the other. A timer admits waiters if the consumer has slowed down between two checks.
//   - K3: A mailbox that has a wait queue is closed only under that queue's lock, and only while
//     the queue is empty. Closing therefore never strands a waiter. If the wait queue is created
//     during the close, its first waiter finds the mailbox closed (see addWaiter).
type waitQueue struct {
	mu        sync.Mutex
	queue     []*waiter
	bytes     int64        // total size of the messages from other nodes
	closed    bool         // the mailbox is closed
	timed     bool         // the timer of admitLater is armed
	since     atomic.Int64 // node time of the first waiter or of the last admitWaiters; written under mu
	checkedAt int64        // node time of the consumer's last maybeAdmitWaiters
}

// waiter is a message in a waitQueue.
type waiter struct {
	e envelope
	// admitted wakes a blocked sender: true means that the message is in the mailbox, and false
	// that the cell is gone. It is nil for a message without a blocked sender.
	admitted chan bool
	bytes    int64
}

// hasWaiters reports whether a message waits for space.
func (x *cellExt) hasWaiters() bool { return x.waiters.Load() > 0 }

// addWaiter adds a message to the wait queue. It returns Full if too many messages wait already,
// Closed if the cell is gone, and Pushed otherwise.
func (b *mailbox) addWaiter(w *waiter) mpsc.PushResult {
	x := b.extra()
	if x.waitQueue.Load() == nil {
		x.waitQueue.CompareAndSwap(nil, new(waitQueue))
	}
	l := x.waitQueue.Load()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return mpsc.Closed
	}
	if w.admitted == nil && !b.canAddWaiter(l, w.bytes) {
		return mpsc.Full
	}
	if len(l.queue) == 0 {
		l.since.Store(b.kind.node.now())
	}
	l.queue = append(l.queue, w)
	x.waiters.Store(int32(len(l.queue)))
	l.bytes += w.bytes
	l.admitLater(b)
	if asQueue(&b.queue).Len() <= b.kind.limit/2 { // otherwise the consumer has messages to pop before it goes idle
		l.admit(b) // K2
	}
	if l.closed && w.admitted == nil {
		return mpsc.Closed // the mailbox was closed before this wait queue existed
	}
	return mpsc.Pushed
}

// canAddWaiter bounds the waiting messages from other nodes. Each node normally stays within its
// sendWindow. The extra allowance of one mailbox is for nodes of protocol version 1, which have no
// window, and for messages that a node must forward without a pause.
func (b *mailbox) canAddWaiter(l *waitQueue, bytes int64) bool {
	k, nodes := b.kind, 1
	if cl := k.node.cluster; cl != nil {
		nodes += len(cl.view.Load().session)
	}
	return len(l.queue) < nodes*windowMessages+k.limit && (k.limitBytes < 0 || l.bytes+bytes <= int64(nodes)*windowBytes+k.limitBytes)
}

// admit moves waiting messages into the mailbox while there is space. The caller holds l.mu.
func (l *waitQueue) admit(b *mailbox) {
	n, first := 0, false
	for ; n < len(l.queue); n++ {
		w := l.queue[n]
		if w.e.wantsRoom() && !b.extra().gathered.Load() {
			w.e.meta.remote.reply(flushMethod, nil, nil)
			continue
		}
		r := b.insert(&w.e)
		if r == mpsc.Full {
			break
		}
		if r == mpsc.Closed {
			l.closed = true
		}
		first = first || r == mpsc.PushedFirst
		l.bytes -= w.bytes
		if w.admitted != nil {
			w.admitted <- r.OK()
		}
	}
	if n == 0 {
		return
	}
	clear(l.queue[:n])
	if l.queue = l.queue[n:]; len(l.queue) == 0 {
		l.queue = nil
	}
	b.extra().waiters.Store(int32(len(l.queue)))
	if first {
		b.cell().schedule()
	}
}

// admitLater arms a timer that admits waiters if the consumer does not. After fast turns the
// consumer checks rarely (see maybeAdmitWaiters), even if its next turns are slow. The caller holds
// l.mu.
func (l *waitQueue) admitLater(b *mailbox) {
	if l.timed || len(l.queue) == 0 {
		return
	}
	l.timed = true
	time.AfterFunc(4*admitEvery, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.timed = false
		l.admit(b)
		l.admitLater(b)
	})
}

// leave removes a waiter whose sender has given up. It reports false if the waiter is no longer in
// the queue.
func (l *waitQueue) leave(b *mailbox, w *waiter) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, other := range l.queue {
		if other == w {
			l.queue = append(l.queue[:i:i], l.queue[i+1:]...)
			b.extra().waiters.Store(int32(len(l.queue)))
			return true
		}
	}
	return false
}

// releaseSenders is called when the cell ends. Blocked senders wake up and look up the next cell of
// the id. The other waiters stay, and are refused together with the messages in the mailbox.
func (l *waitQueue) releaseSenders(b *mailbox) {
	l.mu.Lock()
	defer l.mu.Unlock()
	left := l.queue[:0]
	for _, w := range l.queue {
		if w.admitted == nil {
			left = append(left, w)
		} else {
			w.admitted <- false
		}
	}
	clear(l.queue[len(left):])
	l.queue = left
	b.extra().waiters.Store(int32(len(left)))
}

// admitWaiters moves waiting messages into the mailbox. Only the consumer calls it.
func (x *cellExt) admitWaiters(b *mailbox) {
	l := x.waitQueue.Load()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.since.Store(b.kind.node.now())
	l.admit(b)
}

// admitEvery is how often waiters are admitted while the mailbox is more than half full. Otherwise
// they are admitted at once. Admitting in groups is cheaper, because each admission may cause a
// goroutine switch.
const admitEvery = 5 * time.Millisecond

// maybeAdmitWaiters is called by the consumer after a pop, while there are waiters. The check costs
// as much as a short turn, so a fast actor makes it once in about 64 messages, and a slow actor
// after every message.
func (x *cellExt) maybeAdmitWaiters(b *mailbox) {
	l := x.waitQueue.Load()
	now := b.kind.node.now()
	x.stride = 0
	if now-l.checkedAt < int64(admitEvery/64) {
		x.stride = int32(min(64, b.kind.limit/4))
	}
	x.skip = x.stride
	l.checkedAt = now
	if asQueue(&b.queue).Len() <= b.kind.limit/2 || now-l.since.Load() > int64(admitEvery) {
		x.admitWaiters(b)
	}
}

// tryClose closes the mailbox if both it and the wait queue are empty (K3).
func (l *waitQueue) tryClose(b *mailbox) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) > 0 || !asQueue(&b.queue).TryClose() {
		return false
	}
	l.closed = true
	return true
}

// waitForRoom blocks a local sender until e is in the mailbox or the wait times out. It reports
// closed if the cell is gone. After closed or an error, the caller still owns the message.
func (b *mailbox) waitForRoom(ctx context.Context, from *cell, e *envelope) (closed bool, err error) {
	ctx, cancel := b.kind.node.waitContext(ctx)
	defer cancel()
	from.beforeBlocking()
	w := &waiter{e: *e, admitted: make(chan bool, 1)}
	if b.addWaiter(w) == mpsc.Closed {
		return true, nil
	}
	select {
	case in := <-w.admitted:
		return !in, nil
	case <-ctx.Done():
	}
	if !b.extra().waitQueue.Load().leave(b, w) {
		return !<-w.admitted, nil
	}
	return false, b.refuseAfterWait(e)
}

// waitContext returns the context of a sender's wait for mailbox space. If ctx is nil or has no
// deadline, the wait ends after Config.CallTimeout.
func (n *Node) waitContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if ctx == nil {
		ctx = n.base
	}
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, n.cfg.CallTimeout)
}

// refuseAfterWait refuses e after its sender's wait has timed out or was canceled.
func (b *mailbox) refuseAfterWait(e *envelope) error {
	err := b.refuse(e, ErrMailboxFull)
	if b.kind.node.base.Err() != nil {
		return ErrStopped
	}
	return err
}

// inlineBytes is the size of argument structs that travel inside the envelope.
// Together with the other fields and the queue's own word an envelope fills
// one 64-byte cache line.
const inlineBytes = 24

// envelope is one message in a mailbox. It is copied by value. The holder of the envelope owns the
// arguments, and must release them exactly once, by Method.invoke or Method.drop.
type envelope struct {
	m erased
	// meta is nil for a plain local send: no reply, no chain, no trace.
	meta *meta
	// ptr points to the argument struct, which comes from the method's pool unless words[0] is
	// slabArgs or sharedArgs. For inline arguments, ptr is their leading pointer, or nil if they have none.
	ptr unsafe.Pointer
	// words holds inline arguments: up to inlineBytes without pointers, which follow the leading
	// pointer if there is one. For example, a string or slice and a number fit.
	words [inlineBytes / 8]uint64
}

func (e *envelope) payloadBytes() int64 { return e.m.payloadBytes(e.ptr, e.words[0]) }

// slabArgs marks arguments from an argSlab.
const slabArgs = 1

// sharedArgs marks arguments that several envelopes have. Nothing modifies or releases them.
const sharedArgs = 2

// pooled reports whether the arguments go back to the method's pool.
func (e *envelope) pooled() bool { return e.ptr != nil && e.words[0] != slabArgs }

// argSlab is preallocated space for the arguments of consecutive messages from another node to one
// method. A slab is cheaper than the method's pool here, because the worker returns arguments to
// the pool on a different CPU than the one that decodes them.
type argSlab struct {
	next unsafe.Pointer // the next free *A, zeroed
	left int            // free entries, including next
	want int            // upper bound on the messages still to be decoded
}

// maxSlab limits the entries of a slab, because one queued message keeps the whole slab alive.
const maxSlab = 32

// meta is the metadata of a message. It is immutable once the message is sent, because the one-way
// messages of a sender share one meta. The exception is call, whose protocol is in call.go.
type meta struct {
	// call is the local caller that waits for the reply, nil otherwise.
	call *call
	// remote answers a caller on another node, nil otherwise.
	remote replier
	// chain lists the actors that wait for this message, innermost first.
	chain *chainLink
	// deadline is in node time (Node.now), 0 when there is none yet.
	deadline int64
	// from names the sender if it is an actor, and fromEpoch is the epoch of its activation. For a
	// message from another node, fromSession is the session under which the sender's node sent it.
	from        Ref
	fromEpoch   uint64
	fromSession uint64
	// toEpoch is the target's epoch as the sending node knows it. hops counts the connections that
	// the message has crossed; it is 0 for a local message.
	toEpoch uint64
	hops    uint64
	// route is the route number at the sender's node. path has the route numbers of the nodes that
	// forwarded the message, eight bytes each. See D9 in cluster_order.go.
	route uint64
	path  string
	// trace is the W3C trace context, nil when there is none.
	trace *TraceContext
	// queued is the node time at which a traced message was sent or has arrived.
	queued int64
	// tries counts the deliveries that ended in a panic.
	tries int
	// client reports that the message entered the cluster with AccessClient.
	client bool
	// reply is for a caller on this node.
	reply replyForm
	// bounces counts the fallbacks in a row that have led to the message; see virtual_bounces.go.
	bounces uint8
	// isLate reports that the message has arrived after its sender's next activation has begun (D14).
	isLate bool
}

// replier sends the outcome of a call back to another node. It takes ownership of the reply; err is
// nil on success.
type replier interface {
	reply(m erased, reply unsafe.Pointer, err error)
	// moved makes the caller look up the owner again and repeat the call.
	moved(m erased)
}

func (b *mailbox) tryAcquire() bool {
	if x := b.ext.Load(); x != nil && x.ring != nil {
		return asRing(x.ring).TryAcquire()
	}
	return asQueue(&b.queue).TryAcquire()
}

func (b *mailbox) tryIdle() bool {
	if x := b.ext.Load(); x != nil && x.ring != nil {
		return asRing(x.ring).TryIdle()
	}
	return asQueue(&b.queue).TryIdle()
}

func (b *mailbox) tryClose() bool {
	x := b.ext.Load()
	switch {
	case x == nil:
	case x.backlog.Load().len() > 0:
		return false
	case x.ring != nil:
		return asRing(x.ring).TryClose()
	case x.waitQueue.Load() != nil:
		return x.waitQueue.Load().tryClose(b)
	}
	return asQueue(&b.queue).TryClose()
}

func (b *mailbox) pop(e *envelope) mpsc.PopResult {
	x := b.ext.Load()
	if x == nil {
		r := asQueue(&b.queue).Pop(e)
		if x = b.ext.Load(); x != nil && r == mpsc.Popped { // the sender has just made it, and may have charged bytes
			x.took(b, e)
		}
		return r
	}
	if b.kind.stepsLast {
		return backlogOf(b).pop(e)
	}
	return x.pop(b, e)
}

// discard refuses, counts and dead-letters a message that will not be handled.
func (b *mailbox) discard(e *envelope, reason Counter, err error) {
	b.kind.discard(b.ref(), e, reason, err)
}

func (k *kind) discard(to Ref, e *envelope, reason Counter, err error) {
	if e.m == flushMethod || e.isTopicTouch() {
		e.refused(err) // see refuse
		return
	}
	k.count(reason, 1)
	handler := e.m.Info()
	letter := DeadLetter{To: to, Method: handler.Name, Reason: err}
	if e.meta != nil {
		letter.From = e.meta.from
	}
	isCall := e.isCall()
	e.refused(err)
	if isCall {
		k.node.deadLetter(letter)
	} else {
		k.dropOneWay(handler.Number, letter)
	}
}

// refused reports err to the caller that waits for e, if there is one, and releases e.
func (e *envelope) refused(err error) {
	if e.meta != nil {
		answer(e.m, e.meta, nil, &refusal{err})
	}
	e.m.drop(*e)
	*e = envelope{}
}

// refuseAll refuses every message in the mailbox with err. It waits for pending slots, whose
// producers are about to write them.
func (b *mailbox) refuseAll(reason Counter, err error) {
	var e envelope
	for {
		switch b.pop(&e) {
		case mpsc.Popped:
			b.discard(&e, reason, err)
		case mpsc.Pending:
			runtime.Gosched()
		case mpsc.Empty:
			return
		}
	}
}

// depth returns the number of queued messages, including those that wait for space.
func (b *mailbox) depth() int {
	x := b.ext.Load()
	switch {
	case x == nil:
		return asQueue(&b.queue).Len()
	case x.ring != nil:
		return asRing(x.ring).Len() + x.backlog.Load().len()
	}
	return asQueue(&b.queue).Len() + int(x.waiters.Load()) + x.backlog.Load().len()
}

// pop is mailbox.pop for a mailbox that has a cellExt.
func (x *cellExt) pop(b *mailbox, e *envelope) mpsc.PopResult {
	if x.ring != nil {
		return asRing(x.ring).Pop(e)
	}
	r := asQueue(&b.queue).Pop(e)
	if r == mpsc.Empty && x.hasWaiters() {
		x.admitWaiters(b)
		r = asQueue(&b.queue).Pop(e)
	}
	if r == mpsc.Popped {
		x.took(b, e)
	}
	return r
}

// took updates the byte count and checks for waiters after a pop.
func (x *cellExt) took(b *mailbox, e *envelope) {
	if mayBeCharged := e.ptr != nil && b.kind.limitBytes >= 0; mayBeCharged || x.freed > 0 {
		// Freed bytes are subtracted in batches, to save atomic operations. A batch ends when no
		// further message is ready, or before it is large enough for a sender to notice.
		x.freed += e.payloadBytes()
		if x.freed > 0 && (!asQueue(&b.queue).Ready() || x.freed > b.kind.limitBytes/64) {
			b.queue.Charged.Add(-x.freed)
			x.freed = 0
		}
	}
	if x.skip > 0 {
		x.skip--
	} else if x.hasWaiters() {
		x.maybeAdmitWaiters(b)
	} else {
		x.skip = x.stride / 4
	}
}

// deliverMany is deliver for several one-way messages.
func (b *mailbox) deliverMany(es []envelope) {
	n := 0
	if b.kind.direct {
		n = b.pushMany(es)
	}
	for _, e := range es[n:] {
		m := e.m
		if err := b.deliver(e); err != nil {
			b.kind.lost(b.ref(), m.Info().Number, err)
		}
	}
}

// pushMany pushes messages into the mailbox of a direct kind, and returns how many it accepted. The
// caller pushes the rest one by one, which yields the reason for each refusal.
func (b *mailbox) pushMany(es []envelope) int {
	size, limit, x := int64(0), b.kind.limitBytes, b.extra()
	if x.hasWaiters() {
		return 0 // K1
	}
	if limit >= 0 {
		size = payloadSum(es)
	}
	if size > 0 && b.queue.Charged.Add(size) > limit {
		b.queue.Charged.Add(-size)
		return 0
	}
	n, first, r := asQueue(&b.queue).PushMany(es)
	if size > 0 && !r.OK() {
		b.queue.Charged.Add(-payloadSum(es[n:]))
	}
	if first {
		b.cell().schedule()
	}
	if r == mpsc.PushedAhead {
		runtime.Gosched() // let the actor run while its messages are still in the CPU cache
	}
	return n
}

func payloadSum(es []envelope) (n int64) {
	for i := range es {
		n += es[i].payloadBytes()
	}
	return n
}

// mailboxExt holds the mailbox fields for byte limits, DropOldest and waiting messages.
type mailboxExt struct {
	// ring replaces the queue in kinds that drop the oldest. Constant.
	ring *ringState
	// freed is the part of queue.Charged that the consumer has popped but not yet subtracted.
	freed int64
	// waiters is the length of the wait queue, written under its lock. It is stored here because
	// the consumer reads it on the hot path.
	waiters atomic.Int32
	// skip is how many more messages the consumer pops before it checks for waiters. stride is the
	// value that skip is reset to; it is 0 if turns are slow.
	skip, stride int32
	// gathered reports that gather has moved the mailbox's messages into again. The mailbox then
	// has space, but capacity requests of other nodes must wait: those nodes would fill it a second
	// time.
	gathered atomic.Bool
	// waitQueue and window are nil until they are needed. window limits what this node sends to an
	// actor on another node; see cluster_remote.go.
	waitQueue atomic.Pointer[waitQueue]
	window    atomic.Pointer[sendWindow]
	// backlog is nil unless the kind has StepsLast.
	backlog atomic.Pointer[txBacklog]
	again   []envelope    // messages to handle first when the cell stops waiting
	rest    []envelope    // messages that a running resume has not handled yet
	delayed *delayedTurns // nil unless the actor is lagging; see mailbox_lane.go
}
