// SPDX-License-Identifier: MIT

package sqldoc

import (
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

// Find returns the SELECT for q and its parameters. Its result columns are key,
// generation, epoch, seq, schema version and data, and that of q.OrderBy if it is
// set: ReadFound reads them.
func (s *Statements) Find(q orm.Query) (string, []any, error) {
	return s.queries().Find(q, sqlquery.Documents)
}

func (s *Statements) queries() *sqlquery.Table {
	d := s.Dialect
	return &sqlquery.Table{Table: s.Table, Name: s.Name, Quote: d.Quote, Param: d.Param, CompareRows: d.CompareRows}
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
