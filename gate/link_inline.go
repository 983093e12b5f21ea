// SPDX-License-Identifier: MIT

// Inline execution: a request runs on the goroutine that read it.

package gate

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
)

// The reading goroutine also runs the turn of an idle target actor and writes
// the reply, because waking another goroutine would cost more than all of this
// work. Meanwhile it does not read the client's acknowledgments and pings. If a
// handler is slow or the client does not read, a watchdog starts another reader
// after replaceReaderAfter. The first goroutine then finishes its work and
// stops reading this link.
//
// Invariants:
//   - GL1: one goroutine reads at a time, and only it accesses the reader's
//     fields.
//   - GL2: Stop waits for the goroutine that reads.
//   - GL3: a request gets one reply, either from the goroutine that executes it
//     or, after its timeout, from giveUp.

// replaceReaderAfter is the period of the watchdog. A blocked reader is
// replaced after one to two periods.
const replaceReaderAfter = 5 * time.Millisecond

// errReaderReplaced means that another goroutine now reads the connection.
var errReaderReplaced = errors.New("gate: relieved")

// A watchdog replaces readers that are blocked in other work. It uses one timer
// for all links, which runs only while readers are busy. A timer per request
// would cost a thread wake-up each time.
type watchdog struct {
	readers *poll.Pool

	mu         sync.Mutex
	fresh, old []busyPeriod // begun since the last tick, and in the period before
	spare      []busyPeriod // an empty slice for reuse
	on         bool
}

// A busyPeriod is one period in which a link's reader does other work.
type busyPeriod struct {
	l      *link
	number uint32
}

func (a busyPeriod) ended() bool { return a.l.busySeq.Load() != a.number }

func (p *watchdog) add(a busyPeriod) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fresh = append(p.fresh, a)
	if !p.on {
		p.on = true
		time.AfterFunc(replaceReaderAfter, p.tick)
	}
}

// tick runs once per period. It replaces the readers that have been busy since
// before the previous tick.
func (p *watchdog) tick() {
	p.readers.Check()
	p.mu.Lock()
	late := p.old
	busy := len(p.fresh) > 1 // the next request would set the timer again, which wakes a thread
	p.old, p.fresh, p.spare = slices.DeleteFunc(p.fresh, busyPeriod.ended), p.spare, nil
	p.on = len(p.old) > 0 || busy
	if p.on {
		time.AfterFunc(replaceReaderAfter, p.tick)
	}
	p.mu.Unlock()
	for _, a := range late {
		if !a.ended() {
			go a.l.replaceReader(a.number)
		}
	}
	clear(late)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spare = late[:0]
}

// leaveLocked records that the reader begins other work. Pass the result to
// backLocked. The caller holds the session's lock.
func (l *link) leaveLocked() (number uint32) {
	number = l.busySeq.Add(1)
	l.g.watchdog.add(busyPeriod{l, number})
	return number
}

// backLocked records that the reader has finished its other work. It returns
// errReaderReplaced if the reader has been replaced.
func (l *link) backLocked(number uint32) error {
	if l.busySeq.Load() != number {
		return errReaderReplaced
	}
	l.busySeq.Add(1)
	return nil
}

// replaceReader takes over reading from a blocked reader, and starts the
// timeout of that reader's request.
func (l *link) replaceReader(number uint32) {
	s := l.s
	s.mu.Lock()
	if l.busySeq.Load() != number { // the reader has just returned
		s.mu.Unlock()
		return
	}
	l.busySeq.Add(1)
	s.inline.holdsPushes = false
	s.wakeLocked()
	if t := s.giveUpAfter(); s.inline.of == l && s.inline.overdue == nil && t > 0 {
		turn := s.inline.turn
		s.inline.overdue = time.AfterFunc(t, func() { s.giveUp(turn) })
	}
	s.mu.Unlock()
	l.Run()
}

