// SPDX-License-Identifier: MIT

// Designers break long lists over several lines of a cell. A line break can stand for the list's separator, or
// belong to a value: texts have line breaks, and "1h 30m" and "1 200" have spaces.

package table

import (
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// readLines is readList for a whole cell. A line break separates values if the cell is invalid otherwise.
func (n *notation) readLines(f *field, dst reflect.Value, text string) *report.Problem {
	lines := linesOf(f, text)
	if len(lines) < 2 {
		return n.readList(f, dst, text, f.sep)
	}
	separator, _ := firstSeparator(f.sep)
	separated := reflect.New(dst.Type()).Elem()
	canSeparate := haveWholeValues(f, lines) && n.readList(f, separated, strings.Join(lines, separator), f.sep) == nil
	p := n.readList(f, dst, text, f.sep)
	hasNames := f.kind == kindText && f.ref != nil // references are checked later
	switch {
	case canSeparate && (p != nil || hasNames):
		dst.Set(separated)
		return nil
	case p != nil:
		extend(p, problemf("if a line break separates values, write %s before it", "若换行用于分隔各值，请在换行前加上 %s", separator))
	case canSeparate && !f.holdsText() && !reflect.DeepEqual(dst.Interface(), separated.Interface()):
		n.brokenValue = separator
	}
	return p
}

// linesOf splits a cell at the line breaks that are not next to a separator or a bracket. It returns nil for one line.
func linesOf(f *field, text string) (lines []string) {
	if !strings.ContainsAny(text, "\r\n") {
		return nil
	}
	outer, inner := firstSeparator(f.sep)
	marks := outer + inner
	var current strings.Builder
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		line = tablefile.Trim(line)
		if line == "" {
			continue
		}
		last, _ := utf8.DecodeLastRuneInString(current.String())
		first, _ := utf8.DecodeRuneInString(line)
		continues := strings.ContainsAny(narrow(string(last)), marks+"[{(") || strings.ContainsAny(narrow(string(first)), marks+"]})")
		if current.Len() > 0 && !continues {
			lines = append(lines, current.String())
			current.Reset()
		}
		current.WriteString(line)
	}
	return append(lines, current.String())
}

// haveWholeValues reports whether each line has all fields of its structs. Otherwise a line break may separate fields.
func haveWholeValues(f *field, lines []string) bool {
	if f.kind != kindStruct {
		return true
	}
	outer, inner := firstSeparator(f.sep)
	between, _ := firstSeparator(inner)
	isPartial := func(item string) bool { return len(splitCell(f, item, between, !f.holdsText())) != len(f.fields) }
	for _, line := range lines {
		items := splitCell(f, line, outer, !f.holdsText())
		endsWithinValue := inner == "" && len(items)%len(f.fields) != 0
		hasPartialValue := inner != "" && slices.ContainsFunc(items, isPartial)
		if endsWithinValue || hasPartialValue {
			return false
		}
	}
	return true
}

// checkLineBreak doubts the cell that was just read, if its line break has two meanings.
func (s *sheet) checkLineBreak(column, row int) {
	if separator := s.notation.brokenValue; separator != "" {
		s.doubt(problemf("a line break may be inside a value or between two; remove it, or write %s before it",
			"无法确定换行位于值的内部还是两个值之间；请删除换行，或在换行前加上 %s", separator), column, row)
	}
}
