// SPDX-License-Identifier: MIT

package codec

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// maxDepth bounds nesting, so that a cycle of pointers is an error and not a
// stack overflow.
const maxDepth = 1000

// An encoder writes a document as JSON. The output is the same for equal
// documents: fields in the order of the type, map keys sorted. nil and empty
// slices and maps differ (null, [] or {}); integers are exact; floats have the
// shortest form that reads back to the same bits, or are "NaN", "Infinity" and
// "-Infinity"; []byte is base64. Every value has a form: one odd field must not keep all
// documents of an actor from being saved. Only nesting is refused, past maxDepth.
type encoder struct {
	buf   []byte
	depth int
	zones *zones
	// public leaves out secret fields.
	public bool
}

// encode appends the value at ptr to e.buf.
func (e *encoder) encode(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	switch p.Form {
	case shadow.FormBool:
		e.buf = strconv.AppendBool(e.buf, *(*bool)(ptr))
	case shadow.FormInt:
		e.buf = strconv.AppendInt(e.buf, p.Int(ptr), 10)
	case shadow.FormUint:
		e.buf = strconv.AppendUint(e.buf, p.Bits(ptr), 10)
	case shadow.FormFloat:
		e.float(p, ptr)
	case shadow.FormString:
		e.text(*(*string)(ptr))
	case shadow.FormTime:
		e.time(*(*time.Time)(ptr))
	case shadow.FormBytes:
		e.bytes((*shadow.SliceHeader)(ptr))
	case shadow.FormStruct:
		return e.structure(p, ptr)
	case shadow.FormArray:
		return e.elems(p, ptr, p.Len)
	case shadow.FormSlice:
		h := (*shadow.SliceHeader)(ptr)
		if h.Data == nil {
			e.buf = append(e.buf, "null"...)
			return nil
		}
		return e.elems(p, h.Data, h.Len)
	case shadow.FormMap:
		return e.mapping(p, ptr)
	case shadow.FormMessage:
		return e.message(p.Message, ptr)
	case shadow.FormPointer:
		return e.pointer(p, *(*unsafe.Pointer)(ptr))
	}
	return nil
}

func (e *encoder) structure(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	e.buf = append(e.buf, '{')
	start := len(e.buf)
	for i := range p.Fields {
		f := &p.Fields[i]
		if f.Secret && e.public || f.OmitZero && isZeroMemory(unsafe.Add(ptr, f.Offset), f.Plan.Size) {
			continue
		}
		if len(e.buf) > start {
			e.buf = append(e.buf, ',')
		}
		e.buf = append(e.buf, f.Prefix...)
		if bad := e.encode(f.Plan, unsafe.Add(ptr, f.Offset)); bad != nil {
			return bad.Under("." + f.Name)
		}
	}
	e.buf = append(e.buf, '}')
	return nil
}

func isZeroMemory(ptr unsafe.Pointer, size uintptr) bool {
	for _, b := range unsafe.Slice((*byte)(ptr), size) {
		if b != 0 {
			return false
		}
	}
	return true
}

func (e *encoder) elems(p *shadow.Plan, base unsafe.Pointer, n int) *Error {
	if bad := e.enter(); bad != nil {
		return bad
	}
	e.buf = append(e.buf, '[')
	for i := range n {
		if i > 0 {
			e.buf = append(e.buf, ',')
		}
		if bad := e.encode(p.Elem, unsafe.Add(base, uintptr(i)*p.Elem.Size)); bad != nil {
			return bad.Under("[" + strconv.Itoa(i) + "]")
		}
	}
	e.buf = append(e.buf, ']')
	e.depth--
	return nil
}

func (e *encoder) pointer(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if ptr == nil {
		e.buf = append(e.buf, "null"...)
		return nil
	}
	if bad := e.enter(); bad != nil {
		return bad
	}
	bad := e.encode(p.Elem, ptr)
	e.depth--
	return bad
}

func (e *encoder) enter() *Error {
	e.depth++
	if e.depth > maxDepth {
		return refuse("nested more than %d deep: remove the pointer cycle, or replace the pointer chain with a slice", maxDepth)
	}
	return nil
}

