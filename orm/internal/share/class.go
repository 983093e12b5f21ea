// SPDX-License-Identifier: MIT

package share

import (
	"slices"

	"github.com/troupe-go/troupe/orm"
)

// Class groups similar queries: those of one cost that use the same column of a table.
type Class struct {
	table, column string
	cost          cost
}

// cost is how many rows the database may have to read.
type cost uint8

const (
	lookup cost = iota // one row by key; like a load, it needs no slot
	page               // consecutive entries of one index, at most maxPage
	scan               // any number
)

// maxPage is above the limits of the library's own short queries.
const maxPage = 2000

// Find returns the class of orm.Store.Find.
func Find(t *orm.Table, q orm.Query) Class {
	c := Class{table: t.Name, column: q.OrderBy, cost: page}
	if c.column == "" && len(q.Where) > 0 {
		c.column = q.Where[0].Column
	}
	// filters reports whether a condition can reject entries of the index that gives the order.
	filters := func(w orm.Condition) bool {
		if q.OrderBy == "" { // only equal values are in the order of their keys
			return w.Column != c.column || w.Op != orm.Eq
		}
		return w.Column != c.column || w.Op == orm.Ne
	}
	switch {
	case q.Limit > maxPage || slices.ContainsFunc(q.Where, filters):
		c.cost = scan
	case q.Limit == 1 && c.column == "":
		c.cost = lookup
	}
	return c
}

// Tokens returns the class of orm.Store.Tokens.
func Tokens(t *orm.Table, limit int) Class { return Find(t, orm.Query{Limit: limit}) }

// Scan returns the class of a count, or of another request that reads all matching rows.
func Scan(t *orm.Table, where []orm.Condition) Class {
	c := Class{table: t.Name, cost: scan}
	if len(where) > 0 {
		c.column = where[0].Column
	}
	return c
}

// IsLookup reports whether the request reads one row by its key.
func (c Class) IsLookup() bool { return c.cost == lookup }
