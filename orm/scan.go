// SPDX-License-Identifier: MIT

// A Store returns whole documents, so a query for hundreds of keys can exceed a small server's memory.

package orm

import (
	"cmp"
	"context"
)

const (
	// scanBytes is the intended size of the documents in one result.
	scanBytes = 4 << 20
	// A result has at most scanGrowth times the rows of the previous one, or firstScanRows, because a few rows
	// tell little about the size of the others.
	firstScanRows, scanGrowth = 16, 8
)

// scan calls each for the rows of q until it returns false, or the rows end. q.Limit only bounds the rows of one query.
func (db *DB) scan(ctx context.Context, typ *Type, q Query, each func(*Row) bool) error {
	for most := q.Limit; most > 0; {
		q.Limit = min(most, int(cmp.Or(typ.scanRows.Load(), firstScanRows)))
		rows, err := db.store.Find(ctx, typ.table, q)
		if err != nil || len(rows) == 0 {
			return err
		}
		typ.scanRows.Store(int64(rowsAfter(rows)))
		for i := range rows {
			if !each(&rows[i]) {
				return nil
			}
		}
		if len(rows) < q.Limit {
			return nil
		}
		last := rows[len(rows)-1]
		q.After = &Position{Value: last.Order, Key: last.Key}
	}
	return nil
}

// rowsAfter returns the limit of the query that follows a result.
func rowsAfter(rows []Row) int {
	size := 0
	for i := range rows {
		size += len(rows[i].Data)
	}
	fitting := scanBytes / (size/len(rows) + 1)
	return max(min(fitting, max(scanGrowth*len(rows), firstScanRows)), 1)
}