// mapping writes the entries sorted by key: strings by bytes, integers by value.
func (e *encoder) mapping(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	m := reflect.NewAt(p.Type, ptr).Elem()
	if m.IsNil() {
		e.buf = append(e.buf, "null"...)
		return nil
	}
	if bad := e.enter(); bad != nil {
		return bad
	}
	keys := m.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return compareKeys(p.Key.Form, a, b) })
	value := reflect.New(p.Type.Elem())
	e.buf = append(e.buf, '{')
	for i, k := range keys {
		if i > 0 {
			e.buf = append(e.buf, ',')
		}
		e.mapKey(p.Key.Form, k)
		e.buf = append(e.buf, ':')
		value.Elem().Set(m.MapIndex(k))
		if bad := e.encode(p.Elem, value.UnsafePointer()); bad != nil {
			return bad.Under(fmt.Sprintf("[%v]", k))
		}
	}
	e.buf = append(e.buf, '}')
	e.depth--
	return nil
}

func (e *encoder) mapKey(f shadow.Form, k reflect.Value) {
	switch f {
	case shadow.FormString:
		e.text(k.String())
	case shadow.FormInt:
		e.buf = append(strconv.AppendInt(append(e.buf, '"'), k.Int(), 10), '"')
	default:
		e.buf = append(strconv.AppendUint(append(e.buf, '"'), k.Uint(), 10), '"')
	}
}

func compareKeys(f shadow.Form, a, b reflect.Value) int {
	var less, more bool
	switch f {
	case shadow.FormString:
		less, more = a.String() < b.String(), a.String() > b.String()
	case shadow.FormInt:
		less, more = a.Int() < b.Int(), a.Int() > b.Int()
	default:
		less, more = a.Uint() < b.Uint(), a.Uint() > b.Uint()
	}
	switch {
	case less:
		return -1
	case more:
		return 1
	}
	return 0
}

func (e *encoder) float(p *shadow.Plan, ptr unsafe.Pointer) {
	f, bits := p.Float(ptr)
	switch {
	case math.IsNaN(f):
		e.buf = append(e.buf, `"NaN"`...)
	case math.IsInf(f, 1):
		e.buf = append(e.buf, `"Infinity"`...)
	case math.IsInf(f, -1):
		e.buf = append(e.buf, `"-Infinity"`...)
	default:
		e.buf = strconv.AppendFloat(e.buf, f, 'g', -1, bits)
	}
}

func (e *encoder) text(s string) {
	if isPlain(s) {
		e.buf = append(append(append(e.buf, '"'), s...), '"')
		return
	}
	e.buf = appendJSONString(e.buf, Storable(s))
}

func (e *encoder) bytes(h *shadow.SliceHeader) {
	if h.Data == nil {
		e.buf = append(e.buf, "null"...)
		return
	}
	e.buf = append(e.buf, '"')
	e.buf = base64.StdEncoding.AppendEncode(e.buf, unsafe.Slice((*byte)(h.Data), h.Len))
	e.buf = append(e.buf, '"')
}

func (e *encoder) time(t time.Time) {
	e.buf = append(e.zones.append(append(e.buf, '"'), t), '"')
}

// isPlain reports whether s is ASCII that JSON does not escape: most text, and most
// of a document. It looks at eight bytes at a time.
func isPlain(s string) bool {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	b := unsafe.Slice(unsafe.StringData(s), len(s))
	for ; len(b) >= 8; b = b[8:] {
		// Below 0x80, a byte gets its high bit by a subtraction only if it was less.
		w := binary.LittleEndian.Uint64(b)
		if (w|(w-' '*ones)|((w^'"'*ones)-ones)|((w^'\\'*ones)-ones))&high != 0 {
			return false
		}
	}
	for _, c := range b {
		if c < ' ' || c == '"' || c == '\\' || c >= 0x80 {
			return false
		}
	}
	return true
}

// AppendName appends the name of a member, which is valid UTF-8, and its colon.
func AppendName(b []byte, name string) []byte { return append(appendJSONString(b, name), ':') }

const hexDigits = "0123456789abcdef"

// appendJSONString appends s, which is valid UTF-8, as a JSON string.
func appendJSONString(b []byte, s string) []byte {
	b = append(b, '"')
	start := 0
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c >= ' ' && c != '"' && c != '\\' {
			continue
		}
		b = append(b, s[start:i]...)
		switch c {
		case '"', '\\':
			b = append(b, '\\', c)
		case '\n':
			b = append(b, '\\', 'n')
		case '\t':
			b = append(b, '\\', 't')
		default:
			b = append(b, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
		}
		start = i + 1
	}
	b = append(b, s[start:]...)
	return append(b, '"')
}
