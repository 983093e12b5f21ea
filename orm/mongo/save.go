// SPDX-License-Identifier: MIT

package mongo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

// Save implements orm.Store. It uses a transaction if a group needs one. Each
// shard commits its own groups, so some groups can be saved after an error. None is saved in part.
func (s *Store) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	for _, g := range groups {
		for i := range g {
			if err := s.check(&g[i]); err != nil {
				return nil, err
			}
		}
	}
	parts, whole := s.divide(groups)
	if err := whole.admit(ctx); err != nil {
		return nil, err
	}
	outcomes := make([]orm.Outcome, len(groups))
	if err := s.saveParts(ctx, parts, outcomes); err != nil {
		return nil, err
	}
	return outcomes, nil
}

// save writes groups with at most one commit.
func (s *Store) save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	save := s.apply
	if isBulkInsert(groups) {
		save = s.insertInBulk
	}
	if slices.ContainsFunc(groups, hasSeveralWrites) {
		save = s.saveAtomically
	}
	finish := s.unblock(ctx)
	outcomes, err := save(ctx, groups)
	return outcomes, finish(err)
}

// updates has the writes of each collection.
type updates map[*mongo.Collection][]*orm.Write

// apply writes the updates, and then the inserts and removals of the groups that are not fenced.
func (s *Store) apply(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	all := make(updates)
	for _, g := range groups {
		for i := range g {
			if w := &g[i]; w.Mode == orm.Update {
				c := s.place(w.Table.Name).c
				all[c] = append(all[c], w)
			}
		}
	}
	behind := make(map[*orm.Write]bool)
	if err := s.updateEach(ctx, all, behind); err != nil {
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
	if _, err := s.migratedPlace(w.Table); err != nil || w.Mode == orm.Remove {
		return err
	}
	return checkSize(w)
}

// updateEach applies updates with one command per collection, and adds those that did not take effect to behind.
func (s *Store) updateEach(ctx context.Context, all updates, behind map[*orm.Write]bool) error {
	for c, writes := range all {
		models := make([]mongo.WriteModel, len(writes))
		for i, w := range writes {
			models[i] = mongo.NewUpdateOneModel().SetFilter(s.writable(w)).SetUpdate(update(w))
		}
		res, err := c.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
		if err != nil {
			return classify(err)
		}
		if res.MatchedCount == int64(len(writes)) {
			continue
		}
		if err := s.unapplied(ctx, writes, behind); err != nil {
			return err
		}
	}
	return nil
}

// writable selects the row of w while Token.CanWrite allows the write.
func (s *Store) writable(w *orm.Write) bson.D {
	return append(s.place(w.Table.Name).byKey(w.Key), bson.D{
		{Key: "g", Value: int64(w.Token.Generation)},
		{Key: "e", Value: int64(w.Token.Epoch)},
		{Key: "s", Value: bson.D{
			{Key: "$gte", Value: int64(w.Token.FirstSeq())}, {Key: "$lt", Value: int64(w.Token.Seq)},
		}},
	}...)
}

// maxDocumentBytes is MongoDB's own limit.
const maxDocumentBytes = 16 << 20

// checkSize refuses what no server takes. The driver's own error cannot be told from others.
func checkSize(w *orm.Write) error {
	const field = 16 // type, length, value, NUL
	size := 16*field + len(w.Table.Name)*2 + len(w.Key)*2 + len(w.Data)
	for i, col := range w.Table.Columns {
		size += field + len(col.Name)
		if w.Data == nil {
			continue
		}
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
	if hasCode(err, refusals...) && !isInsertRace(err) {
		return fmt.Errorf("%w: %w", orm.ErrRefused, err)
	}
	return err
}

// isInsertRace reports whether an upsert has failed because another request has just created its row.
func isInsertRace(err error) bool {
	return mongo.IsDuplicateKeyError(err) && strings.Contains(err.Error(), " index: _id_ ")
}

// hasCode reports whether err has one of these error codes of the server.
func hasCode(err error, codes ...int) bool {
	return slices.ContainsFunc(mongo.ErrorCodes(err), func(code int) bool { return slices.Contains(codes, code) })
}

func update(w *orm.Write) bson.D {
	set := append(bson.D{{Key: "s", Value: int64(w.Token.Seq)}, {Key: "v", Value: w.Schema}}, contentFields(w)...)
	if w.Data == nil {
		return bson.D{{Key: "$set", Value: set}, {Key: "$unset", Value: bson.D{{Key: "data", Value: ""}}}}
	}
	return bson.D{{Key: "$set", Value: set}}
}

// contentFields returns the index fields of a write, and its document if it has one.
func contentFields(w *orm.Write) (fields bson.D) {
	if w.Data == nil {
		return blankFields(w.Table)
	}
	for i, c := range w.Table.Columns {
		fields = append(fields, bson.E{Key: c.Name, Value: w.Index[i]})
	}
	return append(fields, bson.E{Key: "data", Value: string(w.Data)})
}

// unapplied adds the writes whose rows do not carry their token to behind. The others got
// through in an earlier try, whose answer was lost.
func (s *Store) unapplied(ctx context.Context, writes []*orm.Write, behind map[*orm.Write]bool) error {
	rows := make([]rowRef, len(writes))
	for i, w := range writes {
		rows[i] = rowRef{s.place(w.Table.Name), w.Key}
	}
	tokens, err := readTokens(ctx, rows)
	if err != nil {
		return err
	}
	var applied []bson.D
	for i, w := range writes {
		if tokens[i] == w.Token && tokens[i] != (orm.Token{}) {
			applied = append(applied, rows[i].matching(w.Key, w.Token))
		} else {
			behind[w] = true
		}
	}
	return confirm(ctx, rows[0].c, applied)
}

// errChanged is an outcome that is not known: DB tries again.
var errChanged = errors.New("orm/mongo: a document changed while its save was being confirmed")

// confirm waits until a majority has writes that only the primary is known to have: if that
// is lost first, so are they. It changes the rows again, in a field of its own, because a
// majority that has the later write has the earlier one.
func confirm(ctx context.Context, c *mongo.Collection, rows []bson.D) error {
	if len(rows) == 0 {
		return nil
	}
	now := bson.NewObjectID()
	models := make([]mongo.WriteModel, len(rows))
	for i, row := range rows {
		models[i] = mongo.NewUpdateOneModel().SetFilter(row).
			SetUpdate(bson.D{{Key: "$set", Value: bson.D{{Key: "c", Value: now}}}})
	}
	res, err := c.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
	if err == nil && res.MatchedCount != int64(len(rows)) {
		err = errChanged
	}
	return err
}
