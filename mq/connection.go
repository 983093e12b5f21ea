// SPDX-License-Identifier: MIT

// The node's NATS connection.

package mq

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// A silent server is detected at the third ping that finds earlier ones unanswered, within 3 s.
// The client's defaults need 6 minutes, and a blocked write holds up its pings for a minute.
const (
	pingEvery    = time.Second
	maxPingsOut  = 2
	writeTimeout = 3 * time.Second
)

// connect connects to next.addresses, or to next.server if there are none, and
// makes next the current site. If that fails, it stops next.server.
func (q *Queue) connect(next site) (err error) {
	defer func() {
		if err != nil {
			stopServer(next.server)
		}
	}()
	options := []nats.Option{
		nats.Name(q.node.Name()), nats.MaxReconnects(-1), nats.ReconnectWait(100 * time.Millisecond), nats.ReconnectJitter(50*time.Millisecond, 50*time.Millisecond),
		nats.RetryOnFailedConnect(true), nats.IgnoreAuthErrorAbort(), nats.ReconnectBufSize(-1),
		nats.PingInterval(pingEvery), nats.MaxPingsOutstanding(maxPingsOut), nats.FlusherTimeout(writeTimeout),
		nats.ReconnectErrHandler(func(_ *nats.Conn, err error) { q.dialError.Store(&err) }),
		nats.ClosedHandler(func(*nats.Conn) { q.wakeHost() }),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			if remedyFor(err) != "" {
				q.problems.report(faultConnection, err)
			} else {
				q.log.Info("mq: connection error", "err", err)
			}
		}),
	}
	options = append(options, q.transportOptions(next)...)
	if next.ordered {
		options = append(options, nats.DontRandomize())
	}
	if next.nc, err = nats.Connect(next.addresses, options...); err != nil {
		return fmt.Errorf("mq: connect: %w", err)
	}
	if next.js, err = jetstream.New(next.nc, jetstream.WithDefaultTimeout(q.cfg.requestTimeout)); err != nil {
		next.nc.Close()
		return err
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.site = next
	clear(q.streams[:])
	close(q.connected)
	q.connected = make(chan struct{})
	return nil
}

// nextConnection returns a channel that connect closes.
func (q *Queue) nextConnection() <-chan struct{} {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.connected
}

// transportOptions returns the options with which a connection reaches a site.
func (q *Queue) transportOptions(to site) []nats.Option {
	switch {
	case to.server != nil && to.addresses == "":
		// A server in this process cannot fall silent by itself, so a stall must not end the connection.
		return []nats.Option{inProcess(to.server), nats.PingInterval(nats.DefaultPingInterval), nats.FlusherTimeout(nats.DefaultFlusherTimeout)}
	case len(q.cfg.Servers) > 0 && q.cfg.TLS != nil:
		return []nats.Option{nats.Secure(q.cfg.TLS.Clone())}
	case len(q.cfg.Servers) == 0 && q.cfg.Credentials != nil:
		return []nats.Option{nats.Secure(forServer(q.cfg.Credentials))}
	}
	return nil
}

// replaceClosed replaces a connection that the client has closed for good. The client does that after
// any protocol error of the server that it does not know, whatever its reconnect options say.
func (q *Queue) replaceClosed() error {
	now := q.here()
	if now.nc == nil || !now.nc.IsClosed() {
		return nil
	}
	q.log.Warn("mq: NATS connection closed, reconnecting", "err", now.nc.LastError())
	err := q.connect(now)
	if err != nil {
		q.leave()
	}
	return err
}

// wakeHost makes host check the connection now.
func (q *Queue) wakeHost() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// notConnected returns ErrNotReady with the reason why nc is not connected, or nil if it is.
func (q *Queue) notConnected(nc *nats.Conn) error {
	switch {
	case nc == nil:
		return ErrNotReady
	case nc.IsConnected():
		return nil
	}
	cause := nc.LastError()
	if dial := q.dialError.Load(); dial != nil && (cause == nil || errors.Is(cause, nats.ErrNoServers)) {
		cause = *dial
	}
	if cause == nil {
		return fmt.Errorf("%w: not connected", ErrNotReady)
	}
	return fmt.Errorf("%w: not connected: %w", ErrNotReady, cause)
}
