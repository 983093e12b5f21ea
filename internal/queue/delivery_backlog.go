// SPDX-License-Identifier: MIT

// The scan of the parked messages for receivers without a line: after a start, and after lines have been dropped.

package queue

import (
	"cmp"
	"context"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
)

// backlog describes the receivers that have parked messages and no line. delivery.mu guards it.
type backlog struct {
	// hasUnknown reports that there may be such receivers. Each new line then begins with a query.
	hasUnknown bool
	// hasProgress reports that a parked message has been processed since the last scan began.
	hasProgress bool
	// isFirstScan is set until the scan after the partition's start has ended.
	isFirstScan bool
	// now describes the lines that were dropped since the last scan began. During a scan, before has the earlier ones.
	now, before droppedLines
}

type droppedLines struct {
	count int
	// oldest is the least line.oldest, or 0.
	oldest int64
}

func (b *backlog) noteDropped(l *line) {
	b.hasUnknown = true
	b.now.count++
	b.now.oldest = earlier(b.now.oldest, l.oldest)
}

// earlier returns the lesser of two times, of which 0 is none.
func earlier(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// scanBacklog returns when the partition has ended.
func (d *delivery) scanBacklog() {
	ctx := d.p.ctx
	pauses := backoff.Backoff{Min: time.Second, Max: maxAwayPause}
	for ctx.Err() == nil {
		if !d.beginScan() {
			pauses.Reset()
			_ = d.p.await(ctx, d.dropped) // the loop ends with ctx
			sleep.For(ctx, pauses.Next())
			continue
		}
		err := d.scanBuckets(ctx)
		if d.endScan(err) {
			pauses.Reset()
		}
		select {
		case <-time.After(pauses.Next()):
		case <-d.rescan:
		case <-ctx.Done():
		}
	}
}

// beginScan reports false if no scan is needed.
func (d *delivery) beginScan() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	b := &d.backlog
	b.before, b.now, b.hasProgress = b.now, droppedLines{}, false
	return b.hasUnknown
}

// endScan reports whether messages have been processed meanwhile.
func (d *delivery) endScan(err error) (hasProgress bool) {
	if d.p.ctx.Err() == nil {
		d.p.q.problems.set(faultBacklog.in(d.p.number), err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	b := &d.backlog
	b.isFirstScan = false
	b.hasUnknown, b.before = err != nil || b.now.count > 0, droppedLines{}
	return b.hasProgress
}

// scanBuckets returns the first error.
func (d *delivery) scanBuckets(ctx context.Context) (err error) {
	var parked [MaxPartitions]int
	d.p.inspect(func(s *state) { parked = s.head.Parked })
	for bucket, count := range parked {
		if count > 0 && ctx.Err() == nil {
			err = cmp.Or(err, d.scanBucket(ctx, bucket))
		}
	}
	return err
}

// scanBucket gives a line to each receiver in a bucket. It reads at most one page of each receiver's messages.
// A damaged row delays only its own receiver.
func (d *delivery) scanBucket(ctx context.Context, bucket int) (damage error) {
	t := d.p.tables
	for after, limit := "", firstPage; d.p.owns(bucket); {
		rows, err := t.find(ctx, t.items, parkedPrefix(bucket), after, limit)
		if err != nil {
			return err
		}
		for i := range rows {
			if rows[i].Key < after {
				continue
			}
			var m Message
			if err := decode(&rows[i], &m); err != nil {
				damage, after = cmp.Or(damage, err), rows[i].Key
				continue
			}
			if err := d.revive(ctx, &m); err != nil {
				return err
			}
			after = receiverPrefix(m.To) + afterPrefix
		}
		if len(rows) < limit {
			break
		}
		limit = pageAfter(rows)
	}
	return damage
}

// revive gives the receiver of a parked message a line, and waits until that has a slot. The line counts as one
// that has failed, so that it does not delay new messages.
func (d *delivery) revive(ctx context.Context, first *Message) error {
	d.mu.Lock()
	if d.lines[first.To] != nil {
		d.mu.Unlock()
		return nil
	}
	started := make(chan struct{})
	l := &line{to: first.To, parkings: 1, page: firstPage, oldest: first.Stored, failures: quickTries, started: started}
	l.isFromFirstScan = d.backlog.isFirstScan
	d.lines[l.to] = l
	d.enqueueLocked(l)
	d.startAttemptsLocked()
	d.mu.Unlock()
	return d.p.await(ctx, started)
}
