// SPDX-License-Identifier: MIT

package lane

import (
	"encoding/binary"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Positions count the bytes of frames from the start of the connection, modulo 2^32.

const (
	historyBytes = 16 << 10
	// maxAhead bounds the unread bytes, and how far the lane may be ahead of the connection. The
	// gate's byte rate limit, which applies to the connection, therefore covers the lane too.
	maxAhead = 64 << 10
)

// A history holds the newest bytes written to the connection.
type history struct {
	ring    *[historyBytes]byte // nil until the lane is in use
	written uint32
	kept    uint32
}

func (h *history) add(p []byte) {
	end := h.written + uint32(len(p))
	if h.ring != nil {
		p = p[max(0, len(p)-historyBytes):]
		n := copy(h.ring[(end-uint32(len(p)))%historyBytes:], p)
		copy(h.ring[:], p[n:])
		h.kept = min(h.kept+uint32(len(p)), historyBytes)
	}
	h.written = end
}

// read fills p with kept bytes from a position on.
func (h *history) read(p []byte, position uint32) {
	if len(p) > 0 {
		n := copy(p, h.ring[position%historyBytes:])
		copy(p[n:], h.ring[:])
	}
}

// A merger joins the bytes of the connection and of the lane into one stream. The first copy of a
// byte counts, and nothing is stored out of order.
type merger struct {
	unread    []byte
	start     int           // of the unread bytes
	have      uint32        // bytes received by either path
	connected uint32        // bytes received by the connection
	progress  time.Duration // when the connection last delivered, or fell behind
}

// fromConnection returns the part of p that is new.
func (m *merger) fromConnection(now time.Duration, p []byte) []byte {
	known := min(uint32(len(p)), m.have-m.connected)
	m.connected, m.progress = m.connected+uint32(len(p)), now
	m.add(p[known:])
	return p[known:]
}

// fromLane returns the part of p that is new, and whether bytes are missing before p.
func (m *merger) fromLane(now time.Duration, position uint32, p []byte) (fresh []byte, gap bool) {
	known := int(int32(m.have - position))
	if known < 0 || known >= len(p) {
		return nil, known < 0 && len(p) > 0
	}
	p = p[known:]
	if max(len(m.unread)-m.start, int(m.have-m.connected))+len(p) > maxAhead {
		return nil, false
	}
	if m.have == m.connected {
		m.progress = now
	}
	m.add(p)
	return p, false
}

func (m *merger) add(p []byte) {
	if m.start > 0 && len(m.unread)+len(p) > cap(m.unread) {
		m.unread, m.start = m.unread[:copy(m.unread, m.unread[m.start:])], 0
	}
	m.unread = append(m.unread, p...)
	m.have += uint32(len(p))
}

func (m *merger) empty() bool { return m.start == len(m.unread) }

func (m *merger) read(p []byte) int {
	n := copy(p, m.unread[m.start:])
	if m.start += n; m.empty() {
		m.unread, m.start = m.unread[:0], 0
	}
	return n
}

// activity reports whether p is more than a single Ping or Pong.
func activity(p []byte) bool {
	if len(p) <= frame.HeaderBytes || binary.BigEndian.Uint32(p) != uint32(len(p)-frame.HeaderBytes) {
		return len(p) > 0
	}
	kind := frame.Kind(p[frame.HeaderBytes])
	return kind != frame.KindPing && kind != frame.KindPong
}
