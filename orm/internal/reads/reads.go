// SPDX-License-Identifier: MIT

// Package reads lets concurrent reads of a table share a request to the database.
//
// A read is sent at once unless its table is busy. Otherwise it waits for the next batch. It never joins a
// request that has been sent, so it sees every write that was committed before its call.
//
// A table gets at most half of the connections, so a locked table does not delay the others. A row that is
// too large for its batch, or that makes the batch fail, is read again in smaller batches, and finally alone.
package reads

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const (
	// maxRows and maxBytes bound a batch. Each row may use an equal part of the bytes.
	maxRows  = 256
	maxBytes = 4 << 20
	// A table is busy with busyAt requests. It then starts another for a full batch, or maxDelay after
	// the latest, so that reads pass a slow request.
	busyAt   = 2
	maxDelay = 20 * time.Millisecond
	// splitInto is the number of batches that replace a failed batch.
	splitInto = 4
	// keptQueues bounds the memory for callers that create an orm.Table for each read.
	keptQueues = 256
)

// Database has the requests of a store. They must return when their context ends.
type Database struct {
	// One is orm.FenceLater.Read in a request of its own.
	One func(ctx context.Context, t *orm.Table, key string) (orm.Row, error)
	// Many returns the rows that exist, without the data of those above maxSize bytes. Keys can repeat.
	Many func(ctx context.Context, t *orm.Table, keys []string, maxSize int) (Rows, error)
	// Conns returns the current limit of the connections for reads. Zero means no limit.
	Conns func() int
}

// Batcher combines the reads of one store. It is safe for concurrent use.
type Batcher struct {
	db      Database
	ctx     context.Context // ends in Close, while mu is held
	cancel  context.CancelFunc
	senders sync.WaitGroup

	mu     sync.Mutex // also for the queues, their reads and their batches
	queues map[*orm.Table]*queue
}

// New returns a Batcher. The caller must call Close.
func New(db Database) *Batcher {
	ctx, cancel := context.WithCancel(context.Background())
	return &Batcher{db: db, ctx: ctx, cancel: cancel, queues: make(map[*orm.Table]*queue)}
}

// Close fails the waiting reads, cancels the batches, and waits for their end.
func (b *Batcher) Close() {
	b.mu.Lock()
	b.cancel()
	for _, q := range b.queues {
		if q.timer != nil {
			q.timer.Stop()
		}
		b.dispatch(q)
	}
	b.mu.Unlock()
	b.senders.Wait()
}

// Read implements orm.FenceLater.Read. Heartbeats and probes never wait for other reads.
func (b *Batcher) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if conns.IsReserved(ctx) {
		return b.db.One(ctx, t, key)
	}
	q, r := b.enter(t, key)
	if r == nil {
		defer b.endRequest(q)
		return b.db.One(ctx, t, key)
	}
	select {
	case <-r.done:
		return r.row, r.err
	case <-ctx.Done():
		b.abandon(q, r)
		return orm.Row{}, ctx.Err()
	}
}

// enter queues a read. If it returns no read, the caller must send its own request, and then call endRequest.
func (b *Batcher) enter(t *orm.Table, key string) (*queue, *read) {
	b.mu.Lock()
	defer b.mu.Unlock()
	q := b.queues[t]
	if q == nil {
		b.forgetIdleQueues()
		q = &queue{table: t}
		b.queues[t] = q
	}
	if q.waiting.Len() == 0 && q.requests < busyAt && b.hasConnection(q) {
		q.startRequest()
		return q, nil
	}
	r := &read{key: key, maxBatch: maxRows, done: make(chan struct{})}
	r.place = q.waiting.PushBack(r)
	b.dispatch(q)
	return q, r
}

func (b *Batcher) forgetIdleQueues() {
	if len(b.queues) >= keptQueues {
		maps.DeleteFunc(b.queues, func(_ *orm.Table, q *queue) bool { return q.requests == 0 && q.waiting.Len() == 0 })
	}
}

func (b *Batcher) hasConnection(q *queue) bool {
	if q.requests == 0 {
		return true
	}
	limit := b.db.Conns()
	return limit == 0 || q.requests < limit/2
}

func (b *Batcher) endRequest(q *queue) {
	b.mu.Lock()
	defer b.mu.Unlock()
	q.requests--
	b.dispatch(q)
}

func (b *Batcher) abandon(q *queue, r *read) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r.abandoned = true
	if r.batch == nil {
		q.waiting.Remove(r.place)
		return
	}
	r.batch.callers--
	if r.batch.callers == 0 {
		r.batch.cancel()
	}
}

// dispatch starts the batches that are due. The caller holds mu.
func (b *Batcher) dispatch(q *queue) {
	if b.ctx.Err() != nil {
		q.failAll(orm.ErrClosed)
	}
	for q.waiting.Len() > 0 && b.hasConnection(q) {
		if delay := q.delay(); delay > 0 {
			b.dispatchAfter(q, delay)
			return
		}
		ctx, cancel := context.WithCancel(b.ctx)
		reads := q.take(cancel)
		q.startRequest()
		b.senders.Go(func() {
			defer cancel()
			defer b.endRequest(q)
			b.send(ctx, q, reads)
		})
	}
}

func (b *Batcher) dispatchAfter(q *queue, delay time.Duration) {
	if q.timer != nil {
		q.timer.Reset(delay)
		return
	}
	q.timer = time.AfterFunc(delay, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.dispatch(q)
	})
}

// send finishes each read, or queues it again for a smaller batch.
func (b *Batcher) send(ctx context.Context, q *queue, reads []*read) {
	if len(reads) == 1 {
		reads[0].finish(b.db.One(ctx, q.table, reads[0].key))
		return
	}
	keys := make([]string, len(reads))
	for i, r := range reads {
		keys[i] = r.key
	}
	maxSize := maxBytes / len(keys)
	rows, err := b.db.Many(ctx, q.table, keys, maxSize)
	switch {
	case err == nil:
		b.requeue(q, deliver(reads, rows, maxSize))
	case b.isReadable(ctx, q.table):
		for _, r := range reads {
			r.maxBatch = max(len(reads)/splitInto, 1)
		}
		b.requeue(q, reads)
	default:
		for _, r := range reads {
			r.finish(orm.Row{}, err)
		}
	}
}

// isReadable distinguishes a fault of one row or connection from a fault of the table or the server.
func (b *Batcher) isReadable(ctx context.Context, t *orm.Table) bool {
	const unusedKey = ""
	_, err := b.db.One(ctx, t, unusedKey)
	return err == nil
}

// deliver finishes the reads whose rows are complete or missing, and returns the others.
func deliver(reads []*read, rows Rows, maxSize int) (tooLarge []*read) {
	var complete []*read
	seen := make(map[string]bool, len(reads))
	for _, r := range reads {
		row := rows[r.key]
		if row.Size > maxSize {
			r.maxBatch = max(maxBytes/row.Size, 1)
			tooLarge = append(tooLarge, r)
			continue
		}
		r.row = row.Row
		r.row.Key = r.key
		if seen[r.key] { // each caller owns its data
			r.row.Data = bytes.Clone(row.Data)
		}
		seen[r.key] = true
		complete = append(complete, r)
	}
	for _, r := range complete {
		close(r.done)
	}
	return tooLarge
}

// requeue puts reads before those that have arrived later.
func (b *Batcher) requeue(q *queue, reads []*read) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, r := range slices.Backward(reads) {
		if !r.abandoned {
			r.batch = nil
			r.place = q.waiting.PushFront(r)
		}
	}
}
