// SPDX-License-Identifier: MIT

package journal

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"
	"unicode/utf8"
)

// EncodeRecord returns what encoding/json writes without HTML escapes, because people read and search the
// values. It needs no reflection. The years of the times must be 0 to 9999, and the values of the
// changes must be compact JSON.
func EncodeRecord(r *Record) []byte {
	var room [1024]byte
	b := appendTime(append(room[:0], `{"time":`...), r.Time)
	b = appendString(append(b, `,"cause":`...), r.Cause)
	b = appendOptional(b, `,"handler":`, r.Handler)
	b = appendOptional(b, `,"reason":`, r.Reason)
	b = appendOptional(b, `,"from":`, r.From)
	b = appendStrings(b, `,"with":[`, r.With)
	for i, m := range r.Sent {
		b = appendString(append(beginElement(b, `,"sent":[`, i), `{"to":`...), m.To)
		b = appendString(append(b, `,"handler":`...), m.Handler)
		b = append(b, "}]"...)
	}
	b = appendStrings(b, `,"skipped":[`, r.Skipped)
	if r.Merged != 0 {
		b = strconv.AppendInt(append(b, `,"merged":`...), int64(r.Merged), 10)
	}
	if !r.Since.IsZero() {
		b = appendTime(append(b, `,"since":`...), r.Since)
	}
	if r.Deleted {
		b = append(b, `,"deleted":true`...)
	}
	for i := range r.Changes {
		b = append(r.Changes[i].appendJSON(beginElement(b, `,"changes":[`, i)), ']')
	}
	for i, m := range r.Items {
		b = appendString(append(beginElement(b, `,"items":[`, i), `{"item":`...), m.Item)
		b = appendString(append(b, `,"move":`...), m.Move)
		b = appendString(append(b, `,"path":`...), m.Path)
		b = append(b, "}]"...)
	}
	b = appendOptional(b, `,"action":`, r.Action)
	b = appendOptional(b, `,"owner":`, r.Owner)
	b = appendOptional(b, `,"was":`, r.Was)
	b = appendOptional(b, `,"is":`, r.Is)
	return bytes.Clone(append(b, '}'))
}

func (c *Change) appendJSON(b []byte) []byte {
	b = appendString(append(b, `{"path":`...), c.Path)
	if len(c.Before) > 0 {
		b = append(append(b, `,"before":`...), c.Before...)
	}
	if len(c.After) > 0 {
		b = append(append(b, `,"after":`...), c.After...)
	}
	if c.Unpaired {
		b = append(b, `,"unpaired":true`...)
	}
	return append(b, '}')
}

// beginElement opens a list for element 0. For later ones it reopens the list, which the caller
// closes after each element.
func beginElement(b []byte, opening string, i int) []byte {
	if i == 0 {
		return append(b, opening...)
	}
	return append(b[:len(b)-1], ',')
}

func appendStrings(b []byte, opening string, list []string) []byte {
	for i, s := range list {
		b = append(appendString(beginElement(b, opening, i), s), ']')
	}
	return b
}

func appendOptional(b []byte, name, s string) []byte {
	if s == "" {
		return b
	}
	return appendString(append(b, name...), s)
}

func appendTime(b []byte, t time.Time) []byte {
	return append(t.AppendFormat(append(b, '"'), time.RFC3339Nano), '"')
}

func appendString(b []byte, s string) []byte {
	for i := range len(s) {
		c := s[i]
		printable := c >= ' ' && c < utf8.RuneSelf
		if !printable || c == '"' || c == '\\' {
			return append(b, escaped(s)...)
		}
	}
	return append(append(append(b, '"'), s...), '"')
}

func escaped(s string) []byte {
	var b bytes.Buffer
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false)
	_ = out.Encode(s) // every string can be encoded
	return bytes.TrimSpace(b.Bytes())
}
