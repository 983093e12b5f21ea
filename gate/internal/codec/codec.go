// SPDX-License-Identifier: MIT

// Package codec encodes and decodes the gateway's messages between nodes without reflection. It produces the
// bytes of package internal/wire. One function per struct serves both directions:
//
//	func (f *Fence) code(c codec.Coder) {
//		for c.Next() {
//			codec.Number(&c, 1, &f.Generation)
//			codec.Number(&c, 2, &f.Epoch)
//		}
//	}
//
// To encode, the loop runs once, and must name the fields in the order of their numbers. To decode, it runs
// once for each field of the input. Unknown fields are skipped.
package codec

import (
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe/wire"
)

// The wire types.
const (
	varint    = 0
	delimited = 2
)

var errNotUTF8 = errors.New("a string is not valid UTF-8")

// A Result is the outcome of a Coder and of its nested Coders.
type Result struct {
	// Bytes is the buffer to which an encoder appends.
	Bytes []byte
	// Err is the first error of a decoder.
	Err error
	// Names is used and extended by a decoder. It may be nil.
	Names Names
}

type mode uint8

const (
	finished mode = iota
	decoding
	beforeEncoding
	encoding
)

// A Coder encodes or decodes one struct. The zero value does nothing.
type Coder struct {
	result *Result
	mode   mode

	// An encoder of a nested struct has the positions of its tag and of its length. length is 0 otherwise.
	start, length int
	omitEmpty     bool

	// A decoder has the rest of its input, and the current field.
	rest    []byte
	tag     uint64
	value   uint64
	content []byte
}

// Encoder returns a Coder that appends to r.Bytes.
func Encoder(r *Result) Coder { return Coder{result: r, mode: beforeEncoding} }

// Decoder returns a Coder that reads b. Decoded byte slices are parts of b.
func Decoder(r *Result, b []byte) Coder { return Coder{result: r, mode: decoding, rest: b} }

// Next reports whether the caller must name its fields again.
func (c *Coder) Next() bool {
	switch c.mode {
	case decoding:
		return len(c.rest) > 0 && c.result.Err == nil && c.read()
	case beforeEncoding:
		c.mode = encoding
		return true
	case encoding:
		c.mode = finished
		c.close()
	case finished:
	}
	return false
}

func (c *Coder) read() bool {
	var next int
	c.tag, c.value, next = wire.Next(c.rest, 0)
	switch {
	case next < 0:
	case c.tag&7 == delimited:
		c.content, next = wire.BytesAt(c.rest, next)
	default:
		next = wire.SkipAt(c.rest, next, c.tag, 0)
	}
	if next < 0 {
		c.fail(next)
		return false
	}
	c.rest = c.rest[next:]
	return true
}

func (c *Coder) close() {
	switch r := c.result; {
	case c.length == 0:
	case c.omitEmpty && len(r.Bytes) == c.length+1:
		r.Bytes = r.Bytes[:c.start]
	default:
		r.Bytes = wire.Close(r.Bytes, c.length)
	}
}

func (c *Coder) fail(code int) { c.result.Err = wire.Cause(c.tag, code) }

// At reports whether c decodes, and its current field has that number.
func (c *Coder) At(field uint64) bool { return c.tag>>3 == field }

// has is At, and fails if the field has another wire type.
func (c *Coder) has(field, wireType uint64) bool {
	if c.At(field) && c.tag&7 != wireType {
		c.fail(wire.BadType)
	}
	return c.tag == field<<3|wireType
}

// tagged returns the output with a tag appended.
func (c *Coder) tagged(field, wireType uint64) []byte {
	return wire.AppendVarint(c.result.Bytes, field<<3|wireType)
}

// Number codes an integer.
func Number[T wire.Signed | wire.Unsigned](c *Coder, field uint64, v *T) {
	switch {
	case c.mode == encoding && *v != 0:
		c.result.Bytes = wire.AppendVarint(c.tagged(field, varint), uint64(*v))
	case !c.has(field, varint):
	case uint64(T(c.value)) != c.value:
		c.fail(wire.BadRange)
	default:
		*v = T(c.value)
	}
}

