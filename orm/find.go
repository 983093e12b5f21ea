// SPDX-License-Identifier: MIT

package orm

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe"
)

// defaultFindLimit is the page size without Limit.
const defaultFindLimit = 100

// FindOption narrows or orders a Find.
type FindOption func(*findRequest) error

// findRequest is a query while it is put together for a type.
type findRequest struct {
	typ *Type
	q   Query
}

func (r *findRequest) column(path string) (*indexField, Column, error) {
	for i := range r.typ.indexes {
		if r.typ.indexes[i].path == path || r.typ.indexes[i].stored == path {
			return &r.typ.indexes[i], r.typ.table.Columns[i], nil
		}
	}
	var have []string
	for _, x := range r.typ.indexes {
		have = append(have, x.path)
	}
	return nil, Column{}, fmt.Errorf("%w: %s has no indexed field %q, only %q: tag it `orm:\"index\"`", ErrQuery, r.typ.name, path, have)
}

// Where selects documents whose indexed field satisfies the comparison with value. path is the
// field's name, or "Stats.Level" for a nested field. value must match the field's type. If there
// are several conditions, all must hold.
func Where(path string, op Op, value any) FindOption {
	return func(r *findRequest) error {
		x, col, err := r.column(path)
		if err != nil {
			return err
		}
		if op < Eq || op > Ge {
			return fmt.Errorf("%w: unknown comparison %d", ErrQuery, op)
		}
		v, err := x.queryValue(value)
		if err != nil {
			return err
		}
		r.q.Where = append(r.q.Where, Condition{Column: col.Name, Op: op, Value: v})
		return nil
	}
}

// OrderBy orders by an indexed field, then by key. The default is by key. An index covers one field, so
// a query with OrderBy for two different fields fails with ErrQuery.
func OrderBy(path string) FindOption {
	return func(r *findRequest) error {
		_, col, err := r.column(path)
		if err != nil {
			return err
		}
		if r.q.OrderBy != "" && r.q.OrderBy != col.Name {
			return fmt.Errorf("%w: a second OrderBy, for %q: a query is ordered by one field; to break ties, index a field that combines both values", ErrQuery, path)
		}
		r.q.OrderBy = col.Name
		return nil
	}
}

// Descending reverses the order, including that of the keys. Repeating it has no further effect.
func Descending() FindOption {
	return func(r *findRequest) error {
		r.q.Desc = true
		return nil
	}
}

// Limit sets the maximum number of documents in a page. Defaults to 100. If there are several, the last
// one applies.
func Limit(n int) FindOption {
	return func(r *findRequest) error {
		if n < 1 {
			return fmt.Errorf("%w: limit %d", ErrQuery, n)
		}
		r.q.Limit = n
		return nil
	}
}

// After requests the next page. Pass it Page.Next of an earlier Find with the same conditions and
// order. Nil starts at the beginning. If there are several, the last one applies, so a loop may append them.
func After(p *Position) FindOption {
	return func(r *findRequest) error {
		r.q.After = p
		return nil
	}
}

// Found is one document of a Find.
type Found[T any] struct {
	// Key is the key in the database. Use Ref to address the actor or to show it to people.
	Key   string
	Token Token
	Data  T
	// Ref is the result of DB.RefOf for Key, or zero.
	Ref troupe.Ref
}

// Page is the result of a Find.
type Page[T any] struct {
	Items []Found[T]
	// Next is the position of the next page, for After. It is nil after the last page.
	Next *Position
}

// Find queries documents by their indexed fields, for tools and stubs. It reads only
// the database, so it does not see unsaved changes, and it fences no owner. Any goroutine may call
// it. It blocks. It omits deleted documents.
//
// Find omits documents that it cannot decode, typically those of a newer release (ErrNewer) during
// a rolling upgrade. It returns the other documents together with an error that gives the number of
// omitted documents and the cause for the first one. Paging can continue with Next despite that
// error, even if the page is empty.
func Find[T any](ctx context.Context, db *DB, options ...FindOption) (Page[T], error) {
	var page Page[T]
	typ, err := db.typeOf(reflect.TypeFor[T]())
	if err != nil {
		return page, err
	}
	r := findRequest{typ: typ, q: Query{Limit: defaultFindLimit}}
	for _, option := range options {
		if err := option(&r); err != nil {
			return page, err
		}
	}
	if err := r.checkAfter(); err != nil {
		return page, err
	}
	if db.isClosed() {
		return page, ErrClosed
	}
	var unread error // of the first one
	limit, taken := r.q.Limit, 0
	page.Items = []Found[T]{}
	for more := true; more && taken < limit; r.q.Limit = max(limit, defaultFindLimit) { // again after tombstones
		rows, err := db.findRows(ctx, typ.table, r.q)
		if err != nil {
			return Page[T]{}, fmt.Errorf("find %s: %w", typ.name, err)
		}
		more = len(rows) == r.q.Limit
		for i := 0; i < len(rows) && taken < limit; i++ {
			row := &rows[i]
			r.q.After = positionOf(row)
			item := Found[T]{Key: row.Key, Token: row.Token}
			switch tombstone, err := typ.decodeRow(row, unsafe.Pointer(&item.Data)); {
			case tombstone:
				continue
			case err != nil:
				unread = cmp.Or(unread, fmt.Errorf("%s: %w", row.Key, err))
			default:
				item.Ref, _ = db.RefOf(row.Key)
				page.Items = append(page.Items, item)
			}
			taken++
		}
	}
	if taken == limit {
		page.Next = r.q.After
	}
	if unread != nil {
		return page, fmt.Errorf("find %s: %d of %d documents left out: %w", typ.name, taken-len(page.Items), taken, unread)
	}
	return page, nil
}

func positionOf(row *Row) *Position { return &Position{Key: row.Key, Value: row.Order} }

func (r *findRequest) checkAfter() error {
	if r.q.After == nil || r.q.OrderBy == "" {
		return nil
	}
	col, _, _ := r.typ.table.Column(r.q.OrderBy)
	ok := false
	switch r.q.After.Value.(type) {
	case int64:
		ok = col.Kind == ColumnInt
	case float64:
		ok = col.Kind == ColumnFloat
	case string:
		ok = col.Kind == ColumnText
	}
	if !ok {
		return fmt.Errorf("%w: After comes from a Find with a different order: its value is a %T, but this Find is ordered by %s", ErrQuery, r.q.After.Value, col.Path)
	}
	return nil
}
