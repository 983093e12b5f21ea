// SPDX-License-Identifier: MIT

package gate

import (
	"bytes"
	"crypto/sha1" //nolint:gosec // the protocol's
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/quota"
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
// over HTTP/2 are not supported. A middleware that wraps the http.ResponseWriter needs a method Unwrap or Hijack.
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
	var slot *quota.Slot
	if ok := false; !counted || client.Forwarded {
		if slot, ok = g.enterRequest(&g.ips, w, client); !ok {
			return nil
		}
	}
	conn := g.upgrade(w, r)
	if conn == nil {
		slot.Leave()
		return nil
	}
	if conn.slot = slot; client.Forwarded {
		conn.client = &net.TCPAddr{IP: client.Addr.AsSlice()}
	}
	slot.Await(conn.Conn, time.Now())
	if !offers(r.Header, Subprotocol) {
		g.refused("subprotocol", "missing WebSocket subprotocol "+Subprotocol, "remote", r.RemoteAddr)
		conn.refuse("subprotocol " + Subprotocol + " required")
		return nil
	}
	return conn
}

// upgrade performs the handshake of RFC 6455, section 4.2, and hijacks the
// connection. It returns nil if it has refused the request, or the client has gone.
func (g *Gate) upgrade(w http.ResponseWriter, r *http.Request) *wsConn {
	if err := checkUpgrade(w, r); err != nil {
		g.refused("upgrade", "no WebSocket handshake; a proxy in front must pass on Upgrade and Connection", "remote", r.RemoteAddr, "error", quote(err.Error()))
		return nil
	}
	response := upgradeResponse(w.Header(), r)
	raw, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		g.refused("middleware", "an HTTP middleware prevents the WebSocket upgrade; give its ResponseWriter a method Unwrap, or let this route bypass it",
			"wrapper", fmt.Sprintf("%T", lastWrapper(w)), "error", quote(err.Error()))
		http.Error(w, "the server cannot upgrade this connection; see its log", http.StatusInternalServerError)
		return nil
	}
	// The response bypasses w, because a middleware may hold back the status or encode the body.
	if limit := g.cfg.Timeouts.Handshake; limit > 0 {
		_ = raw.SetWriteDeadline(time.Now().Add(limit))
	}
	if _, err := raw.Write(response); err != nil {
		_ = raw.Close()
		return nil
	}
	_ = raw.SetWriteDeadline(time.Time{})
	early, _ := buffered.Reader.Peek(buffered.Reader.Buffered())
	return &wsConn{
		Conn: g.takeOver(raw), controlTimeout: g.cfg.Timeouts.Write, linger: g.cfg.Timeouts.Linger, buffers: &g.buffers, early: append([]byte(nil), early...),
		// One frame may use up a message; several small ones may share it.
		frames: wsFrames{limits: &g.cfg.Limits, now: time.Now, most: max(g.cfg.Limits.FrameBytes, maxHelloBytes) + frame.HeaderBytes},
	}
}

// checkUpgrade validates a client's handshake. If it returns an error, it has already sent a response.
func checkUpgrade(w http.ResponseWriter, r *http.Request) error {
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
		return errors.New(text)
	}
	return nil
}

// upgradeResponse returns the response that accepts r. It includes the headers that a middleware has
// set, such as cookies, except those that describe a body.
func upgradeResponse(set http.Header, r *http.Request) []byte {
	header := make(http.Header, len(set)+4)
	maps.Copy(header, set)
	for _, name := range []string{"Content-Encoding", "Content-Length", "Transfer-Encoding"} {
		delete(header, name)
	}
	sum := sha1.Sum([]byte(strings.TrimSpace(r.Header.Get("Sec-Websocket-Key")) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) //nolint:gosec // the protocol's
	header.Set("Connection", "Upgrade")
	header.Set("Upgrade", "websocket")
	header.Set("Sec-Websocket-Accept", base64.StdEncoding.EncodeToString(sum[:]))
	if offers(r.Header, Subprotocol) {
		header.Set("Sec-Websocket-Protocol", Subprotocol)
	}
	response := bytes.NewBuffer(make([]byte, 0, 256))
	response.WriteString("HTTP/1.1 101 Switching Protocols\r\n")
	_ = header.Write(response) // a bytes.Buffer does not fail
	response.WriteString("\r\n")
	return response.Bytes()
}

// lastWrapper returns the innermost ResponseWriter that Unwrap reaches, unless that has a method Hijack. It then
// returns the outermost one with that method, whose Hijack has failed.
func lastWrapper(w http.ResponseWriter) http.ResponseWriter {
	var failed http.ResponseWriter
	for {
		_, hijacks := w.(http.Hijacker)
		if hijacks && failed == nil {
			failed = w
		}
		wrapper, unwraps := w.(interface{ Unwrap() http.ResponseWriter })
		switch {
		case unwraps:
			w = wrapper.Unwrap()
		case hijacks:
			return failed
		default:
			return w
		}
	}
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
