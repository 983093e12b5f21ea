// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/mpsc"
)

// Overflow is the backpressure policy of a mailbox: what happens to a message when the mailbox
// is full.
type Overflow uint8

const (
	// Refuse returns ErrMailboxFull to the sender. It is the default.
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

// everFits reports whether an empty mailbox of the kind has room for e.
func (k *kind) everFits(e *envelope) bool {
	return k.limitBytes < 0 || e.ptr == nil || e.payloadBytes() <= k.limitBytes
}

// mailbox is the address of an actor and all that waits for it: a queue or a ring, bounded by
// count and bytes, the line of those who wait for room, and the system lane. It is always the
// first field of a cell. Any goroutine may push; to take out is the consumer's part (A1).
type mailbox struct {
	queue queueState
	// sys is the system lane: continuations, timers of one's own, stop. It has
	// no bound, is never refused and goes before the queue.
	sys  atomic.Pointer[sysMsg]
	kind *kind // has the bounds, and says what a full one does
	id   int64
	ext  atomic.Pointer[cellExt] // what most actors do not need; mailboxExt is the mailbox's part
}

// queueState and ringState have the fields of the generic types, but not their methods, which every
// package that uses a Node would compile again. See "Compile time" in CONTRIBUTING.md.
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

// cell returns the cell that begins with b: a pointer to it would cost every actor 16 bytes.
func (b *mailbox) cell() *cell { return (*cell)(unsafe.Pointer(b)) }

// This does not compile unless a cell begins with its mailbox.
var _ [0]struct{} = [unsafe.Offsetof(cell{}.mailbox)]struct{}{}

// ref returns the actor's Ref.
func (b *mailbox) ref() Ref {
	r := Ref{Kind: b.kind.name, ID: b.id, Name: b.name()}
	if b.kind.class == classLocal || b.kind.class == classPool {
		r.Node = b.kind.node.name
		if x := b.ext.Load(); x != nil && x.foreign != "" {
			r.Node = x.foreign
		}
	}
	return r
}

// name is the string key, empty when id is the key.
func (b *mailbox) name() string {
	if x := b.ext.Load(); x != nil {
		return x.name
	}
	return ""
}

// extra returns the cell's cellExt, making it on first use. Any goroutine may
// call it.
func (b *mailbox) extra() *cellExt {
	if x := b.ext.Load(); x != nil {
		return x
	}
	b.ext.CompareAndSwap(nil, new(cellExt))
	return b.ext.Load()
}

// afterPush follows up on a push that has succeeded.
func (b *mailbox) afterPush(r mpsc.PushResult, from *cell) {
	switch r {
	case mpsc.PushedFirst:
		b.cell().start(nil, from)
	case mpsc.PushedAhead:
		// A sender in a tight loop: let the actor run before its mailbox
		// leaves the cache.
		runtime.Gosched()
	}
}

// A message comes into a mailbox by push, and by full if push says Full: there stands
// what the kind's Overflow means, for all who bring messages. They differ in who waits
// for room: route blocks its caller, deliver lets the message wait, offer lets nobody.
// The fast paths of Post, and pushMany, push by themselves and leave the rest to these.

// push appends e under all the bounds of the kind.
func (b *mailbox) push(e *envelope) mpsc.PushResult {
	if b.kind.overflow == Wait {
		if x := b.ext.Load(); x != nil && x.hasWaiters() {
			return mpsc.Full // K1
		}
	}
	return b.insert(e)
}

// insert is push for those whose turn it is to get room.
func (b *mailbox) insert(e *envelope) mpsc.PushResult {
	k := b.kind
	if k.direct {
		if k.limitBytes < 0 {
			return asQueue(&b.queue).Push(e)
		}
		n := e.payloadBytes()
		if n == 0 {
			return asQueue(&b.queue).Push(e)
		}
		x := b.extra()
		if x.bytes.Add(n) > k.limitBytes {
			x.bytes.Add(-n)
			return mpsc.Full
		}
		r := asQueue(&b.queue).Push(e)
		if !r.OK() {
			x.bytes.Add(-n)
		}
		return r
	}
	r, oldest, evicted := asRing(b.extra().ring).Push(*e)
	if evicted {
		k.discard(b.ref(), &oldest, CountDropOldest, ErrMailboxFull)
	}
	return r
}

// pusher is who brings a message to a full mailbox.
type pusher struct {
	waits waitPolicy
	ctx   context.Context // that of a sender, or nil
	from  *cell           // the actor that sends, or nil
}

// waitPolicy says who waits for room, if the kind says Wait.
type waitPolicy uint8

const (
	noWait waitPolicy = iota
	senderWaits
	messageWaits
)

// full deals with a message for which there is no room. If the cell was closed
// meanwhile, or with an error, the message is still the caller's.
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

// refuse counts a message that did not get into the mailbox, and returns err.
func (b *mailbox) refuse(e *envelope, err error) error {
	if e.m == flushMethod || e.isTopicTouch() {
		return err // which is no message of a user, and comes again
	}
	letter := DeadLetter{To: b.ref(), Method: e.m.Info().Name, Reason: err}
	if e.meta != nil {
		letter.From = e.meta.from
	}
	b.kind.count(CountDropFull, 1)
	b.kind.node.deadLetter(letter)
	return err
}

// deliver puts a message into the mailbox for somebody who must not wait: the reader of
// a connection, a timer. It takes the message over and answers it if there is no room.
// An error says that there is no such actor any more; nobody was told.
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

// offer puts a message into the mailbox if there is room.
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

// waitQueue is where messages wait for room in a full mailbox, if the kind says Wait, in the
// order in which they came: those of this node with their senders, those of other nodes
// by themselves, because the reader of their connection has others to bring.
//
// K1: while somebody waits, nobody else gets room, but by the fast path of Post. So
// messages of one sender stay in order. K2: whoever joins tries again once it can be
// seen that he waits, unless half of the room is taken, and the consumer looks at the
// line after it has made room, at the latest when it has become idle, and a timer does it
// for one that has slowed down: so nobody waits beside an empty mailbox. K3: a mailbox is
// closed under the line's lock, and only while nobody waits.
type waitQueue struct {
	mu        sync.Mutex
	queue     []*waiter
	bytes     int64        // of messages from other nodes
	closed    bool         // with the mailbox
	timed     bool         // look will run
	since     atomic.Int64 // node time when the first has joined, or room was given; written under mu
	checkedAt int64        // node time of the consumer's last look
}

// waiter is a message in a line.
type waiter struct {
	e envelope
	// admitted tells the sender, who waits as well, whether the message is in the mailbox: if
	// not, the cell is gone. It is nil for a message that waits by itself.
	admitted chan bool
	bytes    int64
}

// hasWaiters reports whether somebody waits for room.
func (x *cellExt) hasWaiters() bool { return x.waiters.Load() > 0 }

// addWaiter lets a message wait for room. The result is Full if too many wait already,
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
	if asQueue(&b.queue).Len() <= b.kind.limit/2 { // otherwise there are messages to be taken out before it can be idle
		l.admit(b) // K2
	}
	if l.closed && w.admitted == nil {
		return mpsc.Closed // not by way of the line, which was new
	}
	return mpsc.Pushed
}

