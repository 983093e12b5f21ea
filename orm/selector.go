// SPDX-License-Identifier: MIT

package orm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/txn"
)

// selector lists stored actors for package jobs.
type selector struct{ db *DB }

// typesOf returns the document types of the Doc fields of an actor's struct, those with an Outbox first.
func (s selector) typesOf(kind troupe.KindInfo) (types []*Type) {
	types = s.db.registered(docfield.PersistentTypes(docfield.Of(kind.Type)))
	slices.SortStableFunc(types, func(a, b *Type) int {
		_, first, _ := a.outbox()
		_, second, _ := b.outbox()
		return cmp.Compare(min(len(second), 1), min(len(first), 1))
	})
	return types
}

// Versions implements txn.Selector.
func (s selector) Versions() (digest uint32) {
	for _, t := range s.db.types {
		if t.version > 1 {
			digest += crc32.ChecksumIEEE(fmt.Appendf(nil, "%s %d", t.name, t.version))
		}
	}
	return digest
}

// Fields implements txn.Selector.
func (s selector) Fields(kind troupe.KindInfo) []string {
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

// Select implements txn.Selector.
func (s selector) Select(kind troupe.KindInfo, document reflect.Type, where []FindOption) (txn.Selection, error) {
	types := s.typesOf(kind)
	if !slices.ContainsFunc(types, (*Type).hasOutbox) {
		return txn.Selection{}, fmt.Errorf("%w: kind %q has no orm.Doc field whose document has an orm.Outbox; a job stores its receipts there", ErrConfig, kind.Name)
	}
	if document != nil {
		if types = slices.DeleteFunc(types, func(t *Type) bool { return t.goType != document }); len(types) == 0 {
			return txn.Selection{}, fmt.Errorf("%w: kind %q has no field of type orm.Doc[%v]", ErrQuery, kind.Name, document)
		}
	}
	var errs []error
	for _, typ := range types {
		filters, err := typ.filters(where)
		if err == nil {
			return txn.Selection{Kind: kind.Name, Document: typ.name, Filters: filters}, nil
		}
		errs = append(errs, err)
	}
	if len(errs) > 1 {
		errs = append(errs, errors.New("all filters of a job must be on one document; check the other conditions in the step"))
	}
	return txn.Selection{}, errors.Join(errs...)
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

func (s selector) resolve(sel txn.Selection) (r keyRange, err error) {
	r.db = s.db
	for _, typ := range s.db.types {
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
	zero, err := s.db.keyOf(troupe.Ref{Kind: sel.Kind})
	r.prefix = strings.TrimSuffix(zero, "0")
	return r, err
}

// ranges returns the tables of a selection: that of its filters or, without filters, all of its kind.
func (s selector) ranges(sel txn.Selection) ([]keyRange, error) {
	first, err := s.resolve(sel)
	if err != nil {
		return nil, err
	}
	ranges := []keyRange{first}
	for _, typ := range s.db.registered(sel.Types) {
		if typ != first.typ && len(sel.Filters) == 0 {
			ranges = append(ranges, keyRange{db: s.db, typ: typ, prefix: first.prefix})
		}
	}
	return ranges, nil
}

// rows returns up to limit rows of the range after a key without its prefix.
func (r keyRange) rows(ctx context.Context, after string, limit int) ([]Row, error) {
	rows, err := r.db.findRows(ctx, r.typ.table, Query{Where: r.where, Limit: limit, After: &Position{Key: r.prefix + after}})
	if err != nil {
		return nil, fmt.Errorf("find %s: %w", r.typ.name, err)
	}
	return slices.DeleteFunc(rows, func(row Row) bool { return !strings.HasPrefix(row.Key, r.prefix) }), nil
}

// keys returns the actors among up to limit rows of the range after a key. last is the key of the last
// row, or empty if the range had fewer rows. All keys are without the prefix.
func (r keyRange) keys(ctx context.Context, after string, limit int) (keys []string, last string, err error) {
	read := 0
	err = r.db.scan(ctx, r.typ, Query{Where: r.where, Limit: limit, After: &Position{Key: r.prefix + after}}, func(row *Row) bool {
		key, inRange := strings.CutPrefix(row.Key, r.prefix)
		if !inRange {
			return false
		}
		if r.isActor(row.Key) && r.typ.isDocument(row) {
			keys = append(keys, key)
		}
		read++
		if read == limit {
			last = key
		}
		return read < limit
	})
	if err != nil {
		return nil, "", fmt.Errorf("find %s: %w", r.typ.name, err)
	}
	return keys, last, nil
}

// isActor reports whether a key is that of an actor of the range.
func (r keyRange) isActor(key string) bool {
	_, ok := r.db.RefOf(key)
	return ok && strings.HasPrefix(key, r.prefix)
}

// Next implements txn.Selector.
func (s selector) Next(ctx context.Context, sel txn.Selection, after string, limit int) (keys []string, next string, err error) {
	ranges, err := s.ranges(sel)
	if err != nil {
		return nil, "", err
	}
	for _, r := range ranges {
		found, last, err := r.keys(ctx, after, limit)
		if err != nil {
			return nil, "", err
		}
		keys = append(keys, found...)
		if last != "" { // the page must not pass the unread rows of any table
			next = min(cmp.Or(next, last), last)
		}
	}
	slices.Sort(keys)
	keys = slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return next != "" && key > next })
	if len(keys) > limit {
		keys, next = keys[:limit], keys[limit-1]
	}
	return keys, next, nil
}

// Has implements txn.Selector.
func (s selector) Has(ctx context.Context, sel txn.Selection, key string) (bool, error) {
	sel.Filters = nil
	ranges, err := s.ranges(sel)
	if err != nil {
		return false, err
	}
	var types []*Type
	for _, r := range ranges {
		types = append(types, r.typ)
	}
	return s.db.isStored(ctx, types, ranges[0].prefix+key)
}

// KeyForms implements txn.Selector.
func (s selector) KeyForms(ctx context.Context, sel txn.Selection) (ids, names bool, err error) {
	sel.Filters = nil
	ranges, err := s.ranges(sel)
	if err != nil {
		return false, false, err
	}
	for _, r := range ranges {
		for _, after := range []string{"", "@"} { // digits sort before names
			rows, err := r.rows(ctx, after, 1)
			if err != nil {
				return false, false, err
			}
			for _, row := range rows {
				ids = ids || row.Key < r.prefix+"@"
				names = names || strings.HasPrefix(row.Key, r.prefix+"@")
			}
		}
	}
	return ids, names, nil
}

// maxExactCount is the size of a table above which Count does not read it to merge it with others.
const maxExactCount = 50_000

// Count implements txn.Selector.
func (s selector) Count(ctx context.Context, sel txn.Selection) (n int64, err error) {
	ranges, err := s.ranges(sel)
	if err != nil {
		return 0, err
	}
	var largest int64
	for _, r := range ranges {
		count, counted, err := r.count(ctx)
		if err != nil || counted && len(ranges) == 1 {
			return count, err
		}
		largest = max(largest, count)
	}
	if largest > maxExactCount {
		return largest, nil
	}
	for after := ""; ; {
		keys, next, err := s.Next(ctx, sel, after, countPage)
		n, after = n+int64(len(keys)), next
		if err != nil || next == "" {
			return n, err
		}
	}
}

// count lets the database count the range. It reports false if the table begins or ends with other rows.
func (r keyRange) count(ctx context.Context) (n int64, counted bool, err error) {
	for _, desc := range []bool{false, true} {
		end, err := r.db.store.Find(ctx, r.typ.table, Query{Desc: desc, Limit: 1})
		if err != nil {
			return 0, false, fmt.Errorf("count %s: %w", r.typ.name, err)
		}
		if len(end) > 0 && !r.isActor(end[0].Key) {
			return 0, false, nil
		}
	}
	n, err = r.db.countDocuments(ctx, r.typ, r.where)
	return n, true, err
}

// Lag implements txn.Selector.
func (s selector) Lag() time.Duration {
	return max(0, s.db.oldest(time.Now(), false)-s.db.cfg.FlushEvery)
}
