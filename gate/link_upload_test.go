// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"crypto/tls"
	"flag"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

// parseServer returns the configuration of a server with a gateway and these flags.
func parseServer(t *testing.T, log io.Writer, args string) (server.Config, error) {
	cfg := server.Config{
		HTTP: "127.0.0.1:0", AdminHTTP: server.Off, DataDir: t.TempDir(), Output: io.Discard,
		Node:  troupe.Config{Logger: slog.New(slog.NewTextHandler(log, nil))},
		Kinds: []troupe.Kind{troupe.Virtual[nodePlayer]("player")},
		Parts: []server.Part{Part(PartConfig{Gate: Config{Keys: testKeys}})},
	}
	fs := flag.NewFlagSet("", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	cfg.RegisterFlags(fs)
	err := fs.Parse(strings.Fields(args))
	return cfg, err
}

func startGateOf(t *testing.T, log io.Writer, args string) *Gate {
	cfg, err := parseServer(t, log, args)
	require.NoError(t, err)
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	g, _ := server.Shared[*Gate](s)
	return g
}

// TestUploadThroughEachListener: the default flags delay no upload of 3 MB.
func TestUploadThroughEachListener(t *testing.T) {
	for _, listener := range []string{"", "-gate-ws 127.0.0.1:0", "-gate-tcp 127.0.0.1:0"} {
		t.Run(listener, func(t *testing.T) {
			log := new(logBuffer)
			g := startGateOf(t, log, listener)
			addr := g.Info().WebSocket
			if g.Info().TCP != "" {
				addr = g.Info().TCP
			}
			c := dialClient(t, addr, player7, nil)
			var calls sync.WaitGroup
			for range 50 {
				calls.Go(func() {
					_, err := c.Call(t.Context(), methodSecret, make([]byte, 60_000))
					assert.ErrorAs(t, err, new(*client.StatusError), "the gate has read and refused the call")
				})
			}
			calls.Wait()
			require.Empty(t, log.containing("client delayed"))
			g.budgets.mu.Lock()
			defer g.budgets.mu.Unlock()
			require.Contains(t, g.budgets.buckets, player7, "the byte rate applies")
		})
	}
}

func TestRateFlags(t *testing.T) {
	limits := startGateOf(t, io.Discard, "-gate-byte-rate 1000000 -gate-message-rate -1").cfg.Limits
	require.EqualValues(t, []float64{1e6, 4e6, -1}, []float64{limits.BytesPerSecond, limits.ByteBurst, limits.MessagesPerSecond})
	for _, value := range []string{"0", "-2", "1MB", "NaN"} {
		_, err := parseServer(t, io.Discard, "-gate-byte-rate "+value)
		require.ErrorContains(t, err, "want a positive whole number")
	}
	_, err := parseServer(t, io.Discard, "-gate-byte-rate 16")
	require.ErrorContains(t, err, "at least 16384")
}

// TestUploadOverTLS: the data of TLS records is no overhead, whether or not the pool reads the connection.
func TestUploadOverTLS(t *testing.T) {
	for _, scheme := range []string{"tls", "wss"} {
		for name, wrap := range map[string]func(net.Listener) net.Listener{
			"watched": func(l net.Listener) net.Listener { return l },
			"wrapped": func(l net.Listener) net.Listener { return opaqueListener{l} },
		} {
			t.Run(scheme+", "+name, func(t *testing.T) {
				cert, roots := testCertificate(t)
				log := new(logBuffer)
				g := newTestGate(t, &uploadBackend{fakeBackend: newFakeBackend()}, func(c *Config) {
					c.TLS, c.Logger = &tls.Config{Certificates: []tls.Certificate{cert}}, slog.New(slog.NewTextHandler(log, nil))
					c.Limits.FrameBytes = 4 << 20
				})
				l, err := net.Listen("tcp", "127.0.0.1:0")
				require.NoError(t, err)
				accept := map[string]func(net.Listener) error{"tls": g.ServeTCP, "wss": g.ServeWebSocket}[scheme]
				serve(t, g, func() error { return accept(wrap(l)) })
				c := dialClient(t, scheme+"://"+l.Addr().String(), player7, func(c *client.Config) { c.TLS = &tls.Config{RootCAs: roots} })
				for _, size := range []int{3_000_000, 1} {
					_, err := c.Call(t.Context(), methodEcho, make([]byte, size))
					require.NoError(t, err)
				}
				require.Empty(t, log.containing("client delayed"))
			})
		}
	}
}

// opaqueListener hides the type of its connections.
type opaqueListener struct{ net.Listener }

func (l opaqueListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return struct{ net.Conn }{conn}, err
}
