// SPDX-License-Identifier: MIT

package table

import (
	"fmt"
	"iter"
	"reflect"

	"github.com/troupe-go/troupe/table/report"
)

// Of is a table of rows R with keys K. R is a struct with one field of type K that has the tag
// `table:"key"`. K is an integer or string type. For a key of several columns, K is a struct with
// the names and types of the fields that have the tag. A table never changes after it is loaded, so
// any goroutine may read it. Callers must not modify the slices in its rows.
type Of[K comparable, R any] struct {
	rows    []R
	keys    []K
	origins []origin
	index   map[K]int32
}

// origin is the place of a row.
type origin struct {
	source *source
	row    int
}

// Get returns the row with a key, or the zero row and false. It does not allocate.
func (t *Of[K, R]) Get(key K) (row R, ok bool) {
	if i, ok := t.index[key]; ok {
		return t.rows[i], true
	}
	return row, false
}

// All returns the keys and rows in the order of the sheet. The parts of a table that has several
// files follow in the order of the file names.
func (t *Of[K, R]) All() iter.Seq2[K, R] {
	return func(yield func(K, R) bool) {
		for i, key := range t.keys {
			if !yield(key, t.rows[i]) {
				return
			}
		}
	}
}

// Len returns the number of rows.
func (t *Of[K, R]) Len() int { return len(t.keys) }

// Errorf returns an error with the place of a cell, for a Check method or a [Validate] function.
// column is a name such as "Price" or "Drops[2].Item". If the sheet has no such column, the place
// is the row's key.
func (t *Of[K, R]) Errorf(key K, column, format string, args ...any) error {
	p := report.Problem{Text: fmt.Sprintf(format, args...)}
	if i, ok := t.index[key]; ok {
		o := t.origins[i]
		p = o.source.place(p, o.source.columnNamed(column), o.row)
	}
	return report.Errors{p}
}

// holder is an Of or a One.
type holder interface{ store() store }

func (t *Of[K, R]) store() store { return t }

// store is an Of whose types are known only through reflection. Keys are values of type K.
type store interface {
	Len() int
	types() (key, row reflect.Type)
	// reserve allocates n rows. Rows do not move afterwards.
	reserve(n int)
	// row returns a row, or for i == Len() the row that add adds next.
	row(i int) reflect.Value
	add(key reflect.Value, o origin)
	find(key reflect.Value) (i int, ok bool)
	origin(i int) origin
}

func (*Of[K, R]) types() (key, row reflect.Type) { return reflect.TypeFor[K](), reflect.TypeFor[R]() }

func (t *Of[K, R]) reserve(n int) {
	t.rows, t.keys, t.origins, t.index = make([]R, n), make([]K, 0, n), make([]origin, 0, n), make(map[K]int32, n)
}

func (t *Of[K, R]) row(i int) reflect.Value { return reflect.ValueOf(&t.rows[i]).Elem() }

func (t *Of[K, R]) add(key reflect.Value, o origin) {
	k, _ := reflect.TypeAssert[K](key)
	t.index[k] = int32(len(t.keys))
	t.keys, t.origins = append(t.keys, k), append(t.origins, o)
}

func (t *Of[K, R]) find(key reflect.Value) (int, bool) {
	k, ok := reflect.TypeAssert[K](key)
	if !ok { // a reference with the option ref may have another type of the same kind
		k, _ = reflect.TypeAssert[K](key.Convert(reflect.TypeFor[K]()))
	}
	i, ok := t.index[k]
	return int(i), ok
}

func (t *Of[K, R]) origin(i int) origin { return t.origins[i] }
