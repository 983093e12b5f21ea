// SPDX-License-Identifier: MIT

package main

import (
	"crypto/tls"
	"errors"
	"io"
	"iter"
	"net"
	"syscall"
)

// A tlsClient is crypto/tls on the socket of a client, which never waits. Reads continue after
// EAGAIN, a temporary error. A handshake does not, so it runs as a coroutine.
type tlsClient struct {
	*tls.Conn
	socket  socket
	proceed func() (struct{}, bool) // continues the handshake
	err     error                   // of the handshake
}

// socket is the part of net.Conn that crypto/tls needs for reads and writes.
type socket struct {
	net.Conn
	fd      int
	drained bool                // a read has taken all that had arrived
	suspend func(struct{}) bool // during the handshake
}

func (s *socket) Read(p []byte) (int, error) {
	for {
		if !s.drained {
			n, err := syscall.Read(s.fd, p)
			s.drained = n < len(p)
			switch {
			case n > 0:
				return n, nil
			case err == nil:
				return 0, io.EOF
			case !errors.Is(err, syscall.EAGAIN):
				return 0, err
			}
		}
		if s.suspend == nil || !s.suspend(struct{}{}) {
			return 0, syscall.EAGAIN
		}
	}
}

func (s *socket) Write(p []byte) (int, error) { return len(p), write(s.fd, p) }

// newTLSClient begins no handshake yet. One that is never completed stays until the process ends.
func newTLSClient(fd int, cfg *tls.Config) *tlsClient {
	c := &tlsClient{socket: socket{fd: fd}}
	c.Conn = tls.Client(&c.socket, cfg)
	c.proceed, _ = iter.Pull(func(yield func(struct{}) bool) {
		c.socket.suspend = yield
		c.err = c.Handshake()
		c.socket.suspend = nil
	})
	return c
}

// handshake continues with what has arrived.
func (c *tlsClient) handshake() (done bool, err error) {
	c.socket.drained = false
	_, waits := c.proceed()
	return !waits, c.err
}

// readAll decrypts all that has arrived into p, which must have room for it: epoll does not
// report what is left inside of crypto/tls.
func (c *tlsClient) readAll(p []byte) (n int, err error) {
	c.socket.drained = false
	for err == nil {
		if n == len(p) {
			return n, io.ErrShortBuffer
		}
		var more int
		more, err = c.Read(p[n:])
		n += more
	}
	if n > 0 {
		return n, nil // any other error than EAGAIN comes again
	}
	return n, err
}
