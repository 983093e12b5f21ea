// SPDX-License-Identifier: MIT

// Package client is the Go client of a troupe gateway (package gate), for bots, tools and
// tests.
//
//	device := &client.Account{URL: "https://game.example"}
//	session, err := client.Dial(ctx, client.Config{Login: device.Login})
//	...
//	err = bots.NewPlayerClient(session).Dig(ctx)
//
// [Dial] connects with a [Config], and an [Account] logs in to a server with package account. Prefer the
// typed clients that "troupe gen -go" writes, such as PlayerClient, to [Client.Call] and [Client.Send].
// A refused call returns a [StatusError]. Config.OnPush receives each [Push].
//
// A [Client] reconnects automatically. It resumes its session, resends requests that the
// gate has not accepted, and discards duplicate frames, so that a call runs once and a
// push arrives once. If the session has ended, the client logs in again and reports
// [Reload], unless the player has logged in elsewhere in the meantime.
//
// A Client has one goroutine, and one more for each dial that is under way.
package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/lane"
)

// Ticket is the gate address and token that the login endpoint returns.
type Ticket struct {
	// Addr is "host:port" or "tcp://host:port" for TCP, "tls://host:port", or
	// a ws:// or wss:// URL.
	Addr string
	// Token is the login token.
	Token string
}

// Push is an event from the server.
type Push struct {
	Event int32
	// Data belongs to the receiver, except with Config.ReuseData.
	Data []byte
	// Volatile pushes may be dropped by a slow connection; others arrive
	// exactly once and in order.
	Volatile bool
}

// Config describes a client. Login is required.
type Config struct {
	// Login returns a gate and a token. It is called for the first connection, when the
	// session has ended, and when the gate is unreachable or its dial hangs. An error that
	// matches ErrRefused ends the client, unless a dial is still under way; see CheckLogin.
	// After any other error the client retries. Login must return when ctx ends.
	Login func(ctx context.Context) (Ticket, error)
	// Device names this device. Only the same device can resume a session. Defaults to
	// "go".
	Device string
	// Name is the client's name and version for the server's log.
	Name string
	// OnPush is called for each push, in order, on the client's goroutine: it
	// must not block and must not wait for a Call. After a new session, the client adds
	// two pushes of its own for the mirrors of package live, if the game uses any.
	OnPush func(Push)
	// ReuseData makes Push.Data valid only until OnPush returns: one copy less
	// for each push.
	ReuseData bool
	// ReadBytes is the size of the read buffer. The buffer grows temporarily for larger
	// frames. Defaults to 4 KiB.
	ReadBytes int
	// OnState is called for each state change, on the client's goroutine.
	OnState func(Event)
	// CallTimeout applies to calls whose context has no deadline. Defaults to
	// 10 s.
	CallTimeout time.Duration
	// ConnectTimeout limits Login, and separately dialing with the TLS and WebSocket
	// handshakes. The gate's response to a login or resume may take 1.5 times as long.
	// Defaults to 10 s.
	ConnectTimeout time.Duration
	// SilenceTimeout is the silence after which a client that expects data resumes on a new
	// connection. It expects data after a request or a heartbeat, and during a stream of pushes.
	// The client pings after half of it. The other half is at least four round trips, and doubles
	// with each such resume, up to three heartbeats. If a dial takes half of SilenceTimeout, the
	// client also asks Login for another gate. Defaults to 2 s; negative turns both off.
	SilenceTimeout time.Duration
	// BackoffMin and BackoffMax bound the pause between attempts to connect.
	// Default to 50 ms and 5 s.
	BackoffMin, BackoffMax time.Duration
	// MaxUnanswered bounds the requests in flight. Defaults to 1024.
	MaxUnanswered int
	// MaxFrameBytes caps frames from the gate. Defaults to 4 MiB.
	MaxFrameBytes int
	// TLS is used for tls:// and wss:// addresses. Defaults to TLS 1.3 with the
	// system's roots.
	TLS *tls.Config
	// Dial opens a stream to a TCP address. Calls for different gates may overlap. Defaults
	// to net.Dialer.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Lane opens the UDP socket of a lane, which hides packet loss. With lane.Dial, the client takes
	// a lane if the gate offers one. Defaults to no lane.
	Lane func(ctx context.Context, addr string) (net.Conn, error)
}

