// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

const upgradeRequest = "GET /gate HTTP/1.1\r\nHost: game\r\nConnection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n" +
	"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: " + Subprotocol + "\r\n\r\n"

// upgraded reads the response to upgradeRequest.
func upgraded(t *testing.T, conn net.Conn) *wsHeard {
	require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
	return &wsHeard{r: afterUpgrade(t, conn)}
}

func write(t *testing.T, conn net.Conn, b []byte) {
	_, err := conn.Write(b)
	require.NoError(t, err)
}

func (h *wsHeard) awaitEcho(t *testing.T, text string) {
	require.NoError(t, h.until(func() bool { return len(h.echo) >= len(text) }))
	require.Equal(t, text, h.echo)
	h.echo = ""
}

// unwrapper is the ResponseWriter of a middleware that leaves the connection alone.
type unwrapper struct{ http.ResponseWriter }

func (w unwrapper) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// connWrapper is the ResponseWriter of a middleware that must see all bytes.
type connWrapper struct{ http.ResponseWriter }

func (w connWrapper) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, buffered, err := http.NewResponseController(w.ResponseWriter).Hijack()
	return struct{ net.Conn }{conn}, buffered, err
}

// A mounting is an http.Server that serves WebSocketHandler.
type mounting struct {
	guard, tls bool // the listener
	wrap       func(http.ResponseWriter) http.ResponseWriter
	watched    bool
}

var mountings = map[string]mounting{
	"server":          {guard: true, watched: true},
	"server with TLS": {guard: true, tls: true, watched: true},
	"own":             {watched: true},
	"own with TLS":    {tls: true},
	"wrapped writer":  {wrap: func(w http.ResponseWriter) http.ResponseWriter { return unwrapper{w} }, watched: true},
	"wrapped conn":    {wrap: func(w http.ResponseWriter) http.ResponseWriter { return connWrapper{w} }},
}

func (m mounting) serve(t *testing.T, g *Gate) *httptest.Server {
	web := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if m.wrap != nil {
			w = m.wrap(w)
		}
		g.WebSocketHandler().ServeHTTP(w, r)
	}))
	if m.guard {
		web.Listener = httpGuard{g, m.tls}.GuardListener(web.Listener, web.Config)
	}
	if m.tls {
		web.StartTLS()
	} else {
		web.Start()
	}
	t.Cleanup(web.Close)
	return web
}

// dial returns a connection whose writes wait in held until flush.
func (m mounting) dial(t *testing.T, web *httptest.Server) (conn net.Conn, held *recordClient) {
	addr := web.Listener.Addr().String()
	if m.tls {
		held = dialRecords(t, addr, tls.VersionTLS13)
		return held.tls, held
	}
	socket, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	t.Cleanup(func() { _ = socket.Close() })
	conn = &heldConn{Conn: socket, hold: true}
	return conn, &recordClient{rawConn: newRaw(t, conn), socket: conn.(*heldConn)}
}

func TestHijackedConnections(t *testing.T) {
	for name, m := range mountings {
		t.Run(name, func(t *testing.T) {
			g := newTestGate(t, newFakeBackend(), func(c *Config) { c.TLS, c.Limits.BytesPerSecond = nil, -1 })
			web := m.serve(t, g)
			conn, held := m.dial(t, web)
			write(t, conn, append([]byte(upgradeRequest), ws(aMessage, string(helloOf(1)))...))
			held.flush()
			heard := upgraded(t, conn)
			require.NoError(t, heard.until(func() bool { return heard.welcome }))
			require.Equal(t, m.watched, watched(g, sessionOf(t, g, 1)))

			web.Close() // the session outlives the HTTP server
			for i, text := range []string{"short", strings.Repeat("long", 5000)} {
				write(t, conn, ws(aMessage, asks(i+1, text)))
				held.flush()
				heard.awaitEcho(t, text)
			}
			require.EqualValues(t, 1, g.open.Load())
			stopped := make(chan error, 1)
			go func() { stopped <- g.Stop(t.Context()) }()
			require.NoError(t, heard.until(func() bool { return heard.closed }))
			require.NoError(t, held.socket.Close())
			require.NoError(t, <-stopped)
			require.Zero(t, g.open.Load())
		})
	}
}

