// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"fmt"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// An invited voter is in the Raft configuration without a vote. A node that finds its name there
// starts as a voter, and gets its vote through Join. Until then nothing depends on its log or its
// earlier votes, so it may start with an empty directory under a name that has voted before.

// Invite lists id as a voter that has no vote yet. It does nothing if id is listed already, unless
// again is set: then a voter loses its vote until it joins again. It fails with core.ErrFormat if
// the leader's version is too old.
func (n *Node) Invite(ctx context.Context, id string, again bool) error {
	if leader, self := n.leader(); leader != "" && !self {
		if st, err := n.askStatus(ctx, leader); err == nil && len(st.voters) == 0 {
			return fmt.Errorf("%w: the leader %q runs a version that cannot add a voter in this way; upgrade it first", core.ErrFormat, st.node)
		}
	}
	if again {
		return n.member(ctx, memberDemote, id, "")
	}
	return n.member(ctx, memberInvite, id, "")
}

// invite is the leader's part of Invite.
func (n *Node) invite(id string, again bool) error {
	cur, err := n.server(id)
	switch {
	case err != nil:
		return err
	case cur == nil:
		return n.confChange(n.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(movedPrefix+id), 0, n.cfg.ProposeTimeout))
	case again && cur.Suffrage == raft.Voter:
		return n.confChange(n.raft.DemoteVoter(cur.ID, 0, n.cfg.ProposeTimeout))
	}
	return nil
}

// invited reports whether the voters that have responded so far list this node without a vote.
func (n *Node) invited() bool {
	n.roster.mu.Lock()
	defer n.roster.mu.Unlock()
	self, listed := FindVoter(n.roster.config, n.cfg.ID)
	return listed && !self.Voting
}

// Listed returns this node's entry in the Raft configuration, as far as it knows that.
func (n *Node) Listed() (Voter, bool) { return FindVoter(n.configuration(), n.cfg.ID) }

// MustJoin reports whether this voter has to call Join for its vote. A voter whose own log gives
// it a vote must not: it may have been removed while it was down.
func (n *Node) MustJoin() bool {
	if n.rejoining || *n.cluster.Load() == (core.ClusterID{}) {
		return true
	}
	self, listed := FindVoter(n.Voters(), n.cfg.ID)
	return !self.Voting && (listed || n.cfg.Bootstrap == nil)
}

// Dialable returns the address, or "" for a voter whose address is not known.
func (s Server) Dialable() string {
	if strings.HasPrefix(s.Addr, movedPrefix) {
		return ""
	}
	return s.Addr
}