// State is the connection state of a client.
type State int

// The states reported to OnState.
const (
	Connected    State = iota + 1 // a new session: the first, or after Reload
	Resumed                       // the same session on another connection
	Disconnected                  // the connection was lost; trying again
	Reload                        // the session is gone: load your state again
	Lossy                         // the gate dropped Event.Lost pushes
	Ended                         // the client was closed, refused or kicked
)

// Event is a change of state.
type Event struct {
	State State
	// Gate is the name of the gate, for Connected and Resumed.
	Gate string
	// Lost is the number of dropped pushes, for Lossy.
	Lost uint64
	// Err is the cause, for Disconnected and Ended.
	Err error
}

// The errors of calls.
var (
	// ErrClosed means that the client was closed, or that the server ended it; see
	// GoodbyeError.
	ErrClosed = errors.New("client: closed")
	// ErrInDoubt means that the session was lost before the reply arrived. The request may
	// have run.
	ErrInDoubt = errors.New("client: outcome unknown, session lost")
	// ErrTooLarge means that the request exceeds the gate's frame size limit.
	ErrTooLarge = errors.New("client: request too large")
	// ErrRefused means that the login endpoint rejected this player.
	ErrRefused = errors.New("client: login refused")
	// ErrTooMany means that MaxUnanswered requests are in flight.
	ErrTooMany = errors.New("client: too many unanswered requests")
)

// StatusError is the failure of a request as the gate or the handler reported
// it.
type StatusError struct {
	Code uint32
	User int32
	Text string
}

// CodeNotDone is the Code of a call whose transaction was rolled back. The transaction has changed
// nothing, and the call may be repeated. gate/PROTOCOL.md lists the other codes.
const CodeNotDone uint32 = 1005

// NotDone reports whether err is a StatusError with CodeNotDone.
func NotDone(err error) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Code == CodeNotDone
}

// Error returns the text with the codes.
func (e *StatusError) Error() string {
	return fmt.Sprintf("client: status %d/%d: %s", e.Code, e.User, e.Text)
}

// GoodbyeError is the reason the server gave for ending a connection.
type GoodbyeError struct {
	Reason string
	Text   string
	reason frame.Reason
}

// Error returns reason and text.
func (e *GoodbyeError) Error() string { return "client: goodbye: " + e.Reason + " " + e.Text }

// Route names an actor other than the session's own.
type Route struct {
	Name string // the name of the gate's route
	ID   int64
	Key  string // instead of ID, when not empty
}

// Stats holds a client's counters.
type Stats struct {
	Connects, Resumes, Reloads int
}

// Client is a session with a gate. All methods may be called from any
// goroutine.
type Client struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc
	done   chan struct{}
	begun  time.Time
	hurry  chan struct{} // skips the pause before the next attempt
	// leaving is set, under mu, when Close has sent the goodbye. The client then only waits for the gate's.
	leaving atomic.Bool

	mu    sync.Mutex
	conn  stream // nil while disconnected
	ready bool   // conn has received its Welcome
	// writeUntil is conn's write deadline.
	writeUntil time.Time
	next       uint64 // number of the next request
	pending    []*request
	lastSeq    uint64 // last sequence number received
	acked      uint64 // last sequence number acknowledged to the gate
	unacked    int    // bytes of the frames after it
	// maxFrame is the gate's cap on our frames.
	maxFrame int
	stats    Stats
	ended    error
	trouble  error // why the last connection ended or could not be opened

	lane      *lane.Conn // of conn; may be nil
	written   uint32     // bytes written to conn
	watch     *watch     // of conn while ready; only the client's goroutine changes it
	abort     func()     // ends the present attempt to connect
	silences  int        // recent connections that were given up as dead
	pinged    time.Duration
	roundTrip time.Duration
	readings  []reading
	recent    []time.Duration // round trips, also from gates that do not send their time

	// Owned by the client's goroutine.
	ticket     Ticket
	silent     stream // a connection that timed out; it stays open until the next attempt has a result
	mirrors    mirrors
	token      string // resume token
	heartbeat  time.Duration
	welcomed   chan struct{} // closed at the first welcome
	attempts   int           // since the last connection that lasted; see lasting
	contact    uint64        // the gate's time in the last pong; 0 before the first session
	denied     bool          // the gate has denied the last login token
	acksProbes bool          // this connection uses frame.VersionProbes
	greeted    time.Duration // when this connection's hello was sent
	since      time.Time     // when this connection was welcomed
}

