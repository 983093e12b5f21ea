// SPDX-License-Identifier: MIT

package codec

import (
	"bytes"
	"fmt"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
	"unsafe"
)

// scanner reads JSON tokens. It knows the grammar but no types.
type scanner struct {
	data []byte
	pos  int
}

func (s *scanner) fail(format string, args ...any) *Error {
	return refuse("at byte %d: %s", s.pos, fmt.Sprintf(format, args...))
}

// peek skips white space and returns the next byte, or 0 at the end.
func (s *scanner) peek() byte {
	for s.pos < len(s.data) {
		switch c := s.data[s.pos]; c {
		case ' ', '\t', '\n', '\r':
			s.pos++
		default:
			return c
		}
	}
	return 0
}

// accept consumes c if it is next.
func (s *scanner) accept(c byte) bool {
	if s.peek() != c {
		return false
	}
	s.pos++
	return true
}

func (s *scanner) expect(c byte) *Error {
	if !s.accept(c) {
		return s.fail("expected %q", string(rune(c)))
	}
	return nil
}

// word consumes a literal such as null if it is next.
func (s *scanner) word(w string) bool {
	s.peek()
	if len(s.data)-s.pos < len(w) || string(s.data[s.pos:s.pos+len(w)]) != w {
		return false
	}
	s.pos += len(w)
	return true
}

// prefix consumes p if it is next, without white space before it.
func (s *scanner) prefix(p []byte) bool {
	if len(s.data)-s.pos < len(p) || string(s.data[s.pos:s.pos+len(p)]) != string(p) {
		return false
	}
	s.pos += len(p)
	return true
}

// maxShortDigits is how many digits always fit into an int64.
const maxShortDigits = 18

// integer is the fast path for plain integers. It consumes nothing and reports
// false for input that needs number: white space, fractions, exponents, more
// than maxShortDigits digits, -0 and syntax errors.
func (s *scanner) integer() (v int64, ok bool) {
	rest := s.data[s.pos:]
	start := 0
	if len(rest) > 0 && rest[0] == '-' {
		start = 1
	}
	i := start
	for ; i < len(rest) && rest[i]-'0' <= 9; i++ {
		v = 10*v + int64(rest[i]-'0') // can overflow only with too many digits, which is checked below
	}
	n := i - start
	if n == 0 || n > maxShortDigits || rest[start] == '0' && i > 1 {
		return 0, false
	}
	if i == len(rest) || rest[i] != ',' && rest[i] != '}' && rest[i] != ']' {
		return 0, false
	}
	s.pos += i
	if start == 1 {
		v = -v
	}
	return v, true
}

// number returns the bytes of a number. Their grammar is checked.
func (s *scanner) number() ([]byte, *Error) {
	s.peek()
	start := s.pos
	s.skip('-')
	if !s.skip('0') && s.digits() == 0 {
		return nil, s.fail("expected a number")
	}
	if s.skip('.') && s.digits() == 0 {
		return nil, s.fail("expected digits after the decimal point")
	}
	if s.skip('e') || s.skip('E') {
		if !s.skip('+') {
			s.skip('-')
		}
		if s.digits() == 0 {
			return nil, s.fail("expected digits in the exponent")
		}
	}
	return s.data[start:s.pos], nil
}

func (s *scanner) skip(c byte) bool {
	if s.pos < len(s.data) && s.data[s.pos] == c {
		s.pos++
		return true
	}
	return false
}

func (s *scanner) digits() int {
	start := s.pos
	for s.pos < len(s.data) && s.data[s.pos]-'0' <= 9 {
		s.pos++
	}
	return s.pos - start
}

// text returns the bytes of a string. They may alias the input or buf.
func (s *scanner) text(buf []byte) ([]byte, *Error) {
	if bad := s.expect('"'); bad != nil {
		return nil, bad
	}
	start := s.pos
	if n := bytes.IndexByte(s.data[start:], '"'); n >= 0 {
		if out := s.data[start : start+n]; isPlain(unsafe.String(unsafe.SliceData(out), n)) {
			s.pos += n + 1
			return out, nil
		}
	}
	for s.pos < len(s.data) {
		switch c := s.data[s.pos]; {
		case c == '"':
			out := s.data[start:s.pos]
			s.pos++
			return s.whole(out)
		case c == '\\':
			return s.escaped(append(buf[:0], s.data[start:s.pos]...))
		case c < ' ':
			return nil, s.fail("control character in a string")
		}
		s.pos++
	}
	return nil, s.fail("unterminated string")
}

