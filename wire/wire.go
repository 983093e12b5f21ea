// SPDX-License-Identifier: MIT

// Package wire holds the protobuf serialization primitives that the code from "troupe gen"
// calls; games do not import it.
//
// The encoding is proto3. docs/reference/serialization.md maps Go types to proto types. Actors without
// generated code produce the same bytes by reflection. Three rules hold everywhere:
//
//   - Appending cannot fail. A value without an encoding (invalid UTF-8, a cyclic value, a
//     proto.Message that does not marshal) is written in a form that every decoder refuses; see
//     AppendRefused. The sender gets an error. The value never silently becomes zero. Only
//     clients accept invalid UTF-8, as U+FFFD.
//   - Parsing never panics and never keeps a reference to the input. It allocates at most the
//     size of the decoded elements. Each element takes at least one byte (a scalar) or two
//     bytes (all others) of input.
//   - Unknown fields are skipped. A known field with another wire type, a number that does not
//     fit, and nesting deeper than MaxDepth are errors.
package wire

import (
	"errors"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// MaxDepth is how deep messages may be nested, the outermost counting as 1.
const MaxDepth = 64

// MaxBytes is the largest message that any decoder accepts. Nodes have smaller
// caps of their own.
const MaxBytes = 256 << 20

// The reasons for which a decoder refuses its input, for errors.Is.
var (
	ErrTruncated = errors.New("wire: message is truncated")
	ErrVarint    = errors.New("wire: varint overflows 64 bits")
	ErrTag       = errors.New("wire: invalid field tag")
	ErrType      = errors.New("wire: field has another wire type")
	ErrRange     = errors.New("wire: number out of range")
	ErrUTF8      = errors.New("wire: string is not valid UTF-8")
	ErrDepth     = errors.New("wire: message is nested too deeply")
	ErrTooLarge  = errors.New("wire: message is too large")
	ErrLength    = errors.New("wire: wrong number of elements for an array")
	ErrRefused   = errors.New("wire: the sender could not encode this field")
)

// FieldError is the error of a decoder. Field is the path from the outermost
// message: "playerBuyArgs.Item.Price".
type FieldError struct {
	Field string
	Err   error
}

// Error returns "field: cause".
func (e *FieldError) Error() string { return e.Field + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e *FieldError) Unwrap() error { return e.Err }

// InField wraps err with the name of the field in which it occurred. A nil err stays nil.
func InField(field string, err error) error {
	if err == nil {
		return nil
	}
	if inner, ok := errors.AsType[*FieldError](err); ok {
		// The inner type's name is clear from the outer field.
		_, rest, _ := strings.Cut(inner.Field, ".")
		return &FieldError{Field: field + "." + rest, Err: inner.Err}
	}
	return &FieldError{Field: field, Err: err}
}

// Error returns the error for n, the negative result of a consuming function.
func Error(n int) error {
	switch n {
	case badTruncated:
		return ErrTruncated
	case badVarint:
		return ErrVarint
	case badTag:
		return ErrTag
	case badUTF8:
		return ErrUTF8
	case badRange:
		return ErrRange
	case badLength:
		return ErrLength
	}
	return fmt.Errorf("%w: %w", ErrTag, protowire.ParseError(n))
}

// The negative results of consuming functions. They are below protowire's.
const (
	badTruncated = -100 - iota
	badVarint
	badTag
	badUTF8
	badRange
	badLength
	badType // a known field has another wire type
)

// WrongType returns the error for a known field that arrived with tag's wire
// type instead of its own.
func WrongType(tag uint64) error {
	if tag&7 == refusedType {
		return ErrRefused
	}
	return ErrType
}

// refusedType is one of the two wire types that protobuf does not define, so
// that every decoder refuses a field that carries it.
const refusedType = 6

// AppendRefused appends field num in a form that every decoder refuses.
func AppendRefused(b []byte, num int32) []byte {
	return AppendVarint(b, uint64(num)<<3|refusedType)
}
