// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// Detection of a voter that has lost its data directory. Such a voter has forgotten its votes.
// Under its old name it could vote twice in one term, and the cluster could elect two leaders. So
// every voter stores a mark, a hash that identifies its data directory, under a replicated key. A
// voter that starts without a log first asks the others whether they have a different mark for its
// name (checkPast).

const markPrefix = "voter/"

// mark identifies the data directory without giving its secret away.
func (n *Node) mark() []byte {
	sum := sha256.Sum256(n.secret)
	return sum[:]
}

// keepMark stores the voter's mark. It retries until that succeeds or the session ends.
func (s *Session) keepMark(ctx context.Context) {
	n := s.n
	key := markPrefix + n.cfg.ID
	for ctx.Err() == nil && s.deadline.Load() != 0 {
		if kv, ok := n.Get(key); ok && bytes.Equal(kv.Value, n.mark()) {
			return
		}
		if _, err := s.Put(ctx, key, n.mark(), false); err == nil {
			return
		}
		sleep.For(ctx, time.Second)
	}
}
