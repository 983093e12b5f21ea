// SPDX-License-Identifier: MIT

// Batched accepts: during a burst of logins, the listener accepts several connections per
// wake-up.

package gate

import (
	"net"
	"strconv"
	"syscall"
	"time"
)

// A rush begins when a connection follows another within rushGap. Then one may be accepted
// rushPause later than it could be. It ends with a pause that brings fewer than rushLeast, and
// the next begins after rushRest: a program that logs in one after the other is no rush.
const (
	rushGap   = time.Millisecond
	rushPause = 3 * time.Millisecond
	rushLeast = 2
	rushRest  = 20 * time.Millisecond
)

// A rushListener takes the connections of a rush of logins straight from the kernel, several
// at each wake-up: to give one to package net and take it away again costs ten system calls.
// These have no TCP keep-alive, since Timeouts.Idle finds who is gone.
//
// One goroutine calls Accept.
type rushListener struct {
	*net.TCPListener
	pool  *readerPool
	rush  bool
	taken int       // since the last pause
	ended time.Time // the last rush
}

// listener returns l, made ready for a rush where that is possible.
func (p *readerPool) listener(l net.Listener) net.Listener {
	if tcp, ok := l.(*net.TCPListener); ok && p.g.cfg.TLS == nil && p.g.cfg.Timeouts.Idle > 0 {
		return &rushListener{TCPListener: tcp, pool: p}
	}
	return l
}

// Accept leaves waiting and errors to package net.
func (l *rushListener) Accept() (net.Conn, error) {
	if l.rush {
		c := l.take()
		if c == nil && l.taken >= rushLeast {
			time.Sleep(rushPause)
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
	l.rush, l.taken = err == nil && time.Since(begun) < rushGap && begun.Sub(l.ended) > rushRest, rushLeast
	return c, err
}

// take returns a connection that is there already, or nil.
func (l *rushListener) take() *polledConn {
	var fd int
	var from syscall.Sockaddr
	if control(l.TCPListener, func(listener int) (err error) {
		fd, from, err = syscall.Accept4(listener, syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC)
		return err
	}) != nil {
		return nil
	}
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1) // if it fails, so does reading
	giveUpAfter(fd, l.pool.g.cfg.Timeouts.Idle)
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
