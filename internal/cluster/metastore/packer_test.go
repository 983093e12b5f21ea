// SPDX-License-Identifier: MIT

package metastore

import (
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// slowFSM takes entries one by one, when it is told to.
type slowFSM struct{ next chan struct{} }

func (f slowFSM) Apply(*raft.Log) any                 { <-f.next; return applied{} }
func (f slowFSM) Snapshot() (raft.FSMSnapshot, error) { return nil, raft.ErrNothingNewToSnapshot }
func (f slowFSM) Restore(io.ReadCloser) error         { return nil }

// TestEntriesLeftByRaft: raft shuts down while committed entries wait for its FSM.
// Whoever waits for their outcome must hear of it.
func TestEntriesLeftByRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fsm := slowFSM{next: make(chan struct{})}
		store := raft.NewInmemStore()
		addr, trans := raft.NewInmemTransport("")
		conf := raft.DefaultConfig()
		conf.LocalID, conf.Logger = "n1", hclog.NewNullLogger()
		r, err := raft.NewRaft(conf, fsm, store, store, raft.NewInmemSnapshotStore(), trans)
		require.NoError(t, err)
		require.NoError(t, r.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: addr}}}).Error())
		time.Sleep(5 * time.Second)
		require.Equal(t, raft.Leader, r.State())

		ended := make(chan struct{})
		var waiting sync.WaitGroup
		for range 50 {
			waiting.Go(func() { _, _ = raftApply(r, []byte("entry"), 0, ended) })
			synctest.Wait()
		}
		stopped := r.Shutdown()
		close(fsm.next)
		require.NoError(t, stopped.Error())
		close(ended)
		waiting.Wait() // for ever, if nobody answers: the bubble is a deadlock then
	})
}
