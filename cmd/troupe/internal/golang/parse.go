// SPDX-License-Identifier: MIT

package golang

import (
	"fmt"
	"go/types"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Reading takes much of the memory in which generated code compiles. So what fields have in common
// stands once in a message: the tag, a varint behind it, and what is done about a negative i, which
// the functions of wire return for what they refuse.

// parseLoop prints the loop that merges the fields in b into m.
func (e *emitter) parseLoop(m *model.Message, name, depth string) {
	var known []string
	numbers := false
	fields := name
	for _, f := range m.Fields {
		if f.Shape == model.Array {
			e.p("var filled%d int", f.Num)
		}
		numbers = numbers || f.Shape != model.Mapping && isVarint(&f.Elem)
		known = append(known, fmt.Sprint(f.Num))
		fields += fmt.Sprintf(" %d:%s", f.Num, f.Name)
	}
	e.p("for i := 0; i < len(b); {")
	e.parseTag(numbers)
	e.p("switch tag {")
	for _, f := range m.Fields {
		e.parseField(f, target{path: name + "." + f.Name, depth: depth})
	}
	e.p("default:")
	if last := len(m.Fields); last == 0 || m.Fields[last-1].Num == int32(last) {
		e.p("i = %s(b, i, tag, %d)\n}", e.wire("SkipAt"), last)
	} else {
		e.p("switch tag >> 3 {\ncase %s:\ni = %s", strings.Join(known, ", "), e.wire("BadType"))
		e.p("default:\ni = %s(b, i, tag, 0)\n}\n}", e.wire("SkipAt"))
	}
	e.p("if i < 0 {\nreturn %s(%q, tag, i)\n}\n}", e.wire("Refused"), fields)
}

// parseTag prints what reads a tag and, if there are such fields, the varint behind it.
func (e *emitter) parseTag(numbers bool) {
	v := "_"
	if numbers {
		v = "v"
	}
	e.p("tag, %s, next := %s(b, i)\ni = next", v, e.wire("Next"))
}

func isVarint(v *model.Value) bool { return v.Numeric() && v.WireType() == 0 }

// target is where a parsed value goes.
type target struct {
	path  string // for errors: "Receipt.Gold"
	depth string
}

func (e *emitter) failIf(t target, condition, err string) {
	e.p("if %s {\nreturn %s(%q, %s)\n}", condition, e.wire("InField"), t.path, err)
}

// parseField prints the cases of one field.
func (e *emitter) parseField(f *model.Field, t target) {
	expr := "m." + f.Name
	if f.Packed() {
		if f.Shape == model.List {
			e.p("case %#x, %#x: // %s", f.PackedTag(), f.Tag(), f.Name)
			e.p("%s, i = %s", expr, e.numbers(&f.Elem, expr))
			return
		}
		e.parsePacked(f, expr, t)
	}
	e.p("case %#x: // %s", f.Tag(), f.Name)
	switch f.Shape {
	case model.Single:
		e.parseElement(&f.Elem, expr, t)
	case model.Optional:
		e.p("if %s == nil {\n%s = new(%s)\n}", expr, expr, e.im.typeName(f.Elem.Type))
		e.parseElement(&f.Elem, "*"+expr, t)
	case model.List:
		e.parseListElement(f, expr, t)
	case model.Array:
		filled := fmt.Sprintf("filled%d", f.Num)
		e.failIf(t, fmt.Sprintf("%s == len(%s)", filled, expr), e.wire("ErrLength"))
		e.p("%s++", filled)
		e.parseElement(&f.Elem, fmt.Sprintf("%s[%s-1]", expr, filled), t)
	case model.Mapping:
		e.parseEntry(f, expr, t)
	}
}

// numbers returns the call that reads a list of numbers, packed or not.
func (e *emitter) numbers(v *model.Value, expr string) string {
	name := ""
	switch v.Kind {
	case model.Bool:
		name = "Bools"
	case model.Int, model.Uint:
		name = "Numbers"
	case model.ZigZag:
		name = "ZigZags"
	case model.FixedInt, model.FixedUint:
		name = fmt.Sprintf("Fixed%ds", v.Bits)
	case model.Float:
		name = fmt.Sprintf("Float%ds", v.Bits)
	}
	if isVarint(v) {
		return fmt.Sprintf("%s(%s, b, i, tag, v)", e.wire(name), expr)
	}
	return fmt.Sprintf("%s(%s, b, i, tag)", e.wire(name), expr)
}

func (e *emitter) parseListElement(f *model.Field, expr string, t target) {
	if f.Elem.Kind == model.String {
		e.p("%s, i = %s(%s, b, i, tag)", expr, e.wire(e.stringReader()+"s"), expr)
		return
	}
	// What lies behind the end of a list is zero: a list never gets shorter.
	e.p("n := len(%s)", expr)
	e.p("if n == cap(%s) {", expr)
	e.p("%s = append(%s, make(%s, %s(b, i, tag))...)\n}", expr, expr, e.im.typeName(f.Type), e.wire("CountAt"))
	e.p("%s = %s[:n+1]", expr, expr)
	e.parseElement(&f.Elem, expr+"[n]", t)
}

// parseElement prints the statements that merge the value at b[i] into expr and move i behind it. A
// varint was read already, and is v.
func (e *emitter) parseElement(v *model.Value, expr string, t target) {
	switch v.Kind {
	case model.Bool, model.Int, model.Uint, model.ZigZag, model.FixedInt, model.FixedUint, model.Float:
		e.parseNumber(v, expr)
	case model.String:
		e.read(v.Type, "string", expr, e.stringReader()+"At")
	case model.Bytes:
		e.p("%s, i = %s(b, i)", expr, e.wire("CloneAt"))
	case model.ByteArray:
		e.p("i = %s(%s[:], b, i)", e.wire("CopyAt"), paren(expr))
	default:
		e.parseContent(v, expr, t)
	}
}

// read prints the call of a function that returns a value of the basic type with that name.
func (e *emitter) read(t types.Type, basic, expr, name string) {
	if to := e.to(t, basic, "v"); to != "v" {
		e.p("v, next := %s(b, i)\n%s, i = %s, next", e.wire(name), expr, to)
		return
	}
	e.p("%s, i = %s(b, i)", expr, e.wire(name))
}

// parseContent is parseElement for what is a message on the wire.
func (e *emitter) parseContent(v *model.Value, expr string, t target) {
	e.p("content, next := %s(b, i)", e.wire("BytesAt"))
	e.p("if i = next; i >= 0 {")
	switch v.Kind {
	case model.Time, model.Duration:
		name := "Time"
		if v.Kind == model.Duration {
			name = "Duration"
		}
		e.p("v, err := %s(content, %s)", e.wire(name), expr)
		e.failIf(t, "err != nil", "err")
		e.p("%s = v", expr)
	case model.Struct:
		e.parseNested(v.Msg, "&"+expr, t)
	case model.Pointer:
		e.p("if %s == nil {\n%s = new(%s)\n}", expr, expr, e.im.typeName(v.Msg.Type))
		e.parseNested(v.Msg, expr, t)
	case model.Proto:
		elem := types.Unalias(v.Type).(*types.Pointer).Elem()
		e.p("if %s == nil {\n%s = new(%s)\n}", expr, expr, e.im.typeName(elem))
		e.failIf(t, fmt.Sprintf("err := %s(content, %s, %s); err != nil", e.wire("Message"), expr, t.depth), "err")
	}
	e.p("}")
}

func (e *emitter) parseNested(m *model.Message, pointer string, t target) {
	e.failIf(t, fmt.Sprintf("err := %s(content, %s, %s); err != nil", e.codec("Parse", m), pointer, plusOne(t.depth)), "err")
}

// paren protects a dereference from the operator behind it.
func paren(expr string) string {
	if expr[0] == '*' {
		return "(" + expr + ")"
	}
	return expr
}

// parseNumber prints the statements that store a number with all its checks.
func (e *emitter) parseNumber(v *model.Value, expr string) {
	basic := types.TypeString(v.Type.Underlying(), nil)
	outOfRange := func(condition string) { e.p("if %s {\ni = %s\n}", condition, e.wire("BadRange")) }
	switch v.Kind {
	case model.Bool:
		e.p("%s = v != 0", expr)
	case model.Float:
		e.read(v.Type, basic, expr, fmt.Sprintf("Float%dAt", v.Bits))
	case model.FixedInt, model.FixedUint:
		e.p("v, next := %s(b, i)", e.wire(fmt.Sprintf("Fixed%dAt", v.Bits)))
		e.p("%s, i = %s, next", expr, e.to(v.Type, fmt.Sprintf("uint%d", v.Bits), "v"))
		if basic == "int" || basic == "uint" {
			outOfRange(fmt.Sprintf("uint64(%s) != v", expr))
		}
	case model.ZigZag:
		e.p("%s = %s", expr, e.to(v.Type, "int64", e.wire("ZigZag")+"(v)"))
		if basic != "int64" {
			outOfRange(fmt.Sprintf("int64(%s) != %s(v)", expr, e.wire("ZigZag")))
		}
	case model.Int, model.Uint:
		e.p("%s = %s", expr, e.to(v.Type, "uint64", "v"))
		if basic != "int64" && basic != "uint64" {
			outOfRange(fmt.Sprintf("uint64(%s) != v", expr))
		}
	}
}

// parsePacked prints the case of a packed array.
func (e *emitter) parsePacked(f *model.Field, expr string, t target) {
	v, filled := &f.Elem, fmt.Sprintf("filled%d", f.Num)
	e.p("case %#x: // %s, packed", f.PackedTag(), f.Name)
	e.p("packed, next := %s(b, i)", e.wire("BytesAt"))
	e.p("for b, i := packed, 0; i < len(b); {")
	e.failIf(t, fmt.Sprintf("%s == len(%s)", filled, expr), e.wire("ErrLength"))
	if isVarint(v) {
		e.p("v, next := %s(b, i)\ni = next", e.wire("VarintAt"))
	}
	e.parseNumber(v, fmt.Sprintf("%s[%s]", expr, filled))
	e.failIf(t, "i < 0", e.wire("Error")+"(i)")
	e.p("%s++\n}\ni = next", filled)
}

// parseEntry prints the statements that read one map entry.
func (e *emitter) parseEntry(f *model.Field, expr string, t target) {
	e.p("entry, next := %s(b, i)", e.wire("BytesAt"))
	e.failIf(t, "next < 0", e.wire("Error")+"(next)")
	if !isConstant(t.depth) {
		e.failIf(t, t.depth+" >= "+e.wire("MaxDepth"), e.wire("ErrDepth"))
	}
	e.p("var key %s", e.im.typeName(f.Key.Type))
	switch f.Elem.Kind {
	case model.Pointer: // never nil
		e.p("elem := new(%s)", e.im.typeName(f.Elem.Msg.Type))
	case model.Proto:
		e.p("elem := new(%s)", e.im.typeName(types.Unalias(f.Elem.Type).(*types.Pointer).Elem()))
	default:
		e.p("var elem %s", e.im.typeName(f.Elem.Type))
	}
	inner := t
	inner.depth = plusOne(t.depth)
	numbers := slices.ContainsFunc([]*model.Value{f.Key, &f.Elem}, isVarint)
	e.p("for b, i := entry, 0; i < len(b); {")
	e.parseTag(numbers)
	e.p("switch tag {\ncase %#x:", 1<<3|f.Key.WireType())
	e.parseElement(f.Key, "key", inner)
	e.p("case %#x:", 2<<3|f.Elem.WireType())
	e.parseElement(&f.Elem, "elem", inner)
	e.p("default:")
	e.p("i = %s(b, i, tag, 2)\n}", e.wire("SkipAt"))
	e.failIf(t, "i < 0", e.wire("Cause")+"(tag, i)")
	e.p("}\ni = next")
	e.p("if %s == nil {\n%s = make(%s)\n}", expr, expr, e.im.typeName(f.Type))
	e.p("%s[key] = elem", expr)
}
