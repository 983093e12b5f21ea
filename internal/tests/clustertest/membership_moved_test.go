// SPDX-License-Identifier: MIT

//go:build !race

// See moved_all_test.go of the metastore for the reason.

package clustertest

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// TestVotersMove: the first voters, whose configuration still names them in Bootstrap, come
// back at other addresses, one and then all, as containers do.
func TestVotersMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, begin := memory.New(1), time.Now()
		names := []string{"n1", "n2", "n3"}
		var first []troupe.Server
		dirs := map[string]string{}
		for _, name := range names {
			first = append(first, troupe.Server{Name: name, Addr: name})
			dirs[name] = t.TempDir()
		}
		nodes := map[string]*troupe.Node{}
		start := func(name, addr string, found ...string) chan error {
			n, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
				Name: "moving", Listen: addr, Advertise: addr, Dev: true, Voter: true, DataDir: dirs[name],
				LowDisk: -1, Ballast: -1, Bootstrap: first, TTL: TTL,
				Discover:  func(context.Context) ([]string, error) { return found, nil },
				Clock:     func() int64 { return int64(time.Since(begin)) + 1 },
				Transport: func(tc transport.Config) transport.Config { return network.Config(addr, tc) },
			}})
			require.NoError(t, err)
			require.NoError(t, n.Register(troupe.Virtual[remote]("remote")))
			nodes[name] = n
			started := make(chan error, 1)
			go func() { started <- n.Start(bg) }()
			return started
		}
		stop := func(name string) {
			ctx, cancel := context.WithTimeout(bg, 10*time.Second)
			defer cancel()
			require.NoError(t, nodes[name].Stop(ctx))
		}
		check := func(want ...string) {
			t.Helper()
			at := map[string]string{}
			for _, m := range nodes["n1"].Members() {
				at[m.Name] = m.Addr
			}
			for i, name := range names {
				require.Equal(t, want[i], at[name])
				_, err := Where(nodes[name], troupe.ID("remote", 1))
				require.NoError(t, err)
			}
		}
		var started []chan error
		for _, name := range names {
			started = append(started, start(name, name))
		}
		for _, s := range started {
			require.NoError(t, <-s)
		}
		time.Sleep(time.Second)

		stop("n3")
		require.NoError(t, <-start("n3", "a3"))
		time.Sleep(time.Second)
		check("n1", "n2", "a3")

		for _, name := range names {
			stop(name)
		}
		started = nil
		for name, addr := range map[string]string{"n1": "n2", "n2": "a3", "n3": "b3"} {
			started = append(started, start(name, addr, "n2", "a3", "b3"))
		}
		for _, s := range started {
			require.NoError(t, <-s)
		}
		time.Sleep(time.Second)
		check("n2", "a3", "b3")
		for _, name := range names {
			stop(name)
		}
	})
}

// TestVoterKeepsName: a name that leads to the voter stays in the log, whatever address it
// advertises: the name will do after the next move as well.
func TestVoterKeepsName(t *testing.T) {
	t.Parallel()
	addr := proctest.Addr(proctest.ReservePorts(t, 1))
	_, port, _ := net.SplitHostPort(addr)
	named, dir := net.JoinHostPort("localhost", port), t.TempDir()
	for range 2 {
		n, err := troupe.New(troupe.Config{Name: "n1", Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
			Name: "named", Listen: addr, Dev: true, Voter: true, DataDir: dir, LowDisk: -1, Ballast: -1,
			TTL: time.Minute, StartTimeout: time.Minute, // real clock: neither may expire on a slow machine
			Bootstrap: []troupe.Server{{Name: "n1", Addr: named}},
		}})
		require.NoError(t, err)
		require.NoError(t, n.Start(bg))
		require.Equal(t, named, n.Voters()[0].Addr)
		require.NoError(t, n.Stop(bg))
	}
}
