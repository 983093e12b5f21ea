// SPDX-License-Identifier: MIT

package metastore

import (
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// fsm adapts the replica to raft.
type fsm struct {
	r    *replica
	fail func(error)
}

// applied is the response of one log entry.
type applied struct {
	results []core.Result
	term    uint64
	err     error
}

// Apply implements raft.FSM. An error halts the node (R7), because Raft cannot reject a committed
// entry.
func (f *fsm) Apply(l *raft.Log) any {
	results, err := f.r.apply(l.Index, l.Term, l.Data)
	if err != nil {
		f.fail(err)
	}
	return applied{results: results, term: l.Term, err: err}
}

// Snapshot implements raft.FSM. It blocks Apply for microseconds.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	if p := f.r.halted.Load(); p != nil {
		return nil, *p
	}
	return fsmSnapshot{f.r.state.Load().Snapshot(), f.r}, nil
}

// Restore implements raft.FSM. After an error, Raft tries an older snapshot or receives a new one.
// That does not help if the format is unsupported, so the node halts in that case.
func (f *fsm) Restore(in io.ReadCloser) error {
	defer in.Close()
	err := f.r.restore(in)
	if errors.Is(err, ErrHalted) {
		f.fail(err)
	}
	return err
}

type fsmSnapshot struct {
	s *core.Snapshot
	r *replica
}

// Persist implements raft.FSMSnapshot.
func (s fsmSnapshot) Persist(sink raft.SnapshotSink) error {
	size, err := s.s.WriteTo(sink)
	if err != nil {
		_ = sink.Cancel()
		return err
	}
	s.r.snapshotBytes.Store(size)
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (fsmSnapshot) Release() {}
