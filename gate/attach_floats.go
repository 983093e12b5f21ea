// SPDX-License-Identifier: MIT

// The refusal of NaN and infinite floats in requests, with every Codec.

package gate

import (
	"math"
	"reflect"
	"sync"

	"github.com/troupe-go/troupe/internal/protomsg"
	"github.com/troupe-go/troupe/internal/wire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// A floatCheck tests a request that was decoded from body, and whose depth is bounded.
type floatCheck func(request any, body []byte) error

// floatCheckOf reads the type t at the first request; see routeInfo.hasAnyDepth. Only the body of the codec
// Protobuf has a known format, so the requests of other codecs are read by reflection.
func floatCheckOf(t reflect.Type, codec Codec) floatCheck {
	isProtobuf := reflect.ValueOf(codec.Unmarshal).Pointer() == reflect.ValueOf(unmarshalProtobuf).Pointer()
	if isProtobuf && protomsg.Is(t) {
		floats := sync.OnceValue(func() *wire.Floats { return wire.FloatsOf(protomsg.Of(t).Desc) })
		return func(_ any, body []byte) error { return floats().Check(body) }
	}
	needsCheck := sync.OnceValue(func() bool { return mayHaveFloats(t, make(map[reflect.Type]bool)) })
	return func(request any, _ []byte) error {
		if needsCheck() && !isFinite(reflect.ValueOf(request)) {
			return wire.ErrNotFinite
		}
		return nil
	}
}

func mayHaveFloats(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Float32, reflect.Float64, reflect.Interface:
		return true
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return mayHaveFloats(t.Elem(), seen)
	case reflect.Map:
		return mayHaveFloats(t.Key(), seen) || mayHaveFloats(t.Elem(), seen)
	case reflect.Struct:
		if m := protomsg.Of(t); m != nil {
			return wire.FloatsOf(m.Desc) != nil
		}
		for f := range t.Fields() {
			if isDecoded(f) && mayHaveFloats(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

func isFinite(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Float32, reflect.Float64:
		return isFiniteFloat(v.Float())
	case reflect.Pointer, reflect.Interface:
		return isFinite(v.Elem())
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			if !isFinite(v.Index(i)) {
				return false
			}
		}
	case reflect.Map:
		for key, elem := range v.Seq2() {
			if !isFinite(key) || !isFinite(elem) {
				return false
			}
		}
	case reflect.Struct:
		return isFiniteStruct(v)
	}
	return true
}

func isFiniteFloat(f float64) bool { return !math.IsNaN(f) && !math.IsInf(f, 0) }

func isFiniteStruct(v reflect.Value) bool {
	if v.CanAddr() && v.CanInterface() && protomsg.Is(v.Type()) { // its fields and extensions may be unexported
		return isFiniteField(protoreflect.ValueOfMessage(v.Addr().Interface().(proto.Message).ProtoReflect()))
	}
	for i := range v.NumField() {
		if isDecoded(v.Type().Field(i)) && !isFinite(v.Field(i)) {
			return false
		}
	}
	return true
}

// isFiniteField is isFinite for a value in a protobuf message.
func isFiniteField(v protoreflect.Value) bool {
	finite := true
	visit := func(inner protoreflect.Value) bool {
		finite = finite && isFiniteField(inner)
		return finite
	}
	switch content := v.Interface().(type) {
	case float32, float64:
		return isFiniteFloat(v.Float())
	case protoreflect.Message:
		content.Range(func(_ protoreflect.FieldDescriptor, field protoreflect.Value) bool { return visit(field) })
	case protoreflect.Map:
		content.Range(func(_ protoreflect.MapKey, elem protoreflect.Value) bool { return visit(elem) })
	case protoreflect.List:
		for i := range content.Len() {
			visit(content.Get(i))
		}
	}
	return finite
}
