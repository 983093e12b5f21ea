// SPDX-License-Identifier: MIT

package troupe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/overload"
	"github.com/troupe-go/troupe/transport"
)

// A call is the record in which a caller waits for its reply.
//
//	free ──begin──> waiting ──complete──> done ──finish──> free
//	                   │
//	                   └──abandon──> abandoned
//
// A call is abandoned when its deadline passes, or its context or connection ends. It is then left
// to the garbage collector instead of being reused, because the callee or the sending goroutine may
// still refer to it.
//
//   - C1: A call ends by one compare-and-swap from a waiting phase, and the goroutine that wins it
//     sets the outcome. The same word holds the serial, so a late reply from another node cannot
//     complete a later use of the call.
//   - C2: A callee does not access the call after complete, because the caller may reuse it at
//     once.
//   - C3: reply, err and room are written before ch is signaled, so the caller reads them without a
//     lock.
type call struct {
	meta  meta
	state atomic.Uint64 // serial<<8 | phase
	ch    chan struct{} // capacity 1
	busy  atomic.Bool   // the call is in use; meaningful only while it is callShard.hot
	reply pointer
	err   error // the callee's error, or why the call was abandoned
	// index is the call's position in the table. Together with serial it forms the correlation
	// number on the wire.
	index  uint32
	serial uint32
	// deadline is in node time; 0 until the sweeper stamps the default.
	deadline atomic.Int64

	// These fields are for calls to other nodes. m decodes the reply. While the request is in
	// flight, env owns the arguments, for a retry, and link is its connection; otherwise link is
	// nil. target is the local cell of the callee.
	m      erased
	env    envelope
	link   atomic.Pointer[peerLink]
	target *cell
	moves  int

	room scratch // for a small result
}

// result locates the result of a call, which is valid until Node.release.
type result struct {
	at   pointer
	call *call   // nil: the call was not made through the table
	turn *runner // for an inline call, the runner whose scratch holds the result; otherwise nil
}

const (
	_ uint32 = iota
	callWaiting
	callDone // also the phase of a free call
	callAbandoned
	callMoving // waiting, between two attempts to reach an owner that has changed
	callShed   // waiting, until the call is resent to the overloaded node that shed it
)

func (c *call) phase() uint32 { return uint32(c.state.Load() & 0xff) }

// move is the CAS of C1.
func (c *call) move(serial, from, to uint32) bool {
	word := uint64(serial) << 8
	return c.state.CompareAndSwap(word|uint64(from), word|uint64(to))
}

// complete passes the outcome to the caller. It reports false if the caller has given up; the
// callee must then release the reply.
func (c *call) complete(reply pointer, err error) bool {
	return c.completeSerial(c.serial, reply, err)
}

// completeSerial is complete for callees that hold the call by number only.
func (c *call) completeSerial(serial uint32, reply pointer, err error) bool {
	if !c.move(serial, callWaiting, callDone) {
		return false
	}
	c.settle(reply, err)
	return true
}

// settle wakes the caller of a call that was moved to done.
func (c *call) settle(reply pointer, err error) {
	c.reply, c.err = reply, err
	c.ch <- struct{}{}
}

// waiting reports whether the caller still wants the reply.
func (c *call) waiting() bool { return isWaiting(c.state.Load()) }

func isWaiting(word uint64) bool {
	p := uint32(word & 0xff)
	return p == callWaiting || p == callMoving || p == callShed
}

// errShed is the error of a shed call that reaches its deadline.
var errShed = &refusal{ErrBusy}

// endOf returns the error of a call that reaches its deadline in the state word.
func endOf(word uint64) error {
	if uint32(word&0xff) == callShed {
		return errShed
	}
	return ErrTimeout
}

// giveUp abandons a call in any of its waiting phases.
func (c *call) giveUp() bool {
	for {
		word := c.state.Load()
		if !isWaiting(word) {
			return false
		}
		if c.giveUpAt(word) {
			c.err = endOf(word)
			return true
		}
	}
}

