// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// TestSilentHTTPClients: who asks for something else than a WebSocket, and then does not
// end the request, does not keep a connection of the gate.
func TestSilentHTTPClients(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) {
		c.Timeouts.Handshake, c.Timeouts.Linger, c.Timeouts.Login = 50*time.Millisecond, 100*time.Millisecond, time.Hour
	})
	addr := strings.TrimSuffix(strings.TrimPrefix(listenWebSocket(t, g), "ws://"), "/")
	for _, request := range []string{
		"POST / HTTP/1.1\r\nHost: g\r\nContent-Length: 1\r\n\r\n", // and no byte
		"GET / HTTP/1.1\r\nHost: g\r\n\r\n",                       // and no other request
		"GET / HTTP/1.1\r\n",
		"",
	} {
		t.Run(fmt.Sprintf("%.4q", request), func(t *testing.T) {
			conn, err := net.Dial("tcp", addr)
			require.NoError(t, err)
			t.Cleanup(func() { _ = conn.Close() })
			_, err = conn.Write([]byte(request))
			require.NoError(t, err)
			_ = conn.SetReadDeadline(time.Now().Add(patience))
			_, err = io.Copy(io.Discard, conn)
			if !errors.Is(err, syscall.ECONNRESET) { // a request that arrives after the timeout causes a reset
				require.NoError(t, err)
			}
			require.Eventually(t, func() bool { return g.open.Load() == 0 }, 30*time.Second, time.Millisecond)
		})
	}
}

// TestWebSocketRules: origin, subprotocol, text messages, size.
func TestWebSocketRules(t *testing.T) {
	g := newTestGate(t, newFakeBackend(), func(c *Config) { c.Origins = []string{"game.example"} })
	url := listenWebSocket(t, g)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	dial := func(origin string, protocols ...string) (*websocket.Conn, error) {
		ws, _, err := websocket.Dial(ctx, url, &websocket.DialOptions{Subprotocols: protocols, HTTPHeader: map[string][]string{"Origin": {origin}}})
		if err == nil {
			t.Cleanup(func() { _ = ws.CloseNow() })
		}
		return ws, err
	}
	_, err := dial("https://evil.example", Subprotocol)
	require.Error(t, err)
	ws, err := dial("https://game.example", Subprotocol)
	require.NoError(t, err)
	require.NoError(t, ws.Write(ctx, websocket.MessageText, []byte("hello")))
	_, _, err = ws.Read(ctx)
	if err == nil { // the goodbye
		_, _, err = ws.Read(ctx)
	}
	require.Error(t, err)

	ws, err = dial("https://game.example")
	require.NoError(t, err)
	_, _, err = ws.Read(ctx)
	require.Equal(t, websocket.StatusPolicyViolation, websocket.CloseStatus(err))

	ws, err = dial("https://game.example", Subprotocol)
	require.NoError(t, err)
	_ = ws.Write(ctx, websocket.MessageBinary, append(header(60<<10), make([]byte, 200<<10)...))
	_, _, err = ws.Read(ctx)
	if err == nil {
		_, _, err = ws.Read(ctx)
	}
	require.Error(t, err)
	require.Zero(t, g.Sessions())
}

// TestLongWebSocketMessagesAreSplit: a browser on a narrow link must see progress.
func TestLongWebSocketMessagesAreSplit(t *testing.T) {
	const size = 100_000
	for version, want := range map[uint64]int{frame.VersionListEdits: 1, frame.VersionMobile: size/wsMessageBytes + 1} {
		g := newTestGate(t, newFakeBackend(), func(*Config) {})
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		t.Cleanup(cancel)
		ws, _, err := websocket.Dial(ctx, listenWebSocket(t, g), &websocket.DialOptions{Subprotocols: []string{Subprotocol}})
		require.NoError(t, err)
		ws.SetReadLimit(-1)
		require.NoError(t, ws.Write(ctx, websocket.MessageBinary, (&frame.Hello{MinVersion: 1, MaxVersion: version, Token: loginToken(player7)}).Append(nil)))
		_, _, err = ws.Read(ctx) // the welcome
		require.NoError(t, err)
		_, err = g.Broadcast(Push{Event: 1, Data: make([]byte, size)})
		require.NoError(t, err)
		messages := 0
		for got := 0; got < size; messages++ {
			_, message, err := ws.Read(ctx)
			require.NoError(t, err)
			got += len(message)
		}
		require.Equal(t, want, messages)
		require.NoError(t, ws.CloseNow())
	}
}
