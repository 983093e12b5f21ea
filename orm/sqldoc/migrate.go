// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/orm"
)

// Migrator brings the table of a document type up to date, over one connection. Others
// are kept from doing the same meanwhile.
//
// The rule for everything here: a migration never stops a running cluster. The nodes of
// the release before load and save all the while, a dump may read the table for hours, and
// this process may be killed at any statement. So:
//
//   - Whoever has nothing to change locks nothing, not even other migrators out.
//   - A statement that needs the table for itself gives up after a moment, and comes back
//     after a pause (Patiently): loads and saves queue behind it as long as it waits.
//   - Indexes are built beside the traffic. One that was left half-built is replaced.
//   - Documents are read and written by the page, each page in a transaction of its own. It
//     does not wait for a document while it keeps others locked, but gives up, too.
//   - Every step looks at the database for what is left to do, and can be repeated. A
//     column counts as filled when it has its index, which therefore comes last.
//   - Nothing is dropped or made narrower: older nodes still use it.
type Migrator struct {
	// Exec runs a statement; Scan runs a query and calls each for every row,
	// with a function that reads the row's columns.
	Exec func(ctx context.Context, sql string, args ...any) (affected int64, err error)
	Scan func(ctx context.Context, each func(read func(...any) error) error, sql string, args ...any) error
	// Columns, HasIndex, Indexed, Alter, AddIndex and Busy are as in Dialect, and so is
	// what may be nil.
	Columns  func(ctx context.Context, table string) (types map[string]string, err error)
	HasIndex func(ctx context.Context, table, index string) (bool, error)
	Indexed  func(ctx context.Context, table string) (columns map[string]bool, err error)
	Alter    func(ctx context.Context, sql string) error
	AddIndex func(ctx context.Context, s *Statements, c orm.Column) error
	Busy     func(error) bool
	// Retry is as in Dialect. If it is set, documents are filled in transactions of
	// their own, which Begin begins, by default START TRANSACTION; without it, each
	// statement is one, or all are in one already.
	Retry func(error) bool
	Begin string
}

// changes is what a table lacks.
type changes struct {
	table     bool
	columns   []orm.Column
	unindexed []orm.Column
	refill    bool
}

func (c changes) none() bool {
	return !c.table && len(c.columns) == 0 && len(c.unindexed) == 0 && !c.refill
}

// onlyRefill reports whether all of list have what they need, and are only to be filled anew.
func (m *Migrator) onlyRefill(ctx context.Context, list []*Statements) (bool, error) {
	for _, s := range list {
		todo, err := m.look(ctx, s)
		if err != nil || todo.table || len(todo.columns) > 0 || len(todo.unindexed) > 0 {
			return false, err
		}
	}
	return true, nil
}

// Outdated returns those of list that Migrate would change. It changes nothing.
func (m *Migrator) Outdated(ctx context.Context, list []*Statements) (outdated []*Statements, err error) {
	for _, s := range list {
		todo, err := m.look(ctx, s)
		if err != nil {
			return nil, err
		}
		if !todo.none() {
			outdated = append(outdated, s)
		}
	}
	return outdated, nil
}

func (m *Migrator) look(ctx context.Context, s *Statements) (todo changes, err error) {
	types, err := m.Columns(ctx, s.Name)
	if err != nil {
		return todo, fmt.Errorf("list columns of %s: %w", s.Name, err)
	}
	if err := s.checkKinds(types); err != nil {
		return todo, err
	}
	todo.table, todo.refill = len(types) == 0, s.Table.Refill
	indexed, err := m.indexed(ctx, s)
	if err != nil {
		return todo, fmt.Errorf("list indexes of %s: %w", s.Name, err)
	}
	for _, c := range s.Table.Columns {
		if _, ok := types[c.Name]; !ok && !todo.table {
			todo.columns = append(todo.columns, c)
		}
		if !indexed[c.Name] {
			todo.unindexed = append(todo.unindexed, c)
		}
	}
	return todo, nil
}

func (m *Migrator) indexed(ctx context.Context, s *Statements) (map[string]bool, error) {
	if m.Indexed != nil {
		return m.Indexed(ctx, s.Name)
	}
	columns := make(map[string]bool)
	for _, c := range s.Table.Columns {
		has, err := m.HasIndex(ctx, s.Name, s.IndexName(c))
		if err != nil {
			return nil, err
		}
		columns[c.Name] = has
	}
	return columns, nil
}

