// SPDX-License-Identifier: MIT

package mongo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

// Migrate implements orm.Store. Behind a router, it also shards the collections.
func (s *Store) Migrate(ctx context.Context, tables []*orm.Table) error {
	s.log.CompareAndSwap(nil, conns.Log(ctx))
	if err := s.examine(ctx); err != nil {
		return err
	}
	migrate := s.migrateSeparate
	if s.server.Load().shared {
		migrate = s.migrateShared
	}
	err := s.distribute(ctx, tables)
	if err == nil {
		err = migrate(ctx, tables)
	}
	if err != nil {
		return fmt.Errorf("orm/mongo: %w", err)
	}
	return nil
}

func (s *Store) noteMigrated(t *orm.Table) {
	s.migrated.Store(t.Name, true)
	for _, col := range t.Columns {
		s.migrated.Store(t.Name+"."+col.Name, true)
	}
}

// migrateSeparate fills every field that has no index yet, and creates the index last, so an interrupted
// migration is repeated.
func (s *Store) migrateSeparate(ctx context.Context, tables []*orm.Table) error {
	for _, t := range tables {
		s.noteMigrated(t)
		p := s.place(t.Name)
		for _, col := range t.Columns {
			there, err := storedKind(ctx, p.c, col.Name)
			if err != nil {
				return err
			}
			if there != 0 && there != col.Kind {
				return fmt.Errorf("%w (or $unset it in all documents: Open fills it again)", col.OtherKind(p.c.Name(), there))
			}
		}
		if err := fill(ctx, p, t); err != nil {
			return fmt.Errorf("fill the indexed fields of %s: %w", t.Name, err)
		}
		for _, col := range t.Columns {
			_, err := p.c.Indexes().CreateOne(ctx, mongo.IndexModel{
				Keys: bson.D{{Key: col.Name, Value: 1}, {Key: "_id", Value: 1}},
			})
			if err != nil {
				return fmt.Errorf("index %s.%s: %w", t.Name, col.Name, err)
			}
		}
	}
	return nil
}

// storedKind returns the kind of a field's values, or 0 if it has none. One document is enough, because
// Migrate has checked the kind for each writer.
func storedKind(ctx context.Context, c *mongo.Collection, field string) (orm.ColumnKind, error) {
	one := options.FindOne().SetSort(bson.D{{Key: field, Value: -1}, {Key: "_id", Value: -1}})
	doc, err := c.FindOne(ctx, compare(field, "$exists", true), one).Raw()
	if errors.Is(err, mongo.ErrNoDocuments) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	return map[bson.Type]orm.ColumnKind{
		bson.TypeInt64: orm.ColumnInt, bson.TypeDouble: orm.ColumnFloat, bson.TypeString: orm.ColumnText,
	}[doc.Lookup(field).Type], nil
}

// columnsOf returns the names and kinds of the columns that all documents of a table have, by name. In the
// separate layout, it omits a column without any value, whose kind is unknown. It can read the whole table.
func (s *Store) columnsOf(ctx context.Context, table string) (columns []orm.Column, err error) {
	p := s.place(table)
	kinds, err := s.kindsOf(ctx, p)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		lacking := slices.Concat(p.keys("$gte", ""), bson.D{withData}, compare(name, "$exists", false))
		err := p.c.FindOne(ctx, lacking).Err()
		isComplete := errors.Is(err, mongo.ErrNoDocuments)
		if err != nil && !isComplete {
			return nil, err
		}
		if isComplete && kinds[name] != 0 {
			columns = append(columns, orm.Column{Name: name, Kind: kinds[name]})
		}
	}
	return columns, nil
}

func (s *Store) kindsOf(ctx context.Context, p place) (map[string]orm.ColumnKind, error) {
	if p.shared {
		tables, err := s.readCatalog(ctx)
		return tables[p.table], err
	}
	indexes, err := p.c.Indexes().ListSpecifications(ctx)
	if err != nil {
		return nil, err
	}
	kinds := make(map[string]orm.ColumnKind)
	for _, index := range indexes {
		field := index.KeysDocument.Index(0).Key()
		if !strings.HasPrefix(field, "ix_") {
			continue
		}
		if kinds[field], err = storedKind(ctx, p.c, field); err != nil {
			return nil, err
		}
	}
	return kinds, nil
}
