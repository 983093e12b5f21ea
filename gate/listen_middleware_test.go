// SPDX-License-Identifier: MIT

package gate_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

type wrapFunc = func(http.Handler) http.Handler

type lockedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// startWrapped starts a server with a gateway and a middleware, and returns its log.
func startWrapped(t *testing.T, address string, wrap wrapFunc) (*server.Server, *lockedLog) {
	t.Helper()
	log := new(lockedLog)
	login := func(context.Context, *http.Request) (gate.Identity, error) {
		return gate.Identity{Player: troupe.ID("player", 1)}, nil
	}
	s, err := server.New(t.Context(), server.Config{
		HTTP: address, AdminHTTP: server.Off, DataDir: t.TempDir(), Output: io.Discard, Middleware: wrap,
		Node:  troupe.Config{Logger: slog.New(slog.NewTextHandler(log, nil))},
		Parts: []server.Part{gate.Part(gate.PartConfig{Authenticate: login})},
	})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	return s, log
}

// middleware limits the time of each request, and logs it.
func middleware(next http.Handler) http.Handler {
	limited := http.TimeoutHandler(next, 30*time.Second, "timeout")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/gate" { // http.TimeoutHandler does not support WebSockets
			next.ServeHTTP(w, r)
			return
		}
		begun := time.Now()
		limited.ServeHTTP(w, r)
		slog.Info("request", "path", r.URL.Path, "client", r.RemoteAddr, "took", time.Since(begun))
	})
}

// connect logs in, and opens a session at /gate.
func connect(t *testing.T, s *server.Server) {
	t.Helper()
	web := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := web.Post(s.ListenURL()+"/login", "application/json", nil)
	require.NoError(t, err)
	defer response.Body.Close()
	var reply gate.LoginReply
	require.NoError(t, json.NewDecoder(response.Body).Decode(&reply))
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	c, err := client.Dial(ctx, client.Config{Login: func(context.Context) (client.Ticket, error) {
		return client.Ticket{Addr: reply.Gate.WebSocket, Token: reply.Token}, nil
	}})
	require.NoError(t, err)
	require.NoError(t, c.Close())
}

// askForUpgrade returns the status and the header of the response.
func askForUpgrade(t *testing.T, s *server.Server) (int, http.Header) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.ListenURL()+"/gate", nil)
	require.NoError(t, err)
	r.Header = http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"},
		"Sec-Websocket-Key": {"AAAAAAAAAAAAAAAAAAAAAA=="}, "Sec-Websocket-Protocol": {gate.Subprotocol},
	}
	response, err := http.DefaultClient.Do(r)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	return response.StatusCode, response.Header
}

// opaqueWriter hides Hijack, and openWriter does not.
type (
	opaqueWriter struct{ http.ResponseWriter }
	openWriter   struct{ http.ResponseWriter }
)

func (w openWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func wrapWriter(wrap func(http.ResponseWriter) http.ResponseWriter) wrapFunc {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { next.ServeHTTP(wrap(w), r) })
	}
}

// gzipWriter holds the response back until the handler has returned.
type gzipWriter struct {
	http.ResponseWriter
	status int
	body   bytes.Buffer
}

func (w *gzipWriter) WriteHeader(status int)      { w.status = status }
func (w *gzipWriter) Write(p []byte) (int, error) { return w.body.Write(p) }

func (w *gzipWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

func compress(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Encoding", "gzip")
		held := &gzipWriter{ResponseWriter: w, status: http.StatusOK}
		next.ServeHTTP(held, r)
		if held.body.Len() > 0 {
			w.WriteHeader(held.status)
			packed := gzip.NewWriter(w)
			_, _ = io.Copy(packed, &held.body)
			_ = packed.Close()
		}
	})
}

func TestMiddlewareAroundTheGate(t *testing.T) {
	for name, wrap := range map[string]wrapFunc{
		"the guide's": middleware,
		"gzip":        compress,
		"logging":     wrapWriter(func(w http.ResponseWriter) http.ResponseWriter { return openWriter{w} }),
	} {
		t.Run(name, func(t *testing.T) {
			s, log := startWrapped(t, "127.0.0.1:0", func(next http.Handler) http.Handler {
				inner := wrap(next)
				return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					w.Header().Set("Set-Cookie", "seen=1")
					inner.ServeHTTP(w, r)
				})
			})
			connect(t, s)
			status, header := askForUpgrade(t, s)
			require.Equal(t, http.StatusSwitchingProtocols, status)
			require.Equal(t, "seen=1", header.Get("Set-Cookie"))
			require.Empty(t, header.Get("Content-Encoding"))
			require.NotContains(t, log.String(), "level=WARN")
		})
	}
}

func TestMiddlewareThatPreventsTheUpgrade(t *testing.T) {
	for wrapper, wrap := range map[string]wrapFunc{
		"*http.timeoutWriter":    func(next http.Handler) http.Handler { return http.TimeoutHandler(next, time.Minute, "") },
		"gate_test.opaqueWriter": wrapWriter(func(w http.ResponseWriter) http.ResponseWriter { return openWriter{opaqueWriter{w}} }),
	} {
		s, log := startWrapped(t, "127.0.0.1:0", wrap)
		status, _ := askForUpgrade(t, s)
		require.Equal(t, http.StatusInternalServerError, status)
		require.Regexp(t, "middleware prevents the WebSocket upgrade.*Unwrap.*wrapper="+regexp.QuoteMeta(wrapper), log.String())
		require.NotContains(t, log.String(), "proxy")
	}
}

func TestHandlerWithoutAGate(t *testing.T) {
	s, log := startWrapped(t, server.Off, nil)
	require.Contains(t, log.String(), "gate: not started, because -http is off")
	require.NotContains(t, log.String(), "level=WARN", "a node may host only actors")
	s.Handler()
	s.Handler()
	require.Equal(t, 1, strings.Count(log.String(), "server.Config.Middleware"))
}

func TestGuideShowsTheTestedMiddleware(t *testing.T) {
	page, err := os.ReadFile("../docs/guides/actors/http.md")
	require.NoError(t, err)
	tested, err := os.ReadFile("listen_middleware_test.go")
	require.NoError(t, err)
	block := regexp.MustCompile("(?s)## HTTP middleware\n.*?```go\n(.*?)```").FindSubmatch(page)
	require.NotNil(t, block)
	require.Contains(t, string(tested), string(block[1]))
}
