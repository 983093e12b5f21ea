// SPDX-License-Identifier: MIT

// Invariants, cited by the tests:
//
//	LN1 The connection carries every byte. A lane only delivers bytes earlier.
//	LN2 A byte is copied twice, and again if the receiver reports a gap.
//	LN3 Bytes are copied only while there is loss.
//	LN4 Copies stop when they wait in a queue, under lasting loss, or when the peer is silent.
//	    They have a rate limit.
//	LN5 Datagrams are encrypted and authenticated, and each is accepted at most once.
//	LN6 An unverified address receives no more bytes than it has sent.
//
// A reliable UDP transport such as KCP or QUIC would still pay a round trip for each loss, and need its
// own handshake and a fallback. Positions in a lane count from the connection's first byte, so the
// offer need not be synchronized with either stream.

package lane

import (
	"math"
	"net/netip"
	"time"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

// clients/cs/Runtime/Lane.cs follows the same rules, which gate/PROTOCOL.md specifies.
const (
	never = time.Duration(math.MinInt64 / 2)

	probeEvery  = 300 * time.Millisecond // empty datagrams, whose numbers reveal loss
	secondCopy  = 40 * time.Millisecond
	repairEvery = 30 * time.Millisecond
	repairMost  = 4                               // datagrams
	copyMost    = 2 * (maxDatagram - minDatagram) // bytes after one write
	lossyFor    = 30 * time.Second
	activeFor   = 5 * time.Second // after a frame
	silentAfter = 2 * time.Second // no more copies
	goneAfter   = 5 * time.Second // no more probes
	retryEvery  = time.Minute     // a client probes again, for a second

	queueMillis = 80 // above the least delay
	queueFor    = 100 * time.Millisecond
	firstRest   = time.Minute
	driftEvery  = 5 * time.Second // the least delay rises by 1 ms, to follow the clocks' drift

	largeLost = 20 // large datagrams in a row, after which they are small for smallFor
	smallFor  = time.Minute

	sendRate, sendBurst = 150, 30 // datagrams; below the peer's receiveRate
	receiveRate         = 200

	defaultBytesPerSecond = 128 << 10
)

// State is the state of a lane.
type State int

// The states of a lane.
const (
	None    State = iota // no lane, or its datagrams do not arrive
	Idle                 // no recent loss, so nothing is copied
	On                   // bytes are copied
	Resting              // copies are paused because they filled a queue, or because of lasting loss
)

// String returns the state in lower case.
func (s State) String() string {
	if s < None || s > Resting {
		s = None
	}
	return [...]string{"none", "idle", "on", "resting"}[s]
}

// An endpoint is one end of a lane. It takes the time as an argument, starts nothing, and is not
// safe for concurrent use.
type endpoint struct {
	out, in *codec
	send    func(d []byte, to netip.AddrPort)
	// cookieOf returns the cookie of an address. It is nil at a client.
	cookieOf func(netip.AddrPort) uint32
	rate     float64 // bytes per second
	count    *counters
	ended    bool

	history history
	merger  merger
	buf     [maxDatagram]byte

	peer      netip.AddrPort // at a gate: the verified address
	cookie    uint32
	number    uint32    // of the last datagram sent
	highest   uint32    // of those received
	marks     [2]uint32 // history.written at the last two flushes
	peerHas   uint32
	peerFlags byte
	loss      float64
	breaker   breaker

	datagrams, bytes, incoming tokenbucket.Bucket

	due        time.Duration // of the next flush
	active     time.Duration // last frame in either direction
	heard      time.Duration // last datagram of the peer
	unanswered time.Duration // first datagram sent since then
	lost       time.Duration // last missing number
	repaired   time.Duration

	least             uint16 // of this clock minus the peer's, in ms
	drifted, queued   time.Duration
	restUntil, rested time.Duration // rested is the length of the last rest

	large                           int // sent without a confirmation
	largeSince, gotLarge, smallFrom time.Duration
}

// init starts a lane at time 0, on a connection that has already carried some bytes.
func (e *endpoint) init(o *Offer, read, written uint32) (err error) {
	own, other := fromGate, fromClient
	if e.cookieOf == nil {
		own, other = other, own
	}
	if e.out, err = newCodec(o, own); err != nil {
		return err
	}
	e.in, err = newCodec(o, other)
	e.merger.have, e.merger.connected = read, read
	e.history.written, e.peerHas, e.marks = written, written, [2]uint32{written, written}
	e.heard, e.unanswered, e.lost, e.repaired, e.queued, e.gotLarge, e.smallFrom = never, never, never, never, never, never, never
	return err
}

func (e *endpoint) state(now time.Duration) State {
	probed := min(now, e.active+activeFor) // after that, neither end sends
	switch {
	case e.ended || e.heard == never || e.unanswered != never && probed-e.unanswered > silentAfter:
		return None
	case now < e.restUntil || e.peerFlags&flagRest != 0:
		return Resting
	case e.copying(now):
		return On
	}
	return Idle
}

// copying implements LN3 and LN4.
func (e *endpoint) copying(now time.Duration) bool {
	return !e.ended && now-e.heard <= silentAfter && e.peerFlags&flagRest == 0 && (now-e.lost < lossyFor || e.peerFlags&flagLossy != 0)
}

// wrote takes bytes before they are written to the connection.
func (e *endpoint) wrote(now time.Duration, p []byte) {
	e.history.add(p)
	e.note(now, p)
	if e.copying(now) {
		e.flush(now)
	}
}

// fromConnection takes bytes that were read from the connection.
func (e *endpoint) fromConnection(now time.Duration, p []byte) {
	e.note(now, e.merger.fromConnection(now, p))
}

func (e *endpoint) note(now time.Duration, p []byte) {
	if !activity(p) {
		return
	}
	if now-e.active > activeFor && e.active+activeFor-e.unanswered < goneAfter {
		e.unanswered = never // both ends had stopped sending
	}
	e.active = now
}

// next returns when tick is due, or never.
func (e *endpoint) next(now time.Duration) time.Duration {
	at := max(e.due, now)
	if e.unanswered != never && at-e.unanswered > goneAfter {
		if e.cookieOf != nil {
			return never
		}
		if phase := (at - e.unanswered) % retryEvery; phase >= time.Second {
			at += retryEvery - phase
		}
	}
	if e.ended || at-e.active > activeFor || e.cookieOf != nil && !e.peer.IsValid() {
		return never
	}
	return at
}

func (e *endpoint) tick(now time.Duration) {
	if e.next(now) == now {
		e.flush(now)
	}
}

// flush sends the new bytes with those of the flush before (LN2), or an empty datagram.
func (e *endpoint) flush(now time.Duration) {
	written, n := e.history.written, uint32(0)
	if e.copying(now) {
		n = min(written-e.marks[0], written-e.peerHas, e.history.kept, copyMost)
	}
	if !e.emit(now, 0, written-n, n, math.MaxInt) {
		e.due = now + 10*time.Millisecond // the bytes go with the next ones
		return
	}
	e.marks, e.due = [2]uint32{e.marks[1], written}, now+probeEvery
	if n > 0 && e.marks[0] != written {
		e.due = now + secondCopy
	}
}

// emit sends n bytes from a position on, in at least one and at most that many datagrams. It
// reports false if the datagram rate allows none.
func (e *endpoint) emit(now time.Duration, flags byte, position, n uint32, most int) (sent bool) {
	room := uint32(maxDatagram - minDatagram)
	if now-e.smallFrom < smallFor {
		room = smallDatagram - minDatagram
	}
	for ; most > 0 && (n > 0 || !sent) && e.datagrams.Allow(now, 1, sendRate, sendBurst); most-- {
		size := min(n, room)
		if size > 0 && !e.bytes.Allow(now, float64(size+minDatagram), e.rate, max(e.rate/4, 2*maxDatagram)) {
			if sent || now < e.due {
				return true
			}
			size, n = 0, 0
		}
		if size+minDatagram > smallDatagram {
			if e.large++; e.large == largeLost {
				e.largeSince = now
			}
		}
		if e.unanswered == never {
			e.unanswered = now
		}
		e.transmit(now, header{flags: flags, cookie: e.cookie, position: position}, size, e.peer)
		position, n, sent = position+size, n-size, true
	}
	return sent
}

func (e *endpoint) transmit(now time.Duration, h header, size uint32, to netip.AddrPort) {
	if e.ended = e.ended || e.number == math.MaxUint32; e.ended {
		return
	}
	e.number++
	h.number, h.have, h.millis = e.number, e.merger.have, uint16(now.Milliseconds())
	if now-e.lost < lossyFor {
		h.flags |= flagLossy
	}
	if now < e.restUntil {
		h.flags |= flagRest
	}
	if now-e.gotLarge < time.Second {
		h.flags |= flagLarge
	}
	d := e.buf[:headBytes+size]
	e.history.read(d[headBytes:], h.position)
	d = e.out.seal(d, h)
	e.count.sent.Add(1)
	e.count.bytesSent.Add(uint64(len(d)))
	e.send(d, to)
}

// receive takes a datagram, which it overwrites, and reports whether it was accepted.
func (e *endpoint) receive(now time.Duration, d []byte, from netip.AddrPort) bool {
	h, data, ok := e.in.open(d)
	if !ok || e.ended || h.number <= e.highest { // LN5
		return false
	}
	first, missing := e.highest == 0, min(h.number-e.highest-1, 64) // the peer chooses the numbers
	e.highest = h.number
	if !e.incoming.Allow(now, 1, receiveRate, receiveRate) {
		return false
	}
	if e.ended = int32(h.have-e.history.written) > 0; e.ended {
		return false
	}
	if first {
		e.history.ring, missing = new([historyBytes]byte), 0
		e.least, e.drifted = uint16(now.Milliseconds())-h.millis, now
	}
	e.count.received.Add(1)
	e.peerFlags, e.peerHas = h.flags, h.have
	e.measureLoss(now, missing)
	e.measureSize(now, len(d))
	if first || now < e.restUntil {
		e.breaker = breaker{begun: now}
	}
	rest := e.measureDelay(now, h.millis, len(data) > 0) || e.breaker.trips(now, missing, len(d))
	if rest {
		e.rested = min(max(2*e.rested, firstRest), 64*firstRest)
		e.restUntil = now + e.rested
	}
	fresh, gap := e.merger.fromLane(now, h.position, data)
	e.note(now, fresh)
	e.count.bytesFirst.Add(uint64(len(fresh)))

	if e.cookieOf != nil && from != e.peer {
		if want := e.cookieOf(from); h.cookie != want { // LN6: no datagram is shorter than this answer
			e.transmit(now, header{cookie: want, position: e.history.written}, 0, from)
			return true
		}
		e.peer, e.cookie = from, h.cookie
	}
	echo := e.cookieOf == nil && h.cookie != e.cookie
	if echo {
		e.cookie = h.cookie
	}
	e.heard, e.unanswered = now, never
	if gap {
		e.emit(now, flagGap, e.history.written, 0, 1)
	} else if echo || rest {
		e.emit(now, 0, e.history.written, 0, 1)
	}
	if n := e.history.written - h.have; h.flags&flagGap != 0 && n > 0 && n <= e.history.kept && e.copying(now) && now-e.repaired >= repairEvery {
		e.repaired = now
		e.emit(now, 0, h.have, n, repairMost)
	}
	return true
}

// measureLoss keeps a moving average over about 64 datagrams.
func (e *endpoint) measureLoss(now time.Duration, missing uint32) {
	if missing > 0 {
		e.lost = now
		e.count.lost.Add(uint64(missing))
	}
	for range missing {
		e.loss += (1 - e.loss) / 64
	}
	e.loss -= e.loss / 64
}

// measureSize detects a path that drops large datagrams.
func (e *endpoint) measureSize(now time.Duration, size int) {
	if size > smallDatagram {
		e.gotLarge = now
	}
	if e.peerFlags&flagLarge != 0 {
		e.large = 0
	} else if e.large >= largeLost && now-e.largeSince > time.Second/2 { // a confirmation has had time
		e.large, e.smallFrom = 0, now
	}
}

// measureDelay reports whether copies wait in a queue (LN4).
func (e *endpoint) measureDelay(now time.Duration, millis uint16, copied bool) bool {
	steps := (now - e.drifted) / driftEvery
	e.least, e.drifted = e.least+uint16(steps), e.drifted+steps*driftEvery
	above := int16(uint16(now.Milliseconds()) - millis - e.least)
	if above < 0 {
		e.least += uint16(above)
	}
	switch {
	case above < queueMillis || !copied || now < e.restUntil:
		e.queued = never
	case e.queued == never:
		e.queued = now
	}
	return e.queued != never && now-e.queued >= queueFor
}
