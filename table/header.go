// SPDX-License-Identifier: MIT

package table

import (
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// source is a sheet or a CSV file. Loaded rows keep it for error messages.
type source struct {
	file, sheet string
	header      []string
	keyColumn   int
}

// place adds the place of a cell to a problem.
func (s *source) place(p report.Problem, column, row int) report.Problem {
	p.File, p.Sheet, p.Cell = s.file, s.sheet, tablefile.CellName(column, row)
	if column < len(s.header) {
		p.Column = s.header[column]
	}
	return p
}

func (s *source) columnNamed(name string) int {
	name = fold(name)
	if i := slices.IndexFunc(s.header, func(h string) bool { return fold(h) == name }); i >= 0 && name != "" {
		return i
	}
	return s.keyColumn
}

// binding connects a field with the columns of one sheet.
type binding struct {
	field  *field
	column int // of a field that is not a struct
	// children are the fields of a struct that have columns, or the elements of a list of structs.
	children []*binding
	element  int // for an element of a list, its number in the header; otherwise -1
}

func (b *binding) isList() bool { return b.field.kind == kindStruct && b.field.list && b.element < 0 }

// child returns the binding of a field or an element, and adds it if there is none.
func (b *binding) child(f *field, element int) *binding {
	i := slices.IndexFunc(b.children, func(c *binding) bool { return c.field == f && c.element == element })
	if i >= 0 {
		return b.children[i]
	}
	c := &binding{field: f, column: -1, element: element}
	if i = slices.IndexFunc(b.children, func(c *binding) bool { return c.element > element }); i < 0 {
		i = len(b.children)
	}
	b.children = slices.Insert(b.children, i, c)
	return c
}

// step is one part of a column name: Drops[2] or Item.
type step struct {
	field   *field
	element int
}

const (
	maxElement   = 1000
	maxNameBytes = 256
	headerWithin = 50 // rows that are not blank
	noColumn     = -1
	noElement    = -1
)

// resolve returns the path to the field that a column name means, or nil.
func resolve(row *field, name string) []step {
	if len(name) > maxNameBytes {
		return nil
	}
	var path []step
	f := row
	for part := range strings.SplitSeq(fold(name), ".") {
		base, index, indexed := strings.Cut(part, "[")
		if f = f.child(base); f == nil || indexed != (f.list && f.kind == kindStruct) {
			return nil
		}
		element := noElement
		if indexed {
			n, err := strconv.ParseUint(strings.TrimSuffix(index, "]"), 10, 16)
			if err != nil || n > maxElement {
				return nil
			}
			element = int(n)
		}
		path = append(path, step{f, element})
	}
	if f.kind == kindStruct {
		return nil
	}
	return path
}

// findHeader chooses the separator and the row in which the most cells are column names. It returns
// a reader before the first row, and the number of the header row, or 0 if there is none.
func findHeader(t *tableType, text string) (start tablefile.Reader, row int) {
	separators, text := tablefile.Separators(text)
	start, best := tablefile.NewReader(text, separators[0]), 0
	for _, separator := range []byte(separators) {
		r := tablefile.NewReader(text, separator)
		for i := 0; i < headerWithin && r.Next(); i++ {
			names := map[string]bool{}
			for _, cell := range r.Cells {
				if resolve(t.row, cell) != nil {
					names[fold(cell)] = true
				}
			}
			if len(names) > best {
				start, row, best = tablefile.NewReader(text, separator), r.Row, len(names)
			}
		}
	}
	return start, row
}

// bind connects the cells of the header row with fields. It reports whether all rows can be read.
func (s *sheet) bind() bool {
	s.root = &binding{field: s.table.row, element: noElement}
	s.columns = make([]*field, len(s.header))
	suggested := map[string]bool{}
	for column, name := range s.header {
		if name == "" || tablefile.IsNote(name) {
			continue
		}
		if p := cellError(name); p != nil {
			s.fail(p, column, s.headerRow)
			continue
		}
		path := resolve(s.table.row, name)
		if path == nil {
			near := nearest(name, columnNames(s.table.row, "", elementIn(name)))
			suggested[near] = true
			s.fail(unknownName(problemf("%s has no such column", "%s 没有这一列", s.table.name), near), column, s.headerRow)
			continue
		}
		b := s.root
		for _, step := range path {
			if b = b.child(step.field, noElement); step.element != noElement {
				b = b.child(step.field, step.element)
			}
		}
		if b.column != noColumn {
			s.fail(problemf("the column is also at %s; remove one", "该列与 %s 重复；请删除其中一列", tablefile.CellName(b.column, s.headerRow)), column, s.headerRow)
			continue
		}
		b.column, s.columns[column] = column, b.field
	}
	s.keyColumn = slices.Index(s.columns, s.table.key)
	s.firstColumn = slices.IndexFunc(s.columns, func(f *field) bool { return f != nil })
	missing := s.root.missing("")
	for _, name := range missing {
		if !suggested[name] {
			s.fail(problemf("the column %s is missing; add it to this row", "缺少 %s 列；请在此行添加", name), len(s.header), s.headerRow)
		}
	}
	s.incomplete = len(missing) > 0
	return s.keyColumn != noColumn
}

// missing returns the names of the required columns that the sheet lacks.
func (b *binding) missing(prefix string) (names []string) {
	for _, f := range b.field.fields {
		i := slices.IndexFunc(b.children, func(c *binding) bool { return c.field == f })
		switch {
		case i < 0 && f.optional, i >= 0 && f.kind != kindStruct:
		case f.kind != kindStruct:
			names = append(names, prefix+f.name)
		case i < 0 && f.list:
			names = append(names, (&binding{field: f}).missing(prefix+f.name+"[1].")...)
		case i < 0:
			names = append(names, (&binding{field: f}).missing(prefix+f.name+".")...)
		case f.list:
			for _, e := range b.children[i].children {
				names = append(names, e.missing(prefix+f.name+"["+strconv.Itoa(e.element)+"].")...)
			}
		default:
			names = append(names, b.children[i].missing(prefix+f.name+".")...)
		}
	}
	return names
}

// columnNames returns the columns of a struct, with one element for each list of structs.
func columnNames(parent *field, prefix, element string) (names []string) {
	for _, f := range parent.fields {
		switch {
		case f.kind != kindStruct:
			names = append(names, prefix+f.name)
		case f.list:
			names = append(names, columnNames(f, prefix+f.name+"["+element+"].", element)...)
		default:
			names = append(names, columnNames(f, prefix+f.name+".", element)...)
		}
	}
	return names
}

// elementIn returns the first digits of a misspelled column name, or "1".
func elementIn(name string) string {
	for part := range strings.FieldsFuncSeq(name, func(r rune) bool { return r < '0' || r > '9' }) {
		return part[:min(len(part), 3)]
	}
	return "1"
}

// unknownName adds the remedy to a problem about a column or a sheet. near may be empty.
func unknownName(p *report.Problem, near string) *report.Problem {
	if near != "" {
		p.Text, p.Chinese = p.Text+"; did you mean "+near+"?", p.Chinese+"；是否应为 "+near+"？"
	} else {
		p.Text, p.Chinese = p.Text+"; if it is a note, start its name with #", p.Chinese+"；如果是备注，请在名称前加 #"
	}
	return p
}

// nearest returns the name with the smallest edit distance to wrong, or "" if none is similar.
func nearest(wrong string, names []string) (near string) {
	a, best := []rune(fold(wrong[:min(len(wrong), maxNameBytes)])), maxNameBytes
	for _, name := range names {
		b := []rune(fold(name))
		row := make([]int, len(b)+1)
		for j := range row {
			row[j] = j
		}
		for i := range a {
			diagonal := row[0]
			row[0]++
			for j := range b {
				if a[i] != b[j] {
					diagonal++
				}
				diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
			}
		}
		if d := row[len(b)]; d < best && 2*d <= max(len(a), len(b)) {
			near, best = name, d
		}
	}
	return near
}
