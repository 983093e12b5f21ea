// SPDX-License-Identifier: MIT

package poll

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A polledConn is a TCP connection that a Pool can watch. While it is
// watched, Read returns ErrNothing instead of blocking.
//
// The socket is in one of two forms: a raw descriptor (fd), or a connection
// that is registered with Go's poller (tcp). A watched socket is raw, because
// Go's poller would otherwise also wake up for every message. A Write that must
// block uses a temporary duplicate of the descriptor. Read deadlines of a raw
// socket use a timer.
type polledConn struct {
	pool          *Pool
	link          Link // set by watch
	local, remote net.Addr

	// use is read-locked to use tcp or fd, and write-locked to replace them.
	use    sync.RWMutex
	tcp    waitingSocket // nil if fd is in use, or after Close
	fd     int           // -1 if tcp is in use, or after Close
	fresh  bool          // fd is not watched yet; only the reader changes it
	closed bool

	// Owned by the goroutine that runs the link.
	empty   bool // the last Read has drained the socket
	overdue bool // the run begins because readBy was reached

	state atomic.Uint32 // connSilent, connRuns or connHeard

	// ends is set when an event may be a close or an error, so Read cannot rely on empty. It is never
	// cleared: a close causes only one event, which can arrive just after a Read has found nothing.
	ends atomic.Bool
	late atomic.Bool // readBy has passed

	// mu guards the fields below.
	mu      sync.Mutex
	readBy  time.Time
	writeBy time.Time
	timer   *time.Timer
	timerAt time.Time     // when timer fires; zero if it is not running
	waits   waitingSocket // the duplicate on which a Write is blocked, or nil
}

// A waitingSocket is registered with Go's poller, so its calls can block. It is
// a *net.TCPConn or an *os.File.
type waitingSocket interface {
	io.ReadWriteCloser
	syscall.Conn
	SetReadDeadline(time.Time) error
	SetWriteDeadline(time.Time) error
}

const (
	connSilent uint32 = iota // no goroutine runs the link
	connRuns                 // a goroutine runs the link, or it is queued
	connHeard                // like connRuns, and another event has arrived since
)

// Pollable wraps a TCP connection so that the pool can watch it. It returns any
// other connection unchanged.
func (p *Pool) Pollable(conn net.Conn) net.Conn {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return conn
	}
	return &polledConn{pool: p, tcp: tcp, fd: -1, local: tcp.LocalAddr(), remote: tcp.RemoteAddr()}
}

// Watch implements Socket. It takes the socket away from Go's poller.
func (c *polledConn) Watch(l Link) bool {
	c.use.Lock()
	defer c.use.Unlock()
	c.link, c.empty = l, false
	if c.tcp != nil {
		var fd int
		if control(c.tcp, func(old int) (err error) { fd, err = duplicate(old); return err }) != nil {
			return false
		}
		_ = c.tcp.Close() // fd stays open
		c.tcp, c.fd, c.fresh = nil, fd, true
	}
	if c.closed || !c.pool.watch(c, c.fd) {
		return false
	}
	c.fresh = false
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.readBy.IsZero() {
		c.setTimerLocked(c.readBy)
	}
	return true
}

// control calls do with the descriptor of a socket.
func control(socket syscall.Conn, do func(fd int) error) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	if closed := raw.Control(func(fd uintptr) { err = do(int(fd)) }); closed != nil {
		return closed
	}
	return err
}

func duplicate(old int) (int, error) {
	fd, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(old), syscall.F_DUPFD_CLOEXEC, 0)
	if errno != 0 {
		return -1, os.NewSyscallError("fcntl", errno)
	}
	return int(fd), nil
}

// arrived records an event, and reports whether the caller must schedule the
// link. ends is true if the event may be a close or an error.
func (c *polledConn) arrived(ends bool) bool {
	if ends {
		c.ends.Store(true)
	}
	for {
		switch c.state.Load() {
		case connSilent:
			if c.state.CompareAndSwap(connSilent, connRuns) {
				return true
			}
		case connRuns:
			if c.state.CompareAndSwap(connRuns, connHeard) {
				return false
			}
		default:
			return false
		}
	}
}

func (c *polledConn) Wake() {
	if c.arrived(false) {
		c.pool.add(c)
	}
}

// Park ends a run of the link after ErrNothing. It reports false when there is more to read.
func (c *polledConn) Park() bool {
	c.empty, c.overdue = false, false // for the next run
	if c.state.CompareAndSwap(connRuns, connSilent) {
		return true
	}
	c.state.Store(connRuns)
	return false
}

