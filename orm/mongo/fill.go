// SPDX-License-Identifier: MIT

package mongo

import (
	"context"
	"fmt"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

// fillPage is the number of documents that fill reads at a time. The server also limits them to 16 MiB.
const fillPage = 500

// fill corrects the index fields of the documents that lack one, or of all with Table.Refill. It writes a page with one request.
func fill(ctx context.Context, p place, t *orm.Table) error {
	if t.Extract == nil || len(t.Columns) == 0 {
		return nil
	}
	which := bson.D{withData}
	if p.shared {
		which = append(p.keys("$gte", ""), withData)
	}
	if !t.Refill {
		var lacking bson.A
		for _, col := range t.Columns {
			lacking = append(lacking, compare(col.Name, "$exists", false))
		}
		which = append(which, bson.E{Key: "$or", Value: lacking})
	}
	cur, err := p.c.Find(ctx, which, options.Find().SetBatchSize(fillPage))
	if err != nil {
		return err
	}
	defer cur.Close(ctx) // reading reports errors
	var writes []mongo.WriteModel
	for cur.Next(ctx) {
		write, err := correction(p, t, cur)
		if err != nil {
			return err
		}
		if write != nil {
			writes = append(writes, write)
		}
		if cur.RemainingBatchLength() > 0 || len(writes) == 0 {
			continue
		}
		if _, err := p.c.BulkWrite(ctx, writes); err != nil {
			return err
		}
		writes = nil
	}
	return cur.Err()
}

// correction returns the write that the cursor's document needs, or nil.
func correction(p place, t *orm.Table, cur *mongo.Cursor) (mongo.WriteModel, error) {
	var doc stored
	if err := cur.Decode(&doc); err != nil {
		return nil, err
	}
	row := p.row(&doc)
	values, err := t.Extract(row.Schema, row.Data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", row.Key, err)
	}
	var set bson.D
	for i, value := range values {
		col := t.Columns[i]
		field := cur.Current.Lookup(col.Name)
		hasValue := field.IsNumber() || field.Type == bson.TypeString
		if !hasValue || valueOf(field, col.Kind) != value {
			set = append(set, bson.E{Key: col.Name, Value: value})
		}
	}
	if set == nil {
		return nil, nil
	}
	// A document that was saved meanwhile has its fields from that save. A load changes the token, and not the data.
	same := append(p.byKey(row.Key), bson.E{Key: "v", Value: doc.Schema}, bson.E{Key: "data", Value: *doc.Data})
	return mongo.NewUpdateOneModel().SetFilter(same).SetUpdate(bson.D{{Key: "$set", Value: set}}), nil
}
