// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// lone opens the only voter of a cluster.
func lone(dir string) (*Node, error) {
	return Open(Config{
		ID: "n1", Addr: "n1", DataDir: dir, Voter: true, Ballast: -1, LowDisk: -1, SnapshotEvery: 1 << 20, TrailingLogs: 5,
		Clock:     testClock(),
		Bootstrap: &Bootstrap{Cluster: core.ClusterID{1}, Servers: []Server{{"n1", "n1"}}},
	})
}

// snapshots fills dir with a voter's data: two snapshots and a log, and returns the
// folders of the snapshots, the older one first. The key "k" has the value "last".
func snapshots(t *testing.T, dir string) []string {
	n, err := lone(dir)
	require.NoError(t, err)
	require.NoError(t, n.WaitReady(t.Context()))
	s, err := n.OpenSession(t.Context(), core.Info{})
	require.NoError(t, err)
	for range 3 {
		for range 20 {
			_, err := s.Put(t.Context(), "k", []byte("v"), false)
			require.NoError(t, err)
		}
		require.NoError(t, n.raft.Snapshot().Error())
	}
	_, err = s.Put(t.Context(), "k", []byte("last"), false)
	require.NoError(t, err)
	list, err := n.stores.snaps.List()
	require.NoError(t, err)
	require.Len(t, list, 2)
	require.NoError(t, n.Close())
	return []string{filepath.Join(dir, snapshotsDir, list[1].ID), filepath.Join(dir, snapshotsDir, list[0].ID)}
}

// expectLast opens the voter of dir and expects that it has forgotten nothing.
func expectLast(t *testing.T, dir string) {
	t.Helper()
	n, err := lone(dir)
	require.NoError(t, err)
	require.NoError(t, n.WaitReady(t.Context()))
	require.Eventually(t, func() bool {
		kv, _ := n.Get("k")
		return string(kv.Value) == "last"
	}, 10*time.Second, 10*time.Millisecond)
	require.NoError(t, n.Close())
}

func flip(t *testing.T, path string, at int) {
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	b[at%len(b)] ^= 0xff
	require.NoError(t, os.WriteFile(path, b, 0o600))
}

func TestDamagedSnapshot(t *testing.T) {
	for name, damage := range map[string]func(t *testing.T, folder string){
		"state":       func(t *testing.T, f string) { flip(t, filepath.Join(f, "state.bin"), 40) },
		"description": func(t *testing.T, f string) { require.NoError(t, os.Truncate(filepath.Join(f, "meta.json"), 20)) },
		"lost state":  func(t *testing.T, f string) { require.NoError(t, os.Remove(filepath.Join(f, "state.bin"))) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				folders := snapshots(t, dir)
				damage(t, folders[1])
				expectLast(t, dir)
				require.NoDirExists(t, folders[1])
				expectLast(t, dir)

				damage(t, folders[0]) // now nothing is left to begin with
				n, err := lone(dir)
				if err == nil {
					_ = n.Close()
				}
				require.ErrorIs(t, err, ErrDamaged)
				require.ErrorContains(t, err, folders[0])
				require.DirExists(t, folders[0])
			})
		})
	}
}

// What a crash has left of a snapshot is removed.
func TestSnapshotLeftover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		folders := snapshots(t, dir)
		left := filepath.Join(dir, snapshotsDir, "2-10-1700000000000.tmp")
		require.NoError(t, os.CopyFS(left, os.DirFS(folders[1])))
		expectLast(t, dir)
		require.NoDirExists(t, left)
	})
}

// A voter whose log is damaged says so, or has what it had; it never panics.
func TestDamagedLog(t *testing.T) {
	clean := t.TempDir()
	synctest.Test(t, func(t *testing.T) { snapshots(t, clean) })
	whole, err := os.ReadFile(filepath.Join(clean, logFile))
	require.NoError(t, err)
	used := len(bytes.TrimRight(whole, "\x00")) // the file grows ahead
	r := rand.New(rand.NewPCG(1, 2))
	refused := 0
	for i := range 60 {
		dir := t.TempDir()
		path := filepath.Join(dir, logFile)
		b := slices.Clone(whole)
		switch i % 3 {
		case 0:
			b = b[:r.IntN(used)]
		case 1: // a sector of something else
			for at := r.IntN(used/512) * 512; at%512 != 511; at++ {
				b[at] = byte(r.Uint32())
			}
		case 2: // a block that was never written
			clear(b[r.IntN(used/4096)*4096:][:4096])
		}
		require.NoError(t, os.CopyFS(filepath.Join(dir, snapshotsDir), os.DirFS(filepath.Join(clean, snapshotsDir))))
		require.NoError(t, os.WriteFile(path, b, 0o600))
		s, err := openStores(dir, nil, newLogBridge(slog.New(slog.DiscardHandler)).hclogger())
		if err != nil {
			refused++
			require.ErrorIs(t, err, ErrDamaged)
			require.ErrorContains(t, err, path)
			continue
		}
		require.NoError(t, s.log.Close())
	}
	t.Logf("%d of 60 refused", refused)
	require.Greater(t, refused, 5)
}

// Entries that a snapshot has replaced leave the log, those behind the older of two
// snapshots stay.
func TestLogBehindOlderSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		snapshots(t, dir)
		s, err := openStores(dir, nil, newLogBridge(slog.New(slog.DiscardHandler)).hclogger())
		require.NoError(t, err)
		defer s.log.Close()
		list, err := s.snaps.List()
		require.NoError(t, err)
		first, err := s.log.FirstIndex()
		require.NoError(t, err)
		require.Equal(t, list[1].Index+1, first)
		for i := range first {
			require.ErrorIs(t, s.log.GetLog(i, new(raft.Log)), raft.ErrLogNotFound)
		}
	})
}
