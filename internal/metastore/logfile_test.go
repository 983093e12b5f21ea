// SPDX-License-Identifier: MIT

package metastore

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"
	"pgregory.net/rapid"
)

func newBoltLog(t *testing.T) *boltLog {
	l, err := openBoltLog(filepath.Join(t.TempDir(), logFile))
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, l.Close()) })
	l.db.NoSync = true
	return l
}

// TestLogFileFormat compares with the bytes that raft-boltdb 2.3.1 writes, so that upgrades and rollbacks work.
func TestLogFileFormat(t *testing.T) {
	const released = "\x86\xaaAppendedAt\xaf\x01\x00\x00\x00\x0e\xdc\xe5\xe8\x00\x00\x00\x00\x05\xff\xff" +
		"\xa4Data\xa3a\x00\xff\xaaExtensions\xc0\xa5Index\xcd\x01,\xa4Term\a\xa4Type\x05"
	entry := raft.Log{Index: 300, Term: 7, Type: raft.LogConfiguration, Data: []byte("a\x00\xff"), AppendedAt: time.Unix(1700000000, 5).UTC()}
	l := newBoltLog(t)
	_, err := l.GetUint64([]byte(raftTerm))
	require.EqualError(t, err, "not found")
	require.NoError(t, l.StoreLog(&entry))
	require.NoError(t, l.SetUint64([]byte(raftTerm), 7))
	require.NoError(t, l.db.View(func(tx *bbolt.Tx) error {
		require.Equal(t, released, string(tx.Bucket([]byte("logs")).Get([]byte{0, 0, 0, 0, 0, 0, 1, 44})))
		require.Equal(t, []byte{0, 0, 0, 0, 0, 0, 0, 7}, tx.Bucket([]byte("conf")).Get([]byte(raftTerm)))
		return nil
	}))
	var read raft.Log
	require.NoError(t, l.GetLog(300, &read))
	require.Equal(t, entry, read)
	term, err := l.GetUint64([]byte(raftTerm))
	require.NoError(t, err)
	require.EqualValues(t, 7, term)
}

// TestLogFileKeepsWhatWasNotDeleted removes a range from a log of many pages.
func TestLogFileKeepsWhatWasNotDeleted(t *testing.T) {
	l := newBoltLog(t)
	rapid.Check(t, func(t *rapid.T) {
		const count = 60
		var entries []*raft.Log
		for i := range uint64(count) {
			entries = append(entries, &raft.Log{Index: i + 1, Data: make([]byte, 500)})
		}
		require.NoError(t, l.StoreLogs(entries))
		from, to := rapid.Uint64Range(0, count).Draw(t, "from"), rapid.Uint64Range(1, count+1).Draw(t, "to")
		require.NoError(t, l.DeleteRange(from, to))
		var wantFirst, wantLast uint64
		for i := uint64(1); i <= count; i++ {
			err := l.GetLog(i, new(raft.Log))
			if from <= i && i <= to {
				require.ErrorIs(t, err, raft.ErrLogNotFound)
				continue
			}
			require.NoError(t, err)
			if wantFirst == 0 {
				wantFirst = i
			}
			wantLast = i
		}
		first, err := l.FirstIndex()
		require.NoError(t, err)
		last, err := l.LastIndex()
		require.NoError(t, err)
		require.Equal(t, [2]uint64{wantFirst, wantLast}, [2]uint64{first, last})
	})
}
