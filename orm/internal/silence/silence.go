// SPDX-License-Identifier: MIT

// Package silence finds database connections whose server has stopped responding, as after a
// failover, and closes them.
//
// A timeout alone cannot tell a dead connection from a slow statement. So when requests have been
// waiting for a while, a Watch asks over a new connection how many slow statements the server is
// running. If these are too few to explain the waits, or if the server does not respond, the Watch
// closes all connections, including the idle ones. It does not compare session IDs, because proxies
// make up their own.
package silence

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// ErrSilent is the cause of failed requests on the connections that a Watch has closed.
var ErrSilent = errors.New("the database server has stopped responding")

// Limit is the default and the minimum of Config.Limit.
const Limit = 5 * time.Second

const (
	// lookEvery is how often a Watch looks for waiting requests.
	lookEvery = 250 * time.Millisecond
	// askEvery is the pause between two calls of Config.Slow.
	askEvery = time.Second
	// byteTime is the time that a request gets for each of its bytes to arrive: 500 kB/s.
	byteTime = 2 * time.Microsecond
)

// Config configures a Watch.
type Config struct {
	// Limit is how long a request waits for a server that does not respond.
	Limit time.Duration
	// Slow opens a new connection, and returns how many statements have been
	// running for about a second or longer. It returns math.MaxInt if the server
	// responds without that number, and an error if the server does not respond.
	// It must return when ctx ends.
	Slow func(ctx context.Context) (int, error)
	// Dropped is called before the Watch closes the connections. reachable is true if the server
	// responds on a new connection.
	Dropped func(reachable bool)
}

// Watch watches the connections of one store. It runs one goroutine from New to Close.
type Watch struct {
	cfg    Config
	begun  time.Time
	cancel context.CancelFunc
	done   chan struct{}
	drops  atomic.Int64

	mu    sync.Mutex
	conns map[*Conn]struct{}
	// opening has the connections between Wrap and Start.
	opening map[*Conn]struct{}
}

// New starts a Watch.
func New(cfg Config) *Watch {
	cfg.Limit = max(cfg.Limit, Limit)
	ctx, cancel := context.WithCancel(context.Background())
	w := &Watch{cfg: cfg, begun: time.Now(), cancel: cancel, done: make(chan struct{})}
	w.conns, w.opening = make(map[*Conn]struct{}), make(map[*Conn]struct{})
	go w.run(ctx)
	return w
}

// Close stops the Watch. It does not close the connections.
func (w *Watch) Close() {
	w.cancel()
	<-w.done
}

// Drops returns how often the Watch has closed its connections.
func (w *Watch) Drops() int64 { return w.drops.Load() }

// Responds reports whether a connection that exists now gets a response. It sends no request itself. It waits for 300 ms,
// and up to Config.Limit while such a connection has a handshake or a request in progress. A later connection
// does not count, because it only shows that an outage has ended.
func (w *Watch) Responds(ctx context.Context) bool {
	const leastWait, pause = 300 * time.Millisecond, 10 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, w.cfg.Limit)
	defer cancel()
	began, before := time.Now(), w.countResponses()
	for len(before) > 0 && sleep.For(ctx, pause) {
		expected := false
		for c, count := range before {
			expected = expected || c.expectsResponse()
			if c.responses.Load() != count {
				return true
			}
		}
		if !expected && time.Since(began) >= leastWait {
			break
		}
	}
	return false
}

func (w *Watch) countResponses() map[*Conn]int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	counts := make(map[*Conn]int64)
	for c := range w.conns {
		counts[c] = c.responses.Load()
	}
	for c := range w.opening {
		counts[c] = c.responses.Load()
	}
	return counts
}

// now returns a monotonic time that is never zero.
func (w *Watch) now() int64 { return int64(time.Since(w.begun)) + 1 }

// wait is one request without a response.
type wait struct {
	conn  *Conn
	since int64
}

func (x wait) over() bool { return x.conn.since.Load() != x.since || x.conn.closed.Load() }

func (w *Watch) run(ctx context.Context) {
	defer close(w.done)
	suspect := w.cfg.Limit / 4
	for sleep.For(ctx, lookEvery) {
		waits := w.waiting(w.now() - int64(suspect))
		if len(waits) == 0 {
			continue
		}
		if silent, reachable := w.judge(ctx, waits, w.cfg.Limit-suspect-lookEvery); silent && ctx.Err() == nil {
			w.drop(reachable)
		}
	}
}

// waiting returns the waits that began before a time.
func (w *Watch) waiting(before int64) (waits []wait) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for c := range w.conns {
		if since := c.since.Load(); since != 0 && since < before {
			waits = append(waits, wait{c, since})
		}
	}
	return waits
}

