// SPDX-License-Identifier: MIT

// The access to rows without their document types, for the command copy-database.

package mongo

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/listing"
)

// ListTables implements orm.Store.
func (s *Store) ListTables(ctx context.Context) (tables []*orm.Table, err error) {
	if err := s.beforeRead(ctx); err != nil {
		return nil, err
	}
	names, err := s.tableNames(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range listing.Tables(names, "") {
		columns, err := s.columnsOf(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("list the indexed fields of %s: %w", name, err)
		}
		t := &orm.Table{Name: name}
		for _, c := range columns {
			t.Columns = append(t.Columns, listing.Column(c.Name, c.Kind))
		}
		tables = append(tables, t)
	}
	return tables, nil
}

// ScanRows implements orm.Store.
func (s *Store) ScanRows(ctx context.Context, t *orm.Table, after *orm.Position, limit int) (page []orm.Write, err error) {
	p, err := s.placeToRead(ctx, &orm.Table{Name: t.Name})
	if err != nil {
		return nil, err
	}
	filter := p.keys("$gte", "")
	if after != nil {
		filter = p.keys("$gt", after.Key)
	}
	cursor, err := p.c.Find(ctx, filter, options.Find().SetSort(bson.M{"_id": 1}).SetLimit(int64(limit)))
	if err != nil {
		return nil, err
	}
	defer cursor.Close(ctx) // reading reports errors
	for size := 0; size < orm.MaxScanBytes && cursor.Next(ctx); {
		w, err := p.readInsert(t, cursor)
		if err != nil {
			return nil, err
		}
		page, size = append(page, w), size+len(w.Data)
	}
	return page, cursor.Err()
}

// readInsert returns the Insert that would create the cursor's current row.
func (p place) readInsert(t *orm.Table, cursor *mongo.Cursor) (orm.Write, error) {
	var doc stored
	if err := cursor.Decode(&doc); err != nil {
		return orm.Write{}, fmt.Errorf("the row %s: %w", cursor.Current.Lookup("_id"), err)
	}
	row := p.row(&doc)
	w := orm.Write{Table: t, Key: row.Key, Token: row.Token, Schema: row.Schema, Data: row.Data, Index: t.ZeroIndex(), Mode: orm.Insert}
	if row.Data == nil {
		return w, nil
	}
	for i, c := range t.Columns {
		w.Index[i] = valueOf(cursor.Current.Lookup(c.Name), c.Kind)
	}
	return w, nil
}

// minBulkInsert is the number of rows from which a batch is taken for a page of a copy, whose rows are normally new.
const minBulkInsert = 100

// isBulkInsert reports whether each of many groups is one Insert into the same table.
func isBulkInsert(groups []orm.Group) bool {
	return len(groups) >= minBulkInsert && !slices.ContainsFunc(groups, func(g orm.Group) bool {
		return len(g) != 1 || g[0].Mode != orm.Insert || g[0].Table != groups[0][0].Table
	})
}

// insertInBulk is apply for isBulkInsert. A server applies inserts in batches, but upserts one by one. A duplicate
// would abort a transaction, so other saves need the upserts.
func (s *Store) insertInBulk(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	p := s.place(groups[0][0].Table.Name)
	rows := make([]bson.D, len(groups))
	for i, g := range groups {
		rows[i] = append(p.insertFilter(&g[0]), insertedFields(&g[0])...)
	}
	_, err := p.c.InsertMany(ctx, rows, options.InsertMany().SetOrdered(false))
	if err := withoutDuplicates(err); err != nil {
		return nil, classify(err)
	}
	return slices.Repeat([]orm.Outcome{orm.Saved}, len(groups)), nil
}

// withoutDuplicates removes the errors about rows that exist, because an Insert keeps such a row.
func withoutDuplicates(err error) error {
	bulk, ok := errors.AsType[mongo.BulkWriteException](err)
	if !ok {
		return err
	}
	bulk.WriteErrors = slices.DeleteFunc(bulk.WriteErrors, func(e mongo.BulkWriteError) bool { return isInsertRace(e.WriteError) })
	if len(bulk.WriteErrors) == 0 && bulk.WriteConcernError == nil {
		return nil
	}
	return bulk
}
