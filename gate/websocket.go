// SPDX-License-Identifier: MIT

package gate

import (
	"crypto/sha1" //nolint:gosec // the protocol's
	"encoding/base64"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Subprotocol is the WebSocket subprotocol that clients must offer.
const Subprotocol = "troupe.v1"

// ServeWebSocket serves only WebSocket clients from l, until Stop is called or l fails
// permanently, and then closes l. It blocks. It accepts any URL path. The TLS rules of
// ServeTCP apply.
func (g *Gate) ServeWebSocket(l net.Listener) error { return g.accept(l, g.serveWebSocket) }

// WebSocketHandler returns an HTTP handler that upgrades requests to sessions, to mount on
// the application's own server. The limits per IP address apply to requests over TLS, and to all
// if Config.Proxies is set. The gate limits frame rates and sizes, but not byte rates. WebSockets
// over HTTP/2 are not supported.
//
// The gate owns the hijacked connection, and closes it at Stop. Other code must not use or close it.
func (g *Gate) WebSocketHandler() http.Handler { return g.webSocketHandler(false) }

// webSocketHandler applies Limits.BytesPerSecond if limitsBytes is true, as for /gate of Part.
func (g *Gate) webSocketHandler(limitsBytes bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		begun := time.Now()
		conn := g.openWebSocket(w, r, false)
		if conn == nil {
			return
		}
		meterOf(conn).anyRate = !limitsBytes
		if !g.enter() {
			_ = conn.Close()
			return
		}
		// Use a new goroutine, because the one of net/http has a large stack.
		go func() {
			defer g.wg.Done()
			g.start(conn, begun)
		}()
	})
}

// openWebSocket checks and upgrades a request. It returns nil if it has refused
// the request. counted is true if the listener has already applied the
// per-address limits to the connection's peer.
func (g *Gate) openWebSocket(w http.ResponseWriter, r *http.Request, counted bool) *wsConn {
	r, client := g.clients.Resolve(r)
	if !g.allowsPage(r) {
		g.refuseOrigin(w, r)
		return nil
	}
	var slot *ipSlot
	if ok := false; !counted || client.Forwarded {
		if slot, ok = g.enterRequest(&g.ips, w, client); !ok {
			return nil
		}
	}
	conn, err := g.upgrade(w, r)
	if err != nil {
		slot.leave()
		g.refused("upgrade", "no WebSocket handshake; a proxy in front must pass on Upgrade and Connection", "remote", r.RemoteAddr, "error", quote(err.Error()))
		return nil
	}
	if conn.slot = slot; client.Forwarded {
		conn.client = &net.TCPAddr{IP: client.Addr.AsSlice()}
	}
	slot.await(conn.Conn, time.Now())
	if !offers(r.Header, Subprotocol) {
		g.refused("subprotocol", "missing WebSocket subprotocol "+Subprotocol, "remote", r.RemoteAddr)
		conn.refuse("subprotocol " + Subprotocol + " required")
		return nil
	}
	return conn
}

// upgrade performs the handshake of RFC 6455, section 4.2, and hijacks the
// connection. If it returns an error, it has already sent a response.
func (g *Gate) upgrade(w http.ResponseWriter, r *http.Request) (*wsConn, error) {
	key := r.Header.Get("Sec-Websocket-Key")
	nonce, err := base64.StdEncoding.DecodeString(strings.TrimSpace(key))
	status, text := 0, ""
	switch {
	case r.Method != http.MethodGet:
		status, text = http.StatusMethodNotAllowed, "a WebSocket begins with GET"
		w.Header().Set("Allow", http.MethodGet)
	case !lists(r.Header, "Connection", "upgrade") || !lists(r.Header, "Upgrade", "websocket"):
		status, text = http.StatusUpgradeRequired, "this is for WebSockets"
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Upgrade", "websocket")
	case r.Header.Get("Sec-Websocket-Version") != "13":
		status, text = http.StatusBadRequest, "WebSocket version 13 required"
		w.Header().Set("Sec-Websocket-Version", "13")
	case err != nil || len(nonce) != 16:
		status, text = http.StatusBadRequest, "no valid Sec-WebSocket-Key"
	}
	if status != 0 {
		http.Error(w, text, status)
		return nil, errors.New(text)
	}
	sum := sha1.Sum([]byte(strings.TrimSpace(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) //nolint:gosec // the protocol's
	w.Header().Set("Connection", "Upgrade")
	w.Header().Set("Upgrade", "websocket")
	w.Header().Set("Sec-Websocket-Accept", base64.StdEncoding.EncodeToString(sum[:]))
	if offers(r.Header, Subprotocol) {
		w.Header().Set("Sec-Websocket-Protocol", Subprotocol)
	}
	w.WriteHeader(http.StatusSwitchingProtocols)
	if late, ok := w.(interface{ WriteHeaderNow() }); ok { // gin delays the header until this call
		late.WriteHeaderNow()
	}
	raw, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, err
	}
	early, _ := buffered.Reader.Peek(buffered.Reader.Buffered())
	return &wsConn{
		Conn: g.takeOver(raw), controlTimeout: g.cfg.Timeouts.Write, linger: g.cfg.Timeouts.Linger, buffers: &g.buffers, early: append([]byte(nil), early...),
		// One frame may use up a message; several small ones may share it.
		frames: wsFrames{limits: &g.cfg.Limits, now: time.Now, most: max(g.cfg.Limits.FrameBytes, maxHelloBytes) + frame.HeaderBytes},
	}, nil
}

// lists reports whether a comma-separated header contains word, in any letter
// case.
func lists(h http.Header, name, word string) bool {
	for _, line := range h.Values(name) {
		for item := range strings.SplitSeq(line, ",") {
			if strings.EqualFold(strings.TrimSpace(item), word) {
				return true
			}
		}
	}
	return false
}

func offers(h http.Header, protocol string) bool { return lists(h, "Sec-Websocket-Protocol", protocol) }

// refuse closes a WebSocket that has just been opened.
func (c *wsConn) refuse(reason string) {
	b := binary.BigEndian.AppendUint16(wsHeader(nil, wsClose, 2+len(reason)), wsPolicy)
	_ = c.SetWriteDeadline(time.Now().Add(time.Second))
	if _, err := c.Conn.Write(append(b, reason...)); err == nil && c.CloseWrite() == nil {
		_ = c.SetReadDeadline(time.Now().Add(time.Second)) // drain, because a TCP reset could discard the reason
		_, _ = io.CopyN(io.Discard, c.Conn, maxHelloBytes)
	}
	_ = c.Close()
}
