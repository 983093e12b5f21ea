// SPDX-License-Identifier: MIT

package mongo

import (
	"context"
	"errors"
	"fmt"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Migrate implements orm.Store. It fills every field that has no index yet, and creates the index
// last, so an interrupted migration is repeated.
func (s *Store) Migrate(ctx context.Context, tables []*orm.Table) error {
	if err := s.examine(ctx); err != nil {
		return err
	}
	for _, t := range tables {
		s.migrated.Store(t.Name, true)
		for _, col := range t.Columns {
			s.migrated.Store(t.Name+"."+col.Name, true)
		}
		c, err := s.collection(t)
		if err != nil {
			return err
		}
		for _, col := range t.Columns {
			if err := s.checkKind(ctx, c, col); err != nil {
				return fmt.Errorf("orm/mongo: %w", err)
			}
		}
		if err := fill(ctx, c, t); err != nil {
			return fmt.Errorf("orm/mongo: fill the indexed fields of %s: %w", t.Name, err)
		}
		for _, col := range t.Columns {
			_, err := c.Indexes().CreateOne(ctx, mongo.IndexModel{
				Keys: bson.D{{Key: col.Name, Value: 1}, {Key: "_id", Value: 1}},
			})
			if err != nil {
				return fmt.Errorf("orm/mongo: index %s.%s: %w", t.Name, col.Name, err)
			}
		}
	}
	return nil
}

// checkKind refuses a field that holds values of another kind. One document tells:
// all that have the field have passed here.
func (s *Store) checkKind(ctx context.Context, c *mongo.Collection, col orm.Column) error {
	one := options.FindOne().SetSort(bson.D{{Key: col.Name, Value: -1}, {Key: "_id", Value: -1}})
	doc, err := c.FindOne(ctx, bson.D{{Key: col.Name, Value: bson.D{{Key: "$exists", Value: true}}}}, one).Raw()
	if errors.Is(err, mongo.ErrNoDocuments) {
		return nil
	}
	if err != nil {
		return err
	}
	there, ok := map[bson.Type]orm.ColumnKind{
		bson.TypeInt64: orm.ColumnInt, bson.TypeDouble: orm.ColumnFloat, bson.TypeString: orm.ColumnText,
	}[doc.Lookup(col.Name).Type]
	if ok && there != col.Kind {
		return fmt.Errorf("%w (or $unset it in all documents: Open fills it again)", col.OtherKind(c.Name(), there))
	}
	return nil
}

var withData = bson.E{Key: "data", Value: bson.D{{Key: "$exists", Value: true}}}

// Find implements orm.Store.
func (s *Store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return s.cleaner(t).Find(ctx, cleanedTable{s, t}, q, func(withEmpty bool) ([]orm.Row, error) {
		return s.find(ctx, t, q, withEmpty, options.Find())
	})
}

// find runs q. With withEmpty, it also returns the rows without a document whose fields match.
func (s *Store) find(ctx context.Context, t *orm.Table, q orm.Query, withEmpty bool, opts *options.FindOptionsBuilder) ([]orm.Row, error) {
	class := share.Find(t, q)
	if err := s.share.Enter(ctx, class); err != nil {
		return nil, err
	}
	defer s.share.Leave(class)
	if err := s.enter(ctx); err != nil {
		return nil, err
	}
	defer s.leave(ctx)
	c, err := s.collectionToRead(ctx, t)
	if err != nil {
		return nil, err
	}
	filter, err := filterOf(t, q, withEmpty)
	if err != nil {
		return nil, err
	}
	dir := 1
	if q.Desc {
		dir = -1
	}
	sort := bson.D{{Key: "_id", Value: dir}}
	if q.OrderBy != "" {
		sort = bson.D{{Key: q.OrderBy, Value: dir}, {Key: "_id", Value: dir}}
	}
	cur, err := c.Find(ctx, filter, opts.SetSort(sort).SetLimit(int64(q.Limit)))
	if err != nil {
		return nil, err
	}
	defer cur.Close(ctx) // reading reports errors
	var found []orm.Row
	for cur.Next(ctx) {
		var doc stored
		if err := cur.Decode(&doc); err != nil {
			return nil, err
		}
		row := doc.row()
		if by, _, ok := t.Column(q.OrderBy); ok {
			row.Order = valueOf(cur.Current.Lookup(by.Name), by.Kind)
		}
		found = append(found, row)
	}
	return found, cur.Err()
}

// valueOf returns v as a value of that kind, the zero one if the field is absent.
func valueOf(v bson.RawValue, kind orm.ColumnKind) any {
	switch kind {
	case orm.ColumnFloat:
		f, _ := v.DoubleOK()
		return f
	case orm.ColumnText:
		s, _ := v.StringValueOK()
		return s
	}
	n, _ := v.Int64OK()
	return n
}

func filterOf(t *orm.Table, q orm.Query, withEmpty bool) (bson.D, error) {
	var all bson.A
	if !withEmpty {
		all = append(all, bson.D{withData})
	}
	if by, _, ok := t.Column(q.OrderBy); ok {
		all = append(all, hasValue(by))
	}
	for _, c := range q.Where {
		column, _, ok := t.Column(c.Column)
		if !ok {
			return nil, fmt.Errorf("%w: no field %s.%s: open the DB with its type", orm.ErrSchema, t.Name, c.Column)
		}
		op := map[orm.Op]string{
			orm.Eq: "$eq", orm.Ne: "$ne", orm.Lt: "$lt", orm.Le: "$lte", orm.Gt: "$gt", orm.Ge: "$gte",
		}[c.Op]
		all = append(all, compare(c.Column, op, c.Value))
		if c.Op == orm.Ne {
			all = append(all, hasValue(column))
		}
	}
	if q.After != nil {
		op := "$gt"
		if q.Desc {
			op = "$lt"
		}
		behind := compare("_id", op, q.After.Key)
		if q.OrderBy != "" {
			behind = bson.D{{Key: "$or", Value: bson.A{
				compare(q.OrderBy, op, q.After.Value),
				append(compare(q.OrderBy, "$eq", q.After.Value), behind...),
			}}}
		}
		all = append(all, behind)
	}
	return bson.D{{Key: "$and", Value: all}}, nil
}

func compare(field, op string, value any) bson.D {
	return bson.D{{Key: field, Value: bson.D{{Key: op, Value: value}}}}
}
