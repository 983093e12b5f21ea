// SPDX-License-Identifier: MIT

package history

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	oneDay   = 24 * time.Hour
	keptDays = 14
	// countLag is how long entries have to reach the database before they are counted.
	countLag = time.Minute
	// sampleRows is the number of rows from which the size of a period's rows is estimated.
	sampleRows = 50
	// rowOverheadBytes is what PostgreSQL needs for a row in addition to its data and its key, which
	// is stored in the table and in two indexes.
	rowOverheadBytes = 150
)

// day is the growth of history on one day in UTC. Bytes is an estimate, with indexes and links.
type day struct {
	Date    string `json:"date"`
	Entries int64  `json:"entries"`
	Bytes   int64  `json:"bytes"`
}

// count adds the rows since Counted to Days, an hour at a time. After an error it can continue.
func (s *status) count(ctx context.Context, b *book, now time.Time) error {
	until := now.Add(-countLag)
	if s.Counted.IsZero() || s.Counted.After(now) {
		s.Counted = until
	}
	if oldest := until.Add(-keptDays * oneDay); s.Counted.Before(oldest) {
		s.Counted = oldest
	}
	for s.Counted.Before(until) {
		end := s.Counted.Truncate(time.Hour).Add(time.Hour)
		if end.After(until) {
			end = until
		}
		sum := day{Date: s.Counted.UTC().Format(time.DateOnly)}
		for _, table := range b.tables() {
			rows, bytes, err := b.measure(ctx, table, period(s.Counted, end))
			if err != nil {
				return fmt.Errorf("count %s: %w", table.Name, err)
			}
			if sum.Bytes += bytes; table != b.Links {
				sum.Entries += rows
			}
		}
		s.add(sum)
		s.Counted = end
	}
	return nil
}

func (s *status) add(sum day) {
	i := slices.IndexFunc(s.Days, func(d day) bool { return d.Date == sum.Date })
	if i < 0 {
		s.Days = append(s.Days[max(0, len(s.Days)+1-keptDays):], sum)
		return
	}
	s.Days[i].Entries += sum.Entries
	s.Days[i].Bytes += sum.Bytes
}

// measure returns the number of matching rows, and an estimate of their size.
func (b *book) measure(ctx context.Context, table *orm.Table, where []orm.Condition) (rows, bytes int64, err error) {
	sample, err := b.store.Find(ctx, table, orm.Query{Where: where, OrderBy: journal.TimeColumn, Limit: sampleRows})
	if err != nil {
		return 0, 0, err
	}
	for _, row := range sample {
		bytes += int64(len(row.Data) + 3*len(row.Key) + rowOverheadBytes)
	}
	if len(sample) < sampleRows {
		return int64(len(sample)), bytes, nil
	}
	rows, err = private.Of(b.db).Count(ctx, table, where)
	return rows, bytes * rows / sampleRows, err
}
