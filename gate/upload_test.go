// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"flag"
	"io"
	"log/slog"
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
			g.cfg.budgets.mu.Lock()
			defer g.cfg.budgets.mu.Unlock()
			require.Contains(t, g.cfg.budgets.buckets, player7, "the byte rate applies")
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
}
