// SPDX-License-Identifier: MIT

// The parts of orm.Store that the SQL stores share.

package sqlquery

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/listing"
)

// Describe returns a table with all of its index columns, given the SQL types by column name. It returns nil if
// the table is not one of documents.
func Describe(name string, types map[string]string) (*orm.Table, error) {
	if types["doc_key"] == "" || types["schema_version"] == "" {
		return nil, nil
	}
	t := &orm.Table{Name: name}
	for _, column := range slices.Sorted(maps.Keys(types)) {
		if !listing.IsColumn(column) {
			continue
		}
		kind := kindOf(types[column])
		if kind == 0 {
			return nil, fmt.Errorf("%w: the column %s.%s has the type %s; want an integer, floating-point or text type", orm.ErrSchema, name, column, types[column])
		}
		t.Columns = append(t.Columns, listing.Column(column, kind))
	}
	return t, nil
}

// kindOf also knows the types that an operator may have chosen. It returns 0 for others.
func kindOf(sqlType string) orm.ColumnKind {
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.ToLower(sqlType), word) })
	}
	switch {
	case has("int"):
		return orm.ColumnInt
	case has("double", "real", "float"):
		return orm.ColumnFloat
	case has("text", "char", "binary"):
		return orm.ColumnText
	}
	return 0
}

// KeepIndexed removes the columns without an index from t, because a migration creates the index after the fill.
func KeepIndexed(t *orm.Table, indexed map[string]bool) {
	t.Columns = slices.DeleteFunc(t.Columns, func(c orm.Column) bool { return !indexed[c.Name] })
}

// Scanner runs a query, and calls each for every row. It stops at the first error of each.
type Scanner func(each func(read func(...any) error) error, query string, args ...any) error

var errPageFull = errors.New("the page is full")

// ScanRows implements orm.Store.ScanRows.
func (t *Table) ScanRows(scan Scanner, after *orm.Position, limit int) (page []orm.Write, err error) {
	columns := "doc_key, generation, epoch, seq, schema_version, data"
	for _, c := range t.Columns {
		columns += ", " + t.Quote(c.Name)
	}
	op, key := ">=", ""
	if after != nil {
		op, key = ">", after.Key
	}
	query := fmt.Sprintf("SELECT %s FROM %s WHERE doc_key %s %s ORDER BY doc_key LIMIT %d", columns, t.Quote(t.Name), op, t.Param(1), limit)
	bytes := 0
	err = scan(func(read func(...any) error) error {
		row, err := t.readInsert(read)
		page, bytes = append(page, row), bytes+len(row.Data)
		if err == nil && bytes >= orm.MaxScanBytes {
			return errPageFull
		}
		return err
	}, query, key)
	if err != nil && !errors.Is(err, errPageFull) {
		return nil, err
	}
	return page, nil
}

// Destinations returns a variable for each index column of a result row.
func Destinations(columns []orm.Column) []any {
	to := make([]any, len(columns))
	for i, c := range columns {
		switch c.Kind {
		case orm.ColumnFloat:
			to[i] = new(sql.NullFloat64)
		case orm.ColumnText:
			to[i] = new(sql.NullString)
		default:
			to[i] = new(sql.NullInt64)
		}
	}
	return to
}

// ValueOf returns the value of a variable from Destinations, or nil for NULL.
func ValueOf(destination any) any {
	value, _ := destination.(driver.Valuer).Value() // these types never fail
	return value
}

// readInsert reads a result row of ScanRows. NULL in an index column becomes zero.
func (t *Table) readInsert(read func(...any) error) (orm.Write, error) {
	w := orm.Write{Table: t.Table, Index: t.ZeroIndex(), Mode: orm.Insert}
	var generation, epoch, seq int64
	columns := Destinations(t.Columns)
	err := read(append([]any{&w.Key, &generation, &epoch, &seq, &w.Schema, &w.Data}, columns...)...)
	w.Token = orm.Token{Generation: uint64(generation), Epoch: uint64(epoch), Seq: uint64(seq)}
	if err != nil || w.Data == nil {
		return w, err
	}
	for i, column := range columns {
		if value := ValueOf(column); value != nil {
			w.Index[i] = value
		}
	}
	return w, nil
}