// TestBytesBeforeTheHijack: net/http or crypto/tls has taken them from the socket, and no more arrive.
func TestBytesBeforeTheHijack(t *testing.T) {
	for name, m := range mountings {
		t.Run(name, func(t *testing.T) {
			g := newTestGate(t, newFakeBackend(), func(c *Config) { c.TLS = nil })
			web := m.serve(t, g)
			for i, text := range []string{"early", strings.Repeat("more than a buffer", 1000)} {
				conn, held := m.dial(t, web)
				write(t, conn, []byte(upgradeRequest))
				write(t, conn, ws(aMessage, string(helloOf(int64(i)))))
				write(t, conn, ws(aMessage, asks(1, text)))
				held.flush()
				upgraded(t, conn).awaitEcho(t, text)
			}
		})
	}
}

// TestRecordAcrossTheHijack: the gate knows where the records of the HTTP server's TLS connection end.
func TestRecordAcrossTheHijack(t *testing.T) {
	m := mountings["server with TLS"]
	g := newTLSGate(t, newFakeBackend(), func(c *Config) { c.TLS, c.Timeouts.Frame = nil, 100*time.Millisecond })
	conn, held := m.dial(t, m.serve(t, g))
	write(t, conn, []byte(upgradeRequest))
	write(t, conn, ws(aMessage, string(helloOf(1))))
	whole := held.take()
	write(t, conn, ws(aMessage, string(new(frame.Ping).Append(nil))))
	held.put(append(whole, held.take()[:recordHeaderBytes+1]...))
	heard := upgraded(t, conn)
	require.NoError(t, heard.until(func() bool { return heard.closed }), "Timeouts.Frame ends the partial record")
	require.True(t, heard.welcome)
}

func TestNoWebSocketOverHTTP2(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), nil)
	web := httptest.NewUnstartedServer(g.WebSocketHandler())
	web.EnableHTTP2 = true
	web.StartTLS()
	defer web.Close()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, web.URL, nil)
	require.NoError(t, err)
	response, err := web.Client().Do(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, 2, response.ProtoMajor)
	require.Equal(t, http.StatusUpgradeRequired, response.StatusCode)
	require.Zero(t, g.open.Load())
}

// TestWebSocketHandlerHasNoByteRate: at one byte a second, the client would get no echo.
func TestWebSocketHandlerHasNoByteRate(t *testing.T) {
	for name, m := range mountings {
		t.Run(name, func(t *testing.T) {
			g := newTestGate(t, newFakeBackend(), func(c *Config) { c.TLS, c.Limits.BytesPerSecond, c.Limits.ByteBurst = nil, 1, 1 })
			conn, held := m.dial(t, m.serve(t, g))
			write(t, conn, []byte(upgradeRequest))
			held.flush()
			heard := upgraded(t, conn)
			text := strings.Repeat("long", 1000)
			write(t, conn, ws(aMessage, string(helloOf(1))))
			write(t, conn, ws(aMessage, asks(1, text)))
			held.flush()
			heard.awaitEcho(t, text)
		})
	}
}

func TestShutdownDoesNotWaitForAConnectionWithoutARequest(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.TLS = nil })
	web := mountings["server"].serve(t, g)
	dialRaw(t, web.Listener.Addr().String())
	later := dialRaw(t, web.Listener.Addr().String())
	write(t, later, []byte(upgradeRequest))
	upgraded(t, later) // so the first connection is accepted

	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second) // net/http itself gives up after 5 s
	defer cancel()
	require.NoError(t, web.Config.Shutdown(ctx))
}
