// SPDX-License-Identifier: MIT

package sqldoc

import (
	"fmt"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// Find returns the SELECT for q and its parameters. Its result columns are key,
// generation, epoch, seq, schema version and data, and that of q.OrderBy if it is
// set: ReadFound reads them.
func (s *Statements) Find(q orm.Query) (string, []any, error) {
	f := finder{s: s}
	f.sql.WriteString("SELECT " + tokenColumns + ", schema_version + 0 AS v, data")
	if q.OrderBy != "" {
		f.sql.WriteString(", " + s.Dialect.Quote(q.OrderBy))
	}
	if err := f.from(q.Where); err != nil {
		return "", nil, err
	}
	if _, _, ok := s.Table.Column(q.OrderBy); q.OrderBy != "" && !ok {
		return "", nil, fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, s.Table.Name, q.OrderBy)
	}
	f.after(q)
	f.order(q)
	return f.sql.String(), f.args, nil
}

// ReadFound reads a result row of Find.
func (s *Statements) ReadFound(q orm.Query, read func(...any) error) (row orm.Row, err error) {
	if q.OrderBy == "" {
		return ReadRow(read)
	}
	with := func(value any) {
		row, err = ReadRow(func(to ...any) error { return read(append(to, value)...) })
	}
	switch c, _, _ := s.Table.Column(q.OrderBy); c.Kind {
	case orm.ColumnFloat:
		var v float64
		with(&v)
		row.Order = v
	case orm.ColumnText:
		var v string
		with(&v)
		row.Order = v
	default:
		var v int64
		with(&v)
		row.Order = v
	}
	return row, err
}

type finder struct {
	s    *Statements
	sql  strings.Builder
	args []any
}

func (f *finder) bind(v any) string {
	f.args = append(f.args, v)
	return f.s.Dialect.Param(len(f.args))
}

// from writes the table and the conditions.
func (f *finder) from(where []orm.Condition) error {
	f.sql.WriteString(" FROM " + f.s.Quoted() + " AS d WHERE data IS NOT NULL")
	for _, c := range where {
		if _, _, ok := f.s.Table.Column(c.Column); !ok || c.Op.String() == "?" {
			return fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, f.s.Table.Name, c.Column)
		}
		f.sql.WriteString(" AND " + f.s.Dialect.Quote(c.Column) + " " + c.Op.String() + " " + f.bind(c.Value))
	}
	return nil
}

// after adds the condition for the rows that follow q.After. Both forms let the
// database seek in the index, regardless of how many rows share the value.
func (f *finder) after(q orm.Query) {
	if q.After == nil {
		return
	}
	op := ">"
	if q.Desc {
		op = "<"
	}
	if q.OrderBy == "" {
		f.sql.WriteString(" AND doc_key " + op + " " + f.bind(q.After.Key))
		return
	}
	col := f.s.Dialect.Quote(q.OrderBy)
	if f.s.Dialect.CompareRows {
		fmt.Fprintf(&f.sql, " AND (%s, doc_key) %s (%s, %s)", col, op, f.bind(q.After.Value), f.bind(q.After.Key))
		return
	}
	fmt.Fprintf(&f.sql, " AND (%s %s %s OR %s = %s AND doc_key %s %s)",
		col, op, f.bind(q.After.Value), col, f.bind(q.After.Value), op, f.bind(q.After.Key))
}

func (f *finder) order(q orm.Query) {
	dir := ""
	if q.Desc {
		dir = " DESC"
	}
	f.sql.WriteString(" ORDER BY ")
	if q.OrderBy != "" {
		f.sql.WriteString(f.s.Dialect.Quote(q.OrderBy) + dir + ", ")
	}
	fmt.Fprintf(&f.sql, "doc_key%s LIMIT %d", dir, q.Limit)
}
