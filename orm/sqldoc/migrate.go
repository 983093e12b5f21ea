// SPDX-License-Identifier: MIT

package sqldoc

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

// Migrator performs the schema migration of a document type's table over one connection. Other
// migrators must be locked out while it makes changes.
//
// A migration never stops a running cluster. It assumes that nodes of the previous release keep
// loading and saving, that a dump may read the table for hours, and that this process may be killed
// at any statement. It therefore follows these rules:
//
//   - A migrator with nothing to change takes no lock, not even the lock against other migrators.
//   - A statement that needs an exclusive table lock times out quickly and is retried after a delay
//     (Patiently), because loads and saves queue behind it while it waits.
//   - Indexes are built without blocking traffic. An incomplete index is replaced.
//   - Documents are read in pages, and only the rows with wrong columns are written. A write that
//     holds row locks does not keep waiting for another row.
//   - Every step reads from the database what remains to be done, and can be repeated. A column
//     counts as filled when it has its index, so the index is created last.
//   - Nothing is dropped or narrowed, because older nodes still use it.
type Migrator struct {
	// Exec runs a statement; Scan runs a query and calls each for every row,
	// with a function that reads the row's columns.
	Exec func(ctx context.Context, sql string, args ...any) (affected int64, err error)
	Scan func(ctx context.Context, each func(read func(...any) error) error, sql string, args ...any) error
	// Columns, HasIndex, Indexed, Alter, AddIndex and Busy are as in Dialect, and may be nil in the
	// same cases.
	Columns  func(ctx context.Context, table string) (types map[string]string, err error)
	HasIndex func(ctx context.Context, table, index string) (bool, error)
	Indexed  func(ctx context.Context, table string) (columns map[string]bool, err error)
	Alter    func(ctx context.Context, sql string) error
	AddIndex func(ctx context.Context, s *Statements, c orm.Column) error
	Busy     func(error) bool
	// Retry is as in Dialect. If it is set, columns are filled in separate transactions, each
	// started by the statement Begin, which defaults to START TRANSACTION. If it is nil, each
	// statement is its own transaction, or the caller has already started one.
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

// onlyRefill reports whether all tables in list have their columns and indexes,
// so that only a refill remains.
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
	if todo.table || len(s.Table.Columns) == 0 {
		return todo, nil
	}
	indexed, err := m.indexed(ctx, s)
	if err != nil {
		return todo, fmt.Errorf("list indexes of %s: %w", s.Name, err)
	}
	for _, c := range s.Table.Columns {
		if _, ok := types[c.Name]; !ok {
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
		if err := m.countsDatabase(s.Dialect).Mark(ctx, s.counted()); err != nil {
			return fmt.Errorf("set the comment of %s: %w", s.Name, err)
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

// Patiently retries try with increasing delays while busy reports a lock conflict, until ctx ends.
// A nil busy means that try never fails with a lock conflict.
func Patiently(ctx context.Context, busy func(error) bool, try func() error) error {
	pauses := backoff.Backoff{Min: minPause, Max: maxPause}
	for {
		err := try()
		if err == nil || busy == nil || !busy(err) {
			return err
		}
		if !sleep.For(ctx, pauses.Next()) {
			return fmt.Errorf("%w while another transaction, such as a dump, used the table: %w", ctx.Err(), err)
		}
	}
}
