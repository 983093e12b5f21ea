// SPDX-License-Identifier: MIT

package ormtest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// Memory is an in-memory store for testing actors. It supports fault injection. Its data is lost
// when the process ends.
type Memory struct {
	// Before, After and OnLoad inject faults. Set them before first use. Before is called before a
	// Save is applied; if it returns an error, Save returns that error and applies nothing. After
	// is called after a Save is applied; its error simulates a connection that breaks after the
	// commit. OnLoad is called before a load. They are not called for the rows in which a starting
	// node records its cluster and its schema.
	Before func(ctx context.Context, groups []orm.Group) error
	After  func(ctx context.Context, groups []orm.Group) error
	OnLoad func(ctx context.Context, key string) error

	mu      sync.Mutex
	tables  map[string]map[string]*memoryRow
	columns map[string]orm.ColumnKind // by "table.column"
	layouts map[string][]orm.Column   // by table, in the order of memoryRow.index
}

type memoryRow struct {
	row   orm.Row
	index []any
}

// NewMemory returns an empty store.
func NewMemory() *Memory {
	return &Memory{
		tables:  make(map[string]map[string]*memoryRow),
		columns: make(map[string]orm.ColumnKind),
		layouts: make(map[string][]orm.Column),
	}
}

var _ orm.Store = (*Memory)(nil)

// Capabilities implements orm.Store.
func (m *Memory) Capabilities() orm.Capabilities {
	return orm.Capabilities{Exclusive: true}
}

// Close implements orm.Store.
func (m *Memory) Close() error { return nil }

// Migrate implements orm.Store.
func (m *Memory) Migrate(_ context.Context, tables []*orm.Table) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, t := range tables {
		if m.tables[t.Name] == nil {
			m.tables[t.Name] = make(map[string]*memoryRow)
		}
		for _, c := range t.Columns {
			name := t.Name + "." + c.Name
			if there, ok := m.columns[name]; ok && there != c.Kind {
				return c.OtherKind(t.Name, there)
			}
			m.columns[name] = c.Kind
		}
		if len(t.Columns) >= len(m.layouts[t.Name]) {
			m.layouts[t.Name] = t.Columns
		}
		for _, r := range m.tables[t.Name] {
			if len(r.index) >= len(t.Columns) && !t.Refill || r.row.Data == nil || t.Extract == nil {
				continue
			}
			values, err := t.Extract(r.row.Schema, r.row.Data)
			if err != nil {
				return fmt.Errorf("%s.%s: %w", t.Name, r.row.Key, err)
			}
			if values != nil {
				r.index = values
			}
		}
	}
	return nil
}

func (m *Memory) table(t *orm.Table) (map[string]*memoryRow, error) {
	rows := m.tables[t.Name]
	if rows == nil {
		return nil, fmt.Errorf("%w: no table %s: open the DB with its type", orm.ErrSchema, t.Name)
	}
	for _, c := range t.Columns {
		if _, ok := m.columns[t.Name+"."+c.Name]; !ok {
			return nil, fmt.Errorf("%w: no column %s.%s: open the DB with its type", orm.ErrSchema, t.Name, c.Name)
		}
	}
	return rows, nil
}

