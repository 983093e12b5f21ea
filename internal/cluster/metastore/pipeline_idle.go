// SPDX-License-Identifier: MIT

// Raft calls each pipeline every commitDelay, even if there is nothing to replicate. An idle
// pipeline blocks that call until the log grows, which saves the leader most of its wake-ups.

package metastore

import (
	"time"

	"github.com/hashicorp/raft"
)

// wakingLog is a Raft log that wakes the idle pipelines of t when it stores entries.
type wakingLog struct {
	*raft.LogCache
	t *netTransport
}

// StoreLog implements raft.LogStore.
func (w wakingLog) StoreLog(l *raft.Log) error { return w.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore.
func (w wakingLog) StoreLogs(logs []*raft.Log) error {
	if err := w.LogCache.StoreLogs(logs); err != nil || len(logs) == 0 {
		return err
	}
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	w.t.lastStored = logs[len(logs)-1].Index
	w.t.wakeLocked()
	return nil
}

// wakeLocked ends all calls of staysIdle.
func (t *netTransport) wakeLocked() {
	if t.wake != nil {
		close(t.wake)
		t.wake = nil
	}
}

// staysIdle waits for d and returns true. It returns false as soon as the log has an entry after
// index, or the transport is shut.
func (t *netTransport) staysIdle(index uint64, d time.Duration) bool {
	t.mu.Lock()
	if t.lastStored > index || t.open == nil {
		t.mu.Unlock()
		return false
	}
	if t.wake == nil {
		t.wake = make(chan struct{})
	}
	wake := t.wake
	t.mu.Unlock()

	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-wake:
		return false
	}
}
