// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Resuming a session after a reconnect, at the same gate or at another. The
// tests refer to these invariants:
//
//	GS1 Every sequenced frame reaches the client exactly once and in order, or
//	    the client is told to reload.
//	GS2 Every request is executed at most once per session; exactly once when
//	    the session lives until its reply.
//	GS3 A resume token is good for one connection that the client has seen
//	    succeed. It is bound to the session, the device and the holder.
//	GS4 Requests to one actor run in order, also if the session moves between
//	    them; see request_unconfirmed.go.
//
// If the client reconnects to another gate, that gate asks the holder named in
// the token to release the session. The holder freezes the session, waits for
// its running requests, hands over the whole state, and forwards later pushes
// (session_moved.go). Two copies never execute requests or deliver pushes at the same
// time. If the holder is gone or the state is lost in transit, the client must
// log in again.

// ReleaseRequest asks a gate to hand over a session.
type ReleaseRequest struct {
	Session uint64 `troupe:"1"`
	Serial  uint64 `troupe:"2"`
	Device  string `troupe:"3"`
	// To is the gate that takes the session.
	To string `troupe:"4"`
}

// SessionState is a session in transit to another gate.
type SessionState struct {
	ID          uint64       `troupe:"1"`
	Identity    Identity     `troupe:"2"`
	Fence       Fence        `troupe:"3"`
	Issued      uint64       `troupe:"4"`
	Serial      uint64       `troupe:"11"`
	Next        uint64       `troupe:"5"`
	Acked       uint64       `troupe:"6"`
	LastRequest uint64       `troupe:"7"`
	Lost        uint64       `troupe:"8"`
	Window      []StateFrame `troupe:"9"`
	Inbox       []StateFrame `troupe:"10"`
	// Gate is the gate that released the session.
	Gate string `troupe:"12"`
	// Ended and EndText are the goodbye reason and text of a session that was ended in
	// transit.
	Ended   uint32 `troupe:"13"`
	EndText string `troupe:"14"`
	// Missed is true if the player's actor must be told that the client lost pushes.
	Missed bool `troupe:"15"`
	// Grant is Identity.Grant.
	Grant string `troupe:"16"`
	// Seat binds the client's room commands to the player's seats.
	Seat knownSeat `troupe:"17"`

	senders []movedSender `troupe:"-"`
}

// StateFrame is one frame of a SessionState. Window frames are consecutive up
// to Next; inbox frames are encoded requests.
type StateFrame struct {
	Kind int32  `troupe:"1"`
	Body []byte `troupe:"2"`
}

// resume attaches the connection to the session its token names.
func (g *Gate) resume(ctx context.Context, l *link, hello frame.Hello) error {
	reload := &goodbyeError{frame.Goodbye{Reason: frame.ReasonReload}}
	if g.stopped.Load() {
		return &goodbyeError{g.elsewhere(l.conn.Name(), frame.ReasonBusy)}
	}
	if g.alone.Load() {
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonBusy}}
	}
	// Ignore the token's expiry. The session has its own, which is not affected
	// by changes of the wall clock.
	c, err := g.cfg.Keys.Verify(hello.Token, PurposeResume, time.Time{})
	if err != nil {
		return fmt.Errorf("%w (%w)", &goodbyeError{frame.Goodbye{Reason: frame.ReasonDenied}}, errResumeToken)
	}
	if c.Device != hello.Device {
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonDenied}}
	}
	change := Online
	var came *arrival
	s, holder, err := g.claim(ctx, ReleaseRequest{Session: c.Session, Serial: c.Serial, Device: hello.Device})
	lastHeldHere := holder == "" && c.Gate == g.cfg.Name
	switch {
	case err != nil:
		return loginError(err)
	case s != nil:
		if g.draining.Load() && !s.online() {
			// This gate has redirected the client before. Redirect it again.
			if bye := g.elsewhere(l.conn.Name(), frame.ReasonBusy); bye.Reason == frame.ReasonMove {
				return &goodbyeError{bye}
			}
		}
	case lastHeldHere || g.cfg.Peers == nil:
		return reload
	case g.draining.Load():
		return &goodbyeError{g.elsewhere(l.conn.Name(), frame.ReasonBusy)}
	default:
		if holder == "" {
			holder = c.Gate
		}
		if came, err = g.expect(c.Session, c.Player, c.Device); err == nil {
			if s, err = g.fetch(ctx, c, holder); err != nil {
				close(came.over)
			}
		}
		if errors.Is(err, errMoving) {
			return g.resume(ctx, l, hello)
		}
		if err != nil {
			g.log.Debug("gate: failed to fetch session from another gate", "player", c.Player, "from", c.Gate, "error", err)
			if errors.Is(err, errBusy) || errors.Is(err, ErrDuplicate) {
				return loginError(err) // the session stays at its holder
			}
			return reload
		}
		change = Moved
	}
	g.endIfRevoked(ctx, s)
	err = s.attach(l, c.Serial, hello.LastSeq)
	if came != nil {
		close(came.over) // only after attach: a waiting connection is the client's newer one, and must replace this one
	}
	switch {
	case errors.Is(err, errMoving):
		return g.resume(ctx, l, hello)
	case errors.Is(err, ErrToken):
		if change == Moved {
			g.tell(s, Moved, "")
			g.tell(s, s.presence(), "")
		}
		return loginError(err)
	case err != nil:
		if change == Moved {
			g.tell(s, Moved, "") // the actor must know the session's new name before it ends
		}
		s.end(frame.Goodbye{Reason: frame.ReasonReload})
		return s.goodbye()
	}
	g.tell(s, change, "")
	s.endIfOrdered()
	return nil
}