// judge reports whether some of waits will get no response. It needs two
// answers from a reachable server, because the response to a statement that has
// just ended may still be in transit.
func (w *Watch) judge(ctx context.Context, waits []wait, limit time.Duration) (silent, reachable bool) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for {
		slow, err := w.cfg.Slow(ctx)
		if err != nil {
			slow = 0
		}
		if waits = slices.DeleteFunc(waits, wait.over); len(waits) <= slow {
			sleep.For(ctx, askEvery)
			return false, true
		}
		if reachable && err == nil {
			return true, true
		}
		reachable = reachable || err == nil
		if !sleep.For(ctx, askEvery) {
			return len(slices.DeleteFunc(waits, wait.over)) > slow, reachable
		}
	}
}

func (w *Watch) drop(reachable bool) {
	w.drops.Add(1)
	w.mu.Lock()
	conns := w.conns
	w.conns = make(map[*Conn]struct{})
	w.mu.Unlock()
	for c := range conns {
		c.dropped.Store(true)
	}
	w.cfg.Dropped(reachable)
	for c := range conns {
		_ = c.Conn.Close() // its user gets the error
	}
}

// Conn is a connection that serves one request at a time. It is waiting while a Read or Write is
// blocked, and after a Read has failed, as at the caller's deadline, until it is closed.
type Conn struct {
	net.Conn
	watch *Watch

	since     atomic.Int64 // the beginning of the wait, or zero
	delivered atomic.Int64 // when all that was written should have arrived
	responses atomic.Int64 // the reads that have returned data
	readAhead atomic.Bool
	closed    atomic.Bool
	dropped   atomic.Bool
}

// Wrap returns a connection that the Watch does not close before Start.
func (w *Watch) Wrap(raw net.Conn) *Conn {
	c := &Conn{Conn: raw, watch: w}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.opening[c] = struct{}{}
	return c
}

func (c *Conn) expectsResponse() bool {
	c.watch.mu.Lock()
	defer c.watch.mu.Unlock()
	_, opening := c.watch.opening[c]
	return opening || c.since.Load() != 0 && !c.closed.Load()
}

// Start begins to watch the connection. Call it after the handshake, which has its own timeout.
func (c *Conn) Start() {
	c.watch.mu.Lock()
	defer c.watch.mu.Unlock()
	delete(c.watch.opening, c)
	if !c.closed.Load() {
		c.watch.conns[c] = struct{}{}
	}
}

// Dropped reports whether the Watch has closed the connection.
func (c *Conn) Dropped() bool { return c.dropped.Load() }

// Waited returns for how long the connection has been waiting, also after it was closed.
func (c *Conn) Waited() time.Duration {
	since := c.since.Load()
	if since == 0 {
		return 0
	}
	return time.Duration(c.watch.now() - since)
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	c.closed.Store(true)
	c.watch.mu.Lock()
	delete(c.watch.conns, c)
	delete(c.watch.opening, c)
	c.watch.mu.Unlock()
	return c.Conn.Close()
}

// Write implements net.Conn.
func (c *Conn) Write(b []byte) (int, error) {
	due := max(c.watch.now(), c.delivered.Load()) + int64(len(b))*int64(byteTime)
	c.delivered.Store(due)
	began := c.since.CompareAndSwap(0, due)
	n, err := c.Conn.Write(b)
	if began && err == nil {
		c.since.Store(0)
	}
	return n, c.cause(err)
}

// Read implements net.Conn.
func (c *Conn) Read(b []byte) (int, error) {
	if c.readAhead.Load() {
		n, err := c.Conn.Read(b)
		return n, c.cause(err)
	}
	return c.await(c.Conn, b)
}

// Responses is for a driver that also reads from an idle connection. It wraps the reader with which
// the driver waits for responses. From then on, other reads do not count as waiting.
func (c *Conn) Responses(r io.Reader) io.Reader {
	c.readAhead.Store(true)
	return responses{c, r}
}

type responses struct {
	conn *Conn
	from io.Reader
}

// Read implements io.Reader.
func (r responses) Read(b []byte) (int, error) { return r.conn.await(r.from, b) }

func (c *Conn) await(r io.Reader, b []byte) (int, error) {
	c.since.CompareAndSwap(0, max(c.watch.now(), c.delivered.Load()))
	n, err := r.Read(b)
	if n > 0 {
		c.since.Store(0)
		c.delivered.Store(0)
		c.responses.Add(1)
	}
	return n, c.cause(err)
}

func (c *Conn) cause(err error) error {
	if err != nil && c.Dropped() {
		return ErrSilent
	}
	return err
}

// SyscallConn implements syscall.Conn, with which drivers check idle connections.
func (c *Conn) SyscallConn() (syscall.RawConn, error) {
	if raw, ok := c.Conn.(syscall.Conn); ok {
		return raw.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}
