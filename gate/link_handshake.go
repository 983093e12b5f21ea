// SPDX-License-Identifier: MIT

// Version 3 of the client protocol extends version 1, and version 4 extends version 2, because a C#
// client with old generated code lacks list edits, and released gates reject a hello with a new field.

package gate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// maxHelloBytes limits what the gate buffers for a client that is not
// authenticated yet.
const maxHelloBytes = 4 << 10

// serve performs the handshake of a connection, and then starts its reader.
// begun is when the connection was accepted. It owns conn.
func (g *Gate) serve(conn transport, begun time.Time) {
	l := &link{g: g, conn: conn, reader: frame.Reader{Src: conn, MaxBytes: maxHelloBytes}}
	g.finishHandshake(l, g.greet(l, begun))
}

// finishHandshake starts the reader of a link that has a session, or refuses the client with err.
func (g *Gate) finishHandshake(l *link, err error) {
	conn := l.conn
	if err == nil {
		slotOf(conn).Settle()
		l.begin()
		l.writeHere()
		return
	}
	var bye *goodbyeError
	reason := "no hello"
	if errors.As(err, &bye) {
		reason = bye.Reason.String()
		l.refuse(bye.Goodbye)
	}
	g.metrics.Refused(reason)
	if errors.Is(err, errSessionLimit) {
		g.warnLimit(sessionLimit)
	}
	// A connection without a hello is usually a health check.
	isOrdinary := bye == nil || bye.Reason == frame.ReasonReload || bye.Reason == frame.ReasonMove || errors.Is(err, errResumeToken)
	isShuttingDown := bye != nil && bye.Reason == frame.ReasonBusy && g.closed()
	if !isOrdinary && !isShuttingDown {
		g.explain(slog.LevelInfo, reason, "login or resume failed", "remote", conn.RemoteAddr(), "error", quote(err.Error()))
	}
	g.log.Debug("gate: connection refused", "remote", conn.RemoteAddr(), "reason", reason, "error", quote(err.Error()))
	_ = conn.Close()
	g.untrack(conn)
	g.metrics.Disconnected(conn.Name(), reason)
}

// greet reads the hello and attaches the connection to a session. It counts as
// pending until it returns.
func (g *Gate) greet(l *link, begun time.Time) error {
	defer g.pending.Add(-1)
	if !g.beginHandshake() {
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonBusy, Text: fullText, RetryMillis: 1000}}
	}
	if t := g.cfg.Timeouts.Login; t > 0 {
		_ = l.conn.SetReadDeadline(begun.Add(t))
	}
	payload, err := l.reader.Next()
	switch {
	case errors.Is(err, frame.ErrTooLarge), errors.Is(err, frame.ErrEmpty):
		return protocolError(err.Error())
	case err != nil:
		return err
	}
	hello, err := parseHello(payload)
	if err != nil {
		return protocolError(err.Error())
	}
	if hello.MinVersion > frame.VersionNewest || hello.MaxVersion < frame.Version {
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonVersion, Text: fmt.Sprintf("this gate speaks versions %d to %d", frame.Version, frame.VersionNewest)}}
	}
	slotOf(l.conn).Heard()
	l.mobile, l.newest = hello.MaxVersion >= frame.VersionMobile, uint8(min(hello.MaxVersion, frame.VersionNewest))
	if ws, ok := l.conn.(*wsConn); ok && l.mobile {
		ws.SplitMessages()
	}
	g.work.begin()
	defer g.work.end()
	ctx, cancel := within(g.ctx, g.cfg.Timeouts.Login)
	defer cancel()
	if hello.Resume {
		return g.reloadOrReplaced(hello, g.resume(ctx, l, hello))
	}
	return g.login(ctx, l, hello, g.authenticate)
}

func parseHello(payload []byte) (frame.Hello, error) {
	kind, body, err := frame.Split(payload)
	if err != nil {
		return frame.Hello{}, err
	}
	if kind != frame.KindHello {
		return frame.Hello{}, frame.ErrMalformed
	}
	return frame.ParseHello(body)
}

