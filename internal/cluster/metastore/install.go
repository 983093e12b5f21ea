// SPDX-License-Identifier: MIT

package metastore

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// splice works around a Raft bug that follows the installation of a snapshot.
//
// Raft (up to v1.8.0, hashicorp/raft#697) keeps its log when it installs a snapshot, including
// uncommitted entries of a deposed leader. If those reach the snapshot's index, Raft compares the
// next AppendEntries request with them and rejects it. The leader then sends the snapshot again, in
// an endless loop. If this node became leader, it would even replicate the stale entries.
type splice struct {
	log   raft.LogStore // raft's own, with its cache
	snaps raft.SnapshotStore
	raft  *atomic.Pointer[raft.Raft] // nil while it starts
}

// prepare is called before Raft handles req. If the request's entries directly follow the newest
// snapshot and the log has no matching previous entry, prepare deletes the log up to the snapshot.
// It then clears the request's previous entry, so that Raft skips the comparison.
//
// Raft itself overwrites stale entries after the snapshot, but only if the request has entries. An
// empty request would make Raft commit the stale entries, so prepare leaves it unchanged.
func (s splice) prepare(req *raft.AppendEntriesRequest) error {
	if len(req.Entries) == 0 || req.PrevLogEntry == 0 {
		return nil
	}
	var own raft.Log
	switch err := s.log.GetLog(req.PrevLogEntry, &own); {
	case err == nil && own.Term == req.PrevLogTerm:
		return nil
	case err != nil && !errors.Is(err, raft.ErrLogNotFound):
		return fmt.Errorf("metastore: read log: %w", err)
	}
	if r := s.raft.Load(); r == nil || r.AppliedIndex() < req.PrevLogEntry {
		return nil // a snapshot is listed before it is installed
	}
	snaps, err := s.snaps.List()
	if err != nil {
		return fmt.Errorf("metastore: snapshots: %w", err)
	}
	if len(snaps) == 0 || snaps[0].Index != req.PrevLogEntry || snaps[0].Term != req.PrevLogTerm {
		return nil
	}
	first, err := s.log.FirstIndex()
	if err == nil && first != 0 && first <= req.PrevLogEntry {
		err = s.log.DeleteRange(first, req.PrevLogEntry)
	}
	if err != nil {
		return fmt.Errorf("metastore: drop the log before a snapshot: %w", err)
	}
	req.PrevLogEntry, req.PrevLogTerm = 0, 0
	return nil
}
