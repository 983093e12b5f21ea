// SPDX-License-Identifier: MIT

package orm

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/typed"
)

// indexField is a field tagged `orm:"index"`: where it is and its column.
type indexField struct {
	path   string // with the current names
	stored string // with the stored names, which a rename with was= does not change
	offset uintptr
	plan   *shadow.Plan
}

// makeTable finds the indexed fields and describes the table.
func (t *Type) makeTable() error {
	table := &Table{Name: t.name}
	if err := t.collectIndexes(table, t.plan, "", "", 0); err != nil {
		return err
	}
	table.Extract = t.extractStored
	t.table = table
	return nil
}

func (t *Type) collectIndexes(table *Table, p *shadow.Plan, prefix, storedPrefix string, base uintptr) error {
	for i := range p.Fields {
		f := &p.Fields[i]
		path, stored := prefix+f.Label, storedPrefix+f.Name
		if f.Index {
			if err := t.addIndex(table, indexField{path, stored, base + f.Offset, f.Plan}); err != nil {
				return err
			}
			continue
		}
		if f.Plan.Form == shadow.FormStruct {
			if err := t.collectIndexes(table, f.Plan, path+".", stored+".", base+f.Offset); err != nil {
				return err
			}
			continue
		}
		if inner := findField(f.Plan, func(f *shadow.Field) bool { return f.Index }, make(map[*shadow.Plan]bool)); inner != "" {
			return t.typeError(path+"[]."+inner, "an index inside a slice, map, array or pointer has no single value")
		}
	}
	return nil
}

func (t *Type) addIndex(table *Table, x indexField) error {
	c := Column{Name: "ix_" + strings.ToLower(strings.ReplaceAll(x.stored, ".", "_")), Path: x.stored}
	switch x.plan.Form {
	case shadow.FormBool, shadow.FormInt, shadow.FormUint, shadow.FormTime:
		c.Kind = ColumnInt
	case shadow.FormFloat:
		c.Kind = ColumnFloat
	case shadow.FormString:
		c.Kind = ColumnText
	default:
		return t.typeError(x.path, fmt.Sprintf("a %s cannot be indexed", x.plan.Type))
	}
	if len(c.Name) > 60 || strings.Trim(c.Name, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
		return t.typeError(x.path, "an indexed field's path must be at most 57 of A-Z, a-z, 0-9, _")
	}
	if other, _, dup := table.Column(c.Name); dup {
		return t.typeError(x.path, fmt.Sprintf("column %s is taken by %s", c.Name, other.Path))
	}
	table.Columns = append(table.Columns, c)
	t.indexes = append(t.indexes, x)
	return nil
}

func (t *Type) typeError(path, problem string) error {
	return &FieldError{Type: t.name, Path: path, Problem: problem, Err: ErrType}
}

// index returns the column values of the document at ptr. A value that its
// column cannot hold is replaced by the closest one that fits. The document
// keeps the exact value.
func (t *Type) index(ptr unsafe.Pointer) []any {
	if len(t.indexes) == 0 {
		return nil
	}
	values := make([]any, len(t.indexes))
	for i, x := range t.indexes {
		values[i], _ = x.value(unsafe.Add(ptr, x.offset))
	}
	return values
}

// value returns the column value for the field at ptr. If that value is only an
// approximation, problem explains why a query cannot use it.
func (x *indexField) value(ptr unsafe.Pointer) (v any, problem string) {
	switch x.plan.Form {
	case shadow.FormBool, shadow.FormUint:
		n := x.plan.Bits(ptr)
		if n > math.MaxInt64 {
			return int64(math.MaxInt64), fmt.Sprintf("%d is over the largest indexed integer, %d", n, int64(math.MaxInt64))
		}
		return int64(n), ""
	case shadow.FormInt:
		return x.plan.Int(ptr), ""
	case shadow.FormTime:
		return microseconds(*(*time.Time)(ptr)), ""
	case shadow.FormFloat:
		f, _ := x.plan.Float(ptr)
		if math.IsNaN(f) {
			return -math.MaxFloat64, "NaN cannot be compared"
		}
		return min(max(f+0, -math.MaxFloat64), math.MaxFloat64), ""
	}
	return indexText(*(*string)(ptr))
}

// microseconds converts t to a column value. Distant times, which often mean
// "never", are clamped to the range of int64.
func microseconds(t time.Time) int64 {
	const most = math.MaxInt64/1_000_000 - 1
	switch sec := t.Unix(); {
	case sec > most:
		return math.MaxInt64
	case sec < -most:
		return math.MinInt64
	}
	return t.UnixMicro()
}

// indexText converts s to a column value. It replaces NUL and invalid UTF-8,
// and truncates long text with an ellipsis.
func indexText(s string) (text any, problem string) {
	if strings.IndexByte(s, 0) >= 0 {
		s, problem = strings.ReplaceAll(s, "\x00", "\uFFFD"), fmt.Sprintf("an indexed string cannot contain NUL: %q", s)
	}
	if !utf8.ValidString(s) {
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	if len(s) <= MaxIndexTextBytes {
		return s, problem
	}
	const dots = "\u2026"
	end := MaxIndexTextBytes - len(dots)
	for !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + dots, fmt.Sprintf("an indexed string can have at most %d bytes, got %d", MaxIndexTextBytes, len(s))
}

// queryValue converts a value of a query to the kind of the column.
func (x *indexField) queryValue(v any) (any, error) {
	fresh := reflect.New(x.plan.Type)
	rv := reflect.ValueOf(v)
	if text, ok := v.(troupe.Text); ok && x.plan.Form != shadow.FormString {
		rv = reflect.New(x.plan.Type).Elem()
		if err := typed.Text(rv, string(text)); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrQuery, x.path, typed.Quote(err, string(text)))
		}
	}
	if !rv.IsValid() || !queryConvertible(rv, fresh.Elem()) {
		return nil, fmt.Errorf("%w: %s holds %s, got %T", ErrQuery, x.path, x.plan.Type, v)
	}
	fresh.Elem().Set(rv.Convert(x.plan.Type))
	value, problem := x.value(fresh.UnsafePointer())
	if problem != "" {
		return nil, fmt.Errorf("%w: %s: %s", ErrQuery, x.path, problem)
	}
	return value, nil
}

// queryConvertible allows conversions that keep the value: 7 for a field of
// type Level, but not "7", 7.5 or -1 for an unsigned one.
func queryConvertible(v, to reflect.Value) bool {
	t := to.Type()
	if v.Type() == t {
		return true
	}
	switch {
	case v.CanInt() && to.CanInt():
		return !to.OverflowInt(v.Int())
	case v.CanInt() && to.CanUint():
		return v.Int() >= 0 && !to.OverflowUint(uint64(v.Int()))
	case v.CanUint() && to.CanUint():
		return !to.OverflowUint(v.Uint())
	case v.CanUint() && to.CanInt():
		return v.Uint() <= math.MaxInt64 && !to.OverflowInt(int64(v.Uint()))
	case to.CanFloat():
		return v.CanFloat() || v.CanInt() || v.CanUint()
	}
	return v.Kind() == t.Kind() && (v.Kind() == reflect.String || v.Kind() == reflect.Bool)
}

// extractStored implements Table.Extract. It returns nil for a document of a
// newer version, because the release that wrote the document has also set its
// columns.
func (t *Type) extractStored(schema int, data []byte) ([]any, error) {
	if schema > t.version {
		return nil, nil
	}
	fresh := reflect.New(t.goType).UnsafePointer()
	if _, err := t.decode(schema, data, fresh); err != nil {
		return nil, err
	}
	return t.index(fresh), nil
}
