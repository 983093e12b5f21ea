// SPDX-License-Identifier: MIT

// Group commit of transactions.

package orm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// txQueue holds the groups of transactions until a writer takes a batch of them. The writers
// wait between batches, because a new goroutine would have to grow its stack for each commit.
//
// Transactions cannot use the commitQueue, which repeats a write and ends the owner of a fenced one
// (O3). After a lost reply, Fenced may mean that the group was committed and that a participant has
// written again since.
type txQueue struct {
	mu     sync.Mutex
	more   sync.Cond // signaled for each new job, and by shut
	closed bool
	jobs   []*txJob
	// retries have met a locked row. Each is written alone, in turns with batches of jobs.
	retries   []*txJob
	retryNext bool
	// took has the durations of the last two commits. The later one ended at measured.
	took     [2]time.Duration
	measured time.Time
}

// txJob is the group of one transaction. err is written before done is closed.
type txJob struct {
	group Group
	docs  int // the writes that are not history
	bytes int
	// maybeSaved is set when the database has refused the job's batch. Other shards may have committed their part.
	maybeSaved bool
	done       chan struct{}
	err        error
}

var errGroupFenced = fmt.Errorf("%w: a participant has moved or timed out, or the participants use different databases", ErrFenced)

// commitTransaction writes the prepared writes as one group. After an error the outcome is unknown,
// unless sent is false.
func (db *DB) commitTransaction(ctx context.Context, q *txQueue, prepared [][]byte, awaitLocks bool) (sent bool, err error) {
	group, err := db.parseGroup(prepared)
	if err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return false, err
	}
	sent, err = db.queueTransaction(ctx, group, q, &q.jobs)
	if awaitLocks {
		err = whileLocked(ctx.Done(), err, func() (failed error) {
			sent, failed = db.queueTransaction(ctx, group, q, &q.retries)
			if !sent && ctx.Err() != nil {
				return err
			}
			return failed
		})
	}
	if errors.Is(err, errGroupFenced) {
		db.stats.add(CountFenced, 1)
	}
	return sent && !locked(err), err
}

// queueTransaction adds a group to one of the lists of q, and waits for one attempt.
func (db *DB) queueTransaction(ctx context.Context, group Group, q *txQueue, list *[]*txJob) (sent bool, err error) {
	j := &txJob{group: group, done: make(chan struct{})}
	for i := range group {
		j.bytes += len(group[i].Data) + writeOverheadBytes
		if group[i].Mode == Update {
			j.docs++
		}
	}
	if !q.push(j, list) {
		return false, ErrClosed
	}
	select {
	case <-j.done:
		return true, j.err
	case <-ctx.Done():
		return !q.remove(j, list), ctx.Err()
	}
}

// startTransactionWriters starts the writers of q, which end after q.shut.
func (db *DB) startTransactionWriters(q *txQueue, writers int) {
	q.more.L = &q.mu
	for range writers {
		db.done.Go(func() { db.runTransactionWriter(q) })
	}
}

// push queues j. It reports false after shut.
func (q *txQueue) push(j *txJob, list *[]*txJob) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return false
	}
	*list = append(*list, j)
	q.more.Signal()
	return true
}

// shut refuses further jobs. The writers finish the queued ones.
func (q *txQueue) shut() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	q.more.Broadcast()
}

// remove reports whether j was still waiting.
func (q *txQueue) remove(j *txJob, list *[]*txJob) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(*list, j)
	if i >= 0 {
		*list = slices.Delete(*list, i, i+1)
	}
	return i >= 0
}

