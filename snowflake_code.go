// SPDX-License-Identifier: MIT

// Short text codes of snowflake ids, for players to read and type.

package troupe

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/bwmarrin/snowflake"
)

// ErrSnowflakeCode is returned by FormatSnowflake for a negative id, and by ParseSnowflake for
// text that is not a valid code. The message names the cause.
var ErrSnowflakeCode = errors.New("troupe: invalid snowflake code")

const (
	// codeAlphabet is z-base-32, in the order of snowflake.ID.Base32.
	codeAlphabet = "ybndrfg8ejkmcpqxot1uwisza345h769"
	codeDigits   = 13  // 63 bits at 5 bits per digit
	codeGroup    = 5   // characters between hyphens
	maxCodeInput = 256 // bytes
)

// FormatSnowflake returns a short code for an id, such as "bzsru-pr8hy-hyys", to use as a
// friend code or a ticket number. A code has 14 characters and two hyphens: the id as written by
// Base32 of github.com/bwmarrin/snowflake and padded to 13 digits, then one check character.
//
// A code is not a secret: it reveals the id, and valid codes are easy to guess. A negative id
// fails with ErrSnowflakeCode.
func FormatSnowflake(id int64) (string, error) {
	if id < 0 {
		return "", fmt.Errorf("%w: the id %d is negative", ErrSnowflakeCode, id)
	}
	digits := []byte(paddedBase32(snowflake.ID(id)))
	var code strings.Builder
	for i, c := range append(digits, checkCharacter(digits)) {
		if i > 0 && i%codeGroup == 0 {
			code.WriteByte('-')
		}
		code.WriteByte(c)
	}
	return code.String(), nil
}

// ParseSnowflake returns the id of a code from FormatSnowflake, as a player may have typed or
// pasted it. It ignores case, white space, dashes and invisible formatting characters, and
// accepts full-width characters. It reads 0, l, v and 2, which no code contains, as o, 1, u and z.
//
// It fails with ErrSnowflakeCode if the text is malformed, exceeds 256 bytes or overflows an
// int64. It detects every single wrong, missing or extra character, every swap of two
// neighboring characters, and about 31 of 32 other mistakes.
func ParseSnowflake(code string) (int64, error) {
	if len(code) > maxCodeInput {
		return 0, fmt.Errorf("%w: the text is longer than %d bytes", ErrSnowflakeCode, maxCodeInput)
	}
	chars := make([]byte, 0, codeDigits+1)
	for _, r := range code {
		if ignoredInCode(r) {
			continue
		}
		c := codeCharacter(r)
		if !strings.ContainsRune(codeAlphabet, c) {
			return 0, fmt.Errorf("%w: %#U is not a character of a code", ErrSnowflakeCode, r)
		}
		chars = append(chars, byte(c))
	}
	if len(chars) != codeDigits+1 {
		return 0, fmt.Errorf("%w: its length is %d, not %d characters", ErrSnowflakeCode, len(chars), codeDigits+1)
	}
	digits, check := chars[:len(chars)-1], chars[len(chars)-1]
	if check != checkCharacter(digits) {
		return 0, fmt.Errorf("%w: the check character does not match; look for a typing mistake", ErrSnowflakeCode)
	}
	// ParseBase32 wraps around on overflow, so the id is encoded again.
	id, err := snowflake.ParseBase32(digits)
	if err != nil || id < 0 || paddedBase32(id) != string(digits) {
		return 0, fmt.Errorf("%w: the number overflows an int64", ErrSnowflakeCode)
	}
	return id.Int64(), nil
}

// paddedBase32 returns the digits of an id. Their fixed number reveals missing and extra characters.
func paddedBase32(id snowflake.ID) string {
	digits := id.Base32()
	return strings.Repeat(codeAlphabet[:1], codeDigits-len(digits)) + digits
}

// ignoredInCode reports whether r is a separator or is invisible.
func ignoredInCode(r rune) bool {
	const likeHyphens = "ーｰ─⁃" // Japanese input methods type the first two for the hyphen key
	return strings.ContainsRune(likeHyphens, r) || unicode.In(r, unicode.White_Space, unicode.Dash,
		unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// codeCharacter maps a typed character to the one that the player meant.
func codeCharacter(r rune) rune {
	if '！' <= r && r <= '～' { // full-width forms, from East Asian input methods
		r -= '！' - '!'
	}
	r = unicode.ToLower(unicode.ToUpper(r)) // also maps the Turkish dotless i to i
	if i := strings.IndexRune("0lv2", r); i >= 0 {
		return rune("o1uz"[i])
	}
	return r
}

// checkCharacter evaluates the digits as a polynomial over GF(32). Each position has a
// different nonzero weight, so a single wrong digit or a swap always changes the result.
func checkCharacter(digits []byte) byte {
	const modulus = 0b100101 // x^5 + x^2 + 1, a primitive polynomial
	sum := 0
	for _, c := range digits {
		sum = (sum ^ strings.IndexByte(codeAlphabet, c)) << 1
		if sum >= len(codeAlphabet) {
			sum ^= modulus
		}
	}
	return codeAlphabet[sum]
}
