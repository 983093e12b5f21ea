// SPDX-License-Identifier: MIT

// The fields of a document type that are tagged history, and their stored states.

package orm

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

// markedField is a field tagged `orm:"history"`.
type markedField struct {
	path   string
	offset uintptr
	plan   *shadow.Plan
}

func (f *markedField) in(doc unsafe.Pointer) unsafe.Pointer { return unsafe.Add(doc, f.offset) }

// historyTable describes a table of package journal.
func historyTable(name string) *Table {
	return &Table{Name: name, Columns: []Column{{Name: journal.TimeColumn, Path: "time", Kind: ColumnInt}}}
}

// findMarked finds the fields that are tagged history, and describes the table of their records.
func (t *Type) findMarked() error {
	err := t.collectMarked(t.plan, "", 0)
	if len(t.marked) > 0 {
		t.records = historyTable(journal.Table(t.name))
	}
	return err
}

func (t *Type) collectMarked(p *shadow.Plan, prefix string, base uintptr) error {
	isMarked := func(f *shadow.Field) bool { return f.History }
	isOutbox := func(f *shadow.Field) bool { return f.Plan.Type == dueType }
	for i := range p.Fields {
		f := &p.Fields[i]
		path := prefix + f.Name
		inner := findField(f.Plan, isMarked, make(map[*shadow.Plan]bool))
		switch {
		case f.History && findField(f.Plan, isOutbox, make(map[*shadow.Plan]bool)) != "":
			return t.typeError(path, "an Outbox cannot be tagged history; entries name the messages that their turn has sent")
		case f.History:
			t.marked = append(t.marked, markedField{path, base + f.Offset, f.Plan})
		case inner == "":
		case f.Secret:
			return t.typeError(path+"."+inner, "a part of a secret field cannot be tagged history")
		case f.Plan.Form != shadow.FormStruct:
			return t.typeError(path+"[]."+inner, "a field inside a slice, map, array or pointer cannot be tagged history: tag "+path+" instead")
		default:
			if err := t.collectMarked(f.Plan, path+".", base+f.Offset); err != nil {
				return err
			}
		}
	}
	return nil
}

// findField returns the path of the first field below p that matches, or "".
func findField(p *shadow.Plan, match func(*shadow.Field) bool, seen map[*shadow.Plan]bool) string {
	if p == nil || seen[p] {
		return ""
	}
	seen[p] = true
	for i := range p.Fields {
		f := &p.Fields[i]
		if match(f) {
			return f.Name
		}
		if inner := findField(f.Plan, match, seen); inner != "" {
			return f.Name + "." + inner
		}
	}
	return findField(p.Elem, match, seen)
}

// historyTables returns the tables of history for the given types, or none.
func (db *DB) historyTables(types []*Type) (tables []*Table, err error) {
	for _, t := range types {
		if t.records == nil {
			continue
		}
		if db.links == nil {
			db.links = historyTable(journal.LinksTable)
			tables = append(tables, db.links)
		}
		tables = append(tables, t.records)
	}
	for _, t := range types {
		if slices.ContainsFunc(tables, func(table *Table) bool { return table.Name == t.name }) {
			return nil, fmt.Errorf("%w: history needs the table %q, which is the name of a document type", ErrConfig, t.name)
		}
	}
	return tables, nil
}

// encodePublic returns a value as JSON, without its secret fields (H5). It returns nil for nil.
func (t *Type) encodePublic(p *shadow.Plan, ptr unsafe.Pointer) ([]byte, *codec.Error) {
	if ptr == nil {
		return nil, nil
	}
	return t.codec.AppendPublic(nil, p, ptr)
}

// sumOf returns the checksum of all marked fields, given those of the single fields.
func (t *Type) sumOf(sums []uint64) string {
	var all uint64
	for i, f := range t.marked {
		all += shadow.Member(f.path, sums[i])
	}
	return strconv.FormatUint(all, 36)
}

// markedState implements journal.State. doc is a document of which only the marked fields are set.
type markedState struct {
	typ *Type
	doc unsafe.Pointer
	// sums has the checksum of each field. Revert keeps it current.
	sums []uint64
}

// markedCopy returns a deep copy of the marked fields of a document, without secrets.
func (t *Type) markedCopy(doc unsafe.Pointer) (*markedState, error) {
	s := &markedState{typ: t, doc: t.newShadow(), sums: make([]uint64, len(t.marked))}
	for i, f := range t.marked {
		data, bad := t.encodePublic(f.plan, f.in(doc))
		if bad != nil {
			return nil, fieldError(t.name, ErrValue, bad.Under(f.path))
		}
		if err := t.decoderOf(data)(f.plan, f.in(s.doc)); err != nil {
			return nil, err
		}
		s.sums[i], _ = f.plan.Sum(f.in(s.doc)) // a decoded value has no cycle
	}
	return s, nil
}

// decoderOf returns a function of shadow.Reversal.
func (t *Type) decoderOf(data []byte) func(*shadow.Plan, unsafe.Pointer) error {
	if data == nil {
		return nil
	}
	return func(p *shadow.Plan, ptr unsafe.Pointer) error {
		if _, bad := t.codec.DecodeLenient(data, p, ptr); bad != nil {
			return fieldError(t.name, ErrData, bad)
		}
		return nil
	}
}

// Sum implements journal.State.
func (s *markedState) Sum() string { return s.typ.sumOf(s.sums) }

// Revert implements journal.State.
func (s *markedState) Revert(changes []journal.Change) error {
	for _, c := range slices.Backward(changes) {
		err := s.typ.plan.Revert(s.doc, shadow.Reversal{Path: c.Path, Before: s.typ.decoderOf(c.Before), After: s.typ.decoderOf(c.After)})
		if err != nil {
			return fmt.Errorf("%s: %w", c.Path, err)
		}
	}
	for i, f := range s.typ.marked {
		if slices.ContainsFunc(changes, func(c journal.Change) bool { return strings.HasPrefix(c.Path, f.path) }) {
			s.sums[i], _ = f.plan.Sum(f.in(s.doc))
		}
	}
	return nil
}

// Find implements journal.State.
func (s *markedState) Find(item string) (paths []string) {
	for _, f := range s.typ.marked {
		f.plan.Items(f.in(s.doc), func(id string) {
			if codec.Storable(id) == item {
				label, _ := s.typ.plan.LabelPath(f.path)
				paths = append(paths, label)
			}
		})
	}
	return paths
}

// Fields implements journal.State.
func (s *markedState) Fields() (fields []journal.Change) {
	for _, f := range s.typ.marked {
		data, _ := s.typ.encodePublic(f.plan, f.in(s.doc)) // a decoded value can be encoded
		label, _ := s.typ.plan.LabelPath(f.path)
		fields = append(fields, journal.Change{Path: label, After: appendLabeled(nil, f.plan, data)})
	}
	return fields
}

// Value implements journal.State.
func (s *markedState) Value() any { return reflect.NewAt(s.typ.goType, s.doc).Interface() }

func (t *Type) storedState(row Row) (journal.State, error) {
	doc := t.newShadow()
	if row.Data != nil {
		if _, err := t.decode(row.Schema, row.Data, doc); err != nil {
			return nil, err
		}
	}
	return t.markedCopy(doc)
}
