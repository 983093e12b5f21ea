// SPDX-License-Identifier: MIT

package txn

import (
	"context"
	"reflect"
	"time"
)

// Selector lists stored actors in the order of their keys, without decoding their documents. Its
// methods may be called from any goroutine. Those with a context block on the database.
// The type parameters are troupe.KindInfo and orm.FindOption.
type Selector[KindInfo, FindOption any] interface {
	// Versions returns a digest of the versions of the document types. Types of version 1 do not count.
	Versions() (digest uint32)
	// Fields returns the paths of the indexed fields of a kind's documents, without those of the Outbox.
	Fields(kind KindInfo) []string
	// Select checks that jobs can visit a kind, and resolves Where options. If document is nil, it
	// takes the first document of the kind that has all fields of the options.
	Select(kind KindInfo, document reflect.Type, where []FindOption) (Selection, error)
	// Next returns up to limit selected actors after a key, from the next limit rows of each table. Keys have
	// no kind: "42" or "@name". The empty key starts at the beginning. next is empty after the last row.
	Next(ctx context.Context, sel Selection, after string, limit int) (keys []string, next string, err error)
	// Has reports whether the actor with a key of Next is stored. It ignores the filters.
	Has(ctx context.Context, sel Selection, key string) (bool, error)
	// KeyForms reports whether the kind has stored actors with integer ids, and with names.
	KeyForms(ctx context.Context, sel Selection) (ids, names bool, err error)
	// Count returns the number of selected actors. It reads the rows if other kinds share a table, or if
	// the actors are in several tables. If one of several tables has more than 50,000 actors, it returns
	// the count of the largest table, which is a lower bound.
	Count(ctx context.Context, sel Selection) (n int64, err error)
	// Lag returns by how much the oldest unsaved change of this node is older than Config.FlushEvery.
	// It ignores documents that the database refuses while it accepts others.
	Lag() time.Duration
}

// Selection names the stored actors of a kind that match all filters. Jobs store it.
type Selection struct {
	Kind string
	// Document is the name of the document type that the filters apply to.
	Document string
	Filters  []Filter
	// Types are the document types of the kind in this version of the program.
	Types []reflect.Type `orm:"-" troupe:"-"`
}

// Filter compares an indexed field with a value.
type Filter struct {
	Path string
	Op   uint8 // an orm.Op
	// Value is the column's value as text. Shown is the whole filter as an operator would type it.
	Value, Shown string
}
