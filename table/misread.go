// SPDX-License-Identifier: MIT

package table

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// This file finds cells and rows that are valid, but probably not what the designer means.

// checkFormat refuses a number whose format shows that it was typed as something else. A spreadsheet
// stores 100,200 as 100200 and 10% as 0.1, and still shows the input.
func (s *sheet) checkFormat(f *field, cell string, column, row int) *report.Problem {
	if s.export == nil || !tablefile.IsNumber(cell) {
		return nil
	}
	if s.vertical {
		column, row = row-1, column+1
	}
	format := s.export.Formats.At(column, row)
	if f.list && s.export.Grouped != "" && slices.Contains(strings.Fields(s.export.Grouped), tablefile.ColumnName(column)) {
		format = tablefile.Thousands
	}
	whole, _, _ := strings.Cut(strings.TrimPrefix(cell, "-"), ".")
	grouped, isText := format&tablefile.Thousands != 0 && len(whole) > 3, f.kind == kindText || f.kind == kindCustom || f.kind == kindStruct
	switch {
	case grouped && (f.list || isText):
		return problemf("%.60s has a format with thousands separators, so it may be one value or several; format the column as text, and type the value again",
			"%.60s 的格式带有千位分隔符，可能是一个值，也可能是多个；请将该列设为文本格式后重新输入", cell)
	case format&tablefile.Percent != 0 && f.kind != kindFloat:
		return problemf("the cell shows a percentage, but its value is %.60s; format the column as text or as a plain number, and type the value again",
			"单元格显示为百分比，但其值为 %.60s；请将该列设为文本或普通数字格式后重新输入", cell)
	case format&tablefile.Styled != 0 && isText:
		return problemf("the cell shows something other than its value, %.60s; format the column as text, and type the value again",
			"单元格显示的内容与其值 %.60s 不同；请将该列设为文本格式后重新输入", cell)
	case format&tablefile.Styled != 0 && f.kind == kindDuration:
		return problemf("the cell shows only a part of its value, %.60s; give it the format [h]:mm:ss, or type a number with a unit",
			"单元格只显示了其值 %.60s 的一部分；请设为 [h]:mm:ss 格式，或输入数字加单位", cell)
	}
	return nil
}

// mayLoseCommas reports whether a list of integers has no other check that would notice 100,200,300
// turning into 100200300. LibreOffice does that to a CSV file, and leaves no format behind.
func (s *sheet) mayLoseCommas(f *field) bool {
	return f.list && (f.kind == kindInt || f.kind == kindUint) && f.ref == nil && !f.max.IsValid() && (s.export != nil || strings.Contains(f.sep, ","))
}

// observeList notes the digits of the longest value among the cells that have several.
func (s *sheet) observeList(f *field, cell string) {
	if firstMark(cell) < 0 {
		return
	}
	for value := range strings.FieldsFuncSeq(cell, func(r rune) bool { return r < '0' || r > '9' }) {
		s.longest[f] = max(s.longest[f], len(value))
	}
}

// checkJoined doubts a single number that is much longer than the other values of its list column,
// and that splits into values of three digits.
func (s *sheet) checkJoined(f *field, cell string) *report.Problem {
	const group = 3
	longest := s.longest[f]
	likely := len(cell) > 2*group && len(cell) >= longest+group || len(cell) > group && longest > 0 && longest <= group && strings.Contains(f.sep, ",")
	if !likely || firstMark(cell) >= 0 {
		return nil
	}
	for i := len(cell) - group; i > 0; i -= group {
		if cell[i] == '0' {
			return nil
		}
	}
	p := problemf("%.60s may be a list whose commas a spreadsheet has removed; format the column as text, and type the list again",
		"%.60s 可能是被表格软件去掉了逗号的列表；请将该列设为文本格式后重新输入", cell)
	return suggest(p, "if it is one value", "如果这是一个值", "max= or ref= to the field")
}

var typeName = regexp.MustCompile(`(?i)^(\[\d*\]|repeated |(list|array|set)[,<])*(u?int(8|16|32|64)?|float(32|64)?|double|long|short|byte|number|str|string|text|bool|boolean|enum|object|datetime|vector[234])(\[\]|[>?])*$`)

// isTypeRow reports whether all cells of the current row are names of types. The key may be the
// row's label instead.
func (s *sheet) isTypeRow(r *tablefile.Reader) bool {
	count := 0
	for column, f := range s.columns {
		switch cell := r.Cell(column); {
		case f == nil || cell == "":
		case typeName.MatchString(cell), column == s.keyColumn && (strings.EqualFold(cell, "type") || cell == "类型"):
			count++
		default:
			return false
		}
	}
	return count > 1
}

// isValid reports whether the current row could be an entry, apart from its references.
func (s *sheet) isValid(r *tablefile.Reader) bool {
	trial := *s
	trial.loader = &loader{trial: true}
	trial.readStruct(entry{*r}, s.root, reflect.New(s.table.row.elem).Elem())
	return len(trial.loader.problems) == 0
}

