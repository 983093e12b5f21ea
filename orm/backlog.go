// SPDX-License-Identifier: MIT

package orm

import (
	"cmp"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// Unsaved is an actor whose changes wait for the database.
type Unsaved struct {
	Owner troupe.Ref
	// Since is the time of the oldest unsaved change.
	Since time.Time
	// Docs and Bytes are the number and size of the waiting documents.
	Docs, Bytes int
	// Err is the error of the last attempt, or nil if no attempt has failed.
	Err error
}

// Unsaved returns up to n actors of this DB whose changes have waited longest, oldest first. Recent
// changes that have not been detected yet are not included; see Stats.Touched. Any goroutine may
// call it. It does not query the database.
func (db *DB) Unsaved(n int) []Unsaved {
	jobs := db.queue.oldestJobs(max(n, 0))
	list := make([]Unsaved, 0, len(jobs))
	for _, j := range jobs {
		list = append(list, Unsaved{Owner: j.unit.owner.Ref(), Since: j.since, Docs: j.ndocs, Bytes: j.bytes, Err: j.reason()})
	}
	return list
}

// waitingJob is a job with a copy of its number of documents, which may change
// once the queue is unlocked.
type waitingJob struct {
	*job
	ndocs int
}

// oldestJobs returns the n jobs with the oldest changes.
func (q *commitQueue) oldestJobs(n int) []waitingJob {
	q.mu.Lock()
	defer q.mu.Unlock()
	var all []waitingJob
	seen := make(map[*job]bool) // a prioritized job is in both lists
	cut := func() {
		slices.SortFunc(all, func(a, b waitingJob) int {
			return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.unit.key, b.unit.key))
		})
		all = all[:min(n, len(all))]
	}
	see := func(j *job) {
		if seen[j] {
			return
		}
		seen[j] = true
		if all = append(all, waitingJob{j, len(j.group)}); len(all) >= 2*n+64 {
			cut()
		}
	}
	for j := range q.taken {
		see(j)
	}
	for _, f := range []*fifo{&q.durable, &q.lazy} {
		for _, j := range f.jobs[f.head:] {
			if j != nil && j.place == placeQueued {
				see(j)
			}
		}
	}
	cut()
	return all
}
