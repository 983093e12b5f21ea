// SPDX-License-Identifier: MIT

package mq

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport"
)

// configuredServer starts a server from the text of a configuration file, in which DIR is its folder.
func configuredServer(t *testing.T, config string) *server.Server {
	dir := t.TempDir()
	file := filepath.Join(dir, "nats.conf")
	require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(config, "DIR", fmt.Sprintf("store_dir: %q", dir))), 0o600))
	o, err := server.ProcessConfigFile(file)
	require.NoError(t, err)
	o.Host, o.Port, o.NoSigs, o.NoLog = "127.0.0.1", server.RANDOM_PORT, true, true
	s, err := server.NewServer(o)
	require.NoError(t, err)
	s.Start()
	t.Cleanup(func() { stopServer(s) })
	require.True(t, s.ReadyForConnections(patience))
	return s
}

// TestRefusalsAreReported: each lasting refusal is logged once, with the setting that cures it.
func TestRefusalsAreReported(t *testing.T) {
	t.Parallel()
	worlds := make(map[string]*world)
	for setting, config := range map[string]string{
		"enable jetstream": "",
		"password":         "jetstream { DIR }\nauthorization { user: game, password: secret }",
		"max_file_store":   "jetstream { DIR, max_file_store: 1GB }",
		"duplicate_window": `jetstream { DIR, limits { duplicate_window: "2m" } }`,
		"max_payload":      "jetstream { DIR }\nmax_payload: 32KB",
	} {
		worlds[setting] = newWorld(t, Config{Servers: []string{configuredServer(t, config).ClientURL()}}).start()
	}
	for setting, w := range worlds {
		require.True(t, assertSoon(func() bool { return strings.Contains(w.log.String(), "mq: queue unavailable") }), "%s: %s", setting, &w.log)
		require.Contains(t, w.problem(faultUnavailable).Remedy, setting)
		require.Error(t, w.queue.checkAvailable())
		require.Equal(t, 1, strings.Count(w.log.String(), "mq: queue unavailable"), "%s", &w.log)
	}
}

// TestSyncWarning: a client cannot see whether own servers sync, so the node says which setting matters.
func TestSyncWarning(t *testing.T) {
	t.Parallel()
	url := configuredServer(t, "jetstream { DIR }").ClientURL()
	for _, declared := range []bool{false, true} {
		w := newWorld(t, Config{Servers: []string{url}, ServersSync: declared})
		w.cfg.SyncLater = false
		w.start().stream() // a server that shuts down while it creates a stream leaks a goroutine
		w.stop()
		require.Equal(t, !declared, strings.Contains(w.log.String(), "sync_interval"))
	}
}

func TestOwnServersRefuseAnEmptyDatabase(t *testing.T) {
	t.Parallel()
	url := configuredServer(t, "jetstream { DIR }").ClientURL()
	check := func(store orm.Store) error {
		db, err := orm.Open(t.Context(), store, orm.Config{Types: Documents()})
		require.NoError(t, err)
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		troupe.Provide(node, db)
		q, err := Join(node, Config{Servers: []string{url}, SyncLater: true})
		require.NoError(t, err)
		defer func() {
			require.NoError(t, errors.Join(node.Stop(t.Context()), q.Stop(t.Context()), db.Close(t.Context())))
		}()
		return q.checkNotEmpty(t.Context(), true)
	}
	require.NoError(t, check(ormtest.NewMemory()), "a new game")

	w := newWorld(t, Config{Servers: []string{url}}).start()
	w.stream()
	w.faults.Store("b", handlerFails)
	require.NoError(t, w.as("shop", "1", "b", entry{Text: "pending"}))
	w.stop()
	for range 2 {
		require.ErrorIs(t, check(ormtest.NewMemory()), errEmptyDatabase)
	}
	require.NoError(t, check(w.store))
}

