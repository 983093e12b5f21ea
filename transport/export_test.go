// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"crypto/tls"
	"net"
)

// HelloForTest opens the handshake on nc by hand, with any claims, and returns
// the refusal or whatever else ended it.
func HelloForTest(nc net.Conn, self Peer, service string) error {
	h := hello{versions: BuildVersions(), service: service, self: self, connID: nonce{1}, maxFrame: 1 << 20}
	if _, err := nc.Write(appendMessage([]byte(magic), msgHello, h.bytes())); err != nil {
		return err
	}
	budget := maxHandshakeBytes
	_, err := readMessage(nc, msgWelcome, &budget)
	return err
}

// RelayedForTest is how many connections e relays for others.
func (e *Endpoint) RelayedForTest() int {
	e.relays.mu.Lock()
	defer e.relays.mu.Unlock()
	return e.relays.all
}

// DialRelayForTest asks the node at via to lead e to addr, as a dial does.
func (e *Endpoint) DialRelayForTest(ctx context.Context, via, addr string) (net.Conn, error) {
	c, err := e.dialRelay(ctx, via, "", addr)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// RelayMax is how many connections a node relays.
const RelayMax = relayMax

// MaxPoolBytes limits PooledForTest.
const MaxPoolBytes = maxPoolBytes

// PooledForTest returns the bytes that e keeps for reuse.
func (e *Endpoint) PooledForTest() int {
	e.buffers.mu.Lock()
	defer e.buffers.mu.Unlock()
	return e.buffers.bytes
}

// TrimForTest does the pool's maintenance once.
func (e *Endpoint) TrimForTest() { e.buffers.trim() }

// WriteRecordsForTest runs TLS on sock as a lane does. It returns a function that writes one segment, and returns how
// much of it counts as written.
func WriteRecordsForTest(sock net.Conn, cfg *tls.Config) (func(segment []byte) (int, error), error) {
	records := &recordConn{Conn: sock}
	secure := tls.Client(records, cfg)
	if err := secure.Handshake(); err != nil {
		return nil, err
	}
	records.collect()
	c := &conn{nc: secure, records: records}
	return func(segment []byte) (int, error) {
		n, _, err := c.write(segment, 0, true)
		return n, err
	}, nil
}