// giveUpAt abandons the call if its state is still word.
func (c *call) giveUpAt(word uint64) bool {
	return c.state.CompareAndSwap(word, word&^0xff|uint64(callAbandoned))
}

// again prepares another attempt of a waiting call, and moves it to phase, which is callMoving or
// callShed. It increments the serial, so that replies to earlier attempts are ignored. It reports
// false if the call has ended.
func (c *call) again(serial, phase uint32) bool {
	if !c.state.CompareAndSwap(uint64(serial)<<8|uint64(callWaiting), uint64(serial+1)<<8|uint64(phase)) {
		return false
	}
	c.serial = serial + 1
	return true
}

// endWith wakes the caller of an abandoned call.
func (c *call) endWith(cause error) {
	c.err = cause
	c.ch <- struct{}{}
}

// callTable owns the calls of a node: it recycles them, finds them by number
// for replies from other nodes, and ends those whose deadline has passed.
//
// Deadlines are swept rather than armed: a call costs no timer. The sweeper
// runs every sweepPeriod while calls are waiting and parks otherwise, so a call
// may end up to two periods late.
type callTable struct {
	now            func() int64
	defaultTimeout int64

	shards [callShards]callShard

	records    atomic.Int64 // of all shards; written only when a record is made or dropped
	releasedAt int64        // node time of the last releaseUnused; owned by the sweeper

	onBurst       func()                                     // called when records grows to burstCalls
	sampleLatency func(overload.Sample) (next time.Duration) // see overload.Monitor.Sample

	parked atomic.Bool
	wake   chan struct{}
	stop   chan struct{}
	done   chan struct{}
}

const (
	callShards  = 64
	burstCalls  = 2048
	sweepPeriod = overload.SamplePeriod // the sweeper also samples scheduler latency
	// A shard drops the free records above keptCalls that it has not needed for releasePeriod.
	keptCalls     = 4
	releasePeriod = 10 * time.Second
)

type callShard struct {
	// hot is a call that begin can take without the lock, unless it is busy.
	hot  atomic.Pointer[call]
	mu   sync.Mutex
	all  []*call // by index / callShards; nil where abandoned
	free []*call
	hole []callHole
	// unneeded is the least length of free since the last releaseUnused.
	unneeded int
	// serial is the highest one of the slots that were cut from all. New slots continue from it.
	serial uint32
	_      [28]byte // a whole number of cache lines
}

// callHole is the slot of an abandoned call, with that call's last serial.
type callHole struct{ slot, serial uint32 }

func newCallTable(now func() int64, defaultTimeout time.Duration) *callTable {
	return &callTable{
		now:            now,
		defaultTimeout: int64(defaultTimeout),
		wake:           make(chan struct{}, 1),
		stop:           make(chan struct{}),
		done:           make(chan struct{}),
	}
}

// begin returns a call in state waiting. deadline is in node time, 0 for the
// default timeout.
func (t *callTable) begin(shard uint32, deadline int64) *call {
	s := &t.shards[shard%callShards]
	c := s.hot.Load()
	if c == nil || !c.busy.CompareAndSwap(false, true) {
		c = t.beginSlow(s, shard%callShards)
	}
	c.serial++
	if c.deadline.Load() != deadline {
		c.deadline.Store(deadline)
	}
	c.meta.call = c
	c.state.Store(uint64(c.serial)<<8 | uint64(callWaiting))
	if t.parked.Load() {
		t.unpark()
	}
	return c
}

// beginSlow takes a call from the free list, or makes one.
func (t *callTable) beginSlow(s *callShard, shard uint32) (c *call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.free); n > 0 {
		c = s.free[n-1]
		s.free = s.free[:n-1]
		s.unneeded = min(s.unneeded, n-1)
	} else {
		c = t.newCallLocked(s, shard)
	}
	if s.hot.Load() == nil {
		c.busy.Store(true)
		s.hot.Store(c)
	}
	return c
}

