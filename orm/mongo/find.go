// SPDX-License-Identifier: MIT

package mongo

import (
	"context"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

var withData = bson.E{Key: "data", Value: bson.D{{Key: "$exists", Value: true}}}

// Find implements orm.Store.
func (s *Store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	return s.cleaner(t).Find(ctx, cleanedTable{s, t}, q, func(withEmpty bool) ([]orm.Row, error) {
		return s.find(ctx, t, q, withEmpty, nil)
	})
}

// find runs q. With withEmpty, it also returns the rows without a document whose fields match. A nil projection selects all fields.
func (s *Store) find(ctx context.Context, t *orm.Table, q orm.Query, withEmpty bool, projection bson.D) ([]orm.Row, error) {
	p, err := s.placeToRead(ctx, t)
	if err != nil {
		return nil, err
	}
	filter, err := filterOf(p, t, q, withEmpty)
	if err != nil {
		return nil, err
	}
	if home := p.queryHome(ctx); home != "" {
		filter = append(filter, bson.E{Key: "h", Value: home})
	}
	dir := 1
	if q.Desc {
		dir = -1
	}
	sort := bson.D{{Key: "_id", Value: dir}}
	if q.OrderBy != "" {
		sort = bson.D{{Key: q.OrderBy, Value: dir}, {Key: "_id", Value: dir}}
	}
	by, _, _ := t.Column(q.OrderBy)
	return s.query(ctx, p, share.Find(t, q), selection{filter: filter, sort: sort, projection: projection, limit: q.Limit, by: by})
}

// Count implements orm.Store. The server reads each matching row, because no index shows whether it has data.
func (s *Store) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (n int64, err error) {
	p, err := s.placeToRead(ctx, t)
	if err != nil {
		return 0, err
	}
	q := orm.Query{Where: where}
	if len(where) > 0 {
		q.OrderBy = where[0].Column // selects its index instead of that of the keys
	}
	filter, err := filterOf(p, t, q, false)
	if err != nil {
		return 0, err
	}
	if home := p.queryHome(ctx); home != "" {
		filter = append(filter, bson.E{Key: "h", Value: home})
	}
	class := share.Scan(t, where)
	if err := s.share.Enter(ctx, class); err != nil {
		return 0, err
	}
	defer s.share.Leave(class)
	err = s.request(ctx, s.tableTarget(ctx, p), func(ctx context.Context) (err error) {
		n, err = p.c.CountDocuments(ctx, filter)
		return err
	})
	return n, err
}

// selection has the arguments of the command find.
type selection struct {
	filter, sort, projection bson.D
	limit                    int
	// by is the column of Row.Order, or zero.
	by orm.Column
}

func (q selection) open(ctx context.Context, c *mongo.Collection) (*mongo.Cursor, error) {
	opts := options.Find().SetSort(q.sort).SetLimit(int64(q.limit))
	if q.projection != nil {
		opts.SetProjection(q.projection)
	}
	return c.Find(ctx, q.filter, opts)
}

// partialAfter is how long the router waits for the shards in a query that may omit some.
const partialAfter = 500 * time.Millisecond

// openPartial returns the first batch of the shards that respond.
func (q selection) openPartial(ctx context.Context, c *mongo.Collection) (*mongo.Cursor, error) {
	// The driver would replace maxTimeMS by the deadline.
	unlimited, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	command := bson.D{
		{Key: "find", Value: c.Name()},
		{Key: "filter", Value: q.filter},
		{Key: "sort", Value: q.sort},
		{Key: "limit", Value: q.limit},
		{Key: "batchSize", Value: q.limit},
		{Key: "singleBatch", Value: true},
		{Key: "allowPartialResults", Value: true},
		{Key: "maxTimeMS", Value: partialAfter.Milliseconds()},
	}
	return c.Database().RunCommandCursor(unlimited, command)
}

func (s *Store) query(ctx context.Context, p place, class share.Class, q selection) (found []orm.Row, err error) {
	if err := s.share.Enter(ctx, class); err != nil {
		return nil, err
	}
	defer s.share.Leave(class)
	on, open := s.tableTarget(ctx, p), q.open
	if on.down != nil && private.AllowsPartial(ctx) && q.projection == nil {
		on, open = s.newTarget(), q.openPartial
	}
	err = s.request(ctx, on, func(ctx context.Context) error {
		cur, err := open(ctx, p.c)
		if err != nil {
			return err
		}
		defer cur.Close(ctx) // reading reports errors
		for found = nil; cur.Next(ctx); {
			var doc stored
			if err := cur.Decode(&doc); err != nil {
				return err
			}
			row := p.row(&doc)
			if q.by.Name != "" {
				row.Order = valueOf(cur.Current.Lookup(q.by.Name), q.by.Kind)
			}
			found = append(found, row)
		}
		return cur.Err()
	})
	return found, err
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

func filterOf(p place, t *orm.Table, q orm.Query, withEmpty bool) (bson.D, error) {
	all := bson.A{p.all()}
	if q.OrderBy == "" {
		all = bson.A{p.keys("$gte", "")}
	}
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
		behind := compare("_id", op, p.id(q.After.Key))
		if q.OrderBy != "" {
			all = append(all, compare(q.OrderBy, op+"e", q.After.Value)) // bounds the scan of the index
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
