// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"maps"
	"net"
	"sync"

	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/transport"
)

// The layout of the metadata store's requests, from internal/cluster/metastore/rpc.go.
const (
	opFeed        = 4
	opSnapshot    = 5
	requestHeader = 1 + 16
	statusOK      = 0
)

// counter names a count. Its node is empty for the whole cluster.
type counter struct{ what, node string }

type counts map[counter]float64

// ofVoters returns the sum and the largest of the voters' counts.
func (c counts) ofVoters(what string) (sum, most float64) {
	for v := range voters {
		n := c[counter{what, nodeName(v)}]
		sum, most = sum+n, max(most, n)
	}
	return sum, most
}

// meter counts the traffic of the metadata stores.
type meter struct {
	mu     sync.Mutex
	counts counts
	last   uint64 // the newest log entry that was counted
}

func newMeter() *meter { return &meter{counts: counts{}} }

func (m *meter) add(what, node string, n int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.counts[counter{what, node}] += float64(n)
}

func (m *meter) totals() counts {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.counts)
}

// during returns what was counted while f ran.
func (m *meter) during(f func()) counts {
	before := m.totals()
	f()
	after := m.totals()
	for c, n := range before {
		after[c] -= n
	}
	return after
}

// exchange counts a request and its answer.
func (m *meter) exchange(from, to string, req, answer []byte) {
	m.add("requests", from, 1)
	switch {
	case startsDownload(req):
		m.add("downloads", "", 1)
	case req[0] == opFeed && answer[0] == statusOK:
		m.add("feed requests", to, 1)
		m.add("feed bytes", to, len(answer))
		m.mu.Lock()
		defer m.mu.Unlock()
		eachEntry(answer, func(index, _ uint64, data []byte) {
			if index > m.last {
				m.last = index
				m.counts[counter{what: "log bytes"}] += float64(len(data))
			}
		})
	}
}

func startsDownload(req []byte) bool { return req[0] == opSnapshot && req[requestHeader] == 0 }

// eachEntry visits the entries of an answer of the feed.
func eachEntry(answer []byte, f func(index, term uint64, data []byte)) {
	r := fields.Reader{Rest: answer[1:]}
	r.Uvarint() // staleness
	for len(r.Rest) > 0 && !r.Bad {
		f(r.Uvarint(), r.Uvarint(), r.Bytes())
	}
}

// meteredNetwork sees every connection of a node from the side that dials.
type meteredNetwork struct {
	transport.Network
	meter *meter
	self  string
}

// InProcess allows connections without TLS.
func (meteredNetwork) InProcess() bool { return true }

// Dial implements transport.Network.
func (n meteredNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := n.Network.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	count := func(d int) { n.meter.add("connections", n.self, d); n.meter.add("connections", addr, d) }
	count(1)
	return &meteredConn{Conn: c, network: n, peer: addr, closed: sync.OnceFunc(func() { count(-1) })}, nil
}

// meteredConn parses the frames of package metarpc: a 4-byte length, then a request or an answer.
type meteredConn struct {
	net.Conn
	network meteredNetwork
	peer    string
	closed  func()

	greeted, meta bool
	req, answer   []byte
}

func wholeFrame(b []byte) bool { return len(b) > 4 && int(binary.LittleEndian.Uint32(b)) == len(b)-4 }

// Write implements net.Conn.
func (c *meteredConn) Write(b []byte) (int, error) {
	switch {
	case !c.greeted:
		c.greeted, c.meta = true, bytes.Contains(b, []byte("meta"))
	case c.meta && wholeFrame(b):
		c.req, c.answer = append(c.req[:0], b[4:]...), c.answer[:0]
	}
	return c.Conn.Write(b)
}

// Read implements net.Conn.
func (c *meteredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 && len(c.req) > 0 {
		if c.answer = append(c.answer, b[:n]...); wholeFrame(c.answer) {
			c.network.meter.exchange(c.network.self, c.peer, c.req, c.answer[4:])
		}
	}
	return n, err
}

// Close implements net.Conn.
func (c *meteredConn) Close() error {
	c.closed()
	return c.Conn.Close()
}