// Migrate creates what is missing.
func (m *Migrator) Migrate(ctx context.Context, s *Statements) error {
	todo, err := m.look(ctx, s)
	if err != nil || todo.none() {
		return err
	}
	if todo.table {
		if err := m.alter(ctx, s.CreateTable()); err != nil {
			return fmt.Errorf("create table %s: %w", s.Name, err)
		}
		if todo, err = m.look(ctx, s); err != nil { // an older node may have been faster
			return err
		}
	}
	for _, c := range todo.columns {
		if err := m.alter(ctx, s.AddColumn(c)); err != nil {
			return fmt.Errorf("add column %s.%s: %w", s.Name, c.Name, err)
		}
	}
	if len(todo.unindexed) > 0 || todo.refill {
		if err := m.fill(ctx, s); err != nil {
			return fmt.Errorf("fill columns of %s: %w", s.Name, err)
		}
	}
	for _, c := range todo.unindexed {
		if err := m.addIndex(ctx, s, c); err != nil {
			return fmt.Errorf("create index %s: %w", s.IndexName(c), err)
		}
	}
	return nil
}

func (m *Migrator) alter(ctx context.Context, sql string) error {
	return Patiently(ctx, m.Busy, func() error {
		if m.Alter != nil {
			return m.Alter(ctx, sql)
		}
		_, err := m.Exec(ctx, sql)
		return err
	})
}

func (m *Migrator) addIndex(ctx context.Context, s *Statements, c orm.Column) error {
	return Patiently(ctx, m.Busy, func() error {
		if m.AddIndex != nil {
			return m.AddIndex(ctx, s, c)
		}
		_, err := m.Exec(ctx, s.CreateIndex(c))
		return err
	})
}

// minPause and maxPause bound the time between two tries of Patiently.
const (
	minPause = 100 * time.Millisecond
	maxPause = 30 * time.Second
)

// Patiently repeats try while others use what it needs, with growing pauses, until ctx
// ends. A nil busy means that try does not fail for that.
func Patiently(ctx context.Context, busy func(error) bool, try func() error) error {
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		err := try()
		if err == nil || busy == nil || !busy(err) {
			return err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return fmt.Errorf("%w while another transaction, such as a dump, used the table: %w", ctx.Err(), err)
		}
	}
}

// fillPage is how many documents are read at a time while filling columns.
const fillPage = 200

// fill computes the index columns of all documents. A document that is saved
// meanwhile has its columns from that save: its data tells. The token does not, it
// changes with every load.
func (m *Migrator) fill(ctx context.Context, s *Statements) error {
	if s.Table.Extract == nil {
		return nil
	}
	q := orm.Query{Limit: fillPage}
	for {
		if more, err := m.fillPage(ctx, s, &q); err != nil || !more {
			return err
		}
	}
}

// fillPage fills the columns of the documents that q finds, and moves q behind them.
func (m *Migrator) fillPage(ctx context.Context, s *Statements, q *orm.Query) (more bool, err error) {
	query, args, err := s.Find(*q)
	if err != nil {
		return false, err
	}
	var rows []orm.Row
	err = m.Scan(ctx, func(read func(...any) error) error {
		row, err := ReadRow(read)
		rows = append(rows, row)
		return err
	}, query, args...)
	if err != nil {
		return false, err
	}
	if err := m.fillRows(ctx, s, rows); err != nil || len(rows) < q.Limit {
		return false, err
	}
	q.After = &orm.Position{Key: rows[len(rows)-1].Key}
	return true, nil
}

func (m *Migrator) fillRows(ctx context.Context, s *Statements, rows []orm.Row) error {
	all := func() error {
		for _, row := range rows {
			if err := m.fillRow(ctx, s, row); err != nil {
				return err
			}
		}
		return nil
	}
	if m.Retry == nil {
		return all()
	}
	begin := "START TRANSACTION"
	if m.Begin != "" {
		begin = m.Begin
	}
	again := func(err error) bool { return m.Retry(err) || m.Busy != nil && m.Busy(err) }
	return Patiently(ctx, again, func() error {
		if _, err := m.Exec(ctx, begin); err != nil {
			return err
		}
		err := all()
		if err == nil {
			_, err = m.Exec(ctx, "COMMIT")
		} else {
			_, _ = m.Exec(context.WithoutCancel(ctx), "ROLLBACK") // err is the reason
		}
		return err
	})
}

func (m *Migrator) fillRow(ctx context.Context, s *Statements, row orm.Row) error {
	values, err := s.Table.Extract(row.Schema, row.Data)
	if err != nil {
		return fmt.Errorf("%s: %w", row.Key, err)
	}
	if values == nil {
		return nil
	}
	var sets []string
	for i, c := range s.Table.Columns {
		sets = append(sets, s.Dialect.Quote(c.Name)+" = "+s.Dialect.Param(i+1))
	}
	n := len(values)
	query := fmt.Sprintf("UPDATE %s SET %s WHERE doc_key = %s AND schema_version = %s AND data = %s",
		s.Quoted(), strings.Join(sets, ", "), s.Dialect.Param(n+1), s.Dialect.Param(n+2), s.Dialect.Param(n+3))
	args := append(slices.Clone(values), row.Key, row.Schema, Text(row.Data))
	_, err = m.Exec(ctx, query, args...)
	return err
}
