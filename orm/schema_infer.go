// SPDX-License-Identifier: MIT

// The names in documents that are older than the schema record. They reveal a rename in the first build that writes a record.

package orm

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/schema"
)

const (
	// inferredDocuments is how many documents of a type supply its fields.
	inferredDocuments = 100
	// maxKindsSeen limits the kinds and custom keys that are examined in one table.
	maxKindsSeen = 30
)

// infer adds the stored fields of unrecorded types to record. The result also has their kinds, which must not be
// recorded, because a key of LoadKey can look like that of a kind.
func (c *schemaCheck) infer(ctx context.Context, record schema.Record) (schema.Record, error) {
	isFirst := len(record.Types) == 0
	var used []string
	for _, name := range slices.Sorted(maps.Keys(c.build.Types)) {
		if _, isRecorded := record.Types[name]; isRecorded {
			continue
		}
		hasDocuments, err := c.inferFields(ctx, record, name)
		if err != nil {
			return record, err
		}
		if hasDocuments {
			used = append(used, name)
		}
	}
	known := record.Clone()
	for _, name := range used {
		if err := c.inferKinds(ctx, known, name); err != nil {
			return record, err
		}
	}
	if isFirst && len(used) < len(c.build.Types) {
		return known, c.inferOtherTypes(ctx, known)
	}
	return known, nil
}

func (c *schemaCheck) inferFields(ctx context.Context, record schema.Record, table string) (hasDocuments bool, err error) {
	hasDocuments, err = c.db.hasPrefix(ctx, table, "")
	t := c.build.Types[table]
	if !hasDocuments || t.Shape == nil {
		return hasDocuments, err
	}
	sample, err := c.db.sample(ctx, table, t, inferredDocuments)
	if err == nil {
		record.AddFields(table, t.Version, sample.Fields())
	}
	return true, err
}

// inferKinds takes a kind for new only if it is virtual, and has no document of any type. Other kinds often use only LoadKey.
func (c *schemaCheck) inferKinds(ctx context.Context, known schema.Record, table string) error {
	hasNewKind := false
	for _, kind := range c.build.Types[table].Kinds {
		isStored, err := c.isStored(ctx, kind)
		if err != nil {
			return err
		}
		if isStored || !c.virtual[kind] {
			known.AddKinds(table, kind)
		} else {
			hasNewKind = true
		}
	}
	if !hasNewKind {
		return nil
	}
	kinds, err := c.db.kindsIn(ctx, table)
	known.AddKinds(table, kinds...)
	return err
}

func (c *schemaCheck) isStored(ctx context.Context, kind string) (bool, error) {
	for table, t := range c.build.Types {
		if !slices.Contains(t.Kinds, kind) {
			continue
		}
		if found, err := c.db.hasPrefix(ctx, table, kind+"/"); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// inferOtherTypes adds the game's tables that the build lacks, with their kinds.
func (c *schemaCheck) inferOtherTypes(ctx context.Context, known schema.Record) error {
	tables, err := c.db.store.ListTables(ctx)
	if err != nil { // it refuses tables that it cannot copy, which must not end a start
		c.db.log.Debug("orm: cannot search for renamed document types", "err", err)
		return ctx.Err()
	}
	for _, table := range tables {
		isOwn := slices.ContainsFunc(c.db.cfg.Types, func(t *Type) bool { return t.name == table.Name })
		if isOwn || strings.HasPrefix(table.Name, "troupe_") || strings.HasSuffix(table.Name, "_history") {
			continue
		}
		kinds, err := c.db.kindsIn(ctx, table.Name)
		if err != nil && !errors.Is(err, ErrRefused) { // the table of another program may be forbidden
			return err
		}
		known.AddKinds(table.Name, kinds...)
	}
	return nil
}

// kindsIn returns the game's kinds in the keys of a table.
func (db *DB) kindsIn(ctx context.Context, table string) (kinds []string, err error) {
	after := ""
	for range maxKindsSeen {
		key, err := db.keyAfter(ctx, table, after)
		if key == "" {
			return kinds, err
		}
		kind, id, hasSlash := strings.Cut(key, "/")
		if !hasSlash {
			after = key
			continue
		}
		isLocal, isLibrary := strings.Contains(kind, "@"), strings.HasPrefix(kind, "troupe.") || strings.HasPrefix(kind, "troupe_")
		if isActorKey(id) && !isLocal && !isLibrary {
			kinds = append(kinds, kind)
		}
		after = kind + "0" // skips all keys of the kind, because '0' follows '/'
	}
	return kinds, nil
}