// whole validates the text of a string, and reverses the encoding of Storable.
func (s *scanner) whole(text []byte) ([]byte, *Error) {
	if !utf8.Valid(text) {
		return nil, s.fail("string is not UTF-8")
	}
	if bytes.HasPrefix(text, []byte(brokenMark)) {
		if original, ok := restore(string(text)); ok {
			return []byte(original), nil
		}
	}
	return text, nil
}

// escaped continues a string from its first backslash.
func (s *scanner) escaped(out []byte) ([]byte, *Error) {
	for s.pos < len(s.data) {
		c := s.data[s.pos]
		s.pos++
		switch {
		case c == '"':
			return s.whole(out)
		case c < ' ':
			return nil, s.fail("control character in a string")
		case c != '\\':
			out = append(out, c)
			continue
		}
		var bad *Error
		if out, bad = s.escape(out); bad != nil {
			return nil, bad
		}
	}
	return nil, s.fail("unterminated string")
}

func (s *scanner) escape(out []byte) ([]byte, *Error) {
	if s.pos >= len(s.data) {
		return nil, s.fail("unterminated string")
	}
	c := s.data[s.pos]
	s.pos++
	switch c {
	case '"', '\\', '/':
		return append(out, c), nil
	case 'n':
		return append(out, '\n'), nil
	case 't':
		return append(out, '\t'), nil
	case 'r':
		return append(out, '\r'), nil
	case 'b':
		return append(out, '\b'), nil
	case 'f':
		return append(out, '\f'), nil
	case 'u':
		r, ok := s.hex()
		if ok && utf16.IsSurrogate(r) {
			second, paired := rune(0), s.skip('\\') && s.skip('u')
			if paired {
				second, paired = s.hex()
			}
			r = utf16.DecodeRune(r, second)
			ok = paired && r != utf8.RuneError
		}
		if !ok {
			return nil, s.fail("bad \\u escape")
		}
		return utf8.AppendRune(out, r), nil
	}
	return nil, s.fail("unknown escape \\%c", c)
}

func (s *scanner) hex() (rune, bool) {
	if len(s.data)-s.pos < 4 {
		return 0, false
	}
	v, err := strconv.ParseUint(string(s.data[s.pos:s.pos+4]), 16, 16)
	s.pos += 4
	return rune(v), err == nil
}

// A Part is a member of a JSON object or an element of an array.
type Part struct {
	Name   string // empty for an element
	Prefix []byte // the encoded name and its colon
	Value  []byte
}

// Split returns the parts of a valid object or array, and none for another value.
func Split(data []byte) (parts []Part) {
	s := scanner{data: data}
	_ = s.parts(0, func(p Part) { parts = append(parts, p) }) // fails only for other values
	return parts
}

// Members is Split for unchecked input: it returns nil unless data is one valid object.
func Members(data []byte) (members []Part) {
	s := scanner{data: data}
	if s.peek() != '{' {
		return nil
	}
	bad := s.parts(0, func(member Part) { members = append(members, member) })
	if bad != nil || s.peek() != 0 || s.pos < len(data) {
		return nil
	}
	return members
}

// parts consumes an object or an array and calls each, which may be nil, for every part.
func (s *scanner) parts(depth int, each func(Part)) *Error {
	end := byte('}')
	if s.accept('[') {
		end = ']'
	} else if bad := s.expect('{'); bad != nil {
		return bad
	}
	for first := true; !s.accept(end); first = false {
		if !first {
			if bad := s.expect(','); bad != nil {
				return bad
			}
		}
		s.peek()
		start := s.pos
		var name []byte
		if end == '}' {
			var bad *Error
			if name, bad = s.text(nil); bad == nil {
				bad = s.expect(':')
			}
			if bad != nil {
				return bad
			}
		}
		prefix := s.data[start:s.pos]
		s.peek()
		start = s.pos
		if bad := s.skipValue(depth + 1); bad != nil {
			return bad
		}
		if each != nil {
			each(Part{string(name), prefix, s.data[start:s.pos]})
		}
	}
	return nil
}

// maxSkipDepth bounds the nesting of a skipped value. It is more than maxDepth, which does not
// count structs.
const maxSkipDepth = 100 * maxDepth

// skipValue consumes any value and checks its grammar.
func (s *scanner) skipValue(depth int) (bad *Error) {
	switch c := s.peek(); {
	case depth > maxSkipDepth:
		bad = s.fail("nested more than %d deep", maxSkipDepth)
	case c == '{' || c == '[':
		bad = s.parts(depth, nil)
	case c == '"':
		_, bad = s.text(nil)
	case !s.word("null") && !s.word("true") && !s.word("false"):
		_, bad = s.number()
	}
	return bad
}
