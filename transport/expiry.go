// SPDX-License-Identifier: MIT

// Certificate expiry: no connection outlives the certificates of its handshake.

package transport

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"time"
)

// chainEnd returns when certs[0] stops being verifiable: at its own expiry, or earlier if all its
// CA chains expire first. The other certs are intermediates. invalid is the error of verifying it
// now, or nil. end is set in either case.
func chainEnd(certs []*x509.Certificate, roots *x509.CertPool) (end time.Time, invalid error) {
	leaf := certs[0]
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	for _, ca := range certs[1:] {
		opts.Intermediates.AddCert(ca)
	}
	chains, invalid := leaf.Verify(opts)
	if invalid != nil {
		opts.CurrentTime = leaf.NotBefore // finds a CA that has expired since
		past, err := leaf.Verify(opts)
		if err != nil {
			return leaf.NotAfter, invalid
		}
		chains = past
	}
	for _, chain := range chains {
		first := leaf.NotAfter
		for _, ca := range chain {
			first = earlier(first, ca.NotAfter)
		}
		if first.After(end) {
			end = first
		}
	}
	return end, invalid
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// expiryOf returns when a connection that has just been authenticated must end, or zero without
// certificates. This node's certificate counts too.
func (e *Endpoint) expiryOf(nc net.Conn) time.Time {
	tc, ok := nc.(*tls.Conn)
	if !ok || e.cfg.Credentials == nil {
		return time.Time{}
	}
	own := e.cfg.Credentials.cur.Load()
	peerEnd, _ := chainEnd(tc.ConnectionState().PeerCertificates, own.roots) // the handshake has verified it
	return earlier(own.end, peerEnd)
}

// expired reports whether a connection with this result of expiryOf must end.
func (e *Endpoint) expired(notAfter, now time.Time) bool {
	return !notAfter.IsZero() && now.After(earlier(notAfter, e.cfg.Credentials.NotAfter()))
}

// paceExpired allows a running node with an expired certificate one dial per second. That puts the
// cause into its peers' logs, without loading them with handshakes while they take over its actors.
func (e *Endpoint) paceExpired() error {
	c, now := e.cfg.Credentials, time.Now()
	if c == nil || !e.started.Load() || !now.After(c.NotAfter()) {
		return nil
	}
	last := e.expiredDial.Swap(now.Unix())
	if last != now.Unix() {
		return nil
	}
	return fmt.Errorf("%w: renew the certificate of this node", ErrCertExpired)
}

// watchExpiry makes the maintenance goroutine close c when it expires. Closing c ends the watch.
func (e *Endpoint) watchExpiry(c *streamConn) {
	if notAfter := e.expiryOf(c.Conn); !notAfter.IsZero() {
		e.expiries.Store(c, notAfter)
	}
}

// closeExpiredStreams closes the streams whose certificates have expired. It is called
// periodically, because a timer would not notice a step of the wall clock.
func (e *Endpoint) closeExpiredStreams(now time.Time) {
	for key, notAfter := range e.expiries.Range {
		if e.expired(notAfter.(time.Time), now) {
			e.expiries.Delete(key)
			_ = closeSocket(key.(*streamConn).Conn) // its user gets the error
		}
	}
}
