// SPDX-License-Identifier: MIT

// Loads, and the changes of a row's token that belong to no save.

package mongo

import (
	"context"
	"errors"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

var _ orm.FenceLater = (*Store)(nil)

// Read implements orm.FenceLater.
func (s *Store) Read(ctx context.Context, t *orm.Table, key string) (row orm.Row, err error) {
	p, err := s.placeToRead(ctx, t)
	if err != nil {
		return orm.Row{}, err
	}
	err = s.request(ctx, s.rowTarget(p, key), func(ctx context.Context) (err error) {
		row, _, err = p.read(ctx, key)
		return err
	})
	return row, err
}

func (p place) read(ctx context.Context, key string) (row orm.Row, exists bool, err error) {
	var doc stored
	err = p.c.FindOne(ctx, p.byKey(key)).Decode(&doc)
	if errors.Is(err, mongo.ErrNoDocuments) {
		return orm.Row{Key: key}, false, nil
	}
	return p.row(&doc), err == nil, err
}

// LoadFence implements orm.Store. It reads the row's token, and then installs the fence and returns the row
// in one findAndModify, if the token is still the same.
func (s *Store) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (row orm.Row, err error) {
	p, err := s.migratedPlace(t)
	if err != nil {
		return orm.Row{}, err
	}
	err = s.request(ctx, s.rowTarget(p, key), func(ctx context.Context) (err error) {
		finish := s.unblock(ctx)
		row, err = p.loadFence(ctx, key, first)
		return finish(err)
	})
	return row, err
}

func (p place) loadFence(ctx context.Context, key string, first orm.Token) (orm.Row, error) {
	for {
		was, exists, err := p.read(ctx, key)
		if err != nil {
			return orm.Row{}, err
		}
		if !orm.CanLoad(was.Token, first.Fence()) {
			return orm.Row{}, &orm.FencedError{Key: key, Row: was.Token, Owner: first.Fence()}
		}
		token := orm.LoadToken(was.Token, first)
		if !exists {
			_, err = p.c.InsertOne(ctx, append(p.matching(key, token), bson.E{Key: "v", Value: 0}))
			if mongo.IsDuplicateKeyError(err) {
				continue // another process has created it
			}
			return orm.Row{Key: key, Token: token}, err
		}
		var now stored
		err = p.c.FindOneAndUpdate(ctx, p.matching(key, was.Token), bson.D{{Key: "$set", Value: tokenFields(token)}},
			options.FindOneAndUpdate().SetReturnDocument(options.After)).Decode(&now)
		if errors.Is(err, mongo.ErrNoDocuments) {
			continue // it changed since it was read
		}
		return p.row(&now), err
	}
}

// Install implements orm.FenceLater. It needs no transaction, because a repetition completes a partial call.
func (s *Store) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	on, byCollection := s.newTarget(), make(map[*mongo.Collection][]int)
	for i, f := range fences {
		p, err := s.migratedPlace(f.Table)
		if err != nil {
			return nil, err
		}
		on.addRow(p, f.Key)
		byCollection[p.c] = append(byCollection[p.c], i)
	}
	outcomes := make([]orm.Outcome, len(fences))
	err := s.request(ctx, on, func(ctx context.Context) (err error) {
		finish := s.unblock(ctx)
		for c, indexes := range byCollection {
			if err = s.install(ctx, c, fences, indexes, outcomes); err != nil {
				break
			}
		}
		return finish(classify(err))
	})
	if err != nil {
		return nil, err
	}
	return outcomes, nil
}

// install writes the fences with the given indexes, whose rows are in c, and sets their outcomes.
func (s *Store) install(ctx context.Context, c *mongo.Collection, fences []orm.Install, indexes []int, outcomes []orm.Outcome) error {
	models, rows := make([]mongo.WriteModel, len(indexes)), make([]rowRef, len(indexes))
	for n, i := range indexes {
		f := &fences[i]
		rows[n] = rowRef{s.place(f.Table.Name), f.Key}
		filter, update := rows[n].swap(f.Was, f.Token)
		models[n], outcomes[i] = mongo.NewUpdateOneModel().SetFilter(filter).SetUpdate(update), orm.Saved
	}
	res, err := c.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
	if err != nil || res.MatchedCount == int64(len(models)) {
		return err
	}
	tokens, err := readTokens(ctx, rows)
	if err != nil {
		return err
	}
	for n, i := range indexes {
		if tokens[n] != fences[i].Token {
			outcomes[i] = orm.Fenced
		}
	}
	return nil
}

// SwapToken implements orm.Store. The swap waits for a transaction that has written the row.
func (s *Store) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (now orm.Token, err error) {
	p, err := s.migratedPlace(t)
	if err != nil {
		return orm.Token{}, err
	}
	on := s.rowTarget(p, key)
	if err := on.admit(ctx); err != nil {
		return orm.Token{}, err
	}
	if err := s.swaps.Enter(ctx); err != nil {
		return orm.Token{}, err
	}
	defer s.swaps.Leave()
	err = s.send(ctx, on.shards, func(ctx context.Context) (err error) {
		finish := s.unblock(ctx)
		now, err = rowRef{p, key}.swapToken(ctx, was, next)
		return finish(classify(err))
	})
	return now, err
}

// rowRef identifies a row.
type rowRef struct {
	place
	key string
}

// swap returns the update that replaces the token was by next. It also changes a row that already has
// next, so that it waits for a majority; see confirm.
func (r rowRef) swap(was, next orm.Token) (filter, update bson.D) {
	filter = append(r.byKey(r.key), bson.E{Key: "$or", Value: bson.A{tokenFields(was), tokenFields(next)}})
	return filter, bson.D{{Key: "$set", Value: append(tokenFields(next), bson.E{Key: "c", Value: bson.NewObjectID()})}}
}

func (r rowRef) swapToken(ctx context.Context, was, next orm.Token) (orm.Token, error) {
	for {
		filter, update := r.swap(was, next)
		res, err := r.c.UpdateOne(ctx, filter, update)
		if err != nil {
			return orm.Token{}, err
		}
		if res.MatchedCount == 1 {
			return next, nil
		}
		row, exists, err := r.read(ctx, r.key)
		changedMeanwhile := exists && (row.Token == was || row.Token == next)
		if !changedMeanwhile {
			return row.Token, err
		}
	}
}

// readTokens returns the token of each row, which is zero for a missing row. The rows are in one collection.
func readTokens(ctx context.Context, rows []rowRef) ([]orm.Token, error) {
	ids, homes := make([]string, len(rows)), make([]string, len(rows))
	for i, r := range rows {
		ids[i], homes[i] = r.id(r.key), r.home(r.key)
	}
	filter := compare("_id", "$in", ids)
	if rows[0].shared {
		filter = append(filter, compare("h", "$in", homes)...)
	}
	cursor, err := rows[0].c.Find(ctx, filter, options.Find().SetProjection(onlyToken))
	if err != nil {
		return nil, err
	}
	var docs []stored
	if err := cursor.All(ctx, &docs); err != nil {
		return nil, err
	}
	byID := make(map[string]orm.Token, len(docs))
	for i := range docs {
		byID[docs[i].ID] = docs[i].token()
	}
	tokens := make([]orm.Token, len(rows))
	for i, id := range ids {
		tokens[i] = byID[id]
	}
	return tokens, nil
}
