// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"errors"
	"io/fs"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/ballast"
)

// Disk space monitoring of a voter. A voter with low disk space avoids being the leader: it
// transfers leadership to a voter with enough space, and waits longer than others before it starts
// an election. When the disk is almost full, the voter deletes the ballast file and takes a
// snapshot to compact the log. The log file never shrinks, but its free pages are reused.
//
// Raft cannot forbid a voter to start an election. If all voters have low disk space, one of them
// still leads.

const (
	diskCheckEvery = time.Second
	// lowDiskTimeoutFactor multiplies the election timeout of a voter with low disk space.
	lowDiskTimeoutFactor = 4
	// fullTrailing is how many entries the log retains after a snapshot on a full disk. Voters that
	// lag further receive the snapshot.
	fullTrailing = 64
	// transferEvery is the minimum time between two attempts to transfer leadership.
	transferEvery = 5 * time.Second
)

// diskGuard monitors the volume of a voter's data directory.
type diskGuard struct {
	n     *Node
	marks ballast.Marks
	space func() (ballast.Space, error)
	wake  chan struct{} // requests an immediate check

	mu   sync.Mutex // serializes checks; guards file and blind
	file *ballast.File

	state atomic.Uint32 // a ballast.State
	free  atomic.Int64

	// Owned by runDisk, except blind.
	unmeasurable bool // the volume cannot be measured, and a warning was logged
	later        bool // Raft is configured with the longer election timeout
	short        bool // raft is configured to keep a short log
	offered      int64
}

// newDiskGuard returns nil where there is nothing to guard.
func newDiskGuard(n *Node) *diskGuard {
	cfg := n.cfg
	if !cfg.Voter || cfg.LowDisk < 0 || cfg.DataDir == "" && cfg.space == nil {
		return nil
	}
	d := &diskGuard{n: n, space: cfg.space, wake: make(chan struct{}, 1)}
	d.marks.Low = cfg.LowDisk
	if cfg.DataDir != "" && cfg.Ballast > 0 {
		file := ballast.In(cfg.DataDir)
		d.file, d.marks.Size = &file, cfg.Ballast
	}
	if d.space == nil {
		d.space = func() (ballast.Space, error) { return ballast.Look(cfg.DataDir) }
	}
	return d
}

// State returns the last state; OK without a guard.
func (d *diskGuard) State() ballast.State {
	if d == nil {
		return ballast.OK
	}
	return ballast.State(d.state.Load())
}

// soon makes runDisk check immediately.
func (d *diskGuard) soon() {
	if d != nil {
		wakeUp(d.wake)
	}
}

// runDisk checks the disk every second until ctx ends.
func (d *diskGuard) runDisk(ctx context.Context, spawn func(func())) {
	tick := time.NewTicker(diskCheckEvery)
	defer tick.Stop()
	for {
		d.check(true)
		d.configure(spawn)
		d.transferLeadership(ctx, spawn)
		select {
		case <-tick.C:
		case <-d.wake:
		case <-ctx.Done():
			return
		}
	}
}

// check measures the free space and updates the state. mayFill allows it to create the ballast file.
func (d *diskGuard) check(mayFill bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	at, err := d.space()
	if err != nil {
		if !d.unmeasurable {
			d.unmeasurable = true
			d.n.log.Warn("metastore: disk space monitoring unavailable", "err", err)
		}
		return
	}
	d.unmeasurable = false
	d.free.Store(at.Free)
	held := d.file != nil && d.file.Held()
	before := d.State()
	next, fill := d.marks.Next(before, at, held)
	d.state.Store(uint32(next))
	if fill && mayFill {
		if err := d.file.Fill(d.marks.Fit(at.Total).Size); err != nil {
			d.n.log.Warn("metastore: failed to create the ballast file", "err", err)
		}
	}
	if next == ballast.Full && held {
		d.drop()
	}
	if next == before {
		return
	}
	args := []any{"dir", d.n.cfg.DataDir, "state", next.String(), "free", at.Free}
	switch next {
	case ballast.OK:
		d.n.log.Info("metastore: disk space recovered", args...)
	case ballast.Low:
		d.n.log.Warn("metastore: disk space low", args...)
	default:
		d.n.log.Error("metastore: disk full or almost full", args...)
	}
}

