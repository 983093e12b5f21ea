// SPDX-License-Identifier: MIT

package metastore

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

const (
	mb    = 1 << 20
	large = 1 << 40
)

// volume is an injected one.
type volume struct{ free atomic.Int64 }

func (v *volume) look() (ballast.Space, error) {
	return ballast.Space{Free: v.free.Load(), Total: large}, nil
}

// TestLowDiskLeads: a leader with little room gives its place to a voter that has
// more, does not win against one that has, and leads all the same if none has.
func TestLowDiskLeads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
		t.Cleanup(c.close)
		b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
		volumes := map[string]*volume{}
		for _, s := range b.Servers {
			v := &volume{}
			v.free.Store(large / 2)
			volumes[s.ID] = v
			c.open(Config{ID: s.ID, Voter: true, Bootstrap: b, space: v.look})
		}
		c.ready()
		first := c.leader("")
		s := c.open1(first)
		volumes[first].free.Store(100 * mb)
		time.Sleep(2 * diskCheckEvery)
		second := c.leader("")
		require.NotEqual(t, first, second)
		require.Equal(t, ballast.Low, c.nodes[first].Status().Disk)
		require.EqualValues(t, 100*mb, c.nodes[first].Status().DiskFree)
		require.Equal(t, ballast.OK, c.nodes[second].Status().Disk)

		// The one that has room stands first. If its log is behind, it cannot win, and
		// is given the place when it has caught up.
		roomy := func(not string) bool {
			for range 1500 {
				if lead := c.leader(not); lead != first {
					return true
				}
				time.Sleep(10 * time.Millisecond)
			}
			return false
		}
		for range 5 {
			require.True(t, roomy(""))
			lead := c.leader(first)
			c.net.isolate(lead, true)
			require.True(t, roomy(lead), "%s leads with little room", first)
			c.net.isolate(lead, false)
			time.Sleep(5 * time.Second)
		}

		for _, v := range volumes {
			v.free.Store(100 * mb)
		}
		time.Sleep(20 * time.Second)
		c.net.isolate(c.leader(""), true)
		time.Sleep(20 * time.Second)
		require.NoError(t, c.claim(c.open1(c.leader("")), 1).Err, "all have little room, and one of them leads")
		_ = s
	})
}

// TestBallast: the ballast is made in the data directory, deleted when nothing is
// left, and made again when there is room; the log is short meanwhile.
func TestBallast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		var v volume
		v.free.Store(large / 2)
		n, err := Open(Config{
			ID: "n1", Voter: true, DataDir: dir, Ballast: mb, ElectionTimeout: 50 * time.Millisecond, space: v.look, Clock: testClock(),
			Bootstrap: &Bootstrap{Cluster: testCluster, Servers: []Server{{ID: "n1"}}},
		})
		require.NoError(t, err)
		defer n.Close()
		require.NoError(t, n.WaitReady(shortly(t)))
		file := filepath.Join(dir, "ballast")
		exists := func() bool { _, err := os.Stat(file); return err == nil }
		require.Eventually(t, exists, 30*time.Second, 10*time.Millisecond)
		s, err := n.OpenSession(shortly(t), core.Info{})
		require.NoError(t, err)
		for k := range int64(200) {
			_, err := s.Claim(shortly(t), id(k))
			require.NoError(t, err)
		}
		first := func() uint64 {
			i, err := n.stores.log.FirstIndex()
			require.NoError(t, err)
			return i
		}
		require.EqualValues(t, 1, first())
		v.free.Store(mb)
		require.Eventually(t, func() bool { return !exists() && first() > 1 }, 10*time.Second, 10*time.Millisecond)
		require.Equal(t, ballast.Full, n.Status().Disk)
		_, err = s.Claim(shortly(t), id(1000))
		require.NoError(t, err)
		v.free.Store(large / 2)
		require.Eventually(t, exists, 30*time.Second, 10*time.Millisecond)
		require.Eventually(t, func() bool { return n.Status().Disk == ballast.OK }, 30*time.Second, 10*time.Millisecond)
	})
}

// fullStore has no room until the ballast is gone.
type fullStore struct {
	logStore
	full   atomic.Bool
	op     string // that fails
	freed  func() bool
	failed atomic.Int32
}

func (f *fullStore) StoreLogs(l []*raft.Log) error {
	if f.full.Load() && !f.freed() {
		f.failed.Add(1)
		return &fs.PathError{Op: f.op, Path: "raft.db", Err: syscall.ENOSPC}
	}
	return f.logStore.StoreLogs(l)
}

// TestDiskFullWrite (F8): a write without room is tried again when the ballast is
// gone, an fsync never.
func TestDiskFullWrite(t *testing.T) {
	for op, survives := range map[string]bool{"write": true, "sync": false} {
		t.Run(op, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				file := filepath.Join(dir, "ballast")
				f := &fullStore{op: op, freed: func() bool { _, err := os.Stat(file); return err != nil }}
				fatal := make(chan error, 1)
				var v volume
				v.free.Store(large / 2)
				n, err := Open(Config{
					ID: "n1", Voter: true, DataDir: dir, Ballast: mb, ElectionTimeout: 50 * time.Millisecond, space: v.look, Clock: testClock(),
					Bootstrap: &Bootstrap{Cluster: testCluster, Servers: []Server{{ID: "n1"}}},
					wrapStore: func(s logStore) logStore { f.logStore = s; return f },
					OnFatal:   func(err error) { fatal <- err },
				})
				require.NoError(t, err)
				defer n.Close()
				require.NoError(t, n.WaitReady(shortly(t)))
				s, err := n.OpenSession(shortly(t), core.Info{})
				require.NoError(t, err)
				require.Eventually(t, func() bool { return !f.freed() }, 30*time.Second, 10*time.Millisecond)
				v.free.Store(100 * mb) // it looks as if there were some
				f.full.Store(true)
				_, err = s.Claim(shortly(t), id(1))
				if survives {
					require.NoError(t, err)
					require.EqualValues(t, 1, f.failed.Load())
					require.NoError(t, n.Status().Err)
					return
				}
				require.Error(t, err)
				require.ErrorIs(t, <-fatal, ErrStore)
			})
		})
	}
}
