// SPDX-License-Identifier: MIT

// The PROXY protocol: a proxy that passes TCP through sends the client's address before its bytes.

package gate

import (
	"bufio"
	"bytes"
	"errors"
	"log/slog"
	"net"
	"net/netip"

	"github.com/pires/go-proxyproto"
	"github.com/troupe-go/troupe/internal/forwarded"
)

// maxProxyLine is the length limit of a header of version 1.
const maxProxyLine = 107

// A preface is the beginning of an accepted connection. The header is read here, not by a wrapping
// listener, so that a poll.Pool can still watch the socket.
//
// The zero value is a connection without a header. The reading goroutine owns it.
type preface struct {
	client  net.Addr // from the header; nil: the peer is the client, or the header names none
	early   []byte   // arrived after the header, and not yet read
	checked bool     // the first bytes have been examined
}

// expectsHeader reports whether a connection from peer may begin with a header.
func (g *Gate) expectsHeader(peer net.Addr) bool {
	return g.cfg.ProxyProtocol && g.clients.Proxies.Contains(ipOf(peer))
}

// readHeader consumes the header of conn, if it has one, and reports whether conn is usable. The
// header is optional, so that a proxy can use X-Forwarded-For for HTTP and the header for TCP, and so
// that the servers can be configured before the proxy.
func (p *preface) readHeader(g *Gate, conn net.Conn) bool {
	usable, err := p.consume(conn)
	if err != nil {
		g.refused("proxy header", "invalid header of the PROXY protocol", "proxy", conn.RemoteAddr(), "error", quote(err.Error()))
	}
	return usable
}

// consume is readHeader without a log. It returns an error for an invalid header.
func (p *preface) consume(conn net.Conn) (usable bool, invalid error) {
	r := bufio.NewReaderSize(conn, 2*maxProxyLine)
	if _, err := r.Peek(1); err != nil {
		return false, nil //nolint:nilerr // a health check
	}
	// The library refuses a line that arrives in pieces.
	for n := 1; n <= maxProxyLine; n++ {
		line, err := r.Peek(n)
		if err != nil || line[n-1] == '\n' || !samePrefix(line, proxyproto.SIGV1) {
			break
		}
	}
	header, err := proxyproto.Read(r)
	switch {
	case errors.Is(err, proxyproto.ErrNoProxyProtocol):
	case err != nil:
		return false, err
	case header.Command.IsProxy():
		if source, _, ok := header.TCPAddrs(); ok {
			p.client = source
		}
	}
	if rest, _ := r.Peek(r.Buffered()); len(rest) > 0 {
		p.early = rest
	}
	return true, nil
}

// read reads the client's bytes from conn. If they begin with a header that was not expected, it
// logs the cause of the protocol error that follows.
func (p *preface) read(g *Gate, conn net.Conn, b []byte) (n int, err error) {
	if len(p.early) > 0 {
		n = copy(b, p.early)
		if p.early = p.early[n:]; len(p.early) == 0 {
			p.early = nil
		}
	} else {
		n, err = conn.Read(b)
	}
	if !p.checked && n > 0 {
		p.checked = true
		// Four bytes are the length of a frame, and tell a header from every HTTP method and TLS record.
		if n >= 4 && (samePrefix(b[:n], proxyproto.SIGV1) || samePrefix(b[:n], proxyproto.SIGV2)) {
			g.explain(slog.LevelWarn, "proxy protocol", "unexpected header of the PROXY protocol; if the sender is your proxy, set -proxy-protocol and add it to -proxies", "sender", conn.RemoteAddr())
		}
	}
	return n, err
}

// remote returns the address of the client of conn.
func (p *preface) remote(conn net.Conn) net.Addr {
	if p.client != nil {
		return p.client
	}
	return conn.RemoteAddr()
}

// samePrefix reports whether the shorter of a and b is a prefix of the other.
func samePrefix(a, b []byte) bool { return bytes.HasPrefix(a, b) || bytes.HasPrefix(b, a) }

// ipOf returns the IP of addr, or the zero Addr if it has none.
func ipOf(addr net.Addr) netip.Addr {
	if tcp, ok := addr.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap().WithZone("")
	}
	return forwarded.Addr(addr.String())
}
