// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"
)

// conn is one client.
type conn struct {
	fd, player int
	tls        *tlsClient // nil: plain text
	step       step
	seq, ack   uint64 // numbers of requests and of what was heard, where there are any
	rest       []byte // the beginning of a frame
	token      []byte
	seen       int64 // the newest of its inputs that was in a state
}

type step uint8

const (
	connecting step = iota
	securing
	upgrading
	loggingIn
	in
)

// clients are all players on one thread. Their reads and writes cost a system call each and
// nothing else, so that they leave the processor to the server, and they do the same for each
// contender.
type clients struct {
	*protocol
	websocket bool
	tls       *tls.Config // nil: plain text
	addr      syscall.SockaddrInet4
	epoll     int
	all       []*conn
	tokens    [][]byte // of those who are not there yet
	byFD      map[int32]*conn

	state  stateBytes
	delays []time.Duration // from inputs to the states that had them; nil: not wanted

	logins, heard, sent int
	events              []syscall.EpollEvent
	buf, out, wrapped   []byte
}

func newClients(p *protocol, websocket bool, addr string) (*clients, error) {
	a, err := net.ResolveTCPAddr("tcp4", addr)
	if err != nil {
		return nil, err
	}
	c := &clients{protocol: p, websocket: websocket, byFD: map[int32]*conn{}, events: make([]syscall.EpollEvent, 512), buf: make([]byte, 256<<10)}
	c.addr.Port = a.Port
	copy(c.addr.Addr[:], a.IP.To4())
	c.epoll, err = syscall.EpollCreate1(0)
	return c, err
}

func (l *clients) close() {
	for _, c := range l.all {
		_ = syscall.Close(c.fd)
	}
	_ = syscall.Close(l.epoll)
}

// connect begins the login of the next player.
func (l *clients) connect() error {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		return err
	}
	_ = syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1)
	c := &conn{fd: fd, player: len(l.all), token: l.tokens[0]}
	l.tokens = l.tokens[1:]
	l.all = append(l.all, c)
	l.byFD[int32(fd)] = c
	if err := syscall.Connect(fd, &l.addr); err != nil && !errors.Is(err, syscall.EINPROGRESS) {
		return err
	}
	return l.watch(c, syscall.EPOLL_CTL_ADD, syscall.EPOLLOUT)
}

func (l *clients) watch(c *conn, op int, events uint32) error {
	return syscall.EpollCtl(l.epoll, op, c.fd, &syscall.EpollEvent{Events: events, Fd: int32(c.fd)})
}

// say writes frames; over a WebSocket each is a message.
func (l *clients) say(c *conn, frames []byte) error {
	if !l.websocket {
		return c.write(frames)
	}
	l.wrapped = l.wrapped[:0]
	for len(frames) > 0 {
		n := l.cut(frames)
		l.wrapped = wrap(l.wrapped, frames[:n])
		frames = frames[n:]
	}
	return c.write(l.wrapped)
}

func (c *conn) write(b []byte) error {
	if c.tls == nil {
		return write(c.fd, b)
	}
	_, err := c.tls.Write(b)
	return err
}

func (c *conn) read(b []byte) (int, error) {
	if c.tls == nil {
		return syscall.Read(c.fd, b)
	}
	return c.tls.readAll(b)
}

// write expects that the kernel has room, which it has unless the server is stuck.
func write(fd int, b []byte) error {
	if n, err := syscall.Write(fd, b); err != nil || n < len(b) {
		return fmt.Errorf("write: %d of %d bytes: %w", n, len(b), err)
	}
	return nil
}

// poll handles what has arrived, and waits for a millisecond if nothing has.
func (l *clients) poll() error {
	n, err := syscall.EpollWait(l.epoll, l.events, 1)
	if err != nil && !errors.Is(err, syscall.EINTR) {
		return err
	}
	for _, e := range l.events[:max(n, 0)] {
		c := l.byFD[e.Fd]
		if err := l.ready(c); err != nil {
			return fmt.Errorf("player %d: %w", c.player, err)
		}
	}
	return nil
}

func (l *clients) ready(c *conn) error {
	if c.step == connecting {
		if err := l.watch(c, syscall.EPOLL_CTL_MOD, syscall.EPOLLIN); err != nil {
			return err
		}
		if l.tls == nil {
			return l.begin(c)
		}
		c.step, c.tls = securing, newTLSClient(c.fd, l.tls)
	}
	if c.step == securing {
		if done, err := c.tls.handshake(); !done || err != nil {
			return err
		}
		return l.begin(c)
	}
	held := copy(l.buf, c.rest)
	n, err := c.read(l.buf[held:])
	if errors.Is(err, syscall.EAGAIN) {
		return nil
	}
	if err != nil || n == 0 {
		return fmt.Errorf("connection lost: %w", err)
	}
	rest, err := l.take(c, l.buf[:held+n])
	c.rest = append(c.rest[:0], rest...)
	return err
}

// begin sends the first bytes of the application.
func (l *clients) begin(c *conn) error {
	if l.websocket {
		c.step = upgrading
		return c.write([]byte(upgrade))
	}
	return l.greet(c, nil)
}

