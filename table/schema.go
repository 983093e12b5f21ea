// SPDX-License-Identifier: MIT

package table

import (
	"encoding"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	textencoding "golang.org/x/text/encoding"

	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// ErrSchema means that the Go types or their tags do not describe tables.
var ErrSchema = errors.New("table: invalid schema")

// schema describes the struct that has a game's tables.
type schema struct {
	tables   []*tableType
	location *time.Location        // nil: times need an offset
	encoding textencoding.Encoding // of files without a byte order mark; nil: UTF-8
	defaults layout
	skip     patterns // sheets and files
	// lostHooks names the hooks that embedding hides. Releases accepted such types, so these are only notes.
	lostHooks report.Errors
}

// tableType describes one field of type Of or One.
type tableType struct {
	goName, name string // name is that of the sheet
	index        int
	row          *field
	layout
	from       patterns // further sheets and files
	keyType    reflect.Type
	keys       []*field // none for a One
	key, label *field   // the first key; both may be nil
	// ownsKey is set for the first table with a named key type. Fields of that type refer to it.
	ownsKey bool
}

func (t *tableType) in(tables reflect.Value) store {
	h, _ := reflect.TypeAssert[holder](tables.Field(t.index).Addr())
	return h.store()
}

// keyOf returns the key of a row.
func (t *tableType) keyOf(row reflect.Value) reflect.Value {
	if t.keyType.Kind() != reflect.Struct {
		return row.FieldByIndex(t.key.index)
	}
	key := reflect.New(t.keyType).Elem()
	for _, f := range t.keys {
		key.FieldByName(f.goName).Set(row.FieldByIndex(f.index))
	}
	return key
}

// formatKey returns the key of a row for a report. The row of a One has the name of its table.
func (t *tableType) formatKey(row reflect.Value) string {
	if t.key == nil {
		return t.name
	}
	parts := make([]string, len(t.keys))
	for i, f := range t.keys {
		parts[i] = format(row.FieldByIndex(f.index))
	}
	return strings.Join(parts, "/")
}

// kind selects the parser of a value.
type kind uint8

const (
	kindText kind = iota
	kindBool
	kindInt
	kindUint
	kindFloat
	kindDuration
	kindTime
	kindCustom // has UnmarshalText
	kindStruct // one column per field
)

// field describes a field of a row, at any depth.
type field struct {
	goName, name string // name is that of the column
	folded       string // name, as it is compared
	index        []int
	kind         kind
	elem         reflect.Type // the field's type, or that of its elements
	list         bool         // a slice or an array
	fields       []*field     // of kindStruct
	sep          string       // the separators in a cell, the outermost first; "" is | for a list

	key, label, optional, client, asString bool

	min, max reflect.Value // invalid: no bound
	refName  string
	ref      *tableType
}

// inOneCell reports whether a column can hold the whole field.
func (f *field) inOneCell() bool { return f.kind != kindStruct || f.sep != "" }

// holdsText reports whether a value may contain punctuation. References and enumerations are names.
func (f *field) holdsText() bool {
	switch f.kind {
	case kindText:
		return f.ref == nil
	case kindCustom:
		zero := reflect.Zero(f.elem)
		return !zero.CanInt() && !zero.CanUint() && !zero.CanFloat()
	}
	return slices.ContainsFunc(f.fields, (*field).holdsText)
}

func schemaOf[T any]() (*schema, error) {
	t := reflect.TypeFor[T]()
	if t.Kind() != reflect.Struct {
		return nil, fmt.Errorf("%w: %s is not a struct", ErrSchema, t)
	}
	if err := checkHooks(t); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSchema, err)
	}
	s := new(schema)
	s.noteLostHook(t, "Check")
	s.noteLostHook(t, "Location")
	if l, ok := any(new(T)).(interface{ Location() *time.Location }); ok {
		s.location = l.Location()
	}
	if e, ok := any(new(T)).(interface{ Encoding() textencoding.Encoding }); ok {
		s.encoding = e.Encoding()
	}
	for f := range t.Fields() {
		if err := s.setDefaults(f); err != nil {
			return nil, fmt.Errorf("%w: %s._: %w", ErrSchema, t.Name(), err)
		}
	}
	for f := range t.Fields() {
		if err := s.addTable(f); err != nil {
			return nil, fmt.Errorf("%w: %s.%s: %w", ErrSchema, t.Name(), f.Name, err)
		}
	}
	if len(s.tables) == 0 {
		return nil, fmt.Errorf("%w: %s has no field of type table.Of", ErrSchema, t)
	}
	for _, table := range s.tables {
		if err := s.link(table, table.row); err != nil {
			return nil, fmt.Errorf("%w: %s.%s: %w", ErrSchema, t.Name(), table.goName, err)
		}
	}
	return s, nil
}

