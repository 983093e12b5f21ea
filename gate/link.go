// SPDX-License-Identifier: MIT

package gate

import (
	"errors"
	"io"
	"math"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/poll"
	"github.com/troupe-go/troupe/gate/lane"
)

// manyFrames is the number of consecutive frames after which a link ensures
// that another worker serves the other connections.
const manyFrames = 64

// writeBatchBytes is how much one write to a connection may coalesce.
const writeBatchBytes = 16 << 10

// transport is a connection as a stream of bytes. Read belongs to one
// goroutine, Write to another; the rest may be called by any.
type transport interface {
	io.Reader
	// Write sends p, which ends on a frame boundary.
	Write(p []byte) (int, error)
	// TryWrite sends p, which is short, if that is possible without waiting. Otherwise it
	// sends nothing. It costs little of the goroutine's stack.
	TryWrite(p []byte) bool
	SetReadDeadline(t time.Time) error
	SetWriteDeadline(t time.Time) error
	// End ends the writing half after a goodbye with that reason, so that the peer can read the rest.
	End(why frame.Reason) error
	Close() error
	RemoteAddr() net.Addr
	// Name is "tcp", "websocket" or "attached".
	Name() string
	// Watchable returns the underlying connection for a poll.Pool. It returns
	// nil if the pool cannot watch it, or if data is already buffered above it.
	Watchable() poll.Socket
}

// A link is one connection of a session. Its reader closes it.
type link struct {
	g    *Gate
	conn transport
	// watched is the connection that the poll.Pool watches, or nil if the link
	// has its own goroutine.
	watched poll.Socket
	records *recordCursor // of a watched TLS connection, or nil
	reader  frame.Reader
	rates   linkRates

	// deadline is the read deadline in force, so that a busy connection does
	// not set it for every frame. Owned by the reader.
	deadline  time.Time
	completes bool   // deadline is that of a frame's completion
	progress  uint32 // reader.Total when that deadline was set

	// writeDeadline is the write deadline in force. Owned by the writer.
	writeDeadline time.Time

	s      *session // set once by session.attach
	mobile bool     // the client speaks frame.VersionMobile
	newest uint8    // the newest version that both the client and the gate speak
	// acksProbes is true if the session uses frame.VersionProbes on this connection. session.attach sets it.
	acksProbes bool

	// delayed is set when a frame arrives in pieces. The session's upkeep clears it.
	delayed atomic.Bool

	// busySeq is odd while the reader does other work; see link_inline.go. It
	// changes under s.mu.
	busySeq atomic.Uint32

	// Guarded by s.mu.
	lane      *lane.Conn   // may be nil; only the reader sets it
	written   uint32       // bytes taken for writing, modulo 2^32
	writing   bool         // a writer is running, or writing has ended permanently
	paused    bool         // the reader waits for a rate limit, or for room in the inbox
	hasPaused bool         // paused was set at the last upkeep, or since
	closing   bool         // the goodbye is queued or sent
	final     []byte       // the goodbye
	why       frame.Reason // of the goodbye; constant once closing is set

	// Also guarded by s.mu; see link_lag.go.
	welcomed    time.Duration // from the gate's start
	welcomeTrip time.Duration // from then to the first Ack, or 0
	burst       point         // the start of the last burst of ordinary pushes, or of the connection
	burstEnd    time.Duration
	hasDropped  bool         // the last volatile push since the last upkeep was dropped
	unmeasured  int32        // bytes of volatile pushes since the last measurement
	lag         *lagMeter    // nil before the first measurement
	backlog     backlogMeter // replaces lag for an attached client
}

// begin starts reading the link, in the poll.Pool if possible. The link counts
// in g.wg until stop.
func (l *link) begin() {
	l.g.wg.Add(1)
	l.reader.BeforeRead, l.reader.Spare = l.setDeadline, &l.g.spare
	l.reader.MaxBytes = l.g.cfg.Limits.FrameBytes
	l.beginRates()
	if w := l.conn.Watchable(); w != nil && !l.reader.Begun() {
		l.setDeadline(false)
		records := recordsOf(l.conn)
		l.watched, l.records = w, records
		if w.Watch(l) {
			if records != nil {
				w.Wake() // crypto/tls may hold data that came with the hello
			}
			return
		}
		l.watched, l.records = nil, nil
	}
	// A fresh goroutine: the stack that verified tokens and called the backend is larger than
	// an idle session should keep.
	go l.Run()
}

