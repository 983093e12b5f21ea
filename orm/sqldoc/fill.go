// SPDX-License-Identifier: MIT

// Filling index columns from the documents. On a server, a page takes one round trip to read, and one more if it has
// wrong columns. A write skips a document that was saved meanwhile, because that save has set the columns. It compares
// the data, because the token also changes with every load.

package sqldoc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

const (
	// A page ends after maxFillRows, or with the document that reaches maxFillBytes.
	maxFillRows, maxFillBytes = 500, 4 << 20
	// The first pages are short, because a server also sends the rows after maxFillBytes.
	firstFillRows, fillGrowth = 16, 8
)

// fillCursor selects the next page. The zero value selects the first.
type fillCursor struct {
	after *string
	limit int
}

// storedRow is a row of a page. Its Index has the stored values, with nil for NULL.
type storedRow struct {
	bulk.Row
	data []byte
}

func (s *Statements) canFill() bool { return s.Table.Extract != nil && len(s.Table.Columns) > 0 }

// fill corrects the index columns of all rows.
func (m *Migrator) fill(ctx context.Context, s *Statements) (err error) {
	var cursor fillCursor
	for more := s.canFill(); more && err == nil; {
		more, err = m.fillPage(ctx, s, &cursor)
	}
	return err
}

// fillPage corrects one page, and advances the cursor.
func (m *Migrator) fillPage(ctx context.Context, s *Statements, cursor *fillCursor) (more bool, err error) {
	page, more, err := m.readPage(ctx, s, cursor)
	if err != nil {
		return false, err
	}
	var corrected []bulk.Row
	for _, row := range page {
		row.Index, err = row.correction(s.Table)
		if err != nil {
			return false, fmt.Errorf("%s: %w", row.Key, err)
		}
		if row.Index != nil {
			corrected = append(corrected, row.Row)
		}
	}
	switch {
	case len(corrected) == 0:
		return more, nil
	case bulk.Of(s.Dialect).Fill != nil:
		return more, m.fillTogether(ctx, s, corrected)
	}
	return more, m.fillRowByRow(ctx, s, corrected)
}

// correction returns the values that the row needs, or nil if it keeps its values.
func (r *storedRow) correction(t *orm.Table) ([]any, error) {
	if r.data == nil { // see package counts
		zero := t.ZeroIndex()
		if slices.EqualFunc(r.Index, zero, func(stored, zero any) bool { return stored == nil || stored == zero }) {
			return nil, nil
		}
		return zero, nil
	}
	values, err := t.Extract(r.Schema, r.data)
	if err != nil || slices.Equal(values, r.Index) {
		return nil, err
	}
	return values, nil
}

var errPageFull = errors.New("the page is full")

func (m *Migrator) readPage(ctx context.Context, s *Statements, cursor *fillCursor) (page []storedRow, more bool, err error) {
	limit, bytes := cmp.Or(cursor.limit, firstFillRows), 0
	query, args := s.selectPage(cursor.after, limit)
	err = m.Scan(ctx, func(read func(...any) error) error {
		row, err := s.readStored(read)
		page = append(page, row)
		bytes += len(row.data)
		if err == nil && bytes >= maxFillBytes {
			return errPageFull
		}
		return err
	}, query, args...)
	if err != nil && !errors.Is(err, errPageFull) {
		return nil, false, err
	}
	if len(page) < limit && bytes < maxFillBytes {
		return page, false, nil
	}
	fitting := 1 + maxFillBytes/(1+bytes/len(page))
	cursor.after, cursor.limit = new(page[len(page)-1].Key), min(fitting, fillGrowth*len(page), maxFillRows)
	return page, true, nil
}

// digest returns the expression for bulk.Row.Digest.
func (s *Statements) digest() string {
	return "COALESCE(" + cmp.Or(bulk.Of(s.Dialect).Digest, "data") + ", '')"
}

func (s *Statements) selectPage(after *string, limit int) (query string, args []any) {
	columns := []string{"doc_key", "schema_version", "data", s.digest()}
	for _, c := range s.Table.Columns {
		columns = append(columns, s.Dialect.Quote(c.Name))
	}
	terms := []string{"1 = 1"}
	if !s.Table.Refill { // a new column is zero in the rows without a document
		terms = append(terms, "data IS NOT NULL")
	}
	if after != nil {
		terms, args = append(terms, "doc_key > "+s.Dialect.Param(1)), []any{*after}
	}
	return fmt.Sprintf("SELECT %s FROM %s WHERE %s ORDER BY doc_key LIMIT %d",
		strings.Join(columns, ", "), s.Quoted(), strings.Join(terms, " AND "), limit), args
}

// readStored reads a result row of selectPage.
func (s *Statements) readStored(read func(...any) error) (row storedRow, err error) {
	columns := sqlquery.Destinations(s.Table.Columns)
	err = read(append([]any{&row.Key, &row.Schema, &row.data, &row.Digest}, columns...)...)
	for _, column := range columns {
		row.Index = append(row.Index, sqlquery.ValueOf(column))
	}
	return row, err
}

// fillTogether writes rows with one statement. If a row is locked, it halves them, so that it waits for
// that row without holding another.
func (m *Migrator) fillTogether(ctx context.Context, s *Statements, rows []bulk.Row) error {
	if len(rows) == 1 {
		return Patiently(ctx, m.Busy, func() error { return m.fillEach(ctx, s, rows) })
	}
	statements := bulk.Of(s.Dialect)
	query, args := statements.Fill(s.Quoted(), s.Table.Columns, rows)
	_, err := m.Exec(ctx, query, args...)
	if !statements.MustSplit(err) {
		return err
	}
	if err := m.fillTogether(ctx, s, rows[:len(rows)/2]); err != nil {
		return err
	}
	return m.fillTogether(ctx, s, rows[len(rows)/2:])
}

// fillRowByRow writes rows in one transaction. It suits a database in the same process.
func (m *Migrator) fillRowByRow(ctx context.Context, s *Statements, rows []bulk.Row) error {
	if m.Retry == nil {
		return m.fillEach(ctx, s, rows)
	}
	again := func(err error) bool { return m.Retry(err) || m.Busy != nil && m.Busy(err) }
	return Patiently(ctx, again, func() error {
		if _, err := m.Exec(ctx, cmp.Or(m.Begin, "START TRANSACTION")); err != nil {
			return err
		}
		err := m.fillEach(ctx, s, rows)
		if err == nil {
			_, err = m.Exec(ctx, "COMMIT")
		}
		if err != nil {
			_, _ = m.Exec(context.WithoutCancel(ctx), "ROLLBACK") // err is the reason
		}
		return err
	})
}

func (m *Migrator) fillEach(ctx context.Context, s *Statements, rows []bulk.Row) error {
	d, n := s.Dialect, len(s.Table.Columns)
	var sets []string
	for i, c := range s.Table.Columns {
		sets = append(sets, d.Quote(c.Name)+" = "+d.Param(i+1))
	}
	query := fmt.Sprintf("UPDATE %s SET %s WHERE doc_key = %s AND schema_version = %s AND %s = %s",
		s.Quoted(), strings.Join(sets, ", "), d.Param(n+1), d.Param(n+2), s.digest(), d.Param(n+3))
	for _, row := range rows {
		args := append(slices.Clone(row.Index), row.Key, row.Schema, row.Digest)
		if _, err := m.Exec(ctx, query, args...); err != nil {
			return fmt.Errorf("%s: %w", row.Key, err)
		}
	}
	return nil
}