// A request is kept until its reply arrives or, if it is one-way, until the gate has accepted it.
type request struct {
	seq  uint64
	raw  []byte
	done chan result // nil for one-way
}

type result struct {
	data []byte
	err  error
}

// Dial logs in and returns when the session is open, or with an error when it cannot be
// opened. Close the client when done.
func Dial(ctx context.Context, cfg Config) (*Client, error) {
	if cfg.Login == nil {
		return nil, errors.New("client: Config.Login is missing")
	}
	setDefaults(&cfg)
	c := &Client{cfg: cfg, done: make(chan struct{}), next: 1, welcomed: make(chan struct{}), heartbeat: 15 * time.Second, maxFrame: 64 << 10}
	c.begun, c.hurry = time.Now(), make(chan struct{}, 1)
	c.ctx, c.cancel = context.WithCancel(context.Background())
	go c.run()
	select {
	case <-c.welcomed:
		return c, nil
	case <-c.done:
		return nil, c.Err()
	case <-ctx.Done():
		c.cancel()
		<-c.done
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.trouble != nil {
			return nil, fmt.Errorf("%w; before that: %w", ctx.Err(), c.trouble)
		}
		return nil, ctx.Err()
	}
}

// noteTrouble records err for the error of Dial.
func (c *Client) noteTrouble(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trouble = err
}

func setDefaults(cfg *Config) {
	cfg.Device = cmp.Or(cfg.Device, "go")
	cfg.CallTimeout = cmp.Or(cfg.CallTimeout, 10*time.Second)
	if cfg.ConnectTimeout <= 0 {
		cfg.ConnectTimeout = 10 * time.Second
	}
	cfg.SilenceTimeout = cmp.Or(cfg.SilenceTimeout, 2*time.Second)
	cfg.BackoffMin = cmp.Or(cfg.BackoffMin, 50*time.Millisecond)
	cfg.BackoffMax = cmp.Or(cfg.BackoffMax, 5*time.Second)
	cfg.MaxUnanswered = cmp.Or(cfg.MaxUnanswered, 1024)
	cfg.MaxFrameBytes = cmp.Or(cfg.MaxFrameBytes, 4<<20)
	if cfg.ReadBytes <= 0 {
		cfg.ReadBytes = 4 << 10
	}
	if cfg.Dial == nil {
		cfg.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
			dialer := net.Dialer{Control: limitUnsent}
			return dialer.DialContext(ctx, "tcp", addr)
		}
	}
}

// Call runs a method of the session's own actor and returns the encoded reply. The error
// is a *StatusError if the server reported a failure. After ErrInDoubt or ctx's error, the
// method may or may not have run.
func (c *Client) Call(ctx context.Context, method int32, args []byte) ([]byte, error) {
	return c.call(ctx, frame.Request{Method: uint32(method), Args: args})
}

// CallRoute is Call to an actor that a route of the gate makes addressable. The zero
// Route is the session's own actor.
func (c *Client) CallRoute(ctx context.Context, to Route, method int32, args []byte) ([]byte, error) {
	return c.call(ctx, to.request(method, args))
}

// request returns the request of a method at the actor that r names.
func (r Route) request(method int32, args []byte) frame.Request {
	if r == (Route{}) {
		return frame.Request{Method: uint32(method), Args: args}
	}
	q := frame.Request{Flags: frame.FlagRouted, Method: uint32(method), Route: r.Name, ID: r.ID, Name: r.Key, Args: args}
	if r.Key != "" {
		q.Flags |= frame.FlagNamed
	}
	return q
}

