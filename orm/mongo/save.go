// SPDX-License-Identifier: MIT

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
)

// Save implements orm.Store. It uses a transaction if a group needs one and the server has them.
func (s *Store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, g := range groups {
		for i := range g {
			if err := s.check(&g[i]); err != nil {
				return nil, err
			}
		}
	}
	save := s.apply
	if s.server.Load().hasTransactions() && slices.ContainsFunc(groups, hasSeveralWrites) {
		save = s.saveAtomically
	}
	if err := s.enter(ctx); err != nil {
		return nil, err
	}
	defer s.leave(ctx)
	finish := s.unblock(ctx)
	outcomes, err := save(ctx, groups)
	return outcomes, finish(err)
}

// apply writes the updates, and then the inserts and removals of the groups that are not fenced.
func (s *Store) apply(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	updates := make(map[*orm.Table][]*orm.Write)
	for _, g := range groups {
		for i := range g {
			if w := &g[i]; w.Mode == orm.Update {
				updates[w.Table] = append(updates[w.Table], w)
			}
		}
	}
	updateAll := s.updateEach
	if h := s.server.Load(); len(updates) > 1 && !h.hasTransactions() && h.hasBulkWrite() {
		updateAll = s.updateAtOnce
	}
	behind := make(map[*orm.Write]bool)
	if err := updateAll(ctx, updates, behind); err != nil {
		return nil, err
	}
	out := make([]orm.Outcome, len(groups))
	for i, g := range groups {
		out[i] = orm.Saved
		for j := range g {
			if behind[&g[j]] {
				out[i] = orm.Fenced
			}
		}
	}
	if err := s.insertAndRemove(ctx, groups, out); err != nil {
		return nil, err
	}
	return out, nil
}

// check refuses a write before any other write of its call is applied.
func (s *Store) check(w *orm.Write) error {
	if _, err := s.collection(w.Table); err != nil || w.Mode == orm.Remove {
		return err
	}
	return checkSize(w)
}

// updateEach applies updates with one command per collection, and adds those that did not take effect to behind.
func (s *Store) updateEach(ctx context.Context, updates map[*orm.Table][]*orm.Write, behind map[*orm.Write]bool) error {
	for t, writes := range updates {
		models := make([]mongo.WriteModel, len(writes))
		for i, w := range writes {
			models[i] = mongo.NewUpdateOneModel().SetFilter(writable(w)).SetUpdate(update(w))
		}
		c := s.db.Collection(s.opts.Prefix + t.Name)
		res, err := c.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
		if err != nil {
			return classify(err)
		}
		if res.MatchedCount == int64(len(writes)) {
			continue
		}
		if err := unapplied(ctx, c, writes, behind); err != nil {
			return err
		}
	}
	return nil
}

// updateAtOnce is updateEach with a single command. That is not atomic, but the server finishes the
// command if this node crashes.
func (s *Store) updateAtOnce(ctx context.Context, updates map[*orm.Table][]*orm.Write, behind map[*orm.Write]bool) error {
	var models []mongo.ClientBulkWrite
	for t, writes := range updates {
		for _, w := range writes {
			model := mongo.NewClientUpdateOneModel().SetFilter(writable(w)).SetUpdate(update(w))
			models = append(models, mongo.ClientBulkWrite{Database: s.db.Name(), Collection: s.opts.Prefix + t.Name, Model: model})
		}
	}
	res, err := s.client.BulkWrite(ctx, models, options.ClientBulkWrite().SetOrdered(false))
	if err != nil || res.MatchedCount == int64(len(models)) {
		return classify(err)
	}
	for t, writes := range updates {
		if err := unapplied(ctx, s.db.Collection(s.opts.Prefix+t.Name), writes, behind); err != nil {
			return err
		}
	}
	return nil
}

// writable selects the row of w while Token.CanWrite allows the write.
func writable(w *orm.Write) bson.D {
	return bson.D{
		{Key: "_id", Value: w.Key},
		{Key: "g", Value: int64(w.Token.Generation)},
		{Key: "e", Value: int64(w.Token.Epoch)},
		{Key: "s", Value: bson.D{
			{Key: "$gte", Value: int64(w.Token.FirstSeq())}, {Key: "$lt", Value: int64(w.Token.Seq)},
		}},
	}
}

// maxDocumentBytes is MongoDB's own limit.
const maxDocumentBytes = 16 << 20