// numericKey returns the key of the current row if it is a number.
func (s *sheet) numericKey(r *tablefile.Reader) (key reflect.Value, ok bool) {
	f := s.table.key
	if f == nil || f.kind != kindInt && f.kind != kindUint {
		return key, false
	}
	key = reflect.New(f.elem).Elem()
	return key, r.Cell(s.keyColumn) != "" && s.notation.read(f, key, r.Cell(s.keyColumn)) == nil
}

// checkDescription doubts a valid entry that seems to be a row of the header.
func (s *sheet) checkDescription(r *tablefile.Reader) {
	var p *report.Problem
	switch {
	case s.table.data != 0 || r.Row > s.headerEnd+headerDepth:
		return
	case s.isTypeRow(r):
		p = problemf("this row has the names of types; start it with #", "这一行是类型名；请在行首加 #")
	case r.Row <= s.lastDescription && s.profile(r).describes:
		p = problemf("this row seems to describe the columns; if so, start it with #, or else move it below another entry", "这一行像是列的说明；若是，请在行首加 #，否则请把它移到其他条目下方")
	default:
		return
	}
	if r.Row <= s.lastDescription {
		s.suggestData(p)
	} else {
		extend(p, problemf("check also whether the rows above it are entries", "并请检查它上方的行是否为条目"))
	}
	s.doubt(p, s.keyColumn, r.Row)
}

// checkBelowTypes doubts the first entry if it is directly below a note that is a row of types, and
// only its key is written like a caption. In a table of texts, nothing else reveals a row of captions.
func (s *sheet) checkBelowTypes(note *tablefile.Reader) {
	if s.table.key == nil || s.table.data != 0 || len(s.head) < 2 {
		return
	}
	likeCaption := func(p profile) bool { return !isASCII(p.key) || strings.Contains(p.key, " ") }
	first := s.head[0]
	if first.row != note.Row+1 || first.hasValues || first.describes || !likeCaption(first) || slices.ContainsFunc(s.head[1:], likeCaption) {
		return
	}
	var unmarked tablefile.Reader
	for _, cell := range note.Cells {
		unmarked.Cells = append(unmarked.Cells, strings.TrimLeft(cell, "#＃ "))
	}
	if s.isTypeRow(&unmarked) {
		s.doubt(problemf("%.60q is unlike the next keys, so this row may have captions; if it is an entry, move it below another entry; a row of captions needs a # at its start",
			"%.60q 与后面的主键不同，这一行可能是列的说明；若是条目，请把它移到其他条目下方；说明行需在行首加 #", first.key), s.keyColumn, first.row)
	}
}

// checkTitle refuses an entry above the header, which results from sorting the whole sheet.
func (s *sheet) checkTitle(r *tablefile.Reader) {
	_, numeric := s.numericKey(r)
	hasStatedLayout := s.table.header != nil || s.table.data != 0
	onlyZeros := !slices.ContainsFunc(r.Cells, func(cell string) bool { return strings.Trim(tablefile.Trim(cell), "0.") != "" })
	if s.incomplete || hasStatedLayout && onlyZeros {
		return
	}
	row := s.profile(r)
	hasValues := row.hasValues && row.complete && row.key != "" && s.table.key != nil
	onlyDigits := firstMark(strings.Join(r.Cells, "")) < 0 // as in a row that numbers the columns
	p := problemf("this row of data is above the column names; move it below them", "这一行数据位于列名上方；请移到列名下方")
	switch {
	case (numeric || s.table.header == nil && s.table.data == 0) && s.isValid(r):
		if !row.hasValues {
			s.suggestHeader(p)
		}
		s.fail(p, s.keyColumn, r.Row)
	case s.table.header == nil && hasValues && !onlyDigits && len(r.Cells) > 1:
		s.doubt(p, s.keyColumn, r.Row)
	}
}

// checkSkipped refuses an entry that is the last row above the option data, which results from deleting
// a row of the header. Rows of defaults and of column numbers are no entries.
func (s *sheet) checkSkipped(r *tablefile.Reader) {
	key, numeric := s.numericKey(r)
	if !numeric && s.table.key != nil && s.profile(r).hasValues && s.isValid(r) { // or a row of flags
		s.note(problemf("the option data=%s skips %.60q, which may be an entry", "选项 data=%s 跳过了 %.60q，它可能是一个条目", s.table.rowName(s.table.data), s.keyText(r)))
	}
	if !numeric || key.IsZero() || key.CanInt() && key.Int() < 0 || s.incomplete || !s.isValid(r) {
		return
	}
	counts := len(r.Cells) > s.firstColumn+1
	for i, cell := range r.Cells {
		if i < s.firstColumn && cell != "" && i < len(s.header) && s.header[i] == "" {
			return // the label of a header row
		}
		counts = counts && (i <= s.firstColumn || digits(cell) == digits(r.Cells[i-1])+1)
	}
	if !counts {
		s.fail(problemf("this row looks like data, but the schema has the option data=%s; restore the rows of the header, or mark this row with # if it is one of them",
			"这一行像是数据，但表结构的选项为 data=%s；请恢复表头的行；若此行属于表头，请在行首加 #", s.table.rowName(s.table.data)), s.keyColumn, r.Row)
	}
}
