// SPDX-License-Identifier: MIT

package userfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ByteOrderMark declares a file as UTF-8.
const ByteOrderMark = "\ufeff"

// Fault is the reason why bytes are not text.
type Fault uint8

// The faults of an EncodingError.
const (
	NotUTF8 Fault = iota
	HasNUL
	Damaged // in UTF-16 or in the named encoding
)

// EncodingError is the first fault of a text.
type EncodingError struct {
	Fault Fault
	Line  int // counted from 1
}

func (e *EncodingError) Error() string {
	switch e.Fault {
	case HasNUL:
		return fmt.Sprintf("line %d has a NUL character; remove it, or save the file as UTF-8", e.Line)
	case Damaged:
		return fmt.Sprintf("line %d has a damaged character; type it again, and save the file as UTF-8", e.Line)
	}
	return fmt.Sprintf("line %d is not UTF-8; save the file as UTF-8", e.Line)
}

// Decode returns text as UTF-8 without a byte order mark. Such a mark selects UTF-8 or UTF-16. Data without a mark
// is in the named encoding, or in UTF-8 for nil. The result may share the memory of data. Its error is an *EncodingError.
func Decode(data []byte, named encoding.Encoding) ([]byte, error) {
	text := data
	if named != nil || !utf8.Valid(data) { // large files in UTF-8 need no copy
		var unmarked transform.Transformer = transform.Nop
		if named != nil {
			unmarked = named.NewDecoder()
		}
		var err error
		text, _, err = transform.Bytes(transform.Chain(unicode.BOMOverride(unmarked), encoding.UTF8Validator), data)
		if err != nil {
			return nil, &EncodingError{NotUTF8, LineAfter(text)}
		}
	}
	// Decoders replace invalid bytes by U+FFFD. In UTF-8, that character is valid.
	wasConverted := !bytes.HasSuffix(data, text)
	if before, _, found := bytes.Cut(text, []byte("\ufffd")); found && wasConverted {
		return nil, &EncodingError{Damaged, LineAfter(before)}
	}
	if before, _, found := bytes.Cut(text, []byte{0}); found {
		return nil, &EncodingError{HasNUL, LineAfter(before)}
	}
	return bytes.TrimLeft(text, ByteOrderMark), nil
}

// LineAfter returns the line in which text ends, counted from 1. Lines end with LF, CRLF or CR.
func LineAfter(text []byte) int {
	return 1 + max(bytes.Count(text, []byte("\n")), bytes.Count(text, []byte("\r")))
}
