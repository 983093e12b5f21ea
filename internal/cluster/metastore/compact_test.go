// SPDX-License-Identifier: MIT

package metastore

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/ballast"
)

func TestLogLimits(t *testing.T) {
	cfg := Config{}.withDefaults()
	for _, tc := range []struct {
		snapshot        int64
		entry           int
		disk            ballast.State
		every, trailing uint64
	}{
		{1e6, 250, ballast.OK, 8192, 10240},
		{100e6, 250, ballast.OK, 100_000, 100_000},
		{100e6, 0, ballast.OK, 8192, 10240},
		{100e6, 250, ballast.Low, 8192, 10240},
		{100e6, 250, ballast.Full, 8192, fullTrailing},
	} {
		every, trailing := cfg.logLimits(tc.snapshot, tc.entry, tc.disk)
		require.Equal(t, [2]uint64{tc.every, tc.trailing}, [2]uint64{every, trailing}, "%+v", tc)
	}
}

func TestSnapshotsInProportionToState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mem := NewMemory()
		cfg := Config{Memory: mem, SnapshotEvery: 16, TrailingLogs: 4, FeedEntries: 100}
		c := newClusterOf(t, 1, cfg)
		c.ready()
		s := c.open1("n1")
		c.fill(s, 1<<20)
		grow := func(entries int64) (snapshot uint64) {
			for k := range entries {
				c.claim(s, k)
			}
			time.Sleep(3 * snapshotCheckEvery)
			list, err := mem.snaps.List()
			require.NoError(t, err)
			return list[0].Index
		}
		grow(0)
		first := grow(200) // from now on the recent entries have about 100 bytes
		require.Equal(t, first, grow(1000), "a tenth of the state")
		require.Greater(t, grow(3000), first, "more than a quarter")
		oldest, err := mem.log.FirstIndex()
		require.NoError(t, err)
		require.Greater(t, c.nodes["n1"].Applied()-oldest, uint64(2000), "entries behind the snapshot")

		c.stop("n1")
		cfg.ID, cfg.Voter, cfg.Bootstrap = "n1", true, s.n.cfg.Bootstrap
		require.Greater(t, c.open(cfg).replica.snapshotBytes.Load(), int64(1<<20), "the size is known after a restart")
	})
}

// rangeStore is a log from 1 to last that records what is deleted.
type rangeStore struct {
	raft.LogStore
	last    uint64
	deleted [][2]uint64
}

func (*rangeStore) FirstIndex() (uint64, error)  { return 1, nil }
func (s *rangeStore) LastIndex() (uint64, error) { return s.last, nil }

func (s *rangeStore) DeleteRange(from, to uint64) error {
	s.deleted = append(s.deleted, [2]uint64{from, to})
	return nil
}

func TestBatchedDeletes(t *testing.T) {
	const b = deleteBatch
	for asked, want := range map[[2]uint64][][2]uint64{
		{1, b}:       {{1, b}},
		{1, 2*b + 1}: {{1, b}, {b + 1, 2 * b}, {2*b + 1, 2*b + 1}},
		{2, 3 * b}:   {{2, 3 * b}}, // entries that contradict the leader go at once
		{1, 3 * b}:   {{1, 3 * b}},
	} {
		s := &rangeStore{last: 3 * b}
		require.NoError(t, batchedDeletes{s}.DeleteRange(asked[0], asked[1]))
		require.Equal(t, want, s.deleted)
	}
}
