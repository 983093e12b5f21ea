// SPDX-License-Identifier: MIT

package mongo

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

var _ orm.TokenStore = (*Store)(nil)

// Tokens implements orm.TokenStore.
func (s *Store) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	class := share.Tokens(t, limit)
	if err := s.share.Enter(ctx, class); err != nil {
		return nil, err
	}
	defer s.share.Leave(class)
	if err := s.enter(ctx); err != nil {
		return nil, err
	}
	defer s.leave(ctx)
	if err := s.beforeRead(ctx); err != nil {
		return nil, err
	}
	c, err := s.collection(t)
	if err != nil {
		return nil, err
	}
	page := options.Find().SetSort(bson.M{"_id": 1}).SetLimit(int64(limit)).SetProjection(bson.M{"g": 1, "e": 1, "s": 1})
	cursor, err := c.Find(ctx, bson.M{"_id": bson.M{"$gt": after}}, page)
	if err != nil {
		return nil, err
	}
	var docs []stored
	if err := cursor.All(ctx, &docs); err != nil {
		return nil, err
	}
	rows := make([]orm.Row, len(docs))
	for i := range docs {
		rows[i] = docs[i].row()
	}
	return rows, nil
}

// ClearTokens implements orm.TokenStore.
func (s *Store) ClearTokens(ctx context.Context, t *orm.Table, first, last string) error {
	c, err := s.collection(t)
	if err != nil {
		return err
	}
	filter := bson.M{"_id": bson.M{"$gte": first, "$lte": last}, "g": bson.M{"$gt": int64(0)}}
	_, err = c.UpdateMany(ctx, filter, bson.M{"$set": tokenFields(orm.Token{})})
	return err
}
