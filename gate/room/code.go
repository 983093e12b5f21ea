// SPDX-License-Identifier: MIT

// Invitation codes, and the limit on guessing them.

package room

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"strings"
	"time"
	"unicode"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/tokenbucket"
)

const (
	// codeAlphabet is Crockford's base 32, which lacks the letters that look like digits.
	codeAlphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	// codeLength gives 50 bits.
	codeLength = 10

	// A player has attemptBurst attempts at once, and then one per attemptEvery. At that rate,
	// 20,000 clients need a year on average to find one of 10,000 codes.
	attemptBurst = 10
	attemptEvery = 6 * time.Second
)

func newCode() string {
	var code [codeLength]byte
	_, _ = rand.Read(code[:]) // it never fails
	for i, b := range code {
		code[i] = codeAlphabet[int(b)%len(codeAlphabet)]
	}
	return string(code[:])
}

// drawRoom returns the code of a new room, and that room.
func (s *service) drawRoom(kind string) (code string, room troupe.Ref) {
	return private.DrawAvailable(s.documents(), func() (string, troupe.Ref) {
		code := newCode()
		return code, troupe.Name(kind, keyOfCode(code))
	})
}

func (s *service) drawPartyCode() string {
	code, _ := private.DrawAvailable(s.documents(), func() (string, troupe.Ref) {
		code := newCode()
		return code, troupe.Name(partyKind, code)
	})
	return code
}

// keyRounds raises the work of finding the code of a key to 2^60 hashes.
const keyRounds = 1 << 10

// keyOfCode returns the key of the room that has a code. Spectators learn the key, and cannot derive the code from it.
func keyOfCode(code string) string {
	sum := sha256.Sum256([]byte(code))
	for range keyRounds - 1 {
		sum = sha256.Sum256(sum[:])
	}
	return base32.StdEncoding.EncodeToString(sum[:15])
}

// parseCode returns the code that a player has typed or pasted, and reports whether it has the right form.
func parseCode(typed string) (code string, valid bool) {
	code = strings.Map(codeCharacter, typed)
	return code, len(code) == codeLength && strings.Trim(code, codeAlphabet) == ""
}

// codeCharacter returns the character of codeAlphabet that c stands for, or -1 for a separator.
func codeCharacter(c rune) rune {
	if c >= '！' && c <= '～' { // the full-width forms of East Asian keyboards
		c -= '！' - '!'
	}
	isLongVowelMark := c == 'ー' || c == 'ｰ' // Japanese keyboards write it for the hyphen
	if isLongVowelMark || unicode.In(c, unicode.White_Space, unicode.Punct, unicode.Symbol, unicode.Cf) {
		return -1
	}
	c = unicode.ToUpper(c)
	switch c {
	case 'O':
		return '0'
	case 'I', 'L':
		return '1'
	default:
		return c
	}
}

// attemptLimit counts a player's attempts of one kind. The zero value has counted none.
type attemptLimit struct {
	bucket tokenbucket.Bucket
}

func (l *attemptLimit) allows() bool {
	return l.bucket.Wait(tokenbucket.Now(), 1, tokenbucket.Every(attemptEvery), attemptBurst) == 0
}

func (l *attemptLimit) count() {
	l.bucket.Take(tokenbucket.Now(), 1, tokenbucket.Every(attemptEvery), attemptBurst)
}
