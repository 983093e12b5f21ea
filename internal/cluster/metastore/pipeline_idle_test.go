// SPDX-License-Identifier: MIT

package metastore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestIdlePipeline: an idle pipeline blocks Raft's polling, but delays no entry, commit or shutdown.
func TestIdlePipeline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		inner, trans := &counting{}, &netTransport{limit: time.Second, open: map[*pipeline]struct{}{}}
		p := &pipeline{AppendPipeline: inner, t: trans}
		cache, err := raft.NewLogCache(1, raft.NewInmemStore())
		require.NoError(t, err)
		blocked := func(last, commit uint64) time.Duration {
			time.Sleep(commitDelay)
			begin := time.Now()
			_, err := p.AppendEntries(&raft.AppendEntriesRequest{PrevLogEntry: last, LeaderCommitIndex: commit}, &raft.AppendEntriesResponse{})
			require.NoError(t, err)
			return time.Since(begin)
		}
		require.Zero(t, blocked(7, 7), "a new commit")
		require.Equal(t, idleAppendEvery-commitDelay, blocked(7, 7))
		require.Equal(t, 2, inner.sent, "the follower still gets a request every idleAppendEvery")

		time.AfterFunc(commitDelay+time.Millisecond, func() { assert.NoError(t, wakingLog{cache, trans}.StoreLog(&raft.Log{Index: 8})) })
		require.Equal(t, time.Millisecond, blocked(7, 7), "an entry ends the wait")
		require.Zero(t, blocked(7, 7), "the entry is not sent yet")
		require.Zero(t, blocked(8, 7), "the entry is not committed yet")
		require.Zero(t, blocked(8, 8))

		time.AfterFunc(commitDelay+time.Millisecond, trans.shut)
		require.Equal(t, time.Millisecond, blocked(8, 8), "shut ends the wait")
		require.Zero(t, blocked(8, 8))
		require.Equal(t, 3, inner.sent)
	})
}
