// SPDX-License-Identifier: MIT

package table

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/tablefile"
)

// closingBracket returns 0 if r opens no bracket.
func closingBracket(r rune) rune {
	switch r {
	case '[':
		return ']'
	case '{':
		return '}'
	case '(':
		return ')'
	case '［':
		return '］'
	case '（':
		return '）'
	case '【':
		return '】'
	}
	return 0
}

// enclosed returns the text inside a pair of brackets around a whole text. It is false for [b]bold[/b].
func enclosed(text string) (inside string, ok bool) {
	opening, start := utf8.DecodeRuneInString(text)
	closing := closingBracket(opening)
	if closing == 0 {
		return "", false
	}
	inside, ok = strings.CutSuffix(text[start:], string(closing))
	inside = tablefile.Trim(inside)
	if !ok || startsWithQuote(inside) { // quoted texts can have any brackets
		return inside, ok
	}
	depth := 0
	for _, r := range inside {
		switch r {
		case opening:
			depth++
		case closing:
			depth--
		}
		if depth < 0 {
			return "", false
		}
	}
	return inside, true
}

func startsWithQuote(text string) bool { return strings.IndexAny(text, `"'“‘`) == 0 }

// isBracketedList reports whether a cell with texts is written like ["a", "b"], so that its brackets or
// quotes would become part of the values. Texts such as [Boss], {name} and (sighs, leaves) are single values.
func isBracketedList(f *field, text, separator string) bool {
	text = strings.TrimSuffix(tablefile.Trim(text), separator)
	inside, ok := enclosed(text)
	switch {
	case !ok || !f.holdsText():
		return false
	case f.kind == kindStruct: // splitCell removes one plain pair of brackets
		return startsWithQuote(inside) || strings.ContainsAny(inside, `"[{(`)
	case strings.Contains(inside, separator):
		return true
	case f.kind == kindCustom: // the type may have brackets in its own form
		return false
	case inside == "" || startsWithQuote(inside):
		return text[0] == '[' || text[0] == '{'
	}
	return text[0] == '[' && strings.Contains(inside, ",") && strings.ContainsFunc(inside, unicode.IsLetter)
}

// checkBrackets doubts the cell that was just read, if it has a list of texts in brackets.
func (s *sheet) checkBrackets(column, row int) {
	if separator := s.notation.bracketed; separator != "" {
		s.doubt(problemf("the brackets and quotes around these texts would become part of them; remove them, and separate the texts by %s",
			"这些文本外面的括号和引号会成为文本的一部分；请删除它们，并用 %s 分隔各文本", separator), column, row)
	}
}
