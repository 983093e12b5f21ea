// SPDX-License-Identifier: MIT

package transport

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
)

// runAccept accepts connections and gives each a goroutine for its handshake.
func (e *Endpoint) runAccept() {
	defer e.wg.Done()
	pauses := backoff.Backoff{Min: time.Millisecond, Max: time.Second}
	for {
		nc, err := e.ln.Accept()
		if err != nil {
			if e.isClosed() || errors.Is(err, net.ErrClosed) {
				return
			}
			e.logs.Warn(e.cfg.Logger, "transport: accept failed", "err", err)
			if !sleep.For(e.ctx, pauses.Next()) { // out of file descriptors, most likely
				return
			}
			continue
		}
		pauses.Reset()
		if !e.takeSlot(nc) {
			e.cfg.Metrics.Refused(ErrBusy)
			_ = nc.Close()
			continue
		}
		if !e.admitOpening(nc) {
			_ = nc.Close()
			return
		}
		go e.runHandshake(nc)
	}
}

// takeSlot reserves a handshake slot and reports whether it succeeded. One remote host gets at most
// 1/4 of the slots, so that a host that opens connections and sends nothing cannot block all
// others. Concurrent calls may exceed that share slightly.
func (e *Endpoint) takeSlot(nc net.Conn) bool {
	host, same := remoteHost(nc), 0
	e.mu.Lock()
	for _, other := range e.opening {
		if other == host {
			same++
		}
	}
	e.mu.Unlock()
	if same >= max(e.cfg.MaxHandshakes/4, 1) {
		return false
	}
	select {
	case e.pending <- struct{}{}:
		return true
	default:
		return false
	}
}

// remoteHost is the address of the other end without its port.
func remoteHost(nc net.Conn) string {
	addr := nc.RemoteAddr().String()
	if host, _, err := net.SplitHostPort(addr); err == nil {
		return host
	}
	return addr
}

func (e *Endpoint) isClosed() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.closed
}

func (e *Endpoint) admitOpening(nc net.Conn) bool {
	if !e.spawn() {
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.opening[nc] = remoteHost(nc)
	return true
}

func (e *Endpoint) runHandshake(sock net.Conn) {
	defer e.wg.Done()
	err := e.serve(sock)
	e.mu.Lock()
	delete(e.opening, sock)
	e.mu.Unlock()
	<-e.pending
	if err == nil {
		return
	}
	_ = sock.Close()
	if errors.Is(err, errTieBreak) || errors.Is(err, errSelf) {
		return
	}
	e.cfg.Metrics.Refused(err)
	level := slog.LevelWarn
	if e.isClosed() || slices.ContainsFunc(routine, func(r error) bool { return errors.Is(err, r) }) {
		level = slog.LevelDebug
	}
	key := fmt.Sprint(remoteHost(sock), " ", codeOf(err))
	e.logs.Log(e.cfg.Logger, level, key, "transport: incoming connection rejected", "addr", sock.RemoteAddr().String(), "err", err)
}

// routine are the handshake errors that need no operator: the dialer hung up, as probes and stopping
// nodes do, or it wanted a link, a service or a process that has ended.
var routine = []error{io.EOF, io.ErrUnexpectedEOF, syscall.EPIPE, syscall.ECONNRESET, ErrClosed, ErrSuperseded, errNoListener}

// serve runs the acceptor's side of the handshake, and passes the connection to its service.
func (e *Endpoint) serve(sock net.Conn) error {
	_ = sock.SetDeadline(time.Now().Add(e.cfg.HandshakeTimeout))
	nc, proven, err := e.secureServer(e.ctx, sock)
	if err != nil {
		return err
	}
	budget := maxHandshakeBytes
	h, err := e.cfg.Versions.readHello(nc, &budget)
	if err == nil {
		err = e.checkHello(&h, proven)
	}
	if err != nil {
		return refuse(nc, err)
	}
	version, _ := e.cfg.Versions.negotiate(h.versions) // checked by parseHello
	w := welcome{version: version, self: e.self, connID: h.connID, maxFrame: uint32(e.cfg.MaxFrameBytes)}
	_, _ = rand.Read(w.nonce[:])
	if _, err := nc.Write(appendMessage(nil, msgWelcome, w.bytes())); err != nil {
		return fmt.Errorf("%w: %w", ErrHandshake, err)
	}
	body, err := readMessage(nc, msgConfirm, &budget)
	if err != nil {
		return err // the dialer may have aborted the handshake
	}
	c, err := parseConfirm(body)
	if err == nil && c.nonce != w.nonce {
		err = fmt.Errorf("%w: replayed handshake", ErrMalformed)
	}
	if err != nil {
		return refuse(nc, err)
	}
	if err := e.dispatch(nc, &h, c.gone); err != nil {
		return refuse(nc, err)
	}
	return nil
}

// checkHello makes all checks that do not need the confirm message, and sets h.self.Granted.
func (e *Endpoint) checkHello(h *hello, proven *Peer) error {
	if err := checkRemote(e.self, h.self, proven); err != nil {
		return err
	}
	switch {
	case h.wantNode != "" && h.wantNode != e.self.NodeID:
		return fmt.Errorf("%w: this is %q, wanted %q", ErrWrongPeer, e.self.NodeID, h.wantNode)
	case h.wantIncarnation != 0 && h.wantIncarnation != e.self.Incarnation:
		return fmt.Errorf("%w: this is %v, wanted %x", ErrSuperseded, e.self, h.wantIncarnation)
	}
	who := e.authorised(h.self, proven)
	h.self.Granted = who.Roles
	return mayUse(e.cfg.Services, h.service, who)
}

// dispatch passes the connection to the relay service, a stream listener or its lane.
func (e *Endpoint) dispatch(nc net.Conn, h *hello, gone nonce) error {
	peer := h.self
	if h.service == serviceRelay && e.cfg.Relay != nil {
		return e.dispatchRelay(nc, peer)
	}
	if h.service != serviceRPC {
		return e.dispatchStream(nc, h.service, peer)
	}
	l, err := e.inboundLink(peer)
	if err != nil {
		return err
	}
	return l.lanes[h.lane].accept(nc, h, gone)
}

// refuse sends the reason to the dialer, and returns it.
func refuse(nc net.Conn, reason error) error {
	_ = nc.SetWriteDeadline(time.Now().Add(lingerTime))
	if _, err := nc.Write(appendRefuse(nil, reason)); err == nil {
		if cw, ok := nc.(interface{ CloseWrite() error }); ok {
			_ = cw.CloseWrite()
		}
	}
	// Drain the dialer's data. Closing a socket with unread data resets the connection, and the
	// dialer could lose the reason.
	_ = nc.SetReadDeadline(time.Now().Add(lingerTime))
	var scrap [512]byte
	for range maxHandshakeBytes / len(scrap) {
		if _, err := nc.Read(scrap[:]); err != nil {
			break
		}
	}
	return reason
}
