// SPDX-License-Identifier: MIT

package typed

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Unquote removes all spaces, invisible characters and quotes around a pasted value.
func Unquote(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) || isQuote(r) })
}

// UnquotePair is Unquote for a value that may itself begin or end with a quote, such as a password.
// It removes only one pair of quotes.
func UnquotePair(text string) string {
	text = Trim(text)
	first, firstSize := utf8.DecodeRuneInString(text)
	last, lastSize := utf8.DecodeLastRuneInString(text[firstSize:])
	typographic := first >= utf8.RuneSelf && last >= utf8.RuneSelf // their opening and closing quotes differ
	quotesMatch := first == last || typographic
	isPair := isQuote(first) && isQuote(last) && quotesMatch
	if !isPair {
		return text
	}
	return Trim(text[firstSize : len(text)-lastSize])
}

func isQuote(r rune) bool { return unicode.Is(unicode.Quotation_Mark, r) }
