// SPDX-License-Identifier: MIT

// Inline execution: a request runs on the goroutine that read it, and a watchdog replaces
// readers that are blocked in a handler.

package gate

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// The goroutine that reads a request also executes it, runs the turn of the idle actor that
// it is for, and writes the reply: no other goroutine has to wake, which costs more than all
// of these. Meanwhile nobody reads the client's acknowledgements and pings. So when that takes
// longer than reliefAfter, because a handler is slow or the client does not read, another
// goroutine reads on, and the first one leaves when it is done.
//
// Invariants: GL1 one goroutine reads at a time, and only it touches what the reader owns. GL2
// the one that reads counts among those that Stop waits for. GL3 a request is answered once:
// by who executes it, or, when its time is over, by giveUp.

// reliefAfter is how long a reader may be away, and at most as long again.
const reliefAfter = 5 * time.Millisecond

// errRelieved: another goroutine reads the connection now.
var errRelieved = errors.New("gate: relieved")

// A patrol looks after the readers that are away. One timer for all, which runs while there
// are any, is cheaper than one for each, which would wake a thread to wait for it.
type patrol struct {
	readers *readerPool

	mu         sync.Mutex
	fresh, old []absence // since the last walk, and since the one before it
	spare      []absence // empty
	on         bool
}

// absence is one of a link's reader.
type absence struct {
	l      *link
	number uint32
}

func (a absence) ended() bool { return a.l.absences.Load() != a.number }

func (p *patrol) add(a absence) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fresh = append(p.fresh, a)
	if !p.on {
		p.on = true
		time.AfterFunc(reliefAfter, p.walk)
	}
}

// walk relieves the readers that were away at the last walk, too.
func (p *patrol) walk() {
	p.readers.check()
	p.mu.Lock()
	late := p.old
	p.old, p.fresh, p.spare = slices.DeleteFunc(p.fresh, absence.ended), p.spare, nil
	if p.on = len(p.old) > 0; p.on {
		time.AfterFunc(reliefAfter, p.walk)
	}
	p.mu.Unlock()
	for _, a := range late {
		if !a.ended() {
			go a.l.relieve(a.number)
		}
	}
	clear(late)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spare = late[:0]
}

// leaveLocked notes that the reader does something else. The session's lock is held.
func (l *link) leaveLocked() (number uint32) {
	number = l.absences.Add(1)
	l.g.patrol.add(absence{l, number})
	return number
}

// backLocked returns errRelieved when another goroutine reads.
func (l *link) backLocked(number uint32) error {
	if l.absences.Load() != number {
		return errRelieved
	}
	l.absences.Add(1)
	return nil
}

// relieve reads on in the place of a reader that is away.
func (l *link) relieve(number uint32) {
	s := l.s
	s.mu.Lock()
	if l.absences.Load() != number { // it has just come back
		s.mu.Unlock()
		return
	}
	l.absences.Add(1)
	if t := s.g.cfg.Timeouts.Call; s.doing.of == l && s.doing.overdue == nil && t > 0 {
		turn := s.doing.turn
		s.doing.overdue = time.AfterFunc(t, func() { s.giveUp(turn) })
	}
	s.mu.Unlock()
	l.run()
}

// doing is the request that a reader executes. It is guarded by the session's lock.
type doing struct {
	turn    uint64 // counts them
	of      *link  // whose reader; nil: none does
	request uint64 // its number, 0 if it wants no reply
	overdue *time.Timer
}

// is reports whether the request of that turn is still to be answered.
func (d *doing) is(turn uint64) bool { return d.turn == turn && d.of != nil }

// endLocked reports whether the request was still to be answered.
func (d *doing) endLocked(turn uint64) bool {
	if !d.is(turn) {
		return false
	}
	if d.overdue != nil {
		d.overdue.Stop()
	}
	*d = doing{turn: turn}
	return true
}

// An errand is a request as its reader executes it.
type errand struct {
	number      uint64        // doing.turn
	spare       bool          // the reader may run the handler of a one-way request, too
	turn        func()        // which this does, if it is not nil
	begun, took time.Duration // since the gate's begin
}

