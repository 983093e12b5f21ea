// SPDX-License-Identifier: MIT

package core

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSnapshotIndex(t *testing.T) {
	const index uint64 = 1 << 40
	s := NewState()
	_, err := s.Apply(index, 1, AppendCommand(AppendEntryHeader(nil, 1, 1), Noop{}))
	require.NoError(t, err)
	var file bytes.Buffer
	_, err = s.Snapshot().WriteTo(&file)
	require.NoError(t, err)
	got, err := SnapshotIndex(file.Bytes())
	require.NoError(t, err)
	require.EqualValues(t, index, got)

	for size := range len(snapshotMagic) + 2 + 16 + 6 {
		_, err := SnapshotIndex(file.Bytes()[:size])
		require.ErrorIs(t, err, ErrSnapshot, "%d bytes", size)
	}
	_, err = SnapshotIndex(file.Bytes()[1:])
	require.ErrorIs(t, err, ErrSnapshot)
}