// LoadFence implements orm.Store.
func (m *Memory) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if m.OnLoad != nil && t.Name != identity.Table {
		if err := m.OnLoad(ctx, key); err != nil {
			return orm.Row{}, err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	if err != nil {
		return orm.Row{}, err
	}
	r := rows[key]
	if r == nil {
		r = &memoryRow{row: orm.Row{Key: key}, index: t.ZeroIndex()}
		rows[key] = r
	}
	if !orm.CanLoad(r.row.Token, first.Fence()) {
		return orm.Row{}, &orm.FencedError{Key: key, Row: r.row.Token, Owner: first.Fence()}
	}
	r.row.Token = orm.LoadToken(r.row.Token, first)
	return r.copy(), nil
}

func (r *memoryRow) copy() orm.Row {
	row := r.row
	row.Data = bytes.Clone(row.Data)
	return row
}

// Late returns the same store as an orm.FenceLater.
func (m *Memory) Late() orm.FenceLater { return lateMemory{m} }

type lateMemory struct{ *Memory }

// Capabilities implements orm.Store.
func (m lateMemory) Capabilities() orm.Capabilities {
	can := m.Memory.Capabilities()
	can.InstallCreates = true
	return can
}

// Read implements orm.FenceLater.
func (m lateMemory) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	if m.OnLoad != nil && key != identity.SchemaKey {
		if err := m.OnLoad(ctx, key); err != nil {
			return orm.Row{}, err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	if r := rows[key]; err == nil && r != nil {
		return r.copy(), nil
	}
	return orm.Row{Key: key}, err
}

// Install implements orm.FenceLater.
func (m lateMemory) Install(_ context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := make([]orm.Outcome, len(fences))
	for i, f := range fences {
		out[i] = orm.Fenced
		rows, err := m.table(f.Table)
		if err != nil {
			return nil, err
		}
		creates := f.Was == orm.Token{}
		if creates && rows[f.Key] == nil {
			rows[f.Key] = &memoryRow{row: orm.Row{Key: f.Key}, index: f.Table.ZeroIndex()}
		}
		r := rows[f.Key]
		if r == nil {
			continue
		}
		unchanged := r.row.Token == f.Was
		if creates {
			unchanged = unchanged && r.row.Data == nil
		}
		if unchanged || r.row.Token == f.Token {
			r.row.Token, out[i] = f.Token, orm.Saved
		}
	}
	return out, nil
}

// SwapToken implements orm.Store. OnLoad is called before it.
func (m *Memory) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	if m.OnLoad != nil {
		if err := m.OnLoad(ctx, key); err != nil {
			return orm.Token{}, err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	r := rows[key]
	if r == nil {
		return orm.Token{}, err
	}
	if r.row.Token == was {
		r.row.Token = next
	}
	return r.row.Token, nil
}

// Save implements orm.Store.
func (m *Memory) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	isOneRow := len(groups) == 1 && len(groups[0]) == 1
	isOfStart := isOneRow && (groups[0][0].Key == identity.Key || groups[0][0].Key == identity.SchemaKey)
	if m.Before != nil && !isOfStart {
		if err := m.Before(ctx, groups); err != nil {
			return nil, err
		}
	}
	out := make([]orm.Outcome, len(groups))
	for i, g := range groups {
		var err error
		if out[i], err = m.apply(g); err != nil {
			return nil, err
		}
	}
	if m.After != nil && !isOfStart {
		if err := m.After(ctx, groups); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (m *Memory) apply(g orm.Group) (orm.Outcome, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, w := range g {
		rows, err := m.table(w.Table)
		if err != nil {
			return 0, err
		}
		r := rows[w.Key]
		if w.Mode == orm.Update && (r == nil || !w.Token.CanWrite(r.row.Token) && w.Token != r.row.Token) {
			return orm.Fenced, nil
		}
	}
	for _, w := range g {
		rows := m.tables[w.Table.Name]
		r := rows[w.Key]
		switch {
		case w.Mode == orm.Remove:
			delete(rows, w.Key)
			continue
		case r == nil:
			r = new(memoryRow)
			rows[w.Key] = r
		case w.Mode == orm.Insert || w.Token == r.row.Token:
			continue
		}
		r.row = orm.Row{Key: w.Key, Token: w.Token, Schema: w.Schema, Data: bytes.Clone(w.Data)}
		r.index = slices.Clone(w.Index)
	}
	return orm.Saved, nil
}

// Find implements orm.Store.
func (m *Memory) Find(_ context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	if err != nil {
		return nil, err
	}
	var all []entry
	for key, r := range rows {
		if r.row.Data != nil {
			all = append(all, entry{key, r.values(t)})
		}
	}
	_, by, ordered := t.Column(q.OrderBy)
	var found []orm.Row
	for _, key := range findModel(t, all, q) {
		row := rows[key].copy()
		if ordered {
			row.Order = rows[key].values(t)[by]
		}
		found = append(found, row)
	}
	return found, nil
}

// values returns the columns of t, zero ones for those that the row does not have.
func (r *memoryRow) values(t *orm.Table) []any {
	return append(slices.Clone(r.index), t.ZeroIndex()[min(len(r.index), len(t.Columns)):]...)
}

// Count implements orm.Store.
func (m *Memory) Count(ctx context.Context, t *orm.Table, where []orm.Condition) (int64, error) {
	rows, err := m.Find(ctx, t, orm.Query{Where: where, Limit: math.MaxInt})
	return int64(len(rows)), err
}

// Documents returns the data of a table by key, for assertions. name is the name of the document
// type.
func (m *Memory) Documents(name string) map[string]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	docs := make(map[string]string)
	for key, r := range m.tables[name] {
		if r.row.Data != nil {
			docs[key] = string(r.row.Data)
		}
	}
	return docs
}

// RowTokens returns the tokens of a table by key, for assertions.
func (m *Memory) RowTokens(name string) map[string]orm.Token {
	m.mu.Lock()
	defer m.mu.Unlock()
	tokens := make(map[string]orm.Token)
	for _, key := range slices.SortedFunc(maps.Keys(m.tables[name]), cmp.Compare[string]) {
		tokens[key] = m.tables[name][key].row.Token
	}
	return tokens
}

// EmptyRows implements orm.Store.
func (m *Memory) EmptyRows(_ context.Context, t *orm.Table, after string, limit int) (empty []orm.Row, next string, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	keys := keysAfter(rows, after)
	if len(keys) >= limit {
		keys, next = keys[:limit], keys[limit-1]
	}
	for _, key := range keys {
		if row := rows[key].row; row.Data == nil {
			empty = append(empty, row)
		}
	}
	return empty, next, err
}

// Purge implements orm.Store.
func (m *Memory) Purge(_ context.Context, t *orm.Table, empty []orm.Row) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	for _, was := range empty {
		if r := rows[was.Key]; r != nil && r.row.Data == nil && r.row.Token == was.Token {
			delete(rows, was.Key)
		}
	}
	return err
}

// keysAfter returns the keys that follow after, in order.
func keysAfter(rows map[string]*memoryRow, after string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(rows)), func(key string) bool { return key <= after })
}

