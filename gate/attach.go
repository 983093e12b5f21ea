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
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// transportAttached is the transport of attached connections in Metrics and SessionStats.
const transportAttached = "attached"

// Framing is the wire format of a game's own protocol; see Gate.Attach. It needs Parse, Append, and either Size or
// Receive. A panic in a function ends only its connection.
//
// For one connection, Parse gets each frame once and in order. Append, Failed and Goodbye are called one at a time, in
// the order of the written frames. Both directions can therefore have their own state, such as a stream cipher. No
// function runs on an actor's turn, and only Receive may block. The slices are valid only during a call.
type Framing struct {
	// Size returns the size in bytes of the whole frame that begins with start. It returns 0 if start is too short
	// to tell, and a negative number for an invalid header. It may be called several times for a frame, and must
	// not change start. A frame over Limits.FrameBytes ends the connection before it is buffered.
	Size func(start []byte) int
	// Receive replaces Size if the game reads the connection itself, as for WebSocket messages or through a
	// bufio.Reader. It returns the next whole frame, must limit its size, and must fail when the connection is closed.
	// The gate then sends each frame with its own Write, and needs two goroutines for the connection.
	Receive func() ([]byte, error)
	// Parse returns the message ID and the body of a whole frame. It may change the frame. An error ends the connection.
	Parse func(frame []byte) (id uint32, body []byte, err error)
	// Append appends the frame of a message to b.
	Append func(b []byte, id uint32, body []byte) []byte
	// Failed appends a frame that tells the client that a request has failed. The connection then stays open.
	// Without Failed, each failure ends the connection. status.Code is one of these:
	//
	//   - troupe.CodeUser: the handler has returned a troupe.Coder, whose code and text are in status.
	//   - CodeBusy, CodeDenied: the handler has not run. Config.Authorize can also choose the status.
	//   - CodeNotDone: the changes of an atomic handler could not be saved, and are rolled back.
	//   - CodeUnknown: the handler may have had its effect, or a part of it. The server logs the cause.
	//     The gate discards a later reply to that request.
	Failed func(b []byte, request Frame, status *StatusError) []byte
	// Goodbye appends a last frame when the gate refuses or ends the session. Defaults to none.
	Goodbye func(b []byte, why *Goodbye) []byte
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
	//   - "protocol": the client has sent an unknown ID, a malformed body or an invalid frame.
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
// The client receives the messages of MessageIDs, and no other pushes. "Attached connections" in docs/reference/guarantees.md has
// the guarantees.
//
// Attach waits in the login queue, and returns when the player's actor has accepted the login. ctx and Timeouts.Login
// bound that wait. The error is a *Goodbye if the login is refused, ErrStopped after Stop, and ErrConfig for an incomplete
// Framing or a player without the handler. In each case the gate owns and closes conn. With Framing.Size, the caller
// must not have read beyond its login dialog. A *net.TCPConn then needs no goroutine on Linux.
//
// The session ends with its connection. The client must send a frame in each Timeouts.Idle. TLS and the limits per IP
// address are the caller's job, and Config.Authenticate is not called. The other limits and hooks apply.
func (g *Gate) Attach(ctx context.Context, conn net.Conn, who Identity, framing Framing) error {
	target, err := g.frameTargetOf(who.Player.Kind)
	if err == nil {
		err = framing.validate()
	}
	if err == nil && !g.enter() {
		err = ErrStopped
	}
	if err != nil {
		_ = conn.Close()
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
	if bye, refused := errors.AsType[*goodbyeError](err); refused {
		return newGoodbye(bye.Goodbye)
	}
	return err
}

func (f *Framing) validate() error {
	hasOneReader := (f.Size == nil) != (f.Receive == nil)
	if !hasOneReader || f.Parse == nil || f.Append == nil {
		return fmt.Errorf("%w: Framing needs Parse, Append, and either Size or Receive", ErrConfig)
	}
	return nil
}

// loginAttached is greet for a client that is already authenticated.
func (g *Gate) loginAttached(ctx context.Context, l *link, who Identity) error {
	defer g.pending.Add(-1)
	if over(int(g.pending.Add(1)), g.cfg.Limits.Pending) {
		return g.fullError()
	}
	ctx, cancel := within(ctx, g.cfg.Timeouts.Login)
	defer cancel()
	defer context.AfterFunc(g.ctx, cancel)()
	authenticated := func(context.Context, AuthRequest) (Identity, error) { return who, nil }
	return g.login(ctx, l, frame.Hello{Device: who.Device}, authenticated)
}

// endAttached ends an attached session after its accepted requests have run, and after a further pause.
func (s *session) endAttached(bye frame.Goodbye, pause time.Duration) {
	s.mu.Lock()
	for s.state == sessionOpen && (s.running || len(s.inbox) > 0) {
		s.changed.Wait()
	}
	s.mu.Unlock()
	time.Sleep(pause)
	s.end(bye)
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

// lastReplyTime is how long a draining gate waits for a reply from another node after the request has ended.
const lastReplyTime = 100 * time.Millisecond

// drainAttached ends the attached sessions, which cannot move, at the pace of Drain. It closes done afterward.
// done is nil if there is nothing to wait for.
func (g *Gate) drainAttached() (done <-chan struct{}) {
	all := slices.DeleteFunc(g.snapshot(), func(s *session) bool { return s.attached == nil })
	if len(all) == 0 || !g.enter() {
		return nil
	}
	ended := make(chan struct{})
	go func() {
		defer g.wg.Done()
		defer close(ended)
		var ending sync.WaitGroup
		defer ending.Wait()
		for step := range slices.Chunk(all, max(drainStep, len(all)/drainSteps)) {
			for _, s := range step {
				s.attached.draining.Store(true)
				ending.Go(func() { s.endAttached(frame.Goodbye{Reason: frame.ReasonShutdown}, lastReplyTime) })
			}
			if g.pause(drainInterval) != nil {
				return
			}
		}
	}()
	return ended
}
