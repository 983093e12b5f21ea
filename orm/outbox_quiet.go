// SPDX-License-Identifier: MIT

// A message broker asks for the due outboxes every second. A standalone node makes all writes itself, so it
// knows the answer until its next write, or until the earliest stored message is due.

package orm

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// maxQuiet limits the use of that knowledge. A write that this DB has not made, such as one with SQL, is noticed by then.
const maxQuiet = 30 * time.Second

// quietOutboxes remembers the tables without due outboxes. It is safe for concurrent use.
type quietOutboxes struct {
	// writes counts the DB's requests that may have changed documents, when they have ended.
	writes atomic.Uint64

	mu     sync.Mutex
	tables map[*Table]quietTable
}

// quietTable is valid while quietOutboxes.writes is writes.
type quietTable struct {
	writes uint64
	// until is a time before which no outbox is due, in microseconds since 1970. It is 0 if no query has looked ahead.
	until   int64
	queried time.Time
}

// isQuiet reports whether no outbox of a table is due before t. false means that the caller must query the table.
func (db *DB) isQuiet(ctx context.Context, table *Table, column string, t time.Time) bool {
	if !db.owner.lease.isRecent() {
		return false
	}
	q := &db.quiet
	writes, known := q.writes.Load(), q.get(table)
	if known.writes != writes { // looking ahead is not worth a query while writes continue
		q.set(table, quietTable{writes: writes})
		return false
	}
	if time.Since(known.queried) >= maxQuiet {
		known = quietTable{writes: writes, until: t.Add(maxQuiet).UnixMicro(), queried: time.Now()}
		rows, err := db.store.Find(ctx, table, dueQuery(column, known.until, 1))
		if err != nil {
			return false // the caller's query reports it
		}
		if len(rows) > 0 {
			known.until, _ = rows[0].Order.(int64)
		}
		q.set(table, known)
	}
	return t.UnixMicro() <= known.until
}

func (q *quietOutboxes) get(table *Table) quietTable {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.tables[table]
}

func (q *quietOutboxes) set(table *Table, state quietTable) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.tables == nil {
		q.tables = make(map[*Table]quietTable)
	}
	q.tables[table] = state
}
