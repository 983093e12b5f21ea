// SPDX-License-Identifier: MIT

package metastore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
)

const (
	snapshotChunk = 256 << 10
	// snapshotFresh is the age up to which a snapshot is given to further followers. They
	// have to replay the entries after it.
	snapshotFresh = 30 * time.Second
	// downloadPause is the pause after which a download counts as abandoned.
	downloadPause = time.Minute
)

// feedSnapshot is the one encoded snapshot that a voter shares among all downloads.
type feedSnapshot struct {
	mu        sync.Mutex
	data      []byte
	id        uint64 // index of the snapshot
	taken     time.Time
	downloads map[string]time.Time // unfinished ones: the last request of each node
}

// expire frees a snapshot that is no longer fresh and that no follower is downloading.
func (s *feedSnapshot) expire() {
	if s.mu.TryLock() { // otherwise it is in use, possibly waiting for the disk
		s.expireLocked()
		s.mu.Unlock()
	}
}

func (s *feedSnapshot) expireLocked() {
	maps.DeleteFunc(s.downloads, func(_ string, last time.Time) bool { return time.Since(last) > downloadPause })
	if len(s.downloads) == 0 && time.Since(s.taken) > snapshotFresh {
		s.data, s.id = nil, 0
	}
}

func (n *Node) handleSnapshot(from Peer, w *fields.Reader) []byte {
	id, offset := w.Uvarint(), w.Uvarint()
	if w.Bad || n.raft == nil {
		return n.redirect()
	}
	s := &n.snapshot
	s.mu.Lock()
	defer s.mu.Unlock()
	if id == 0 {
		delete(s.downloads, from.Node)
		s.expireLocked()
		if s.data == nil || !n.follows(s.id) {
			if err := n.encodeSnapshot(s); err != nil {
				return refused(fmt.Errorf("metastore: snapshot for a follower: %w", err))
			}
		}
		id, offset = s.id, 0
	}
	size := uint64(len(s.data))
	if id != s.id || offset > size {
		return []byte{statusNeedSnapshot} // start again
	}
	end := min(offset+snapshotChunk, size)
	if end < size {
		s.downloads[from.Node] = time.Now()
	} else {
		delete(s.downloads, from.Node)
	}
	b := binary.AppendUvarint(binary.AppendUvarint([]byte{statusOK}, id), size)
	return append(b, s.data[offset:end]...)
}

// follows reports whether the feed still has all entries after index.
func (n *Node) follows(index uint64) bool {
	_, ok := n.replica.tail(index, 1)
	return ok
}

// encodeSnapshot asks raft for a fresh snapshot, because only raft's goroutine
// may freeze the state, and reads it back. s.mu is held.
func (n *Node) encodeSnapshot(s *feedSnapshot) error {
	s.data, s.id = nil, 0
	meta, in, err := n.latestSnapshot()
	if err != nil {
		return err
	}
	defer in.Close()
	data := make([]byte, meta.Size)
	if _, err := io.ReadFull(in, data); err != nil {
		return err
	}
	id, err := core.SnapshotIndex(data) // meta.Index also counts raft's own entries
	if err != nil {
		return err
	}
	s.data, s.id, s.taken, s.downloads = data, id, time.Now(), map[string]time.Time{}
	return nil
}

func (n *Node) latestSnapshot() (*raft.SnapshotMeta, io.ReadCloser, error) {
	f := n.raft.Snapshot()
	err := f.Error()
	if err == nil {
		return f.Open()
	}
	if !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil, nil, err
	}
	list, err := n.stores.snaps.List() // newest first
	if err != nil || len(list) == 0 {
		return nil, nil, errors.Join(raft.ErrNothingNewToSnapshot, err)
	}
	return n.stores.snaps.Open(list[0].ID)
}
