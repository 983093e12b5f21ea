// SPDX-License-Identifier: MIT

// Transfers of Raft leadership.
//
// In raft v1.7.3, a transfer sends a request to the goroutine that replicates to its target, through
// a channel with space for one request. If that goroutine is waiting for a stalled follower, a second
// transfer blocks on the channel, and stays blocked if the term ends first. Two goroutines then leak,
// and the node refuses all commands whenever it leads again. offerLeadership therefore repeats a
// transfer only after the followers have made progress.

package metastore

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/sleep"
)

// lastOffer is the end of the log when the node last began a transfer.
type lastOffer struct {
	mu          sync.Mutex
	term, index uint64
}

// offerLeadership begins a transfer to a voter, or to the most current one if to is nil. It does
// nothing until the entries before the previous transfer of this term are committed. It does not
// wait for the result, which never comes if the disk hangs.
func (n *Node) offerLeadership(to *Server) {
	n.offer.mu.Lock()
	defer n.offer.mu.Unlock()
	term := n.raft.CurrentTerm()
	if term == n.offer.term && n.raft.CommitIndex() < n.offer.index {
		return
	}
	n.offer.term, n.offer.index = term, n.raft.LastIndex()
	if to == nil {
		n.raft.LeadershipTransfer()
		return
	}
	n.raft.LeadershipTransferToServer(raft.ServerID(to.ID), raft.ServerAddress(to.Addr))
}

// handOver transfers leadership if this node leads several voters, so that they need not wait for
// an election timeout.
func (n *Node) handOver() {
	if n.raft == nil || n.ctx.Err() != nil || len(n.Voters()) < 2 {
		return
	}
	if _, self := n.leader(); !self {
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, 2*n.cfg.ElectionTimeout)
	defer cancel()
	for ctx.Err() == nil {
		// The result may never come, so poll for the new leader. Raft abandons a transfer after one
		// election timeout, and refuses a second one until then.
		n.offerLeadership(nil)
		sleep.For(ctx, 10*time.Millisecond)
		if addr, self := n.leader(); !self && addr != "" {
			return
		}
	}
}