// claim returns the session of a resume token if it is at this gate, or else
// the gate it has moved to. If the session is in transit, claim waits, because
// the client may have lost the connection that started the move. It returns
// ErrToken, or errBusy if ctx ends first.
func (g *Gate) claim(ctx context.Context, r ReleaseRequest) (s *session, to string, err error) {
	for ctx.Err() == nil {
		s, coming, to := g.locate(r.Session)
		if coming != nil {
			select {
			case <-coming.over:
			case <-ctx.Done():
			}
			continue
		}
		if s == nil {
			return nil, to, nil
		}
		if err := s.redeem(ctx, r.Serial, r.Device); !errors.Is(err, errMoving) {
			return s, "", err
		}
		if ctx.Err() == nil { // it has closed, and is about to be removed
			g.remove(s)
		}
	}
	return nil, "", errBusy
}

// redeem checks a resume token against the session (GS3). It first waits while
// the session is being released. It returns ErrToken, or errMoving if the
// session is not open.
func (s *session) redeem(ctx context.Context, serial uint64, device string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state == sessionFrozen {
		defer s.wakeAfter(ctx)()
		for s.state == sessionFrozen && ctx.Err() == nil {
			s.changed.Wait()
		}
	}
	validSerial := serial != 0 && serial >= s.serial && serial <= s.issued
	switch {
	case s.state != sessionOpen:
		return errMoving
	case s.who.Device != device || !validSerial:
		return ErrToken
	}
	s.serial = serial
	return nil
}

// wakeAfter broadcasts s.changed when ctx ends.
func (s *session) wakeAfter(ctx context.Context) (stop func() bool) {
	return context.AfterFunc(ctx, func() { s.mu.Lock(); s.changed.Broadcast(); s.mu.Unlock() })
}

func (s *session) online() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isConnectedLocked()
}

// presence returns the event that says whether the client is connected. A login that has yet to
// attach its connection counts as connected, because no event would follow to correct an Offline.
func (s *session) presence() Change {
	s.mu.Lock()
	defer s.mu.Unlock()
	loggingIn := s.state == sessionOpen && s.issued == 0
	if s.isConnectedLocked() || loggingIn {
		return Alive
	}
	return Offline
}

// fetch takes an expected session over from the gate that holds it. Pushes forwarded
// meanwhile wait and follow the window that comes with the session.
func (g *Gate) fetch(ctx context.Context, c Claims, holder string) (*session, error) {
	var s *session
	defer func() { g.arrived(c.Session, s, holder) }()
	g.list(c.Player)
	defer g.unlist(c.Player)
	state, err := g.cfg.Peers.Release(ctx, holder, ReleaseRequest{Session: c.Session, Serial: c.Serial, Device: c.Device, To: g.cfg.Name})
	if err != nil {
		return nil, err
	}
	holder = "" // the holder has released the session, so pushes cannot go back to it
	restored, err := restore(g, state)
	if err == nil && (restored.id != c.Session || restored.who.Player != c.Player) {
		err = ErrReload
	}
	if err == nil {
		err = g.admit(restored)
	}
	if err != nil {
		g.lose(SessionRef{Gate: state.Gate, ID: c.Session}, Identity{Player: c.Player, Device: c.Device, Level: c.Level})
		return nil, fmt.Errorf("%w: %w", ErrReload, err)
	}
	if state.Ended == 0 { // otherwise it ends once the client has been told
		g.makeCurrent(restored)
	}
	s = restored
	g.takeOverSenders(s, state.senders)
	s.mu.Lock()
	s.workLocked()
	s.mu.Unlock()
	return s, nil
}

// Release hands a session over to another gate. It starts no further request, waits until
// the earlier requests have run, and returns the session's state. With a Backend other than
// NewNodeBackend, it waits only for the running request. Pushes that still arrive are forwarded
// for one minute. Release blocks for at most twice Timeouts.Call, and also while the session is
// in transit to this gate.
//
// It returns ErrReload if there is no such session, and ErrToken if the token was already
// used. After any other error the session stays at this gate.
func (g *Gate) Release(ctx context.Context, r ReleaseRequest) (SessionState, error) {
	for {
		s, to, err := g.claim(ctx, r)
		if err != nil {
			return SessionState{}, err
		}
		if s == nil {
			if to != "" && to != r.To {
				return g.cfg.Peers.Release(ctx, to, r)
			}
			return SessionState{}, ErrReload
		}
		state, err := s.release(ctx, r.To)
		if !errors.Is(err, errMoving) {
			return state, err
		}
	}
}

