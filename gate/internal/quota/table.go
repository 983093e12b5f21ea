// SPDX-License-Identifier: MIT

// Package quota has a gate's limits per IP address. These are strict for connections that have
// not logged in and generous for players, because a school or a mobile carrier has many players behind one address.
package quota

import (
	"container/list"
	"io"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

// evictAfter is how long a connection may be silent before a newer one of its address can replace it.
const evictAfter = time.Second

// A PerAddress is what one address may use. A negative value turns its limit off.
type PerAddress struct {
	Conns int
	// An address may exceed OwnPending pending connections only while all addresses together have
	// fewer than SharedPending.
	OwnPending, SharedPending int
	Rate, Burst               float64 // of new connections
}

func (q *PerAddress) Off() bool {
	rateIsOff := q.Rate <= 0 || q.Burst < 0
	return q.Conns < 0 && q.OwnPending < 0 && rateIsOff
}

// A Table applies a quota to each address. It holds an entry while the address has connections
// or has used some of its burst, so its size is bounded by the connections plus the rate of new
// addresses times the refill time.
type Table struct {
	Quota PerAddress // constant

	mu       sync.Mutex
	m        map[string]*ipEntry
	pending  int
	exempted int // see Exempt
}

type ipEntry struct {
	conns, pending int
	handshakes     tokenbucket.Bucket
	computing      handshakeLock
	silent         list.List // of silentConn, the oldest first
}

type silentConn struct {
	slot  *Slot
	conn  io.Closer
	since time.Time
}

// A Slot is one connection in a Table. A nil slot is a connection that is not counted.
type Slot struct {
	table *Table

	// Guarded by table.mu.
	entry   *ipEntry // nil after Leave
	silent  *list.Element
	pending bool
}

// Enter counts a pending connection, and reports whether it is within the quota. To make room, it
// may close a silent connection of the same address: a client that only holds connections then does
// not keep out the players who share its address.
func (t *Table) Enter(ip string, now time.Time) (slot *Slot, ok bool) {
	if ip == "" || t.Quota.Off() {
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

func (t *Table) enterLocked(ip string, now time.Time) (slot *Slot, evicted io.Closer) {
	q, e := &t.Quota, t.m[ip]
	if e == nil {
		if e = new(ipEntry); t.m == nil {
			t.m = make(map[string]*ipEntry)
		}
		t.m[ip] = e
	}
	var oldest silentConn
	if over(e.conns+1, q.Conns) || over(e.pending+1, q.OwnPending) && t.pending >= q.SharedPending {
		if e.silent.Len() == 0 {
			return nil, nil
		}
		if oldest = e.silent.Front().Value.(silentConn); now.Sub(oldest.since) < evictAfter {
			return nil, nil
		}
	}
	if !e.handshakes.Allow(tokenbucket.At(now), 1, q.Rate, q.Burst) {
		return nil, nil
	}
	if oldest.slot != nil {
		oldest.slot.leaveLocked()
	}
	return t.addLocked(e), oldest.conn
}

func (t *Table) addLocked(e *ipEntry) *Slot {
	e.conns++
	e.pending++
	t.pending++
	return &Slot{table: t, entry: e, pending: true}
}

// Exempt counts a connection that Enter has just refused, unless the address has its most connections.
// All addresses together get allowance exemptions in the life of the table.
func (t *Table) Exempt(ip string, allowance int) (slot *Slot, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.m[ip]
	if e == nil || t.exempted >= allowance || over(e.conns+1, t.Quota.Conns) {
		return nil, false
	}
	t.exempted++
	return t.addLocked(e), true
}

// Forget removes the entries of addresses without connections whose bucket is
// full again.
func (t *Table) Forget(now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for ip, e := range t.m {
		if e.conns == 0 && e.handshakes.UntilFull(tokenbucket.At(now), t.Quota.Rate) == 0 {
			delete(t.m, ip)
		}
	}
}

// Usage returns the connections of each address in the table, and the number of pending ones, for tests.
func (t *Table) Usage() (conns map[string]int, pending int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	conns = make(map[string]int)
	for ip, e := range t.m {
		conns[ip] = e.conns
	}
	return conns, t.pending
}

// Await records that the server waits for the client. Until Heard, Enter may close conn.
func (s *Slot) Await(conn io.Closer, now time.Time) {
	s.locked(func() {
		if s.pending && s.silent == nil {
			s.silent = s.entry.silent.PushBack(silentConn{s, conn, now})
		}
	})
}

// Heard records that a complete hello or HTTP header has arrived.
func (s *Slot) Heard() { s.locked(s.heardLocked) }

// Settle records that the connection has a session.
func (s *Slot) Settle() { s.locked(s.settleLocked) }

// Leave frees the slot. Further calls of any method do nothing.
func (s *Slot) Leave() { s.locked(s.leaveLocked) }

func (s *Slot) locked(change func()) {
	if s == nil {
		return
	}
	s.table.mu.Lock()
	defer s.table.mu.Unlock()
	if s.entry != nil {
		change()
	}
}

func (s *Slot) heardLocked() {
	if s.silent != nil {
		s.entry.silent.Remove(s.silent)
		s.silent = nil
	}
}

func (s *Slot) settleLocked() {
	if s.heardLocked(); s.pending {
		s.pending = false
		s.entry.pending--
		s.table.pending--
	}
}

func (s *Slot) leaveLocked() {
	s.settleLocked()
	s.entry.conns--
	s.entry = nil
}

func over(n, limit int) bool { return limit >= 0 && n > limit }