// Run reads frames until no data is available, the connection ends, or another
// goroutine takes over.
//
// On a session's own goroutine, waiting and answering pings fit into a stack of
// 2 KiB. Go never shrinks a larger stack to that size again, so keep the stack
// frames of these functions small.
func (l *link) Run() {
	for n := 1; ; n++ {
		if n%manyFrames == 0 && l.watched != nil {
			l.g.readers.Cover() // do not starve the other connections
		}
		if l.rates.readAt != 0 {
			if err := l.awaitByteRate(); err != nil {
				l.stop(err)
				return
			}
		}
		payload, err := l.reader.Next()
		if err == nil {
			l.completes = false // the next frame has its own time
			l.countBytes()
			switch {
			case l.s.attached != nil:
				err = l.s.attached.handle(payload)
			case frame.Kind(payload[0]) == frame.KindPing:
				err = l.ping(payload[1:])
			default:
				err = l.handle(payload)
			}
		}
		if err == poll.ErrNothing { //nolint:errorlint // never wrapped, and on the hot path
			if l.inRecord() != l.completes && !l.reader.Begun() {
				l.setDeadline(false) // a record has begun, or has ended without a part of a frame
			}
			if l.reader.Rest(); l.watched.Park() {
				return
			}
		} else if err != nil {
			l.stop(err)
			return
		}
	}
}

// stop ends the connection for that reason, unless another goroutine reads on.
func (l *link) stop(err error) {
	if errors.Is(err, errReaderReplaced) {
		return
	}
	defer l.g.wg.Done()
	if l.watched != nil {
		l.g.readers.Cover()
		defer l.g.readers.LinkEnded()
	}
	l.chargeUpTo(l.reader.Total) // also an incomplete frame
	var reason string
	if l.s.attached != nil {
		reason = l.s.attached.disconnectAfter(err)
	} else {
		reason = l.disconnectAfter(err)
	}
	l.s.detach(l, reason)
	_ = l.conn.Close()
	if l.lane != nil {
		l.lane.Close()
		l.lane.Wait()
	}
	l.g.untrack(l.conn)
	l.g.metrics.Disconnected(l.conn.Name(), reason)
	if l.s.attached != nil {
		l.s.attached.disconnected()
	}
}

// disconnectAfter sends a goodbye if the connection still allows it, and
// returns the reason for the disconnect.
func (l *link) disconnectAfter(err error) string {
	var bye *goodbyeError
	switch {
	case errors.Is(err, errDetached):
		l.linger()
		return "session ended"
	case errors.As(err, &bye):
		return l.disconnect(bye.Goodbye)
	case errors.Is(err, frame.ErrTooLarge), errors.Is(err, frame.ErrEmpty), errors.Is(err, frame.ErrMalformed):
		return l.disconnect(frame.Goodbye{Reason: frame.ReasonProtocol, Text: err.Error()})
	case errors.Is(err, os.ErrDeadlineExceeded) && !l.leaving():
		return l.disconnect(frame.Goodbye{Reason: frame.ReasonTimeout})
	}
	return reasonConnectionLost
}

const reasonConnectionLost = "connection lost"

// inRecord reports whether a part of a TLS record has arrived.
func (l *link) inRecord() bool { return l.records != nil && l.records.partial() }

// frameShare is the number of bytes of an incomplete frame that must arrive in each Timeouts.Frame.
const frameShare = 16 << 10

// setDeadline runs before every read. A partial TLS record counts as a partial frame.
func (l *link) setDeadline(partial bool) {
	partial = partial || l.inRecord()
	if partial && l.completes {
		l.delayed.Store(true)
		l.s.maybeDelayed.Store(true)
	}
	t := &l.g.cfg.Timeouts
	limit := l.s.idleLimit()
	if partial {
		limit = t.Frame
	}
	switch {
	case !partial && !l.completes && limit > 0 && time.Until(l.deadline) > limit-limit/8:
		return // recent enough
	case l.leaving(), l.watched != nil && l.watched.WasLate():
		return // keep the goodbye's deadline, or one that has expired
	case limit < 0:
		l.deadline, l.completes = time.Time{}, partial
		_ = l.conn.SetReadDeadline(time.Time{})
		return
	case partial && l.completes && l.reader.Total-l.progress < frameShare:
		return // keep the deadline of this part of the frame
	}
	now := time.Now()
	l.deadline, l.completes, l.progress = now.Add(limit), partial, l.reader.Total
	_ = l.conn.SetReadDeadline(l.deadline)
	if l.leaving() { // sayGoodbyeLocked ran since the first check
		_ = l.conn.SetReadDeadline(now.Add(t.Linger))
	}
}

func (l *link) leaving() bool {
	l.s.mu.Lock()
	defer l.s.mu.Unlock()
	return l.closing
}

// disconnect ends the connection with a goodbye and waits, at most Linger,
// until the client has closed its side. The session stays and can be resumed.
func (l *link) disconnect(bye frame.Goodbye) string {
	s := l.s
	s.mu.Lock()
	s.detachQuietlyLocked(l, bye)
	s.mu.Unlock()
	l.linger()
	if bye.Reason != frame.ReasonBye {
		s.g.tell(s, Offline, bye.Reason.String())
	}
	return bye.Reason.String()
}

