// SPDX-License-Identifier: MIT

// Package codec reads and writes the JSON in which package orm stores documents. The format is
// released: every version must read what an earlier one has written.
//
// Unlike encoding/json, the codec preserves NaN, invalid UTF-8 (text.go) and the names of time zones
// (zone.go). It also keeps the members that a newer version of a type has stored (unknown.go).
// It knows nothing about versions, upgrades or databases.
//
// A value is passed as a plan and a pointer. The plan is a result of Compile or a part of one, and the
// pointer must point to a value of the plan's type.
package codec

import (
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// A Codec encodes and decodes values, and caches their time zones. The zero value is ready for use.
// It is safe for concurrent use.
type Codec struct {
	zones zones
}

// Append appends the value at ptr to buf. It fails only if the value is nested too deeply, as in a cycle.
func (c *Codec) Append(buf []byte, p *shadow.Plan, ptr unsafe.Pointer) ([]byte, *Error) {
	e := encoder{buf: buf, zones: &c.zones}
	bad := e.encode(p, ptr)
	return e.buf, bad
}

// AppendPublic is Append without the secret fields.
func (c *Codec) AppendPublic(buf []byte, p *shadow.Plan, ptr unsafe.Pointer) ([]byte, *Error) {
	e := encoder{buf: buf, zones: &c.zones, public: true}
	bad := e.encode(p, ptr)
	return e.buf, bad
}

// Decode reads all of data into the zero value at ptr. It refuses a member that the type has no field
// for, unless the type declares that member as removed.
func (c *Codec) Decode(data []byte, p *shadow.Plan, ptr unsafe.Pointer) *Error {
	d := decoder{data: data, zones: &c.zones}
	return d.decodeAll(p, ptr)
}

// Skipped describes the members of a document that its type has no field for.
type Skipped struct {
	Present bool
	Unknown string // the first that is not declared as removed, as Type.Member
}

// DecodeLenient is Decode, but skips unknown members. If any are present, the caller must use
// KeepUnknown when it saves the value.
func (c *Codec) DecodeLenient(data []byte, p *shadow.Plan, ptr unsafe.Pointer) (Skipped, *Error) {
	d := decoder{data: data, zones: &c.zones, lenient: true}
	bad := d.decodeAll(p, ptr)
	return d.skipped, bad
}

// DecodeDocument is DecodeLenient, but refuses a document that has only unknown members.
func (c *Codec) DecodeDocument(data []byte, p *shadow.Plan, ptr unsafe.Pointer) (Skipped, *Error) {
	skipped, bad := c.DecodeLenient(data, p, ptr)
	if bad == nil && skipped.Unknown != "" && isForeign(p, data) {
		bad = refuse("the document has none of the type's fields, but %s: tag a renamed field with was=, or raise the version and add an upgrade", skipped.Unknown)
	}
	return skipped, bad
}

// Fits reports whether Decode accepts data, and whether a float would then be saved as another number.
func (c *Codec) Fits(data []byte, p *shadow.Plan) (fits, rounded bool) {
	d := decoder{data: data, zones: &c.zones, exact: true}
	bad := d.decodeAll(p, reflect.New(p.Type).UnsafePointer())
	return bad == nil, d.rounded
}

// KeyFits reports whether the name of a member is a valid map key of the integer type p.
func KeyFits(name string, p *shadow.Plan) bool {
	return parseNumber(p, reflect.New(p.Type).UnsafePointer(), name) == nil
}
