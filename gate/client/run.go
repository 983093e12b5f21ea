// SPDX-License-Identifier: MIT

package client

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/backoff"
)

// lasting is how long a connection must last after its Welcome to reset the backoff. A client whose requests
// break the connection therefore does not reconnect at full speed, and a client whose gate hangs asks for
// another gate.
const lasting = 5 * time.Second

// run reconnects until the client is closed or the server ends it.
func (c *Client) run() {
	defer close(c.done)
	defer c.closeSilent()
	for {
		c.since = time.Time{}
		err := c.session()
		if !c.since.IsZero() && time.Since(c.since) > lasting {
			c.attempts = 0
		}
		c.lose(err)
		if c.ctx.Err() != nil || c.leaving.Load() {
			c.end(ErrClosed)
			return
		}
		c.noteTrouble(err)
		pause, final := c.judge(err)
		if final {
			c.end(fmt.Errorf("%w: %w", ErrClosed, err))
			return
		}
		if !c.sleep(pause) {
			c.end(ErrClosed)
			return
		}
	}
}

// judge decides what to do after a connection ended with err.
func (c *Client) judge(err error) (pause time.Duration, final bool) {
	if errors.Is(err, errNetworkChanged) {
		c.attempts = 0
		return 0, false
	}
	backoff := c.backoff()
	var bye *goodbye
	if errors.Is(err, ErrRefused) {
		return 0, true
	}
	if later := (*AccountError)(nil); errors.As(err, &later) {
		backoff = max(backoff, later.RetryAfter)
	}
	if !errors.As(err, &bye) {
		if c.token == "" || c.attempts > 1 {
			c.ticket = Ticket{} // this gate may be gone: ask for another
		}
		return backoff, false
	}
	retry := time.Duration(bye.RetryMillis) * time.Millisecond
	switch bye.Reason {
	case frame.ReasonMove:
		if strings.HasPrefix(c.ticket.Addr, "tls://") && !strings.Contains(bye.Addr, "://") {
			bye.Addr = "tls://" + bye.Addr // never send the resume token in plain text by default
		}
		c.ticket.Addr = bye.Addr
		c.attempts = 0
		return 0, false
	case frame.ReasonReload:
		c.forget()
		return 0, false
	case frame.ReasonProtocol: // resending the same requests would fail again
		c.forget()
		return backoff, false
	case frame.ReasonDenied:
		if c.token != "" {
			c.forget()
			return backoff, false
		}
		// The login token may have expired in transit, so the client tries one new token. A denial with a
		// text is final.
		if bye.Text != "" || c.denied {
			return 0, true
		}
		c.denied, c.ticket = true, Ticket{}
		return backoff, false
	case frame.ReasonReplaced, frame.ReasonKicked, frame.ReasonVersion, frame.ReasonDuplicate:
		return 0, true
	}
	if c.token == "" || bye.Reason == frame.ReasonShutdown || bye.Reason == frame.ReasonBusy {
		c.ticket = Ticket{}
	}
	return max(backoff, retry), false
}

// forget abandons the session. Unanswered requests fail with ErrInDoubt.
func (c *Client) forget() {
	c.token, c.ticket = "", Ticket{}
	c.mu.Lock()
	pending := c.pending
	c.pending, c.next, c.lastSeq, c.acked, c.unacked = nil, 1, 0, 0, 0
	c.stats.Reloads++
	c.mu.Unlock()
	fail(pending, ErrInDoubt)
	c.report(Event{State: Reload})
}

func fail(pending []*request, err error) {
	for _, p := range pending {
		if p.done != nil {
			p.done <- result{err: err}
		}
	}
}

// lose detaches the connection that has ended.
func (c *Client) lose(err error) {
	c.mu.Lock()
	was := c.ready
	if errors.Is(err, errSilence) || errors.Is(err, errNetworkChanged) {
		c.silent = c.conn // if the connection still works, the player does not appear offline
	} else if c.conn != nil {
		_ = c.conn.Close()
	}
	c.conn, c.ready, c.abort = nil, false, nil
	c.mu.Unlock()
	if c.leaving.Load() {
		err = ErrClosed
	}
	if was {
		c.report(Event{State: Disconnected, Err: err})
	}
}