// detachQuietlyLocked detaches l from the session and queues the goodbye. It
// does not notify the player's actor.
func (s *session) detachQuietlyLocked(l *link, bye frame.Goodbye) {
	if s.link == l {
		s.link = nil
		s.expires = time.Now().Add(s.g.cfg.Timeouts.Resume)
		s.changed.Broadcast()
		l.sayGoodbyeLocked(&s.out, bye)
		s.out.disconnect()
	}
}

// linger gives the writer time to send the goodbye, and the client time to read it. A client that
// sends more than discard reads gets the whole time.
func (l *link) linger() {
	end := time.Now().Add(l.g.cfg.Timeouts.Linger)
	if l.discard() {
		return
	}
	if left := time.Until(end); left > 0 {
		_ = l.g.pause(left) // the connection ends either way
	}
}

// discardBytes is how much the gate reads from a client after its goodbye.
const discardBytes = 64 << 10

// discard reads until the other side closes, or Linger after the goodbye. It reports false if it
// stopped earlier, after discardBytes.
func (l *link) discard() bool {
	if l.watched != nil {
		l.watched.Wait()
	}
	_ = l.conn.SetReadDeadline(time.Now().Add(l.g.cfg.Timeouts.Linger))
	var scratch [256]byte
	for budget := discardBytes; budget > 0; {
		n, err := l.reader.Src.Read(scratch[:])
		if err != nil {
			return true
		}
		budget -= n
	}
	return false
}

// sayGoodbyeLocked queues the last bytes of the connection: waiting frames, and
// then the goodbye. A kicked or attached client gets all waiting frames, as far as Linger
// allows. A moving client gets none, and others get one batch. The caller holds
// the session's lock.
func (l *link) sayGoodbyeLocked(out *outbox, bye frame.Goodbye) {
	if l.closing {
		return
	}
	l.closing, l.why = true, bye.Reason
	cannotResume := l.s.attached != nil && bye.Reason != frame.ReasonSlow
	switch {
	case bye.Reason == frame.ReasonMove:
	case bye.Reason == frame.ReasonKicked || cannotResume:
		l.final = out.pop(nil, math.MaxInt)
	default:
		l.final = out.pop(nil, writeBatchBytes)
	}
	l.final = bye.Append(l.final)
	_ = l.conn.SetReadDeadline(time.Now().Add(l.g.cfg.Timeouts.Linger))
	if !l.writing {
		l.writing = true
		l.g.writers.add(l)
	}
}

// write writes until nothing is left. At most one runs per link. It returns buf,
// which may have grown.
func (l *link) write(buf []byte) []byte {
	for {
		batch, copies, last := l.nextBatch(buf[:0])
		if len(batch) == 0 {
			return buf
		}
		buf = batch
		if copies != nil {
			copies.Copy(batch)
		}
		l.setWriteDeadline(len(batch))
		_, err := l.conn.Write(batch)
		if err == nil && last {
			err = l.conn.End(l.why)
		}
		if err != nil {
			_ = l.conn.Close() // the reader sees it and detaches
			return buf         // writing stays set: nothing more can be written
		}
		if last {
			return buf
		}
	}
}

// writeShare is the number of bytes per Timeouts.Write. Only a write of a
// single frame can be larger than a batch.
const writeShare = 256 << 10

// setWriteDeadline sets the deadline for a write of n bytes. It keeps the
// current deadline if that is at most 1/8 of Timeouts.Write too early.
func (l *link) setWriteDeadline(n int) {
	t := l.g.cfg.Timeouts.Write
	limit := t * time.Duration(1+n/writeShare)
	if left := time.Until(l.writeDeadline); t <= 0 || left > limit-t/8 && left <= limit {
		return
	}
	l.writeDeadline = time.Now().Add(limit)
	_ = l.conn.SetWriteDeadline(l.writeDeadline)
}

// nextBatch takes the next bytes to write. If there are none, it clears
// l.writing, and the writer must end.
func (l *link) nextBatch(buf []byte) (batch []byte, copies *lane.Conn, last bool) {
	s := l.s
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case l.final != nil:
		batch, l.final, last = append(buf, l.final...), nil, true
	case s.link == l:
		batch = s.out.pop(buf, writeBatchBytes)
	}
	if len(batch) == 0 {
		l.writing = false
	}
	l.written += uint32(len(batch))
	l.backlog.batch = int32(len(batch))
	return batch, l.lane, last
}

// goodbyeError makes the reader end the connection with a goodbye.
type goodbyeError struct{ frame.Goodbye }

func (e *goodbyeError) Error() string { return "gate: goodbye: " + e.Reason.String() }

// errDetached: the session has another connection, or ended.
var errDetached = errors.New("gate: connection is not the session's")

func protocolError(text string) error {
	return &goodbyeError{frame.Goodbye{Reason: frame.ReasonProtocol, Text: text}}
}

var goodbyeShutdown = frame.Goodbye{Reason: frame.ReasonShutdown, RetryMillis: 1000}