// dropLocked leaves a call that is abandoned or free to the garbage collector.
func (t *callTable) dropLocked(s *callShard, slot int) {
	t.records.Add(-1)
	if s.hot.Load() == s.all[slot] {
		s.hot.Store(nil)
	}
	s.hole = append(s.hole, callHole{slot: uint32(slot), serial: uint32(s.all[slot].state.Load() >> 8)})
	s.all[slot] = nil
}

func (t *callTable) newCallLocked(s *callShard, shard uint32) *call {
	if t.records.Add(1) == burstCalls && t.onBurst != nil {
		t.onBurst()
	}
	c := &call{ch: make(chan struct{}, 1), serial: max(s.serial, 1)}
	if n := len(s.hole); n > 0 {
		hole := s.hole[n-1]
		s.hole = s.hole[:n-1]
		c.index = hole.slot*callShards + shard
		// A late reply to the abandoned call must not find this one.
		c.serial = hole.serial
		s.all[hole.slot] = c
		return c
	}
	c.index = uint32(len(s.all))*callShards + shard
	s.all = append(s.all, c)
	return c
}

// release frees the result of a call to m, and recycles the call.
func (n *Node) release(m erased, r result) {
	switch {
	case r.turn != nil:
		n.putRunner(r.turn)
		return
	case r.call == nil || r.at != pointer(&r.call.room):
		m.putReply(r.at)
	}
	if r.call != nil {
		n.calls.finish(r.call)
	}
}

// finish recycles a call that was completed. It stays done until begin.
func (t *callTable) finish(c *call) {
	c.reply, c.err, c.m = nil, nil, nil
	c.target, c.moves = nil, 0
	if c.env.m != nil {
		c.env.m.drop(c.env)
		c.env = envelope{}
	}
	if c.link.Load() != nil {
		c.link.Store(nil)
	}
	if m := &c.meta; m.chain != nil || m.trace != nil || m.queued != 0 || m.deadline != 0 || m.tries != 0 {
		*m = meta{}
	}
	s := &t.shards[c.index%callShards]
	if s.hot.Load() == c {
		c.busy.Store(false)
		return
	}
	s.mu.Lock()
	s.free = append(s.free, c)
	s.mu.Unlock()
}

// discard recycles a call whose request was not sent. If the sweeper has already abandoned the
// call, it is left to the garbage collector.
func (t *callTable) discard(c *call) {
	if c.move(c.serial, callWaiting, callDone) {
		t.finish(c)
	}
}

// abandon gives up waiting. It reports false when the outcome has arrived in
// the meantime; the caller must then receive from ch and finish.
func (t *callTable) abandon(c *call) bool {
	if !c.giveUp() {
		return false
	}
	t.forget(c)
	return true
}

func (t *callTable) forget(c *call) {
	s := &t.shards[c.index%callShards]
	s.mu.Lock()
	t.dropLocked(s, int(c.index/callShards))
	s.mu.Unlock()
}

// find returns the waiting call with that wire number.
func (t *callTable) find(number uint64) *call {
	index, serial := uint32(number>>32), uint32(number)
	s := &t.shards[index%callShards]
	s.mu.Lock()
	defer s.mu.Unlock()
	slot := int(index / callShards)
	if slot >= len(s.all) || s.all[slot] == nil || s.all[slot].state.Load()>>8 != uint64(serial) {
		return nil
	}
	return s.all[slot]
}

// number is the call's correlation number on the wire.
func (c *call) number() uint64 { return uint64(c.index)<<32 | uint64(c.serial) }

