// SPDX-License-Identifier: MIT

// Package show writes values for people who look into a running program: as JSON, without
// fields that are secret, and within a size.
package show

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"unsafe"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/userjson"
)

const (
	maxText  = 1 << 10 // bytes of one string
	maxDepth = 16
	// maxScanned bounds the map keys that are read and sorted for one value. A larger map is shown
	// by a sample of its entries.
	maxScanned = 10_000
	exact      = 1 << 53 // integers up to here are exact in every reader of JSON
)

// Secret reports whether a field has the tag `troupe:",secret"`.
func Secret(tag reflect.StructTag) bool {
	_, options, _ := strings.Cut(tag.Get("troupe"), ",")
	return slices.Contains(strings.Split(options, ","), "secret")
}

// JSON writes the value at v, a pointer, in about room bytes. If it does not fit, the longest
// maps and lists are cut first, and say how much is missing. Fields that are secret or not exported are left out, integers beyond
// 53 bits are text. It reads memory that others may not write meanwhile.
func JSON(v any, room int) json.RawMessage {
	return Value(reflect.ValueOf(v), room)
}

// Value is JSON for a value of package reflect, which may be of a field that is not exported
// if it is addressable.
func Value(v reflect.Value, room int) json.RawMessage {
	w := writer{room: room, most: room, scans: maxScanned}
	for {
		w.b, w.longest = w.b[:0], 0
		w.value(v, 0)
		if !w.full() || w.longest <= 1 {
			return w.b
		}
		w.most = w.longest * 2 / 3
	}
}

type writer struct {
	b       []byte
	room    int
	most    int                        // entries that are written of one collection
	longest int                        // entries that were written of one collection in this pass
	scans   int                        // map keys that may still be read only to sort them
	keys    map[unsafe.Pointer][]entry // of the maps met in earlier passes
}

func (w *writer) full() bool { return len(w.b) >= w.room }

// takes reports whether the entry of a collection with that index is written.
func (w *writer) takes(i int) bool {
	if i >= max(w.most, 1) || w.full() {
		return false
	}
	w.longest = max(w.longest, i+1)
	return true
}

// Truncated reports whether a result of Value may lack entries or fields.
func Truncated(value json.RawMessage) bool { return bytes.Contains(value, []byte(`"…`)) }

// Cuts reports whether a string is too long to be written whole. It then ends with "…".
func Cuts(s string) bool { return len(s) > maxText }

func (w *writer) text(s string) {
	if Cuts(s) {
		cut := maxText
		for cut > 0 && !utf8.RuneStart(s[cut]) {
			cut--
		}
		s = s[:cut] + "…"
	}
	b, _ := json.Marshal(s) // invalid UTF-8 is replaced
	w.b = append(w.b, b...)
}

func (w *writer) raw(s string) { w.b = append(w.b, s...) }

// Open makes a value usable that was reached by a field that is not exported.
func Open(v reflect.Value) reflect.Value {
	if v.CanInterface() || !v.CanAddr() {
		return v
	}
	return reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
}

func (w *writer) value(v reflect.Value, depth int) {
	if !v.IsValid() || depth > maxDepth {
		w.raw("null")
		return
	}
	v = Open(v)
	if w.known(v) {
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		w.raw(strconv.FormatBool(v.Bool()))
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		w.integer(strconv.FormatInt(v.Int(), 10), v.Int() > exact || v.Int() < -exact)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		w.integer(strconv.FormatUint(v.Uint(), 10), v.Uint() > exact)
	case reflect.Float32, reflect.Float64:
		f := v.Float()
		w.integer(strconv.FormatFloat(f, 'g', -1, v.Type().Bits()), math.IsNaN(f) || math.IsInf(f, 0))
	case reflect.Complex64, reflect.Complex128:
		w.text(fmt.Sprint(v.Complex()))
	case reflect.String:
		w.text(v.String())
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			w.raw("null")
			return
		}
		w.value(v.Elem(), depth+1)
	case reflect.Struct:
		w.fields(v, depth)
	case reflect.Map:
		w.entries(v, depth)
	case reflect.Slice, reflect.Array:
		w.elements(v, depth)
	default: // functions and channels
		w.raw("null")
	}
}

func (w *writer) integer(s string, asText bool) {
	if asText {
		s = `"` + s + `"`
	}
	w.raw(s)
}

// known writes types that have a form of their own, unless it could have secrets in it.
func (w *writer) known(v reflect.Value) bool {
	if !v.CanInterface() || v.Kind() == reflect.Pointer && v.IsNil() || v.Type().NumMethod() == 0 {
		return false
	}
	switch x := v.Interface().(type) {
	case time.Time:
		if x.IsZero() {
			w.raw("null")
		} else {
			w.text(x.UTC().Format(time.RFC3339Nano))
		}
		return true
	case time.Duration:
		w.text(x.String())
		return true
	case encoding.TextMarshaler:
		return w.ownText(reflect.TypeOf(x), x.MarshalText)
	case encoding.TextAppender:
		return w.ownText(reflect.TypeOf(x), func() ([]byte, error) { return x.AppendText(nil) })
	}
	return false
}