// login opens a new session.
func (g *Gate) login(ctx context.Context, l *link, hello frame.Hello, authenticate func(context.Context, AuthRequest) (Identity, error)) error {
	if !g.loginQueue.Wait(ctx, admission.AtHandshake) {
		g.warnLimit(loginQueueLimit)
		return g.fullError()
	}
	defer g.loginQueue.Leave()
	if g.closed() {
		// The goodbye is not "move", because the token may be valid only at this
		// gate. The login endpoint names another gate. Without RetryMillis, the
		// client chooses its own delay.
		return &goodbyeError{frame.Goodbye{Reason: frame.ReasonBusy}}
	}
	if !g.sessionCap.Allows(time.Since(g.begun), g.Sessions()) { // connected players have priority
		g.warnLimit(loginQueueLimit)
		return g.fullError()
	}
	who, err := authenticate(ctx, AuthRequest{Token: hello.Token, Device: hello.Device, Client: hello.Client, Remote: l.conn.RemoteAddr()})
	if errors.Is(err, errOtherGate) {
		g.explain(slog.LevelWarn, "other gate", "the token is for another gate; set -any-gate if gates share one address")
	}
	if err != nil {
		return loginError(err)
	}
	attached, _ := l.conn.(*attachedConn)
	knownAt, err := g.verifyAndList(ctx, who, g.verifierOf(&who, attached != nil))
	defer g.unlist(who.Player)
	if err != nil {
		return loginError(err)
	}
	who.Device, who.ListEdits = hello.Device, frame.HasListEdits(hello.MaxVersion)
	who.Opened, who.LastContact = g.clock().UnixMilli(), lastContact(hello)
	if g.superseded(&who) {
		return loginError(errReplaced)
	}
	s := newSession(g, newSessionID(), who)
	s.attached = attached
	if err := g.admit(s); err != nil {
		return loginError(err)
	}
	// The player's actor decides between this session and an existing one.
	if err := g.notify(ctx, s, Opened, knownAt); err != nil {
		s.discard()
		return g.loginFailed(s, err)
	}
	g.makeCurrent(s)
	g.endIfRevoked(ctx, s) // a revocation since the first check may have missed this session
	if err := s.attach(l, 0, 0); err != nil {
		return s.goodbye() // a later login, or Stop, was faster
	}
	return nil
}

// loginFailed tells the player's actor, which may have recorded the session, that its Opened event has
// failed with err. It returns the goodbye.
func (g *Gate) loginFailed(s *session, err error) error {
	err = loginError(err)
	var bye *goodbyeError
	errors.As(err, &bye) // loginError always has one
	switch bye.Reason {
	case frame.ReasonDuplicate, frame.ReasonReplaced:
	case frame.ReasonBusy: // the client tries again
		g.interrupt(s.ref(), s.who, "login failed")
	default:
		g.tell(s, Closed, "login failed")
	}
	return err
}

// authenticate runs the hook and survives its panic.
func (g *Gate) authenticate(ctx context.Context, r AuthRequest) (who Identity, err error) {
	defer func() {
		if p := recover(); p != nil {
			g.log.Error("gate: panic in Authenticate", "remote", r.Remote, "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			err = errInternal
		}
	}()
	who, err = g.cfg.Authenticate(ctx, r)
	err = gameError(err)
	if err == nil && who.Player.Kind == "" {
		err = fmt.Errorf("%w: Authenticate returned no player", ErrConfig)
	}
	return who, err
}

var errOtherGate = fmt.Errorf("%w: it is for another gate", ErrToken)

// verifyLogin is the default Authenticate.
func (g *Gate) verifyLogin(_ context.Context, r AuthRequest) (Identity, error) {
	// Use the earlier of the wall clock and g.clock, on which LoginHandler bases
	// the expiry. Either may have been wrong when the token was issued.
	now := time.Now()
	if steady := g.clock(); steady.UnixNano() < now.UnixNano() {
		now = time.Unix(0, steady.UnixNano())
	}
	c, err := g.cfg.Keys.Verify(r.Token, PurposeLogin, now)
	if err != nil {
		return Identity{}, err
	}
	if c.Device != "" && c.Device != r.Device {
		return Identity{}, ErrToken
	}
	if c.Gate != "" && c.Gate != g.cfg.Name {
		return Identity{}, errOtherGate
	}
	return Identity{Player: c.Player, Device: r.Device, Level: c.Level, Issued: c.Issued, Grant: c.Grant}, nil
}

// loginError chooses the goodbye for a failed login. A refusal by the
// application becomes "denied" with its text. An unknown error is treated as
// transient, and becomes "busy".
func loginError(err error) error {
	bye := frame.Goodbye{Reason: frame.ReasonDenied}
	var status *StatusError
	switch {
	case errors.Is(err, ErrDuplicate):
		bye.Reason = frame.ReasonDuplicate
	case errors.Is(err, errReplaced):
		bye.Reason = frame.ReasonReplaced
	case errors.Is(err, ErrToken):
	case errors.As(err, &status) && (status.Code == CodeDenied || status.Code == uint32(troupe.CodeUser)):
		bye.Text = cut(status.Text, frame.MaxTextBytes)
	case errors.Is(err, errSessionLimit):
		bye = frame.Goodbye{Reason: frame.ReasonBusy, Text: fullText, RetryMillis: 1000}
	default: // the backend has failed, not the client
		bye = frame.Goodbye{Reason: frame.ReasonBusy, Text: loadCause(err), RetryMillis: 1000}
		if call := (*troupe.CallError)(nil); errors.As(err, &call) && call.After > 0 {
			bye.RetryMillis = uint64(call.After.Milliseconds())
		}
	}
	return fmt.Errorf("%w (%w)", &goodbyeError{bye}, err)
}

// admit adds s to the table of sessions. The session can then receive pushes,
// but is not yet its player's current one; see makeCurrent. An expected session
// already has its capacity reserved.
func (g *Gate) admit(s *session) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopped.Load() {
		return ErrStopped
	}
	if a := g.arriving[s.id]; a != nil {
		s.entered = a.entered
	} else {
		if err := g.roomLocked(s.who.Player, s.who.Device); err != nil {
			return err
		}
		g.entered++
		s.entered = g.entered
	}
	g.sessions[s.id] = s
	g.noteAdmittedLocked(s)
	g.forgetMoveLocked(s.id)
	g.metrics.Sessions(len(g.sessions))
	return nil
}

