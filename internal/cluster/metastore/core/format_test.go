// SPDX-License-Identifier: MIT

package core

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

// upgrade is two nodes that apply the same log: one of an old build, one of the
// next.
type upgrade struct {
	t        *testing.T
	old, new *State
	index    uint64
}

// apply applies one command on both and requires equal answers and states.
func (u *upgrade) apply(cmd Command) Result {
	u.t.Helper()
	u.index++
	entry := AppendCommand(AppendEntryHeader(nil, u.new.Format(), 1), cmd)
	a, err := u.old.Apply(u.index, 1, entry)
	require.NoError(u.t, err)
	b, err := u.new.Apply(u.index, 1, entry)
	require.NoError(u.t, err)
	require.Equal(u.t, a.Results, b.Results)
	require.Equal(u.t, u.old.Hash(), u.new.Hash(), "I12")
	return b.Results[0]
}

func (u *upgrade) open(node string, format uint32) Result {
	return u.apply(OpenSession{
		Node: node, Incarnation: Incarnation{byte(u.index + 1)}, TTL: 5e9, Info: Info{Format: format},
	})
}

// TestFormats: the active format rises when every session understands the next
// one; from then on a build that does not read it halts.
func TestFormats(t *testing.T) {
	older, newer := Formats{1, 1}, Formats{1, 2}
	u := &upgrade{t: t, old: older.NewState(), new: newer.NewState()}
	a := u.open("a", 1)
	require.Equal(t, CodeOK, u.open("b", 2).Code)
	rise := AppendCommand(AppendEntryHeader(nil, 1, 1), SetActiveFormat{Format: 2})
	c := u.new.Clone()
	got, err := c.Apply(u.index+1, 1, rise)
	require.NoError(t, err)
	require.Equal(t, CodeOldFormat, got.Results[0].Code, "a does not understand it")
	require.EqualValues(t, 1, c.Format())

	require.Equal(t, CodeOK, u.apply(CloseSession{Session: a.Epoch}).Code)
	before := snapshotOf(t, u.new)
	_, err = older.Restore(bytes.NewReader(before))
	require.NoError(t, err, "a snapshot of the old format")

	u.index++
	got, err = u.new.Apply(u.index, 1, rise)
	require.NoError(t, err)
	require.Equal(t, CodeOK, got.Results[0].Code)
	require.EqualValues(t, 2, u.new.Format())
	_, err = u.old.Clone().Apply(u.index, 1, rise)
	require.ErrorIs(t, err, ErrFormat)

	after := snapshotOf(t, u.new)
	_, err = older.Restore(bytes.NewReader(after))
	require.ErrorIs(t, err, ErrFormat)
	require.ErrorContains(t, err, "the snapshot has 2, this version reads 1 to 1")
	_, err = Formats{3, 4}.Restore(bytes.NewReader(after))
	require.ErrorIs(t, err, ErrFormat, "too old")
	again, err := newer.Restore(bytes.NewReader(after))
	require.NoError(t, err)
	require.EqualValues(t, 2, again.Format())

	entry := AppendCommand(AppendEntryHeader(nil, u.new.Format(), 1), OpenSession{
		Node: "c", Incarnation: Incarnation{99}, TTL: 5e9, Info: Info{Format: 1},
	})
	u.index++
	got, err = u.new.Apply(u.index, 1, entry)
	require.NoError(t, err)
	require.Equal(t, CodeOldFormat, got.Results[0].Code, "an old build cannot join any more")
	_, err = u.old.Apply(u.index, 1, entry)
	require.ErrorIs(t, err, ErrFormat)
	require.ErrorContains(t, err, "the entry has 2, this version reads 1 to 1")
}

func snapshotOf(t *testing.T, s *State) []byte {
	t.Helper()
	var b bytes.Buffer
	_, err := s.Snapshot().WriteTo(&b)
	require.NoError(t, err)
	return b.Bytes()
}
