// SPDX-License-Identifier: MIT

package codec

import (
	"bytes"
	"encoding/base64"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// A decoder reads what an encoder wrote into a zero value of the plan's type.
// It is strict: a value of another type, or a number that does not fit, is an
// error, because saving the document afterwards would lose it (O7). Missing
// fields stay zero.
type decoder struct {
	scanner
	// lenient skips members that the type has no field for, instead of failing. The
	// caller must not save the value without them; see KeepUnknown.
	lenient bool
	skipped Skipped
	// With exact, rounded notes a number that its float field cannot hold exactly. Only Fits needs that.
	exact, rounded bool

	depth int
	zones *zones
	buf   []byte // for strings with escapes
	// shared is the unused rest of the current allocation for short strings, and
	// chunk is the size of that allocation.
	shared []byte
	chunk  int
}

// decodeAll decodes the whole of data.
func (d *decoder) decodeAll(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if bad := d.decode(p, ptr); bad != nil {
		return bad
	}
	if d.peek() != 0 || d.pos < len(d.data) {
		return d.fail("data after the end of the document")
	}
	return nil
}

func (d *decoder) decode(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	switch p.Form {
	case shadow.FormBool:
		return d.boolean((*bool)(ptr))
	case shadow.FormInt, shadow.FormUint, shadow.FormFloat:
		return d.numeric(p, ptr)
	case shadow.FormString:
		raw, bad := d.text(d.buf)
		*(*string)(ptr) = d.keep(raw)
		return bad
	case shadow.FormTime:
		return d.time((*time.Time)(ptr))
	case shadow.FormBytes:
		return d.bytes(p, ptr)
	case shadow.FormStruct:
		return d.structure(p, ptr)
	case shadow.FormArray:
		return d.array(p, ptr)
	case shadow.FormSlice:
		return d.slice(p, ptr)
	case shadow.FormMap:
		return d.mapping(p, ptr)
	case shadow.FormMessage:
		return d.message(p.Message, ptr)
	case shadow.FormOneof:
		return d.fail("a oneof cannot be loaded from the member of a struct")
	default: // shadow.FormPointer
		return d.pointer(p, ptr)
	}
}

func (d *decoder) boolean(to *bool) *Error {
	switch {
	case d.word("true"):
		*to = true
	case d.word("false"):
		*to = false
	default:
		return d.fail("expected true or false")
	}
	return nil
}

func (d *decoder) numeric(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if p.Form != shadow.FormFloat {
		start := d.pos
		if v, ok := d.integer(); ok && p.Fits(v) {
			p.SetBits(ptr, uint64(v))
			return nil
		}
		d.pos = start
	}
	token, bad := d.number()
	if bad != nil {
		if p.Form == shadow.FormFloat && d.notNumber(p, ptr) {
			return nil
		}
		return bad
	}
	if err := parseNumber(p, ptr, unsafe.String(unsafe.SliceData(token), len(token))); err != nil {
		return d.fail("%s does not fit into %s", token, p.Type)
	}
	if d.exact && p.Form == shadow.FormFloat && isRounded(p, ptr, token) {
		d.rounded = true
	}
	return nil
}

// notNumber reads one of the floats that JSON has no number for, if it is next.
func (d *decoder) notNumber(p *shadow.Plan, ptr unsafe.Pointer) bool {
	for _, word := range []string{`"NaN"`, `"Infinity"`, `"-Infinity"`} {
		if d.word(word) {
			return parseNumber(p, ptr, word[1:len(word)-1]) == nil
		}
	}
	return false
}

// parseNumber stores the number s in the integer or float at ptr. It does not keep s.
func parseNumber(p *shadow.Plan, ptr unsafe.Pointer, s string) error {
	bits := int(p.Size) * 8
	switch p.Form {
	case shadow.FormInt:
		v, err := strconv.ParseInt(s, 10, bits)
		p.SetBits(ptr, uint64(v))
		return err
	case shadow.FormUint:
		v, err := strconv.ParseUint(s, 10, bits)
		p.SetBits(ptr, v)
		return err
	}
	v, err := strconv.ParseFloat(s, bits)
	if bits == 32 {
		p.SetBits(ptr, uint64(math.Float32bits(float32(v))))
	} else {
		p.SetBits(ptr, math.Float64bits(v))
	}
	return err
}

func (d *decoder) string() (string, *Error) {
	raw, bad := d.text(d.buf)
	if bad != nil {
		return "", bad
	}
	return string(raw), nil
}

// Short strings share allocations, because documents have many of them.
// Retaining one such string retains up to maxSharedBytes.
const (
	shortBytes     = 32
	minSharedBytes = 64
	maxSharedBytes = 256
)

// keep copies the bytes of a string.
func (d *decoder) keep(raw []byte) string {
	n := len(raw)
	if n == 0 || n > shortBytes {
		return string(raw)
	}
	if n > len(d.shared) {
		d.chunk = min(max(2*d.chunk, minSharedBytes), maxSharedBytes)
		d.shared = make([]byte, d.chunk)
	}
	text := unsafe.String(&d.shared[0], copy(d.shared, raw))
	d.shared = d.shared[n:]
	return text
}

func (d *decoder) time(to *time.Time) *Error {
	text, bad := d.string()
	if bad != nil {
		return bad
	}
	t, err := d.zones.parse(text)
	if err != nil {
		return d.fail("%v", err)
	}
	*to = t
	return nil
}

func (d *decoder) bytes(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if d.word("null") {
		return nil
	}
	raw, bad := d.text(d.buf)
	if bad != nil {
		return bad
	}
	out := make([]byte, base64.StdEncoding.DecodedLen(len(raw)))
	n, err := base64.StdEncoding.Decode(out, raw)
	if err != nil {
		return d.fail("%v", err)
	}
	reflect.NewAt(p.Type, ptr).Elem().SetBytes(out[:n])
	return nil
}

func (d *decoder) structure(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if bad := d.expect('{'); bad != nil {
		return bad
	}
	if d.accept('}') {
		return nil
	}
	for next := 0; ; next++ {
		// Documents are written in the order of the fields, without spaces.
		if next >= len(p.Fields) || !d.prefix(p.Fields[next].Prefix) {
			i, bad := d.fieldName(p)
			if bad != nil {
				return bad
			}
			next = i
		}
		if next >= 0 {
			f := &p.Fields[next]
			if bad := d.decode(f.Plan, unsafe.Add(ptr, f.Offset)); bad != nil {
				return bad.Under("." + f.Name)
			}
		}
		if d.accept('}') {
			return nil
		}
		if bad := d.expect(','); bad != nil {
			return bad
		}
	}
}

// fieldName reads the name of a field and its colon, and returns which field it is.
// For an unknown member it also skips the value, and returns -1.
func (d *decoder) fieldName(p *shadow.Plan) (int, *Error) {
	name, bad := d.text(d.buf)
	if bad != nil {
		return 0, bad
	}
	i, ok := p.ByName[string(name)]
	if !ok {
		return -1, d.skipMember(p, name)
	}
	if bad := d.expect(':'); bad != nil {
		return 0, bad.Under("." + p.Fields[i].Name)
	}
	return i, nil
}

func (d *decoder) skipMember(p *shadow.Plan, name []byte) *Error {
	d.skipped.Present = true
	switch {
	case slices.Contains(p.Removed, string(name)):
	case !d.lenient:
		return d.fail("unknown field %q: keep the field, declare it with was= or removed=, or raise the version and add an upgrade", name)
	case d.skipped.Unknown == "":
		d.skipped.Unknown = p.Type.Name() + "." + string(name)
	}
	if bad := d.expect(':'); bad != nil {
		return bad
	}
	return d.skipValue(maxSkipDepth / 2) // leaves room for the values around it
}

// list walks "[...]" and calls each before every element.
func (d *decoder) list(each func(i int) *Error) *Error {
	if bad := d.enter(); bad != nil {
		return bad
	}
	if bad := d.expect('['); bad != nil {
		return bad
	}
	if !d.accept(']') {
		for i := 0; ; i++ {
			if bad := each(i); bad != nil {
				return bad.Under("[" + strconv.Itoa(i) + "]")
			}
			if d.accept(']') {
				break
			}
			if bad := d.expect(','); bad != nil {
				return bad
			}
		}
	}
	d.depth--
	return nil
}

func (d *decoder) array(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	n := 0
	bad := d.list(func(i int) *Error {
		n++
		if i >= p.Len {
			return d.fail("more than %d elements", p.Len)
		}
		return d.decode(p.Elem, unsafe.Add(ptr, uintptr(i)*p.Elem.Size))
	})
	if bad == nil && n != p.Len {
		return d.fail("%d elements, not %d", n, p.Len)
	}
	return bad
}

func (d *decoder) slice(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if d.word("null") {
		return nil
	}
	value := reflect.NewAt(p.Type, ptr).Elem()
	h := (*shadow.SliceHeader)(ptr)
	last := int(p.Last.Load())
	bad := d.list(func(i int) *Error {
		switch {
		case i < h.Cap:
		case i == 0 && last > 0: // an element and its comma take two bytes or more
			value.Grow(min(last, (len(d.data)-d.pos)/2+1))
		default:
			value.Grow(max(4, i/2))
		}
		h.Len = i + 1
		return d.decode(p.Elem, unsafe.Add(h.Data, uintptr(i)*p.Elem.Size))
	})
	switch {
	case h.Data == nil: // empty is not nil
		value.Set(reflect.MakeSlice(p.Type, 0, 0))
	case h.Len < h.Cap/2: // the capacity, taken from the previous slice of this type, was far too large
		fit := reflect.MakeSlice(p.Type, h.Len, h.Len)
		reflect.Copy(fit, value)
		value.Set(fit)
	}
	if h.Len != last {
		p.Last.Store(int64(h.Len))
	}
	return bad
}

func (d *decoder) mapping(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if d.word("null") {
		return nil
	}
	if bad := d.enter(); bad != nil {
		return bad
	}
	if bad := d.expect('{'); bad != nil {
		return bad
	}
	m := reflect.MakeMap(p.Type)
	reflect.NewAt(p.Type, ptr).Elem().Set(m)
	key, value := reflect.New(p.Type.Key()), reflect.New(p.Type.Elem())
	for first := true; !d.accept('}'); first = false {
		if !first {
			if bad := d.expect(','); bad != nil {
				return bad
			}
		}
		name, bad := d.string()
		if bad != nil {
			return bad
		}
		if bad := d.entry(p, name, key, value); bad != nil {
			return bad.Under("[" + name + "]")
		}
		m.SetMapIndex(key.Elem(), value.Elem())
	}
	d.depth--
	return nil
}

func (d *decoder) entry(p *shadow.Plan, name string, key, value reflect.Value) *Error {
	if p.Key.Form == shadow.FormString {
		key.Elem().SetString(name)
	} else if err := parseNumber(p.Key, key.UnsafePointer(), name); err != nil || p.Key.Form == shadow.FormBool {
		return d.fail("key %q does not fit into %s", name, p.Key.Type)
	}
	if bad := d.expect(':'); bad != nil {
		return bad
	}
	value.Elem().SetZero()
	return d.decode(p.Elem, value.UnsafePointer())
}

func (d *decoder) pointer(p *shadow.Plan, ptr unsafe.Pointer) *Error {
	if d.word("null") {
		return nil
	}
	if bad := d.enter(); bad != nil {
		return bad
	}
	fresh := reflect.New(p.Elem.Type).UnsafePointer()
	*(*unsafe.Pointer)(ptr) = fresh
	bad := d.decode(p.Elem, fresh)
	d.depth--
	return bad
}

func (d *decoder) enter() *Error {
	d.depth++
	if d.depth > maxDepth {
		return d.fail("nested more than %d deep", maxDepth)
	}
	return nil
}

// isRounded reports whether the float at ptr would be saved as another number than token.
func isRounded(p *shadow.Plan, ptr unsafe.Pointer, token []byte) bool {
	var buf [32]byte
	e := encoder{buf: buf[:0]}
	e.float(p, ptr)
	if bytes.Equal(e.buf, token) {
		return false
	}
	saved, savedOK := new(big.Rat).SetString(string(e.buf))
	stored, storedOK := new(big.Rat).SetString(string(token))
	return !savedOK || !storedOK || saved.Cmp(stored) != 0
}