// ownText writes the text of a value of type t, unless that could reveal a secret or omit a field.
func (w *writer) ownText(t reflect.Type, marshal func() ([]byte, error)) bool {
	if HasSecrets(t) || userjson.OmitsFields(t) {
		return false
	}
	text, err := marshal()
	if err == nil {
		w.text(string(text))
	}
	return err == nil
}

// HasSecrets reports whether values of a type have secret fields, at any depth.
func HasSecrets(t reflect.Type) bool { return hasSecrets(t, make(map[reflect.Type]bool)) }

func hasSecrets(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	switch t.Kind() {
	case reflect.Map:
		seen[t] = true
		return hasSecrets(t.Key(), seen) || hasSecrets(t.Elem(), seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		seen[t] = true
		return hasSecrets(t.Elem(), seen)
	case reflect.Struct:
		seen[t] = true
		for f := range t.Fields() {
			if Secret(f.Tag) || hasSecrets(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

func (w *writer) fields(v reflect.Value, depth int) {
	w.raw("{")
	first := true
	for f, value := range protomsg.Members(v) {
		if !f.IsExported() || Secret(f.Tag) {
			continue
		}
		if !first {
			w.raw(",")
		}
		if first = false; w.full() {
			w.raw(`"…":"more fields"`)
			break
		}
		w.text(f.Name)
		w.raw(":")
		w.value(value, depth+1)
	}
	w.raw("}")
}

// entry is a key of a map.
type entry struct {
	key  reflect.Value
	name string // empty for integers, which are sorted by value
}

// keysOf returns the keys of a map in order, or of a large map as many as can be shown.
func (w *writer) keysOf(v reflect.Value) []entry {
	if keys, ok := w.keys[v.UnsafePointer()]; ok || v.Len() == 0 || !v.CanInterface() {
		return keys
	}
	n := v.Len()
	if n > w.scans {
		const leastEntry = len(`"1":1,`)
		n = min(n, max(0, w.room-len(w.b))/leastEntry+1)
	}
	w.scans = max(0, w.scans-n)
	store, keys := reflect.MakeSlice(reflect.SliceOf(v.Type().Key()), n, n), make([]entry, 0, n)
	for at := v.MapRange(); len(keys) < n && at.Next(); {
		e := entry{key: store.Index(len(keys))}
		if e.key.SetIterKey(at); !e.key.CanInt() && !e.key.CanUint() {
			e.name = nameOf(e.key)
		}
		keys = append(keys, e)
	}
	slices.SortFunc(keys, func(a, b entry) int {
		switch {
		case a.key.CanInt():
			return cmp.Compare(a.key.Int(), b.key.Int())
		case a.key.CanUint():
			return cmp.Compare(a.key.Uint(), b.key.Uint())
		}
		return strings.Compare(a.name, b.name)
	})
	if w.keys == nil {
		w.keys = make(map[unsafe.Pointer][]entry)
	}
	w.keys[v.UnsafePointer()] = keys
	return keys
}

func (w *writer) entries(v reflect.Value, depth int) {
	keys := w.keysOf(v)
	w.raw("{")
	for i := range v.Len() {
		if i > 0 {
			w.raw(",")
		}
		if i >= len(keys) || !w.takes(i) {
			w.raw(fmt.Sprintf(`"…":"%d more"`, v.Len()-i))
			break
		}
		w.text(nameOf(keys[i].key))
		w.raw(":")
		w.value(v.MapIndex(keys[i].key), depth+1)
	}
	w.raw("}")
}

func nameOf(k reflect.Value) string {
	switch {
	case k.Kind() == reflect.String:
		return k.String()
	case k.CanInt():
		return strconv.FormatInt(k.Int(), 10)
	case k.CanUint():
		return strconv.FormatUint(k.Uint(), 10)
	}
	return string(Value(k, maxText))
}

func (w *writer) elements(v reflect.Value, depth int) {
	if v.Kind() == reflect.Slice && v.IsNil() {
		w.raw("[]")
		return
	}
	if v.Type().Elem().Kind() == reflect.Uint8 {
		b := make([]byte, min(v.Len(), maxText))
		for i := range b {
			b[i] = byte(v.Index(i).Uint())
		}
		if len(b) == v.Len() && utf8.Valid(b) && !strings.ContainsFunc(string(b), func(r rune) bool { return r < ' ' }) {
			w.text(string(b))
		} else {
			w.text(strconv.Itoa(v.Len()) + " bytes")
		}
		return
	}
	w.raw("[")
	for i := range v.Len() {
		if i > 0 {
			w.raw(",")
		}
		if !w.takes(i) {
			w.text(fmt.Sprintf("… %d more", v.Len()-i))
			break
		}
		w.value(v.Index(i), depth+1)
	}
	w.raw("]")
}