// checkSize refuses what no server takes. The driver's own error cannot be told from others.
func checkSize(w *orm.Write) error {
	const field = 16 // type, length, value, NUL
	size := 16*field + len(w.Key) + len(w.Data)
	for i, col := range w.Table.Columns {
		size += field + len(col.Name)
		if text, ok := w.Index[i].(string); ok {
			size += len(text)
		}
	}
	if size > maxDocumentBytes {
		return fmt.Errorf("%w: document %s has %d bytes, MongoDB's limit is 16 MiB: set Config.MaxDocBytes to less", orm.ErrRefused, w.Key, len(w.Data))
	}
	return nil
}

const codeUnauthorized = 13

// refusals are the server's error codes that come again each time for the same write.
var refusals = []int{
	codeUnauthorized,
	2,     // BadValue
	9,     // FailedToParse
	14,    // TypeMismatch
	28,    // PathNotViable
	66,    // ImmutableField
	121,   // DocumentValidationFailure
	10334, // BSONObjectTooLarge
	11000, // DuplicateKey, of an index that an operator has added
	17280, // KeyTooLong
	17419, // the document after the update is too large
	17420,
}

// classify wraps an error that comes again each time in orm.ErrRefused.
func classify(err error) error {
	if hasCode(err, refusals...) {
		return fmt.Errorf("%w: %w", orm.ErrRefused, err)
	}
	return err
}

// hasCode reports whether err has one of these error codes of the server.
func hasCode(err error, codes ...int) bool {
	return slices.ContainsFunc(mongo.ErrorCodes(err), func(code int) bool { return slices.Contains(codes, code) })
}

func update(w *orm.Write) bson.D {
	set := bson.D{{Key: "s", Value: int64(w.Token.Seq)}, {Key: "v", Value: w.Schema}}
	if w.Data == nil {
		set = append(set, blankFields(w.Table)...)
		return bson.D{{Key: "$set", Value: set}, {Key: "$unset", Value: bson.D{{Key: "data", Value: ""}}}}
	}
	for i, c := range w.Table.Columns {
		set = append(set, bson.E{Key: c.Name, Value: w.Index[i]})
	}
	return bson.D{{Key: "$set", Value: append(set, bson.E{Key: "data", Value: string(w.Data)})}}
}

// unapplied adds the writes whose rows do not carry their token to behind. The others got
// through in an earlier try, whose answer was lost.
func unapplied(ctx context.Context, c *mongo.Collection, writes []*orm.Write, behind map[*orm.Write]bool) error {
	keys := make(bson.A, len(writes))
	for i, w := range writes {
		keys[i] = w.Key
	}
	cur, err := c.Find(ctx, bson.D{{Key: "_id", Value: bson.D{{Key: "$in", Value: keys}}}},
		options.Find().SetProjection(bson.D{{Key: "g", Value: 1}, {Key: "e", Value: 1}, {Key: "s", Value: 1}}))
	if err != nil {
		return err
	}
	var rows []stored
	if err := cur.All(ctx, &rows); err != nil {
		return err
	}
	tokens := make(map[string]orm.Token, len(rows))
	for _, row := range rows {
		tokens[row.Key] = row.token()
	}
	var applied []*orm.Write
	for _, w := range writes {
		if token, ok := tokens[w.Key]; ok && token == w.Token {
			applied = append(applied, w)
		} else {
			behind[w] = true
		}
	}
	return confirm(ctx, c, applied)
}

// errChanged is an outcome that is not known: DB tries again.
var errChanged = errors.New("orm/mongo: a document changed while its save was being confirmed")

// confirm waits until a majority has writes that only the primary is known to have: if that
// is lost first, so are they. It changes the rows again, in a field of its own, because a
// majority that has the later write has the earlier one.
func confirm(ctx context.Context, c *mongo.Collection, writes []*orm.Write) error {
	if len(writes) == 0 {
		return nil
	}
	now := bson.NewObjectID()
	models := make([]mongo.WriteModel, len(writes))
	for i, w := range writes {
		models[i] = mongo.NewUpdateOneModel().SetFilter(matching(w.Key, w.Token)).
			SetUpdate(bson.D{{Key: "$set", Value: bson.D{{Key: "c", Value: now}}}})
	}
	res, err := c.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
	if err == nil && res.MatchedCount != int64(len(writes)) {
		err = errChanged
	}
	return err
}
