// SPDX-License-Identifier: MIT

package game

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// isValidName reports whether a name in normal form is allowed for a player, a guild or a party.
func isValidName(name string) bool {
	if n := utf8.RuneCountInString(name); n < 3 || n > 16 {
		return false
	}
	for i, r := range name {
		isAccent := i > 0 && unicode.IsMark(r)
		isAllowed := unicode.IsLetter(r) || isAccent || unicode.IsDigit(r) || r == '-'
		isInvisible := unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
		if !isAllowed || isInvisible {
			return false
		}
	}
	return !mixesAlphabets(name)
}

// mixesAlphabets reports whether a name has letters of several alphabets that look alike. Such a name could
// imitate that of another player.
func mixesAlphabets(name string) bool {
	used := 0
	for _, alphabet := range []*unicode.RangeTable{unicode.Latin, unicode.Greek, unicode.Cyrillic} {
		if strings.ContainsFunc(name, func(r rune) bool { return unicode.Is(alphabet, r) }) {
			used++
		}
	}
	return used > 1
}
