// SPDX-License-Identifier: MIT

// How a gate applies the limits per IP address of package quota.
//
// Limits per address restrict connections that have not logged in, because many players can share an
// address. The gate applies them and the PROXY protocol also to the server's HTTP listener, so that the
// root module does not need go-proxyproto. It uses only that library's parser, whose listener would
// hide the socket from the epoll reader.

package gate

import (
	"net"
	"time"

	"github.com/troupe-go/troupe/gate/internal/quota"
)

// gateQuota is for the gate's connections. They are pending until they have a session.
func (l *Limits) gateQuota() quota.PerAddress {
	q := quota.PerAddress{Conns: l.ConnsPerIP, OwnPending: -1, Rate: l.HandshakesPerIP, Burst: l.HandshakeBurst}
	if l.ConnsPerIP >= 0 && l.Pending >= 0 {
		q.OwnPending, q.SharedPending = max(l.Pending/32, 1), l.Pending/2
	}
	return q
}

// loginQuota is for requests to the login endpoint.
func (l *Limits) loginQuota() quota.PerAddress {
	return quota.PerAddress{Conns: -1, OwnPending: -1, Rate: l.HandshakesPerIP, Burst: l.HandshakeBurst}
}

// httpQuota is for connections to the server's HTTP listener. They are pending until they end or
// become a WebSocket. A browser opens up to six connections for a page, and then the WebSocket.
func (l *Limits) httpQuota() quota.PerAddress {
	const perPlayer = 8
	q := quota.PerAddress{Conns: -1, OwnPending: -1, Rate: perPlayer * l.HandshakesPerIP, Burst: perPlayer * l.HandshakeBurst}
	if l.ConnsPerIP >= 0 {
		q.OwnPending = 2 * max(l.Pending, defaultPending)
	}
	return q
}

// slotOf returns the slot of a transport or of a connection below it, or nil.
func slotOf(conn any) *quota.Slot {
	switch c := conn.(type) {
	case *wsConn:
		if c.slot != nil {
			return c.slot
		}
		return slotOf(c.Conn)
	case *attachedConn:
		return slotOf(c.Conn)
	case *streamConn:
		return slotOf(c.Conn)
	case *tlsConn:
		return c.slot
	case *meteredConn:
		return c.slot
	case interface{ NetConn() net.Conn }: // a *tls.Conn
		return slotOf(c.NetConn())
	}
	return nil
}

// enterAddress is quota.Table.Enter that exempts the players who return after a handover, and reports a refusal.
func (g *Gate) enterAddress(table *quota.Table, addr net.Addr) (slot *quota.Slot, ok bool) {
	if table.Quota.Off() {
		return nil, true
	}
	ip := remoteIP(addr)
	slot, ok = table.Enter(ip, time.Now())
	if !ok {
		slot, ok = table.Exempt(ip, requestsPerReturn*g.returning())
	}
	if !ok {
		g.refused("address", "too many connections or logins from one address; add a proxy to -proxies, or see -no-ip-limits, Limits.ConnsPerIP and HandshakesPerIP", "address", ip)
	}
	return slot, ok
}

// remoteIP returns the key under which an address is counted: its IP, or for IPv6 its /64.
func remoteIP(addr net.Addr) string {
	ip := ipOf(addr)
	switch {
	case ip.Is4():
		return ip.String()
	case ip.Is6():
		network, _ := ip.Prefix(64) // cannot fail for IPv6
		return network.Addr().String()
	}
	if host, _, err := net.SplitHostPort(addr.String()); err == nil {
		return host
	}
	return addr.String()
}