func (s *session) release(ctx context.Context, to string) (SessionState, error) {
	s.mu.Lock()
	if s.state != sessionOpen {
		s.mu.Unlock()
		return SessionState{}, errMoving
	}
	s.state = sessionFrozen
	stop := s.wakeAfter(ctx)
	for s.running && s.state == sessionFrozen && ctx.Err() == nil {
		s.changed.Wait() // the running request is bounded by Timeouts.Call
	}
	stop()
	confirmed := s.state == sessionFrozen && !s.running && s.confirmAllLocked(ctx)
	if s.state != sessionFrozen {
		s.mu.Unlock()
		return SessionState{}, ErrReload
	}
	if !confirmed { // the release has failed; continue here
		s.state = sessionOpen
		s.workLocked()
		s.changed.Broadcast()
		s.mu.Unlock()
		s.endIfOrdered()
		return SessionState{}, errBusy
	}
	s.mu.Unlock()
	// Record the move before the state is taken, so that a push always finds
	// either the session or its new gate. A frozen session still accepts pushes.
	g := s.g
	g.mu.Lock()
	g.moved[s.id] = movedTo{gate: to, player: s.who.Player, until: time.Now().Add(forwardFor)}
	g.movedPlayers[s.who.Player] = s.id
	g.mu.Unlock()
	s.mu.Lock()
	senders := s.handOverSendersLocked()
	state := s.stateLocked()
	state.Gate, state.senders = g.cfg.Name, senders
	if l := s.closeLocked(); l != nil {
		l.sayGoodbyeLocked(&s.out, frame.Goodbye{Reason: frame.ReasonMove})
	}
	s.emptyLocked()
	s.mu.Unlock()
	g.remove(s)
	return state, nil
}

// stateLocked returns the state that moves to the other gate.
func (s *session) stateLocked() SessionState {
	st := SessionState{
		ID: s.id, Identity: s.who, Fence: s.fence, Issued: s.issued, Serial: s.serial,
		Next: s.out.next, Acked: s.out.acked, LastRequest: s.lastRequest, Lost: s.out.lost,
		Ended: uint32(s.bye.Reason), EndText: s.bye.Text, Missed: s.missed, Grant: s.who.Grant,
	}
	if s.commands != nil {
		st.Seat = s.commands.seat
	}
	for _, e := range s.out.window {
		st.Window = append(st.Window, StateFrame{Kind: int32(e.kind), Body: e.body})
	}
	for i := range s.inbox {
		st.Inbox = append(st.Inbox, StateFrame{Kind: int32(frame.KindRequest), Body: s.inbox[i].Append(nil)})
	}
	return st
}

// restore creates a session from the state that another gate has sent. It
// returns ErrReload for an inconsistent state.
func restore(g *Gate, st SessionState) (*session, error) {
	if st.ID == 0 || st.Next != st.Acked+1+uint64(len(st.Window)) || st.Identity.Player.IsZero() {
		return nil, ErrReload
	}
	st.Identity.Grant = st.Grant
	s := newSession(g, st.ID, st.Identity)
	s.spreadAlive()
	s.fence, s.lastRequest = st.Fence, st.LastRequest
	s.issued, s.serial, s.missed = st.Issued, st.Serial, st.Missed
	s.bye = frame.Goodbye{Reason: frame.Reason(st.Ended), Text: st.EndText}
	s.out = outbox{next: st.Acked + 1, acked: st.Acked, lost: st.Lost}
	for _, f := range st.Window {
		s.out.add(frame.Kind(f.Kind), f.Body, false)
	}
	if st.Seat != (knownSeat{}) {
		s.commands, s.seated = &commandPath{seat: st.Seat}, st.Seat.Seated
	}
	for _, f := range st.Inbox {
		if len(f.Body) <= frame.HeaderBytes {
			return nil, ErrReload
		}
		r, err := frame.ParseRequest(f.Body[frame.HeaderBytes+1:])
		if err != nil {
			return nil, ErrReload
		}
		s.inbox = append(s.inbox, r)
		s.inboxBytes += len(r.Args)
	}
	return s, nil
}

// discard removes a session without a goodbye or an event.
func (s *session) discard() {
	s.mu.Lock()
	s.closeLocked()
	s.emptyLocked()
	s.mu.Unlock()
	s.g.remove(s)
}

// errResumeToken is ordinary after a restart of a gate with a random key. The client then logs in again.
var errResumeToken = errors.New("the resume token does not match this gate's keys")