// checkHooks refuses a method Check that would never be called.
func checkHooks(t reflect.Type) error {
	pointer := reflect.PointerTo(t)
	if _, has := pointer.MethodByName("Check"); has && !pointer.Implements(reflect.TypeFor[checker]()) {
		return fmt.Errorf("the method Check of %s must have the signature Check() error", t)
	}
	return nil
}

func (s *schema) noteLostHook(t reflect.Type, hook string) {
	for _, path := range promoted.Lost(t, hook) {
		if path[len(path)-1].Type == reflect.TypeFor[time.Time]() { // its Location is no hook
			continue
		}
		s.lostHooks = append(s.lostHooks, *problemf("%[1]s.%[2]s.%[3]s never runs, because its name is ambiguous; declare %[3]s on %[1]s, and call it there",
			"%[1]s.%[2]s.%[3]s 因名称有歧义而不会执行；请在 %[1]s 上声明 %[3]s 并在其中调用", t.Name(), path.String(), hook))
	}
}

// setDefaults reads the tag of a field _, whose layout applies to all tables.
func (s *schema) setDefaults(f reflect.StructField) (err error) {
	if tag := f.Tag.Get("table"); f.Name == "_" && tag != "-" {
		s.defaults, err = s.defaults.with(tag, func(name, value string) error {
			if s.skip = append(s.skip, patternsOf(value)...); name != "skip" {
				return errors.New("want header=, data=, vertical, continued, ignore=, sep= or skip=")
			}
			return nil
		})
	}
	return err
}

func (s *schema) addTable(f reflect.StructField) error {
	tag := f.Tag.Get("table")
	empty, ok := reflect.TypeAssert[holder](reflect.New(f.Type))
	switch {
	case tag == "-":
		return nil
	case f.Type.Implements(reflect.TypeFor[holder]()):
		return errors.New("a table must not be a pointer")
	case !ok:
		return nil // for values that Check derives
	case !f.IsExported():
		return errors.New("a table must be exported")
	}
	t := &tableType{goName: f.Name, name: f.Name, index: f.Index[0]}
	var err error
	t.layout, err = s.defaults.with(tag, func(name, value string) error {
		switch {
		case name == "name" && value != "" && !strings.Contains(value, "."):
			t.name = value
		case name == "from":
			t.from = append(t.from, patternsOf(value)...)
		default:
			return errors.New("want name= without dots, from=, header=, data=, vertical, continued, ignore= or sep=; skip= belongs on a field _ struct{}")
		}
		return nil
	})
	if err != nil {
		return err
	}
	if s.table(t.name) != nil {
		return fmt.Errorf("another table has the name %s", t.name)
	}
	key, row := empty.store().types()
	if row.Kind() != reflect.Struct {
		return fmt.Errorf("the row type %s is not a struct", row)
	}
	s.noteLostHook(row, "Check")
	if err := checkHooks(row); err != nil {
		return err
	}
	t.row = &field{kind: kindStruct, elem: row}
	if err := s.addFields(t.row, row, nil, nil); err != nil {
		return err
	}
	t.row.inheritSeparator(t.sep)
	for _, c := range t.row.fields {
		if c.key {
			c.client, t.keys = t.row.client, append(t.keys, c)
			t.key = t.keys[0]
		}
		if c.label || t.label == nil && c.goName == "Name" && c.kind != kindStruct {
			t.label = c
		}
	}
	if t.keyType = key; key != reflect.TypeFor[struct{}]() || t.key != nil {
		if err := t.checkKey(); err != nil {
			return err
		}
	}
	t.ownsKey = key.PkgPath() != "" && key.Kind() != reflect.Struct && s.owner(key) == nil
	s.tables = append(s.tables, t)
	return nil
}

