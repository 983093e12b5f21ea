// SPDX-License-Identifier: MIT

package transport

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
)

// startDialLocked starts dialing in the background, unless the lane is connected, dialing or
// closed, or the peer has no address.
func (l *lane) startDialLocked() {
	if l.downSince.IsZero() {
		l.downSince = time.Now()
	}
	if l.dialing || l.conn != nil || l.closed != nil || l.link.Peer().Addr == "" || !l.ep.spawn() {
		return
	}
	l.dialing = true
	go l.runDial()
}

// redial replaces a lost connection that was in use.
func (l *lane) redial() {
	l.mu.Lock()
	if l.used || !l.q.empty() {
		l.startDialLocked()
	}
	l.mu.Unlock()
}

// runDial dials with backoff until the lane is closed or has a connection, dialed or accepted.
func (l *lane) runDial() {
	defer l.ep.wg.Done()
	cfg := &l.ep.cfg
	l.mu.Lock()
	shortLived := l.shortLived
	l.mu.Unlock()
	pauses := backoff.Backoff{Min: cfg.BackoffMin, Max: cfg.BackoffMax}
	if shortLived > 0 {
		pauses.Min = pauses.Pause(shortLived - 1)
		l.backOff(pauses.Min)
	}
	for {
		l.mu.Lock()
		if l.conn != nil || l.closed != nil || l.ep.ctx.Err() != nil {
			l.dialing = false
			l.mu.Unlock()
			return
		}
		l.mu.Unlock()
		err := l.dialOnce(l.ep.ctx)
		if errors.Is(err, ErrSuperseded) {
			l.link.Close(err)
		}
		l.mu.Lock()
		l.confirming = false
		if err != nil && !errors.Is(err, errTieBreak) {
			l.lastErr = err
		}
		up := l.conn != nil
		l.mu.Unlock()
		if up {
			continue // the check at the top of the loop returns
		}
		if permanent(err) {
			pauses.Min = pauses.Max
			l.giveUp(err)
		}
		if err != nil {
			cfg.Logger.Debug("transport: dial failed", "node", l.link.Peer().NodeID, "lane", l.id, "err", err)
		}
		l.backOff(pauses.Next())
	}
}

// backOff sleeps for a random time between pause/2 and pause, or until the endpoint closes.
func (l *lane) backOff(pause time.Duration) {
	sleep.For(l.ep.ctx, time.Duration(float64(pause)*(0.5+0.5*l.ep.cfg.Jitter())))
}

// dialOnce makes one attempt. Nil means that the lane has the connection.
func (l *lane) dialOnce(ctx context.Context) error {
	e := l.ep
	want := l.link.Peer()
	h := hello{
		versions: e.cfg.Versions,
		service:  serviceRPC, lane: l.id, self: e.self,
		wantNode: want.NodeID, wantIncarnation: want.Incarnation,
		maxFrame: uint32(e.cfg.MaxFrameBytes),
	}
	a, err := e.dialHello(ctx, want.Addr, &h)
	if err != nil {
		return err
	}
	if err := e.bind(l.link, a.peer); err != nil {
		a.abort()
		return err
	}
	l.mu.Lock()
	if l.conn != nil || l.closed != nil {
		l.mu.Unlock()
		a.abort()
		return errTieBreak
	}
	l.confirming = true
	gone, last := l.gone, l.last
	l.mu.Unlock()

	err = a.finish(gone)

	l.mu.Lock()
	l.confirming = false
	switch {
	case err != nil:
		l.gone = h.connID // the peer may have installed it
	case l.closed != nil:
		err = l.closed
	case l.last != last:
		// The peer gave this connection up and dialed a newer one, which may have ended as
		// well. The frames on this one are older than those that were delivered (T4).
		err = errTieBreak
	}
	if err == nil && !l.installLocked(newConn(l, a.nc, a.peer, h.connID), a.maxFrame, nil, true) {
		err = ErrClosed
	}
	l.mu.Unlock()
	if err != nil {
		a.abort()
	}
	return err
}

// attempt is a dialed connection in the middle of its handshake. It ends with
// finish or abort.
type attempt struct {
	nc, sock net.Conn
	peer     Peer
	nonce    nonce
	maxFrame uint32
	budget   int
	stop     func() bool // cancels the closing of sock at the end of the context
	wrap     func(error) error
}

// dialHello connects and does the first half of the handshake.
func (e *Endpoint) dialHello(ctx context.Context, addr string, h *hello) (*attempt, error) {
	if err := e.checkPlaintext(addr); err != nil {
		return nil, err
	}
	if err := e.paceExpired(); err != nil {
		return nil, err
	}
	dctx, cancel := context.WithTimeout(ctx, e.cfg.DialTimeout)
	sock, err := e.reach(dctx, addr, h)
	cancel()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrPeerUnreachable, err)
	}
	_ = sock.SetDeadline(time.Now().Add(e.cfg.HandshakeTimeout))
	a := &attempt{sock: sock, budget: maxHandshakeBytes}
	a.stop = context.AfterFunc(ctx, func() { _ = sock.Close() })
	a.wrap = func(err error) error {
		var r *refusal
		return &ConnError{NodeID: h.wantNode, Addr: addr, Lane: h.lane, Remote: errors.As(err, &r), Err: err}
	}
	if err := a.hello(ctx, e, h); err != nil {
		a.abort()
		return nil, a.wrap(err)
	}
	return a, nil
}

