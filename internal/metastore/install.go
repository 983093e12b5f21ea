// SPDX-License-Identifier: MIT

package metastore

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// splice joins a leader's entries to the snapshot that it has installed here.
//
// Raft (up to v1.8.0, hashicorp/raft#697) keeps its log when it is sent a snapshot, also
// what a deposed leader never committed. If that reaches as far as the snapshot, the next
// entries are compared with it and refused, and the snapshot is sent again, without a pause
// and without an end. As a leader it would even hand those entries on.
type splice struct {
	log   raft.LogStore // raft's own, with its cache
	snaps raft.SnapshotStore
	raft  *atomic.Pointer[raft.Raft] // nil while it starts
}

// prepare is called with a request before raft sees it. If its entries follow the newest
// snapshot and the log does not lead there, the log up to the snapshot is deleted, and raft
// is spared the comparison. What is behind the snapshot raft replaces by itself, but only
// when there are entries: without them it would take it for committed.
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
