// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// logBuffer is a log that can be read while it is written.
type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *logBuffer) lines(reason string) (n int, line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for text := range strings.Lines(l.b.String()) {
		if strings.Contains(text, "reason="+reason) {
			n, line = n+1, text
		}
	}
	return n, line
}

// askForWebSocket sends an upgrade with further headers and returns the status.
func askForWebSocket(t *testing.T, addr string, headers ...string) int {
	conn, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	_, err = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: "+addr+"\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"+
		"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: troupe.v1\r\n"+
		strings.Join(append(headers, "", ""), "\r\n"))
	require.NoError(t, err)
	_ = conn.SetReadDeadline(time.Now().Add(patience))
	r, err := http.ReadResponse(bufio.NewReader(conn), nil)
	require.NoError(t, err)
	return r.StatusCode
}

// TestRefusalsAreExplained: one line for each reason, with what the operator can change.
func TestRefusalsAreExplained(t *testing.T) {
	log := new(logBuffer)
	g := newTestGate(t, newFakeBackend(), func(c *Config) {
		c.Logger = slog.New(slog.NewTextHandler(log, nil))
		c.Limits.ConnsPerIP = 6
	})
	web, tcp := strings.Trim(listenWebSocket(t, g), "ws:/"), listenTCP(t, g)
	for range 3 {
		require.Equal(t, http.StatusForbidden, askForWebSocket(t, web, "Origin: http://localhost:5173"))
	}
	n, line := log.lines("origin")
	require.Equal(t, 1, n)
	require.Contains(t, line, "http://localhost:5173")
	require.Contains(t, line, "Config.Origins")

	c := dialRaw(t, tcp)
	c.send((&frame.Hello{MinVersion: 1, MaxVersion: 1, Token: "t"}).Append(nil))
	c.expectGoodbye(frame.ReasonDenied)
	require.Eventually(t, func() bool { n, _ := log.lines("denied"); return n == 1 }, patience, time.Millisecond)

	for range 10 {
		conn, err := net.Dial("tcp", tcp)
		require.NoError(t, err)
		defer conn.Close()
	}
	require.Eventually(t, func() bool { n, line = log.lines("address"); return n == 1 }, patience, time.Millisecond)
	require.Contains(t, line, "ConnsPerIP")
}

func TestRefusalLog(t *testing.T) {
	var r refusalLog
	now := time.Now()
	for i, want := range []struct {
		skipped int
		due     bool
	}{{0, true}, {0, false}, {0, false}, {2, true}, {0, true}} {
		if i >= 3 {
			now = now.Add(refusalEvery)
		}
		skipped, due := r.due("reason", now)
		require.Equal(t, want.due, due, i)
		require.Equal(t, want.skipped, skipped, i)
	}
}

func TestOrigins(t *testing.T) {
	for _, row := range []struct {
		pattern, origin string
		want            bool
	}{
		{"game.example", "https://game.example", true},
		{"Game.Example", "https://game.example", true},
		{"https://game.example", "https://game.example", true},
		{"https://game.example/", "https://game.example", true},
		{"https://game.example", "http://game.example", false},
		{"*.game.example", "https://www.game.example", true},
		{"https://*.game.example", "https://www.game.example", true},
		{"game.example", "https://www.game.example", false},
		{"game.example", "https://evil.example/game.example", false},
		{"localhost:*", "http://localhost:5173", true},
		{"null", "null", true},
		{"file://", "file://", true},
		{"game.example", "null", false},
		{"[", "https://game.example", false},
	} {
		require.Equal(t, row.want, originAllowed([]string{"other", row.pattern}, row.origin), row)
	}
}

// TestPlayersBehindAProxy: all come from its address. Without TLS at the gate there is one.
func TestPlayersBehindAProxy(t *testing.T) {
	limits := func(c Config) Limits {
		c.Name, c.Backend = "g", newFakeBackend()
		require.NoError(t, c.validate())
		return c.Limits
	}
	proxy := limits(Config{PlainText: true})
	require.Equal(t, -1, proxy.ConnsPerIP)
	require.Negative(t, proxy.HandshakesPerIP)
	open := limits(Config{TLS: new(tls.Config)})
	require.Equal(t, 5000, open.ConnsPerIP)
	require.Positive(t, open.HandshakesPerIP)
	set := limits(Config{PlainText: true, Limits: Limits{ConnsPerIP: 5, HandshakeBurst: 7}})
	require.Equal(t, 5, set.ConnsPerIP)
	require.Positive(t, set.HandshakesPerIP)
}

// TestCookies: a browser sends all of the domain's when it opens the WebSocket.
func TestCookies(t *testing.T) {
	addr := strings.Trim(listenWebSocket(t, newTestGate(t, newFakeBackend(), nil)), "ws:/")
	for _, kb := range []int{3, 12, 60} {
		require.Equal(t, http.StatusSwitchingProtocols, askForWebSocket(t, addr, "Cookie: a="+strings.Repeat("x", kb<<10)))
	}
}
