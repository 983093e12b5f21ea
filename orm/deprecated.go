// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/txn"
)

// DueAmong is Due for the actors that match. It also reads the due rows of the others.
//
// Deprecated: Use [DB.Due].
func (db *DB) DueAmong(ctx context.Context, t time.Time, limit int, match func(troupe.Ref) bool) ([]troupe.Ref, error) {
	return db.dueAmong(ctx, t, limit, match, false)
}

// Selector lists stored actors in the order of their keys, without decoding their documents.
//
// Deprecated: Use [Find] to list documents, and package jobs to change many actors.
type Selector struct{ DB *DB }

// Fields returns the paths of the indexed fields of a kind's documents.
//
// Deprecated: See [Selector].
func (s Selector) Fields(kind troupe.KindInfo) []string {
	return selector{s.DB}.Fields(kind)
}

// Select checks that jobs can visit a kind, and resolves Where options.
//
// Deprecated: See [Selector].
func (s Selector) Select(kind troupe.KindInfo, document reflect.Type, where []FindOption) (txn.Selection, error) {
	return selector{s.DB}.Select(kind, document, where)
}

// Next returns up to limit selected actors after a key. next is empty after the last row.
//
// Deprecated: See [Selector].
func (s Selector) Next(ctx context.Context, sel txn.Selection, after string, limit int) (keys []string, next string, err error) {
	return selector{s.DB}.Next(ctx, sel, after, limit)
}

// Has reports whether the actor with a key of Next is stored.
//
// Deprecated: See [Selector].
func (s Selector) Has(ctx context.Context, sel txn.Selection, key string) (bool, error) {
	return selector{s.DB}.Has(ctx, sel, key)
}

// KeyForms reports whether the kind has stored actors with integer ids, and with names.
//
// Deprecated: See [Selector].
func (s Selector) KeyForms(ctx context.Context, sel txn.Selection) (ids, names bool, err error) {
	return selector{s.DB}.KeyForms(ctx, sel)
}

// Count returns the number of selected actors, or a lower bound if they are in several large tables.
//
// Deprecated: See [Selector].
func (s Selector) Count(ctx context.Context, sel txn.Selection) (n int64, err error) {
	return selector{s.DB}.Count(ctx, sel)
}

// Lag returns by how much the oldest unsaved change of this node is older than Config.FlushEvery.
//
// Deprecated: See [Selector].
func (s Selector) Lag() time.Duration {
	return selector{s.DB}.Lag()
}

// Journal gives access to the stored history of a DB.
//
// Deprecated: Use package history.
type Journal struct {
	Store Store
	// Types are the document types with fields that are tagged history. Links is nil if there are none.
	Types []JournalType
	Links *Table
	// Key returns the document key of an actor, like Doc.Load.
	Key func(troupe.Ref) (string, error)
}

// Count is CountStore.Count for any store.
//
// Deprecated: Use package history.
func (j Journal) Count(ctx context.Context, table *Table, where []Condition) (int64, error) {
	return count(ctx, j.Store, table, where)
}

// JournalType is a document type with history.
//
// Deprecated: Use package history.
type JournalType struct {
	GoType             reflect.Type
	Version            int
	Documents, Records *Table
	// State decodes the marked fields of a document. They are zero if the row has no data.
	State func(Row) (journal.State, error)
}

// Journal returns the stored history of db.
//
// Deprecated: Use package history.
func (db *DB) Journal() Journal {
	stored := privateDB{db}.Journal()
	j := Journal{Store: db.store, Links: stored.Links, Key: stored.Key}
	for _, t := range stored.Types {
		j.Types = append(j.Types, JournalType{t.GoType, t.Version, t.Documents, t.Records, t.State})
	}
	return j
}
