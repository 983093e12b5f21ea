// SPDX-License-Identifier: MIT

// A restore needs the saved outbox of each receiver. With a distant database, one read after another would take minutes.

package mq

import (
	"context"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/orm"
)

const (
	// batchRows and batchBytes limit the rows that a restore holds while it reads their receivers.
	batchRows, batchBytes = 1000, 4 << 20
	// readsAtOnce gives the restore a fair part of the connections while players log in.
	readsAtOnce = 64
)

// restoredRow is a row of the backup.
type restoredRow struct {
	id      rowID
	message *backupMessage
}

// addAll restores the rows of a backup in their order.
func (r *restore) addAll(ctx context.Context, from backupStore) error {
	var batch []restoredRow
	size := 0
	err := from.each(ctx, r.head.Generation, func(id rowID, m *backupMessage) error {
		batch, size = append(batch, restoredRow{id, m}), size+len(m.Data)
		if len(batch) < batchRows && size < batchBytes {
			return nil
		}
		full := batch
		batch, size = nil, 0
		return r.addBatch(ctx, full)
	})
	if err != nil {
		return err
	}
	return r.addBatch(ctx, batch)
}

func (r *restore) addBatch(ctx context.Context, batch []restoredRow) error {
	r.readReceivers(ctx, batch)
	for _, row := range batch {
		if err := r.add(ctx, row.id, row.message); err != nil {
			return err
		}
	}
	return nil
}

// readReceivers reads the outboxes that add will need for a batch. add repeats a read that has failed.
func (r *restore) readReceivers(ctx context.Context, batch []restoredRow) {
	missing := make(map[troupe.Ref]bool)
	for _, row := range batch {
		s := r.streams[row.id.stream]
		if s == nil || classOf(row.message.Subject) != classMessage {
			continue
		}
		l := s.inEra(r.head.Ends[row.id.stream].Era).messageOf(recordOf(row.message.raw(row.id.seq)))
		_, known := r.outboxes[l.To]
		if !known && l.Invalid == "" && !r.isDoneByReader(row.id, &l) {
			missing[l.To] = true
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var reading sync.WaitGroup
	var mu sync.Mutex // guards r.outboxes
	slots := make(chan struct{}, readsAtOnce)
	for to := range missing {
		slots <- struct{}{}
		reading.Go(func() {
			defer func() { <-slots }()
			box, err := r.readOutbox(ctx, to)
			if err != nil {
				cancel()
				return
			}
			mu.Lock()
			defer mu.Unlock()
			r.outboxes[to] = box
		})
	}
	reading.Wait()
}

// outboxOf is readOutbox, with one read for each receiver.
func (r *restore) outboxOf(ctx context.Context, to troupe.Ref) (*orm.Outbox, error) {
	if box, known := r.outboxes[to]; known {
		return box, nil
	}
	box, err := r.readOutbox(ctx, to)
	if err == nil {
		r.outboxes[to] = box
	}
	return box, err
}

// readOutbox returns the saved outbox of a receiver, or nil if this version cannot read its document.
// The outbox has only its offsets, because the restore keeps it for each receiver.
func (r *restore) readOutbox(ctx context.Context, to troupe.Ref) (*orm.Outbox, error) {
	pacer, _ := troupe.Service[*memlimit.Pacer](r.q.node)
	if err := pacer.Begin(ctx, memlimit.Load); err != nil {
		return nil, err
	}
	defer pacer.End(memlimit.Load)
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()
	box, _, err := r.db.StoredOutbox(ctx, to)
	switch {
	case err == nil:
		return &orm.Outbox{In: box.In, Partitions: box.Partitions, InPartition: box.InPartition}, nil
	case isUnreadable(err):
		return nil, nil
	}
	return nil, err
}
