// SPDX-License-Identifier: MIT

// Rows that another database session has locked. DB does not wait for them in the database, because
// that would hold up a writer, a connection and the rest of the batch. It splits the batch, and
// polls with the part that is locked.

package orm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/txn"
)

// ErrLocked means that another database session holds a lock on a row or on its table. A store
// returns it only if it has applied no group in part and, under a LockLimit, none at all.
var ErrLocked = txn.ErrLocked

type noLockWaitKey struct{}

// WithNoLockWait returns a context for which NoLockWait is true. It is for tests of stores.
func WithNoLockWait(ctx context.Context) context.Context {
	return context.WithValue(ctx, noLockWaitKey{}, true)
}

// NoLockWait reports whether the Store.Save or FenceLater.Install that got ctx should fail with
// ErrLocked instead of waiting for a row lock. A store that waits anyway is correct, but one locked
// row then delays the writes of other actors.
func NoLockWait(ctx context.Context) bool { return ctx.Value(noLockWaitKey{}) != nil }

const (
	// lockRetryLimit is how long a transaction or a fence waits for a lock, and
	// how long a save waits before it is reported.
	lockRetryLimit = txn.LockTimeout
	// minLockPause and maxLockPause bound the time between two attempts on a locked row.
	minLockPause = txn.MinLockPause
	maxLockPause = txn.MaxLockPause
)

func locked(err error) bool { return errors.Is(err, ErrLocked) }

// whileLocked repeats try while err is ErrLocked, for lockRetryLimit or until
// end is closed. It returns the last error.
func whileLocked(end <-chan struct{}, err error, try func() error) error {
	start := time.Now()
	pauses := backoff.Backoff{Min: minLockPause, Max: maxLockPause}
	for locked(err) && time.Since(start) < lockRetryLimit {
		if !sleep.Unless(end, pauses.Next()) {
			break
		}
		err = try()
	}
	return err
}

// commitLocked handles a batch of saves that has failed with ErrLocked. It
// reports false if the caller must retry the batch, because the database
// accepts no writes at all.
func (db *DB) commitLocked(jobs []*job) bool {
	suspects, others := jobs, []*job(nil)
	if slices.ContainsFunc(jobs, (*job).wasLocked) { // these jobs are the likely cause, so skip the bisection
		suspects = slices.DeleteFunc(slices.Clone(jobs), func(j *job) bool { return !j.wasLocked() })
		others = slices.DeleteFunc(slices.Clone(jobs), (*job).wasLocked)
	} else if half := len(jobs) / 2; half > 0 {
		db.commit(jobs[:half])
		db.commit(jobs[half:])
		return true
	}
	for _, j := range suspects {
		j.metLock.Store(true)
	}
	aside := db.queue.setAside(suspects, maxAside)
	if !aside && db.acceptsOtherWrites() {
		aside = db.queue.setAside(suspects, 0)
	}
	if aside && len(others) > 0 {
		db.commit(others)
	}
	return aside
}

// wasLocked reports whether j has a fence whose previous attempt ended with
// ErrLocked.
func (j *job) wasLocked() bool {
	return slices.ContainsFunc(j.fences, func(in *install) bool { return in.wasLocked })
}

// installLocked handles a batch of fences that has failed with ErrLocked. A
// fence whose row stays locked is left to its owner's next group. The retries
// run on new goroutines, because other loads wait for the fencer's goroutine.
// Adding to db.done is safe, because the caller is itself counted there.
func (db *DB) installLocked(batch []*install, timeout time.Duration, err error) {
	if half := len(batch) / 2; half > 0 {
		db.done.Go(func() { db.install(batch[:half], timeout) })
		db.done.Go(func() { db.install(batch[half:], timeout) })
		return
	}
	batch[0].metLock.Store(true)
	db.done.Go(func() {
		if err := whileLocked(db.quit, err, func() error { return db.installOnce(batch, timeout) }); err != nil {
			db.fences.finish(batch[0], fmt.Errorf("%w: %w", errNotInstalled, err))
		}
	})
}
