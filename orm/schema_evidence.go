// SPDX-License-Identifier: MIT

// Whether the database has values under a name that a build lacks. These queries use tables without columns, because
// the build may lack the type, or Check may run before the columns exist.

package orm

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/schema"
)

// The search for a field's values ends after this many documents or bytes. The field then counts as used.
const (
	maxSearchedDocuments = 2000
	maxSearchedBytes     = 16 << 20
)

// evidence reads the documents of each type at most once.
type evidence struct {
	db      *DB
	build   schema.Build
	samples map[string]documentSample
}

type documentSample struct {
	*schema.Sample
	// isComplete is true if the table has no further documents.
	isComplete bool
}

func newEvidence(db *DB, build schema.Build) *evidence {
	return &evidence{db: db, build: build, samples: make(map[string]documentSample)}
}

func (e *evidence) hasValues(ctx context.Context, loss schema.Loss) (found bool, err error) {
	for _, table := range loss.Types {
		switch {
		case loss.Cause == schema.LostField:
			found, err = e.hasField(ctx, table, loss.Field)
		case loss.Cause == schema.LostType:
			found, err = e.db.hasPrefix(ctx, table, "")
		case loss.Shards > 0:
			found, err = e.hasShard(ctx, table, loss.Kind, loss.Shards)
		default:
			found, err = e.db.hasKind(ctx, table, loss.Kind)
		}
		if found || err != nil {
			break
		}
	}
	return found, err
}

func (e *evidence) hasField(ctx context.Context, table string, field schema.Field) (bool, error) {
	if e.samples[table].Sample == nil {
		sample, err := e.db.sample(ctx, table, e.build.Types[table], maxSearchedDocuments)
		if err != nil {
			return false, err
		}
		e.samples[table] = sample
	}
	return !e.samples[table].isComplete || e.samples[table].HasValue(field), nil
}

// hasShard ignores the other keys that begin with the stub's name, which come from LoadKey.
func (e *evidence) hasShard(ctx context.Context, table, stub string, shards int) (bool, error) {
	if found, err := e.db.hasPrefix(ctx, table, stub+"/"); !found {
		return false, err
	}
	for shard := range shards {
		row, err := findRow(ctx, e.db.store, &Table{Name: table}, stub+"/"+strconv.Itoa(shard))
		if row.Data != nil || err != nil {
			return err == nil, err
		}
	}
	return false, nil
}

// sample reads the first documents of a table, until it has limit or more. It keeps those of the type's version.
func (db *DB) sample(ctx context.Context, table string, t schema.Type, limit int) (documentSample, error) {
	sample := documentSample{Sample: schema.NewSample(t.Shape)}
	q := Query{Limit: firstScanRows}
	for documents, size := 0, 0; documents < limit && size < maxSearchedBytes; {
		rows, err := db.findIfExists(ctx, table, q)
		if err != nil {
			return sample, err
		}
		for _, row := range rows {
			if row.Schema == t.Version {
				sample.Add(row.Data)
			}
			documents, size = documents+1, size+len(row.Data)
		}
		if len(rows) < q.Limit {
			sample.isComplete = true
			break
		}
		q.After, q.Limit = &Position{Key: rows[len(rows)-1].Key}, min(rowsAfter(rows), maxCheckPageRows)
	}
	return sample, nil
}

// hasKind reports whether a table has a document of a kind, also of a local actor.
func (db *DB) hasKind(ctx context.Context, table, kind string) (bool, error) {
	found, err := db.hasPrefix(ctx, table, kind+"/")
	if found || err != nil {
		return found, err
	}
	return db.hasPrefix(ctx, table, kind+"@")
}

// hasPrefix reports whether a table has a document with a longer key that begins with prefix.
func (db *DB) hasPrefix(ctx context.Context, table, prefix string) (bool, error) {
	key, err := db.keyAfter(ctx, table, prefix)
	return key != "" && strings.HasPrefix(key, prefix), err
}

// keyAfter returns the key of the first document that follows after, or "".
func (db *DB) keyAfter(ctx context.Context, table, after string) (string, error) {
	q := Query{Limit: 1}
	if after != "" {
		q.After = &Position{Key: after}
	}
	rows, err := db.findIfExists(ctx, table, q)
	if len(rows) == 0 {
		return "", err
	}
	return rows[0].Key, err
}

// findIfExists treats a missing table as empty.
func (db *DB) findIfExists(ctx context.Context, table string, q Query) ([]Row, error) {
	rows, err := db.store.Find(ctx, &Table{Name: table}, q)
	if errors.Is(err, ErrSchema) {
		return nil, nil
	}
	return rows, err
}
