// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// faultyStore changes one word on its way into the log.
type faultyStore struct {
	logStore
	faulty atomic.Bool
}

func (s *faultyStore) StoreLogs(logs []*raft.Log) error {
	for _, l := range logs {
		if i := bytes.Index(l.Data, []byte("right")); i >= 0 && s.faulty.Load() {
			copy(l.Data[i:], "wrong") // raft applies it from memory
		}
	}
	return s.logStore.StoreLogs(logs)
}

// TestDiverged: a voter whose copy differs halts (R8), also where renewals and work leave
// the leader no moment of silence.
func TestDiverged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, net: newMemNet(), nodes: map[string]*Node{}}
		t.Cleanup(c.close)
		b := &Bootstrap{Cluster: testCluster, Servers: []Server{{"n1", "n1"}, {"n2", "n2"}, {"n3", "n3"}}}
		stores := map[string]*faultyStore{}
		for _, s := range b.Servers {
			store := &faultyStore{}
			stores[s.ID] = store
			c.open(Config{ID: s.ID, Voter: true, Bootstrap: b, wrapStore: func(l logStore) logStore {
				store.logStore = l
				return store
			}})
		}
		c.ready()
		lead, odd := c.leader(""), ""
		sessions := map[string]*Session{}
		for name := range c.nodes {
			sessions[name] = c.open1(name)
			if name != lead {
				odd = name
			}
		}
		stores[odd].faulty.Store(true)
		_, err := sessions[lead].Put(t.Context(), "key", []byte("right"), false)
		require.NoError(t, err)
		begun := time.Now()
		for i := range int64(600) {
			require.NoError(t, c.claim(sessions[lead], i).Err)
			time.Sleep(100 * time.Millisecond)
			if c.nodes[odd].Status().Err != nil {
				break
			}
		}
		t.Log("halted after", time.Since(begun))
		require.ErrorIs(t, c.nodes[odd].Status().Err, core.ErrDiverged)
		for name, n := range c.nodes {
			if name != odd {
				require.NoError(t, n.Status().Err, name)
			}
		}
	})
}
