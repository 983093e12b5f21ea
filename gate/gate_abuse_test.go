// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
)

// TestActivationAbuse: a client that asks for one id after the other reaches as
// many actors as the limit of its session allows, hears "busy" for the rest, and
// can still play; another session has its own allowance.
func TestActivationAbuse(t *testing.T) {
	b := newFakeBackend()
	counters := &Counters{}
	g := newTestGate(t, b, func(c *Config) {
		c.Limits.RoutedPerSecond, c.Limits.RoutedBurst = 0.001, 20
		c.Metrics = counters
		c.Routes = map[string]Route{"zone": {Kind: "zone", Authorize: func(context.Context, Identity, troupe.Ref) error { return nil }}}
	})
	addr := listenTCP(t, g)
	c := dialClient(t, addr, player7, nil)
	for id := range int64(100) {
		_, err := c.CallRoute(t.Context(), client.Route{Name: "zone", ID: id}, methodEcho, nil)
		if id < 20 {
			require.NoError(t, err)
			continue
		}
		var status *client.StatusError
		require.ErrorAs(t, err, &status)
		require.Equal(t, CodeBusy, status.Code)
	}
	require.Len(t, b.log(), 20)
	require.EqualValues(t, 80, counters.Refusals.Load())
	_, err := c.Call(t.Context(), methodEcho, []byte("still here"))
	require.NoError(t, err)

	other := dialClient(t, addr, troupe.ID("player", 8), nil)
	_, err = other.CallRoute(t.Context(), client.Route{Name: "zone", ID: 200}, methodEcho, nil)
	require.NoError(t, err)
}

// TestPlainTextStaysOnLoopback: frames have no MAC, so a listener without TLS
// that others can reach is refused unless the configuration wants it.
func TestPlainTextStaysOnLoopback(t *testing.T) {
	cert, _ := testCertificate(t)
	for _, test := range []struct {
		name, addr string
		change     func(*Config)
		ok         bool
	}{
		{"loopback", "127.0.0.1:0", func(*Config) {}, true},
		{"every address", "0.0.0.0:0", func(*Config) {}, false},
		{"every address, wanted", "0.0.0.0:0", func(c *Config) { c.PlainText = true }, true},
		{"every address, TLS", "0.0.0.0:0", func(c *Config) {
			c.TLS = &tls.Config{Certificates: []tls.Certificate{cert}, MinVersion: tls.VersionTLS13}
		}, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			for name, serve := range map[string]func(*Gate, net.Listener) error{"tcp": (*Gate).ServeTCP, "websocket": (*Gate).ServeWebSocket} {
				g := newTestGate(t, newFakeBackend(), test.change)
				l, err := net.Listen("tcp4", test.addr)
				require.NoError(t, err)
				served := make(chan error, 1)
				go func() { served <- serve(g, l) }()
				if !test.ok {
					require.ErrorIs(t, <-served, ErrConfig, name)
					_, err = l.Accept()
					require.ErrorIs(t, err, net.ErrClosed, name)
					continue
				}
				// That it is served shows in the answer, or the end of the connection.
				conn, err := net.Dial("tcp", net.JoinHostPort("127.0.0.1", port(t, l)))
				require.NoError(t, err)
				require.NoError(t, conn.SetReadDeadline(time.Now().Add(patience)))
				_, _ = conn.Write([]byte("x\r\n\r\n")) // nonsense to all three
				_, err = conn.Read(make([]byte, 1))
				require.NotErrorIs(t, err, os.ErrDeadlineExceeded, name)
				_ = conn.Close()
				select {
				case err := <-served:
					t.Fatalf("%s: ended: %v", name, err)
				default:
				}
				stopGate(t, g)
				require.NoError(t, <-served)
			}
		})
	}
}

func port(t *testing.T, l net.Listener) string {
	t.Helper()
	_, p, err := net.SplitHostPort(l.Addr().String())
	require.NoError(t, err)
	return p
}
