// SPDX-License-Identifier: MIT

// The conversion needs no schema. A cell without a usable value becomes a marker such as
// #MERGED!A2:A4, which is an error only in data. The first line lists the number formats that hide
// typed text. The package reads the XML itself, because the row iterator of excelize drops cells that
// it cannot parse, and reports neither cell types nor broken XML.

package xlsx

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// sheet collects the cells of a sheet from its XML. They can be written only afterwards, because
// the merged ranges follow the rows.
type sheet struct {
	book    *book
	rows    []row // those with a value
	size    int   // of their cells
	width   int
	hidden  int
	formats tablefile.Formats
	merged  []area // sorted by top; markMerged consumes it
	open    []area // those that include the current row

	inData, inRow, inCell bool
	number                int // of the current row
	rowHidden             bool
	cells                 []byte // of the current row
	column, filled        int    // the cells of the row so far, and those up to the last value
	cell                  cell
}

type row struct {
	number int
	cells  []byte // the length and the text of each cell
}

// area is a merged range.
type area struct {
	name string
	tablefile.Area
}

// zeroResult stands for the result 0 of a formula until book.zeroIsStale is known. XML has no NUL.
const zeroResult = "\x000"

// convertSheet returns nil for a sheet without values.
func (b *book) convertSheet(part sheetPart) ([]byte, error) {
	s := &sheet{book: b}
	if err := walk(part.part, 0, s.visit); err != nil || len(s.rows) == 0 {
		return nil, err
	}
	slices.SortFunc(s.merged, func(a, b area) int { return cmp.Compare(a.Top, b.Top) })
	w := tablefile.NewWriter(tablefile.Source{Book: b.name, Sheet: part.name, Hidden: s.hidden, Formats: s.formats})
	w.Grow(s.size + s.size/16)
	var cells []string
	for i, r := range s.rows {
		cells, s.rows[i].cells = cells[:0], nil
		for rest, text := r.cells, string(r.cells); len(rest) > 0; {
			n, size := binary.Uvarint(rest)
			end := size + int(n)
			cell := text[size:end]
			if rest, text = rest[end:], text[end:]; cell == zeroResult {
				if cell = "0"; b.zeroIsStale {
					cell = tablefile.Uncalculated
				}
			}
			cells = append(cells, cell)
		}
		cells = s.markMerged(r.number, cells)
		if w.WriteRow(r.number, cells); w.Len() > b.room {
			return nil, report.Errors{*tablefile.TooLarge()}
		}
	}
	b.room -= w.Len()
	return w.Bytes(), nil
}

func (s *sheet) visit(token xml.Token) error {
	switch t := token.(type) {
	case xml.StartElement:
		return s.start(t)
	case xml.EndElement:
		return s.end(t.Name.Local)
	case xml.CharData:
		if s.inCell {
			return s.cell.add(t)
		}
	}
	return nil
}

func (s *sheet) start(e xml.StartElement) error {
	switch name := e.Name.Local; {
	case name == "sheetData":
		s.inData = true
	case name == "mergeCell" && !s.inData:
		return s.addMerged(attribute(e, "ref"))
	case !s.inData:
	case name == "row":
		number, hidden := s.number+1, attribute(e, "hidden")
		if r := attribute(e, "r"); r != "" {
			number, _ = strconv.Atoi(r) // 0 is refused below
		}
		if number > tablefile.MaxRows {
			return report.Errors{*tablefile.TooManyRows()}
		}
		if number <= s.number || s.inRow {
			return fmt.Errorf("the row after row %d has an invalid number", s.number)
		}
		s.inRow, s.number, s.rowHidden = true, number, isTrue(hidden)
		s.cells, s.column, s.filled = s.cells[:0], 0, 0
	case name == "c":
		column, number, ok := s.column, s.number, s.inRow && !s.inCell
		if name := attribute(e, "r"); name != "" && ok {
			column, number, ok = tablefile.ParseCell(name)
		}
		if !ok || column < s.column || column >= tablefile.MaxColumns || number != s.number {
			return fmt.Errorf("a cell in row %d has an invalid position", s.number)
		}
		s.column, s.inCell = column+1, true
		s.cell = cell{typ: attribute(e, "t"), style: attribute(e, "s"), value: s.cell.value[:0], inline: richText{text: s.cell.inline.text[:0]}}
	case s.inCell:
		s.cell.start(name)
	}
	return nil
}

func (s *sheet) end(name string) error {
	switch {
	case name == "sheetData":
		s.inData = false
	case name == "c" && s.inCell:
		s.inCell = false
		return s.addCell()
	case s.inCell:
		s.cell.end(name)
	case name == "row" && s.inRow:
		if s.inRow = false; s.filled == 0 {
			break
		}
		s.rows = append(s.rows, row{s.number, bytes.Clone(s.cells)})
		if s.size, s.width = s.size+len(s.cells), max(s.width, s.filled); s.rowHidden {
			s.hidden++
		}
	}
	return nil
}

func (s *sheet) addCell() error {
	text, format, err := s.book.text(&s.cell)
	if err != nil {
		return fmt.Errorf("cell %s: %w", tablefile.CellName(s.column-1, s.number), err)
	}
	if tablefile.Trim(text) == "" {
		return nil
	}
	if s.size+len(s.cells)+len(text) > s.book.room {
		return report.Errors{*tablefile.TooLarge()}
	}
	if err := s.book.countCells(s.column - s.filled); err != nil {
		return err
	}
	if tablefile.IsNumber(text) || text == zeroResult {
		s.formats.Add(s.column-1, s.number, format)
	}
	s.cells = append(s.cells, make([]byte, s.column-1-s.filled)...) // empty cells
	s.cells, s.filled = append(binary.AppendUvarint(s.cells, uint64(len(text))), text...), s.column
	return nil
}

func (b *book) countCells(n int) error {
	if b.cells += n; b.cells > MaxCells {
		return refuse("the workbook has more cells than the limit of %d; split it, or delete values far to the right", "工作簿的单元格超过 %d 个的上限；请拆分，或删除远在右侧的内容", MaxCells)
	}
	return nil
}

func (s *sheet) addMerged(name string) error {
	if !strings.Contains(name, ":") {
		return nil
	}
	a, ok := tablefile.ParseArea(name)
	if !ok || len(s.merged) == maxElements {
		return fmt.Errorf("the merged range %.30q is invalid or one too many", name)
	}
	s.merged = append(s.merged, area{name, a})
	// markMerged visits these cells.
	byNumber := func(r row, number int) int { return cmp.Compare(r.number, number) }
	from, _ := slices.BinarySearchFunc(s.rows, a.Top, byNumber)
	to, _ := slices.BinarySearchFunc(s.rows, a.Bottom+1, byNumber)
	return s.book.countCells((to - from) * max(1, min(a.Right+1, s.width)))
}

// markMerged replaces the cells that a merged range covers, except for its first one. It must be
// called for ascending rows.
func (s *sheet) markMerged(row int, cells []string) []string {
	for len(s.merged) > 0 && s.merged[0].Top <= row {
		s.open, s.merged = append(s.open, s.merged[0]), s.merged[1:]
	}
	s.open = slices.DeleteFunc(s.open, func(a area) bool { return a.Bottom < row })
	for _, a := range s.open {
		for column := a.Left; column <= min(a.Right, s.width-1); column++ {
			if row == a.Top && column == a.Left {
				continue
			}
			for len(cells) <= column {
				cells = append(cells, "")
			}
			cells[column] = tablefile.Merged + a.name
		}
	}
	return cells
}
