// SPDX-License-Identifier: MIT

// Package sqlquery translates an orm.Query into SQL.
package sqlquery

import (
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// TokenColumns selects the key and the token. MySQL describes each column of a result with the names of its database and
// table, but not a computed column. These descriptions are most of what an idle node receives.
const TokenColumns = "doc_key, generation + 0 AS g, epoch + 0 AS e, seq + 0 AS s"

// DataMark selects NULL for a row without a document, and otherwise one character. It spares the transfer of the document.
const DataMark = "CASE WHEN data IS NULL THEN NULL ELSE 'x' END"

// Table is a table in a database.
type Table struct {
	*orm.Table
	// Name is the unquoted name in the database.
	Name string
	// Quote, Param and CompareRows are as in sqldoc.Dialect.
	Quote       func(string) string
	Param       func(n int) string
	CompareRows bool
}

// Selection is what a query returns.
type Selection uint8

const (
	// Documents selects the rows with data.
	Documents Selection = iota
	// AllRows also selects the rows without data whose columns match.
	AllRows
	// AllKeys is AllRows with DataMark instead of the data.
	AllKeys
)

// Find returns the SELECT for q and its parameters. Its result columns are key, generation, epoch, seq,
// schema version and data, and that of q.OrderBy if it is set.
func (t *Table) Find(q orm.Query, what Selection) (string, []any, error) {
	b := builder{table: t}
	if err := b.where(q.Where, what); err != nil {
		return "", nil, err
	}
	columns := TokenColumns + ", schema_version + 0 AS v, data"
	if what == AllKeys {
		columns = TokenColumns + ", schema_version + 0 AS v, " + DataMark
	}
	dir := ""
	if q.Desc {
		dir = " DESC"
	}
	order := "doc_key" + dir
	if q.OrderBy != "" {
		if err := t.checkColumn(q.OrderBy); err != nil {
			return "", nil, err
		}
		column := t.Quote(q.OrderBy)
		columns, order = columns+", "+column, column+dir+", "+order
		if !slices.ContainsFunc(q.Where, func(c orm.Condition) bool { return c.Column == q.OrderBy }) {
			b.terms = append(b.terms, column+" IS NOT NULL") // skips the index entries of deleted documents
		}
	}
	b.after(q)
	return fmt.Sprintf("SELECT %s%s ORDER BY %s LIMIT %d", columns, b.from(), order, q.Limit), b.args, nil
}

// Count returns the SELECT that counts the matching rows with data, and its parameters.
func (t *Table) Count(where []orm.Condition) (string, []any, error) {
	b := builder{table: t}
	err := b.where(where, Documents)
	return "SELECT COUNT(*)" + b.from(), b.args, err
}

func (t *Table) checkColumn(name string) error {
	if _, _, ok := t.Column(name); !ok {
		return t.noColumn(name)
	}
	return nil
}

func (t *Table) noColumn(name string) error {
	return fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, t.Table.Name, name)
}

// builder collects the terms of a WHERE clause.
type builder struct {
	table *Table
	terms []string
	args  []any
}

func (b *builder) bind(v any) string {
	b.args = append(b.args, v)
	return b.table.Param(len(b.args))
}

func (b *builder) from() string {
	from := " FROM " + b.table.Quote(b.table.Name) + " AS d"
	if len(b.terms) == 0 {
		return from
	}
	return from + " WHERE " + strings.Join(b.terms, " AND ")
}

func (b *builder) where(where []orm.Condition, what Selection) error {
	if what == Documents {
		b.terms = append(b.terms, "data IS NOT NULL")
	}
	for _, c := range where {
		if _, _, ok := b.table.Column(c.Column); !ok || c.Op.String() == "?" {
			return b.table.noColumn(c.Column)
		}
		b.terms = append(b.terms, b.table.Quote(c.Column)+" "+c.Op.String()+" "+b.bind(c.Value))
	}
	return nil
}

// after adds the condition for the rows that follow q.After. Both forms let the
// database seek in the index, regardless of how many rows share the value.
func (b *builder) after(q orm.Query) {
	if q.After == nil {
		return
	}
	op := ">"
	if q.Desc {
		op = "<"
	}
	var term string
	switch col := b.table.Quote(q.OrderBy); {
	case q.OrderBy == "":
		term = "doc_key " + op + " " + b.bind(q.After.Key)
	case b.table.CompareRows:
		term = fmt.Sprintf("(%s, doc_key) %s (%s, %s)", col, op, b.bind(q.After.Value), b.bind(q.After.Key))
	default:
		term = fmt.Sprintf("(%s %s %s OR %s = %s AND doc_key %s %s)",
			col, op, b.bind(q.After.Value), col, b.bind(q.After.Value), op, b.bind(q.After.Key))
	}
	b.terms = append(b.terms, term)
}
