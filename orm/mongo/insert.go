// SPDX-License-Identifier: MIT

// The write modes Insert and Remove.

package mongo

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

// insertAndRemove applies those writes of the saved groups that are no updates.
func (s *Store) insertAndRemove(ctx context.Context, groups []orm.Group, outcomes []orm.Outcome) error {
	models := make(map[*mongo.Collection][]mongo.WriteModel)
	for i, g := range groups {
		for j := range g {
			if w := &g[j]; w.Mode != orm.Update && outcomes[i] == orm.Saved {
				p := s.place(w.Table.Name)
				models[p.c] = append(models[p.c], p.insertOrRemove(w))
			}
		}
	}
	for c, part := range models {
		if _, err := c.BulkWrite(ctx, part, options.BulkWrite().SetOrdered(false)); err != nil {
			return classify(err)
		}
	}
	return nil
}

func (p place) insertOrRemove(w *orm.Write) mongo.WriteModel {
	byKey := p.insertFilter(w)
	if w.Mode == orm.Remove {
		return mongo.NewDeleteOneModel().SetFilter(byKey)
	}
	return mongo.NewUpdateOneModel().SetFilter(byKey).SetUpdate(bson.D{{Key: "$setOnInsert", Value: insertedFields(w)}}).SetUpsert(true)
}

// insertedFields returns the fields of a new row, except those of insertFilter.
func insertedFields(w *orm.Write) bson.D {
	return slices.Concat(tokenFields(w.Token), bson.D{{Key: "v", Value: w.Schema}}, contentFields(w))
}
