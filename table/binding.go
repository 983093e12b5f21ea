// SPDX-License-Identifier: MIT

package table

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

const noColumn = -1

// binding connects a field with the columns of one sheet. It has either cells or children.
type binding struct {
	field *field
	cells []boundCell // more than one only for a list
	// children are the fields of a struct that have columns, or the elements of a list of structs.
	children []*binding
	element  int    // for an element of a list, its number in the header; otherwise noElement
	slots    []slot // of a list, ordered by their numbers
}

type boundCell struct{ column, element int }

// child returns the binding of a field or an element, and adds it if there is none.
func (b *binding) child(f *field, element int) *binding {
	i := slices.IndexFunc(b.children, func(c *binding) bool { return c.field == f && c.element == element })
	if i >= 0 {
		return b.children[i]
	}
	c := &binding{field: f, element: element}
	if i = slices.IndexFunc(b.children, func(c *binding) bool { return c.element > element }); i < 0 {
		i = len(b.children)
	}
	b.children = slices.Insert(b.children, i, c)
	return c
}

// firstColumn returns a column of the binding, or noColumn.
func (b *binding) firstColumn() int {
	if len(b.cells) > 0 {
		return b.cells[0].column
	}
	for _, c := range b.children {
		if column := c.firstColumn(); column != noColumn {
			return column
		}
	}
	return noColumn
}

// add binds a column to the end of path. It returns the column that is in the way, or noColumn. If
// the path lacks the number of an element, a repeated name starts the next element.
func (b *binding) add(column int, path []step) (other int) {
	leaf, last, open, number := b, path[len(path)-1], -1, 0
	for i, step := range path[:len(path)-1] {
		if leaf = leaf.child(step.field, noElement); len(leaf.cells) > 0 {
			return leaf.firstColumn()
		}
		if step.field.list && step.element == noElement {
			if step.element = 1; len(leaf.children) > 0 {
				step.element = leaf.children[len(leaf.children)-1].element
			}
			open, number = i, step.element
		}
		if step.element != noElement {
			leaf = leaf.child(step.field, step.element)
		}
	}
	leaf = leaf.child(last.field, noElement)
	other = leaf.firstColumn()
	if n := len(leaf.cells); n > 0 && last.field.list {
		// Numbered and unnumbered columns together would have no clear order.
		i := slices.IndexFunc(leaf.cells, func(c boundCell) bool {
			return (c.element == noElement) != (last.element == noElement) || c.element == last.element && c.element != noElement
		})
		if i >= 0 {
			other = leaf.cells[i].column
		} else if open < 0 || last.element != noElement || leaf.cells[n-1].column == column-1 {
			other = noColumn
		}
	}
	switch {
	case other == noColumn:
		leaf.cells = append(leaf.cells, boundCell{column, last.element})
		slices.SortStableFunc(leaf.cells, func(a, b boundCell) int { return a.element - b.element })
	case open >= 0 && number < maxElement:
		path = slices.Clone(path)
		path[open].element = number + 1
		return b.add(column, path)
	}
	return other
}

// leaves returns the paths to the cells of a struct, in order, or nil if their number is not fixed.
func leaves(parent *field) (paths [][]step) {
	for _, f := range parent.fields {
		if f.inOneCell() {
			paths = append(paths, []step{{f, noElement}})
			continue
		}
		below := leaves(f)
		if f.list || below == nil {
			return nil
		}
		for _, path := range below {
			paths = append(paths, append([]step{{f, noElement}}, path...))
		}
	}
	return paths
}

// byPosition completes a path that ends at a struct. Its columns have one name, usually in a merged
// cell, and hold its fields in order. This column is number n of count.
func byPosition(path []step, n, count int) ([]step, *report.Problem) {
	last := path[len(path)-1]
	fields, repeats := leaves(last.field), last.field.list && last.element == noElement
	if len(fields) == 0 || count%len(fields) != 0 || count > len(fields) && !repeats {
		p := problemf("the struct needs one column for each field; name them like %s", "结构的每个字段需要一列；请按 %s 的形式命名", columnNames(&field{fields: []*field{last.field}}, "", "1")[0])
		return nil, p
	}
	if path = slices.Clone(path); repeats {
		path[len(path)-1].element = n/len(fields) + 1
	}
	return append(path, fields[n%len(fields)]...), nil
}

