// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"
)

// Detection of damaged files. A voter keeps two snapshots and the log since the older one, so it
// survives damage to either snapshot. The files are checked before they are opened, because Raft
// panics on a missing entry and bbolt panics on a bad page.

const snapshotsDir = "snapshots" // raft's name for it

// damageAdvice is the advice at the end of errors about damaged data.
const damageAdvice = "If other voters are running, replace this one; " +
	"otherwise restore a copy of the directory and recover from it, see docs/incidents/recovery.md"

func damaged(path string, err error) error {
	return fmt.Errorf("%w: %s: %w. %s", ErrDamaged, path, err, damageAdvice)
}

// checkLog reads the whole file of the log, if there is one. It changes nothing.
func checkLog(path string) (err error) {
	if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err == nil && info.Size() == 0 {
		return damaged(path, errors.New("the file is empty"))
	}
	// The file is memory-mapped, so reading past the end of a truncated file causes a memory fault.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if v := recover(); v != nil {
			err = damaged(path, fmt.Errorf("%v", v))
		}
	}()
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: lockWait})
	var system *fs.PathError // for example, permission denied
	switch {
	case errors.Is(err, bbolterrors.ErrTimeout), errors.As(err, &system):
		return err
	case err != nil:
		return damaged(path, err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	tx, err := db.Begin(false)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()
	return tx.ForEach(func(_ []byte, b *bbolt.Bucket) error {
		var last []byte
		return b.ForEach(func(k, v []byte) error {
			if last != nil && bytes.Compare(last, k) >= 0 {
				return damaged(path, errors.New("its keys are out of order"))
			}
			last = k
			for i := 0; i < len(v); i += pageBytes { // large values have pages of their own
				touched.Store(uint32(v[i]))
			}
			return nil
		})
	})
}

// pageBytes is at most the size of a memory page. touched keeps the compiler from removing the
// reads of checkLog.
const pageBytes = 4096

var touched atomic.Uint32

// tidySnapshots removes the incomplete snapshots that a crash left, and damaged snapshots. It fails
// if the newest snapshot is damaged and the log cannot replace it.
func (s stores) tidySnapshots(dir string, warn func(msg string, args ...any)) error {
	dir = filepath.Join(dir, snapshotsDir)
	list, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("metastore: snapshots: %w", err)
	}
	var bad []string      // directories of damaged snapshots
	var cause error       // why the newest of them is unreadable
	var good, need uint64 // indexes of the newest readable snapshot and of the newest one
	for _, entry := range list {
		var term, index, at uint64
		path := filepath.Join(dir, entry.Name())
		if strings.HasSuffix(entry.Name(), ".tmp") {
			if err := os.RemoveAll(path); err != nil {
				return fmt.Errorf("metastore: snapshots: %w", err)
			}
			continue
		}
		if n, _ := fmt.Sscanf(entry.Name(), "%d-%d-%d", &term, &index, &at); n != 3 || !entry.IsDir() {
			continue // not ours
		}
		need = max(need, index)
		_, in, err := s.snaps.Open(entry.Name())
		if err != nil {
			bad = append(bad, path)
			if index == need {
				cause = damaged(path, err)
			}
			continue
		}
		_ = in.Close()
		good = max(good, index)
	}
	if len(bad) == 0 {
		return nil
	}
	if good < need {
		if reached, err := s.reaches(good); err != nil {
			return err
		} else if reached < need {
			return fmt.Errorf("%w (the log covers the previous snapshot, at index %d, up to %d)", cause, good, reached)
		}
	}
	slices.Sort(bad)
	for _, path := range bad {
		warn("metastore: snapshot damaged, using the previous snapshot and the log", "snapshot", path)
		if err := os.RemoveAll(path); err != nil {
			return fmt.Errorf("metastore: snapshots: %w", err)
		}
	}
	return nil
}

// reaches returns the last index up to which the log continues after from without a gap.
func (s stores) reaches(from uint64) (uint64, error) {
	for entry := new(raft.Log); ; from++ {
		if err := s.log.GetLog(from+1, entry); errors.Is(err, raft.ErrLogNotFound) {
			return from, nil
		} else if err != nil {
			return from, fmt.Errorf("metastore: read log: %w", err)
		}
	}
}

// olderSnapshot limits compaction so that the log since the older of two snapshots is kept, unless
// the disk is full.
type olderSnapshot struct {
	logStore
	snaps raft.SnapshotStore
	full  func() bool
}

// DeleteRange implements raft.LogStore.
func (s olderSnapshot) DeleteRange(from, to uint64) error {
	last, err := s.LastIndex()
	if err != nil {
		return err
	}
	if to < last && !s.full() { // otherwise Raft deletes a conflicting suffix, or space is needed
		snaps, err := s.snaps.List()
		if err != nil {
			return err
		}
		if len(snaps) < snapshotsKept {
			return nil
		}
		to = min(to, snaps[snapshotsKept-1].Index)
	}
	if to < from {
		return nil
	}
	return s.logStore.DeleteRange(from, to)
}
