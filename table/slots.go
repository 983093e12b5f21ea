// SPDX-License-Identifier: MIT

package table

import (
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// This file reads lists that take several cells: in several columns, in several rows, or both.

// slot is the place of one element in a row: a cell, or the columns of a struct.
type slot struct {
	number  int // from the header, or else the position from 1
	column  int
	element *binding // nil for a cell
}

// findSlots sets the slots of all lists below b.
func (b *binding) findSlots() {
	isList := b.field.list && b.element == noElement
	for i, c := range b.cells {
		number := c.element
		if number == noElement {
			number = i + 1
		}
		if isList {
			b.slots = append(b.slots, slot{number: number, column: c.column})
		}
	}
	for _, c := range b.children {
		if isList {
			b.slots = append(b.slots, slot{c.element, c.firstColumn(), c})
		}
		c.findSlots()
	}
}

func (b *binding) slotNumbered(number int) (slot, bool) {
	i, ok := slices.BinarySearchFunc(b.slots, number, func(at slot, number int) int { return at.number - number })
	if !ok {
		return slot{}, false
	}
	return b.slots[i], true
}

// alternates reports whether the columns of two lists are mixed, as in Item1, Count1, Item2, Count2.
func alternates(a, b *binding) bool {
	return a.slots[0].column < b.slots[len(b.slots)-1].column && b.slots[0].column < a.slots[len(a.slots)-1].column
}

func (s *sheet) filled(r *tablefile.Reader, at slot) bool {
	if at.element != nil {
		return !s.blank(r, at.element)
	}
	return !isEmpty(r.Cell(at.column))
}

// lastFilled returns the index of the last row of e that has a value of b, or -1.
func (s *sheet) lastFilled(e entry, b *binding) int {
	i := len(e) - 1
	for i >= 0 && s.blank(&e[i], b) {
		i--
	}
	return i
}

// readCells reads a list from several cells, without the empty ones.
func (s *sheet) readCells(e entry, b *binding, dst reflect.Value) {
	all, valid := reflect.Zero(reflect.SliceOf(b.field.elem)), true
	for i := range e {
		for _, at := range b.slots {
			if i > 0 && s.mergedWithAbove(e[i].Cell(at.column)) {
				s.fail(problemf("the cell is merged with the one above; unmerge them, and fill in only the rows that add values to the list",
					"此单元格与上方单元格已合并；请取消合并，并只在需要向列表添加值的行中填写"), at.column, e[i].Row)
				valid = false
			} else if s.filled(&e[i], at) {
				part := reflect.New(all.Type()).Elem()
				valid = s.readCell(&e[i], b.field, part, at.column) && valid
				all = reflect.AppendSlice(all, part)
			}
		}
	}
	switch {
	case dst.Kind() == reflect.Slice:
		dst.Set(all.Slice3(0, all.Len(), all.Len()))
	case valid && all.Len() != dst.Len():
		s.fail(problemf("the columns have %d values; fill in %d", "这些列中有 %d 个值；应为 %d 个", all.Len(), dst.Len()), b.cells[0].column, e[0].Row)
	default:
		reflect.Copy(dst, all)
	}
}

// readElements reads a list of structs, without the elements whose cells are all empty.
func (s *sheet) readElements(e entry, list *binding, dst reflect.Value) {
	n := 0
	for i := range e {
		for _, at := range list.slots {
			if s.filled(&e[i], at) {
				n++
			}
		}
	}
	if n == 0 {
		return
	}
	dst.Set(reflect.MakeSlice(dst.Type(), n, n))
	next := 0
	for i := range e {
		for _, at := range list.slots {
			switch {
			case !s.filled(&e[i], at):
			case i > 0 && hasOnlyInnerLists(&e[i], at.element):
				s.fail(problemf("the cell is empty; fill it in, or move the values to the row above: a list inside a list cannot continue over several rows",
					"单元格为空；请填写，或将这些值移到上一行：列表中的列表不能跨行延续"), at.element.singleColumns(true)[0], e[i].Row)
			default:
				s.readStruct(e[i:i+1], at.element, dst.Index(next))
				next++
			}
		}
	}
}

func hasOnlyInnerLists(r *tablefile.Reader, element *binding) bool {
	single := element.singleColumns(true)
	return len(single) > 0 && !slices.ContainsFunc(single, func(column int) bool { return !isEmpty(r.Cell(column)) })
}

// checkGaps refuses empty cells that would move later values of a list to other positions. The other
// lists of parent may belong to it element by element. Gaps between columns are doubts, because
// released versions have accepted them. e ends with the last row that has a value of the list.
func (s *sheet) checkGaps(e entry, parent, list *binding) {
	for i := range e {
		r := &e[i]
		if s.blank(r, list) {
			s.checkEmptyRow(r, parent, list, i == 0)
			continue
		}
		if column := s.gapIn(r, parent, list, i < len(e)-1); column != noColumn {
			s.doubt(gapProblem(list), column, r.Row)
		}
	}
}

// checkEmptyRow refuses a row in which a list is empty before it goes on. A list that may be empty
// may also start below the key, unless another list starts beside the key.
func (s *sheet) checkEmptyRow(r *tablefile.Reader, parent, list *binding, hasKey bool) {
	startsHere := func(other *binding) bool { return other.field.list && !s.blank(r, other) }
	if !hasKey || slices.ContainsFunc(parent.children, startsHere) || len(list.cells) > 0 && !list.field.optional {
		s.fail(gapProblem(list), list.firstColumn(), r.Row)
	}
}

// gapIn returns the column of a gap in a row that has a value of list, or noColumn.
func (s *sheet) gapIn(r *tablefile.Reader, parent, list *binding, continues bool) int {
	numbered := len(list.cells) > 0 && list.cells[0].element != noElement
	if len(list.slots) == 1 && !numbered {
		return noColumn
	}
	end := len(list.slots) - 1
	for !s.filled(r, list.slots[end]) {
		end--
	}
	last := list.slots[end]
	if numbered && !list.field.optional && list.field.kind != kindStruct {
		if i := slices.IndexFunc(list.slots[:end], func(at slot) bool { return !s.filled(r, at) }); i >= 0 {
			return list.slots[i].column
		}
	}
	for _, other := range parent.children {
		if other == list || len(other.slots) < 2 {
			continue
		}
		paired := alternates(list, other)
		partner, sharesLast := other.slotNumbered(last.number)
		if !paired && (list.field.kind == kindStruct || !sharesLast || !s.filled(r, partner)) {
			continue // nothing shows that the lists belong together
		}
		for _, theirs := range other.slots {
			own, hasColumn := list.slotNumbered(theirs.number)
			shifts := theirs.number < last.number || continues && paired
			switch {
			case !s.filled(r, theirs):
			case !hasColumn:
				if shifts && sharesLast && (paired || theirs.number > 0) { // unrelated lists may count from 0 and from 1
					return last.column
				}
			case !s.filled(r, own):
				if shifts || paired && !list.field.optional && list.field.kind != kindStruct {
					return own.column
				}
			case shifts && paired && valuesIn(r, list, own) < valuesIn(r, other, theirs):
				return own.column
			}
		}
	}
	return noColumn
}

// checkPairs doubts a cell with several values, if its list continues beside another list that has fewer values
// in that row. The values of such lists belong together row by row.
func (s *sheet) checkPairs(e entry, parent, list *binding) {
	if len(e) < 2 {
		return
	}
	for _, other := range parent.children {
		if other == list || !other.field.list {
			continue
		}
		shared, column, row := 0, noColumn, 0
		for i := range e {
			own, crowded := s.valuesInRow(&e[i], list)
			theirs, _ := s.valuesInRow(&e[i], other)
			if own == 0 || theirs == 0 {
				continue
			}
			shared++
			if own > theirs && column == noColumn {
				column, row = crowded, e[i].Row
			}
		}
		if shared > 1 && column != noColumn {
			s.doubt(problemf("the cell has more values than the list %s has in this row, so the two lists would not match; give each value a row of its own",
				"此单元格的值多于列表 %s 在这一行的值，两个列表将无法对应；请让每个值单独占一行", other.field.name), column, row)
			return
		}
	}
}

// valuesInRow returns the number of a list's elements in a row, and a column with several of them, or noColumn.
func (s *sheet) valuesInRow(r *tablefile.Reader, list *binding) (count, crowded int) {
	crowded = noColumn
	for _, at := range list.slots {
		if !s.filled(r, at) {
			continue
		}
		n := valuesIn(r, list, at)
		count += n
		if n > 1 {
			crowded = at.column
		}
	}
	return count, crowded
}

// valuesIn returns the number of elements in a filled slot.
func valuesIn(r *tablefile.Reader, list *binding, at slot) int {
	if at.element != nil {
		return 1
	}
	f := list.field
	separator, inner := firstSeparator(f.sep)
	text := r.Cell(at.column)
	if lines := linesOf(f, text); len(lines) > 1 && !f.holdsText() {
		text = strings.Join(lines, separator)
	}
	count := len(splitCell(f, text, separator, !f.holdsText()))
	if f.kind == kindStruct && inner == "" {
		return (count + len(f.fields) - 1) / len(f.fields)
	}
	return count
}

func gapProblem(list *binding) *report.Problem {
	return problemf("the list %s lacks a value in or before this cell, so its positions would not match the sheet; fill in the value",
		"列表 %s 在此单元格或其之前缺少一个值，各值的位置将与表格不符；请补上该值", list.field.name)
}