// canAddWaiter bounds what other nodes may have in line: each is told when to go on (see
// lead), but for those of version 1, and what a node passes on when it has to.
func (b *mailbox) canAddWaiter(l *waitQueue, bytes int64) bool {
	k, nodes := b.kind, 1
	if cl := k.node.cluster; cl != nil {
		nodes += len(cl.view.Load().session)
	}
	return len(l.queue) < nodes*windowMessages+k.limit && (k.limitBytes < 0 || l.bytes+bytes <= int64(nodes)*windowBytes+k.limitBytes)
}

// admit moves messages into the mailbox while there is room. The caller holds the lock.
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

// admitLater lets those in line in after a while, if the consumer has not: one that was quick
// looks seldom, also when its next turns take long. The caller holds the lock.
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

// leave takes a message whose sender has given up out of the line. It reports false if
// it has left before.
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

// releaseSenders makes the senders in line look for the next cell of the id, and lets the
// other messages share the fate of those in the mailbox.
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

// admitWaiters lets in who waits for room. It is called by the consumer.
func (x *cellExt) admitWaiters(b *mailbox) {
	l := x.waitQueue.Load()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.since.Store(b.kind.node.now())
	l.admit(b)
}

// admitEvery is how long those in line wait while less than half of the room is free.
// With more they are let in at once: in groups, because each may take a switch of goroutines.
const admitEvery = 5 * time.Millisecond

// maybeAdmitWaiters is called by the consumer for each message that it has taken out while
// somebody waits. To look costs as much as a short turn: a quick actor looks once in some
// 64 messages, a slow one each time.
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