// executeHereLocked executes a request on the reader's goroutine. The session's lock is held
// before and after, not meanwhile.
func (l *link) executeHereLocked(r frame.Request) error {
	s := l.s
	s.running = true
	s.doing = doing{turn: s.doing.turn + 1, of: l}
	oneWay := r.Flags&frame.FlagOneWay != 0
	if !oneWay {
		s.doing.request = r.Seq
	}
	turn, number, pooled := s.doing.turn, l.leaveLocked(), l.watched != nil
	s.mu.Unlock()
	// Not on a session's own goroutine, whose stack would keep the size that the handler needs.
	here := errand{number: turn, spare: pooled && !l.g.readers.coverTurn(oneWay)}
	returned := false
	defer func() {
		if !returned { // runtime.Goexit in a handler: this goroutine ends
			go l.relieve(number)
			s.giveUp(turn)
			s.mu.Lock()
		}
	}()
	body := s.execute(r, &here)
	if here.turn != nil {
		s.giveUp(turn) // nothing waits for the handler of a one-way request
		here.turn()
		here.took = time.Since(l.g.begun) - here.begun
	}
	l.g.readers.took(oneWay, here.took)
	returned = true
	s.mu.Lock()
	if s.doing.endLocked(turn) {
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

// giveUp lets other requests begin before the handler of this one has returned. If it wants a
// reply, that says so.
func (s *session) giveUp(turn uint64) {
	s.mu.Lock()
	number, ok := s.doing.request, true
	if s.doing.endLocked(turn) {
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
	s.moved.Broadcast()
	s.workLocked()
	return ok
}

// writeHereLocked writes what is queued, unless a writer does or the reader was relieved. The
// session's lock is given up meanwhile.
func (l *link) writeHereLocked(number uint32) {
	s := l.s
	if s.link != l || l.writing || l.absences.Load() != number || len(s.out.queue) == 0 {
		s.wakeLocked()
		return
	}
	l.writing = true
	s.mu.Unlock()
	l.writeHere()
	s.mu.Lock()
}

// writeHere is for who has set the writing flag and needs no worker.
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
	if l.final != nil || s.link == l && len(s.out.queue) > 0 { // it came meanwhile
		l.writing = true
		l.g.writers.add(l)
	}
	s.mu.Unlock()
	if sent {
		return nil
	}
	return l.pong(pong)
}

// pong writes the answer to a ping behind what waits.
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

// callHere is Call for a reader, whom another goroutine relieves.
func (b *nodeBackend) callHere(ctx context.Context, limit time.Duration, target troupe.Ref, method int32, args []byte) ([]byte, error) {
	if limit > 0 {
		u := &until{Context: ctx, at: time.Now().Add(limit)}
		defer u.end()
		ctx = u
	}
	reply, err := b.node.CallEncodedHere(ctx, target, method, args, troupe.AccessClient)
	return reply, clientError(err)
}

// sendHere is Send for a reader, who calls turn unless it is nil.
func (b *nodeBackend) sendHere(target troupe.Ref, method int32, args []byte) (turn func(), err error) {
	turn, err = b.node.SendEncodedHere(target, method, args, troupe.AccessClient)
	return turn, clientError(err)
}

// until is a context with a deadline, whose timer begins when somebody waits for it: the turn
// of an idle actor is over before that.
type until struct {
	context.Context
	at time.Time

	mu     sync.Mutex
	timed  context.Context
	cancel context.CancelFunc
}

func (u *until) Deadline() (time.Time, bool) { return u.at, true }

func (u *until) Done() <-chan struct{} { return u.start().Done() }

func (u *until) Err() error { return u.start().Err() }

func (u *until) start() context.Context {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.timed == nil {
		u.timed, u.cancel = context.WithDeadline(u.Context, u.at)
	}
	return u.timed
}

func (u *until) end() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.cancel != nil {
		u.cancel()
	}
}
