// SPDX-License-Identifier: MIT

package lane

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// An Offer is what a client needs to use a lane. The gate sends it over the connection.
type Offer struct {
	Addr   string
	ID     [idBytes]byte
	Secret [secretBytes]byte
}

// A Stream describes the connection that a lane accompanies.
type Stream struct {
	// Src is the receiving half. From now on only the Conn reads it.
	Src io.Reader
	// Read and Written count the bytes of frames that the connection has carried so far.
	Read, Written uint32
}

// A Conn is one end of a lane. Packages gate and client use it; games do not need to. One goroutine
// may call Read, and any goroutine the other methods.
//
// A Conn has a goroutine that reads the connection. To end it, call Close, close the connection or
// let its read deadline pass, and call Wait.
type Conn struct {
	src     io.Reader
	begun   time.Time
	release func() // called by Close
	running sync.WaitGroup

	mu      sync.Mutex
	changed sync.Cond
	e       endpoint
	timer   *time.Timer
	timerAt time.Duration
	waiting bool  // Read waits for bytes
	err     error // of src, for Read
	closed  bool
}

func newConn(s Stream, o *Offer, configure func(*endpoint)) (*Conn, error) {
	c := &Conn{src: s.Src, begun: time.Now(), timerAt: never}
	c.changed.L = &c.mu
	configure(&c.e)
	return c, c.e.init(o, s.Read, s.Written)
}

// Dial opens a UDP socket to a gate's lane. Use it as client.Config.Lane.
func Dial(ctx context.Context, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "udp", addr)
}

// Join starts the client's end of an offered lane. It calls dial in the background, and again
// every minute after an error. Until datagrams arrive, the connection works alone.
func Join(s Stream, o Offer, dial func(context.Context, string) (net.Conn, error)) (*Conn, error) {
	c, err := newConn(s, &o, func(e *endpoint) {
		e.rate, e.count, e.send = defaultBytesPerSecond, new(counters), func([]byte, netip.AddrPort) {}
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.release = cancel
	c.running.Go(c.pump)
	c.running.Go(func() {
		for ctx.Err() == nil {
			if socket, err := dial(ctx, o.Addr); err == nil {
				c.listen(ctx, socket)
				return
			}
			sleep.For(ctx, retryEvery)
		}
	})
	return c, nil
}

// errorPause follows a failed read from a UDP socket. Such errors are mostly temporary, like
// ECONNREFUSED after an ICMP message.
const errorPause = 10 * time.Millisecond

// listen reads a client's socket until ctx ends.
func (c *Conn) listen(ctx context.Context, socket net.Conn) {
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { _ = socket.Close() })()
	c.mu.Lock()
	c.e.send = func(d []byte, _ netip.AddrPort) { _, _ = socket.Write(d) } // an error is a lost datagram
	c.e.active, c.e.due, c.e.unanswered = time.Since(c.begun), 0, never
	c.scheduleLocked(c.e.active)
	c.mu.Unlock()
	for buf := make([]byte, maxDatagram+1); ctx.Err() == nil; {
		switch n, err := socket.Read(buf); {
		case err == nil:
			c.receive(buf[:n], netip.AddrPort{})
		case errors.Is(err, net.ErrClosed):
			return
		default:
			time.Sleep(errorPause)
		}
	}
}

// pump reads the connection while Read waits, and while the connection is behind the lane. A
// reader that stops therefore slows the peer down as it does without a lane.
func (c *Conn) pump() {
	buf := make([]byte, 4<<10)
	c.mu.Lock()
	defer c.mu.Unlock()
	for m, expired := &c.e.merger, false; !c.closed; {
		wanted := c.waiting && m.empty()
		if c.err != nil || !wanted && (expired || m.connected == m.have) {
			c.changed.Wait()
			continue
		}
		c.mu.Unlock()
		n, err := c.src.Read(buf)
		c.mu.Lock()
		now := time.Since(c.begun)
		c.e.fromConnection(now, buf[:n])
		c.scheduleLocked(now)
		// A deadline is for a Read that waits. The next Read may come with a new one.
		if expired = errors.Is(err, os.ErrDeadlineExceeded); !expired || c.waiting && m.empty() {
			c.err = err
		}
		c.changed.Broadcast()
	}
}

// Read returns the bytes of the connection, each as soon as either path has delivered it. Errors
// and deadlines are those of the connection (LN1).
func (c *Conn) Read(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.e.merger.empty() {
		if err := c.err; err != nil {
			c.err, c.waiting = nil, false
			return 0, err
		}
		if c.closed {
			return 0, net.ErrClosed
		}
		if !c.waiting {
			c.waiting = true
			c.changed.Broadcast()
		}
		c.changed.Wait()
	}
	c.waiting = false
	return c.e.merger.read(p), nil
}

// Copy must be called with all bytes before they are written to the connection, in the same order.
func (c *Conn) Copy(p []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Since(c.begun)
	c.e.wrote(now, p)
	c.scheduleLocked(now)
}

func (c *Conn) receive(d []byte, from netip.AddrPort) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, have := time.Since(c.begun), c.e.merger.have
	ok := c.e.receive(now, d, from)
	if c.e.merger.have != have {
		c.changed.Broadcast()
	}
	c.scheduleLocked(now)
	return ok
}

// scheduleLocked only moves the timer forward, so that a busy lane rarely resets it.
func (c *Conn) scheduleLocked(now time.Duration) {
	at := c.e.next(now)
	if at == never || c.timerAt != never && c.timerAt <= at {
		return
	}
	wait := max(at-now, time.Nanosecond) // an expired timer can crash -race in virtual time: go.dev/issue/78156
	if c.timerAt = at; c.timer == nil {
		c.timer = time.AfterFunc(wait, c.tick)
	} else {
		c.timer.Reset(wait)
	}
}

func (c *Conn) tick() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Since(c.begun)
	c.timerAt = never
	c.e.tick(now)
	c.scheduleLocked(now)
}

// Status describes a lane at one moment.
type Status struct {
	State State
	// Loss is the share of the peer's recent datagrams that did not arrive, from 0 to 1.
	Loss float64
	// Stalled is for how long the connection has been behind the lane without delivering a byte.
	Stalled time.Duration
}

// Status returns the present status.
func (c *Conn) Status() Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Since(c.begun)
	s := Status{State: c.e.state(now), Loss: c.e.loss}
	if m := &c.e.merger; m.have != m.connected {
		s.Stalled = now - m.progress
	}
	return s
}

// Close ends the lane and interrupts Read. It leaves the connection open.
func (c *Conn) Close() {
	c.mu.Lock()
	c.closed, c.e.ended = true, true
	if c.timer != nil {
		c.timer.Stop()
	}
	c.changed.Broadcast()
	c.mu.Unlock()
	c.release()
}

// Wait returns when the goroutines of a closed Conn have ended.
func (c *Conn) Wait() { c.running.Wait() }
