// SPDX-License-Identifier: MIT

package orm

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/txn"
)

// Selector lists stored actors in the order of their keys, without decoding their documents. Its
// methods may be called from any goroutine. Those with a context block on the database.
//
// Used by package jobs; applications do not need it.
type Selector struct{ DB *DB }

// typesOf returns the document types of the Doc fields of an actor's struct, those with an Outbox first.
func (s Selector) typesOf(kind troupe.KindInfo) (types []*Type) {
	seen := map[reflect.Type]bool{reflect.TypeFor[troupe.Actor](): true}
	var walk func(t reflect.Type)
	walk = func(t reflect.Type) {
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct || seen[t] {
			return
		}
		seen[t] = true
		if t.PkgPath() != receiptsType.PkgPath() || !strings.HasPrefix(t.Name(), "Doc[") {
			for f := range t.Fields() {
				walk(f.Type)
			}
		} else if typ := s.DB.types[t.Field(0).Type]; typ != nil {
			types = append(types, typ)
		}
	}
	walk(kind.Type)
	slices.SortStableFunc(types, func(a, b *Type) int {
		_, first, _ := a.outbox()
		_, second, _ := b.outbox()
		return cmp.Compare(min(len(second), 1), min(len(first), 1))
	})
	return types
}

// Fields returns the paths of the indexed fields of a kind's documents, without those of the Outbox.
func (s Selector) Fields(kind troupe.KindInfo) []string {
	paths := []string{}
	for _, typ := range s.typesOf(kind) {
		for _, x := range typ.indexes {
			if x.plan.Type != dueType && !slices.Contains(paths, x.path) {
				paths = append(paths, x.path)
			}
		}
	}
	return paths
}

// Select checks that jobs can visit a kind, and resolves Where options. If document is nil, it
// takes the first document of the kind that has all fields of the options.
func (s Selector) Select(kind troupe.KindInfo, document reflect.Type, where []FindOption) (txn.Selection, error) {
	if s.DB.swapper == nil {
		return txn.Selection{}, noTransactionsError{s.DB.store}
	}
	types := s.typesOf(kind)
	if !slices.ContainsFunc(types, func(t *Type) bool { _, _, ok := t.outbox(); return ok }) {
		return txn.Selection{}, fmt.Errorf("%w: kind %q has no orm.Doc field whose document has an orm.Outbox; a job stores its receipts there", ErrConfig, kind.Name)
	}
	if document != nil {
		if types = slices.DeleteFunc(types, func(t *Type) bool { return t.goType != document }); len(types) == 0 {
			return txn.Selection{}, fmt.Errorf("%w: kind %q has no field of type orm.Doc[%v]", ErrQuery, kind.Name, document)
		}
	}
	var first error
	for _, typ := range types {
		filters, err := typ.filters(where)
		if err == nil {
			return txn.Selection{Kind: kind.Name, Document: typ.name, Filters: filters}, nil
		}
		first = cmp.Or(first, err)
	}
	return txn.Selection{}, first
}

// filters returns Where options in their stored form, sorted and without repeats.
func (t *Type) filters(where []FindOption) (filters []txn.Filter, err error) {
	r := findRequest{typ: t}
	for _, option := range where {
		if err := option(&r); err != nil {
			return nil, err
		}
	}
	if len(r.q.Where) != len(where) {
		return nil, fmt.Errorf("%w: a job takes only Where options", ErrQuery)
	}
	for _, c := range r.q.Where {
		column, i, _ := t.table.Column(c.Column)
		shown := c.Value
		switch n, _ := c.Value.(int64); {
		case t.indexes[i].plan.Form == shadow.FormTime:
			shown = time.UnixMicro(n).UTC().Format(time.RFC3339Nano)
		case t.indexes[i].plan.Form == shadow.FormBool:
			shown = n != 0
		case t.indexes[i].plan.Type == reflect.TypeFor[time.Duration]():
			shown = time.Duration(n)
		}
		op := strings.Replace(c.Op.String(), "<>", "!=", 1)
		filters = append(filters, txn.Filter{Path: column.Path, Op: uint8(c.Op), Value: fmt.Sprint(c.Value), Shown: fmt.Sprint(column.Path, op, shown)})
	}
	slices.SortFunc(filters, func(a, b txn.Filter) int { return cmp.Compare(a.Shown, b.Shown) })
	return slices.Compact(filters), nil
}

// keyRange is a resolved selection: the rows of a table whose keys begin with prefix.
type keyRange struct {
	db     *DB
	typ    *Type
	prefix string
	where  []Condition
}

