// SPDX-License-Identifier: MIT

package metastore

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// SetUint64 implements logStore: raft keeps its term and whom it voted for this way.
func (f *faultStore) SetUint64(key []byte, val uint64) error {
	f.mu.Lock()
	err := f.err
	if f.once {
		f.err = nil
	}
	f.mu.Unlock()
	if err != nil {
		return err
	}
	return f.logStore.SetUint64(key, val)
}

// TestTermNotWritten: a voter that cannot write its term halts, and the process goes on.
// It votes for nobody, even if the disk works again right after.
func TestTermNotWritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, stores, fatal := faultyCluster(t)
		lead := c.leader("")
		victim := "n1"
		if lead == victim {
			victim = "n2"
		}
		f := stores[victim]
		kept := func(key string) uint64 {
			v, err := f.logStore.GetUint64([]byte(key))
			if err != nil {
				return 0 // never written
			}
			return v
		}
		term, vote := kept("CurrentTerm"), kept("LastVoteTerm")
		f.mu.Lock()
		f.err, f.once = errors.New("input/output error"), true
		f.mu.Unlock()
		c.nodes[lead].raft.LeadershipTransfer()
		require.ErrorIs(t, <-fatal[victim], ErrStore)
		time.Sleep(10 * time.Second)
		require.Equal(t, term, kept("CurrentTerm"))
		require.Equal(t, vote, kept("LastVoteTerm"))
		require.NotEqual(t, victim, c.leader(victim))
	})
}
