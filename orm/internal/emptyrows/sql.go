// SPDX-License-Identifier: MIT

package emptyrows

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/internal/bulk"
	"github.com/troupe-go/troupe/orm/internal/counts"
	"github.com/troupe-go/troupe/orm/internal/share"
	"github.com/troupe-go/troupe/orm/internal/sqlquery"
)

// SQL handles the empty rows of one table of an SQL store. It is safe for concurrent use.
type SQL struct {
	Table sqlquery.Table
	DB    *counts.Database
	// NotNull and KeyHint are as in sqldoc.Dialect. AllowNull runs that of the dialect.
	NotNull, KeyHint string
	AllowNull        func(context.Context) error
	// Query runs a statement of Table.Find.
	Query func(ctx context.Context, q orm.Query, sql string, args []any) ([]orm.Row, error)

	nullable atomic.Bool
	cleaner  Cleaner
}

// Scanner calls each for every row of a query.
type Scanner func(ctx context.Context, each func(read func(...any) error) error, sql string, args ...any) error

// Inspect reads whether the table's columns allow NULL. Deletions write zero until it has found that.
func (s *SQL) Inspect(ctx context.Context, scan Scanner) error {
	if s.NotNull == "" || len(s.Table.Columns) == 0 {
		return nil
	}
	nullable := true
	err := scan(ctx, func(read func(...any) error) error {
		var name string
		err := read(&name)
		if _, _, indexed := s.Table.Column(name); indexed {
			nullable = false
		}
		return err
	}, s.NotNull, s.Table.Name)
	if err != nil {
		return fmt.Errorf("list columns of %s: %w", s.Table.Name, err)
	}
	s.nullable.Store(nullable)
	return nil
}

// InspectCatalog is Inspect without a request.
func (s *SQL) InspectCatalog(catalog bulk.Catalog) {
	refusesNull := func(c bulk.Column) bool {
		_, _, indexed := s.Table.Column(c.Name)
		return indexed && c.NotNull
	}
	columns, exists := catalog[s.Table.Name]
	s.nullable.Store(exists && !slices.ContainsFunc(columns, refusesNull))
}

// WithNulls returns groups in which the rows without data have nil for each column, if their table allows NULL.
// It does not change its argument.
func WithNulls(groups []orm.Group, of func(*orm.Table) *SQL) []orm.Group {
	result, shared := groups, true
	for i, g := range groups {
		sharedGroup := true
		for j := range g {
			w := &g[j]
			leavesEmpty := w.Data == nil && w.Mode != orm.Remove && len(w.Index) > 0
			if !leavesEmpty || !of(w.Table).nullable.Load() {
				continue
			}
			if shared {
				result, shared = slices.Clone(groups), false
			}
			if sharedGroup {
				result[i], sharedGroup = slices.Clone(g), false
			}
			result[i][j].Index = make([]any, len(w.Index))
		}
	}
	return result
}

// Find implements orm.Store.Find.
func (s *SQL) Find(ctx context.Context, q orm.Query) ([]orm.Row, error) {
	if s.NotNull == "" {
		return s.find(ctx, q, sqlquery.Documents)
	}
	return s.cleaner.Find(ctx, s, q, func(withEmpty bool) ([]orm.Row, error) {
		if withEmpty {
			return s.find(ctx, q, sqlquery.AllRows)
		}
		return s.find(ctx, q, sqlquery.Documents)
	})
}

func (s *SQL) find(ctx context.Context, q orm.Query, what sqlquery.Selection) ([]orm.Row, error) {
	sql, args, err := s.Table.Find(q, what)
	if err != nil {
		return nil, err
	}
	return s.Query(ctx, q, sql, args)
}

// Counted is called for each count whose conditions are valid.
func (s *SQL) Counted(ctx context.Context, where []orm.Condition) {
	if s.NotNull == "" || len(where) == 0 || slices.ContainsFunc(where, counts.ExcludesZero) {
		return
	}
	_, at, _ := s.Table.Column(where[0].Column)
	s.cleaner.Counted(ctx, s, where[0].Column, s.Table.ZeroIndex()[at])
}

