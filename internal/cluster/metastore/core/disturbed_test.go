// SPDX-License-Identifier: MIT

package core

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestDisturbed: sessions that end with nothing left do not count, those that still own
// something do, nodes that cannot save do, and a copy from a snapshot knows nothing of the time before.
func TestDisturbed(t *testing.T) {
	s := NewState()
	index := uint64(0)
	do := func(cmd Command) Result {
		t.Helper()
		index++
		res, err := s.Apply(index, 1, EncodeEntry(cmd))
		require.NoError(t, err)
		require.Equal(t, CodeOK, res.Results[0].Code)
		return res.Results[0]
	}
	open := func(node string) uint64 {
		return do(OpenSession{Node: node, Incarnation: Incarnation{byte(index + 1)}, TTL: 5e9}).Epoch
	}
	claim := func(session uint64, key int64) Result {
		return do(ClaimBatch{Space: SpaceActor, Session: session, IDs: []ID{{Kind: "k", Key: key}}})
	}
	a, b := open("a"), open("b")
	claim(a, 1)
	epoch := claim(b, 2).Items[0].Epoch
	do(ReleaseBatch{Space: SpaceActor, Session: b, Items: []IDEpoch{{ID: ID{Kind: "k", Key: 2}, Epoch: epoch}}})
	do(CloseSession{Session: b})
	require.Zero(t, s.Disturbed(), "b has given back what it had")

	var buf bytes.Buffer
	_, err := s.Snapshot().WriteTo(&buf)
	require.NoError(t, err)
	restored, err := Restore(&buf)
	require.NoError(t, err)
	require.Equal(t, index, restored.Disturbed())
	require.Equal(t, s.Hash(), restored.Hash())

	do(CloseSession{Session: a})
	require.Equal(t, index, s.Disturbed(), "a still had its claim")
	require.Equal(t, s.Disturbed(), claim(open("c"), 1).Value)
	require.Equal(t, s.Disturbed(), s.Clone().Disturbed())

	do(KVWrite{Key: "saves/b/c"})
	require.Less(t, s.Disturbed(), index)
	do(KVWrite{Key: UnsavedPrefix + "c"})
	require.Equal(t, index, s.Disturbed(), "c gives away what it could not save")
	do(KVWrite{Mode: KVDelete, Key: UnsavedPrefix + "c"})
	require.Equal(t, index-1, s.Disturbed(), "what it has given away stays so")
}
