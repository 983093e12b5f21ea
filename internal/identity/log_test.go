// SPDX-License-Identifier: MIT

package identity

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// applyingLog is a Log whose keys can be ahead of its applied index, as during core.State.Apply.
type applyingLog struct {
	Log
	applied uint64
	keys    []core.KV
}

func (l *applyingLog) Applied() uint64       { return l.applied }
func (l *applyingLog) List(string) []core.KV { return slices.Clone(l.keys) }

// TestProposalsOfOneEntry: one Raft entry has the proposals of two nodes. A third node must not take
// the ID of the loser, which is applied first.
func TestProposalsOfOneEntry(t *testing.T) {
	g := &Guard{}
	proposalOf := func(node string) core.KV {
		value, err := json.Marshal(proposal{ID: node, Generation: 1, Scope: g.scope()})
		require.NoError(t, err)
		return core.KV{Key: proposalPrefix + node + "/x", Value: value, Version: 10}
	}

	newest, scoped, err := g.proposals(&applyingLog{applied: 9, keys: []core.KV{proposalOf("n2")}})
	require.NoError(t, err)
	require.Empty(t, newest.ID)
	require.Empty(t, scoped)

	newest, scoped, err = g.proposals(&applyingLog{applied: 10, keys: []core.KV{proposalOf("n1"), proposalOf("n2")}})
	require.NoError(t, err)
	require.Equal(t, "n1", newest.ID)
	require.Len(t, scoped, 2)
}
