// SPDX-License-Identifier: MIT

package mq

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/proctest"
)

func TestCheckVersion(t *testing.T) {
	for _, version := range []string{"1.4.1", "2.10.26", "2.11", "2.11.0", "2.11.6", "2.11.6-RC.1"} {
		require.ErrorIs(t, checkVersion("s1", version), ErrConfig, version)
	}
	for _, version := range []string{"2.11.7", "2.11.10", "2.12.0-preview.1", "3.0.0", ""} {
		require.NoError(t, checkVersion("s1", version), version)
	}
	info := &jetstream.StreamInfo{Cluster: &jetstream.ClusterInfo{Leader: "s2"}}
	require.ErrorContains(t, checkLeader(info), "2.10 or older (s2")
	info.Config.Metadata = map[string]string{metaVersion: "2.11.3"}
	require.ErrorContains(t, checkLeader(info), "2.11.3 (s2")
}

// awaitRefusal waits until the queue is closed for this reason.
func (w *world) awaitRefusal(reason string) {
	w.t.Helper()
	var err error
	require.True(w.t, assertSoon(func() bool {
		_, err = w.queue.open(w.t.Context())
		return err != nil && strings.Contains(err.Error(), reason)
	}), "%s", &w.log)
	require.Equal(w.t, "upgrade the NATS servers", remedyFor(err))
}

// TestOldServerReturns: messages wait while any server is too old, also one that was down at the start.
func TestOldServerReturns(t *testing.T) {
	t.Parallel()
	other, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var greeting atomic.Value
	greeting.Store("")
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := other.Accept(); err == nil; conn, err = other.Accept() {
			fmt.Fprint(conn, greeting.Load())
			_ = conn.Close()
		}
	})
	defer serving.Wait()
	defer other.Close()

	w := newWorld(t, Config{Servers: []string{configuredServer(t, "jetstream { DIR }").ClientURL(), other.Addr().String()}}).start()
	w.stream()
	greeting.Store(`INFO {"version":"2.11.6"}` + "\r\n")
	w.awaitRefusal("2.11.6 (" + other.Addr().String())
	w.send("a", "b", "")
	greeting.Store(`INFO {"version":"2.11.7"}` + "\r\n")
	require.True(t, assertSoon(func() bool { return len(w.saved()["b"]) == 1 }))
}

// releasedServers starts a cluster of released programs, named s0, s1 and so on, and returns their URLs.
func releasedServers(t *testing.T, clusterOptions string, versions ...string) (urls []string) {
	programs := os.Getenv("TROUPE_TEST_NATS")
	if programs == "" {
		t.Skip("`.ci/databases nats` runs this test")
	}
	procs, n := proctest.ForTest(t), len(versions)
	first := proctest.ReservePorts(t, 2*n)
	for i, version := range versions {
		name := fmt.Sprint("s", i)
		file := filepath.Join(procs.Dir, name+".conf")
		config := fmt.Sprintf(`server_name: %s, listen: %q, jetstream { store_dir: %q, max_file_store: 100GB }
			cluster { name: own, listen: %q, routes: ["nats://%s"], %s }`, name, proctest.Addr(first+i),
			filepath.Join(procs.Dir, name), proctest.Addr(first+n+i), proctest.Addr(first+n+(i+1)%n), clusterOptions)
		require.NoError(t, os.WriteFile(file, []byte(config), 0o600))
		_, err := procs.Start(exec.Command(filepath.Join(programs, version, "nats-server"), "-c", file), name)
		require.NoError(t, err)
		urls = append(urls, "nats://"+proctest.Addr(first+i))
	}
	return urls
}

// The oldest supported version of NATS, and its predecessor. .ci/databases builds both.
const oldestNATS, refusedNATS = "2.11.7", "2.11.6"

// TestReleasedServersStoreOnce repeats each message often enough to get both orders of its headers.
func TestReleasedServersStoreOnce(t *testing.T) {
	w := newWorld(t, Config{Servers: releasedServers(t, "", oldestNATS, oldestNATS, oldestNATS)}).start()
	s := w.stream()
	l := troupe.Letter{Number: 1, At: time.Now().UnixMicro(), To: troupe.Name("ledger", "x"), Method: "Unknown"}
	_, err := s.append(t.Context(), "sender.1", &l, 0)
	require.NoError(t, err)
	for range 100 {
		_, err := s.append(t.Context(), "sender.1", &l, 0)
		require.ErrorIs(t, err, errBehind)
	}
	var want []string
	for i := range 50 {
		want = append(want, fmt.Sprint(i))
		w.send("a", "b", want[i])
		if i == 25 {
			w.stop()
			w.start()
		}
	}
	require.True(t, assertSoon(func() bool { return len(w.saved()["b"]) >= len(want) }), "%s", &w.log)
	require.Equal(t, want, w.saved()["b"])
}

func TestReleasedServerIsDiscovered(t *testing.T) {
	urls := releasedServers(t, "", oldestNATS, oldestNATS, refusedNATS)
	newWorld(t, Config{Servers: urls[:1]}).start().awaitRefusal(refusedNATS + " (" + strings.TrimPrefix(urls[2], "nats://"))
}

// TestReleasedServerBecomesLeader: the node cannot learn the address of the old server.
func TestReleasedServerBecomesLeader(t *testing.T) {
	urls := releasedServers(t, "no_advertise: true", oldestNATS, oldestNATS, refusedNATS)
	w := newWorld(t, Config{Servers: urls[:1]}).start()
	nc, err := nats.Connect(urls[0], nats.RetryOnFailedConnect(true))
	require.NoError(t, err)
	defer nc.Close()
	elect := func(name string) {
		require.True(t, assertSoon(func() bool {
			reply, err := nc.Request("$JS.API.STREAM.INFO.game", nil, time.Second)
			if err == nil && strings.Contains(string(reply.Data), `"leader":"`+name+`"`) {
				return true
			}
			_, _ = nc.Request("$JS.API.STREAM.LEADER.STEPDOWN.game", []byte(`{"placement":{"preferred":"`+name+`"}}`), time.Second) // the next round checks
			return false
		}))
	}
	elect("s0")
	w.stream()
	elect("s2")
	w.awaitRefusal(refusedNATS + " (s2, the leader")
	elect("s1")
	w.send("a", "b", "")
	require.True(t, assertSoon(func() bool { return len(w.saved()["b"]) == 1 }))
}
