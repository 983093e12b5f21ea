// SPDX-License-Identifier: MIT

// The two layouts of a database. In the separate layout, each table has a collection. In the shared layout, all
// tables are in one collection, because MongoDB keeps rows on one shard only within a collection. A new
// database behind a router gets the shared layout. The layout of a database never changes.

package mongo

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
)

// sharedName follows the prefix in the name of the shared collection. The name of a table has no dot.
const sharedName = "all.rows"

// place is the part of a collection that holds one table.
type place struct {
	c      *mongo.Collection
	table  string
	shared bool
}

// place needs a successful examine.
func (s *Store) place(table string) place {
	shared, name := s.server.Load().shared, table
	if shared {
		name = sharedName
	}
	c, ok := s.collections.Load(name)
	if !ok {
		c, _ = s.collections.LoadOrStore(name, s.db.Collection(s.opts.Prefix+name))
	}
	return place{c: c.(*mongo.Collection), table: table, shared: shared}
}

// id returns the _id of a row.
func (p place) id(key string) string {
	if !p.shared {
		return key
	}
	return p.table + "/" + key
}

func (p place) row(d *stored) orm.Row {
	row := orm.Row{Key: strings.TrimPrefix(d.ID, p.id("")), Schema: d.Schema, Token: d.token()}
	if d.Data != nil {
		row.Data = []byte(*d.Data)
	}
	return row
}

// byKey selects one row, on one shard.
func (p place) byKey(key string) bson.D { return p.at(key, p.home(key)) }

func (p place) at(key, home string) bson.D {
	if !p.shared {
		return bson.D{{Key: "_id", Value: key}}
	}
	return bson.D{{Key: "_id", Value: p.id(key)}, {Key: "h", Value: home}, {Key: "t", Value: p.table}}
}

// matching selects the row while it carries exactly that token.
func (p place) matching(key string, token orm.Token) bson.D {
	return append(p.byKey(key), tokenFields(token)...)
}

// insertFilter selects the row of an Insert or a Remove. For an Insert, it has all fields that identify the row.
func (p place) insertFilter(w *orm.Write) bson.D {
	home, known := p.homeOf(w)
	if !known {
		return bson.D{{Key: "_id", Value: p.id(w.Key)}}
	}
	return p.at(w.Key, home)
}

// all selects the table's rows for a query that uses the index of a column.
func (p place) all() bson.D {
	switch {
	case !p.shared:
		return bson.D{}
	case p.isPinned():
		return bson.D{{Key: "t", Value: p.table}, {Key: "h", Value: libraryHome}}
	}
	return bson.D{{Key: "t", Value: p.table}}
}

// keys selects the table's rows whose key compares to key as op says. It uses the index of _id.
func (p place) keys(op, key string) bson.D {
	if !p.shared {
		return compare("_id", op, key)
	}
	ofTable := bson.D{{Key: "$gte", Value: p.table + "/"}, {Key: "$lt", Value: p.table + "0"}} // '0' follows '/'
	return append(p.all(), bson.E{Key: "$and", Value: bson.A{bson.D{{Key: "_id", Value: ofTable}}, compare("_id", op, p.id(key))}})
}

// collectionNames returns the names of the collections and views with the store's prefix that the user may read.
func (s *Store) collectionNames(ctx context.Context, db *mongo.Database) ([]string, error) {
	withPrefix := bson.M{"name": bson.Regex{Pattern: "^" + regexp.QuoteMeta(s.opts.Prefix)}}
	names, err := db.ListCollectionNames(ctx, withPrefix, options.ListCollections().SetAuthorizedCollections(true))
	if hasCode(err, codeUnauthorized) {
		return nil, nil
	}
	return names, err
}

// hasSharedLayout reports the layout that the database has, or will get.
func (s *Store) hasSharedLayout(ctx context.Context, h *hello) (bool, error) {
	names, err := s.collectionNames(ctx, s.db)
	isNew := len(names) == 0
	return slices.Contains(names, s.opts.Prefix+sharedName) || isNew && h.isRouter(), err
}

// migratedPlace fails with orm.ErrSchema unless this process has migrated the table with all of its columns.
func (s *Store) migratedPlace(t *orm.Table) (place, error) {
	if _, ok := s.migrated.Load(t.Name); !ok {
		return place{}, fmt.Errorf("%w: no collection for %s: open the DB with its type", orm.ErrSchema, t.Name)
	}
	for _, c := range t.Columns {
		if _, ok := s.migrated.Load(t.Name + "." + c.Name); !ok {
			return place{}, fmt.Errorf("%w: no field %s.%s: open the DB with its type", orm.ErrSchema, t.Name, c.Name)
		}
	}
	return s.place(t.Name), nil
}

// placeToRead also returns an existing table that this process has not migrated, for orm.Check.
func (s *Store) placeToRead(ctx context.Context, t *orm.Table) (place, error) {
	if err := s.beforeRead(ctx); err != nil {
		return place{}, err
	}
	p, unmigrated := s.migratedPlace(t)
	if unmigrated == nil || len(t.Columns) > 0 {
		return p, unmigrated
	}
	names, err := s.tableNames(ctx)
	if err != nil {
		return place{}, err
	}
	if !slices.Contains(names, t.Name) {
		return place{}, unmigrated
	}
	return s.place(t.Name), nil
}

// tableNames returns the names of all tables in the database, in order.
func (s *Store) tableNames(ctx context.Context) (names []string, err error) {
	if s.server.Load().shared {
		catalog, err := s.readCatalog(ctx)
		return catalog.tables(), err
	}
	names, err = s.collectionNames(ctx, s.db)
	for i := range names {
		names[i] = strings.TrimPrefix(names[i], s.opts.Prefix)
	}
	slices.Sort(names)
	return names, err
}