// end puts the client into its final state.
func (c *Client) end(err error) {
	c.mu.Lock()
	c.ended = err
	pending := c.pending
	c.pending = nil
	c.mu.Unlock()
	c.cancel()
	fail(pending, err)
	c.report(Event{State: Ended, Err: err})
}

func (c *Client) report(e Event) {
	if c.cfg.OnState != nil {
		c.cfg.OnState(e)
	}
}

// backoff returns the pause before the next attempt. It doubles with each attempt, and has jitter so that the
// clients of a crashed gate do not all reconnect at once.
func (c *Client) backoff() time.Duration {
	pause := backoff.Backoff{Min: c.cfg.BackoffMin, Max: c.cfg.BackoffMax}.Pause(c.attempts)
	c.attempts++
	return backoff.Jitter(pause)
}

func (c *Client) sleep(d time.Duration) bool {
	if d <= 0 {
		return c.ctx.Err() == nil
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-c.hurry:
		c.attempts = 0
		return true
	case <-c.ctx.Done():
		return false
	}
}

// session runs one connection to its end.
func (c *Client) session() error {
	attempt, abort := context.WithCancel(c.ctx)
	defer abort()
	c.mu.Lock()
	c.abort = abort
	c.mu.Unlock()
	defer c.closeSilent()
	conn, err := c.connect(attempt)
	if err != nil {
		return err
	}
	stop := context.AfterFunc(attempt, func() { _ = conn.Close() })
	defer stop()
	r := frame.Reader{Src: conn, MaxBytes: c.cfg.MaxFrameBytes, MinBytes: c.cfg.ReadBytes}
	_ = conn.SetReadDeadline(time.Now().Add(c.cfg.ConnectTimeout).Add(c.cfg.ConnectTimeout / 2))
	payload, err := r.Next()
	if err != nil {
		return err
	}
	isResume := c.token != ""
	if err := c.welcome(payload); err != nil {
		return err
	}
	c.closeSilent()
	stopWaiting := c.awaitSnapshots(isResume)
	defer stopWaiting()
	defer c.leaveLane(conn)
	err = c.read(conn, &r)
	if cause := c.watch.stop(); cause != nil && !errors.As(err, new(*goodbye)) {
		return cause
	}
	return err
}

// read handles the frames after the welcome.
func (c *Client) read(conn stream, r *frame.Reader) error {
	w, until := c.watch, time.Duration(0)
	r.BeforeRead = func(bool) { // keeps the read deadline between 7/8 and all of three heartbeats ahead
		now := c.now()
		w.waiting.Store(int64(now))
		if until-now < 3*c.heartbeat-3*c.heartbeat/8 {
			until = now + 3*c.heartbeat
			_ = conn.SetReadDeadline(c.begun.Add(until))
			if w.stopped.Load() {
				_ = conn.SetReadDeadline(time.Now())
			}
		}
	}
	var patches frame.Expander
	for !w.stopped.Load() {
		payload, err := r.Next()
		if err == nil {
			payload, err = patches.Expand(payload)
		}
		if err != nil {
			return err
		}
		w.waiting.Store(notWaiting)
		if err := c.handle(payload, r); err != nil {
			return err
		}
	}
	return nil
}

func (c *Client) closeSilent() {
	if c.silent != nil {
		_ = c.silent.Close()
		c.silent = nil
	}
}

