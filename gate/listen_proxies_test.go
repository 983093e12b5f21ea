// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/binary"
	"io"
	"net"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/transport/memory"
)

// TestHTTP2IsNotNegotiated, however it gets into a configuration that the gate shares.
func TestHTTP2IsNotNegotiated(t *testing.T) {
	cert, roots := testCertificate(t)
	plain := func(protos ...string) *tls.Config {
		return &tls.Config{Certificates: []tls.Certificate{cert}, NextProtos: protos}
	}
	for name, shared := range map[string]*tls.Config{
		"from the start": plain("h2", "http/1.1", "acme-tls/1"),
		"alone":          plain("h2"),
		"added later":    plain(),
		"for the client": {GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return plain("h2"), nil }},
	} {
		t.Run(name, func(t *testing.T) {
			g := newTestGate(t, newFakeBackend(), func(c *Config) { c.TLS = shared })
			if shared.NextProtos == nil {
				shared.NextProtos = []string{"h2", "http/1.1"} // as http.Server.ServeTLS does
			}
			addr := strings.Trim(strings.TrimPrefix(listenWebSocket(t, g), "ws://"), "/")
			conn, err := tls.Dial("tcp", addr, &tls.Config{RootCAs: roots, NextProtos: []string{"h2", "http/1.1"}})
			require.NoError(t, err)
			defer conn.Close()
			require.Equal(t, "http/1.1", conn.ConnectionState().NegotiatedProtocol)
			require.Equal(t, "h2", shared.NextProtos[0], "the HTTPS server keeps it")
		})
	}
}

// headerListener is like a listener for the PROXY protocol: RemoteAddr waits for a line with the
// client's address.
type headerListener struct {
	net.Listener
	began chan<- struct{} // if set, it receives a value when the first bytes of a header have been read
}

type headerConn struct {
	net.Conn
	addr func() net.Addr
}

func (l headerListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &headerConn{conn, sync.OnceValue(func() net.Addr {
		header := bufio.NewReader(io.LimitReader(conn, int64(len("192.0.2.1\n"))))
		if _, err := header.Peek(1); err == nil && l.began != nil {
			l.began <- struct{}{}
		}
		line, _ := header.ReadString('\n')
		return &net.TCPAddr{IP: net.ParseIP(strings.TrimSpace(line))}
	})}, nil
}

func (c *headerConn) RemoteAddr() net.Addr { return c.addr() }

// TestLateProxyHeader: a connection without its header keeps no other one out, and does not hold up
// Stop. The limits count the addresses in the headers.
func TestLateProxyHeader(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Limits.ConnsPerIP, c.Timeouts.Handshake = 1, time.Hour })
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	began := make(chan struct{}, 5) // one for each connection
	serve(t, g, func() error { return g.ServeTCP(headerListener{l, began}) })
	from := func(header string) *rawConn {
		c := dialRaw(t, l.Addr().String())
		c.send([]byte(header))
		return c
	}
	late := from("192")
	<-began // closing a connection with unread bytes would reset it
	for _, header := range []string{"192.0.2.1\n", "192.0.2.2\n"} {
		c := from(header)
		c.login(player7)
		_, _, err = from(header).next()
		require.ErrorIs(t, err, io.EOF, "a second connection from that address")
		require.NoError(t, c.Close())
		require.Eventually(t, func() bool { return g.open.Load() == 1 }, patience, time.Millisecond)
	}
	stopGate(t, g)
	_, _, err = late.next()
	require.ErrorIs(t, err, io.EOF)
}

// TestCloseFrameFollowsTheGoodbye, with a status that fits its reason.
func TestCloseFrameFollowsTheGoodbye(t *testing.T) {
	for want, end := range map[websocket.StatusCode]func(g *Gate){
		websocket.StatusNormalClosure:   func(g *Gate) { _ = g.Kick(g.List()[0].Session.ID, "rude") },
		websocket.StatusGoingAway:       func(g *Gate) { g.snapshot()[0].end(goodbyeShutdown) },
		websocket.StatusPolicyViolation: nil, // a bad token
	} {
		g := newTestGate(t, newFakeBackend(), nil)
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		ws, _, err := websocket.Dial(ctx, listenWebSocket(t, g), &websocket.DialOptions{Subprotocols: []string{Subprotocol}})
		require.NoError(t, err)
		hello := frame.Hello{MinVersion: 1, MaxVersion: 1, Token: "bad"}
		if end != nil {
			hello.Token = loginToken(player7)
		}
		require.NoError(t, ws.Write(ctx, websocket.MessageBinary, hello.Append(nil)))
		if _, _, err = ws.Read(ctx); end != nil {
			end(g)
		}
		for err == nil {
			_, _, err = ws.Read(ctx)
		}
		cancel()
		require.Equal(t, want, websocket.CloseStatus(err), "%v", err)
	}
}

// TestSilentWebSocketIsPinged before a proxy would close it.
func TestSilentWebSocketIsPinged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTestGate(t, newFakeBackend(), nil)
		conn, far := memory.Pipe()
		defer conn.Close()
		g.WebSocketHandler().ServeHTTP(&hijacked{httptest.NewRecorder(), far}, upgrade(t))
		hello := frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(player7)}
		_, err := conn.Write(ws(aMessage, string(hello.Append(nil))))
		require.NoError(t, err)
		heard := wsHeard{r: afterUpgrade(t, conn)}
		require.NoError(t, heard.until(func() bool { return heard.welcome }))
		for range 2 {
			begun := time.Now()
			var ping uint16
			require.NoError(t, binary.Read(heard.r, binary.BigEndian, &ping))
			require.EqualValues(t, aPing<<8, ping)
			require.Equal(t, 30*time.Second, time.Since(begun))
		}
	})
}
