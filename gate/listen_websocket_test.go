// SPDX-License-Identifier: MIT

package gate

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/internal/websock"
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
	for version, want := range map[uint64]int{frame.VersionListEdits: 1, frame.VersionMobile: size/websock.SplitBytes + 1} {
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

// appendWSFrame appends a masked frame of that length with payload zero.
func appendWSFrame(b []byte, final bool, opcode byte, length int) []byte {
	if final {
		opcode |= 0x80
	}
	b = append(b, opcode)
	switch {
	case length < 126:
		b = append(b, 0x80|byte(length))
	case length < 1<<16:
		b = binary.BigEndian.AppendUint16(append(b, 0x80|126), uint16(length))
	default:
		b = binary.BigEndian.AppendUint64(append(b, 0x80|127), uint64(length))
	}
	return append(b, make([]byte, 4+length)...)
}

// TestWebSocketFloods: many empty fragments, many pings, and frames that no client
// may send, end a connection; the session stays.
func TestWebSocketFloods(t *testing.T) {
	request := (&frame.Request{Seq: 1, Method: methodEcho, Args: []byte("x")}).Append(nil)
	for name, row := range map[string]struct {
		bytes []byte
		want  bool
	}{
		"a message in 200 fragments": {inFragments(request, 200), true},
		"in 300 fragments":           {inFragments(request, 300), false},
		"a fragment without end":     {bytes.Repeat(appendWSFrame(nil, false, 0, 0), 2000), false},
		"100 pings":                  {bytes.Repeat(appendWSFrame(nil, true, 9, 0), 100), true},
		"1,000 pings":                {bytes.Repeat(appendWSFrame(nil, true, 9, 0), 1000), false},
		"a ping of 125 bytes":        {appendWSFrame(nil, true, 9, 125), true},
		"a ping of 126 bytes":        {appendWSFrame(nil, true, 9, 126), false},
		"a ping in fragments":        {appendWSFrame(nil, false, 9, 1), false},
		"a frame without a mask":     {append([]byte{0x82, byte(len(request))}, request...), false},
		"compressed, not agreed on":  {append([]byte{0xc2}, appendWSFrame(nil, true, 2, 1)[1:]...), false},
	} {
		t.Run(name, func(t *testing.T) {
			g := newTestGate(t, newFakeBackend(), nil)
			url := listenWebSocket(t, g)
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			tap := new(tappedTransport)
			ws, _, err := websocket.Dial(ctx, url, &websocket.DialOptions{Subprotocols: []string{Subprotocol}, HTTPClient: &http.Client{Transport: tap.transport()}})
			require.NoError(t, err)
			defer func() { _ = ws.CloseNow() }()
			hello := frame.Hello{MinVersion: 1, MaxVersion: 1, Token: loginToken(troupe.ID("player", 7))}
			require.NoError(t, ws.Write(ctx, websocket.MessageBinary, hello.Append(nil)))
			_, _, err = ws.Read(ctx)
			require.NoError(t, err)
			_, _ = tap.conn.Write(row.bytes) // fails when the gate has had enough
			if row.want {
				again := (&frame.Request{Seq: 1, Method: methodEcho, Args: []byte("x")}).Append(nil)
				require.NoError(t, ws.Write(ctx, websocket.MessageBinary, again)) // again, or for the first time
				_, data, err := ws.Read(ctx)
				require.NoError(t, err)
				kind, _, err := frame.Split(data[frame.HeaderBytes:])
				require.NoError(t, err)
				require.Equal(t, frame.KindReply, kind)
				return
			}
			for err == nil {
				_, _, err = ws.Read(ctx)
			}
			require.NoError(t, ctx.Err(), "the connection ends")
			require.Equal(t, 1, g.Sessions())
		})
	}
}

// inFragments cuts a message into n fragments, most of them empty.
func inFragments(message []byte, n int) []byte {
	out := appendWSFrame(nil, false, 2, len(message))
	copy(out[len(out)-len(message):], message) // masked with zeros
	for i := 1; i < n; i++ {
		out = appendWSFrame(out, i == n-1, 0, 0)
	}
	return out
}
