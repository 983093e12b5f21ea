// SPDX-License-Identifier: MIT

package xlsx

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// layout has what the row iterator of excelize does not report: the types and formats of cells,
// missing formula results, and merged ranges. Its other functions would load the whole sheet.
type layout struct {
	rows   []rowLayout // those with a value
	hidden int
	width  int
	merged []area // sorted by top; markMerged consumes it
	open   []area // those that include the current row
}

type rowLayout struct {
	number int
	kinds  []cellKind
}

// area is a merged range. Columns and rows count from 1.
type area struct {
	name                     string
	left, top, right, bottom int
}

// scanner builds a layout from the tokens of a sheet.
type scanner struct {
	layout
	book      *book
	textBytes int

	row       rowLayout
	rowHidden bool
	column    int

	inCell, inValue      bool
	hasValue, hasFormula bool
	cellType, style      string
	value                []byte
}

// scanSheet also verifies the sheet's XML to its end. excelize stops at an error and reports none.
func (b *book) scanSheet(part *zip.File) (*layout, error) {
	s := &scanner{book: b}
	err := walk(part, func(token xml.Token) error {
		switch t := token.(type) {
		case xml.StartElement:
			return s.start(t)
		case xml.EndElement:
			return s.end(t.Name.Local)
		case xml.CharData:
			if s.inValue {
				s.value = append(s.value, t...)
			}
			if len(s.value) > maxTokenBytes {
				return fmt.Errorf("a cell in row %d has more than %d bytes", s.row.number, maxTokenBytes)
			}
		}
		return nil
	})
	slices.SortFunc(s.merged, func(a, b area) int { return cmp.Compare(a.top, b.top) })
	return &s.layout, err
}

func (s *scanner) start(e xml.StartElement) error {
	switch e.Name.Local {
	case "row":
		number, hidden := s.row.number+1, attribute(e, "hidden")
		if r := attribute(e, "r"); r != "" {
			number, _ = strconv.Atoi(r) // 0 is refused below
		}
		if number > tablefile.MaxRows {
			return report.Errors{*tablefile.TooManyRows()}
		}
		if number <= s.row.number {
			return fmt.Errorf("the row after row %d has an invalid number", s.row.number)
		}
		s.row, s.rowHidden, s.column = rowLayout{number: number}, hidden == "1" || hidden == "true", 0
	case "c":
		column, row := s.column+1, s.row.number
		if name := attribute(e, "r"); name != "" {
			column, row, _ = excelize.CellNameToCoordinates(name) // -1 is refused below
		}
		if column <= s.column || column > tablefile.MaxColumns || row != s.row.number {
			return fmt.Errorf("a cell in row %d has an invalid position", s.row.number)
		}
		s.column, s.inCell, s.hasValue, s.hasFormula = column, true, false, false
		s.cellType, s.style, s.value = attribute(e, "t"), attribute(e, "s"), s.value[:0]
	case "f":
		s.hasFormula = true
	case "v", "t":
		s.inValue, s.hasValue = s.inCell, true
	case "mergeCell":
		return s.addMerged(attribute(e, "ref"))
	}
	return nil
}

func (s *scanner) end(name string) error {
	s.inValue = false
	switch {
	case name == "c":
		s.inCell = false
		return s.addCell()
	case name == "row" && len(s.row.kinds) > 0:
		s.rows, s.width = append(s.rows, s.row), max(s.width, len(s.row.kinds))
		if s.row.kinds = nil; s.rowHidden {
			s.hidden++
		}
	}
	return nil
}

func (s *scanner) addCell() error {
	kind, err := s.kind()
	if err != nil || kind == cellEmpty {
		return err
	}
	if s.textBytes > s.book.room {
		return report.Errors{*tablefile.TooLarge()}
	}
	gap := s.column - 1 - len(s.row.kinds)
	if err := s.book.countCells(gap + 1); err != nil {
		return err
	}
	s.row.kinds = append(append(s.row.kinds, make([]cellKind, gap)...), kind)
	return nil
}

func (b *book) countCells(n int) error {
	if b.cells += n; b.cells > MaxCells {
		return refuse("the workbook has more cells than the limit of %d; split it, or delete values far to the right", "工作簿的单元格超过 %d 个的上限；请拆分，或删除远在右侧的内容", MaxCells)
	}
	return nil
}

func (s *scanner) kind() (cellKind, error) {
	value := string(bytes.TrimSpace(s.value))
	emptyText := s.hasValue && (s.cellType == "str" || s.cellType == "inlineStr")
	if s.hasFormula && value != "" && value != "0" {
		s.book.zeroIsStale = false
	}
	switch {
	case s.hasFormula && value == "" && !emptyText:
		return cellUncalculated, nil
	case s.hasFormula && value == "0" && s.cellType != "s" && s.cellType != "b" && s.book.zeroIsStale:
		return cellZeroResult, nil
	case len(s.value) == 0:
		return cellEmpty, nil
	}
	switch s.cellType {
	case "s":
		i, err := strconv.Atoi(value)
		if err != nil || i < 0 || i >= len(s.book.stringBytes) {
			return 0, fmt.Errorf("the text of cell %s is missing", tablefile.CellName(s.column-1, s.row.number))
		}
		s.textBytes += int(s.book.stringBytes[i])
		return cellText, nil
	case "str", "inlineStr":
		return cellText, nil
	case "b":
		return cellBool, nil
	case "e":
		return cellError, nil
	case "d":
		return cellISODate, nil
	}
	return s.book.numberKind(s.style)
}

func (s *scanner) addMerged(name string) error {
	first, last, isRange := strings.Cut(name, ":")
	if !isRange {
		return nil
	}
	a := area{name: name}
	a.left, a.top, _ = excelize.CellNameToCoordinates(first) // -1 is refused below
	a.right, a.bottom, _ = excelize.CellNameToCoordinates(last)
	if a.left < 1 || a.left > a.right || a.top > a.bottom || len(s.merged) == maxElements {
		return fmt.Errorf("the merged range %.30q is invalid or one too many", name)
	}
	s.merged = append(s.merged, a)
	// markMerged visits these cells. The ranges follow the rows in a sheet's XML.
	byNumber := func(r rowLayout, number int) int { return cmp.Compare(r.number, number) }
	from, _ := slices.BinarySearchFunc(s.rows, a.top, byNumber)
	to, _ := slices.BinarySearchFunc(s.rows, a.bottom+1, byNumber)
	return s.book.countCells((to - from) * max(1, min(a.right, s.width)))
}

// markMerged replaces the cells that a merged range covers, except for its first one. It must be
// called for ascending rows. A blank row stays blank.
func (l *layout) markMerged(row int, cells []string) []string {
	for len(l.merged) > 0 && l.merged[0].top <= row {
		l.open, l.merged = append(l.open, l.merged[0]), l.merged[1:]
	}
	l.open = slices.DeleteFunc(l.open, func(a area) bool { return a.bottom < row })
	if len(cells) == 0 {
		return nil
	}
	for _, a := range l.open {
		for column := a.left; column <= min(a.right, l.width); column++ {
			if row == a.top && column == a.left {
				continue
			}
			for len(cells) < column {
				cells = append(cells, "")
			}
			cells[column-1] = tablefile.Merged + a.name
		}
	}
	return cells
}
