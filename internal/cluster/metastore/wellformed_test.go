// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// TestMalformedRaftRequests: what raft would panic over, sent by somebody who knows
// the cluster's name, is refused with a reason, and the cluster goes on.
func TestMalformedRaftRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 3)
		c.ready()
		target := c.leader("")
		term := c.nodes[target].raft.CurrentTerm()
		cluster := testCluster
		var named atomic.Pointer[core.ClusterID]
		named.Store(&cluster)
		stream := newRaftStream(c.net.stream("insider"), &named)
		insider := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: stream, MaxPool: 1, Timeout: time.Second, Logger: hclog.NewNullLogger(),
		})
		header := raft.RPCHeader{ProtocolVersion: 3, ID: []byte("insider"), Addr: []byte("insider:1")}
		id, addr := raft.ServerID(target), raft.ServerAddress(target)

		err := insider.InstallSnapshot(id, addr, &raft.InstallSnapshotRequest{
			RPCHeader: header, SnapshotVersion: 1, Term: term + 1, LastLogIndex: 1 << 40, LastLogTerm: term, Size: 3,
			Configuration: []byte("bad"),
		}, &raft.InstallSnapshotResponse{}, io.NopCloser(bytes.NewReader([]byte("bad"))))
		require.ErrorContains(t, err, "malformed configuration")
		last := c.nodes[target].raft.LastIndex()
		for want, entry := range map[string]raft.Log{
			"malformed configuration": {Type: raft.LogConfiguration, Data: []byte("bad")},
			"unknown type":            {Type: 99},
		} {
			entry.Index, entry.Term = last+1, term+1
			err := insider.AppendEntries(id, addr, &raft.AppendEntriesRequest{
				RPCHeader: header, Term: term + 1, PrevLogEntry: last, PrevLogTerm: term,
				Entries: []*raft.Log{&entry}, LeaderCommitIndex: last + 1,
			}, &raft.AppendEntriesResponse{})
			require.ErrorContains(t, err, want)
		}
		stream.shut()
		require.NoError(t, insider.Close())

		require.Equal(t, term, c.nodes[target].raft.CurrentTerm())
		require.NoError(t, c.claim(c.open1(target), 1).Err)
	})
}