// Bool codes a boolean.
func (c *Coder) Bool(field uint64, v *bool) {
	switch {
	case c.mode == encoding && *v:
		c.result.Bytes = append(c.tagged(field, varint), 1)
	case c.has(field, varint):
		*v = c.value != 0
	}
}

// Text codes a string.
func (c *Coder) Text(field uint64, v *string) {
	switch {
	case c.mode == encoding && *v != "":
		c.result.Bytes = wire.AppendString(c.tagged(field, delimited), *v)
	case !c.has(field, delimited):
	case !utf8.Valid(c.content):
		c.result.Err = errNotUTF8
	default:
		*v = c.result.Names.of(c.content)
	}
}

// Bytes codes a byte slice.
func (c *Coder) Bytes(field uint64, v *[]byte) {
	switch {
	case c.mode == encoding && len(*v) > 0:
		c.result.Bytes = wire.AppendBytes(c.tagged(field, delimited), *v)
	case c.has(field, delimited):
		*v = c.content
	}
}

// Numbers codes a packed list. A decoder appends to it.
func (c *Coder) Numbers(field uint64, v *[]uint64) {
	switch {
	case c.mode == encoding:
		list := c.Struct(field)
		for _, n := range *v {
			c.result.Bytes = wire.AppendVarint(c.result.Bytes, n)
		}
		list.close()
	case c.has(field, delimited):
		*v = slices.Grow(*v, wire.CountVarints(c.content))
		for at := 0; at < len(c.content); {
			n, next := wire.VarintAt(c.content, at)
			if next < 0 {
				c.fail(next)
				return
			}
			*v, at = append(*v, n), next
		}
	}
}

// Duration codes a google.protobuf.Duration.
func (c *Coder) Duration(field uint64, v *time.Duration) {
	switch {
	case c.mode == encoding && *v != 0:
		c.result.Bytes = wire.AppendDuration(c.tagged(field, delimited), *v)
	case c.has(field, delimited):
		*v, c.result.Err = wire.Duration(c.content, *v)
	}
}

// Struct returns the Coder of a nested struct, which is omitted if it is empty.
func (c *Coder) Struct(field uint64) Coder {
	nested := c.Element(field)
	nested.omitEmpty = true
	return nested
}

// Element returns the Coder of a struct for which Pointer is true, or that List has returned.
func (c *Coder) Element(field uint64) Coder {
	switch r := c.result; {
	case c.mode == encoding:
		start := len(r.Bytes)
		r.Bytes = append(c.tagged(field, delimited), 0)
		return Coder{result: r, mode: beforeEncoding, start: start, length: len(r.Bytes) - 1}
	case c.has(field, delimited):
		return Decoder(r, c.content)
	}
	return Coder{}
}

// Pointer reports whether the caller must code *v. A decoder allocates *v if it is nil.
func Pointer[T any](c *Coder, field uint64, v **T) bool {
	if c.At(field) && *v == nil {
		*v = new(T)
	}
	return c.At(field) || c.mode == encoding && *v != nil
}

// List returns the elements that the caller must code. A decoder extends the list by one element. It does
// not clear an element within the list's capacity.
func List[T any](c *Coder, field uint64, v *[]T) []T {
	switch n := len(*v); {
	case c.mode == encoding:
		return *v
	case c.At(field):
		*v = slices.Grow(*v, 1)[:n+1]
		return (*v)[n:]
	}
	return nil
}

// Names has recently decoded strings, so that the name of a sender is not allocated for each message.
type Names map[string]string

const (
	maxNames     = 4096
	maxNameBytes = 128
)

func (names Names) of(b []byte) string {
	if name, known := names[string(b)]; known {
		return name
	}
	if len(names) == maxNames {
		clear(names)
	}
	name := string(b)
	if names != nil && len(name) <= maxNameBytes {
		names[name] = name
	}
	return name
}