// Tokens implements orm.Store.
func (m *Memory) Tokens(_ context.Context, t *orm.Table, after string, limit int) (page []orm.Row, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	keys := keysAfter(rows, after)
	for _, key := range keys[:min(limit, len(keys))] {
		page = append(page, orm.Row{Key: key, Token: rows[key].row.Token})
	}
	return page, err
}

// ClearTokens implements orm.Store.
func (m *Memory) ClearTokens(_ context.Context, t *orm.Table, first, last string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	for key, r := range rows {
		if first <= key && key <= last && r.row.Token.Generation != 0 {
			r.row.Token = orm.Token{}
		}
	}
	return err
}

// ListTables implements orm.Store.
func (m *Memory) ListTables(context.Context) (tables []*orm.Table, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(m.tables)) {
		tables = append(tables, &orm.Table{Name: name, Columns: slices.Clone(m.layouts[name])})
	}
	return tables, nil
}

// ScanRows implements orm.Store.
func (m *Memory) ScanRows(_ context.Context, t *orm.Table, after *orm.Position, limit int) (page []orm.Write, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	rows, err := m.table(t)
	size := 0
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		if len(page) == limit || size >= orm.MaxScanBytes {
			break
		}
		if after != nil && key <= after.Key {
			continue
		}
		row, index := rows[key].copy(), rows[key].values(t)[:len(t.Columns)]
		page = append(page, orm.Write{Table: t, Key: key, Token: row.Token, Schema: row.Schema, Data: row.Data, Index: index, Mode: orm.Insert})
		size += len(row.Data)
	}
	return page, err
}
