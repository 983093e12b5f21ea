// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/txn"
)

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
