// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

// runCommitter writes batches until Close.
func (db *DB) runCommitter() {
	defer db.done.Done()
	lastBatch := 0
	for {
		if db.ctx.Err() != nil {
			return
		}
		if lastBatch > 1 || db.queue.waiting() > 1 { // for a lone save, yielding would only wake a thread
			db.gather()
		}
		jobs := db.queue.take()
		if len(jobs) == 0 {
			select {
			case <-db.queue.more:
			case <-db.ctx.Done():
			}
			continue
		}
		lastBatch = len(jobs)
		next := time.Now().Add(db.cfg.CommitInterval)
		if current := dropSuperseded(jobs); len(current) > 0 {
			db.commit(current)
		}
		db.releaseDone(jobs)
		if pause := time.Until(next); pause > 0 && db.queue.docs() < db.cfg.MaxBatchDocs {
			db.sleep(pause)
		}
	}
}

// releaseDone removes the finished jobs from the queue's accounting. The
// unfinished ones have been set aside.
func (db *DB) releaseDone(jobs []*job) {
	db.queue.release(slices.DeleteFunc(jobs, func(j *job) bool { return !j.isDone() }))
}

// maxGather limits how often a committer yields the CPU before it takes a
// batch.
const maxGather = 32

// gather yields to runnable actors for as long as they add jobs to the next
// batch. The actors that a commit has just unblocked often save again at once,
// and a larger batch costs less per document. gather only yields; it never
// sleeps.
func (db *DB) gather() {
	for i, before := 0, 0; i < maxGather; i++ {
		n := db.queue.waiting()
		if n == before || n >= db.cfg.MaxBatchDocs {
			return
		}
		before = n
		runtime.Gosched()
	}
}

// dropSuperseded finishes the jobs of activations whose successor has loaded,
// and returns the others. It also keeps two jobs for one row out of a batch: a
// successor's job is queued only after its predecessor was marked.
func dropSuperseded(jobs []*job) []*job {
	var current []*job
	for _, j := range jobs {
		if j.isDone() {
			continue
		}
		if j.unit.superseded.Load() {
			j.finish(fmt.Errorf("save %s: %w", j.unit.key, ErrFenced))
			continue
		}
		current = append(current, j)
	}
	return current
}

// commit writes jobs, and retries them unchanged while the outcome is unknown
// (O3). If the database accepts other writes, the jobs themselves are the
// cause, and commit sets them aside for runAside.
func (db *DB) commit(jobs []*job) {
	defer db.trouble.begin()()
	for tries := 1; ; tries++ {
		err := db.try(jobs, db.cfg.SaveTimeout)
		if err == nil {
			return
		}
		if permanent(err) {
			db.trouble.answered()
			db.trouble.noteForbidden(err)
			db.isolate(jobs, err)
			return
		}
		if db.commitAroundFailedShard(jobs, err) {
			return
		}
		if locked(err) && db.commitLocked(jobs) {
			return
		}
		db.stats.add(CountRetries, 1)
		pause := backoff.Backoff{Min: db.cfg.RetryMin, Max: db.cfg.RetryMax}.Pause(tries - 1)
		if !errors.Is(err, shards.ErrInterrupted) {
			db.repeats.Error(db.log, "orm: save failed, retrying", "groups", len(jobs), "pause", pause, "err", err)
		}
		keepsFailing := tries > 1 || errors.Is(err, context.DeadlineExceeded)
		if keepsFailing && db.acceptsOtherWrites() {
			db.trouble.answered()
			if db.queue.setAside(jobs, maxAside) {
				return
			}
		}
		if !db.sleep(backoff.Jitter(pause)) {
			abandon(jobs, err)
			return
		}
	}
}

// abandon fails jobs that will not be retried because the DB is closing. err is
// the last error.
func abandon(jobs []*job, err error) {
	for _, j := range jobs {
		if !j.isDone() {
			j.finish(fmt.Errorf("%w: %w: %w", ErrClosed, ErrUnsaved, err))
		}
	}
}

// permanent reports whether the database will refuse the same write again.
func permanent(err error) bool { return errors.Is(err, ErrRefused) || errors.Is(err, ErrSchema) }

// isolate bisects a refused batch to find the faulty groups, so that one bad
// document does not block the others.
func (db *DB) isolate(jobs []*job, err error) {
	if len(jobs) == 1 {
		db.stats.add(CountRefused, 1)
		u := jobs[0].unit
		jobs[0].finish(err)
		u.reportUnsaved(err)
		u.list(time.Now()) // still dirty: try again later
		return
	}
	half := len(jobs) / 2
	db.commit(jobs[:half])
	db.commit(jobs[half:])
}

// try makes one attempt to write the unfinished jobs, and finishes them. If it
// returns an error, the jobs that it has sent remain unfinished.
func (db *DB) try(jobs []*job, timeout time.Duration) (err error) {
	if slices.ContainsFunc(jobs, (*job).isDone) {
		jobs = slices.DeleteFunc(slices.Clone(jobs), (*job).isDone)
	}
	defer func() {
		if err != nil {
			for _, j := range jobs {
				j.failed(err)
			}
			if len(jobs) == 1 {
				jobs[0].metLock.Store(locked(err))
			}
		}
	}()
	if jobs, err = db.installFirst(jobs); err != nil || len(jobs) == 0 {
		return err
	}
	groups := make([]Group, len(jobs))
	for i, j := range jobs {
		groups[i] = j.writes()
	}
	ctx, cancel := context.WithTimeout(WithNoLockWait(db.ctx), timeout)
	defer cancel()
	start := time.Now()
	outcomes, err := db.store.Save(ctx, groups)
	if err == nil && len(outcomes) != len(jobs) {
		err = fmt.Errorf("orm: store returned %d outcomes for %d groups", len(outcomes), len(jobs))
	}
	if err != nil {
		return err
	}
	db.trouble.answered()
	db.account(jobs, outcomes, start)
	db.queue.release(jobs) // first, so that an actor that reads Stats after Save sees current values
	for i, j := range jobs {
		if outcomes[i] == Saved {
			j.finish(nil)
			continue
		}
		j.unit.fenced()
		j.finish(fmt.Errorf("save %s: %w", j.unit.key, ErrFenced))
	}
	return nil
}

// account counts a confirmed transaction that began at start.
func (db *DB) account(jobs []*job, outcomes []Outcome, start time.Time) {
	now := time.Now()
	docs, bytes := 0, 0
	for i, j := range jobs {
		if outcomes[i] != Saved {
			db.stats.add(CountFenced, 1)
			continue
		}
		docs += len(j.group)
		bytes += j.bytes
		db.cfg.Metrics.Observe(SampleQueueSeconds, now.Sub(j.since).Seconds())
	}
	db.stats.saved(docs, bytes, now.Sub(start))
}

// sleep pauses for d. It reports false if the DB's context ends first.
func (db *DB) sleep(d time.Duration) bool { return sleep.Unless(db.ctx.Done(), d) }
