// SPDX-License-Identifier: MIT

package metastore

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"

	"github.com/troupe-go/troupe/internal/storefile"
)

// logStore is Raft's storage: one file for the log, the term, the vote and the node's identity. A write must
// be durable when it returns.
type logStore interface {
	raft.LogStore
	raft.StableStore
	Close() error
}

// stores is the persistent state of a voter. The identity keys are in log.
type stores struct {
	log   logStore
	snaps raft.SnapshotStore
}

// Identity keys in the stable store.
var (
	keyNode    = []byte("troupe/node")
	keyCluster = []byte("troupe/cluster")
	keySession = []byte("troupe/session")
)

const (
	logFile         = "raft.db"
	snapshotsKept   = 2
	lockWait        = time.Second
	logCacheEntries = 512
)

// Memory replaces a data directory in tests. Its content survives Close, so opening a node on it again
// simulates a restart.
type Memory struct {
	log   *raft.InmemStore
	snaps *raft.InmemSnapshotStore
	used  atomic.Bool
}

// NewMemory returns an empty Memory.
func NewMemory() *Memory {
	return &Memory{log: raft.NewInmemStore(), snaps: raft.NewInmemSnapshotStore()}
}

// openStores opens the data directory and takes its lock (bolt's flock), or
// uses stores in memory.
func openStores(dir string, mem *Memory, logger hclog.Logger) (stores, error) {
	if dir == "" {
		if mem == nil {
			mem = NewMemory()
		}
		if !mem.used.CompareAndSwap(false, true) {
			return stores{}, fmt.Errorf("%w: Config.Memory", ErrLocked)
		}
		return stores{memStore{mem.log, mem}, mem.snaps}, nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return stores{}, fmt.Errorf("metastore: data directory: %w", err)
	}
	path := filepath.Join(dir, logFile)
	bolt, err := openLog(path)
	switch {
	case errors.Is(err, bbolterrors.ErrTimeout):
		return stores{}, fmt.Errorf("%w: %s", ErrLocked, dir)
	case errors.Is(err, ErrDamaged):
		return stores{}, err
	case err != nil:
		return stores{}, fmt.Errorf("metastore: open %s: %w", dir, err)
	}
	snaps, err := openSnapshots(dir, logger)
	if err != nil {
		_ = bolt.Close()
		return stores{}, fmt.Errorf("metastore: snapshots in %s: %w", dir, err)
	}
	s := stores{bolt, snaps}
	if err := s.tidySnapshots(dir, logger.Warn); err != nil {
		return stores{}, errors.Join(err, bolt.Close())
	}
	return s, nil
}

// openSnapshots creates the folder itself, because package raft would let all users read the snapshots.
func openSnapshots(dir string, logger hclog.Logger) (*raft.FileSnapshotStore, error) {
	if err := os.MkdirAll(filepath.Join(dir, snapshotsDir), 0o700); err != nil {
		return nil, err
	}
	return raft.NewFileSnapshotStoreWithLogger(dir, snapshotsKept, logger)
}

// openLog opens the log's file, and creates it if it is missing.
func openLog(path string) (bolt *raftboltdb.BoltStore, err error) {
	if err := checkLog(path); err != nil {
		return nil, err
	}
	if err := storefile.CreateBolt(path); err != nil {
		return nil, err
	}
	defer func() {
		if v := recover(); v != nil { // bbolt panics on inconsistent pages
			bolt, err = nil, damaged(path, fmt.Errorf("%v", v))
		}
	}()
	return raftboltdb.New(raftboltdb.Options{
		Path: path,
		BoltOptions: &bbolt.Options{
			Timeout:        lockWait,
			NoFreelistSync: true,
			FreelistType:   bbolt.FreelistMapType,
		},
	})
}

type memStore struct {
	*raft.InmemStore
	m *Memory
}

// Close implements logStore.
func (s memStore) Close() error {
	s.m.used.Store(false)
	return nil
}

// get reads an identity key. It returns nil if the key is missing.
func (s stores) get(key []byte) ([]byte, error) {
	v, err := s.log.Get(key)
	if err != nil && err.Error() == "not found" { // both stores have this text and no shared sentinel
		return nil, nil
	}
	return v, err
}

// watchedStore reports the first failed write, and refuses all later writes. After a failure, the content of
// the disk is unknown and may differ from Raft's state in memory, so the node must stop. A failed fsync must
// never be repeated.
type watchedStore struct {
	logStore
	failed *atomic.Pointer[error]
	fail   func(error)
	pace   *writePace
}

func (w watchedStore) write(op string, do func() error) error {
	if p := w.failed.Load(); p != nil {
		return *p
	}
	begun := w.pace.begin()
	err := do()
	w.pace.end(begun)
	if err != nil {
		err = fmt.Errorf("%w: %s: %w", ErrStore, op, err)
		w.failed.CompareAndSwap(nil, &err)
		w.fail(err)
	}
	return err
}

// StoreLog implements raft.LogStore.
func (w watchedStore) StoreLog(l *raft.Log) error {
	return w.write("store log", func() error { return w.logStore.StoreLog(l) })
}

// StoreLogs implements raft.LogStore.
func (w watchedStore) StoreLogs(l []*raft.Log) error {
	return w.write("store logs", func() error { return w.logStore.StoreLogs(l) })
}

// DeleteRange implements raft.LogStore.
func (w watchedStore) DeleteRange(from, to uint64) error {
	return w.write("delete logs", func() error { return w.logStore.DeleteRange(from, to) })
}

// Set implements raft.StableStore.
func (w watchedStore) Set(key, val []byte) error {
	return w.write("set", func() error { return w.logStore.Set(key, val) })
}

// raftTerm is raft's key for its term.
const raftTerm = "CurrentTerm"

// SetUint64 implements raft.StableStore. It hides a failed write of the term, because Raft would panic and
// end the user's process. Raft then runs until it notices its shutdown, but has no effect in that term: every
// vote, also for itself, and every entry needs a write, which fails, and its connections are closed.
func (w watchedStore) SetUint64(key []byte, val uint64) error {
	err := w.write("set", func() error { return w.logStore.SetUint64(key, val) })
	if string(key) == raftTerm {
		return nil
	}
	return err
}
