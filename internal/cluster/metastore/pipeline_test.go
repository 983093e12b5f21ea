// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// stuckPipeline returns a pipeline to a peer that takes requests and never
// answers, with nobody who takes responses: as it is when the goroutine of raft
// that does has left.
func stuckPipeline(t *testing.T) (*netTransport, raft.AppendPipeline) {
	t.Helper()
	m := newMemNet()
	here, there := m.stream("n1"), m.stream("n2")
	taken := make(chan struct{})
	go func() {
		defer close(taken)
		conn, err := there.Accept()
		if err != nil {
			return
		}
		buf := make([]byte, 1<<10)
		for err == nil {
			_, err = conn.Read(buf)
		}
		_ = conn.Close()
	}()
	trans := newNetTransport(splice{}, &raft.NetworkTransportConfig{
		Stream: dialOnly{here}, MaxPool: 1, Timeout: time.Second, Logger: hclog.NewNullLogger(),
	})
	t.Cleanup(func() {
		trans.shut()
		_ = trans.Close()
		_ = there.Close()
		<-taken
	})
	p, err := trans.AppendEntriesPipeline("n2", "n2")
	require.NoError(t, err)
	return trans, p
}

type dialOnly struct{ *memListener }

func (d dialOnly) Dial(addr raft.ServerAddress, _ time.Duration) (net.Conn, error) {
	id, at := splitVoter(addr)
	return d.memListener.Dial(context.Background(), id, at)
}

// fill sends until a request fails, and returns how long that took.
func fill(p raft.AppendPipeline) time.Duration {
	begin := time.Now()
	for i := range uint64(10) {
		if _, err := p.AppendEntries(&raft.AppendEntriesRequest{LeaderCommitIndex: i + 1}, &raft.AppendEntriesResponse{}); err != nil {
			break
		}
	}
	return time.Since(begin)
}

// TestPipelineStuck: a request that nobody will ever read the response of fails
// in bounded time, and at once when the node closes.
func TestPipelineStuck(t *testing.T) {
	t.Run("by itself", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			_, p := stuckPipeline(t)
			require.LessOrEqual(t, fill(p), 5*time.Second)
			require.NoError(t, p.Close())
		})
	})
	t.Run("at the end", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			trans, p := stuckPipeline(t)
			time.AfterFunc(10*time.Millisecond, trans.shut)
			require.LessOrEqual(t, fill(p), 20*time.Millisecond)
			require.NoError(t, p.Close())
		})
	})
}

// counting counts what reaches the network.
type counting struct {
	raft.AppendPipeline
	sent int
}

func (c *counting) AppendEntries(*raft.AppendEntriesRequest, *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	c.sent++
	return nil, nil
}

// TestPipelineNoNews: entries and commits are sent at once, nothing new only
// every idleAppendEvery, unless raft asks for it without a pause.
func TestPipelineNoNews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inner := &counting{}
		p := &pipeline{AppendPipeline: inner, t: &netTransport{limit: time.Second}}
		send := func(after time.Duration, commit uint64, entries ...*raft.Log) int {
			time.Sleep(after)
			_, err := p.AppendEntries(&raft.AppendEntriesRequest{LeaderCommitIndex: commit, Entries: entries}, &raft.AppendEntriesResponse{})
			require.NoError(t, err)
			return inner.sent
		}
		require.Equal(t, 1, send(0, 7))
		require.Equal(t, 1, send(commitDelay, 7), "nothing new")
		require.Equal(t, 2, send(commitDelay, 8), "a commit")
		require.Equal(t, 3, send(commitDelay, 8, &raft.Log{Index: 9}), "an entry")
		require.Equal(t, 3, send(commitDelay, 8))
		require.Equal(t, 4, send(idleAppendEvery, 8), "time has passed")
		require.Equal(t, 5, send(0, 8), "raft asks without a pause")
		require.Equal(t, 6, send(commitDelay/2, 8), "and again")
	})
}

// TestTransferWithEntriesUnderWay: raft asks a pipeline without a pause while the
// follower lacks an entry; that must not spin, in virtual time for ever.
func TestTransferWithEntriesUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, p := stuckPipeline(t)
		begin := time.Now()
		for time.Since(begin) < time.Second {
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{LeaderCommitIndex: 1}, &raft.AppendEntriesResponse{}); err != nil {
				break
			}
		}
		require.NoError(t, p.Close())
	})
}
