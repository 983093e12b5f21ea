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

// A voter looks at the volume of its data directory. With little room left it does
// not want to lead: a leader gives its place to a voter that has room, and others
// stand before it does. When there is next to none, the ballast is deleted, and a
// snapshot makes the log short, whose file never shrinks but has room in it then.
//
// Raft has no way to forbid a voter to stand. If all have little room, one of them
// leads all the same.

const (
	lookEvery = time.Second
	// lowPatience is how many times longer than others a voter with little room
	// waits for a leader before it stands.
	lowPatience = 4
	// fullTrailing is how many entries a log keeps behind its snapshot on a full
	// disk: voters that are further behind are sent the snapshot.
	fullTrailing = 64
	// giveAwayEvery lies between two tries to give leadership away.
	giveAwayEvery = 5 * time.Second
)

// diskGuard is the voter's look at its disk.
type diskGuard struct {
	n     *Node
	marks ballast.Marks
	space func() (ballast.Space, error)
	wake  chan struct{} // look now

	mu   sync.Mutex // one look at a time; guards file and blind
	file *ballast.File

	state atomic.Uint32 // a ballast.State
	free  atomic.Int64

	// runDisk's own.
	blind   bool // the volume cannot be looked at; told once
	later   bool // raft is configured to stand later
	short   bool // raft is configured to keep a short log
	offered int64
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

// soon makes runDisk look now.
func (d *diskGuard) soon() {
	if d != nil {
		wakeUp(d.wake)
	}
}

// runDisk looks every second until ctx ends.
func (d *diskGuard) runDisk(ctx context.Context, spawn func(func())) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		d.look(true)
		d.configure(spawn)
		d.giveAway(ctx, spawn)
		select {
		case <-tick.C:
		case <-d.wake:
		case <-ctx.Done():
			return
		}
	}
}

// look takes the present state; mayFill allows it to make the ballast.
func (d *diskGuard) look(mayFill bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	at, err := d.space()
	if err != nil {
		if !d.blind {
			d.blind = true
			d.n.log.Warn("metastore: disk space monitoring unavailable", "err", err)
		}
		return
	}
	d.blind = false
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

// emergency is called with a write that the disk had no room for. It reports
// whether there is room now.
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

// configure tells raft how much it wants to lead, and how long a log to keep.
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
		timeout *= lowPatience
	}
	if !n.reconfigure(func(c *raft.ReloadableConfig) { c.HeartbeatTimeout, c.ElectionTimeout = timeout, timeout }) {
		return
	}
	if short && !d.short {
		// Its result is seen at the next look. With a hanging disk there is none.
		spawn(func() { n.raft.Snapshot() })
	}
	d.later, d.short = later, short
}

// giveAway offers leadership to a voter that has room.
func (d *diskGuard) giveAway(ctx context.Context, spawn func(func())) {
	now := d.n.cfg.Clock()
	_, leads := d.n.leader()
	if d.State() == ballast.OK || !leads || d.offered != 0 && now-d.offered < int64(giveAwayEvery) {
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
			d.n.raft.LeadershipTransferToServer(raft.ServerID(v.ID), raft.ServerAddress(v.Addr))
			return
		}
	})
}

// roomyStore tries a write again that the disk had no room for, once, when the
// ballast has made some. That is not trying a failed fsync again, which could lose
// what it seems to keep: bolt writes the pages of a transaction first, where
// nothing refers to them yet, and drops them when a write fails.
type roomyStore struct {
	logStore
	guard *diskGuard
}

func (s roomyStore) again(write func() error) error {
	err := write()
	if noRoom(err) && s.guard.emergency() {
		err = write()
	}
	return err
}

// noRoom reports whether err is that of a write, and not of an fsync, to a full
// volume.
func noRoom(err error) bool {
	var at *fs.PathError
	return errors.As(err, &at) && at.Op == "write" && errors.Is(at.Err, syscall.ENOSPC)
}

// StoreLog implements raft.LogStore.
func (s roomyStore) StoreLog(l *raft.Log) error {
	return s.again(func() error { return s.logStore.StoreLog(l) })
}

// StoreLogs implements raft.LogStore.
func (s roomyStore) StoreLogs(l []*raft.Log) error {
	return s.again(func() error { return s.logStore.StoreLogs(l) })
}

// DeleteRange implements raft.LogStore.
func (s roomyStore) DeleteRange(from, to uint64) error {
	return s.again(func() error { return s.logStore.DeleteRange(from, to) })
}

// Set implements raft.StableStore.
func (s roomyStore) Set(key, val []byte) error {
	return s.again(func() error { return s.logStore.Set(key, val) })
}

// SetUint64 implements raft.StableStore.
func (s roomyStore) SetUint64(key []byte, val uint64) error {
	return s.again(func() error { return s.logStore.SetUint64(key, val) })
}