// drop deletes the ballast. d.mu is held.
func (d *diskGuard) drop() {
	if err := d.file.Free(); err != nil {
		d.n.log.Error("metastore: disk full, failed to delete the ballast file", "err", err)
	}
}

// emergency deletes the ballast file after a write failed for lack of space. It returns false if
// there was no ballast file.
func (d *diskGuard) emergency() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.file == nil || !d.file.Held() {
		return false
	}
	d.drop()
	if before := ballast.State(d.state.Swap(uint32(ballast.Full))); before != ballast.Full {
		d.n.log.Error("metastore: disk full, ballast file deleted", "dir", d.n.cfg.DataDir)
	}
	wakeUp(d.wake)
	return true
}

// configure adapts Raft's election timeout and log length to the disk state.
func (d *diskGuard) configure(spawn func(func())) {
	n := d.n
	state := d.State()
	_, leads := n.leader() // a leader's heartbeats depend on the same timeout
	later, short := state != ballast.OK && !leads, state == ballast.Full
	if later == d.later && short == d.short {
		return
	}
	timeout := n.cfg.ElectionTimeout
	if later {
		timeout *= lowDiskTimeoutFactor
	}
	if !n.reconfigure(func(c *raft.ReloadableConfig) { c.HeartbeatTimeout, c.ElectionTimeout = timeout, timeout }) {
		return
	}
	if short && !d.short {
		// Do not wait for the result, which never comes if the disk hangs.
		spawn(func() { n.raft.Snapshot() })
	}
	d.later, d.short = later, short
}

// transferLeadership transfers leadership to an up-to-date voter with enough space, if this node leads and
// has low disk space.
func (d *diskGuard) transferLeadership(ctx context.Context, spawn func(func())) {
	now := d.n.cfg.Clock()
	_, leads := d.n.leader()
	triedRecently := d.offered != 0 && now-d.offered < int64(transferEvery)
	if d.State() == ballast.OK || !leads || triedRecently {
		return
	}
	d.offered = now
	spawn(func() {
		for _, v := range d.n.Voters() {
			if v.ID == d.n.cfg.ID || !v.Voting || ctx.Err() != nil {
				continue
			}
			st, err := d.n.askStatus(ctx, v.Addr)
			if err != nil || st.disk != ballast.OK || st.applied+caughtUp < d.n.Applied() {
				continue
			}
			d.n.log.Warn("metastore: disk space low, transferring leadership", "to", v.ID)
			d.n.offerLeadership(&Server{ID: v.ID, Addr: v.Addr})
			return
		}
	})
}

// retryingStore retries a write once if it failed for lack of space and the ballast file could be
// deleted. It never retries a failed fsync, which could report success for lost data. Retrying a
// write is safe: bbolt first writes a transaction's pages to unreferenced locations, and discards
// them if a write fails.
type retryingStore struct {
	logStore
	guard *diskGuard
}

func (s retryingStore) again(write func() error) error {
	err := write()
	if isDiskFull(err) && s.guard.emergency() {
		err = write()
	}
	return err
}

// isDiskFull reports whether err is ENOSPC from a write, as opposed to an fsync.
func isDiskFull(err error) bool {
	var at *fs.PathError
	return errors.As(err, &at) && at.Op == "write" && errors.Is(at.Err, syscall.ENOSPC)
}

// StoreLog implements raft.LogStore.
func (s retryingStore) StoreLog(l *raft.Log) error {
	return s.again(func() error { return s.logStore.StoreLog(l) })
}

// StoreLogs implements raft.LogStore.
func (s retryingStore) StoreLogs(l []*raft.Log) error {
	return s.again(func() error { return s.logStore.StoreLogs(l) })
}

// DeleteRange implements raft.LogStore.
func (s retryingStore) DeleteRange(from, to uint64) error {
	return s.again(func() error { return s.logStore.DeleteRange(from, to) })
}

// Set implements raft.StableStore.
func (s retryingStore) Set(key, val []byte) error {
	return s.again(func() error { return s.logStore.Set(key, val) })
}

// SetUint64 implements raft.StableStore.
func (s retryingStore) SetUint64(key []byte, val uint64) error {
	return s.again(func() error { return s.logStore.SetUint64(key, val) })
}
