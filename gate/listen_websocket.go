// SPDX-License-Identifier: MIT

package gate

import (
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/quota"
	"github.com/troupe-go/troupe/gate/internal/websock"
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
	if !websock.Offers(r.Header, Subprotocol) {
		g.refused("subprotocol", "missing WebSocket subprotocol "+Subprotocol, "remote", r.RemoteAddr)
		conn.Refuse("subprotocol " + Subprotocol + " required")
		_ = conn.Close()
		return nil
	}
	return conn
}

// upgrade performs the handshake of RFC 6455, section 4.2, and hijacks the
// connection. It returns nil if it has refused the request, or the client has gone.
func (g *Gate) upgrade(w http.ResponseWriter, r *http.Request) *wsConn {
	if err := websock.CheckUpgrade(w, r); err != nil {
		g.refused("upgrade", "no WebSocket handshake; a proxy in front must pass on Upgrade and Connection", "remote", r.RemoteAddr, "error", quote(err.Error()))
		return nil
	}
	response := websock.UpgradeResponse(w.Header(), r, Subprotocol)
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
	return &wsConn{Stream: websock.NewStream(g.websockets, g.takeOver(raw), early)}
}

func (g *Gate) webSocketConfig() *websock.Config {
	lim, t := &g.cfg.Limits, &g.cfg.Timeouts
	return &websock.Config{
		// One frame may use up a message; several small ones may share it.
		MessageBytes: max(lim.FrameBytes, maxHelloBytes) + frame.HeaderBytes,
		ControlRate:  lim.MessagesPerSecond, ControlBurst: lim.MessageBurst, ControlTimeout: t.Write, Linger: t.Linger,
		Buffers: &g.buffers, TryWrite: tryWriteTo, Decoded: noteFramed, Violation: protocolError, Watchable: watchable,
	}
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

// wsConn is a WebSocket as a transport.
type wsConn struct {
	websock.Stream
	slot   *quota.Slot // nil if the connection below has the slot
	client net.Addr    // from X-Forwarded-For, or nil
}

// Close closes the connection and frees its slot.
func (c *wsConn) Close() error {
	c.slot.Leave()
	return c.Conn.Close()
}

// RemoteAddr returns the address of the client.
func (c *wsConn) RemoteAddr() net.Addr {
	if c.client != nil {
		return c.client
	}
	return c.Conn.RemoteAddr()
}

func (c *wsConn) Name() string { return transportWebSocket }