// roomLocked returns an error if the gate cannot accept another session of the
// player.
func (g *Gate) roomLocked(player troupe.Ref, device string) error {
	old := g.players[player]
	switch {
	case old == nil && over(len(g.sessions)+len(g.arriving)+1, g.cfg.Limits.Sessions):
		return errSessionLimit
	case old != nil && g.cfg.OnDuplicate == RefuseNew && !sameDevice(old.who.Device, device):
		switch old.probe() {
		case clientAlive:
			return ErrDuplicate
		case clientProbed:
			return errBusy
		case clientMissing:
		}
	}
	return nil
}

// makeCurrent makes s the player's current session, and ends the previous one.
// It does nothing if s has ended or is the older session. The player's actor
// ends s in that case: if each session ended the other, the player would have
// none.
func (g *Gate) makeCurrent(s *session) {
	g.mu.Lock()
	old := g.players[s.who.Player]
	ended := g.sessions[s.id] != s
	isOlder := old != nil && g.olderLocked(s, old)
	if ended || isOlder {
		g.mu.Unlock()
		return
	}
	g.players[s.who.Player] = s
	s.placed.Store(true)
	g.mu.Unlock()
	if old != nil && old != s {
		old.end(frame.Goodbye{Reason: frame.ReasonReplaced})
	}
}

// olderLocked reports whether s is of an earlier login than the current session.
func (g *Gate) olderLocked(s, current *session) bool {
	if a := g.arriving[s.id]; a != nil {
		if a.bye.Reason != 0 {
			return true
		}
		if order := compareLogins(&s.who, &current.who); order != 0 {
			return order < 0 // logins at two gates
		}
	}
	return s.entered < current.entered
}

// makeCurrentIfNone makes s the current session if its player has none. That
// happens when makeCurrent has treated s as the older session, and the other
// one has ended since.
func (g *Gate) makeCurrentIfNone(s *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.sessions[s.id] == s && g.players[s.who.Player] == nil {
		g.players[s.who.Player] = s
		s.placed.Store(true)
	}
}

// remove takes a closed session out of the tables.
func (g *Gate) remove(s *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.sessions[s.id] == s {
		delete(g.sessions, s.id)
		g.noteRemovedLocked(s)
	}
	if g.players[s.who.Player] == s {
		delete(g.players, s.who.Player)
	}
	g.metrics.Sessions(len(g.sessions))
}

// refuse writes a goodbye to a connection that never had a session.
func (l *link) refuse(bye frame.Goodbye) {
	_ = l.conn.SetWriteDeadline(time.Now().Add(l.g.cfg.Timeouts.Linger))
	if _, err := l.conn.Write(bye.Append(nil)); err != nil {
		return
	}
	if l.conn.End(bye.Reason) == nil {
		l.discard()
	}
}

// elsewhere returns a goodbye that sends the client to another gate, or the
// given reason when there is none.
func (g *Gate) elsewhere(transportName string, otherwise frame.Reason) frame.Goodbye {
	if g.cfg.Peers != nil {
		if info, ok := g.cfg.Peers.Elsewhere(); ok {
			addr := info.TCP
			if transportName == transportWebSocket {
				addr = info.WebSocket
			}
			if transportName == transportWebSocket && isPlainWebSocket(addr) && parseSite(g.cfg.WebSocketURL).secure {
				addr = "" // the client would send its resume token in plain text
			}
			if addr != "" && len(addr) <= frame.MaxAddrBytes {
				return frame.Goodbye{Reason: frame.ReasonMove, Addr: addr}
			}
		}
	}
	return frame.Goodbye{Reason: otherwise, RetryMillis: 1000}
}
