// SPDX-License-Identifier: MIT

package tablefile

import (
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/table/report"
)

// Reader reads the rows of CSV text. Unlike encoding/csv, it counts rows as a spreadsheet does,
// accepts all three line ends, and does not allocate per row. A copy of a Reader continues
// independently, but shares the memory of Cells.
type Reader struct {
	// Row is the number of the current row in the sheet, from 1.
	Row int
	// Cells are the values of the current row, until the next call of Next. Spaces around a value
	// are removed unless they are inside quotes. Empty cells at the end are left out.
	Cells []string
	// Source is set for a file that a Writer has written, after the first call of Next.
	Source *Source
	// Problem is the syntax error that ended the reading. Its Cell is set.
	Problem *report.Problem

	rest      string
	separator byte
}

// Separators returns the separators that text may have, and text without the line "sep=;" by
// which a file can name its separator.
func Separators(text string) (separators, rest string) {
	if end := strings.IndexAny(text[:min(len(text), 16)], "\r\n"); end >= 0 {
		line := strings.ToLower(strings.Trim(text[:end], `"`))
		if named, ok := strings.CutPrefix(line, "sep="); ok && len(named) == 1 {
			return named, skipLineEnd(text[end:])
		}
	}
	return ",;\t", text
}

// NewReader returns a reader that is before the first row.
func NewReader(text string, separator byte) Reader {
	return Reader{rest: strings.TrimRight(text, "\x1a"), separator: separator}
}

// Next moves to the next row that is not blank. It returns false at the end and after a Problem.
func (r *Reader) Next() bool {
	for r.rest != "" && r.readRow() {
		if len(r.Cells) > 0 && !r.directive() {
			return true
		}
	}
	return false
}

// Cell returns a value of the current row. It is empty for a column that the row does not have.
func (r *Reader) Cell(column int) string {
	if column < 0 || column >= len(r.Cells) {
		return ""
	}
	return r.Cells[column]
}

// directive handles the rows that a Writer adds. They do not count as rows of the sheet.
func (r *Reader) directive() bool {
	switch r.Cells[0] {
	case sourceDirective:
		r.Source = r.readSource()
		r.Row--
	case rowDirective:
		if row, err := strconv.Atoi(r.Cell(1)); err == nil && row > 0 && row <= MaxRows {
			r.Row = row - 1
		}
	default:
		return false
	}
	return true
}

func (r *Reader) readSource() *Source {
	book, _ := Unescape(r.Cell(1))
	sheet, _ := Unescape(r.Cell(2))
	s := &Source{Book: strings.Clone(book), Sheet: strings.Clone(sheet)}
	for _, member := range r.Cells[min(len(r.Cells), 3):] {
		switch name, value, _ := strings.Cut(member, "="); name + "=" {
		case hiddenPrefix:
			s.Hidden, _ = strconv.Atoi(value) // it is only for a note
		case problemPrefix:
			s.Problem = strings.Clone(value)
		case groupedPrefix:
			if s.Formats.columns == nil {
				s.Grouped = strings.Clone(value)
			}
		default:
			s.Formats.read(member)
		}
	}
	return s
}

func (r *Reader) readRow() bool {
	r.Row++
	r.Cells = r.Cells[:0]
	filled := 0
	for {
		if len(r.Cells) == MaxColumns {
			return r.fail(Problemf("the row has more columns than the limit of %d", "列数超过 %d 列的上限", MaxColumns))
		}
		cell, p := r.readCell()
		if p != nil {
			return r.fail(p)
		}
		if len(cell) > MaxCell {
			return r.fail(Problemf("the cell is longer than the limit of %d bytes", "单元格超过 %d 字节的上限", MaxCell))
		}
		if r.Cells = append(r.Cells, cell); Trim(cell) != "" {
			filled = len(r.Cells)
		}
		if r.rest == "" || r.rest[0] != r.separator {
			r.rest, r.Cells = skipLineEnd(r.rest), r.Cells[:filled]
			return true
		}
		r.rest = r.rest[1:]
	}
}

func (r *Reader) fail(p *report.Problem) bool {
	p.Cell = CellName(len(r.Cells), r.Row)
	r.Problem, r.rest = p, ""
	return false
}

// readCell leaves r.rest at the separator or line end after the cell.
func (r *Reader) readCell() (string, *report.Problem) {
	end := r.cellEnd(r.rest)
	plain := Trim(r.rest[:end])
	if !strings.HasPrefix(plain, `"`) {
		r.rest = r.rest[end:]
		return plain, nil
	}
	start := strings.IndexByte(r.rest, '"') + 1
	closing := start
	for {
		i := strings.IndexByte(r.rest[closing:], '"')
		if i < 0 {
			return "", Problemf(`the quote that opens this cell is never closed; write a quote inside quotes as ""`, `单元格开头的引号没有闭合；引号内的引号请写成 ""`)
		}
		if closing += i; !strings.HasPrefix(r.rest[closing:], `""`) {
			break
		}
		closing += 2
	}
	quoted, after := r.rest[start:closing], r.rest[closing+1:]
	padding := r.cellEnd(after)
	switch {
	case Trim(after[:padding]) == "":
		r.rest = after[padding:]
		quoted = strings.ReplaceAll(strings.ReplaceAll(quoted, `""`, `"`), "\r\n", "\n")
		return strings.ReplaceAll(quoted, "\r", "\n"), nil
	case closing < end: // text that only starts with a quoted word
		r.rest = r.rest[end:]
		return plain, nil
	}
	return "", Problemf(`text follows the closing quote of this cell; write a quote inside quotes as ""`, `单元格的结束引号后还有文字；引号内的引号请写成 ""`)
}

func (r *Reader) cellEnd(text string) int {
	for i := range len(text) {
		if c := text[i]; c == r.separator || c == '\n' || c == '\r' {
			return i
		}
	}
	return len(text)
}

func skipLineEnd(text string) string {
	return strings.TrimPrefix(strings.TrimPrefix(text, "\r"), "\n")
}

// Trim removes spaces of all kinds and invisible characters from both ends. It keeps the tag
// characters at the end of a flag emoji.
func Trim(text string) string {
	if text == "" || text[0] > ' ' && text[0] < 0x80 && text[len(text)-1] > ' ' && text[len(text)-1] < 0x80 {
		return text
	}
	trimmed := typed.Trim(text)
	const blackFlag, cancelTag = "\U0001f3f4", "\U000e007f"
	if end := strings.LastIndex(text, cancelTag); end >= 0 && strings.HasSuffix(trimmed, blackFlag) {
		if start := strings.Index(text, trimmed); end >= start+len(trimmed) {
			return text[start : end+len(cancelTag)]
		}
	}
	return trimmed
}