func (t *tableType) checkKey() error {
	composite := t.keyType.Kind() == reflect.Struct
	switch {
	case composite && t.keyType.NumField() == 0:
		return errors.New("a table.One has no key")
	case composite && t.keyType.NumField() != len(t.keys):
		return fmt.Errorf("%s needs a field with the tag `table:\"key\"` for each field of %s", t.row.elem, t.keyType)
	case !composite && len(t.keys) > 1:
		return fmt.Errorf("both %s and %s have the option key, so the key type must be a struct with these fields", t.keys[0].goName, t.keys[1].goName)
	case !composite && (t.key == nil || t.key.list || t.key.elem != t.keyType):
		return fmt.Errorf("%s needs a field of type %s with the tag `table:\"key\"`", t.row.elem, t.keyType)
	}
	for _, f := range t.keys {
		if composite {
			if part, ok := t.keyType.FieldByName(f.goName); !ok || part.Type != f.elem || f.list || len(part.Index) > 1 {
				return fmt.Errorf("the key type %s has no field %s of type %s", t.keyType, f.goName, f.elem)
			}
		}
		if zero := reflect.Zero(f.elem); !zero.CanInt() && !zero.CanUint() && f.elem.Kind() != reflect.String || f.kind == kindDuration {
			return fmt.Errorf("the key type %s is not an integer or a string", f.elem)
		}
		if f.optional {
			return errors.New("the key cannot be optional")
		}
	}
	return nil
}

// inheritSeparator gives the separator of a table to its lists of simple values.
func (f *field) inheritSeparator(sep string) {
	if f.list && f.kind != kindStruct && f.sep == "" {
		f.sep = sep
	}
	for _, c := range f.fields {
		c.inheritSeparator(sep)
	}
}

// addFields adds the fields of struct t to parent. path leads to t if it is embedded. outer has
// the enclosing structs.
func (s *schema) addFields(parent *field, t reflect.Type, path []int, outer []reflect.Type) error {
	if slices.Contains(outer, t) {
		return fmt.Errorf("%s contains itself", t)
	}
	outer = append(slices.Clone(outer), t)
	inherited := parent.client
	for sf := range t.Fields() {
		tag, index := sf.Tag.Get("table"), append(slices.Clone(path), sf.Index[0])
		switch {
		case sf.Anonymous && tag == "" && kindOf(sf.Type) == kindStruct && sf.Type.Kind() == reflect.Struct:
			if err := s.addFields(parent, sf.Type, index, outer); err != nil {
				return err
			}
			continue
		case tag == "-" || tag == "" && !sf.IsExported():
			continue
		}
		f, err := s.newField(sf, inherited, outer)
		if err != nil {
			return fmt.Errorf("field %s: %w", sf.Name, err)
		}
		f.folded = foldColumn(f.name)
		if parent.child(f.folded) != nil || slices.ContainsFunc(parent.fields, func(c *field) bool { return c.goName == f.goName }) {
			return fmt.Errorf("two fields have the name %s", f.name)
		}
		f.index = index
		parent.fields = append(parent.fields, f)
	}
	if path == nil { // not earlier, or later fields would inherit the option from their siblings
		parent.client = slices.ContainsFunc(parent.fields, func(c *field) bool { return c.client })
	}
	return nil
}

func (s *schema) newField(sf reflect.StructField, client bool, outer []reflect.Type) (*field, error) {
	if !sf.IsExported() {
		return nil, errors.New("a field with a tag must be exported")
	}
	f := &field{goName: sf.Name, name: sf.Name, elem: sf.Type, client: client}
	if k := sf.Type.Kind(); kindOf(sf.Type) != kindCustom && (k == reflect.Slice || k == reflect.Array) {
		f.list, f.elem = true, sf.Type.Elem()
	}
	f.kind = kindOf(f.elem)
	if f.kind == kindStruct && (f.elem.Kind() != reflect.Struct || sf.Type.Kind() == reflect.Array) {
		return nil, fmt.Errorf("a cell cannot hold %s; give the type an UnmarshalText method, or the field the tag `table:\"-\"`", sf.Type)
	}
	for _, option := range splitTag(sf.Tag.Get("table")) {
		if err := s.setOption(f, option); err != nil {
			return nil, fmt.Errorf("option %q: %w", option, err)
		}
	}
	switch {
	case f.min.IsValid() && f.max.IsValid() && compare(f.min, f.max) > 0:
		return nil, errors.New("min is greater than max")
	case f.kind != kindStruct:
		if f.client && clientType(f) == "" {
			return nil, fmt.Errorf("%s needs a MarshalText method to go to clients", f.elem)
		}
		return f, nil
	}
	if err := s.addFields(f, f.elem, nil, outer); err != nil {
		return nil, err
	}
	if len(f.fields) == 0 || slices.ContainsFunc(f.fields, func(c *field) bool { return c.key }) {
		return nil, fmt.Errorf("%s must have exported fields and no key", f.elem)
	}
	return f, nil
}

