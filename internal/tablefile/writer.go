// SPDX-License-Identifier: MIT

package tablefile

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/userfile"
)

// Canonical CSV is UTF-8 with a byte order mark, commas and line feeds. Its numbers have a decimal
// point, and its dates the form 2026-01-31 18:30:00. Text that a spreadsheet would take for a
// formula, a number or a date is escaped with a leading apostrophe. Two directives keep the
// positions of the workbook.
const (
	sourceDirective = "#troupe:source" // the first line: the fields of Source
	rowDirective    = "#troupe:row"    // after blank rows: the number of the next row
	hiddenPrefix    = "hidden="
	groupedPrefix   = "grouped="
	problemPrefix   = "problem="
)

// Values that stand for cells without a usable value. They are errors in data, but not in notes.
const (
	Uncalculated = "#UNCALCULATED!"
	Merged       = "#MERGED!" // followed by the range
)

// Source is the origin of a canonical CSV file.
type Source struct {
	Book, Sheet string
	Hidden      int // the number of hidden or filtered rows that have values
	Formats     Formats
	// Grouped lists the columns that have a number in the format #,##0, such as "C H". It is set only
	// for the exports of released versions, which have no Formats.
	Grouped string
	// Problem is the reason why a workbook whose name starts with # could not be read.
	Problem string
}

// ColumnName returns the letters of a column that is counted from 0.
func ColumnName(column int) string { return strings.TrimSuffix(CellName(column, 1), "1") }

// SourceOf returns the origin of a file that a Writer has written, or nil for any other file.
func SourceOf(data []byte) *Source {
	line, _, _ := bytes.Cut(data[:min(len(data), 4096)], []byte("\n"))
	r := NewReader(strings.TrimPrefix(string(line), userfile.ByteOrderMark), ',')
	r.Next()
	return r.Source
}

// Writer writes canonical CSV.
type Writer struct {
	bytes.Buffer
	row int
}

// NewWriter starts a file.
func NewWriter(s Source) *Writer {
	w := new(Writer)
	w.WriteString(userfile.ByteOrderMark)
	cells := []string{sourceDirective, Escape(s.Book), Escape(s.Sheet)}
	if s.Hidden > 0 {
		cells = append(cells, hiddenPrefix+strconv.Itoa(s.Hidden))
	}
	if s.Problem != "" {
		cells = append(cells, problemPrefix+s.Problem)
	}
	w.line(append(cells, s.Formats.members()...))
	return w
}

// WriteRow adds the row with this number. The caller has passed text cells through Escape.
func (w *Writer) WriteRow(row int, cells []string) {
	if row != w.row+1 {
		w.line([]string{rowDirective, strconv.Itoa(row)})
	}
	w.row = row
	w.line(cells)
}

func (w *Writer) line(cells []string) {
	for i, cell := range cells {
		if i > 0 {
			w.WriteByte(',')
		}
		// A spreadsheet in another locale splits at semicolons or tabs.
		if strings.ContainsAny(cell, "\",;\t\r\n") || Trim(cell) != cell {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
		w.WriteString(cell)
	}
	w.WriteByte('\n')
}

// Escape adds an apostrophe to text that a spreadsheet would evaluate or convert.
func Escape(text string) string {
	if needsEscape(text) {
		return "'" + text
	}
	return text
}

// Unescape reverses Escape. It keeps the apostrophe of other text, such as 'tis.
func Unescape(cell string) (text string, escaped bool) {
	if strings.HasPrefix(cell, "'") && needsEscape(cell) {
		return cell[1:], true
	}
	return cell, false
}

func needsEscape(text string) bool {
	const digits = "0123456789"
	const exactDigits = 11 // Excel saves longer numbers to CSV in exponent form
	text = Trim(strings.TrimLeft(text, "'"))
	switch {
	case text == "":
		return false
	case strings.IndexByte("=+-@", text[0]) >= 0:
		return true
	case strings.Trim(text, digits) == "":
		return text[0] == '0' && len(text) > 1 || len(text) > exactDigits
	}
	return strings.IndexByte(digits, text[0]) >= 0 && strings.Trim(text, digits+".,:/+-eE% ") == ""
}

// IsError reports whether a cell holds the error value of a formula, Uncalculated or Merged.
func IsError(cell string) bool {
	switch cell {
	case "#N/A", "#REF!", "#DIV/0!", "#VALUE!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!", "#FIELD!", "#BLOCKED!",
		"#CONNECT!", "#BUSY!", "#UNKNOWN!", "#GETTING_DATA", "#ERROR!", Uncalculated,
		"#NV", "#BEZUG!", "#WERT!", "#ZAHL!", "#VALEUR!", "#NOM?", "#N/D", "#¡REF!", "#¡VALOR!", "#Н/Д": // as localized programs save them to CSV
		return true
	}
	const libreOffice = "Err:5" // and two digits
	return strings.HasPrefix(cell, Merged) || len(cell) == len(libreOffice)+2 && strings.HasPrefix(cell, libreOffice)
}

// IsNote reports whether a name or a first cell starts with # and is not an error value.
func IsNote(text string) bool {
	text = Trim(text)
	return (strings.HasPrefix(text, "#") || strings.HasPrefix(text, "＃")) && !IsError(text)
}
