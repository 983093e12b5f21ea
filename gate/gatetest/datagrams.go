// SPDX-License-Identifier: MIT

package gatetest

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/gate/lane"
)

const (
	udpHeaders = 28
	// longestQueue is the delay at a bandwidth limit from which datagrams are dropped.
	longestQueue = 400 * time.Millisecond
)

// sockets is the in-memory UDP network of a cluster.
type sockets struct {
	mu      sync.Mutex
	gates   map[string]*socket // by lane address
	clients map[netip.AddrPort]*socket
	dialed  uint32
}

type datagram struct {
	data []byte
	from netip.AddrPort
}

// A socket is a gate's lane.Socket, or a client's net.Conn to one gate.
type socket struct {
	all    *sockets
	addr   netip.AddrPort
	inbox  chan datagram
	closed chan struct{}
	once   sync.Once

	// Only a client has these.
	link *Link
	path int
	gate *socket
}

func (n *sockets) newSocket(addr netip.AddrPort) *socket {
	return &socket{all: n, addr: addr, inbox: make(chan datagram, 1024), closed: make(chan struct{})}
}

// listen returns the lane listener for the gate of a node.
func (n *sockets) listen(node string) (*lane.Listener, error) {
	s, addr := n.newSocket(netip.AddrPortFrom(netip.IPv6Loopback(), 1)), net.JoinHostPort(node, "1")
	n.mu.Lock()
	defer n.mu.Unlock()
	n.gates[addr] = s
	return lane.Serve(s, lane.Config{Addr: addr, Logger: slog.New(slog.DiscardHandler)})
}

// dialLane is client.Config.Lane.
func (l *Link) dialLane(_ context.Context, addr string) (net.Conn, error) {
	n := &l.c.sockets
	path, _ := l.present()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.gates[addr] == nil {
		return nil, fmt.Errorf("gatetest: no lane at %s", addr)
	}
	n.dialed++
	s := n.newSocket(netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 1, byte(n.dialed >> 24), byte(n.dialed >> 16)}), uint16(n.dialed)))
	s.link, s.path, s.gate = l, path, n.gates[addr]
	n.clients[s.addr] = s
	return s, nil
}

// carry sends a datagram over the link of the client s.
func (s *socket) carry(direction int, b []byte, to *socket) {
	l := s.link
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.path != s.path || l.cfg.BlockUDP || time.Until(l.free[direction]) > longestQueue {
		return
	}
	at, d := l.sendLocked(direction, len(b)+udpHeaders), datagram{slices.Clone(b), s.addr}
	if l.lostLocked(at) {
		return
	}
	// The next datagram is due later, because timers of one instant run in any order.
	if at = at.Add(l.cfg.RoundTrip / 2); !at.After(l.lastDatagram[direction]) {
		at = l.lastDatagram[direction].Add(time.Nanosecond)
	}
	l.lastDatagram[direction] = at
	time.AfterFunc(time.Until(at), func() {
		select {
		case to.inbox <- d:
		default:
		}
	})
}

func (s *socket) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	select {
	case d := <-s.inbox:
		return copy(b, d.data), d.from, nil
	case <-s.closed:
		return 0, netip.AddrPort{}, net.ErrClosed
	}
}

func (s *socket) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	s.all.mu.Lock()
	client := s.all.clients[to]
	s.all.mu.Unlock()
	if client != nil {
		client.carry(down, b, client)
	}
	return len(b), nil
}

func (s *socket) Read(b []byte) (int, error) {
	n, _, err := s.ReadFromUDPAddrPort(b)
	return n, err
}

func (s *socket) Write(b []byte) (int, error) {
	s.carry(up, b, s.gate)
	return len(b), nil
}

func (s *socket) Close() error {
	s.once.Do(func() { close(s.closed) })
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	delete(s.all.clients, s.addr)
	return nil
}

func (s *socket) LocalAddr() net.Addr            { return net.UDPAddrFromAddrPort(s.addr) }
func (s *socket) RemoteAddr() net.Addr           { return s.gate.LocalAddr() }
func (*socket) SetDeadline(time.Time) error      { return os.ErrNoDeadline }
func (*socket) SetReadDeadline(time.Time) error  { return os.ErrNoDeadline }
func (*socket) SetWriteDeadline(time.Time) error { return os.ErrNoDeadline }
