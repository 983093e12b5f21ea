// SPDX-License-Identifier: MIT

package orm

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm/internal/codec"
)

// Type is a document type: a Go struct, its table, its version and the upgrades from older
// versions. Create it with Document. It is immutable.
type Type struct {
	name     string
	goType   reflect.Type
	version  int
	upgrades map[int]upgrade
	// shortLived is set by ShortLived. DB.shortLived also has the types that parts have marked.
	shortLived bool
	// flushEvery is set by FlushEvery, and 0 otherwise.
	flushEvery time.Duration
	// hasCaches reports that a field that is not stored refers to memory.
	hasCaches bool

	plan      *shadow.Plan
	snapshots *shadow.Snapshots
	codec     *codec.Codec
	table     *Table
	indexes   []indexField
	marked    []markedField
	records   *Table       // nil unless there are marked fields
	size      atomic.Int64 // of the last encoded document; sizes the next buffer

	// For upgrades: the plan of Outbox, and the stored names that lead to the type's own, if any.
	outboxPlan *shadow.Plan
	outboxPath []string

	err error // reported by Open
	// scanRows is the limit of the next query of DB.scan, or 0 before the first result.
	scanRows atomic.Int64
}

// TypeOption is an option of Document.
type TypeOption func(*Type)

// Version sets the version of the type, 1 or more. Raise it whenever a stored
// document would no longer decode, or would mean something else. Adding a field needs
// no new version, and neither does a rename or removal that a tag declares; see Document.
// Defaults to 1.
func Version(n int) TypeOption { return func(t *Type) { t.version = n } }

// compilePlan returns the plan of a struct type. name is the document type's
// name in error texts.
func compilePlan(name string, t reflect.Type) (*shadow.Plan, error) {
	p, err := codec.Compile(t)
	if bad, ok := errors.AsType[*shadow.TypeError](err); ok {
		return nil, &FieldError{Type: name, Path: bad.Path, Problem: bad.Problem, Err: ErrType}
	}
	return p, err
}

// Document declares the document type T, stored in the table with the given name. A name has
// lower-case letters, digits and underscores, and at most 40 bytes. Pass the result to Open, which
// reports errors in the type.
//
// Supported field types are booleans, integers, floats, strings, []byte, time.Time and
// time.Duration, and, recursively, structs, arrays, slices, pointers and maps (with string or
// integer keys) of these. Fields must be exported or tagged `orm:"-"`. Two pointers to one value
// are loaded as two values.
//
// Tags declare that a stored field was renamed or removed. See docs/guides/data/migration.md.
//
//	Gold int64    `orm:"was=Copper"`
//	_    struct{} `orm:"removed=Title"`
func Document[T any](name string, options ...TypeOption) *Type {
	return newType(name, reflect.TypeFor[T](), options)
}

func newType(name string, goType reflect.Type, options []TypeOption) *Type {
	t := &Type{
		name: name, goType: goType, version: 1,
		upgrades: make(map[int]upgrade), codec: new(codec.Codec),
	}
	var err error
	if t.plan, err = compilePlan(name, t.goType); err != nil {
		t.fail(err)
		return t
	}
	t.outboxPath = outboxPathOf(t.plan)
	t.outboxPlan, err = compilePlan(name, reflect.TypeFor[Outbox]())
	t.fail(err)
	for _, option := range options {
		option(t)
	}
	t.fail(t.validate())
	t.fail(t.makeTable())
	t.fail(t.findMarked())
	t.fail(t.checkShortLived())
	t.hasCaches = t.plan.HasUnstoredMemory()
	if offset, _, ok := t.outbox(); ok { // the mailer has the original of that field
		t.snapshots = t.plan.Snapshots(offset, unsafe.Sizeof(Outbox{}))
	} else {
		t.snapshots = t.plan.Snapshots(0, 0)
	}
	return t
}

// isLibrary reports whether the type belongs to one of troupe's packages.
func (t *Type) isLibrary() bool { return strings.HasPrefix(t.name, "troupe_") }

// Name returns the name given to Document.
func (t *Type) Name() string { return t.name }

// Table returns the table of the type, for tools and tests that talk to a
// Store. It is nil when the type is invalid.
func (t *Type) Table() *Table { return t.table }

// setZero clears the document at an address.
func (t *Type) setZero(data unsafe.Pointer) { reflect.NewAt(t.goType, data).Elem().SetZero() }

func (t *Type) fail(err error) {
	if t.err == nil {
		t.err = err
	}
}

func (t *Type) validate() error {
	if t.name == "" || len(t.name) > 40 || strings.Trim(t.name, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
		return fmt.Errorf("%w: document name %q: want 1 to 40 of a-z, 0-9, _", ErrConfig, t.name)
	}
	if t.version < 1 {
		return fmt.Errorf("%w: %s: version %d is less than 1", ErrConfig, t.name, t.version)
	}
	for from := range t.upgrades {
		if from < 1 || from >= t.version {
			return fmt.Errorf("%w: %s: upgrade from version %d, but the type has version %d",
				ErrConfig, t.name, from, t.version)
		}
	}
	return nil
}

// encode returns the document at ptr in its stored form.
func (t *Type) encode(ptr unsafe.Pointer) ([]byte, error) {
	last := int(t.size.Load())
	data, err := encodeFrom(t.name, t.plan, t.codec, make([]byte, 0, last+last/16+64), ptr)
	if err == nil {
		t.size.Store(int64(len(data)))
	}
	return data, err
}

// decode reads a stored document into the zero value at ptr, through the upgrades if it is old. A
// document of the current version may have members that the type has no field for.
func (t *Type) decode(schema int, data []byte, ptr unsafe.Pointer) (codec.Skipped, error) {
	if schema != t.version {
		return codec.Skipped{}, t.decodeStrictly(schema, data, ptr)
	}
	skipped, bad := t.codec.DecodeDocument(data, t.plan, ptr)
	if bad != nil {
		return codec.Skipped{}, fieldError(t.name, ErrData, bad)
	}
	return skipped, nil
}

// decodeStrictly is decode that refuses unknown members.
func (t *Type) decodeStrictly(schema int, data []byte, ptr unsafe.Pointer) error {
	switch {
	case schema > t.version:
		return fmt.Errorf("%w: %s: stored version %d, this program supports up to %d",
			ErrNewer, t.name, schema, t.version)
	case schema < t.version:
		return t.decodeOlder(schema, data, ptr, runUpgrade)
	}
	return decodeInto(t.name, t.plan, t.codec, data, ptr)
}

func encodeFrom(name string, p *shadow.Plan, c *codec.Codec, buf []byte, ptr unsafe.Pointer) ([]byte, error) {
	data, bad := c.Append(buf, p, ptr)
	if bad != nil {
		return buf, fieldError(name, ErrValue, bad)
	}
	return data, nil
}

func decodeInto(name string, p *shadow.Plan, c *codec.Codec, data []byte, ptr unsafe.Pointer) error {
	if bad := c.Decode(data, p, ptr); bad != nil {
		return fieldError(name, ErrData, bad)
	}
	return nil
}

func fieldError(name string, sentinel error, bad *codec.Error) error {
	return &FieldError{Type: name, Path: strings.TrimPrefix(bad.Path, "."), Problem: bad.Problem, Err: sentinel}
}
