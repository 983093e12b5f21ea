// SPDX-License-Identifier: MIT

// The queries with which the queue learns what the saved outboxes contain.

package orm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// Key implements private.Outboxes.
func (p privateDB) Key(actor troupe.Ref) (string, error) { return p.db.keyOf(actor) }

// OutboxTables implements private.Outboxes.
func (p privateDB) OutboxTables() (names []string) {
	for _, typ := range p.db.types {
		if typ.hasOutbox() {
			names = append(names, typ.table.Name)
		}
	}
	slices.Sort(names)
	return names
}

// NextDue implements private.Outboxes.
func (p privateDB) NextDue(ctx context.Context, from, until time.Time) (time.Time, error) {
	next := until.UnixMicro()
	for _, typ := range p.db.types {
		_, column, ok := typ.outbox()
		if !ok {
			continue
		}
		rows, err := p.db.store.Find(ctx, typ.table, dueQuery(column, from.UnixMicro(), next, 1))
		if err != nil {
			return from, fmt.Errorf("due messages of %s: %w", typ.name, err)
		}
		if len(rows) > 0 {
			next, _ = rows[0].Order.(int64)
		}
	}
	return time.UnixMicro(next), nil
}

// Unsent implements private.Outboxes.
func (p privateDB) Unsent(ctx context.Context, tables []string, key string) (times []int64, _ error) {
	for _, name := range tables {
		row, err := p.db.readRow(ctx, p.db.tableNamed(name), key)
		if err != nil && !errors.Is(err, ErrSchema) {
			return nil, fmt.Errorf("read %s %s: %w", name, key, err)
		}
		_, encoded := findOutbox(row.Data)
		if encoded == nil {
			continue
		}
		var box struct {
			Out []struct {
				Number uint64
				At     int64
			}
		}
		if err := json.Unmarshal(encoded, &box); err != nil {
			return nil, fmt.Errorf("outbox of %s %s: %w", name, key, err)
		}
		for _, l := range box.Out {
			if l.Number != 0 {
				times = append(times, l.At)
			}
		}
	}
	return times, nil
}

// maxListedSenders bounds a query of SendersUntil, which returns whole documents.
const maxListedSenders = 32

// SendersUntil implements private.Outboxes.
func (p privateDB) SendersUntil(ctx context.Context, tables []string, sent int64) (map[string]bool, bool) {
	keys := make(map[string]bool)
	for _, name := range tables {
		typ := p.db.outboxTypeOf(name)
		if typ == nil {
			return nil, false
		}
		_, column, _ := typ.outbox()
		rows, err := p.db.store.Find(ctx, typ.table, dueQuery(column, 1, sent+dueAfter.Microseconds()+1, maxListedSenders))
		if err != nil || len(rows) == maxListedSenders {
			return nil, false
		}
		for i := range rows {
			keys[rows[i].Key] = true
		}
	}
	return keys, true
}

// outboxTypeOf returns the type of a table if that type has an outbox, or else nil.
func (db *DB) outboxTypeOf(table string) *Type {
	for _, typ := range db.types {
		if typ.table.Name == table && typ.hasOutbox() {
			return typ
		}
	}
	return nil
}

// tableNamed returns a table for requests by key. If it has outboxes, only other nodes may have its type during a deploy.
func (db *DB) tableNamed(name string) *Table {
	if typ := db.outboxTypeOf(name); typ != nil {
		return typ.table
	}
	table, _ := db.foreignTables.LoadOrStore(name, &Table{Name: name, Extract: func(int, []byte) ([]any, error) { return nil, nil }})
	return table.(*Table)
}
