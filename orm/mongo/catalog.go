// SPDX-License-Identifier: MIT

// Migration in the shared layout. The catalog has one row for each table, with the columns that are indexed and
// filled. Those rows are in the shared collection too, so a backup of that collection is complete.

package mongo

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

// catalog has the kind of each column, by table and column.
type catalog map[string]map[string]orm.ColumnKind

// catalogTable is the name under which the shared collection holds the catalog. The keys are names of tables.
const catalogTable = ""

func (c catalog) tables() []string { return slices.Sorted(maps.Keys(c)) }

// newColumns returns the columns of t that the catalog lacks.
func (c catalog) newColumns(t *orm.Table) (columns []orm.Column, err error) {
	for _, col := range t.Columns {
		there, ok := c[t.Name][col.Name]
		if !ok {
			columns = append(columns, col)
		} else if there != col.Kind {
			return nil, col.OtherKind(t.Name, there)
		}
	}
	return columns, nil
}

func (s *Store) readCatalog(ctx context.Context) (catalog, error) {
	p := s.place(catalogTable)
	cursor, err := p.c.Find(ctx, p.keys("$gt", ""))
	if err != nil {
		return nil, err
	}
	var rows []struct {
		ID      string                    `bson:"_id"`
		Columns map[string]orm.ColumnKind `bson:"columns"`
	}
	if err := cursor.All(ctx, &rows); err != nil {
		return nil, err
	}
	tables := make(catalog, len(rows))
	for _, row := range rows {
		tables[p.row(&stored{ID: row.ID}).Key] = row.Columns
	}
	return tables, nil
}

// migrateShared writes the catalog last, so an interrupted migration is repeated.
func (s *Store) migrateShared(ctx context.Context, tables []*orm.Table) error {
	known, err := s.readCatalog(ctx)
	if err != nil {
		return fmt.Errorf("read the list of tables: %w", err)
	}
	if err := s.indexShared(ctx, tables); err != nil {
		return fmt.Errorf("create the indexes: %w", err)
	}
	if err := s.createViews(ctx, tables); err != nil {
		return fmt.Errorf("create the views: %w", err)
	}
	for _, t := range tables {
		added, err := known.newColumns(t)
		if err != nil {
			return err
		}
		if len(added) > 0 || t.Refill {
			if err := fill(ctx, s.place(t.Name), t); err != nil {
				return fmt.Errorf("fill the indexed fields of %s: %w", t.Name, err)
			}
		}
		if _, exists := known[t.Name]; !exists || len(added) > 0 {
			if err := s.addToCatalog(ctx, t.Name, added); err != nil {
				return fmt.Errorf("add %s to the list of tables: %w", t.Name, err)
			}
		}
		s.noteMigrated(t)
	}
	return nil
}

// indexShared creates one index for each name of a column. The tables with that column share the index. It does not
// rely on the catalog, because a backup has no indexes.
func (s *Store) indexShared(ctx context.Context, tables []*orm.Table) error {
	view := s.place(catalogTable).c.Indexes()
	existing, err := view.ListSpecifications(ctx)
	if err != nil {
		return classify(err)
	}
	missing := make(map[string]bool)
	for _, t := range tables {
		for _, col := range t.Columns {
			missing[col.Name] = true
		}
	}
	for _, index := range existing {
		delete(missing, index.Name)
	}
	if len(missing) == 0 {
		return nil
	}
	var indexes []mongo.IndexModel
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		indexes = append(indexes, mongo.IndexModel{
			Keys:    bson.D{{Key: "t", Value: 1}, {Key: name, Value: 1}, {Key: "_id", Value: 1}},
			Options: options.Index().SetName(name).SetPartialFilterExpression(compare(name, "$exists", true)),
		})
	}
	_, err = view.CreateMany(ctx, indexes)
	const cannotCreateIndex = 67
	if hasCode(err, cannotCreateIndex) {
		return fmt.Errorf("%w: %w; a sharded database has indexes for at most 62 different names of fields, "+
			"so give indexed fields of different types the same name, or drop the index of a removed field", orm.ErrSchema, err)
	}
	return classify(err)
}

// createViews gives operators each table under the name of its collection in the separate layout. A release
// without the shared layout then fails at its first write, instead of starting an empty game.
func (s *Store) createViews(ctx context.Context, tables []*orm.Table) error {
	existing, err := s.collectionNames(ctx, s.db)
	if err != nil {
		return err
	}
	for _, t := range tables {
		p, name := s.place(t.Name), s.opts.Prefix+t.Name
		if slices.Contains(existing, name) {
			continue
		}
		if err := s.db.CreateView(ctx, name, p.c.Name(), bson.A{bson.M{"$match": p.keys("$gte", "")}}); err != nil {
			return classify(err)
		}
	}
	return nil
}

func (s *Store) addToCatalog(ctx context.Context, table string, columns []orm.Column) error {
	p := s.place(catalogTable)
	kinds := bson.D{}
	for _, col := range columns {
		kinds = append(kinds, bson.E{Key: "columns." + col.Name, Value: col.Kind})
	}
	for {
		_, err := p.c.UpdateOne(ctx, p.byKey(table), bson.M{"$set": kinds}, options.UpdateOne().SetUpsert(true))
		if !isInsertRace(err) {
			return classify(err)
		}
	}
}