func (s Selector) resolve(sel txn.Selection) (r keyRange, err error) {
	r.db = s.DB
	for _, typ := range s.DB.types {
		if typ.name == sel.Document {
			r.typ = typ
		}
	}
	if r.typ == nil {
		return r, fmt.Errorf("%w: %q", ErrUnknownType, sel.Document)
	}
	for _, f := range sel.Filters {
		_, column, err := (&findRequest{typ: r.typ}).column(f.Path)
		if err != nil {
			return r, err
		}
		c := Condition{Column: column.Name, Op: Op(f.Op), Value: f.Value}
		switch column.Kind {
		case ColumnInt:
			c.Value, err = strconv.ParseInt(f.Value, 10, 64)
		case ColumnFloat:
			c.Value, err = strconv.ParseFloat(f.Value, 64)
		}
		if err != nil {
			return r, fmt.Errorf("%w: %s: %w", ErrQuery, f.Path, err)
		}
		r.where = append(r.where, c)
	}
	zero, err := s.DB.keyOf(troupe.Ref{Kind: sel.Kind})
	r.prefix = strings.TrimSuffix(zero, "0")
	return r, err
}

// rows returns up to limit rows of the range after a key without its prefix.
func (r keyRange) rows(ctx context.Context, after string, limit int) ([]Row, error) {
	rows, err := r.db.store.Find(ctx, r.typ.table, Query{Where: r.where, Limit: limit, After: &Position{Key: r.prefix + after}})
	if err != nil {
		return nil, fmt.Errorf("find %s: %w", r.typ.name, err)
	}
	return slices.DeleteFunc(rows, func(row Row) bool { return !strings.HasPrefix(row.Key, r.prefix) }), nil
}

// isActor reports whether a row is the document of an actor that is not deleted.
func (r keyRange) isActor(row *Row) bool {
	if _, ok := r.db.RefOf(row.Key); !ok {
		return false
	}
	if !bytes.Contains(row.Data, []byte(`"Deleted":true`)) {
		return true
	}
	tombstone, _ := r.typ.decodeRow(row, reflect.New(r.typ.goType).UnsafePointer()) // the visit reports a damaged document
	return !tombstone
}

// Next returns the selected actors among the next limit rows after a key. Keys have no kind: "42" or
// "@name". The empty key starts at the beginning. next is empty after the last row.
func (s Selector) Next(ctx context.Context, sel txn.Selection, after string, limit int) (keys []string, next string, err error) {
	r, err := s.resolve(sel)
	if err != nil {
		return nil, "", err
	}
	rows, err := r.rows(ctx, after, limit)
	for i := range rows {
		if r.isActor(&rows[i]) {
			keys = append(keys, rows[i].Key[len(r.prefix):])
		}
	}
	if len(rows) == limit {
		next = rows[limit-1].Key[len(r.prefix):]
	}
	return keys, next, err
}

// Has reports whether the actor with a key of Next has a stored document. It ignores the filters.
func (s Selector) Has(ctx context.Context, sel txn.Selection, key string) (bool, error) {
	r, err := s.resolve(sel)
	if err != nil {
		return false, err
	}
	key = r.prefix + key
	rows, err := s.DB.store.Find(ctx, r.typ.table, Query{Desc: true, After: &Position{Key: key + "\x01"}, Limit: 1})
	if err != nil {
		return false, fmt.Errorf("find %s: %w", key, err)
	}
	return len(rows) > 0 && rows[0].Key == key && r.isActor(&rows[0]), nil
}

// KeyForms reports whether the kind has stored actors with integer ids, and with names.
func (s Selector) KeyForms(ctx context.Context, sel txn.Selection) (ids, names bool, err error) {
	r, err := s.resolve(sel)
	if err != nil {
		return false, false, err
	}
	r.where = nil
	first, err := r.rows(ctx, "", 1)
	if err != nil || len(first) == 0 {
		return false, false, err
	}
	named, err := r.rows(ctx, "@", 1)
	isName := func(rows []Row) bool { return len(rows) > 0 && strings.HasPrefix(rows[0].Key, r.prefix+"@") }
	return !isName(first), isName(named), err
}

// Count returns the number of selected actors. If other kinds share the table, it reads the rows.
func (s Selector) Count(ctx context.Context, sel txn.Selection) (n int64, err error) {
	r, err := s.resolve(sel)
	if err != nil {
		return 0, err
	}
	shared := false
	for _, desc := range []bool{false, true} {
		end, err := s.DB.store.Find(ctx, r.typ.table, Query{Desc: desc, Limit: 1})
		if err != nil {
			return 0, fmt.Errorf("count %s: %w", r.typ.name, err)
		}
		shared = shared || len(end) > 0 && !strings.HasPrefix(end[0].Key, r.prefix)
	}
	if !shared {
		return s.DB.countDocuments(ctx, r.typ, r.where)
	}
	for after := ""; ; {
		keys, next, err := s.Next(ctx, sel, after, countPage)
		if n, after = n+int64(len(keys)), next; err != nil || next == "" {
			return n, err
		}
	}
}

// Lag returns by how much the oldest unsaved change of this node is older than Config.FlushEvery.
// It ignores documents that the database refuses while it accepts others.
func (s Selector) Lag() time.Duration {
	return max(0, s.DB.oldest(time.Now(), false)-s.DB.cfg.FlushEvery)
}
