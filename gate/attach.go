// SPDX-License-Identifier: MIT

// Attached connections: sessions for clients that speak the game's own protocol.
//
// Such a session is an ordinary one that is never resumed. An attachedConn takes the place of troupe's client:
// it numbers the requests, acknowledges the written frames, and ends the session at a loss.

package gate

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// transportAttached is the transport of attached connections in Metrics and SessionStats.
const transportAttached = "attached"

// Framing is the wire format of a game's own protocol; see Gate.Attach. It needs Decode, Encode, and Size or
// Receive. A panic in a function ends only its connection.
//
// For one connection, Decode gets each frame once and in order. The functions that append are called one at a time, in
// the order of the written frames. Both directions can therefore have their own state, such as a stream cipher. No
// function runs on an actor's turn, and only Receive may block. The slices are valid only during a call. b is empty, so a function
// may also return a slice of its own.
type Framing struct {
	// Size returns the size in bytes of the whole frame that begins with start. It returns 0 if start is too short
	// to tell, and a negative number for an invalid header. It may be called several times for a frame, and must
	// not change start. A frame over Limits.FrameBytes ends the connection before it is buffered.
	Size func(start []byte) int
	// Receive reads the connection in place of the gate, as for WebSocket messages or through a bufio.Reader. It must
	// limit the size of its result, and must fail when the connection is closed. Without Size, each result is one frame.
	// The gate then sends each frame with its own Write, and needs two goroutines for the connection.
	Receive func() ([]byte, error)
	// Decode returns the content of a whole frame: its ID or Route and its Body, and Tag, OneWay and Heartbeat if the
	// protocol has them. It may change the frame. An error ends the connection.
	Decode func(frame []byte) (Frame, error)
	// Encode appends the frame of a message to b. A reply has the Number and the Tag of its request. A push has neither.
	Encode func(b []byte, m Frame) []byte
	// Failed appends a frame that tells the client that a request has failed. The connection then stays open.
	// Without Failed, each failure ends the connection. status.Code is one of these:
	//
	//   - troupe.CodeUser: the handler has returned a troupe.Coder, whose code and text are in status.
	//   - CodeBusy, CodeDenied: the handler has not run. Config.Authorize can also choose the status.
	//   - CodeNoRoute, CodeBadBody: the Router has no handler for the request, or cannot decode its body.
	//   - CodeNotDone: the changes of an atomic handler are rolled back, or the request has missed RequestTimeout.
	//   - CodeUnknown: the handler may have had its effect, or a part of it. The server logs the cause.
	//     The gate discards a later reply to that request. A reply over MaxBodyBytes also has this code.
	Failed func(b []byte, request Frame, status *StatusError) []byte
	// Welcome appends the reply to the login, when the gate has accepted it. It precedes all other frames. Defaults to none.
	Welcome func(b []byte) []byte
	// Goodbye appends a last frame when the gate refuses or ends the session. Defaults to none.
	Goodbye func(b []byte, why *Goodbye) []byte
	// MaxBodyBytes is the largest Frame.Body that Encode can represent and the client accepts. Defaults to no limit.
	// The gate logs a larger message, and keeps the connection: it drops a push, and passes the request of a reply to
	// Failed, without its Body. The handler has then had its effect.
	//
	// The other functions that append may return that many bytes, headers included. The gate ends the connection instead
	// of writing more. It therefore cuts the texts for Failed and Goodbye to 1/8 of the limit.
	// The limit does not apply to the writes of a Dialog. Limits.FrameBytes limits the client's frames.
	MaxBodyBytes int

	// Pong appends the response to a frame that Decode has marked as a Heartbeat. Defaults to none. The response waits
	// for no request and no actor, so Limits.InboxBytes alone limits the client's queued requests.
	Pong func(b []byte, heartbeat Frame) []byte
	// Ping appends the gate's own heartbeat, within 1 s of the login and then in each HeartbeatInterval, which it needs.
	// Defaults to none.
	Ping func(b []byte) []byte
	// HeartbeatInterval is the longest time between two frames of a connected client. After two silent intervals, the
	// player's actor receives Offline, so that rooms and matchmaking treat the player as absent. The next frame causes Online.
	// The connection stays open for Timeouts.Idle, and for at least three intervals. The gate checks once a second.
	// It defaults to Timeouts.Heartbeat if the game sets that. Otherwise a client is present until its connection ends.
	HeartbeatInterval time.Duration
	// RequestTimeout is the time from the arrival of a request within which a Router must begin it. A later request never
	// runs, and fails with CodeNotDone. Set it to the client's own timeout, less the time that the network and a handler take.
	// It does not apply to a request that is OneWay. By default, a request waits up to 25 s for a failover.
	RequestTimeout time.Duration
}