func (l *clients) greet(c *conn, heard []byte) (err error) {
	done := false
	l.out, done, err = l.hello(l.out[:0], c, heard)
	c.step = loggingIn
	if done {
		c.step = in
		l.logins++
	}
	if err != nil || len(l.out) == 0 {
		return err
	}
	return l.say(c, l.out)
}

// take handles all whole frames and returns the rest.
func (l *clients) take(c *conn, b []byte) ([]byte, error) {
	if c.step == upgrading {
		n, err := upgraded(b)
		if n == 0 || err != nil {
			return b, err
		}
		if err := l.greet(c, nil); err != nil {
			return nil, err
		}
		b = b[n:]
	}
	if !l.websocket {
		return l.frames(c, b)
	}
	for {
		message, n := unwrap(b)
		if n == 0 {
			return b, nil
		}
		if _, err := l.frames(c, message); err != nil {
			return nil, err
		}
		b = b[n:]
	}
}

func (l *clients) frames(c *conn, b []byte) ([]byte, error) {
	for len(b) > 0 {
		n := l.cut(b)
		if n == 0 {
			break
		}
		err := error(nil)
		if c.step == in {
			err = l.hear(c, b[:n])
		} else {
			err = l.greet(c, b[:n])
		}
		if err != nil {
			return nil, err
		}
		b = b[n:]
	}
	return b, nil
}

// hear checks what has arrived.
func (l *clients) hear(c *conn, frame []byte) error {
	what, data := l.read(c, frame)
	switch {
	case what == broken:
		return fmt.Errorf("refused: %q", data)
	case what == answer && (len(data) != echoed || !bytes.Equal(data[:8], binary.BigEndian.AppendUint64(nil, uint64(c.player)))):
		return fmt.Errorf("not what was sent: %q", data)
	case what == state && len(data) != int(l.state):
		return fmt.Errorf("a state of %d bytes", len(data))
	case what != nothing:
		l.heard++
	}
	if what == state && l.delays != nil {
		if stamp := int64(binary.BigEndian.Uint64(data[8*(c.player%roomSize):])); stamp > c.seen {
			c.seen = stamp
			l.delays = append(l.delays, time.Since(time.Unix(0, stamp)))
		}
	}
	return nil
}

// expect makes the tokens of count more players, which takes longer for some contenders.
func (l *clients) expect(count int) {
	for i := range count {
		l.tokens = append(l.tokens, l.token(len(l.all)+i))
	}
}

// mostPending is how many logins may be under way: half of what our gate lets wait.
const mostPending = 512

// mostHandshakes is mostPending with TLS. More would wait for longer than servers allow.
const mostHandshakes = 32

// logIn brings count of the players that are expected in, rate a second.
func (l *clients) logIn(count int, rate float64) error {
	start, first, want := time.Now(), len(l.all), l.logins+count
	pending, limit := mostPending, 20*time.Second
	if l.tls != nil {
		pending, limit = mostHandshakes, time.Minute
	}
	for beaten := start; l.logins < want; {
		passed := time.Since(start)
		if time.Since(beaten) > 5*time.Second { // handshakes take so long that servers would drop the first players
			beaten = time.Now()
			if err := l.beatAll(); err != nil {
				return err
			}
		}
		for len(l.all) < want && len(l.all)-l.logins < pending && float64(len(l.all)-first) < passed.Seconds()*rate {
			if err := l.connect(); err != nil {
				return err
			}
		}
		if err := l.poll(); err != nil {
			return err
		}
		if passed > limit {
			return fmt.Errorf("%d of %d logins in %v", count-want+l.logins, count, passed)
		}
	}
	return nil
}

// beatAll sends a heartbeat for each player that has logged in.
func (l *clients) beatAll() error {
	for _, c := range l.all {
		if c.step == in {
			if err := l.say(c, l.beat(nil, c)); err != nil {
				return err
			}
		}
	}
	return nil
}

// play lets players act n times in all, rate times a second each, evenly spread.
func (l *clients) play(n int, rate float64, act func(b []byte, c *conn) []byte) error {
	l.heard, l.sent = 0, 0
	rate *= float64(len(l.all))
	const stride = 7919 // neighbors share a room: do not let them speak at once
	for start := time.Now(); ; {
		passed := time.Since(start)
		if passed.Seconds()*rate >= float64(n) {
			return l.settle(n)
		}
		for due := int(passed.Seconds() * rate); l.sent < due; l.sent++ {
			c := l.all[l.sent*stride%len(l.all)]
			l.out = act(l.out[:0], c)
			if err := l.say(c, l.out); err != nil {
				return err
			}
			if l.sent%256 == 255 { // do not let what arrives wait
				if err := l.poll(); err != nil {
					return err
				}
			}
		}
		if err := l.poll(); err != nil {
			return err
		}
	}
}

// settle waits until n messages have arrived, for a second at most: nobody counts heartbeats.
func (l *clients) settle(n int) error {
	for start := time.Now(); l.heard > 0 && l.heard < n && time.Since(start) < time.Second; {
		if err := l.poll(); err != nil {
			return err
		}
	}
	return nil
}