// Send calls a method one-way, without a reply. The request is delivered exactly once as
// long as the session lasts, even if the client is currently disconnected.
func (c *Client) Send(method int32, args []byte) error {
	return c.SendRoute(Route{}, method, args)
}

// SendRoute is like Send, for an actor on a route; see CallRoute.
func (c *Client) SendRoute(to Route, method int32, args []byte) error {
	r := to.request(method, args)
	r.Flags |= frame.FlagOneWay
	return c.submit(r, nil)
}

func (c *Client) call(ctx context.Context, r frame.Request) ([]byte, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.cfg.CallTimeout)
		defer cancel()
	}
	done := make(chan result, 1)
	if err := c.submit(r, done); err != nil {
		return nil, err
	}
	select {
	case res := <-done:
		return res.data, res.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// submit numbers the request, remembers it for a resume, and writes it if
// there is a connection.
func (c *Client) submit(r frame.Request, done chan result) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended != nil {
		return c.ended
	}
	if c.leaving.Load() {
		return ErrClosed
	}
	if len(c.pending) >= c.cfg.MaxUnanswered {
		return ErrTooMany
	}
	r.Seq, r.Ack = c.next, c.lastSeq
	raw := r.Append(nil)
	if len(raw)-frame.HeaderBytes > c.maxFrame {
		return ErrTooLarge
	}
	c.next++
	p := &request{seq: r.Seq, raw: raw, done: done}
	c.pending = append(c.pending, p)
	if c.ready {
		c.ackingLocked()
		c.writeLocked(p.raw)
		c.watch.expectLocked()
		if len(c.pending)%128 == 0 {
			c.pingLocked() // the pong reports which requests the gate has accepted
		}
	}
	return nil
}

// writeTimeout bounds the write of each writeBytes. The deadline is renewed at most once a second, so a
// write may get 1 s less.
const (
	writeTimeout = 10 * time.Second
	writeBytes   = 64 << 10
)

// writeLocked writes whole frames. It returns no error, because the reader also notices a failed connection.
func (c *Client) writeLocked(raw []byte) {
	if c.conn == nil {
		return
	}
	c.written += uint32(len(raw))
	if c.lane != nil {
		c.lane.Copy(raw)
	}
	for piece := range slices.Chunk(raw, writeBytes) {
		if now := time.Now(); c.writeUntil.Sub(now) < writeTimeout-time.Second {
			c.writeUntil = now.Add(writeTimeout)
			_ = c.conn.SetWriteDeadline(c.writeUntil)
		}
		if _, err := c.conn.Write(piece); err != nil {
			_ = c.conn.Close()
			return
		}
	}
}

func (c *Client) pingLocked() { c.writeLocked(c.appendPingLocked(nil)) }

func (c *Client) appendPingLocked(b []byte) []byte {
	c.pinged = c.now()
	p := frame.Ping{Stamp: 1 + uint64(c.pinged.Milliseconds()), Ack: c.lastSeq}
	c.ackingLocked()
	return p.Append(b)
}

// Break drops the connection to simulate a network failure. The client reconnects.
func (c *Client) Break() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		_ = c.conn.Close()
	}
}

// Stats returns the client's counters.
func (c *Client) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stats
}

// Err returns why the client ended, or nil.
func (c *Client) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// Done is closed when the client has ended, by Close or by the server.
func (c *Client) Done() <-chan struct{} { return c.done }

// closeTimeout bounds the wait for a gate that does not confirm the goodbye.
const closeTimeout = time.Second

// Close logs out and waits for the client's goroutine. It waits up to 1 s for the gate's
// confirmation. Unanswered requests fail with ErrClosed.
func (c *Client) Close() error {
	defer time.AfterFunc(closeTimeout, c.cancel).Stop() // also closes the connection under a blocked write
	c.mu.Lock()
	switch {
	case !c.ready:
		c.cancel()
	case !c.leaving.Load():
		// The connection stays open. A gate whose write fails closes it, and would not read the goodbye.
		c.leaving.Store(true)
		bye := frame.Goodbye{Reason: frame.ReasonBye}
		c.writeLocked(bye.Append(nil))
	}
	c.mu.Unlock()
	<-c.done
	return nil
}