// A Goodbye is the reason for which the gate refuses or ends an attached connection.
type Goodbye struct { //nolint:errname // mainly the argument of Framing.Goodbye
	// Reason is one of these words:
	//
	//   - "replaced": the player has logged in elsewhere.
	//   - "kicked": the game has ended the session.
	//   - "denied", "duplicate": the login is refused, by the game or because the player is connected.
	//   - "busy", "shutdown": the gate is overloaded, isolated or stopping. The client should log in again.
	//   - "reload": a message was lost, or a request has failed. The client should log in again.
	//   - "protocol": the client has sent an invalid frame, or a request without a handler; see Framing.Failed.
	//   - "flood", "slow", "timeout": the client sends too much, reads too slowly, or is silent.
	Reason string
	// Text is the text of a kick or a refusal, or the cause. It may be shown to the client, and may be empty.
	Text string
	// RetryAfter is how long the client should wait before its next login. 0 leaves that to the client.
	RetryAfter time.Duration
}

// Error returns the reason and the text.
func (e *Goodbye) Error() string {
	return strings.TrimSuffix("gate: goodbye: "+e.Reason+": "+e.Text, ": ")
}

func newGoodbye(bye frame.Goodbye) *Goodbye {
	return &Goodbye{Reason: bye.Reason.String(), Text: bye.Text, RetryAfter: time.Duration(bye.RetryMillis) * time.Millisecond}
}

// Attach opens a session on a connection that the game has accepted and authenticated, and whose client speaks the
// game's own protocol. The client's frames go to the player's handler Frame, one at a time and in order; see Router.
// The client receives the messages of MessageIDs and Codec, and no other pushes. "Attached connections" in
// docs/reference/guarantees.md has the guarantees. PartConfig.Dialog, AttachListener and AttachConn also run the login.
//
// Attach waits in the login queue, and returns when the player's actor has accepted the login. ctx and Timeouts.Login
// bound that wait. The error is a *Goodbye if the login is refused, ErrStopped after Stop, and ErrConfig for an incomplete
// Framing or a player without the handler. In each case the gate owns and closes conn. With Framing.Size, the caller
// must not have read beyond its login dialog. A *net.TCPConn then needs no goroutine on Linux.
//
// The session ends with its connection. The client must send a frame in each Timeouts.Idle, unless that is -1.
// TLS and the limits per IP address are the caller's job, and Config.Authenticate is not called. The other limits and hooks
// apply. With package account, the gate refuses a player whose account is banned or deleted, also if who has no Grant.
func (g *Gate) Attach(ctx context.Context, conn net.Conn, who Identity, framing Framing) error {
	target, err := g.frameTargetOf(who.Player.Kind)
	if err == nil {
		err = framing.validate()
	}
	if err == nil && !g.enter() {
		err = ErrStopped
	}
	if err != nil {
		closeSoon(conn)
		return err
	}
	defer g.wg.Done()
	c := newAttachedConn(g, conn, framing, target)
	if !g.track(c) {
		_ = c.Close()
		return ErrStopped
	}
	g.metrics.Connected(transportAttached)
	err = g.loginAttached(ctx, c.link, who)
	c.writeBeforeKick()
	g.finishHandshake(c.link, err)
	if err != nil {
		c.awaitClose()
	}
	if bye, refused := errors.AsType[*goodbyeError](err); refused {
		return newGoodbye(bye.Goodbye)
	}
	return err
}

func (f *Framing) validate() error {
	hasReader := f.Size != nil || f.Receive != nil
	switch {
	case !hasReader || f.Decode == nil || f.Encode == nil:
		return fmt.Errorf("%w: Framing needs Size or Receive, Decode and Encode", ErrConfig)
	case isTooShort(f.HeartbeatInterval) || isTooShort(f.RequestTimeout):
		return fmt.Errorf("%w: Framing.HeartbeatInterval is %v and RequestTimeout is %v, want 0 or at least 1ms each", ErrConfig, f.HeartbeatInterval, f.RequestTimeout)
	case f.MaxBodyBytes < 0:
		return fmt.Errorf("%w: Framing.MaxBodyBytes is %d, want a positive number, or 0 for no limit", ErrConfig, f.MaxBodyBytes)
	case f.Ping != nil && f.HeartbeatInterval == 0:
		return fmt.Errorf("%w: Framing.Ping needs HeartbeatInterval", ErrConfig)
	}
	return nil
}

// isTooShort also finds a number without a unit.
func isTooShort(d time.Duration) bool { return d != 0 && d < time.Millisecond }

// loginAttached is greet for a client that is already authenticated.
func (g *Gate) loginAttached(ctx context.Context, l *link, who Identity) error {
	defer g.pending.Add(-1)
	if !g.beginHandshake() {
		return g.fullError()
	}
	g.work.begin()
	defer g.work.end()
	ctx, cancel := within(ctx, g.cfg.Timeouts.Login)
	defer cancel()
	defer context.AfterFunc(g.ctx, cancel)()
	authenticated := func(context.Context, AuthRequest) (Identity, error) { return who, nil }
	return g.login(ctx, l, frame.Hello{Device: who.Device}, authenticated)
}

// suspectLossLocked handles a crash that may have lost pushes. An attached connection stays open, and
// only the player's actor is told.
func (s *session) suspectLossLocked() {
	if s.attached == nil {
		s.missLocked(1)
		return
	}
	s.missed = true
}
