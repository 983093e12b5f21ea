// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/ballast"
)

// snapshotShare is the ratio of a snapshot's size to that of the log between two snapshots. A
// larger value writes more snapshots; a smaller one makes the log and its replay longer.
const snapshotShare = 4

// runSnapshots keeps raft's limits in proportion to the state, and frees the snapshot of the feed.
func (n *Node) runSnapshots(ctx context.Context) {
	tick := time.NewTicker(snapshotCheckEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			n.reconfigure(func(*raft.ReloadableConfig) {})
			n.snapshot.expire()
		case <-ctx.Done():
			return
		}
	}
}

// reconfigure applies change and the present log limits to raft, and reports success.
func (n *Node) reconfigure(change func(*raft.ReloadableConfig)) bool {
	n.tuning.Lock() // raft has no atomic update
	defer n.tuning.Unlock()
	c := n.raft.ReloadableConfig()
	change(&c)
	c.SnapshotThreshold, c.TrailingLogs = n.cfg.logLimits(n.replica.snapshotBytes.Load(), n.replica.entryBytes(), n.disk.State())
	err := n.raft.ReloadConfig(c)
	if err != nil {
		n.log.Error("metastore: raft rejected a configuration", "err", err)
	}
	return err == nil
}

// logLimits returns the number of entries between two snapshots, and the number retained after a
// snapshot. Both grow with the snapshot's size. The latter must grow because a voter that is
// installing a snapshot needs the entries after it, even if the leader has taken the next one. With
// low disk space, the log stays short.
func (c *Config) logLimits(snapshotBytes int64, entryBytes int, disk ballast.State) (every, trailing uint64) {
	switch {
	case disk == ballast.Full:
		return c.SnapshotEvery, min(c.TrailingLogs, fullTrailing)
	case disk != ballast.OK || entryBytes == 0:
		return c.SnapshotEvery, c.TrailingLogs
	}
	entries := uint64(snapshotBytes / snapshotShare / int64(entryBytes))
	return max(c.SnapshotEvery, entries), max(c.TrailingLogs, entries)
}

// deleteBatch is the number of entries that compaction deletes in one transaction.
const deleteBatch = 8192

// batchedDeletes compacts a long log in several transactions, because the store appends
// nothing during a transaction.
type batchedDeletes struct{ raft.LogStore }

// DeleteRange implements raft.LogStore. It splits only a range at the start of the log, where
// a crash between two batches leaves no gap.
func (s batchedDeletes) DeleteRange(from, to uint64) error {
	first, err := s.FirstIndex()
	if err != nil {
		return err
	}
	last, err := s.LastIndex()
	if err != nil {
		return err
	}
	if from == first && to < last {
		for ; from+deleteBatch <= to; from += deleteBatch {
			if err := s.LogStore.DeleteRange(from, from+deleteBatch-1); err != nil {
				return err
			}
		}
	}
	return s.LogStore.DeleteRange(from, to)
}