// tryClose closes a mailbox that has a line (K3).
func (l *waitQueue) tryClose(b *mailbox) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) > 0 || !asQueue(&b.queue).TryClose() {
		return false
	}
	l.closed = true
	return true
}

// waitForRoom is for senders on this node. It reports that the cell is gone, and the
// message is still the caller's.
func (b *mailbox) waitForRoom(ctx context.Context, from *cell, e *envelope) (closed bool, err error) {
	ctx, cancel := b.kind.node.waitContext(ctx)
	defer cancel()
	if from != nil {
		from.turn.handOn()
	}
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

// waitContext bounds how long a sender waits for room: until ctx ends, which may be nil,
// or for Config.CallTimeout.
func (n *Node) waitContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if ctx == nil {
		ctx = n.base
	}
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, n.cfg.CallTimeout)
}

// refuseAfterWait refuses e to a sender that has waited long enough.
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

// envelope is one message in a mailbox. It is copied by value; the arguments
// belong to whoever holds the envelope and are released by Method.invoke or
// Method.drop, exactly once.
type envelope struct {
	m erased
	// meta is nil for a plain local send: no reply, no chain, no trace.
	meta *meta
	// ptr is the argument struct, from the method's pool unless words[0] is
	// slabArgs. It is nil when the arguments are inline, and part of them when
	// they are inline and begin with a pointer.
	ptr unsafe.Pointer
	// words holds pointer-free arguments of at most inlineBytes, or what follows
	// the one pointer of others: one string or slice, for example, and a number.
	words [inlineBytes / 8]uint64
}

func (e *envelope) payloadBytes() int64 { return e.m.payloadBytes(e.ptr, e.words[0]) }

// slabArgs marks arguments from an argSlab.
const slabArgs = 1

// pooled reports whether the arguments go back to the method's pool.
func (e *envelope) pooled() bool { return e.ptr != nil && e.words[0] != slabArgs }

// argSlab is room for the arguments of the next messages by one method. They come
// from another node in rows: for those a slab is cheaper than the pool, which the
// worker that handles them fills on another processor.
type argSlab struct {
	next unsafe.Pointer // a zero *A
	left int            // how many there are, with next
	want int            // how many more messages there may be
}

// maxSlab is the most arguments in a slab: one message keeps all alive.
const maxSlab = 32

// meta is what a message carries beside its arguments. It is immutable once
// the message was sent, except for call, whose protocol is in call.go: one-way
// messages of the same sender share one.
type meta struct {
	// call is the local caller that waits for the reply, nil otherwise.
	call *call
	// remote answers a caller on another node, nil otherwise.
	remote replier
	// chain lists the actors that wait for this message, innermost first.
	chain *chainLink
	// deadline is in node time (Node.now), 0 when there is none yet.
	deadline int64
	// from names the sender when it is an actor; fromEpoch is its fence, and
	// fromSession, if the message came from another node, the session under
	// which that node sent it.
	from        Ref
	fromEpoch   uint64
	fromSession uint64
	// toEpoch is the epoch that a sender on another node believes the target
	// to have; hops counts the nodes on the way here.
	toEpoch uint64
	hops    uint64
	// route is the number of its sender's way, path those of the nodes that have
	// passed it on, eight bytes each; see order.go.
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
}

// replier sends the outcome of a call back to another node. It takes over the
// reply; err is nil on success.
type replier interface {
	reply(m erased, reply unsafe.Pointer, err error)
	// moved tells the caller to look for the owner again.
	moved(m erased)
}

// sysMsg is an entry of the system lane.
type sysMsg struct {
	next *sysMsg
	run  func(c *cell)
}

// pushSystem appends to the system lane and sees to it that it runs. It
// reports false when the cell is gone; run is then not called.
func (b *mailbox) pushSystem(run func(c *cell)) bool {
	m := &sysMsg{run: run}
	for {
		head := b.sys.Load()
		if head == &laneClosed {
			return false
		}
		m.next = head
		if b.sys.CompareAndSwap(head, m) {
			break
		}
	}
	// The entry is visible before the check: a consumer that goes idle after
	// it looks at the lane once more (see run).
	if b.tryAcquire() || b.cell().unhold() {
		b.cell().schedule()
	}
	return true
}