// connect opens a connection and sends the Hello.
func (c *Client) connect(attempt context.Context) (stream, error) {
	if c.ticket.Token == "" {
		ticket, err := c.login(attempt)
		if err != nil {
			return nil, fmt.Errorf("client: login: %w", err)
		}
		c.ticket = ticket
	}
	opened := c.dial(attempt, c.ticket)
	if opened.err != nil {
		c.ticket = Ticket{}
		return nil, opened.err
	}
	conn := opened.conn
	c.ticket = opened.ticket
	hello := frame.Hello{MinVersion: frame.VersionMobile, MaxVersion: frame.VersionNewest, Device: c.cfg.Device, Client: c.cfg.Name, Token: c.ticket.Token, LastSeq: c.contact}
	c.mu.Lock()
	if c.token != "" {
		hello.Resume, hello.Token, hello.LastSeq = true, c.token, c.lastSeq
	}
	c.conn, c.writeUntil, c.written = conn, time.Time{}, 0
	c.greeted = c.now()
	c.writeLocked(hello.Append(nil))
	c.mu.Unlock()
	return conn, nil
}

// welcome handles the first frame.
func (c *Client) welcome(payload []byte) error {
	kind, body, err := frame.Split(payload)
	if err != nil {
		return err
	}
	if kind == frame.KindGoodbye {
		return parseGoodbye(body)
	}
	if kind != frame.KindWelcome {
		return frame.ErrMalformed
	}
	w, err := frame.ParseWelcome(body)
	if err != nil {
		return err
	}
	c.token, c.since, c.denied = w.Token, time.Now(), false
	c.contact, c.acksProbes = max(c.contact, frame.ContactUnknown), w.Version >= frame.VersionProbes
	if ms := time.Duration(w.HeartbeatMillis) * time.Millisecond; ms > 0 {
		c.heartbeat = ms
	}
	c.mu.Lock()
	c.ready = true
	c.startWatchLocked(&w)
	if w.MaxFrameBytes > 0 {
		c.maxFrame = int(w.MaxFrameBytes)
	}
	c.stats.Connects++
	state := Connected
	if w.Resumed {
		state = Resumed
		c.stats.Resumes++
	}
	c.acceptedLocked(w.LastRequest)
	c.resendLocked(w.LastRequest)
	if len(c.pending) > 0 {
		c.watch.expectLocked()
	}
	c.mu.Unlock()
	select {
	case <-c.welcomed:
	default:
		close(c.welcomed)
	}
	c.report(Event{State: state, Gate: w.Gate})
	return nil
}

// resendLocked sends everything that the gate has not accepted, after an
// acknowledgement that also retires the older resume token. A write is at most
// one frame over resendBytes, which stays under the gate's cap on messages.
func (c *Client) resendLocked(last uint64) {
	c.ackingLocked()
	out := (&frame.Ack{Seq: c.lastSeq}).Append(nil)
	out = c.appendPingLocked(out) // asks for the gate's time
	if c.cfg.Lane != nil {
		out = frame.AppendWantLane(out)
	}
	for _, p := range c.pending {
		if p.seq <= last {
			continue
		}
		if len(out)+len(p.raw) > resendBytes {
			c.writeLocked(out)
			out = out[:0]
		}
		out = append(out, p.raw...)
	}
	if len(out) > 0 {
		c.writeLocked(out)
	}
}

const resendBytes = 16 << 10

// acceptedLocked drops the one-way requests that the gate has accepted.
func (c *Client) acceptedLocked(last uint64) {
	kept := c.pending[:0]
	for _, p := range c.pending {
		if p.done != nil || p.seq > last {
			kept = append(kept, p)
		}
	}
	clear(c.pending[len(kept):])
	c.pending = kept
}

// goodbye is the error of a connection that the gate ended.
type goodbye struct{ frame.Goodbye }

func (g *goodbye) Error() string { return "client: goodbye: " + g.Reason.String() + " " + g.Text }

// As lets callers see a GoodbyeError.
func (g *goodbye) As(target any) bool {
	if e, ok := target.(**GoodbyeError); ok {
		*e = &GoodbyeError{Reason: g.Reason.String(), Text: g.Text, reason: g.Reason}
		return true
	}
	return false
}

func parseGoodbye(body []byte) error {
	g, err := frame.ParseGoodbye(body)
	if err != nil {
		return err
	}
	return &goodbye{g}
}