func (c *polledConn) WasLate() bool { return c.overdue }

func (c *polledConn) Read(p []byte) (int, error) {
	c.use.RLock()
	switch {
	case c.tcp != nil:
		tcp := c.tcp
		c.use.RUnlock()
		return tcp.Read(p)
	case c.closed:
		c.use.RUnlock()
		return 0, net.ErrClosed
	case c.late.Load(), c.fresh && c.past():
		c.use.RUnlock()
		return 0, os.ErrDeadlineExceeded
	case c.empty && !c.ends.Load():
		c.use.RUnlock()
		return c.nothing(p)
	}
	n, err := ignoringEINTR(readSocket, c.fd, p)
	c.use.RUnlock()
	if err == nil && n > 0 {
		c.empty = n < len(p)
		return n, nil
	}
	switch {
	case err == nil:
		return 0, io.EOF
	case !errors.Is(err, syscall.EAGAIN):
		return 0, os.NewSyscallError("read", err)
	}
	return c.nothing(p)
}

// nothing completes a Read that has found no data. Before the connection is
// watched, it blocks.
func (c *polledConn) nothing(p []byte) (int, error) {
	if !c.fresh {
		return 0, ErrNothing
	}
	c.Wait()
	return c.Read(p)
}

// past reports whether the read deadline has passed. It is for a connection
// that has no timer yet.
func (c *polledConn) past() bool {
	by := c.ReadDeadline()
	return !by.IsZero() && time.Until(by) <= 0
}

// ReadDeadline returns the time of the last SetReadDeadline.
func (c *polledConn) ReadDeadline() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.readBy
}

func ignoringEINTR(do func(int, []byte) (int, error), fd int, p []byte) (int, error) {
	for {
		if n, err := do(fd, p); err != syscall.EINTR { //nolint:errorlint // a bare number
			return n, err
		}
	}
}

// fullPause is the retry interval of a Write to a full socket, if the process
// has no free descriptor for the duplicate.
const fullPause = 5 * time.Millisecond

var errNoDescriptor = errors.New("gate: no file descriptor to wait with")

func (c *polledConn) Write(p []byte) (int, error) {
	for done := 0; ; {
		n, err := c.write(p[done:])
		if done += n; !errors.Is(err, errNoDescriptor) {
			return done, err
		}
		c.mu.Lock()
		by := c.writeBy
		c.mu.Unlock()
		if !by.IsZero() && time.Until(by) <= 0 {
			return done, os.ErrDeadlineExceeded
		}
		c.pool.Cover()
		time.Sleep(fullPause)
	}
}

// write is Write, except that it returns errNoDescriptor if it cannot wait for a full socket.
func (c *polledConn) write(p []byte) (int, error) {
	c.use.RLock()
	if tcp := c.tcp; tcp != nil {
		c.use.RUnlock()
		return tcp.Write(p)
	}
	if c.closed {
		c.use.RUnlock()
		return 0, net.ErrClosed
	}
	done := 0
	for done < len(p) {
		n, err := ignoringEINTR(writeSocket, c.fd, p[done:])
		if errors.Is(err, syscall.EAGAIN) {
			tcp, err := c.waiting()
			c.use.RUnlock()
			if err != nil {
				return done, errNoDescriptor
			}
			n, err = c.writeOn(tcp, p[done:])
			return done + n, err
		}
		if err != nil {
			c.use.RUnlock()
			return done, os.NewSyscallError("write", err)
		}
		done += n
	}
	c.use.RUnlock()
	return done, nil
}

// TryWrite returns how much of p the kernel took at once, 0 also after an error.
func (c *polledConn) TryWrite(p []byte) int {
	c.use.RLock()
	defer c.use.RUnlock()
	if c.tcp != nil {
		if raw, err := c.tcp.SyscallConn(); err == nil {
			return TryWrite(raw, p)
		}
	}
	if c.fd < 0 {
		return 0
	}
	n, _ := ignoringEINTR(writeSocket, c.fd, p)
	return max(n, 0)
}

// waiting returns a duplicate of the socket on which a Write can block.
func (c *polledConn) waiting() (waitingSocket, error) {
	fd, err := duplicate(c.fd)
	if err != nil {
		return nil, err
	}
	tcp := adopt(fd)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.waits = tcp
	_ = tcp.SetWriteDeadline(c.writeBy)
	return tcp, nil
}