// pushSystemOwned is pushSystem for the consumer itself, who will look at the
// lane before it gives the cell up.
func (b *mailbox) pushSystemOwned(run func(c *cell)) {
	m := &sysMsg{run: run}
	for {
		m.next = b.sys.Load()
		if m.next == &laneClosed || b.sys.CompareAndSwap(m.next, m) {
			return
		}
	}
}

// laneClosed ends the system lane of a cell that is gone.
var laneClosed sysMsg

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
		return asQueue(&b.queue).Pop(e)
	}
	if b.kind.stepsLast {
		return backlogOf(b).pop(e)
	}
	return x.pop(b, e)
}

// discard refuses one message that is not going to be handled.
func (b *mailbox) discard(e *envelope, reason Counter, err error) {
	b.kind.discard(b.ref(), e, reason, err)
}

func (k *kind) discard(to Ref, e *envelope, reason Counter, err error) {
	if e.m == flushMethod || e.isTopicTouch() {
		e.refused(err) // see refuse
		return
	}
	k.count(reason, 1)
	name := e.m.Info().Name
	letter := DeadLetter{To: to, Method: name, Reason: err}
	if e.meta != nil {
		letter.From = e.meta.from
	}
	e.refused(err)
	k.node.deadLetter(letter)
}

// refused tells who waits for a message that is not going to be handled, and releases it.
func (e *envelope) refused(err error) {
	if e.meta != nil {
		answer(e.m, e.meta, nil, &refusal{err})
	}
	e.m.drop(*e)
	*e = envelope{}
}

// refuseAll answers everything in the mailbox with err. Pending messages are
// waited for: their producers are about to write them.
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

// depth is the number of messages that wait, for metrics.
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

// pop is mailbox.pop for one with an ext.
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

// took counts a message that was popped.
func (x *cellExt) took(b *mailbox, e *envelope) {
	if x.bytes.Load() != 0 {
		// Given back in groups of what is known to have come, a few
		// messages, unless a sender could notice.
		x.freed += e.payloadBytes()
		if x.freed > 0 && (!asQueue(&b.queue).Ready() || x.freed > b.kind.limitBytes/64) {
			x.bytes.Add(-x.freed)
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

// deliverMany is deliver for one-way messages.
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

// pushMany puts messages into the mailbox of a direct kind, and returns how many
// it took. The rest is to be pushed one by one, which tells why.
func (b *mailbox) pushMany(es []envelope) int {
	size, limit, x := int64(0), b.kind.limitBytes, b.extra()
	if x.hasWaiters() {
		return 0 // K1
	}
	if limit >= 0 {
		size = payloadSum(es)
	}
	if size > 0 && x.bytes.Add(size) > limit {
		x.bytes.Add(-size)
		return 0
	}
	n, first, r := asQueue(&b.queue).PushMany(es)
	if size > 0 && !r.OK() {
		x.bytes.Add(-payloadSum(es[n:]))
	}
	if first {
		b.cell().schedule()
	}
	if r == mpsc.PushedAhead {
		runtime.Gosched() // let the actor run before its mailbox leaves the cache
	}
	return n
}

func payloadSum(es []envelope) (n int64) {
	for i := range es {
		n += es[i].payloadBytes()
	}
	return n
}

// mailboxExt is what a mailbox has that is bounded by bytes, drops the oldest, or has
// messages waiting for room.
type mailboxExt struct {
	// ring replaces the queue in kinds that drop the oldest. Constant.
	ring *ringState
	// bytes is what the queued messages are charged for MailboxBytes, and freed what
	// of it the consumer has taken and not given back yet.
	bytes atomic.Int64
	freed int64
	// waiters is how many messages wait for room; written under the line's lock. It stands
	// here because the consumer looks at it for each message.
	waiters atomic.Int32
	// skip is how many messages the consumer may take out before it looks again, and
	// stride how many it may in general: none if its turns are long.
	skip, stride int32
	// waitQueue is where messages wait for room, and lead how far this node is ahead of an
	// actor on another one; nil until they are needed. See remote.go.
	waitQueue atomic.Pointer[waitQueue]
	window    atomic.Pointer[sendWindow]
	// backlog is nil unless the kind has StepsLast.
	backlog atomic.Pointer[txBacklog]
	// gathered says that again has what was in the mailbox. So there is room in that, but
	// none for those who ask: they would fill it once more.
	gathered atomic.Bool
	again    []envelope // to be handled first when the cell stops waiting
	rest     []envelope // what a resume that is under way has yet to handle
}
