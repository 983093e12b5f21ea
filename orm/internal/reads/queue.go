// SPDX-License-Identifier: MIT

package reads

import (
	"container/list"
	"context"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// read is a call that waits in a queue, or for its batch.
type read struct {
	key       string
	maxBatch  int           // the most rows of a batch that it may join
	place     *list.Element // in the queue, while batch is nil
	batch     *batch
	abandoned bool

	done chan struct{} // closed after row and err are set
	row  orm.Row
	err  error
}

func (r *read) finish(row orm.Row, err error) {
	r.row, r.err = row, err
	close(r.done)
}

// batch is a request for waiting reads. It is canceled when its last caller has left.
type batch struct {
	callers int
	cancel  context.CancelFunc
}

// queue has the reads of one table.
type queue struct {
	table     *orm.Table
	waiting   list.List // of *read
	requests  int       // in progress
	lastStart time.Time
	timer     *time.Timer // for maxDelay; nil until it is needed
}

func (q *queue) startRequest() {
	q.requests++
	q.lastStart = time.Now()
}

// first returns the next read. The queue must not be empty.
func (q *queue) first() *read { return q.waiting.Front().Value.(*read) }

// delay returns how long the next batch may still wait for the end of a request.
func (q *queue) delay() time.Duration {
	isFull := q.waiting.Len() >= q.first().maxBatch
	if isFull || q.requests < busyAt {
		return 0
	}
	return maxDelay - time.Since(q.lastStart)
}

// take removes the reads of the next batch, whose request ends with cancel.
func (q *queue) take(cancel context.CancelFunc) []*read {
	next, limit := &batch{cancel: cancel}, min(q.waiting.Len(), maxRows)
	reads := make([]*read, 0, limit)
	for q.waiting.Len() > 0 {
		r := q.first()
		limit = min(limit, r.maxBatch)
		if len(reads) >= limit {
			break
		}
		q.waiting.Remove(r.place)
		r.batch = next
		reads = append(reads, r)
	}
	next.callers = len(reads)
	return reads
}

func (q *queue) failAll(err error) {
	for q.waiting.Len() > 0 {
		r := q.first()
		q.waiting.Remove(r.place)
		r.finish(orm.Row{}, err)
	}
}