func (s *schema) setOption(f *field, option string) error {
	flags := map[string]*bool{"key": &f.key, "label": &f.label, "optional": &f.optional, "client": &f.client, "string": &f.asString}
	name, value, _ := strings.Cut(option, "=")
	switch {
	case option == "":
	case option == "label" && f.kind == kindStruct, option == "string" && f.kind != kindInt && f.kind != kindUint:
		return fmt.Errorf("it does not apply to %s", f.elem)
	case flags[option] != nil:
		*flags[option] = true
	case name == "name" && option != "name" && isUnnamed(value):
		f.name = unnamedColumn
	case name == "name" && fold(value) != "" && !strings.ContainsAny(value, ".[]#"):
		f.name = value
	case name == "name":
		return errors.New("the name of a column needs a letter or a digit, and cannot contain . [ ] or #")
	case name == "sep" && f.kind != kindStruct && (!f.list || utf8.RuneCountInString(value) > 1):
		return errors.New("it applies to lists, with one separator, and to structs")
	case name == "sep":
		f.sep = value
		return checkSeparators(value)
	case name == "ref" && value != "":
		f.refName = value
	case name == "min" || name == "max":
		if f.kind < kindInt || f.kind > kindTime {
			return errors.New("it applies to numbers, durations and times")
		}
		bound := reflect.New(f.elem).Elem()
		n := notation{separator: ',', point: true, location: s.location}
		if p := n.parse(f, bound, value, false); p != nil {
			return errors.New(p.Text)
		}
		if name == "min" {
			f.min = bound
		} else {
			f.max = bound
		}
	default:
		return errors.New("want key, optional, client, string, label, min=, max=, ref=, sep= or name=")
	}
	return nil
}

// kindOf returns kindStruct for all types that are not the value of one cell.
func kindOf(t reflect.Type) kind {
	switch zero := reflect.Zero(t); {
	case t == reflect.TypeFor[time.Time]():
		return kindTime
	case t == reflect.TypeFor[time.Duration]():
		return kindDuration
	case reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return kindCustom
	case t.Kind() == reflect.String:
		return kindText
	case t.Kind() == reflect.Bool:
		return kindBool
	case zero.CanInt():
		return kindInt
	case zero.CanUint():
		return kindUint
	case zero.CanFloat():
		return kindFloat
	}
	return kindStruct
}

// link resolves the references of the fields below f.
func (s *schema) link(t *tableType, f *field) error {
	for _, c := range f.fields {
		switch {
		case c.refName == "-":
		case c.refName != "":
			if c.ref = s.table(c.refName); c.ref == nil || c.ref.keyType.Kind() != c.elem.Kind() || c.elem.Kind() == reflect.Struct {
				return fmt.Errorf("field %s: there is no table %s with keys of kind %s", c.goName, c.refName, c.elem.Kind())
			}
		case c != t.key || !t.ownsKey:
			c.ref = s.owner(c.elem)
		}
		if err := s.link(t, c); err != nil {
			return err
		}
	}
	return nil
}

func (s *schema) owner(key reflect.Type) *tableType {
	for _, t := range s.tables {
		if t.ownsKey && t.key.elem == key {
			return t
		}
	}
	return nil
}

func (s *schema) table(name string) *tableType {
	name = fold(name)
	for _, t := range s.tables {
		if fold(t.name) == name {
			return t
		}
	}
	return nil
}

func (f *field) child(folded string) *field {
	for _, c := range f.fields {
		if c.folded == folded {
			return c
		}
	}
	return nil
}

func fold(name string) string { return tablefile.Fold(name) }