// take waits for the next batch. It returns nil if the queue is shut and empty.
//
// Two groups can contain the same row, if the row's owner has resolved the first as not committed
// and has begun the second. Store.Save does not allow them in one batch.
func (q *txQueue) take(maxDocs, maxBytes int) (batch []*txJob) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.jobs) == 0 && len(q.retries) == 0 {
		if q.closed {
			return nil
		}
		q.more.Wait()
	}
	q.retryNext = !q.retryNext
	if len(q.retries) > 0 && (q.retryNext || len(q.jobs) == 0) {
		batch = append(batch, q.retries[0])
		q.retries = slices.Delete(q.retries, 0, 1)
		return batch
	}
	rows, bytes := make(map[rowKey]bool, min(2*len(q.jobs), maxDocs)), 0 // most groups have two rows
	taken := func(w Write) bool { return rows[rowKey{w.Table.Name, w.Key}] }
	for _, j := range q.jobs {
		if len(batch) > 0 && (len(rows)+len(j.group) > maxDocs || bytes+j.bytes > maxBytes || slices.ContainsFunc(j.group, taken)) {
			break
		}
		for _, w := range j.group {
			rows[rowKey{w.Table.Name, w.Key}] = true
		}
		batch, bytes = append(batch, j), bytes+j.bytes
	}
	q.jobs = slices.Delete(q.jobs, 0, len(batch))
	return batch
}

func (db *DB) runTransactionWriter(q *txQueue) {
	for {
		batch := q.take(db.cfg.MaxBatchDocs, db.cfg.MaxBatchBytes)
		if len(batch) == 0 {
			return
		}
		db.saveTransactions(q, batch)
	}
}

// saveTransactions writes a batch and finishes its jobs. It splits a batch that the database has
// refused or that has a locked row, so that only the transaction at fault fails.
func (db *DB) saveTransactions(q *txQueue, batch []*txJob) {
	outcomes, err := db.tryTransactions(q, batch)
	if db.saveAroundFailedShard(q, batch, err) {
		return
	}
	if half := len(batch) / 2; half > 0 && (permanent(err) || locked(err)) {
		for _, j := range batch {
			j.maybeSaved = j.maybeSaved || permanent(err)
		}
		db.saveTransactions(q, batch[:half])
		db.saveTransactions(q, batch[half:])
		return
	}
	if permanent(err) {
		db.stats.add(CountRefused, 1)
	}
	for i, j := range batch {
		if j.err = err; err == nil && outcomes[i] != Saved {
			j.err = errGroupFenced
		}
		close(j.done)
	}
}

// tryTransactions writes a batch once. A failure is not reported as an outage: the participants
// resolve, and report one if that fails too.
func (db *DB) tryTransactions(q *txQueue, batch []*txJob) ([]Outcome, error) {
	groups := make([]Group, len(batch))
	for i, j := range batch {
		groups[i] = j.group
	}
	ctx, cancel := context.WithTimeout(WithLockLimit(WithNoLockWait(db.ctx), transactionLockLimit), db.cfg.SaveTimeout)
	defer cancel()
	start := time.Now()
	outcomes, err := db.store.Save(ctx, groups)
	if err != nil {
		return nil, fmt.Errorf("write to the database: %w", err)
	}
	if len(outcomes) != len(groups) {
		return nil, fmt.Errorf("orm: store returned %d outcomes for %d groups", len(outcomes), len(groups))
	}
	db.trouble.answered()
	docs, bytes, took := 0, 0, time.Since(start)
	for i, j := range batch {
		if outcomes[i] == Saved {
			docs, bytes = docs+j.docs, bytes+j.bytes
		}
	}
	db.stats.saved(docs, bytes, took)
	q.observe(took)
	return outcomes, nil
}

// latencyExpiry is how long a measured duration of commits is valid. Without an expiry, a long
// duration could refuse all the transactions that would lower it.
const latencyExpiry = time.Second

func (q *txQueue) observe(took time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.took = [2]time.Duration{q.took[1], took}
	q.measured = time.Now()
}

// latency returns the shorter duration of the last two commits, or 0. An average would keep
// refusing transactions for seconds after a single stall of the database.
func (q *txQueue) latency() time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Since(q.measured) > latencyExpiry {
		return 0
	}
	return min(q.took[0], q.took[1])
}