// inlineRequest is the request that a reader executes inline. The session's
// lock guards it.
type inlineRequest struct {
	turn    uint64 // counts the inline requests
	of      *link  // the link whose reader executes the request, or nil
	request uint64 // sequence number of the request; 0 if it is one-way
	overdue *time.Timer
	// holdsPushes: the reader will write a reply, and has not been replaced.
	holdsPushes bool
}

// maxHeldBytes bounds the queued frames that wait for the reply to an inline request.
const maxHeldBytes = 1 << 10

// wakeForLocked is wakeLocked for a push that has been queued. If the player's own actor pushes during an
// inline request, as a view does in a save, the push shares one write with the reply. It waits no longer
// than until the reader is replaced.
func (s *session) wakeForLocked(p *Push) {
	replyFollows := s.inline.holdsPushes && s.inline.of == s.link
	if replyFollows && p.From == s.who.Player && s.out.queueBytes <= maxHeldBytes {
		return
	}
	s.wakeLocked()
}

// is reports whether the inline request with that count is still unfinished.
func (d *inlineRequest) is(turn uint64) bool { return d.turn == turn && d.of != nil }

// endLocked marks the request as finished, and reports whether it was
// unfinished.
func (d *inlineRequest) endLocked(turn uint64) bool {
	if !d.is(turn) {
		return false
	}
	if d.overdue != nil {
		d.overdue.Stop()
	}
	*d = inlineRequest{turn: turn}
	return true
}

// An inlineCall is the executing reader's own state of an inline request.
type inlineCall struct {
	number      uint64        // inlineRequest.turn
	spare       bool          // the reader may also run the handler of a one-way request
	turn        func()        // runs that handler; may be nil
	begun, took time.Duration // begun is measured from the gate's start
}

// executeHereLocked executes a request on the reader's goroutine. It releases
// the session's lock during the execution.
func (l *link) executeHereLocked(r frame.Request) error {
	s := l.s
	s.running = true
	s.inline = inlineRequest{turn: s.inline.turn + 1, of: l}
	oneWay := r.Flags&frame.FlagOneWay != 0
	if !oneWay {
		s.inline.request, s.inline.holdsPushes = r.Seq, true
	}
	turn, number, pooled := s.inline.turn, l.leaveLocked(), l.watched != nil
	s.mu.Unlock()
	// Only a pool worker runs one-way handlers. A session's own goroutine would
	// keep the large stack that the handler needs.
	here := inlineCall{number: turn, spare: pooled && !l.g.readers.CoverTurn(oneWay)}
	returned := false
	defer func() {
		if !returned { // runtime.Goexit in a handler: this goroutine ends
			go l.replaceReader(number)
			s.giveUp(turn)
			s.mu.Lock()
		}
	}()
	body := s.execute(r, &here)
	if here.turn != nil {
		s.giveUp(turn) // later requests need not wait for a one-way handler
		here.turn()
		here.took = time.Since(l.g.begun) - here.begun
	}
	l.g.readers.Took(oneWay, here.took)
	returned = true
	s.mu.Lock()
	if s.inline.endLocked(turn) {
		if s.finishLocked(body) {
			l.writeHereLocked(number)
		} else {
			s.mu.Unlock()
			s.g.tooSlow(s)
			s.mu.Lock()
		}
	}
	return l.backLocked(number)
}

// giveUp lets later requests begin although the handler of this inline request
// has not returned. If the request wants a reply, it gets errInDoubt.
func (s *session) giveUp(turn uint64) {
	if s.attached != nil {
		s.abandonFrame(turn)
	}
	s.mu.Lock()
	number, ok := s.inline.request, true
	if s.inline.endLocked(turn) {
		var body []byte
		if number != 0 {
			body = (&frame.Reply{Request: number, Code: errInDoubt.Code, Text: errInDoubt.Text}).AppendBody(nil)
		}
		ok = s.finishLocked(body)
		s.wakeLocked()
	}
	s.mu.Unlock()
	if !ok {
		s.g.tooSlow(s)
	}
}

// finishLocked ends the execution of a request by a reader, and queues its reply, if any. It
// reports whether there was room.
func (s *session) finishLocked(body []byte) bool {
	s.running = false
	ok := body == nil || s.replyLocked(body)
	s.changed.Broadcast()
	s.workLocked()
	return ok
}

