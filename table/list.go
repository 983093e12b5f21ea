// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/table/report"
)

// firstSeparator splits the separators of a field into the outermost one and the others.
func firstSeparator(separators string) (first, rest string) {
	_, size := utf8.DecodeRuneInString(separators)
	return cmp.Or(separators[:size], "|"), separators[size:]
}

// fullWidth returns the full-width form of an ASCII separator, and any other separator unchanged.
func fullWidth(separator string) string {
	switch c := rune(separator[0]); {
	case c == ' ':
		return "\u3000"
	case c > ' ' && c <= '~':
		return string(c + '！' - '!')
	}
	return separator
}

func isASCII(text string) bool { return utf8.RuneCountInString(text) == len(text) }

// split returns the values of a cell. Only the separator itself splits text.
func (n *notation) split(f *field, text, separator string) ([]string, *report.Problem) {
	if isBracketedList(f, text, separator) {
		n.bracketed = separator
	}
	if isASCII(text) || !f.holdsText() || n.rules.released {
		return splitCell(f, text, separator, true), nil
	}
	items := splitCell(f, text, separator, false)
	if slices.Equal(items, splitCell(f, text, separator, true)) {
		return items, nil
	}
	n.rules.differed = true
	switch {
	case separator == "|": // it is no punctuation, so it is probably meant to separate
		p := unsplitProblem(separator)
		extend(p, problemf("text that needs this mark needs another separator in the schema", "若文本需要此符号，表结构须改用其他分隔符"))
		return nil, p
	case !strings.ContainsAny(text, "。！？…"):
		n.unsplit = separator
	}
	return items, nil
}

// splitCell returns the values between a separator, and with wide also between its full-width form.
// With the option sep, it accepts a separator at the end, and brackets around values that are not text.
func splitCell(f *field, text, separator string, wide bool) []string {
	if wide && !isASCII(text) {
		text = strings.ReplaceAll(text, fullWidth(separator), separator)
	}
	if f.sep != "" {
		text = tablefile.Trim(text)
		if n := len(text); n > 1 && f.kind != kindText && f.kind != kindCustom && !strings.ContainsAny(text[1:n-1], "[{(") {
			if ends := text[:1] + text[n-1:]; ends == "[]" || ends == "{}" || ends == "()" {
				text = tablefile.Trim(text[1 : n-1])
			}
		}
		if text = strings.TrimSuffix(text, separator); text == "" {
			return nil
		}
	}
	if separator == " " {
		return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) && (wide || r < utf8.RuneSelf) })
	}
	items := strings.Split(text, separator)
	for i, item := range items {
		items[i] = tablefile.Trim(item)
	}
	return items
}

// readList sets dst, a slice or an array, to the values in text. separators starts with the
// outermost one. With a single separator, structs follow each other field by field.
func (n *notation) readList(f *field, dst reflect.Value, text, separators string) *report.Problem {
	separator, inner := firstSeparator(separators)
	items, p := n.split(f, text, separator)
	if p != nil {
		return p
	}
	size := 1
	if f.kind == kindStruct && inner == "" {
		size = len(f.fields)
	}
	count := (len(items) + size - 1) / size
	switch {
	case dst.Kind() == reflect.Slice:
		dst.Grow(count)
		dst.SetLen(count)
		dst.SetCap(count)
	case dst.Len() != count:
		return problemf("%.60q has %d values; write %d, separated by %s", "%.60q 有 %d 个值；应为 %d 个，用 %s 分隔", text, count, dst.Len(), separator)
	}
	for i := range count {
		switch {
		case f.kind == kindStruct && inner == "":
			p = n.readFields(f, dst.Index(i), items[i*size:min((i+1)*size, len(items))], text, separator)
		case items[i] == "":
			p = problemf("%.60q has an empty value; remove the extra %s", "%.60q 中有空值；请删除多余的 %s", text, separator)
		case f.kind == kindStruct:
			p = n.readPacked(f, dst.Index(i), items[i], inner)
		default:
			p = n.readOne(f, dst.Index(i), items[i], count > 1)
		}
		if p != nil {
			return p
		}
	}
	return nil
}

// readPacked reads a struct whose fields are all in text.
func (n *notation) readPacked(f *field, dst reflect.Value, text, separators string) *report.Problem {
	separator, _ := firstSeparator(separators)
	items, p := n.split(f, text, separator)
	if p != nil {
		return p
	}
	return n.readFields(f, dst, items, text, separators)
}

func (n *notation) readFields(parent *field, dst reflect.Value, items []string, text, separators string) *report.Problem {
	separator, inner := firstSeparator(separators)
	if len(items) > len(parent.fields) {
		return problemf("%.60q has %d values; write %d, separated by %s", "%.60q 有 %d 个值；应为 %d 个，用 %s 分隔", text, len(items), len(parent.fields), separator)
	}
	for i, f := range parent.fields {
		var p *report.Problem
		switch value := dst.FieldByIndex(f.index); {
		case i >= len(items) || items[i] == "":
			if !f.optional {
				p = problemf("%.60q has no value for %s; separate the values by %s", "%.60q 缺少 %s 的值；各值请用 %s 分隔", text, f.name, separator)
			}
		case f.list:
			p = n.readList(f, value, items[i], cmp.Or(inner, f.sep))
		case f.kind == kindStruct:
			p = n.readPacked(f, value, items[i], cmp.Or(inner, f.sep))
		default:
			p = n.readOne(f, value, items[i], true)
		}
		if p != nil {
			return p
		}
	}
	return nil
}