// run is the sweeper's goroutine, started and stopped by the node.
func (t *callTable) run() {
	defer close(t.done)
	ticker := time.NewTicker(sweepPeriod)
	defer ticker.Stop()
	var probe overload.Probe
	for {
		var due time.Time
		select {
		case <-t.stop:
			return
		case due = <-ticker.C:
		}
		var nextSample time.Duration
		if t.sampleLatency != nil {
			nextSample = t.sampleLatency(probe.Measure(due))
		}
		t.releaseUnused()
		if t.sweep() > 0 || nextSample == sweepPeriod {
			continue
		}
		// Park. A call that begins after the second sweep sees parked.
		t.parked.Store(true)
		if t.sweep() > 0 {
			t.parked.Store(false)
			continue
		}
		ticker.Stop()
		mayRelease := t.records.Load() > callShards*(keptCalls+1) // each shard also has its hot call
		if nextSample == 0 && mayRelease {
			nextSample = releasePeriod
		}
		if nextSample > 0 {
			ticker.Reset(nextSample)
		}
		select {
		case <-t.stop:
			return
		case <-t.wake:
		case <-ticker.C:
			t.parked.Store(false)
		}
		ticker.Reset(sweepPeriod)
	}
}

func (t *callTable) unpark() {
	if t.parked.CompareAndSwap(true, false) {
		select {
		case t.wake <- struct{}{}:
		default:
		}
	}
}

// sweep ends the calls whose deadline has passed and returns how many wait.
func (t *callTable) sweep() int {
	now := t.now()
	waiting := 0
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		for slot, c := range s.all {
			if c == nil {
				continue
			}
			word := c.state.Load() // read first, so that the deadline belongs to this use of the call
			if !isWaiting(word) {
				continue
			}
			d := c.deadline.Load()
			if d == 0 {
				c.deadline.CompareAndSwap(0, now+t.defaultTimeout)
			} else if now >= d && c.giveUpAt(word) {
				t.dropLocked(s, slot)
				c.endWith(endOf(word))
				continue
			}
			waiting++
		}
		s.mu.Unlock()
	}
	return waiting
}

// releaseUnused shrinks the table after a burst, because each sweep reads all records.
func (t *callTable) releaseUnused() {
	now := t.now()
	if now-t.releasedAt < int64(releasePeriod) {
		return
	}
	t.releasedAt = now
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		if s.unneeded > keptCalls {
			t.shrinkLocked(s, s.unneeded-keptCalls)
		}
		s.unneeded = len(s.free)
		s.mu.Unlock()
	}
}

// shrinkLocked drops the n free calls with the highest slots, and cuts the empty slots from the end of the shard.
func (t *callTable) shrinkLocked(s *callShard, n int) {
	slices.SortFunc(s.free, func(a, b *call) int { return cmp.Compare(b.index, a.index) })
	for _, c := range s.free[:n] {
		t.dropLocked(s, int(c.index/callShards))
	}
	s.free = slices.Clone(s.free[n:])

	end := len(s.all)
	for end > 0 && s.all[end-1] == nil {
		end--
	}
	s.all = slices.Clone(s.all[:end])
	var holes []callHole
	for _, hole := range s.hole {
		if int(hole.slot) < end {
			holes = append(holes, hole)
		} else {
			s.serial = max(s.serial, hole.serial)
		}
	}
	s.hole = holes
}

// wait blocks until the call has ended, or done is closed, which may be nil. It
// reports false in the latter case; the call must not be used afterwards.
func (t *callTable) wait(c *call, done <-chan struct{}) bool {
	if done == nil {
		<-c.ch
		return true
	}
	select {
	case <-c.ch:
	case <-done:
		if t.abandon(c) {
			return false
		}
		<-c.ch
	}
	return true
}

// outcome returns the result of a call after its ch has been received from. If err is nil, the
// caller must release the result. Otherwise it must not use the call again.
func (t *callTable) outcome(c *call) (result, error) {
	if c.err != nil {
		return result{}, t.failure(c)
	}
	r := result{at: c.reply, call: c}
	if r.at == nil {
		r.at = pointer(&c.room)
	}
	return r, nil
}

func (t *callTable) failure(c *call) error {
	err := c.err
	if c.phase() != callAbandoned {
		t.finish(c)
	}
	return err
}

// contextError returns ErrTimeout or ErrCanceled for a context that has ended.
func contextError(ctx context.Context) error {
	if ctx.Err() == context.DeadlineExceeded {
		return ErrTimeout
	}
	return ErrCanceled
}

