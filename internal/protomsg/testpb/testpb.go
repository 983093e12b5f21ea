// SPDX-License-Identifier: MIT

// Package testpb fills the messages of its subfolders for tests.
package testpb

import (
	"math"
	"math/rand/v2"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Mutate sets, clears or changes one random field of m in place, at any depth. Strings are among texts.
func Mutate(r *rand.Rand, m protoreflect.Message, texts ...string) {
	fields := m.Descriptor().Fields()
	f := fields.Get(r.IntN(fields.Len()))
	switch {
	case r.IntN(8) == 0:
		m.Clear(f)
	case f.IsMap():
		entries, key := m.Mutable(f).Map(), scalar(r, f.MapKey(), texts).MapKey()
		if f.MapValue().Message() != nil {
			Mutate(r, entries.Mutable(key).Message(), texts...)
		} else {
			entries.Set(key, scalar(r, f.MapValue(), texts))
		}
	case f.IsList() && f.Message() != nil:
		list := m.Mutable(f).List()
		i := r.IntN(list.Len() + 1)
		if i == list.Len() {
			list.AppendMutable()
		}
		Mutate(r, list.Get(i).Message(), texts...)
	case f.IsList():
		m.Mutable(f).List().Append(scalar(r, f, texts))
	case f.Message() != nil:
		Mutate(r, m.Mutable(f).Message(), texts...)
	default:
		m.Set(f, scalar(r, f, texts))
	}
}

func scalar(r *rand.Rand, f protoreflect.FieldDescriptor, texts []string) protoreflect.Value {
	n, text := r.IntN(3), texts[r.IntN(len(texts))]
	switch f.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOf(n == 0)
	case protoreflect.EnumKind:
		return protoreflect.ValueOf(protoreflect.EnumNumber(n))
	case protoreflect.Int64Kind:
		return protoreflect.ValueOf(int64(n) << 60)
	case protoreflect.DoubleKind:
		return protoreflect.ValueOf([]float64{0.5, math.NaN(), math.Inf(-1)}[n])
	case protoreflect.StringKind:
		return protoreflect.ValueOf(text)
	case protoreflect.BytesKind:
		return protoreflect.ValueOf([]byte(text))
	}
	return protoreflect.ValueOf(int32(n))
}
