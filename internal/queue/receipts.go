// SPDX-License-Identifier: MIT

// The comparison of receipts with the saved outboxes of their senders (L1).

package queue

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	releaseEvery = 2 * time.Second
	// maxReleasedRows bounds one comparison.
	maxReleasedRows = 1024
	// outboxReadsAtOnce leaves the players most of the database's connections.
	outboxReadsAtOnce = 32
)

// releaseReceipts returns when the partition has ended.
func (p *partition) releaseReceipts() {
	for pause := releaseEvery; sleep.For(p.ctx, pause); {
		var rows []*storedReceipts
		p.inspect(func(s *state) { rows = s.dueReceipts(time.Now(), maxReleasedRows) })
		if pause = releaseEvery; len(rows) == 0 {
			continue
		}
		mayBeUnsent := p.readOutboxes(p.ctx, rows)
		err := p.commit(p.ctx, func(s *state) error {
			s.release(rows, mayBeUnsent, time.Now())
			return nil
		})
		if err == nil && len(rows) == maxReleasedRows {
			pause = 0
		}
	}
}

// readOutboxes returns the function for state.release. Normally one query of an index shows that no sender
// has such old messages. Otherwise it reads the outboxes. One that cannot be read keeps only its own receipts.
func (p *partition) readOutboxes(ctx context.Context, rows []*storedReceipts) func(sender string, sent int64) bool {
	var all receiptRow
	senders, latest := make(map[string]bool), int64(0)
	for _, row := range rows {
		all.addTables(row.Tables)
		for sender, times := range row.Sent {
			senders[sender], latest = true, max(latest, slices.Max(times))
		}
	}
	db := p.q.database()
	all.addTables(db.outboxTables)
	query, cancel := context.WithTimeout(ctx, requestTimeout)
	suspects, areListed := db.outboxes.SendersUntil(query, all.Tables, latest)
	cancel()

	type outbox struct {
		unsent []int64
		err    error
	}
	outboxes := make(map[string]*outbox)
	var reads sync.WaitGroup
	slots := make(chan struct{}, outboxReadsAtOnce)
	for sender := range senders {
		if areListed && !suspects[sender] {
			continue
		}
		box := new(outbox)
		outboxes[sender] = box
		slots <- struct{}{}
		reads.Go(func() {
			defer func() { <-slots }()
			read, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			box.unsent, box.err = db.outboxes.Unsent(read, all.Tables, sender)
		})
	}
	reads.Wait()
	return func(sender string, sent int64) bool {
		box := outboxes[sender]
		return box != nil && (box.err != nil || slices.Contains(box.unsent, sent))
	}
}
