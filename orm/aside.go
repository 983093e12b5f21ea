// SPDX-License-Identifier: MIT

// Retries of groups that fail while the database accepts other writes, for
// example because another session has locked a row. A committer sets such
// groups aside and continues with its next batch. One goroutine, runAside,
// retries them, so that one failing row does not delay the saves of other
// actors.

package orm

import (
	"context"
	"math"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
)

// maxAside is the number of set-aside jobs at which setAside refuses more. A
// database that accepts almost no writes therefore still builds a backlog,
// which stops new loads.
const maxAside = 100

// asideTimeout limits an attempt with several groups, because the faulty group
// may block the write.
const asideTimeout = 2 * time.Second

// setAside hands jobs over to runAside. It reports false if limit or more jobs
// are already set aside. A limit of 0 means no limit.
func (q *commitQueue) setAside(jobs []*job, limit int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if limit > 0 && len(q.aside) >= limit {
		return false
	}
	for _, j := range jobs {
		switch j.place {
		case placeTaken:
			q.asideLocked(j)
		case placeRetried:
			q.backLocked(j)
		}
	}
	signal(q.asideMore)
	return true
}

func (q *commitQueue) asideLocked(j *job) {
	q.taken[j] = struct{}{}
	q.asideBytes += j.bytes
	q.uncountLazyLocked(j)
	q.backLocked(j)
}

func (q *commitQueue) backLocked(j *job) {
	j.place = placeAside
	q.aside = append(q.aside, j)
}

// retry takes up to n of the jobs that were set aside.
func (q *commitQueue) retry(n int) (jobs []*job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	taken := 0
	for _, j := range q.aside {
		if len(jobs) == n {
			break
		}
		taken++
		if j.place == placeAside {
			j.place = placeRetried
			jobs = append(jobs, j)
		}
	}
	if q.aside = q.aside[taken:]; len(q.aside) == 0 {
		q.aside = nil
	}
	return jobs
}

// asideLen returns an upper bound of the number of jobs that are set aside.
func (q *commitQueue) asideLen() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.aside)
}

// putBack appends the unfinished jobs of a failed retry to the set-aside jobs.
func (q *commitQueue) putBack(jobs []*job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, j := range jobs {
		if j.place != placeRetried || j.isDone() {
			continue
		}
		if next := j.then; next != nil { // next is newer and includes all documents of j
			j.then = nil
			q.asideLocked(next)
			q.dropLocked(j)
			j.group = nil
			close(j.done)
			continue
		}
		q.backLocked(j)
	}
}

// runAside retries the set-aside jobs until Close. Typical causes are a row
// that another session has locked, and a permanent error that the store does
// not classify as permanent. runAside halves its batch after a failure and
// doubles it after a success, so that healthy jobs get separated from faulty
// ones.
func (db *DB) runAside() {
	defer db.done.Done()
	size, pauses := 1, backoff.Backoff{Min: db.cfg.RetryMin, Max: db.cfg.RetryMax}
	for db.ctx.Err() == nil {
		jobs := db.queue.retry(size)
		begun, wait := time.Now(), time.Duration(0)
		switch err := db.tryAside(jobs); {
		case len(jobs) == 0:
			wait = time.Hour // setAside ends the wait
		case err == nil:
			size = min(2*size, db.cfg.MaxBatchDocs)
			pauses.Reset()
		case locked(err): // the attempt is cheap, so retry each row soon
			size, wait = max(1, len(jobs)/2), min(pauses.Next(), maxLockPause/time.Duration(max(1, db.queue.asideLen())))
		default:
			size, wait = max(1, len(jobs)/2), pauses.Next()
			if len(jobs) == 1 { // leave time for the owner to replace the job; see follow
				wait = max(wait, min(time.Since(begun), db.cfg.RetryMax))
			}
		}
		if wait > 0 && db.awaitAside(wait) {
			size = max(1, db.cfg.MaxBatchDocs/2)
			pauses.Reset()
		}
	}
}

// awaitAside waits up to d for more jobs to be set aside, and reports whether
// any were.
func (db *DB) awaitAside(d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-db.queue.asideMore:
		return true
	case <-t.C:
	case <-db.ctx.Done():
	}
	return false
}

// tryAside writes jobs once, and returns an error if their outcome is not known.
func (db *DB) tryAside(jobs []*job) error {
	defer db.releaseDone(jobs)
	current := dropSuperseded(jobs)
	timeout := db.cfg.SaveTimeout
	if len(current) > 1 {
		timeout = min(timeout, asideTimeout)
	}
	for _, j := range current {
		if j.retried.IsZero() {
			j.retried = time.Now()
		}
	}
	err := db.try(current, timeout)
	switch {
	case err == nil:
		return nil
	case permanent(err):
		db.isolate(current, err)
		return nil
	case len(current) == 1 && db.mustAbandon(current[0], err, timeout):
		db.lost.add(current[0].unit, err)
		abandon(current, err)
		return nil
	}
	db.stats.add(CountRetries, 1)
	if len(current) == 1 && (!locked(err) || time.Since(current[0].since) >= db.cfg.FlushEvery+lockRetryLimit) {
		current[0].unit.reportUnsaved(err)
	}
	db.queue.putBack(current)
	return err
}

// mustAbandon reports whether Close should stop waiting for a job that has
// failed with err. A job with a locked row is retried for timeout first.
func (db *DB) mustAbandon(j *job, err error, timeout time.Duration) bool {
	waitsForLock := locked(err) && time.Since(j.retried) < timeout
	return db.isClosed() && !waitsForLock && db.acceptsOtherWrites()
}

// abandonAside fails the jobs that remain after runAside has ended.
func (db *DB) abandonAside() {
	jobs := db.queue.retry(math.MaxInt)
	abandon(jobs, db.ctx.Err())
	db.releaseDone(jobs)
}

// acceptsOtherWrites reports whether the database accepts an unrelated write.
// It blocks for up to asideTimeout.
func (db *DB) acceptsOtherWrites() bool {
	ctx, cancel := context.WithTimeout(db.ctx, asideTimeout)
	defer cancel()
	return db.CheckSave(ctx) == nil
}