// writeHereLocked writes the queued frames on the reader's goroutine, unless a
// writer is running or the reader has been replaced. It releases the session's
// lock during the write.
func (l *link) writeHereLocked(number uint32) {
	s := l.s
	if s.link != l || l.writing || l.busySeq.Load() != number || len(s.out.queue) == 0 {
		s.wakeLocked()
		return
	}
	l.writing = true
	s.mu.Unlock()
	l.writeHere()
	s.mu.Lock()
}

// writeHere writes the queued frames on the calling goroutine. The caller must
// have set l.writing.
func (l *link) writeHere() {
	buf, _ := l.g.buffers.Get().(*[]byte)
	if buf == nil {
		buf = new([]byte)
	}
	if *buf = l.write((*buf)[:0]); cap(*buf) <= writeBatchBytes {
		l.g.buffers.Put(buf)
	}
}

// ping answers a ping. The answer is neither sequenced nor kept.
func (l *link) ping(body []byte) error {
	p, err := frame.ParsePing(body)
	if err != nil {
		return err
	}
	if err := l.throttle(); err != nil {
		return err
	}
	s := l.s
	s.mu.Lock()
	if err := l.heardLocked(p.Ack); err != nil {
		s.mu.Unlock()
		return err
	}
	pong := l.pongLocked(p.Stamp)
	if l.writing || len(s.out.queue) > 0 || l.lane != nil {
		s.mu.Unlock()
		return l.pong(pong)
	}
	l.writing = true
	s.mu.Unlock()
	sent := l.conn.TryWrite(pong)
	s.mu.Lock()
	l.writing = false
	if sent {
		l.written += uint32(len(pong))
	}
	if l.final != nil || s.link == l && len(s.out.queue) > 0 { // queued during the write
		l.writing = true
		l.g.writers.add(l)
	}
	s.mu.Unlock()
	if sent {
		return nil
	}
	return l.pong(pong)
}

// pong queues the answer to a ping after the waiting frames, and writes them.
func (l *link) pong(pong []byte) error {
	s := l.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.link != l || over(s.out.queueBytes, s.g.cfg.Limits.QueueBytes) {
		return nil // gone, or so slow that a pong would not help
	}
	s.out.enqueue(entry{raw: true, body: pong})
	number := l.leaveLocked()
	l.writeHereLocked(number)
	return l.backLocked(number)
}

// callHere is Node.CallEncoded for a reader. It may run the actor's turn on the calling
// goroutine.
func (b *nodeBackend) callHere(ctx context.Context, g *Gate, target troupe.Ref, method int32, args []byte, access troupe.Access) ([]byte, error) {
	if limit := g.cfg.Timeouts.Call; limit > 0 {
		u := &lazyDeadline{Context: ctx, at: time.Now().Add(limit), readers: &g.readers}
		defer u.end()
		ctx = u
	}
	return b.node.CallEncodedHere(ctx, target, method, args, access)
}

// lazyDeadline is a context with a deadline that starts its timer only when
// Done or Err is called. The turn of an idle actor usually ends without either
// call.
type lazyDeadline struct {
	context.Context
	at      time.Time
	readers *poll.Pool

	mu     sync.Mutex
	timed  context.Context
	cancel context.CancelFunc
}

func (u *lazyDeadline) Deadline() (time.Time, bool) { return u.at, true }

// Done shows that the handler is about to wait, as for a save. Another reader then serves the other
// connections, whose saves can share a commit with this one.
func (u *lazyDeadline) Done() <-chan struct{} {
	u.readers.Cover()
	return u.start().Done()
}

func (u *lazyDeadline) Err() error { return u.start().Err() }

func (u *lazyDeadline) start() context.Context {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.timed == nil {
		u.timed, u.cancel = context.WithDeadline(u.Context, u.at)
	}
	return u.timed
}

func (u *lazyDeadline) end() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.cancel != nil {
		u.cancel()
	}
}
