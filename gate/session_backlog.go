// SPDX-License-Identifier: MIT

package gate

import (
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Detection of slow clients.
//
// A session's backlog is the unacknowledged data beyond Limits.WindowBytes, or
// the unwritten data beyond Limits.QueueBytes. A burst, such as the initial
// state after a login, creates a backlog that shrinks as the client reads. A
// client is therefore slow only if its backlog persists.

// A backlog tracks the backlog of one session. The session's lock guards it.
// The zero value means no backlog.
type backlog struct {
	bytes int
	since time.Time // when the present period began
	peak  int       // the maximum of bytes in this period
	slow  bool      // the backlog did not shrink enough in the last period
	stuck bool      // it was already slow, and is still at its peak
	// crowdedOut is true if only Limits.BurstTotal has refused the last frame.
	crowdedOut bool
}

// set records the current size. The backlog must shrink by step in each period,
// or it counts as slow.
func (b *backlog) set(bytes int, now time.Time, period time.Duration, step int) {
	if bytes <= 0 {
		*b = backlog{}
		return
	}
	if b.since.IsZero() {
		b.since = now
	}
	b.bytes, b.peak = bytes, max(b.peak, bytes)
	if period > 0 && now.Sub(b.since) >= period {
		b.stuck = b.slow && bytes >= b.peak
		b.slow = bytes > b.peak-step
		b.since, b.peak = now, bytes
	}
}

// restart starts a new period.
func (b *backlog) restart(now time.Time) {
	if b.bytes > 0 {
		b.since, b.peak, b.slow, b.stuck = now, b.bytes, false, false
	}
}

// beyond returns by how much n exceeds limit. A negative limit is off.
func beyond(n, limit int) int {
	if limit < 0 {
		return 0
	}
	return max(n-limit, 0)
}

// backlogWith returns the backlog that o would have with more additional bytes.
func (l *Limits) backlogWith(o *outbox, more int) int {
	return max(beyond(o.unread()+more, l.WindowBytes), beyond(o.unwritten()+more, l.QueueBytes))
}

// measureLocked updates the session's backlog from its outbox. It costs two
// comparisons for a client that keeps up.
func (s *session) measureLocked() {
	lim := &s.g.cfg.Limits
	bytes := lim.backlogWith(&s.out, 0)
	if bytes == 0 && s.behind.bytes == 0 {
		return
	}
	s.g.behind.Add(int64(bytes - s.behind.bytes))
	step := lim.WindowBytes
	if step < 0 {
		step = lim.QueueBytes
	}
	s.behind.set(bytes, time.Now(), s.g.cfg.Timeouts.Write, step)
}

// emptyLocked discards the session's outbox.
func (s *session) emptyLocked() {
	s.out = newOutbox()
	s.measureLocked()
}

// hasRoomLocked reports whether the session may buffer more additional bytes.
func (s *session) hasRoomLocked(more int) bool {
	lim := &s.g.cfg.Limits
	bytes := lim.backlogWith(&s.out, more)
	if bytes == 0 {
		return true
	}
	s.measureLocked() // the period may be over
	added := int64(bytes - s.behind.bytes)
	hasOwnRoom := !s.behind.slow && !over(bytes, lim.BurstBytes)
	s.behind.crowdedOut = hasOwnRoom && over(int(s.g.behind.Load()+added), lim.BurstTotal)
	return hasOwnRoom && !s.behind.crowdedOut
}

// warnSlow logs the limit at which the session has lost a push, or ends.
func (s *session) warnSlow() {
	s.mu.Lock()
	crowdedOut := s.behind.crowdedOut
	s.mu.Unlock()
	reached := clientBufferLimit
	if crowdedOut {
		reached = allBuffersLimit
	}
	s.g.warnLimit(reached, "player", s.who.Player)
}

// fullLocked reports whether there is no room for a reply. Replies are never
// dropped, so a client that sends requests without reading is disconnected
// under every SlowPolicy.
func (s *session) fullLocked() bool {
	return over(s.out.unread(), 2*s.g.cfg.Limits.WindowBytes) && !s.hasRoomLocked(0)
}

// neverTakes reports whether a push is too large even for an empty outbox.
func (l *Limits) neverTakes(cost int) bool {
	none := newOutbox()
	return over(l.backlogWith(&none, cost), l.BurstBytes)
}

// miss is missLocked with locking.
func (s *session) miss(n uint64) (open bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.missLocked(n)
	return s.state != sessionClosed
}

// missLocked records that n pushes were lost at this position. A slow client is
// notified after it has caught up.
func (s *session) missLocked(n uint64) {
	if s.state == sessionClosed {
		return
	}
	s.out.lost += n
	s.reportLostLocked()
	s.wakeLocked()
}

// reportLostLocked queues a Lost frame for the dropped pushes, if the client
// has caught up enough.
func (s *session) reportLostLocked() {
	if s.out.lost > 0 && s.g.cfg.Limits.backlogWith(&s.out, 2*entryOverhead) == 0 {
		s.addLostLocked()
	}
}

func (s *session) addLostLocked() {
	lost := frame.Lost{Count: s.out.lost}
	s.out.lost, s.missed = 0, true
	s.out.add(frame.KindLost, lost.AppendBody(nil), s.link != nil)
}

// checkBacklog ends a connected session whose client does not catch up. It
// covers sessions that receive no further push, which would detect that.
func (s *session) checkBacklog() {
	s.mu.Lock()
	s.measureLocked()
	closeByPolicy := s.behind.slow && s.g.cfg.OnSlow == SlowClose
	slow := s.link != nil && (s.behind.stuck || closeByPolicy)
	s.mu.Unlock()
	if slow {
		s.g.tooSlow(s)
	}
}
