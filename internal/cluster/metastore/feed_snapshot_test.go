// SPDX-License-Identifier: MIT

package metastore

import (
	"encoding/binary"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// TestJoinWhileLogIsBusy takes 8 s for the download, during which the log grows by more than
// minFeedBytes and by 7,000 entries, but by less than the snapshot's size.
func TestJoinWhileLogIsBusy(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		c.ready()
		s, voter := c.open1("n1"), c.nodes["n1"]
		c.fill(s, 2*minFeedBytes)
		downloaded := 0
		f, _ := c.follower("f1", func(op byte, size int) time.Duration {
			if op != opSnapshot {
				return 0
			}
			downloaded += size
			return 250 * time.Millisecond
		})
		time.Sleep(time.Second)
		defer c.busy(s)()
		c.fill(s, minFeedBytes+minFeedBytes/4)
		c.catchesUp(f, 10*time.Second)
		require.Less(t, downloaded, 2*minFeedBytes+snapshotChunk, "one download")

		c.fill(s, minFeedBytes)
		voter.replica.mu.Lock()
		defer voter.replica.mu.Unlock()
		require.InEpsilon(t, 2*minFeedBytes, voter.replica.bytes, 0.05, "the tail is as large as the snapshot")
	})
}

func TestJoiningNodesShareOneSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newClusterOf(t, 1, Config{FeedBytes: 2 * feedChunk})
		c.ready()
		voter := c.nodes["n1"]
		c.fill(c.open1("n1"), 3*snapshotChunk)
		synctest.Wait() // the leader writes entries of its own at this instant
		// get returns the id of the snapshot that a chunk belongs to.
		get := func(node string, id, offset uint64) uint64 {
			req := binary.AppendUvarint(binary.AppendUvarint(append([]byte{opSnapshot}, testCluster[:]...), id), offset)
			ans := voter.Handle(t.Context(), Peer{Node: node}, req)
			require.EqualValues(t, statusOK, ans[0])
			return (&fields.Reader{Rest: ans[1:]}).Uvarint()
		}
		held := func() bool {
			voter.snapshot.mu.Lock()
			defer voter.snapshot.mu.Unlock()
			return voter.snapshot.data != nil
		}
		const lastChunk = 3 * snapshotChunk

		first := get("slow", 0, 0)
		require.Equal(t, voter.Applied(), first)
		for i := range 10 {
			time.Sleep(snapshotFresh / 6)
			require.Equal(t, first, get(fmt.Sprint("f", i), 0, 0), "a download in progress keeps an old snapshot")
			get(fmt.Sprint("f", i), first, lastChunk)
		}
		get("slow", first, lastChunk)

		second := get("abandoned", 0, 0)
		require.Greater(t, second, first)
		time.Sleep(downloadPause - time.Second)
		require.True(t, held())
		time.Sleep(3 * time.Second)
		require.False(t, held())
	})
}
