// SPDX-License-Identifier: MIT

package mongo

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/share"
)

// Tokens implements orm.Store.
func (s *Store) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	if err := s.beforeRead(ctx); err != nil {
		return nil, err
	}
	p, err := s.migratedPlace(t)
	if err != nil {
		return nil, err
	}
	page := selection{filter: p.keys("$gt", after), sort: bson.D{{Key: "_id", Value: 1}}, projection: onlyToken, limit: limit}
	return s.query(ctx, p, share.Tokens(t, limit), page)
}

// ClearTokens implements orm.Store.
func (s *Store) ClearTokens(ctx context.Context, t *orm.Table, first, last string) error {
	p, err := s.migratedPlace(t)
	if err != nil {
		return err
	}
	filter := bson.M{"_id": bson.M{"$gte": p.id(first), "$lte": p.id(last)}, "g": bson.M{"$gt": int64(0)}}
	_, err = p.c.UpdateMany(ctx, filter, bson.M{"$set": tokenFields(orm.Token{})})
	return err
}
