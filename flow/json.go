// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/troupe-go/troupe/internal/userfile"
)

// value is a JSON value with its line, keys in their order, and numbers as written.
type value struct {
	line int
	kind byte // { [ " 0 t n
	text string
	keys []string
	vals []*value
}

// maxDepth bounds how deeply boxes may lie in each other.
const maxDepth = 64

// readJSON parses text. It accepts a byte order mark and Windows line endings, and gives specific
// errors for common problems such as unresolved merge conflicts.
func readJSON(text []byte) (*value, error) {
	if len(text) > MaxBytes {
		return nil, fmt.Errorf("the chart has %d bytes, but the limit is %d", len(text), MaxBytes)
	}
	if len(text) == 0 {
		return nil, errors.New("the file is empty, too large or unreadable")
	}
	text, err := userfile.Decode(text, nil)
	if err != nil {
		return nil, err
	}
	for n, line := range bytes.Split(text, []byte("\n")) {
		if bytes.HasPrefix(line, []byte("<<<<<<<")) || bytes.HasPrefix(line, []byte(">>>>>>>")) {
			return nil, fmt.Errorf("line %d: unresolved merge conflict", n+1)
		}
	}
	text = fixCommas(text)
	r := reader{text: text, dec: json.NewDecoder(bytes.NewReader(text))}
	r.dec.UseNumber()
	v, err := r.next(0)
	if err == nil {
		if _, more := r.dec.Token(); more != io.EOF {
			err = errors.New("unexpected text after the end of the chart")
		}
	}
	if err != nil {
		return nil, r.withLine(err)
	}
	return v, nil
}

// withLine adds its line to an error of reading.
func (r *reader) withLine(err error) error {
	at := r.dec.InputOffset()
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		// The offsets of Decoder.Token differ between Go releases.
		if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(r.text, new(json.RawMessage))); ok {
			err, at = syntax, max(syntax.Offset-1, 0)
		}
	}
	truncated := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || strings.HasPrefix(err.Error(), "unexpected end")
	if truncated {
		err, at = errors.New("unexpected end of file"), int64(len(bytes.TrimRight(r.text, " \t\r\n")))
	}
	return fmt.Errorf("line %d: %w", r.lineAt(at), err)
}

// fixCommas adds missing commas and removes extra ones between the elements of a list. Union
// merges in git and deleted lines cause such errors, and the correction is unambiguous. Line
// numbers do not change.
func fixCommas(text []byte) []byte {
	var out, open []byte // open is the stack of enclosing brackets
	last, quoted, escaped := byte(0), false, false
	comma := -1 // index in out of the last comma, which may turn out to be extra
	for _, c := range text {
		switch {
		case escaped:
			escaped = false
		case quoted:
			escaped, quoted = c == '\\', c != '"'
		case c == ' ' || c == '\t' || c == '\r' || c == '\n':
			out = append(out, c)
			continue
		default:
			quoted = c == '"'
			inList := len(open) > 0 && open[len(open)-1] == '['
			switch {
			case inList && c == ',' && (last == '[' || last == ','):
				c = ' '
			case inList && c == ']' && last == ',':
				out[comma] = ' '
			case inList && c == '{' && last == '}':
				out = append(out, ',')
			}
			switch c {
			case ' ': // the comma was removed
				out = append(out, c)
				continue
			case ',':
				comma = len(out)
			case '[', '{':
				open = append(open, c)
			case ']', '}':
				open = open[:max(0, len(open)-1)]
			}
			last = c
		}
		out = append(out, c)
	}
	return out
}

type reader struct {
	text []byte
	dec  *json.Decoder
	seen int64 // the offset up to which lines are counted
	line int   // the number of newlines before seen
}

func (r *reader) lineAt(offset int64) int {
	offset = min(offset, int64(len(r.text)))
	if offset < r.seen {
		return bytes.Count(r.text[:offset], []byte("\n")) + 1
	}
	r.line += bytes.Count(r.text[r.seen:offset], []byte("\n"))
	r.seen = offset
	return r.line + 1
}

func (r *reader) next(depth int) (*value, error) {
	if depth > 4*maxDepth {
		return nil, fmt.Errorf("boxes are nested more than %d levels deep", maxDepth)
	}
	token, err := r.dec.Token()
	if err != nil {
		return nil, err
	}
	v := &value{line: r.lineAt(r.dec.InputOffset())}
	switch token := token.(type) {
	case json.Delim:
		v.kind = byte(token)
		for r.dec.More() {
			if v.kind == '{' {
				key, err := r.dec.Token()
				if err != nil {
					return nil, err
				}
				v.keys = append(v.keys, key.(string)) //nolint:forcetypeassert // the decoder has no other keys
			}
			inner, err := r.next(depth + 1)
			if err != nil {
				return nil, err
			}
			v.vals = append(v.vals, inner)
		}
		_, err = r.dec.Token() // the end
		return v, err
	case string:
		v.kind, v.text = '"', token
	case json.Number:
		v.kind, v.text = '0', token.String()
	case bool:
		v.kind, v.text = 't', fmt.Sprint(token)
	default:
		v.kind = 'n'
	}
	return v, nil
}

// each calls f for the non-null fields of an object, with lower-case keys. A duplicate key is an
// error, although JSON allows it.
func (v *value) each(f func(key string, v *value) error) error {
	if v.kind != '{' {
		return fmt.Errorf("line %d: expected an object in {...}", v.line)
	}
	seen := make(map[string]bool, len(v.keys))
	for i, key := range v.keys {
		small := strings.ToLower(strings.TrimSpace(key))
		if seen[small] {
			return fmt.Errorf("line %d: duplicate key %q", v.vals[i].line, key)
		}
		seen[small] = true
		if v.vals[i].kind == 'n' {
			continue // null is as good as absent
		}
		if err := f(small, v.vals[i]); err != nil {
			return err
		}
	}
	return nil
}

func (v *value) string() (string, error) {
	if v.kind != '"' {
		return "", fmt.Errorf("line %d: expected a string in quotes", v.line)
	}
	return v.text, nil
}
