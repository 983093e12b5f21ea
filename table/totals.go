// SPDX-License-Identifier: MIT

package table

import (
	"math"
	"reflect"
	"regexp"
	"slices"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// This file finds rows of totals. They have no key, so they would continue the lists of an entry.

// totals is what the rows above an entry show about its further rows.
type totals struct {
	above   tablefile.Reader // adds rows to sums on demand, so that a sheet without continued rows pays nothing
	sums    sums
	entries int  // read so far
	ragged  bool // an earlier entry has a list that ends above another one
}

// sums has the sum of each column that holds numbers of a list.
type sums map[int]sum

type sum struct {
	total, first float64
	terms        int // other than zero
	// packed is the part of total from cells with several numbers. They are text to a spreadsheet, whose sum omits them.
	packed float64
}

func (s sum) equals(n float64) bool {
	const tolerance = 1e-9
	near := func(total float64) bool { return math.Abs(n-total) <= tolerance*math.Abs(n) }
	return near(s.total) || (n != 0 && near(s.total-s.packed))
}

// equal reports whether each number is the sum of its column.
func (s sums) equal(numbers map[int][]float64) bool {
	for column, values := range numbers {
		if len(values) != 1 || !s[column].equals(values[0]) {
			return false
		}
	}
	return true
}

// totalsIn returns how many of the numbers are sums of several terms. It returns 0 unless each number is the sum
// of its column, and also for the 3 of 1, 2, 3.
func (s sums) totalsIn(numbers map[int][]float64) (count int) {
	if !s.equal(numbers) {
		return 0
	}
	for column, values := range numbers {
		switch c := s[column]; {
		case c.terms == 2 && values[0] == 3*c.first:
			return 0
		case c.terms > 1 && values[0] != 0:
			count++
		}
	}
	return count
}

func (s sums) add(numbers map[int][]float64) {
	for column, values := range numbers {
		c := s[column]
		for _, n := range values {
			if c.terms == 0 {
				c.first = n
			}
			if n != 0 {
				c.total += n
				c.terms++
			}
			if len(values) > 1 {
				c.packed += n
			}
		}
		s[column] = c
	}
}

const (
	latinLabels = `(grand |sub-?)?totals?|sum|summe|gesamt|totale|totaal|somme|average`
	otherLabels = `合计|总计|小计|共计|总和|平均|合計|總計|小計|합계|итого|всего`
)

var (
	// totalLabel matches a cell that marks a total by itself.
	totalLabel = regexp.MustCompile(`(?i)^(` + latinLabels + `|` + otherLabels + `|∑|Σ)[:：]?$`)
	// totalWord matches a cell that marks a total if the numbers are sums, such as "Total weight".
	totalWord = regexp.MustCompile(`(?i)\b(` + latinLabels + `)\b|` + otherLabels)
)

// listValues returns the numbers in the list columns of a row, by column, and the other cells of those columns.
func (s *sheet) listValues(r *tablefile.Reader) (numbers map[int][]float64, others []string) {
	numbers = map[int][]float64{}
	for column, f := range s.columns {
		if f == nil || isEmpty(r.Cell(column)) || slices.Contains(s.single, column) {
			continue
		}
		if values := s.numbersIn(f, r.Cell(column)); values != nil {
			numbers[column] = values
		} else {
			others = append(others, tablefile.Trim(r.Cell(column)))
		}
	}
	return numbers, others
}

// numbersIn returns nil unless a cell has amounts. References are no amounts.
func (s *sheet) numbersIn(f *field, cell string) (numbers []float64) {
	if f.kind < kindInt || f.kind > kindDuration || f.ref != nil {
		return nil
	}
	values := reflect.New(reflect.SliceOf(f.elem)).Elem()
	dst := values
	if !f.list {
		values.Set(reflect.MakeSlice(values.Type(), 1, 1))
		dst = values.Index(0)
	}
	if s.notation.read(f, dst, cell) != nil {
		return nil
	}
	for _, v := range values.Seq2() {
		numbers = append(numbers, v.Convert(reflect.TypeFor[float64]()).Float())
	}
	return numbers
}

// sumsAbove returns the sums of all data above a row. The rows must be requested in ascending order.
func (s *sheet) sumsAbove(row int) sums {
	t := &s.totals
	if t.sums == nil {
		t.sums, t.above = sums{}, s.start
		t.above.Cells = nil // other readers use that memory
	}
	for t.above.Row < row {
		if t.above.Row > s.headerEnd && !s.outsideData(t.above.Row) && !s.isNote(&t.above) {
			numbers, _ := s.listValues(&t.above)
			t.sums.add(numbers)
		}
		if !t.above.Next() {
			break
		}
	}
	return t.sums
}

// endsList reports whether a list of parent has a value in one row, and none in the next.
func (s *sheet) endsList(parent *binding, r, next *tablefile.Reader) bool {
	return slices.ContainsFunc(parent.children, func(b *binding) bool {
		if !b.field.list {
			return s.endsList(b, r, next)
		}
		return !s.blank(r, b) && s.blank(next, b)
	})
}

// mentionsTotal reports whether any cell of a row, including a note, has a word such as "total".
func mentionsTotal(r *tablefile.Reader) bool {
	for column := range r.Cells {
		if totalWord.MatchString(r.Cell(column)) {
			return true
		}
	}
	return false
}

// checkTotals doubts the first further row of an entry that seems to be a total.
func (s *sheet) checkTotals(e entry) {
	t := &s.totals
	t.entries++
	if len(e) < 2 || s.loader.trial {
		return
	}
	own, isFooter := sums{}, t.entries > 1 && e[len(e)-1].Row >= s.lastKeyed
	numbers, _ := s.listValues(&e[0])
	for i := 1; i < len(e); i++ {
		own.add(numbers)
		r := &e[i]
		var others []string
		numbers, others = s.listValues(r)
		ragged := s.endsList(s.root, &e[i-1], r)
		var isTotal bool
		switch {
		case len(numbers) == 0, r.Row <= s.lastMerged:
		case mentionsTotal(r) && (own.equal(numbers) || s.sumsAbove(r.Row).equal(numbers)):
			isTotal = true
		case len(others) > 0:
			isTotal = slices.ContainsFunc(others, totalLabel.MatchString)
		case ragged && isFooter && !t.ragged && !s.table.continued: // also an average, or a sum that omits some cells
			isTotal = true
		case ragged && own.totalsIn(numbers) > 0:
			isTotal = true
		case i == len(e)-1 && own.totalsIn(numbers) > 1: // one column alone can be a sum by accident, as in 20, 30, 50
			isTotal = true
		case ragged, isFooter:
			isTotal = s.sumsAbove(r.Row).totalsIn(numbers) > 0
		}
		if isTotal {
			s.doubt(problemf("the row has no key and seems to be a total; start it with #; if it continues the lists of %.60q, merge the key cells, or move its values into the cells above",
				"此行没有主键，像是合计行；请在行首加 #；若它延续 %.60q 的列表，请合并主键单元格，或将这些值移入上方的单元格", s.keyText(&e[0])), s.keyColumn, r.Row)
			return
		}
		t.ragged = t.ragged || ragged
	}
}
