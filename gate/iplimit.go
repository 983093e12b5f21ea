// SPDX-License-Identifier: MIT

// Limits per IP address. They are strict for connections that have not logged in and generous for
// players, because a school or a mobile carrier has many players behind one address.

package gate

import (
	"container/list"
	"io"
	"net"
	"sync"
	"time"
)

// evictAfter is how long a connection may be silent before a newer one of its address can replace it.
const evictAfter = time.Second

// A quota is what one address may use. A negative value turns its limit off.
type quota struct {
	conns int
	// An address may exceed ownPending pending connections only while all addresses together have
	// fewer than sharedPending.
	ownPending, sharedPending int
	rate, burst               float64 // of new connections
}

// gateQuota is for the gate's connections. They are pending until they have a session.
func (l *Limits) gateQuota() quota {
	q := quota{conns: l.ConnsPerIP, ownPending: -1, rate: l.HandshakesPerIP, burst: l.HandshakeBurst}
	if l.ConnsPerIP >= 0 && l.Pending >= 0 {
		q.ownPending, q.sharedPending = max(l.Pending/32, 1), l.Pending/2
	}
	return q
}

// loginQuota is for requests to the login endpoint.
func (l *Limits) loginQuota() quota {
	return quota{conns: -1, ownPending: -1, rate: l.HandshakesPerIP, burst: l.HandshakeBurst}
}

// httpQuota is for connections to the server's HTTP listener. They are pending until they end or
// become a WebSocket. A browser opens up to six connections for a page, and then the WebSocket.
func (l *Limits) httpQuota() quota {
	const perPlayer = 8
	q := quota{conns: -1, ownPending: -1, rate: perPlayer * l.HandshakesPerIP, burst: perPlayer * l.HandshakeBurst}
	if l.ConnsPerIP >= 0 {
		q.ownPending = 2 * max(l.Pending, defaultPending)
	}
	return q
}

func (q *quota) off() bool { return q.conns < 0 && q.ownPending < 0 && (q.rate <= 0 || q.burst < 0) }

// An ipTable applies a quota to each address. It holds an entry while the address has connections
// or has used some of its burst, so its size is bounded by the connections plus the rate of new
// addresses times the refill time.
type ipTable struct {
	quota quota // constant

	mu       sync.Mutex
	m        map[string]*ipEntry
	pending  int
	exempted int // see exempt
}

type ipEntry struct {
	conns, pending int
	handshakes     bucket
	computing      handshakeLock
	silent         list.List // of silentConn, the oldest first
}

type silentConn struct {
	slot  *ipSlot
	conn  io.Closer
	since time.Time
}

// An ipSlot is one connection in an ipTable. A nil slot is a connection that is not counted.
type ipSlot struct {
	table *ipTable

	// Guarded by table.mu.
	entry   *ipEntry // nil after leave
	silent  *list.Element
	pending bool
}

// enter counts a pending connection, and reports whether it is within the quota. To make room, it
// may close a silent connection of the same address: a client that only holds connections then does
// not keep out the players who share its address.
func (t *ipTable) enter(ip string, now time.Time) (slot *ipSlot, ok bool) {
	if ip == "" || t.quota.off() {
		return nil, true
	}
	t.mu.Lock()
	slot, evicted := t.enterLocked(ip, now)
	t.mu.Unlock()
	if evicted != nil {
		_ = evicted.Close()
	}
	return slot, slot != nil
}

func (t *ipTable) enterLocked(ip string, now time.Time) (slot *ipSlot, evicted io.Closer) {
	q, e := &t.quota, t.m[ip]
	if e == nil {
		if e = new(ipEntry); t.m == nil {
			t.m = make(map[string]*ipEntry)
		}
		t.m[ip] = e
	}
	var oldest silentConn
	if over(e.conns+1, q.conns) || over(e.pending+1, q.ownPending) && t.pending >= q.sharedPending {
		if e.silent.Len() == 0 {
			return nil, nil
		}
		if oldest = e.silent.Front().Value.(silentConn); now.Sub(oldest.since) < evictAfter {
			return nil, nil
		}
	}
	if !e.handshakes.allow(now, 1, q.rate, q.burst) {
		return nil, nil
	}
	if oldest.slot != nil {
		oldest.slot.leaveLocked()
	}
	return t.addLocked(e), oldest.conn
}

func (t *ipTable) addLocked(e *ipEntry) *ipSlot {
	e.conns++
	e.pending++
	t.pending++
	return &ipSlot{table: t, entry: e, pending: true}
}

// exempt counts a connection that enter has just refused, unless the address has its most connections.
// All addresses together get allowance exemptions in the life of the table.
func (t *ipTable) exempt(ip string, allowance int) (slot *ipSlot, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.m[ip]
	if e == nil || t.exempted >= allowance || over(e.conns+1, t.quota.conns) {
		return nil, false
	}
	t.exempted++
	return t.addLocked(e), true
}

// forget removes the entries of addresses without connections whose bucket is
// full again.
func (t *ipTable) forget(now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for ip, e := range t.m {
		if e.conns == 0 && e.handshakes.full(now, t.quota.rate, t.quota.burst) {
			delete(t.m, ip)
		}
	}
}

// await records that the server waits for the client. Until heard, enter may close conn.
func (s *ipSlot) await(conn io.Closer, now time.Time) {
	s.locked(func() {
		if s.pending && s.silent == nil {
			s.silent = s.entry.silent.PushBack(silentConn{s, conn, now})
		}
	})
}

// heard records that a complete hello or HTTP header has arrived.
func (s *ipSlot) heard() { s.locked(s.heardLocked) }

// settle records that the connection has a session.
func (s *ipSlot) settle() { s.locked(s.settleLocked) }

// leave frees the slot. Further calls of any method do nothing.
func (s *ipSlot) leave() { s.locked(s.leaveLocked) }

func (s *ipSlot) locked(change func()) {
	if s == nil {
		return
	}
	s.table.mu.Lock()
	defer s.table.mu.Unlock()
	if s.entry != nil {
		change()
	}
}

func (s *ipSlot) heardLocked() {
	if s.silent != nil {
		s.entry.silent.Remove(s.silent)
		s.silent = nil
	}
}

func (s *ipSlot) settleLocked() {
	if s.heardLocked(); s.pending {
		s.pending = false
		s.entry.pending--
		s.table.pending--
	}
}

func (s *ipSlot) leaveLocked() {
	s.settleLocked()
	s.entry.conns--
	s.entry = nil
}

// slotOf returns the slot of a transport or of a connection below it, or nil.
func slotOf(conn any) *ipSlot {
	switch c := conn.(type) {
	case *wsConn:
		if c.slot != nil {
			return c.slot
		}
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

// enterAddress is ipTable.enter that exempts the players who return after a handover, and reports a refusal.
func (g *Gate) enterAddress(table *ipTable, addr net.Addr) (slot *ipSlot, ok bool) {
	if table.quota.off() {
		return nil, true
	}
	ip := remoteIP(addr)
	slot, ok = table.enter(ip, time.Now())
	if !ok {
		slot, ok = table.exempt(ip, requestsPerReturn*g.returning())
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
