// SPDX-License-Identifier: MIT

package gate

import (
	"sync"
	"sync/atomic"
	"time"
	"unique"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/tokenbucket"
)

// A session is one login of one player, over any number of connections one
// after the other.
//
//	          attach                    end
//	(new) ------------> open, online ---------> closed
//	                      |   ^                   ^
//	      connection lost |   | resume            | window expired,
//	                      v   |                   | overflow, replaced
//	                    open, offline ------------+
//	                      |
//	                      +--- release (another gate resumes it) --> closed, moved
//
// The goroutine that reads the session's connection, its own or one of the
// poll.Pool, executes its requests and writes their replies; see
// executeHereLocked. A writer runs while there are pushes to write. A worker
// runs while requests are queued behind a slow one.
//
// Requests of a session run one after the other, in the order sent (promise
// P1), so that pipelined requests cannot overtake each other on their way.
type session struct {
	g  *Gate
	id uint64
	// attached is the only connection of a session of Gate.Attach, and otherwise nil. It is constant.
	attached *attachedConn
	// entered orders the sessions of a gate by their logins. Guarded by g.mu.
	entered uint64

	// placed is true once the session has been in g.players. It is written with
	// g.mu held.
	placed atomic.Bool

	// maybeDelayed is set after link.delayed or link.hasPaused. It saves upkeep a cache miss for each idle link.
	maybeDelayed atomic.Bool
	// resendFailed is true from a one-way request that resend has given up until the next that is sent.
	resendFailed atomic.Bool

	// mu guards everything below. It is never held during a call to the backend
	// or a hook. The fields that upkeep reads come first, for cache locality,
	// because upkeep visits every session.
	mu       sync.Mutex
	state    sessionState
	missed   bool      // a Lost frame was sent; the actor gets Missed when the client has caught up
	skipped  bool      // volatile pushes were dropped; the actor gets Skipped likewise
	seated   bool      // the player has a seat in a room; commands is then not nil
	link     *link     // nil while offline
	expires  time.Time // when an offline session ends
	announce time.Time // when the next periodic Alive event is due

	earlyAlive alarm // of an additional Alive event, which activates the player's actor
	lossReport alarm // after the crash of a node

	behind  backlog // what out has over the limits
	pulse   pulse
	sources sources
	out     outbox
	changed sync.Cond // signals: inbox has room, worker stopped, link or state changed
	who     Identity

	inbox       []frame.Request // accepted, not yet begun
	inboxBytes  int
	running     bool          // a worker, or a reader itself, executes a request
	inline      inlineRequest // what a reader executes
	lastRequest uint64        // highest accepted request number: the deduplication point
	unconfirmed unconfirmed
	commands    *commandPath // nil before the first seat or room command

	// serial is the number of the oldest valid resume token, and issued that of
	// the newest. They differ until the client sends a frame on the connection
	// of the newest token, so a client that missed its welcome can still use the
	// older one.
	serial, issued uint64

	// bye is why the session ended. In an open session, it is an end that was
	// requested during a move, and is applied after attach.
	bye frame.Goodbye

	fence  Fence // highest fence of the player's own pushes
	routed tokenbucket.Bucket
	stats  tally
}

type sessionState uint8

const (
	sessionOpen   sessionState = iota
	sessionFrozen              // being released: executes nothing new
	sessionClosed
)

func newSession(g *Gate, id uint64, who Identity) *session {
	who.Player.Kind = unique.Make(who.Player.Kind).Value() // interned, so that the lookup of each request reads cached memory
	s := &session{g: g, id: id, who: who, out: newOutbox(), announce: time.Now().Add(g.cfg.Timeouts.Announce)}
	s.expires = time.Now().Add(g.cfg.Timeouts.Resume)
	s.changed.L = &s.mu
	if who.LastContact != 0 {
		s.spreadAlive()
	}
	return s
}

// ref returns the session's name in the cluster.
func (s *session) ref() SessionRef { return SessionRef{Gate: s.g.cfg.Name, ID: s.id} }

// attach makes l the session's connection, and closes the previous one. It
// queues the welcome, followed by the frames after last. serial is that of the
// resume token, or 0 for a login.
//
// It returns ErrReload if the window does not reach back to last, errMoving if
// the session is moving or has moved, and ErrToken if the client has since used
// a newer connection.
func (s *session) attach(l *link, serial, last uint64) error {
	s.mu.Lock()
	var err error
	switch {
	case s.state == sessionFrozen, s.state == sessionClosed && s.bye.Reason == 0:
		err = errMoving
	case serial != 0 && serial < s.serial:
		err = ErrToken
	case s.state != sessionOpen || !s.out.resume(last):
		err = ErrReload
	}
	if err != nil {
		s.mu.Unlock()
		return err
	}
	old := s.link
	s.attachLocked(l, serial != 0)
	s.mu.Unlock()
	if old != nil {
		// Over TLS, Close may wait for a client that does not read.
		s.g.wg.Go(func() { _ = old.conn.Close() })
	}
	return nil
}

