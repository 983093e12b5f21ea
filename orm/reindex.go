// SPDX-License-Identifier: MIT

// Refilling index columns. During a deploy, the old process saves documents without the columns that it does not know.
// Its standalone successor therefore refills the tables that have such a column.

package orm

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
)

// Reindex recomputes the columns of all indexed fields from the documents. Open does this only for
// a newly indexed field.
//
// Call Reindex once, after the last node of the previous release has stopped, if an upgrade function
// changes the value of an indexed field. Without package server, also call it if a rolling upgrade has added an index. Until then,
// Find and Count use stale column values for documents that have not been saved since, and Count can
// include deleted ones. Reindex reads every document of the types that have an index, writes the rows
// with stale values, and blocks. Actors continue to run.
func (db *DB) Reindex(ctx context.Context) error {
	if db.isClosed() {
		return ErrClosed
	}
	return db.refillExcept(ctx, nil)
}

// refillExcept refills the tables with a column that is not in filled.
func (db *DB) refillExcept(ctx context.Context, filled columnList) error {
	var tables []*Table
	for _, t := range db.sortedTables() {
		if len(columnsOf(t).sharedWith(filled)) < len(t.Columns) {
			table := *t
			table.Refill = true
			tables = append(tables, &table)
		}
	}
	if len(tables) == 0 {
		return nil
	}
	err := db.store.Migrate(ctx, tables)
	if errors.Is(err, ErrData) {
		return fmt.Errorf("orm: reindex: %w; if the type has not changed, that row is damaged: repair or delete it, and run reindex again. "+
			"The command check-documents lists all such rows", err)
	}
	if err != nil {
		return fmt.Errorf("orm: reindex: %w", err)
	}
	return nil
}

// indexesKey is the row of the indexRecord. It sorts after identity.Key, because older versions read the first row of the table.
const indexesKey = "troupe:indexes"

// indexRecord is written by the holder of a standalone lease. It is not in the lease, which each heartbeat rewrites.
// 3cb83bd7 and af935beb ignore it.
type indexRecord struct {
	// Indexes is the identity.Lease.Indexes of the writer.
	Indexes string `json:"indexes"`
	// Filled has those of the writer's columns that need no refill.
	Filled columnList `json:"filled"`
}

func (s *identityStore) Indexes() string { return columnsOf(s.db.sortedTables()...).hash() }

func (s *identityStore) FillIndexes(ctx context.Context, predecessor string) error {
	own := columnsOf(s.db.sortedTables()...)
	recording, cancel := identity.WithGrace(ctx) // the lease no longer has the predecessor's hash
	defer cancel()
	stored, err := s.readIndexRecord(recording)
	if err != nil {
		return err
	}
	record := indexRecord{Indexes: own.hash(), Filled: own}
	if stored.Indexes != predecessor { // the predecessor has written no record
		record.Filled = own.subsetWithHash(predecessor)
	}
	if stored.Indexes != "" {
		record.Filled = record.Filled.sharedWith(stored.Filled)
	}
	if record.Indexes != stored.Indexes || !slices.Equal(record.Filled, stored.Filled) {
		if err := s.writeIndexRecord(recording, record); err != nil {
			return err
		}
	}
	if len(record.Filled) == len(own) {
		return nil
	}
	if err := s.db.refillExcept(ctx, record.Filled); err != nil {
		return err
	}
	record.Filled = own
	return s.writeIndexRecord(recording, record)
}

// readIndexRecord returns zero if there is no record.
func (s *identityStore) readIndexRecord(ctx context.Context) (r indexRecord, err error) {
	row, err := s.db.readRow(ctx, s.table, indexesKey)
	if errors.Is(err, ErrSchema) {
		return r, identity.ErrNoTable
	}
	if err == nil && row.Data != nil {
		err = json.Unmarshal(row.Data, &r)
	}
	if err != nil {
		return r, fmt.Errorf("orm: read %s in %s: %w", indexesKey, identity.Table, err)
	}
	return r, nil
}

func (s *identityStore) writeIndexRecord(ctx context.Context, r indexRecord) error {
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	_, saved, err := s.db.swapRow(ctx, s.table, private.UnownedRow{Key: indexesKey, Data: data})
	if err == nil && !saved {
		err = ErrFenced
	}
	if err != nil {
		return fmt.Errorf("orm: write %s in %s: %w", indexesKey, identity.Table, err)
	}
	return nil
}

// columnList has index columns in the form "table column".
type columnList []string

func columnsOf(tables ...*Table) (list columnList) {
	for _, t := range tables {
		for _, c := range t.Columns {
			list = append(list, t.Name+" "+c.Name)
		}
	}
	return list
}

func (l columnList) sharedWith(other columnList) columnList {
	return slices.DeleteFunc(slices.Clone(l), func(column string) bool { return !slices.Contains(other, column) })
}

// hash is stored in the lease, so it must not change.
func (l columnList) hash() string {
	text := make([]byte, 0, 2048)
	for _, column := range l {
		text = append(append(text, column...), '\n')
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// maxSubsets bounds each search of subsetWithHash to a fraction of a second.
const maxSubsets = 1 << 15

// subsetWithHash returns the columns of an older version, which has stored only their hash. It returns nil if that
// version had a column that l lacks, or if too many are new. It first assumes that only the library has added columns.
func (l columnList) subsetWithHash(hash string) columnList {
	for _, prefix := range []string{"troupe_", ""} {
		left := maxSubsets
		// search leaves n columns with the prefix out of list[from:].
		var search func(list columnList, from, n int) columnList
		search = func(list columnList, from, n int) columnList {
			if n == 0 && list.hash() == hash {
				return list
			}
			for i := from; n > 0 && i+n <= len(list) && left > 0; i++ {
				if !strings.HasPrefix(list[i], prefix) {
					continue
				}
				left--
				if found := search(slices.Concat(list[:i], list[i+1:]), i, n-1); found != nil {
					return found
				}
			}
			return nil
		}
		for added := range len(l) {
			if found := search(l, 0, added); found != nil {
				return found
			}
		}
	}
	return nil
}
