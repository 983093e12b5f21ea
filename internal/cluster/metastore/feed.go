// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/troupe-go/troupe/internal/fields"
)

// The feed gives non-voters the same entries in the same order: they run the same state
// machine and can compare hashes. A follower (follower.go) that is too far behind downloads
// a snapshot first (feed_snapshot.go).
const (
	feedWait  = time.Second // the longest that a voter holds a request
	feedChunk = 256 << 10
)

// handleFeed returns the entries after the requested index. If there are none, it waits for one for
// up to the requested time.
func (n *Node) handleFeed(ctx context.Context, w *fields.Reader) []byte {
	from, wait := w.Uvarint(), time.Duration(min(w.Uvarint(), uint64(feedWait/time.Millisecond)))*time.Millisecond
	if w.Bad {
		return refused(errors.New("metastore: feed failed"))
	}
	if n.raft == nil {
		return n.redirect()
	}
	list, ok := n.replica.tail(from, feedChunk)
	if !ok {
		return []byte{statusNeedSnapshot}
	}
	if len(list) == 0 && wait > 0 {
		ctx, cancel := context.WithTimeout(ctx, wait)
		_ = n.replica.waitApplied(ctx, from+1) // on timeout, the response carries only the staleness
		cancel()
		if list, ok = n.replica.tail(from, feedChunk); !ok {
			return []byte{statusNeedSnapshot}
		}
	}
	b := binary.AppendUvarint([]byte{statusOK}, uint64(n.staleness()/time.Millisecond))
	for _, e := range list {
		b = binary.AppendUvarint(binary.AppendUvarint(b, e.index), e.term)
		b = append(binary.AppendUvarint(b, uint64(len(e.data))), e.data...)
	}
	return b
}