func (s *session) attachLocked(l *link, resumed bool) {
	s.link, l.s, s.pulse = l, s, pulse{}
	l.beginLagLocked()
	s.stats.transport, s.stats.remote = l.conn.Name(), l.conn.RemoteAddr()
	s.stats.connections++
	s.changed.Broadcast()
	s.issued++
	welcome := frame.Welcome{
		Version: s.who.version(uint64(l.newest)), Resumed: resumed, Session: s.id,
		Token:           s.resumeTokenLocked(),
		LastRequest:     s.lastRequest,
		HeartbeatMillis: uint64(s.g.cfg.Timeouts.Heartbeat.Milliseconds()),
		MaxFrameBytes:   uint64(s.g.cfg.Limits.FrameBytes),
		Gate:            s.g.cfg.Name,
	}
	s.out.patches, l.acksProbes = welcome.Version >= frame.VersionPatches, welcome.Version >= frame.VersionProbes
	first := entry{raw: true, body: welcome.Append(nil)}
	s.out.queue = append([]entry{first}, s.out.queue...)
	s.out.queueBytes += first.cost()
	s.measureLocked()
	s.behind.restart(time.Now()) // the client could not read while it was offline
	l.writing = true             // Gate.serve writes
}

func (s *session) resumeTokenLocked() string {
	t := s.g.cfg.Timeouts
	return s.g.cfg.Keys.Sign(Claims{
		Purpose: PurposeResume, Player: s.who.Player, Device: s.who.Device, Level: s.who.Level,
		Gate: s.g.cfg.Name, Session: s.id, Serial: s.issued, Issued: s.g.clock().UnixMilli(),
		// A session expires Timeouts.Resume after its connection ends, which is
		// not known yet. The token must therefore outlive any connection.
		Expires: time.Now().Add(max(t.Resume, 0) + 30*24*time.Hour),
	})
}

// detach is called by l's reader when the connection is gone.
func (s *session) detach(l *link, reason string) {
	s.mu.Lock()
	if s.link == l {
		s.awaitCommandsLocked() // the room learns of the absence after the last command
	}
	if s.link != l {
		s.mu.Unlock()
		return
	}
	s.link = nil
	s.out.disconnect()
	s.expires = time.Now().Add(s.resumeTimeLocked())
	s.changed.Broadcast()
	s.mu.Unlock()
	s.g.tell(s, Offline, reason)
}

// end closes the session permanently, and reports whether this call has done
// so. Any goroutine may call it. A session that is being released is not
// closed, but takes a kick or a replacement along to its new gate.
func (s *session) end(bye frame.Goodbye) bool {
	s.g.work.begin() // the actor must get the event before its node stops
	defer s.g.work.end()
	s.mu.Lock()
	followsMove := bye.Reason == frame.ReasonKicked || bye.Reason == frame.ReasonReplaced
	if s.state == sessionFrozen && followsMove {
		s.bye = bye
		s.mu.Unlock()
		return true
	}
	if s.state != sessionOpen {
		s.mu.Unlock()
		return false
	}
	if s.bye.Reason == 0 {
		s.bye = bye
	}
	bye = s.bye
	if s.attached != nil && bye.Reason == frame.ReasonKicked {
		s.attached.keepBeforeKickLocked(s)
	}
	l := s.closeLocked()
	if l != nil {
		l.sayGoodbyeLocked(&s.out, s.forClient(bye))
	}
	s.emptyLocked() // a stuck connection must not keep the window
	s.mu.Unlock()
	s.g.remove(s)
	if s.isInterruptedBy(bye.Reason) {
		s.g.interrupt(s.ref(), s.who, bye.Reason.String())
	} else {
		s.g.tell(s, Closed, bye.Reason.String())
	}
	return true
}

// isInterruptedBy reports whether the player is expected to log in again after an end for that reason.
func (s *session) isInterruptedBy(why frame.Reason) bool {
	replacesResume := s.attached != nil && (why == frame.ReasonReload || why == frame.ReasonBusy)
	return why == frame.ReasonShutdown || replacesResume
}