// Keys implements Table.
func (s *SQL) Keys(ctx context.Context, q orm.Query) ([]orm.Row, error) {
	return s.find(ctx, q, sqlquery.AllKeys)
}

// CanBlank implements Table. Another node may have changed the schema.
func (s *SQL) CanBlank(ctx context.Context) (bool, error) {
	if s.nullable.Load() {
		return true, nil
	}
	err := s.Inspect(ctx, func(ctx context.Context, each func(func(...any) error) error, sql string, args ...any) error {
		return s.DB.Scan(ctx, share.Scan(s.Table.Table, nil), each, sql, args...)
	})
	return s.nullable.Load(), err
}

var errStillNotNull = errors.New("a column is still NOT NULL")

// AllowBlank implements Table.
func (s *SQL) AllowBlank(ctx context.Context) error {
	if err := s.AllowNull(ctx); err != nil {
		return fmt.Errorf("%s: %w", s.Table.Name, err)
	}
	ok, err := s.CanBlank(ctx)
	if err == nil && !ok {
		return fmt.Errorf("%s: %w", s.Table.Name, errStillNotNull)
	}
	return err
}

// Blank implements Table.
func (s *SQL) Blank(ctx context.Context, keys []string) error {
	var sets []string
	for _, c := range s.Table.Columns {
		sets = append(sets, s.Table.Quote(c.Name)+" = NULL")
	}
	p := params{param: s.Table.Param}
	sql := fmt.Sprintf("UPDATE %s%s SET %s WHERE data IS NULL AND %s", s.quoted(), s.KeyHint, strings.Join(sets, ", "), p.hasKey(keys))
	return s.DB.Exec(ctx, sql, p.args...)
}

// EmptyRows implements orm.Store.
func (s *SQL) EmptyRows(ctx context.Context, after string, limit int) (empty []orm.Row, next string, err error) {
	page, err := s.Keys(ctx, orm.Query{After: &orm.Position{Key: after}, Limit: limit})
	if err != nil {
		return nil, "", err
	}
	empty, next = Split(page, limit)
	return empty, next, nil
}

// purgeRows is the number of rows of one DELETE.
const purgeRows = 100

// Purge implements orm.Store.
func (s *SQL) Purge(ctx context.Context, rows []orm.Row) error {
	from := "DELETE FROM " + s.quoted()
	if s.KeyHint != "" { // only this form takes a hint
		from = "DELETE d FROM " + s.quoted() + " AS d" + s.KeyHint
	}
	for part := range slices.Chunk(rows, purgeRows) {
		p := params{param: s.Table.Param}
		keys := make([]string, len(part))
		for i, row := range part {
			keys[i] = row.Key
		}
		byKey := p.hasKey(keys)
		unchanged := make([]string, len(part))
		for i, row := range part {
			unchanged[i] = fmt.Sprintf("doc_key = %s AND generation = %s AND epoch = %s AND seq = %s",
				p.bind(row.Key), p.bind(int64(row.Token.Generation)), p.bind(int64(row.Token.Epoch)), p.bind(int64(row.Token.Seq)))
		}
		sql := fmt.Sprintf("%s WHERE data IS NULL AND %s AND (%s)", from, byKey, strings.Join(unchanged, " OR "))
		if err := s.DB.Exec(ctx, sql, p.args...); err != nil {
			return err
		}
	}
	return nil
}

func (s *SQL) quoted() string { return s.Table.Quote(s.Table.Name) }

// params collects the parameters of a statement.
type params struct {
	param func(n int) string
	args  []any
}

func (p *params) bind(v any) string {
	p.args = append(p.args, v)
	return p.param(len(p.args))
}

func (p *params) hasKey(keys []string) string {
	list := make([]string, len(keys))
	for i, key := range keys {
		list[i] = p.bind(key)
	}
	return "doc_key IN (" + strings.Join(list, ", ") + ")"
}