// TestReplicas: an account without room for three replicas gets an error instead of one replica, unless
// Config.Replicas says so. When there is room, existing streams get their replicas.
func TestReplicas(t *testing.T) {
	testlevel.Long(t, "three servers")
	t.Parallel()
	ports := freePorts(t, 3)
	var url string
	for i, port := range ports {
		url = configuredServer(t, fmt.Sprintf(`server_name: s%d, jetstream { DIR }
			cluster { name: own, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d", "nats://127.0.0.1:%d"] }
			accounts { game { jetstream { max_file: 2GB, max_mem: 1MB }, users: [{user: game, password: secret}] } }`,
			i, port, ports[(i+1)%3], ports[(i+2)%3])).ClientURL()
	}
	w := newWorld(t, Config{Servers: []string{strings.Replace(url, "//", "//game:secret@", 1)}}).start()
	require.True(t, assertSoon(func() bool { return strings.Contains(w.log.String(), "max_file of the account") }), "%s", &w.log)
	w.stop()
	replicas := func() int {
		found, err := w.stream().js.Stream(t.Context(), "game_events")
		if err != nil {
			return 0
		}
		return found.CachedInfo().Config.Replicas
	}
	w.cfg.Replicas = 1
	w.start()
	require.True(t, assertSoon(func() bool { return replicas() == 1 }))
	w.stop()
	w.cfg.Replicas, w.cfg.MaxBytes = 0, 64<<20
	w.start()
	require.True(t, assertSoon(func() bool { return replicas() == 3 }), "%s", &w.log)
	require.True(t, assertSoon(func() bool {
		servers, err := w.queue.Servers(t.Context())
		return err == nil && len(servers) == 3 && !slices.ContainsFunc(servers, func(s Server) bool { return !s.Current })
	}))
}

// silentProxy forwards connections to a server. After silence, those that exist carry nothing and stay
// open, as when a machine loses power.
func silentProxy(t *testing.T, to string) (url string, silence func()) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var all sync.WaitGroup
	var generation atomic.Int32
	t.Cleanup(func() {
		_ = l.Close()
		all.Wait()
	})
	forward := func(dst, src net.Conn, born int32) {
		defer dst.Close()
		for b := make([]byte, 32<<10); ; {
			n, err := src.Read(b)
			if generation.Load() != born {
				_, _ = io.Copy(io.Discard, src)
				return
			}
			if _, writeErr := dst.Write(b[:n]); err != nil || writeErr != nil {
				return
			}
		}
	}
	all.Go(func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", to)
			if err != nil {
				_ = near.Close()
				continue
			}
			born := generation.Load()
			all.Go(func() { forward(near, far, born) })
			all.Go(func() { forward(far, near, born) })
		}
	})
	return "nats://" + l.Addr().String(), func() { generation.Add(1) }
}

// TestSilentServer: the node leaves a connection that has fallen silent. With the client's default pings
// that takes longer than this test waits.
func TestSilentServer(t *testing.T) {
	t.Parallel()
	url, silence := silentProxy(t, configuredServer(t, "jetstream { DIR }").Addr().String())
	w := newWorld(t, Config{Servers: []string{url}}).start()
	for i := range 2 {
		w.send("a", "b", "")
		require.True(t, assertSoon(func() bool { return len(w.saved()["b"]) == i+1 }))
		silence()
	}
}

// TestBindAddress: a server listens where its node does.
func TestBindAddress(t *testing.T) {
	own, foreign := host{"n1", "127.0.0.1", 17000}, host{"n1", "192.0.2.1", 17000}
	secure, plain := &Config{Credentials: new(transport.Credentials)}, new(Config)
	require.Equal(t, host{"n1", "0.0.0.0", 7000}, own.local(":7000", secure), "the node's name may resolve to a loopback address")
	require.Equal(t, host{"n1", "0.0.0.0", 7000}, foreign.local(":7000", secure))
	require.Equal(t, host{"n1", "127.0.0.1", 7000}, foreign.local("127.0.0.1:7000", secure))
	require.Equal(t, host{"n1", "127.0.0.1", 7000}, own.local("127.0.0.1:7000", plain), "behind a port mapping")
	require.Equal(t, own, own.local(":7000", plain), "a server without credentials stays on loopback")
}
