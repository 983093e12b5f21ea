// SPDX-License-Identifier: MIT

// The rows without a document. A deletion sets their index fields to MinKey, which no comparison with
// a value matches. Unsetting the fields would make each Migrate read those rows.

package mongo

import (
	"context"
	"math"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/emptyrows"
)

var withoutData = bson.E{Key: "data", Value: bson.D{{Key: "$exists", Value: false}}}

// keysOnly is a projection that replaces the document by a short text.
var keysOnly = bson.E{Key: "data", Value: bson.D{{Key: "$cond", Value: bson.A{
	bson.D{{Key: "$eq", Value: bson.A{bson.D{{Key: "$type", Value: "$data"}}, "missing"}}}, "$$REMOVE", "x",
}}}}

// blankFields returns the index fields of a row without a document.
func blankFields(t *orm.Table) (fields bson.D) {
	for _, c := range t.Columns {
		fields = append(fields, bson.E{Key: c.Name, Value: bson.MinKey{}})
	}
	return fields
}

// hasValue selects the rows that have a value of the column's kind.
func hasValue(c orm.Column) bson.D {
	if c.Kind == orm.ColumnText {
		return compare(c.Name, "$gte", "")
	}
	return compare(c.Name, "$gte", math.Inf(-1))
}

func (s *Store) cleaner(t *orm.Table) *emptyrows.Cleaner {
	c, ok := s.cleaners.Load(t.Name)
	if !ok {
		c, _ = s.cleaners.LoadOrStore(t.Name, new(emptyrows.Cleaner))
	}
	return c.(*emptyrows.Cleaner)
}

// cleanedTable implements emptyrows.Table.
type cleanedTable struct {
	store *Store
	table *orm.Table
}

func (t cleanedTable) Keys(ctx context.Context, q orm.Query) ([]orm.Row, error) {
	fields := bson.D{{Key: "g", Value: 1}, {Key: "e", Value: 1}, {Key: "s", Value: 1}, keysOnly}
	if q.OrderBy != "" {
		fields = append(fields, bson.E{Key: q.OrderBy, Value: 1})
	}
	return t.store.find(ctx, t.table, q, true, fields)
}

func (cleanedTable) CanBlank(context.Context) (bool, error) { return true, nil }

func (cleanedTable) AllowBlank(context.Context) error { return nil }

func (t cleanedTable) Blank(ctx context.Context, keys []string) error {
	p, update := t.store.place(t.table.Name), bson.D{{Key: "$set", Value: blankFields(t.table)}}
	models := make([]mongo.WriteModel, len(keys))
	for i, key := range keys {
		models[i] = mongo.NewUpdateOneModel().SetFilter(append(p.byKey(key), withoutData)).SetUpdate(update)
	}
	return t.store.write(ctx, t.table, models)
}

// EmptyRows implements orm.Store.
func (s *Store) EmptyRows(ctx context.Context, t *orm.Table, after string, limit int) (empty []orm.Row, next string, err error) {
	page, err := cleanedTable{s, t}.Keys(ctx, orm.Query{After: &orm.Position{Key: after}, Limit: limit})
	if err != nil {
		return nil, "", err
	}
	empty, next = emptyrows.Split(page, limit)
	return empty, next, nil
}

// Purge implements orm.Store.
func (s *Store) Purge(ctx context.Context, t *orm.Table, rows []orm.Row) error {
	p, err := s.migratedPlace(t)
	if err != nil || len(rows) == 0 {
		return err
	}
	models := make([]mongo.WriteModel, len(rows))
	for i, row := range rows {
		models[i] = mongo.NewDeleteOneModel().SetFilter(append(p.matching(row.Key, row.Token), withoutData))
	}
	return s.write(ctx, t, models)
}

// write applies independent changes.
func (s *Store) write(ctx context.Context, t *orm.Table, models []mongo.WriteModel) error {
	p, err := s.migratedPlace(t)
	if err != nil {
		return err
	}
	return s.request(ctx, s.tableTarget(ctx, p), func(ctx context.Context) error {
		_, err := p.c.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
		return classify(err)
	})
}
