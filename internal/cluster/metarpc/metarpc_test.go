// SPDX-License-Identifier: MIT

package metarpc

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/transport/transporttest"
)

// start runs a node that answers each request with its name.
func start(t *testing.T, network *memory.Network, name string, log *slog.Logger) *RPC {
	ep, err := transport.New(network.Config(name, transport.Config{
		Self: transport.Peer{NodeID: name, ClusterID: "test", Addr: name, Incarnation: 1}, Listen: name, Dev: true,
		Services: map[string][]string{"meta": nil}, Logger: log,
	}))
	require.NoError(t, err)
	listener, dial, err := ep.Stream("meta")
	require.NoError(t, err)
	r := New(listener, dial, log)
	r.Handle = func(context.Context, metastore.Peer, []byte) []byte { return []byte(name) }
	require.NoError(t, ep.Start(new(transporttest.Recorder)))
	r.Start()
	t.Cleanup(func() {
		r.Close()
		require.NoError(t, ep.Close())
	})
	return r
}

func TestOutdatedNameDoesNotStick(t *testing.T) {
	for _, known := range []string{"", "b"} {
		synctest.Test(t, func(t *testing.T) {
			network, quiet := memory.New(1), slog.New(slog.DiscardHandler)
			start(t, network, "b", quiet)
			start(t, network, "c", quiet)
			a := start(t, network, "a", quiet)
			a.NodeAt = func(string) string { return known }
			var dials atomic.Int32
			dial, resolved := a.Dial, "c"
			a.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
				dials.Add(1)
				return dial(ctx, resolved)
			}
			requireAnswer := func(want string) {
				t.Helper()
				answer, err := a.Call(t.Context(), "b.internal", nil)
				require.NoError(t, err)
				require.Equal(t, want, string(answer))
				time.Sleep(unverifiedAge + time.Millisecond)
			}
			requireAnswer("c")
			resolved = "b"
			requireAnswer("b")
			requireAnswer("b")
			if known != "" {
				require.EqualValues(t, 2, dials.Load(), "a stream to the right node needs no DNS")
			}
		})
	}
}

func TestOwnAddressIsNoWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		a := start(t, memory.New(1), "a", slog.New(slog.NewTextHandler(&log, nil)))
		_, err := a.Call(t.Context(), "a", nil)
		require.ErrorIs(t, err, transport.ErrWrongPeer)
		synctest.Wait()
		require.Empty(t, log.String())
	})
}