// bind connects the columns with fields. It reports whether all rows can be read.
func (s *sheet) bind(columns []column) bool {
	s.root = &binding{field: s.table.row, element: noElement}
	s.columns = make([]*field, len(columns))
	counts, seen := map[string]int{}, map[string]int{}
	for _, c := range columns {
		s.header = append(s.header, c.name)
		counts[fold(c.name)]++
	}
	var unknown, ignored []int
	explained := map[string]bool{} // columns that are missing because of a reported problem
	for i, c := range columns {
		if s.loader.full() {
			return false
		}
		path := c.path
		switch {
		case c.name == "" || tablefile.IsNote(c.name) || s.table.ignore.matchColumn(c):
			continue
		case cellError(c.name) != nil:
			s.fail(cellError(c.name), i, s.headerRow)
			continue
		case path == nil && slices.ContainsFunc(c.cells, tablefile.IsNote):
			continue
		case path == nil && s.table.ignore.others():
			ignored = append(ignored, i)
			continue
		case path == nil:
			unknown = append(unknown, i)
			continue
		case !path[len(path)-1].field.inOneCell():
			var p *report.Problem
			name := fold(c.name)
			path, p = byPosition(path, seen[name], counts[name])
			if p != nil && counts[name] == 1 {
				s.suggestPacked(p, c.path[len(c.path)-1].field, i)
			}
			if seen[name]++; p != nil {
				if s.incomplete = true; seen[name] == 1 {
					s.fail(p, i, s.headerRow)
				}
				continue
			}
		}
		other := s.root.add(i, path)
		switch {
		case other != noColumn && c.merged != "":
			s.fail(cellError(c.merged), i, s.headerRow)
			continue
		case other != noColumn:
			s.fail(problemf("the column is also at %s; correct the name or the number of one, or remove one if it is a copy", "该列与 %s 重复；请修改其中一列的名称或编号；若是副本，请删除", s.cellName(other, s.headerRow)), i, s.headerRow)
			continue
		}
		s.columns[i] = path[len(path)-1].field
	}
	s.root.findSlots()
	s.single, s.required = s.root.singleColumns(true), s.root.singleColumns(false)
	s.firstColumn = slices.IndexFunc(s.columns, func(f *field) bool { return f != nil })
	s.keyColumn = s.firstColumn
	for _, f := range s.table.keys {
		s.keyColumns = append(s.keyColumns, slices.Index(s.columns, f))
		s.keyColumn = s.keyColumns[0]
	}
	for _, i := range unknown[:min(len(unknown), report.MaxProblems)] {
		p, meant := s.unknownColumn(columns, i)
		explained[meant] = true
		s.fail(p, i, s.headerRow)
	}
	s.checkIgnored(ignored, explained)
	missing := s.root.missing("", false)
	for _, name := range missing {
		if !explained[name] && !s.incomplete {
			s.failMissing(name)
		}
	}
	s.incomplete = s.incomplete || len(missing) > 0
	return s.firstColumn != noColumn && !slices.Contains(s.keyColumns, noColumn)
}

// failMissing reports a required column that the header lacks.
func (s *sheet) failMissing(name string) {
	note := slices.IndexFunc(s.header, func(cell string) bool {
		return tablefile.IsNote(cell) && fold(tablefile.Trim(strings.TrimLeft(tablefile.Trim(cell), "#＃"))) == fold(name)
	})
	if note != noColumn {
		s.fail(problemf("the # has made the column %s a note; remove the #", "# 使 %s 列成为备注；请删除 #", name), note, s.headerRow)
		return
	}
	s.fail(problemf("the column %s is missing; add it to this row", "缺少 %s 列；请在此行添加", name), len(s.header), s.headerRow)
}

// checkIgnored notes the columns that ignore=* leaves out. It refuses one that resembles a missing
// column, because a misspelled optional column would turn into zeros.
func (s *sheet) checkIgnored(columns []int, explained map[string]bool) {
	var names []string
	missing := s.root.missing("", true)
	for _, i := range columns {
		name := s.header[i]
		if near, distance := closest(name, missing); near != "" && 3*distance <= max(len([]rune(near)), len([]rune(name))) {
			explained[near] = true
			s.fail(unknownName(problemf("%s has no such column", "%s 没有这一列", s.table.name), near), i, s.headerRow)
		} else if swapsLetters(name, near) { // released versions have ignored it
			s.doubt(unknownName(problemf("%s has no such column", "%s 没有这一列", s.table.name), near), i, s.headerRow)
		} else if len(names) < maxElement {
			s.checkIgnoredElement(i)
		}
		names = append(names, name)
	}
	if names != nil {
		s.note(problemf("ignored columns: %s", "已忽略的列：%s", fmt.Sprintf("%.300s", strings.Join(slices.Compact(names), ", "))))
	}
}

// checkIgnoredElement doubts an ignored column such as Skils2, if the list Skills lacks that number.
func (s *sheet) checkIgnoredElement(column int) {
	name := s.header[column]
	if !strings.ContainsAny(name, "0123456789") {
		return
	}
	like, distance := s.similarList(name)
	if like == noColumn || 3*distance > len([]rune(stem(name))) && !swapsLetters(stem(name), stem(s.header[like])) {
		return
	}
	for i, f := range s.columns {
		if f == s.columns[like] && elementIn(s.header[i]) == elementIn(name) {
			return
		}
	}
	s.doubt(s.misspelledList(like), column, s.headerRow)
}

// missing returns the names of the columns that the sheet lacks: the required ones, or all.
func (b *binding) missing(prefix string, all bool) (names []string) {
	for _, f := range b.field.fields {
		i := slices.IndexFunc(b.children, func(c *binding) bool { return c.field == f })
		switch {
		case i < 0 && f.optional && !all, i >= 0 && len(b.children[i].cells) > 0:
		case i < 0 && f.inOneCell():
			names = append(names, prefix+f.name)
		case i < 0 && f.list:
			names = append(names, (&binding{field: f}).missing(prefix+f.name+"[1].", all)...)
		case i < 0:
			names = append(names, (&binding{field: f}).missing(prefix+f.name+".", all)...)
		case f.list:
			for _, e := range b.children[i].children {
				names = append(names, e.missing(prefix+f.name+"["+strconv.Itoa(e.element)+"].", all)...)
			}
		default:
			names = append(names, b.children[i].missing(prefix+f.name+".", all)...)
		}
	}
	return names
}
