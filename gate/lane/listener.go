// SPDX-License-Identifier: MIT

package lane

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// ErrConfig means that a Config is invalid.
var ErrConfig = errors.New("lane: invalid configuration")

// Config configures a Listener.
type Config struct {
	// Addr is the "host:port" under which clients reach this gate's UDP port directly, without a
	// load balancer. Port 0 stands for the port of the socket. Required.
	Addr string
	// BytesPerSecond limits the copies that the gate sends to one client. Defaults to 128 KiB.
	BytesPerSecond int
	// Logger defaults to slog.Default.
	Logger *slog.Logger
}

// Socket is the part of *net.UDPConn that a Listener uses.
type Socket interface {
	ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
	LocalAddr() net.Addr
	Close() error
}

// A Listener serves the lanes of one gate on one UDP socket, with one goroutine. Pass it as
// gate.Config.Lane. All methods may be called from any goroutine.
type Listener struct {
	cfg    Config
	socket Socket
	done   chan struct{}
	count  counters

	// Owned by the goroutine that reads the socket.
	cookies hash.Hash
	scratch [sha256.Size]byte

	mu    sync.RWMutex
	conns map[[idBytes]byte]*Conn
}

type counters struct {
	offered, sent, received, lost, rejected, bytesSent, bytesFirst atomic.Uint64
}

// Listen listens on a UDP address such as ":7070".
func Listen(address string, cfg Config) (*Listener, error) {
	socket, err := net.ListenPacket("udp", address) //nolint:noctx // it does not wait
	if err != nil {
		return nil, fmt.Errorf("lane: %w", err)
	}
	udp, _ := socket.(*net.UDPConn)
	_ = udp.SetReadBuffer(4 << 20) // the system may grant less
	return Serve(udp, cfg)
}

// Serve is Listen for a socket that is already open. It owns the socket, also after an error.
func Serve(socket Socket, cfg Config) (*Listener, error) {
	if err := cfg.validate(socket.LocalAddr()); err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	l := &Listener{
		cfg: cfg, socket: socket, done: make(chan struct{}),
		cookies: hmac.New(sha256.New, []byte(rand.Text())), conns: make(map[[idBytes]byte]*Conn),
	}
	go l.run()
	return l, nil
}

func (c *Config) validate(local net.Addr) error {
	host, port, _ := net.SplitHostPort(c.Addr)
	if port == "0" {
		_, port, _ = net.SplitHostPort(local.String())
		c.Addr = net.JoinHostPort(host, port)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil || host == "" || net.ParseIP(host).IsUnspecified() || len(c.Addr) > frame.MaxAddrBytes {
		return fmt.Errorf("%w: Addr is %q, want the HOST:PORT that clients can reach", ErrConfig, c.Addr)
	}
	if c.BytesPerSecond < 0 {
		return fmt.Errorf("%w: BytesPerSecond is negative", ErrConfig)
	}
	c.BytesPerSecond, c.Logger = cmp.Or(c.BytesPerSecond, defaultBytesPerSecond), cmp.Or(c.Logger, slog.Default())
	return nil
}

// LocalAddr returns the address of the socket.
func (l *Listener) LocalAddr() net.Addr { return l.socket.LocalAddr() }

// Close closes the socket and waits for the listener's goroutine. Sessions continue on their
// connections. Gate.Stop calls it.
func (l *Listener) Close() error {
	err := l.socket.Close()
	<-l.done
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

func (l *Listener) run() {
	defer close(l.done)
	buf := make([]byte, 64<<10) // Windows reports a datagram that does not fit as an error
	for {
		n, from, err := l.socket.ReadFromUDPAddrPort(buf)
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			l.count.rejected.Add(1)
			time.Sleep(errorPause)
		default:
			l.receive(buf[:n], from)
		}
	}
}

func (l *Listener) receive(d []byte, from netip.AddrPort) {
	var c *Conn
	if len(d) >= minDatagram {
		l.mu.RLock()
		c = l.conns[[idBytes]byte(d)]
		l.mu.RUnlock()
	}
	if c == nil || !c.receive(d, from) {
		l.count.rejected.Add(1)
	}
}

// cookie returns a number that a client learns only by receiving at that address. It is never 0,
// which a client sends before it knows a cookie.
func (l *Listener) cookie(id [idBytes]byte, addr netip.AddrPort) uint32 {
	ip := addr.Addr().As16()
	l.cookies.Reset()
	l.cookies.Write(binary.BigEndian.AppendUint16(append(append(l.scratch[:0], id[:]...), ip[:]...), addr.Port()))
	return max(1, binary.BigEndian.Uint32(l.cookies.Sum(l.scratch[:0])))
}

// unusedOffers is the number of offers after which a silent socket is reported.
const unusedOffers = 100

// Open starts the gate's end of a new lane. The gate calls it and sends the offer to the client.
func (l *Listener) Open(s Stream) (*Conn, Offer, error) {
	o := Offer{Addr: l.cfg.Addr}
	_, _ = rand.Read(o.ID[:]) // never fails, see crypto/rand
	_, _ = rand.Read(o.Secret[:])
	id := o.ID
	c, err := newConn(s, &o, func(e *endpoint) {
		e.rate, e.count = float64(l.cfg.BytesPerSecond), &l.count
		e.cookieOf = func(addr netip.AddrPort) uint32 { return l.cookie(id, addr) }
		e.send = func(d []byte, to netip.AddrPort) { _, _ = l.socket.WriteToUDPAddrPort(d, to) } // an error is a lost datagram
	})
	if err != nil {
		return nil, Offer{}, err
	}
	c.release = func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.conns, id)
	}
	l.mu.Lock()
	l.conns[id] = c
	l.mu.Unlock()
	c.running.Go(c.pump)
	if l.count.offered.Add(1) == unusedOffers+1 && l.count.received.Load() == 0 {
		l.cfg.Logger.Warn("lane: no client has reached the UDP port, check the address and the firewall", "addr", l.cfg.Addr, "offers", unusedOffers)
	}
	return c, o, nil
}

// Stats holds the counters of a Listener.
type Stats struct {
	// Lanes is the present number of lanes, indexed by State.
	Lanes [Resting + 1]int
	// Offered counts the lanes that were opened.
	Offered uint64
	// Sent and Received count datagrams. Lost counts those that clients sent and that did not
	// arrive in order. Rejected counts malformed, forged, repeated and excess datagrams.
	Sent, Received, Lost, Rejected uint64
	// BytesSent counts UDP payload. BytesFirst counts the clients' bytes that arrived by lane first.
	BytesSent, BytesFirst uint64
}

// Stats returns the counters. It locks each lane for a moment.
func (l *Listener) Stats() Stats {
	n := &l.count
	s := Stats{
		Offered: n.offered.Load(), Sent: n.sent.Load(), Received: n.received.Load(), Lost: n.lost.Load(),
		Rejected: n.rejected.Load(), BytesSent: n.bytesSent.Load(), BytesFirst: n.bytesFirst.Load(),
	}
	l.mu.RLock()
	conns := slices.Collect(maps.Values(l.conns))
	l.mu.RUnlock()
	for _, c := range conns {
		s.Lanes[c.Status().State]++
	}
	return s
}
