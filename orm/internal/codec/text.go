// SPDX-License-Identifier: MIT

package codec

import (
	"strings"
	"unicode/utf8"
)

// brokenMark starts the stored form of a string that is not valid UTF-8, such
// as a name that was truncated inside a character. JSON cannot hold such a
// string. Its invalid bytes and percent signs are therefore percent-encoded, as
// in %E4, so that it is restored byte for byte.
const brokenMark = "\uFFFD"

// Storable returns s as it is stored.
func Storable(s string) string {
	if utf8.ValidString(s) {
		if !strings.HasPrefix(s, brokenMark) {
			return s
		}
		if _, ok := restore(s); !ok {
			return s
		}
	}
	b := make([]byte, 0, len(brokenMark)+3*len(s))
	b = append(b, brokenMark...)
	for i, r := range s {
		_, n := utf8.DecodeRuneInString(s[i:])
		if r == '%' || r == utf8.RuneError && n == 1 {
			b = append(b, '%', upperHex[s[i]>>4], upperHex[s[i]&15])
			continue
		}
		b = append(b, s[i:i+n]...)
	}
	return string(b)
}

const upperHex = "0123456789ABCDEF"

// restore is the inverse of Storable. It reports false for text that is stored as it is.
func restore(stored string) (s string, ok bool) {
	rest, ok := strings.CutPrefix(stored, brokenMark)
	if !ok || !strings.Contains(rest, "%") && !strings.HasPrefix(rest, brokenMark) {
		return stored, false
	}
	b := make([]byte, 0, len(rest))
	for i := 0; i < len(rest); i++ {
		if rest[i] != '%' {
			b = append(b, rest[i])
			continue
		}
		if len(rest)-i < 3 {
			return stored, false
		}
		high, low := strings.IndexByte(upperHex, rest[i+1]), strings.IndexByte(upperHex, rest[i+2])
		if high < 0 || low < 0 {
			return stored, false
		}
		b = append(b, byte(high<<4|low))
		i += 2
	}
	s = string(b)
	if utf8.ValidString(s) && !strings.HasPrefix(s, brokenMark) {
		return stored, false
	}
	return s, true
}
