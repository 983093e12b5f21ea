// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/private"
)

// tokenPage is the number of rows per statement. It is small enough to avoid
// timeouts.
const tokenPage = 5000

// Fences summarizes the fencing tokens of a database. Two results of one DB are equal unless a
// document was saved, or a fence was written, in between.
type Fences struct {
	// Newest is the greatest fence. Its generation is 0 if no cluster has used the database.
	Newest Fence
	// Clustered is the number of rows that carry the fence of a cluster.
	Clustered int64
}

// Fences reads the token of every document of the DB's types. It blocks.
func (db *DB) Fences(ctx context.Context) (f Fences, err error) {
	err = db.eachTokenPage(ctx, func(_ *Table, rows []Row) error {
		for _, row := range rows {
			if !CanLoad(row.Token, f.Newest) {
				f.Newest = row.Token.Fence()
			}
			if row.Token.Generation > 0 {
				f.Clustered++
			}
		}
		return nil
	})
	return f, err
}

// ClearFences removes the fences of clusters from all documents of the DB's types, and the record
// of the owning cluster, so that a standalone node can load them.
// Use it only on a copy that no process uses, and close db afterward.
// It blocks, and can be repeated after a failure.
func (db *DB) ClearFences(ctx context.Context) error {
	if err := db.beginEra(ctx); err != nil {
		return err
	}
	err := db.eachTokenPage(ctx, func(t *Table, rows []Row) error {
		return db.store.ClearTokens(ctx, t, rows[0].Key, rows[len(rows)-1].Key)
	})
	if err != nil {
		return err
	}
	return identity.Clear(ctx, identity.Of(db))
}

// beginEra makes the history entries after the next Open sort after the stored
// ones, although their tokens are smaller (H2).
func (db *DB) beginEra(ctx context.Context) error {
	if db.links == nil {
		return nil
	}
	mark := Write{Table: db.links, Key: journal.EraKey(db.era + 1), Data: []byte("{}"), Index: []any{int64(math.MaxInt64)}, Mode: Insert}
	if _, err := db.store.Save(ctx, []Group{{mark}}); err != nil {
		return fmt.Errorf("orm: write %s: %w", db.links.Name, err)
	}
	return nil
}

// storedEra returns the last era that beginEra has marked, or 0.
func (db *DB) storedEra(ctx context.Context) (era uint64, err error) {
	if db.links == nil {
		return 0, nil
	}
	rows, err := db.store.Find(ctx, db.links, Query{Desc: true, After: &Position{Key: journal.EraPrefix + journal.End}, Limit: 1})
	if err == nil && len(rows) > 0 {
		era, err = journal.EraOf(rows[0].Key)
	}
	if err != nil {
		return 0, fmt.Errorf("orm: read %s: %w", db.links.Name, err)
	}
	return era, nil
}

// generationKey is the row of NoteGeneration. The key of an actor has a slash.
const generationKey = "troupe:generation"

// NoteGeneration gives the database to the generation that troupe.Recover has returned, before that
// generation starts. Nodes of earlier generations then stop serving, and refuse to start. Fences
// reports the generation, from a row without data in one table.
func (db *DB) NoteGeneration(ctx context.Context, generation uint64) error {
	if err := identity.Reserve(ctx, identity.Of(db), "", "", generation); err != nil && !errors.Is(err, identity.ErrNoTable) {
		return fmt.Errorf("orm: record generation %d: %w", generation, err)
	}
	tables := db.sortedTables()
	if len(tables) == 0 {
		return nil
	}
	if _, err := db.store.LoadFence(ctx, tables[0], generationKey, Token{Generation: generation}); err != nil {
		return fmt.Errorf("orm: record generation %d: %w", generation, err)
	}
	return nil
}

// notedGeneration returns the generation in the row of NoteGeneration, or 0.
func (db *DB) notedGeneration(ctx context.Context) (uint64, error) {
	if len(db.types) == 0 {
		return 0, nil
	}
	table := db.sortedTables()[0]
	if later, ok := db.store.(FenceLater); ok && db.shardFailures != nil { // Tokens would ask all shards
		row, err := later.Read(ctx, table, generationKey)
		return row.Token.Generation, ignoreSchemaError(err)
	}
	rows, err := db.store.Tokens(ctx, table, generationKey[:len(generationKey)-1], 1)
	if err != nil && !errors.Is(err, ErrSchema) {
		return 0, err
	}
	if len(rows) == 0 || rows[0].Key != generationKey {
		return 0, nil
	}
	return rows[0].Token.Generation, nil
}

func (db *DB) sortedTables() (tables []*Table) {
	for _, t := range db.types {
		tables = append(tables, t.table)
	}
	slices.SortFunc(tables, func(a, b *Table) int { return strings.Compare(a.Name, b.Name) })
	return tables
}

// fencedTables returns the tables of the DB's types, and that of the queue's partitions if it has rows.
func (db *DB) fencedTables(ctx context.Context) ([]*Table, error) {
	queue := db.tableNamed(private.QueueLogTable)
	if rows, err := db.store.Tokens(ctx, queue, "", 1); len(rows) == 0 {
		return db.sortedTables(), ignoreSchemaError(err)
	}
	return append(db.sortedTables(), queue), db.store.Migrate(ctx, []*Table{queue}) // a store may need that before it writes
}

// eachTokenPage calls f with all rows of all fenced tables, in pages that are not empty.
func (db *DB) eachTokenPage(ctx context.Context, f func(*Table, []Row) error) error {
	tables, err := db.fencedTables(ctx)
	if err != nil {
		return fmt.Errorf("orm: fences of %s: %w", private.QueueLogTable, err)
	}
	for _, t := range tables {
		for after := ""; ; {
			rows, err := db.store.Tokens(ctx, t, after, tokenPage)
			if err == nil && len(rows) > 0 {
				err = f(t, rows)
			}
			if err != nil {
				return fmt.Errorf("orm: fences of %s: %w", t.Name, err)
			}
			if len(rows) < tokenPage {
				break
			}
			after = rows[len(rows)-1].Key
		}
	}
	return nil
}