// endSent abandons the calls whose request was sent over a broken connection. They must not be
// reused, because their senders may still be inside send.
func (t *callTable) endSent(over transport.Link, cause error) {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		for slot, c := range s.all {
			if c == nil {
				continue
			}
			word := c.state.Load() // read first, so that the link belongs to this use of the call
			if uint32(word&0xff) != callWaiting {
				continue
			}
			if link := c.link.Load(); link != nil && link.Link == over && c.giveUpAt(word) {
				t.dropLocked(s, slot)
				c.endWith(cause)
			}
		}
		s.mu.Unlock()
	}
}

// endAll abandons every waiting call when the node is gone.
func (t *callTable) endAll() {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		for slot, c := range s.all {
			if c != nil && c.giveUp() {
				t.dropLocked(s, slot)
				c.endWith(ErrStopped)
			}
		}
		s.mu.Unlock()
	}
}

// chainLink is one actor that waits for its call to return. Links are
// immutable, so that chains can share their tails.
type chainLink struct {
	ref   Ref
	cell  *cell // nil when the actor is on another node
	epoch uint64
	next  *chainLink
	depth int // the length of the chain, including this link
}

// waitsIn reports whether c waits in the chain. It compares pointers only and
// is the check of local calls.
func (c *cell) waitsIn(l *chainLink) bool {
	for ; l != nil; l = l.next {
		if l.cell == c {
			return true
		}
	}
	return false
}

// idleHere reports whether the actor is certainly on this node and idle, and so cannot be part of a
// call chain.
func (c *cell) idleHere() bool {
	if x := c.ext.Load(); x != nil && (x.foreign != "" || x.ring != nil) {
		return false
	}
	return (!c.kind.clustered || c.where.Load() == whereHere) && asQueue(&c.queue).Idle()
}

// maxCallDepth limits the length of a call chain. A longer chain indicates infinite recursion, and
// the cost of checking a chain grows with its length.
const maxCallDepth = 1000

func (l *chainLink) length() int {
	if l == nil {
		return 0
	}
	return l.depth
}

// tooDeep returns the error for a chain above maxCallDepth. It names the actors at both ends.
func (l *chainLink) tooDeep(to Ref) error {
	refs := append(l.refs(), to)
	names := func(refs []Ref) string {
		text := ""
		for i, ref := range refs {
			if i > 0 {
				text += " -> "
			}
			text += ref.String()
		}
		return text
	}
	return fmt.Errorf("%w: possible infinite recursion, %d actors wait for this call: %s -> ... -> %s",
		ErrCallCycle, l.depth, names(refs[:3]), names(refs[len(refs)-4:]))
}

// withoutCalls shortens err, the cause of a failed call, if it nests more than maxCallsShown calls.
// Their names would hide the root cause.
func withoutCalls(err error) error {
	cause, calls := err, 0
	for {
		inner, ok := cause.(*CallError) //nolint:errorlint // only calls that failed by nothing else
		if !ok {
			break
		}
		cause = inner.Err
		calls++
	}
	if calls <= maxCallsShown {
		return err
	}
	return fmt.Errorf("... %d calls ...: %w", calls, cause)
}

// maxCallsShown is the number of nested calls that an error names.
const maxCallsShown = 20

// refs returns the chain from the first caller to the innermost one.
func (l *chainLink) refs() []Ref {
	var refs []Ref
	for ; l != nil; l = l.next {
		if !l.ref.IsZero() { // a zero Ref stands for omitted actors; see chainOf
			refs = append(refs, l.ref)
		}
	}
	for i, j := 0, len(refs)-1; i < j; i, j = i+1, j-1 {
		refs[i], refs[j] = refs[j], refs[i]
	}
	return refs
}

// contains reports whether ref waits in the chain.
func (l *chainLink) contains(ref Ref) bool {
	for ; l != nil; l = l.next {
		if l.ref == ref {
			return true
		}
	}
	return false
}
