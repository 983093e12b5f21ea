// SPDX-License-Identifier: MIT

// Batched accepts: during a burst of logins, the listener accepts several connections per
// wake-up.

package poll

import (
	"net"
	"strconv"
	"syscall"
	"time"
)

// A burst begins when Accept waits less than burstGap for a connection. During
// a burst, a connection may be accepted up to burstPause late. The burst ends
// when a pause yields fewer than burstMinConns connections. The next one cannot
// begin for burstCooldown, so that sequential logins are rarely delayed.
const (
	burstGap      = time.Millisecond
	burstPause    = 3 * time.Millisecond
	burstMinConns = 2
	burstCooldown = 20 * time.Millisecond
)

// A burstListener accepts the connections of a burst of logins directly from
// the kernel, several per wake-up. Registering a connection with package net
// and removing it again would cost ten system calls. These connections have no
// TCP keep-alive, because Timeouts.Idle detects dead peers.
//
// One goroutine calls Accept.
type burstListener struct {
	*net.TCPListener
	pool    *Pool
	idle    time.Duration
	inBurst bool
	taken   int       // connections accepted since the last pause
	ended   time.Time // end of the last burst
}

// Listener wraps l for batched accepts, if that is possible. idle is the timeout of SetUserTimeout.
func (p *Pool) Listener(l net.Listener, idle time.Duration) net.Listener {
	if tcp, ok := l.(*net.TCPListener); ok && idle > 0 {
		return &burstListener{TCPListener: tcp, pool: p, idle: idle}
	}
	return l
}

// Accept falls back to package net for blocking waits and for errors.
func (l *burstListener) Accept() (net.Conn, error) {
	if l.inBurst {
		c := l.take()
		if c == nil && l.taken >= burstMinConns {
			time.Sleep(burstPause)
			c, l.taken = l.take(), 0
		}
		if c != nil {
			l.taken++
			return c, nil
		}
		l.ended = time.Now()
	}
	begun := time.Now()
	c, err := l.TCPListener.Accept()
	l.inBurst, l.taken = err == nil && time.Since(begun) < burstGap && begun.Sub(l.ended) > burstCooldown, burstMinConns
	return c, err
}

// take accepts a waiting connection without blocking. It returns nil if there
// is none.
func (l *burstListener) take() *polledConn {
	var fd int
	var from syscall.Sockaddr
	if control(l.TCPListener, func(listener int) (err error) {
		fd, from, err = syscall.Accept4(listener, syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC)
		return err
	}) != nil {
		return nil
	}
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1) // if it fails, so does reading
	giveUpAfter(fd, l.idle)
	return &polledConn{pool: l.pool, fd: fd, fresh: true, local: l.Addr(), remote: tcpAddr(from)}
}

func tcpAddr(from syscall.Sockaddr) *net.TCPAddr {
	addr := new(net.TCPAddr)
	switch a := from.(type) {
	case *syscall.SockaddrInet4:
		addr.IP, addr.Port = a.Addr[:], a.Port
	case *syscall.SockaddrInet6:
		addr.IP, addr.Port = a.Addr[:], a.Port
		if a.ZoneId != 0 {
			addr.Zone = strconv.Itoa(int(a.ZoneId))
		}
	}
	return addr
}
