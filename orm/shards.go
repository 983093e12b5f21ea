// SPDX-License-Identifier: MIT

// Batches with rows on a failed shard. Those rows are treated as locked, but the store names them, so
// the rest of the batch is written at once, without a bisection.

package orm

import (
	"errors"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm/internal/shards"
)

// OnFailedShard implements private.Documents.
func (p privateDB) OnFailedShard(actor troupe.Ref) bool {
	failures := p.db.shardFailures
	if failures == nil || !failures.Any() {
		return false
	}
	key, err := p.db.keyOf(actor)
	return err == nil && failures.Affect(key)
}

// splitAtFailedShard separates the items that err has named. blocked is empty unless err is a shards.DownError.
func splitAtFailedShard[T any](items []T, err error, has func(item T, keys map[string]bool) bool) (blocked, others []T) {
	down := shards.Down(err)
	if down == nil {
		return nil, items
	}
	for _, item := range items {
		if has(item, down.Keys) {
			blocked = append(blocked, item)
		} else {
			others = append(others, item)
		}
	}
	return blocked, others
}

func (g Group) hasKey(keys map[string]bool) bool {
	return slices.ContainsFunc(g, func(w Write) bool { return keys[w.Key] })
}

func (j *job) hasKey(keys map[string]bool) bool {
	return j.writes().hasKey(keys) || slices.ContainsFunc(j.fences, func(in *install) bool { return keys[in.Key] })
}

func (j *txJob) hasKey(keys map[string]bool) bool { return j.group.hasKey(keys) }

// commitAroundFailedShard sets the jobs of a failed shard aside, and writes the others. It reports false if err
// has another cause.
func (db *DB) commitAroundFailedShard(jobs []*job, err error) bool {
	blocked, others := splitAtFailedShard(jobs, err, (*job).hasKey)
	if len(blocked) == 0 {
		return false
	}
	db.trouble.answered() // by the other shards
	for _, j := range blocked {
		j.metLock.Store(true)
	}
	db.queue.setAside(blocked, 0)
	if len(others) > 0 {
		db.commit(others)
	}
	return true
}

// saveAroundFailedShard is commitAroundFailedShard for transactions. Those of the failed shard end with err.
func (db *DB) saveAroundFailedShard(q *txQueue, batch []*txJob, err error) bool {
	blocked, others := splitAtFailedShard(batch, err, (*txJob).hasKey)
	if len(blocked) == 0 {
		return false
	}
	for _, j := range blocked {
		j.err = err
		if j.maybeSaved {
			j.err = errors.New(err.Error()) // ErrLocked would mean that the transaction is not committed
		}
		close(j.done)
	}
	if len(others) > 0 {
		db.saveTransactions(q, others)
	}
	return true
}
