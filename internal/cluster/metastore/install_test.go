// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"io"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestSnapshotInstallUnderLoad (F12): a voter that is too far behind is sent a
// snapshot while claims go on, and has the same state as the others afterwards.
func TestSnapshotInstallUnderLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
		t.Cleanup(c.close)
		b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
		for _, s := range b.Servers {
			c.open(Config{ID: s.ID, Voter: true, Bootstrap: b, SnapshotEvery: 16, TrailingLogs: 4})
		}
		c.ready()
		lead := c.leader("")
		behind := "n1"
		if lead == behind {
			behind = "n2"
		}
		s := c.open1(lead)
		var restored atomic.Int32
		defer c.nodes[behind].Subscribe(func(list []core.Change) {
			for _, change := range list {
				if change.Type == core.ChangeRestored {
					restored.Add(1)
				}
			}
		})()
		c.net.isolate(behind, true)
		stop := make(chan struct{})
		var load sync.WaitGroup
		var claimed atomic.Int64
		for caller := range int64(4) {
			load.Go(func() {
				for k := caller; ; k += 4 {
					select {
					case <-stop:
						return
					case <-time.After(200 * time.Millisecond):
					}
					if g, err := s.Claim(t.Context(), id(k)); err != nil || g[0].Err != nil {
						t.Errorf("claim %d: %v %v", k, g, err)
						return
					}
					claimed.Add(1)
				}
			})
		}
		// The leader takes a snapshot within twice snapshotCheckEvery. A longer absence adds state.
		away := 4 * time.Minute
		if !testlevel.IsLong() {
			away = 20 * snapshotCheckEvery
		}
		time.Sleep(away)
		require.Zero(t, restored.Load())
		before := claimed.Load()
		c.net.isolate(behind, false)
		time.Sleep(30 * time.Second)
		require.Positive(t, restored.Load(), "it was not sent a snapshot")
		require.Greater(t, claimed.Load(), before+300, "claims went on meanwhile")
		close(stop)
		load.Wait()
		c.sameHash()
	})
}

// TestSnapshotOverUncommittedEntries: a voter whose log ends in entries that were never
// committed is sent one snapshot, keeps none of them, and counts for the majority.
func TestSnapshotOverUncommittedEntries(t *testing.T) {
	for _, beyond := range []int{-1, 0, 2, 100} { // where they end, from the snapshot
		t.Run(strconv.Itoa(beyond), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { installOver(t, beyond) })
		})
	}
}

func installOver(t *testing.T, beyond int) {
	c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
	t.Cleanup(c.close)
	b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
	kept := map[string]*Memory{"n1": NewMemory(), "n2": NewMemory(), "n3": NewMemory()}
	restart := func(names ...string) {
		for name := range c.nodes {
			c.stop(name)
		}
		for _, name := range names {
			c.open(Config{ID: name, Voter: true, Bootstrap: b, Memory: kept[name], TrailingLogs: 16})
		}
	}
	restart("n1", "n2", "n3")
	c.ready()
	c.sameHash()
	restart("n1", "n2") // in a term that n3 does not know
	lead := c.leader("")
	s := c.open1(lead)
	for k := range int64(10) {
		require.NoError(t, c.claim(s, k).Err)
	}
	require.NoError(t, c.nodes[lead].raft.Snapshot().Error())
	restart()

	snaps, err := kept[lead].snaps.List()
	require.NoError(t, err)
	require.NoError(t, kept[lead].log.DeleteRange(1, snaps[0].Index)) // as if it had been sent it
	log, end := kept["n3"].log, uint64(int(snaps[0].Index)+beyond)
	last, err := log.LastIndex()
	require.NoError(t, err)
	var old raft.Log
	require.NoError(t, log.GetLog(last, &old))
	for i := last + 1; i <= end; i++ {
		require.NoError(t, log.StoreLog(&raft.Log{Index: i, Term: old.Term, Type: raft.LogNoop}))
	}

	restart(lead, "n3")
	var restored atomic.Int32
	defer c.nodes["n3"].Subscribe(func(list []core.Change) {
		for _, change := range list {
			if change.Type == core.ChangeRestored && restored.Add(1) == 10 {
				c.net.isolate("n3", true) // or no time would pass any more
			}
		}
	})()
	time.Sleep(10 * time.Second)
	require.EqualValues(t, 1, restored.Load(), "snapshots")
	require.NoError(t, c.claim(c.open1("n3"), 99).Err)
	c.sameHash()
	for i := last + 1; i <= end; i++ {
		var e raft.Log
		require.False(t, log.GetLog(i, &e) == nil && e.Term == old.Term, "entry %d is still there", i)
	}
}

// TestForgedRaftFrames: well-formed frames of somebody without the cluster's name
// change neither term nor leader. With it, one of them does, so what keeps them out
// is the authenticated stream below (TestIntruders of package transport) and the
// preamble.
func TestForgedRaftFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		c.ready()
		target := c.leader("")
		term := c.nodes[target].raft.CurrentTerm()
		header := raft.RPCHeader{ProtocolVersion: 3, ID: []byte("evil"), Addr: []byte("evil:1")}
		const forged = 9999
		forge := func(cluster core.ClusterID, name string, all bool) {
			var named atomic.Pointer[core.ClusterID]
			named.Store(&cluster)
			stream := newRaftStream(c.net.stream(name), &named)
			evil := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
				Stream: stream, MaxPool: 1, Timeout: time.Second, Logger: hclog.NewNullLogger(),
			})
			id, addr := raft.ServerID(target), raft.ServerAddress(target)
			if all {
				_ = evil.RequestVote(id, addr, &raft.RequestVoteRequest{
					RPCHeader: header, Term: forged, LastLogIndex: forged, LastLogTerm: forged, LeadershipTransfer: true,
				}, &raft.RequestVoteResponse{})
				_ = evil.TimeoutNow(id, addr, &raft.TimeoutNowRequest{RPCHeader: header}, &raft.TimeoutNowResponse{})
				_ = evil.InstallSnapshot(id, addr, &raft.InstallSnapshotRequest{
					RPCHeader: header, SnapshotVersion: 1, Term: forged, LastLogIndex: forged, LastLogTerm: forged, Size: 3,
				}, &raft.InstallSnapshotResponse{}, io.NopCloser(bytes.NewReader([]byte("bad"))))
			}
			_ = evil.AppendEntries(id, addr, &raft.AppendEntriesRequest{
				RPCHeader: header, Term: forged, LeaderCommitIndex: forged,
			}, &raft.AppendEntriesResponse{})
			stream.shut()
			_ = evil.Close()
		}
		forge(core.ClusterID{6, 6, 6}, "stranger", true)
		time.Sleep(5 * time.Second)
		for name, n := range c.nodes {
			require.Equal(t, term, n.raft.CurrentTerm(), name)
		}
		require.Equal(t, target, c.leader(""))
		require.NoError(t, c.claim(c.open1(target), 1).Err)

		forge(testCluster, "insider", false)
		require.GreaterOrEqual(t, c.nodes[target].raft.CurrentTerm(), uint64(forged), "the frames are no frames")
	})
}