func (c *polledConn) writeOn(tcp waitingSocket, p []byte) (int, error) {
	c.pool.Cover()
	n, err := tcp.Write(p)
	c.mu.Lock()
	c.waits = nil
	c.mu.Unlock()
	_ = tcp.Close() // fd stays open
	return n, err
}

// adopt gives a descriptor to Go's poller.
func adopt(fd int) waitingSocket { return os.NewFile(uintptr(fd), "tcp") }

// Wait implements Socket. It returns the socket to Go's poller.
func (c *polledConn) Wait() {
	c.use.Lock()
	defer c.use.Unlock()
	if c.fd < 0 {
		return
	}
	if !c.fresh {
		c.pool.Cover()
		c.pool.forget(c.fd)
	}
	tcp := adopt(c.fd)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer != nil {
		c.timer.Stop()
	}
	c.tcp, c.fd = tcp, -1
	_ = tcp.SetReadDeadline(c.readBy)
	_ = tcp.SetWriteDeadline(c.writeBy)
}

func (c *polledConn) SetReadDeadline(t time.Time) error {
	c.use.RLock()
	defer c.use.RUnlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readBy = t
	if c.tcp != nil {
		return c.tcp.SetReadDeadline(t)
	}
	c.late.Store(false)
	if !c.fresh && !t.IsZero() && (c.timerAt.IsZero() || t.Before(c.timerAt)) {
		c.setTimerLocked(t)
	}
	return nil
}

// timerGrid is the interval in which the timers of distant deadlines expire together.
const timerGrid = time.Second

// setTimerLocked schedules checkDeadline for t or earlier. A distant deadline has usually moved by then, so
// the idle connections of a pool share one wake-up.
func (c *polledConn) setTimerLocked(t time.Time) {
	if time.Until(t) > 2*timerGrid {
		t = t.Add(-(t.Sub(c.pool.begun) % timerGrid))
	}
	c.timerAt = t
	if c.timer == nil {
		c.timer = time.AfterFunc(time.Until(t), c.checkDeadline)
	} else {
		c.timer.Reset(time.Until(t))
	}
}

// checkDeadline runs when the timer fires. The timer is not reset when the
// deadline moves forward, so it usually fires early and is set again.
func (c *polledConn) checkDeadline() {
	c.mu.Lock()
	c.timerAt = time.Time{}
	over := false
	if !c.readBy.IsZero() {
		if over = !time.Now().Before(c.readBy); over {
			c.late.Store(true)
		} else {
			c.setTimerLocked(c.readBy)
		}
	}
	c.mu.Unlock()
	if over && c.arrived(false) {
		c.overdue = true
		c.pool.add(c)
	}
}

func (c *polledConn) SetWriteDeadline(t time.Time) error {
	c.use.RLock()
	defer c.use.RUnlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeBy = t
	if c.tcp != nil {
		return c.tcp.SetWriteDeadline(t)
	}
	if c.waits != nil {
		return c.waits.SetWriteDeadline(t)
	}
	return nil
}

func (c *polledConn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// CloseWrite ends the writing half.
func (c *polledConn) CloseWrite() error {
	c.use.RLock()
	defer c.use.RUnlock()
	shut := func(fd int) error { return os.NewSyscallError("shutdown", syscall.Shutdown(fd, syscall.SHUT_WR)) }
	switch {
	case c.tcp != nil:
		return control(c.tcp, shut)
	case c.closed:
		return net.ErrClosed
	}
	return shut(c.fd)
}

// Close closes the connection. It schedules a watched link, so that its reader
// sees the error.
func (c *polledConn) Close() error {
	c.use.Lock()
	tcp, fd, watched := c.tcp, c.fd, c.fd >= 0 && !c.fresh
	c.tcp, c.fd, c.closed = nil, -1, true
	if watched {
		c.pool.forget(fd)
	}
	if fd >= 0 {
		_ = syscall.Close(fd)
	}
	c.use.Unlock()
	c.mu.Lock()
	if c.waits != nil {
		_ = c.waits.Close()
	}
	if c.timer != nil {
		c.timer.Stop()
	}
	c.mu.Unlock()
	if watched && c.arrived(true) {
		c.pool.add(c)
	}
	if tcp != nil {
		return tcp.Close()
	}
	return nil
}

func (c *polledConn) LocalAddr() net.Addr  { return c.local }
func (c *polledConn) RemoteAddr() net.Addr { return c.remote }