func (a *attempt) hello(ctx context.Context, e *Endpoint, h *hello) error {
	nc, proven, err := e.secureClient(ctx, a.sock, h.wantNode)
	if err != nil {
		return err
	}
	a.nc = nc
	_, _ = rand.Read(h.connID[:])
	if _, err := nc.Write(appendMessage([]byte(magic), msgHello, h.bytes())); err != nil {
		return fmt.Errorf("%w: %w", ErrHandshake, err)
	}
	w, err := e.readWelcome(nc, h, proven, &a.budget)
	a.peer, a.nonce, a.maxFrame = w.self, w.nonce, w.maxFrame
	return err
}

// finish runs the second half of the handshake. gone is the value of confirm.gone.
func (a *attempt) finish(gone nonce) error {
	c := confirm{nonce: a.nonce, gone: gone}
	if _, err := a.nc.Write(appendMessage(nil, msgConfirm, c.bytes())); err != nil {
		return a.wrap(fmt.Errorf("%w: %w", ErrHandshake, err))
	}
	if _, err := readMessage(a.nc, msgReady, &a.budget); err != nil {
		return a.wrap(err)
	}
	if !a.stop() {
		return a.wrap(ErrClosed)
	}
	return a.nc.SetDeadline(time.Time{})
}

// abort closes the connection.
func (a *attempt) abort() {
	a.stop()
	_ = a.sock.Close()
}

// readWelcome reads the response to h, and checks the acceptor's identity and roles.
func (e *Endpoint) readWelcome(nc net.Conn, h *hello, proven *Peer, budget *int) (welcome, error) {
	body, err := readMessage(nc, msgWelcome, budget)
	if err != nil {
		return welcome{}, err
	}
	w, err := e.cfg.Versions.parseWelcome(body)
	switch {
	case err != nil:
		return w, err
	case w.connID != h.connID:
		return w, fmt.Errorf("%w: the response belongs to another handshake", ErrMalformed)
	case w.version < h.versions.Min || w.version > h.versions.Max:
		return w, fmt.Errorf("%w: version %d chosen", ErrVersion, w.version)
	}
	if err := checkRemote(e.self, w.self, proven); err != nil {
		return w, err
	}
	switch {
	case h.wantNode != "" && w.self.NodeID != h.wantNode:
		return w, fmt.Errorf("%w: %q, want %q", ErrWrongPeer, w.self.NodeID, h.wantNode)
	case h.wantIncarnation != 0 && w.self.Incarnation != h.wantIncarnation:
		return w, fmt.Errorf("%w: incarnation %x, want %x", ErrSuperseded, w.self.Incarnation, h.wantIncarnation)
	}
	who := e.authorised(w.self, proven)
	w.self.Granted = who.Roles
	return w, mayUse(e.cfg.Services, h.service, who)
}

// authorised returns the identity that is checked against Config.Services: that of the certificate,
// or the claimed one in dev mode.
func (e *Endpoint) authorised(claim Peer, proven *Peer) Peer {
	if proven != nil {
		return *proven
	}
	return claim
}

// accept decides whether nc becomes the lane's connection (T5). It is called when the dialer's
// confirm arrives. On success, the new connection's writer sends the ready message.
//
// If both nodes have sent a confirm at the same time, the dial of the node with the smaller ID
// wins. An established connection is replaced only if the dialer reports exactly that connection as
// gone. Otherwise the dialer sent its confirm before it learned of that connection, and its dial is
// refused.
func (l *lane) accept(nc net.Conn, h *hello, gone nonce) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	self, peer := l.ep.self.NodeID, h.self
	switch {
	case l.closed != nil:
		return l.closed
	case l.conn != nil && l.conn.id != gone:
		return errTieBreak
	case l.conn == nil && l.confirming && self < peer.NodeID:
		return errTieBreak
	}
	if old := l.conn; old != nil {
		old.failLocked(fmt.Errorf("%w: the peer dialed again", ErrConnLost))
		_ = old.sock.Close()
	}
	_ = nc.SetDeadline(time.Time{})
	if !l.installLocked(newConn(l, nc, peer, h.connID), h.maxFrame, appendMessage(nil, msgReady, nil), false) {
		return ErrClosed
	}
	return nil
}

// installLocked makes c the lane's connection and starts its goroutines. theirMax is the largest
// frame that the peer accepts. It returns false if the endpoint has stopped.
func (l *lane) installLocked(c *conn, theirMax uint32, pre []byte, dialed bool) bool {
	if !l.ep.spawn() {
		return false
	}
	if !l.ep.spawn() {
		l.ep.wg.Done()
		return false
	}
	prev := l.last
	c.pre, c.ready = pre, pre == nil
	l.conn, l.last = c, c
	l.unreachable, l.lastErr, l.downSince = nil, nil, time.Time{}
	l.corked, l.burst, l.singles, l.flood = false, false, 0, flood{}
	l.q.reconnected()
	l.maxFrame = min(l.ep.cfg.MaxFrameBytes, int(theirMax))
	l.q.dropLarger(l.maxFrame, func(frame []byte) { c.tooLarge = append(c.tooLarge, frame) })
	l.ep.cfg.Metrics.Connected(l.id, dialed)
	go c.runRead(prev)
	go c.runWrite()
	return true
}