// forClient returns the goodbye that a client gets at the end of its session. A successor holds logins
// during a handover, and cannot resume a session, so its clients log in again at once.
func (s *session) forClient(bye frame.Goodbye) frame.Goodbye {
	if bye.Reason == frame.ReasonShutdown && s.g.cfg.hasSuccessors && s.attached == nil {
		return frame.Goodbye{Reason: frame.ReasonReload}
	}
	return bye
}

// endIfOrdered ends the session if that was requested while it was moving.
func (s *session) endIfOrdered() {
	s.mu.Lock()
	bye := s.bye
	s.mu.Unlock()
	if bye.Reason != 0 {
		s.end(bye)
	}
}

// goodbye returns the goodbye for a client whose session has closed before
// attach.
func (s *session) goodbye() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.bye.Reason == 0 { // the session has moved
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonReload}}
	}
	return &goodbyeError{s.bye}
}

// finish ends the session at the client's request, after its earlier requests
// have run. A one-way request just before a logout is therefore not lost.
func (s *session) finish(l *link) {
	s.mu.Lock()
	for s.link == l && (s.running || len(s.inbox) > 0) {
		s.g.readers.Cover()
		s.changed.Wait()
	}
	s.awaitCommandsLocked()
	current := s.link == l
	s.mu.Unlock()
	if current {
		s.end(frame.Goodbye{Reason: frame.ReasonBye})
	}
}

// closeLocked marks the session as closed, drops its queued requests, and
// returns its link, which may be nil.
func (s *session) closeLocked() *link {
	l := s.link
	s.state, s.link = sessionClosed, nil
	s.inbox, s.inboxBytes = nil, 0
	s.changed.Broadcast()
	return l
}

// wakeLocked starts the connection's writer if it does not run.
func (s *session) wakeLocked() {
	if l := s.link; l != nil && !l.writing && len(s.out.queue) > 0 {
		l.writing = true
		s.g.writers.add(l)
	}
}

// upkeep runs once a second. It ends an expired offline session, sends the
// Alive events and keep-alives that are due, reports lost pushes, and checks
// for a slow client. It reports whether an Alive event was due.
func (s *session) upkeep(now time.Time) bool {
	s.mu.Lock()
	expired := s.state == sessionOpen && s.link == nil && now.After(s.expires)
	due := s.takeAliveLocked(now)
	if s.state != sessionClosed && s.lossReport.take(s.g, now) {
		s.suspectLossLocked()
	}
	var idle *wsConn
	if s.link != nil && s.pulse.tick() {
		idle, _ = s.link.conn.(*wsConn)
	}
	s.reassureLocked()
	dead, fellSilent := s.probeSeatedLocked(), s.checkHeartbeatLocked()
	renew := s.state == sessionOpen && s.link != nil && s.sources.renew(now)
	keepsUp := !s.missed && !s.skipped && s.behind.bytes == 0 && s.g.cfg.Limits.backlogWith(&s.out, 0) == 0
	s.mu.Unlock()
	if !keepsUp {
		s.tellMissed()
	}
	if dead != nil {
		s.dropLink(dead)
	}
	if idle != nil {
		s.g.goUnlessStopped(idle.Ping)
	}
	if renew {
		s.renewViewers(now)
	}
	switch {
	case expired:
		s.end(frame.Goodbye{Reason: frame.ReasonTimeout})
	case fellSilent:
		s.g.tell(s, Offline, reasonSilent)
	case due:
		if !s.placed.Load() {
			s.g.makeCurrentIfNone(s)
		}
		s.g.tell(s, Alive, "")
	}
	if !keepsUp {
		s.checkBacklog()
	}
	return due
}

// tellMissed sends Missed or Skipped to the player's actor once the client has
// caught up. If that fails, as with a full mailbox, the next upkeep retries.
func (s *session) tellMissed() {
	lim := &s.g.cfg.Limits
	s.mu.Lock()
	missed, skipped := s.missed, s.skipped
	reads := s.state == sessionOpen && s.link != nil && !over(s.out.unread(), half(lim.WindowBytes)) &&
		!over(s.out.queueBytes, half(lim.QueueBytes)/2)
	reads = reads && !s.link.staysBehindLocked()
	if reads {
		s.missed, s.skipped = false, false
	}
	s.mu.Unlock()
	if !reads || !missed && !skipped {
		return
	}
	change := Skipped
	if missed {
		change = Missed
	}
	if err := s.g.notify(s.g.ctx, s, change, ""); err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.missed, s.skipped = s.missed || missed, s.skipped || skipped
	}
}
