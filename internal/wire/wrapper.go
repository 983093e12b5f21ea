// SPDX-License-Identifier: MIT

// Structs that have ProtoReflect only from an embedded message.

package wire

import (
	"maps"
	"reflect"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/promoted"
	prim "github.com/troupe-go/troupe/wire"
)

// A wrapper is encoded as its embedded message, which is the format of stored messages and clients.
// Up to two fields follow. Protobuf reserves their numbers, so no message declares them.
type wrapper struct {
	index int      // of the embedded field
	inner *wrapper // nil if the embedded field is the message itself
	own   field    // the struct's other fields, as a nested message
}

// nilTag marks that the embedded pointer is nil.
func (w *wrapper) nilTag() uint64 { return protowire.EncodeTag(w.own.num+1, protowire.VarintType) }

// wrapper returns nil unless the struct t embeds a concrete message.
func (c *compiler) wrapper(t reflect.Type, path string) *wrapper {
	if w, ok := c.wrappers[t]; ok {
		return w
	}
	embedded, ok := promoted.From(t, "ProtoReflect")
	if !ok || embedded.Type.Kind() == reflect.Interface {
		return nil
	}
	plan := &message{typ: t, name: t.Name()}
	num := protowire.FirstReservedNumber + 2*protowire.Number(wrapperDepth(t)-1)
	w := &wrapper{index: embedded.Index[0], own: field{
		num: num, tag: protowire.EncodeTag(num, protowire.BytesType), elem: value{kind: kindStruct, typ: t, plan: plan},
	}}
	c.wrappers[t] = w
	w.inner = c.wrapper(promoted.Pointee(embedded.Type), path+"."+embedded.Name)
	for place, sf := range encodedFields(t) {
		if sf.Index[0] == w.index {
			continue
		}
		// Releases accepted a wrapper with any fields, so a field without an encoding does not refuse the type.
		pending, wrappers := maps.Clone(c.pending), maps.Clone(c.wrappers)
		if err := c.addField(plan, sf, place, path); err != nil {
			c.pending, c.wrappers = pending, wrappers
			c.omitted = append(c.omitted, err)
		}
	}
	plan.index()
	return w
}

// wrapperDepth counts the structs that embed each other from t to the message.
func wrapperDepth(t reflect.Type) int {
	embedded, ok := promoted.From(t, "ProtoReflect")
	if !ok {
		return 0
	}
	return 1 + wrapperDepth(promoted.Pointee(embedded.Type))
}

// appendWrapper appends the pointer v with its tag.
func appendWrapper(b []byte, f *field, v reflect.Value, depth int) []byte {
	before := len(b)
	b = prim.AppendVarint(b, f.tag)
	start := len(b)
	b = append(b, 0)
	if v.IsNil() { // in a list or map: an empty message
		return b
	}
	out, err := f.elem.wrapper.append(b, v.Elem(), depth)
	if err != nil {
		return prim.AppendRefused(b[:before], int32(f.num))
	}
	return prim.Close(out, start)
}

func (w *wrapper) append(b []byte, v reflect.Value, depth int) (_ []byte, err error) {
	hasOwnFields := len(w.own.elem.plan.fields) > 0
	switch embedded := reflect.Indirect(promoted.Field(v, w.index)); {
	case !embedded.IsValid() && hasOwnFields:
		b = prim.AppendBool(prim.AppendVarint(b, w.nilTag()), true)
	case !embedded.IsValid():
	case w.inner != nil:
		b, err = w.inner.append(b, embedded, depth)
	default:
		b, err = proto.MarshalOptions{Deterministic: true}.MarshalAppend(b, embedded.Addr().Interface().(proto.Message))
	}
	if err != nil || !hasOwnFields {
		return b, err
	}
	return appendSingle(b, &w.own, v, depth), nil
}

// parse merges b into the struct v.
func (w *wrapper) parse(b []byte, v reflect.Value, depth int) error {
	rest, isNil, err := w.parseOwn(b, v, depth)
	if err != nil || isNil {
		return err
	}
	embedded := promoted.Field(v, w.index)
	if embedded.Kind() == reflect.Pointer && embedded.IsNil() {
		embedded.Set(reflect.New(embedded.Type().Elem()))
	}
	embedded = reflect.Indirect(embedded)
	if w.inner != nil {
		return w.inner.parse(rest, embedded, depth)
	}
	return prim.Message(rest, embedded.Addr().Interface().(proto.Message), depth)
}

// parseOwn merges the struct's other fields into v, and returns the fields of the embedded message.
func (w *wrapper) parseOwn(b []byte, v reflect.Value, depth int) (rest []byte, isNil bool, err error) {
	rest = make([]byte, 0, len(b))
	for len(b) > 0 {
		tag, tagSize := prim.Tag(b)
		if tagSize < 0 {
			return nil, false, prim.Error(tagSize)
		}
		size := prim.Skip(b[tagSize:], tag)
		switch {
		case tag>>3 == uint64(w.own.num):
			size, err = parseField(b, b[tagSize:], tag, &w.own, v, nil, depth)
		case size < 0:
			err = prim.Error(size)
		case tag == w.nilTag():
			isNil = true
		default:
			rest = append(rest, b[:tagSize+size]...)
		}
		if err != nil {
			return nil, false, err
		}
		b = b[tagSize+size:]
	}
	return rest, isNil && len(rest) == 0, nil
}
