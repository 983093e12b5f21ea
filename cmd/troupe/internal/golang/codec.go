// SPDX-License-Identifier: MIT

package golang

import (
	"bytes"
	"fmt"
	"go/types"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

const (
	wirePath = model.TroupePath + "/wire"
	topLevel = "1"
)

// emitter prints codecs. They mirror the reflective ones of troupe's
// internal/wire statement by statement; a differential test compares both.
type emitter struct {
	im  *imports
	out bytes.Buffer
	// codecSuffix keeps the codecs of two generated files in one package apart.
	codecSuffix string
	// isClient makes the parsers replace invalid UTF-8, as those of the other languages do.
	isClient bool
}

// stringReader returns the stem of the functions of package wire that read strings.
func (e *emitter) stringReader() string {
	if e.isClient {
		return "Text"
	}
	return "String"
}

// codec returns the name of the function that does verb, "Append" or "Parse", with the struct m.
func (e *emitter) codec(verb string, m *model.Message) string {
	if m.Shared != nil {
		return e.sharedFunc(verb, m.Shared)
	}
	return "troupe" + verb + m.Name + e.codecSuffix
}

// sharedFunc returns the name of a function that the library has for a struct or a handler.
func (e *emitter) sharedFunc(verb string, s *model.Shared) string {
	if s.IsIn(e.im.self) {
		return verb + s.Name
	}
	return e.im.use(s.Library.Path, s.Library.Name()) + "." + verb + s.Name
}

// isImported reports whether the code of a struct or a handler is in another package. s may be nil.
func (e *emitter) isImported(s *model.Shared) bool { return s != nil && !s.IsIn(e.im.self) }

func (e *emitter) p(format string, args ...any) {
	fmt.Fprintf(&e.out, format+"\n", args...)
}

// wire returns the qualified name of a function of package troupe/wire.
func (e *emitter) wire(name string) string { return e.im.use(wirePath, "wire") + "." + name }

// handlerCodecs prints the codecs of the parameters and results of k's handlers.
func (e *emitter) handlerCodecs(k *model.Kind) {
	for _, m := range k.Methods {
		if e.isImported(m.Shared) {
			continue
		}
		base := model.Lower(k.Type) + m.Name
		e.topAppend(m.Args, base, "Args")
		e.topParse(m.Args, base, "Args")
		e.topAppend(m.Reply, base, "Reply")
		e.topParse(m.Reply, base, "Reply")
	}
}

// topAppend and topParse print a codec of parameters or results, which are never nested: their depth is 1.
// The part is Args or Reply of the method variable base. An empty part uses the codecs of wire.Empty.
func (e *emitter) topAppend(m *model.Message, base, part string) {
	if len(m.Fields) == 0 {
		return
	}
	e.p("func %sAppend%s(b []byte, m *%s) []byte {", base, part, m.Name)
	for _, f := range m.Fields {
		e.appendField(f, topLevel)
	}
	e.p("return b\n}\n")
}

func (e *emitter) topParse(m *model.Message, base, part string) {
	if len(m.Fields) == 0 {
		return
	}
	e.p("func %sParse%s(b []byte, m *%s) error {", base, part, m.Name)
	e.p("*m = %s{}", m.Name)
	e.p("if len(b) > %s {\nreturn %s\n}", e.wire("MaxBytes"), e.wire("ErrTooLarge"))
	e.parseLoop(m, m.Name, topLevel)
	e.p("return nil\n}\n")
}

// nested prints the codecs of a struct, unless another package has them.
func (e *emitter) nested(m *model.Message) {
	if e.isImported(m.Shared) {
		return
	}
	if m.Marked {
		e.marked(m)
	}
	self, depth := "m", "_"
	if len(m.Fields) == 0 {
		self = "_"
	}
	for _, f := range m.Fields {
		if usesDepth(f) {
			depth = "depth"
		}
	}
	name := e.im.typeName(m.Type)
	if m.Shared != nil {
		e.p("// %s appends the fields of m to b. The outermost message has depth 1.", e.codec("Append", m))
	}
	e.p("func %s(b []byte, %s *%s, %s int) []byte {", e.codec("Append", m), self, name, depth)
	for _, f := range m.Fields {
		e.appendField(f, "depth")
	}
	e.p("return b\n}\n")

	if m.Shared != nil {
		e.p("// %s merges the fields in b into m. The outermost message has depth 1.", e.codec("Parse", m))
	}
	e.p("func %s(b []byte, %s *%s, depth int) error {", e.codec("Parse", m), self, name)
	e.p("if depth > %s {\nreturn %s\n}", e.wire("MaxDepth"), e.wire("ErrDepth"))
	e.parseLoop(m, m.Name, "depth")
	e.p("return nil\n}\n")
}

// marked prints the methods of a struct with //troupe:message.
func (e *emitter) marked(m *model.Message) {
	name := e.im.typeName(m.Type)
	e.p("// AppendWire appends the encoding of m to b. It cannot fail.")
	e.p("func (m *%s) AppendWire(b []byte) []byte {\nreturn %s(b, m, 1)\n}\n", name, e.codec("Append", m))
	e.p("// ParseWire decodes b into m, replacing its contents. m keeps no reference to b.")
	e.p("func (m *%s) ParseWire(b []byte) error {", name)
	e.p("if len(b) > %s {\nreturn %s\n}", e.wire("MaxBytes"), e.wire("ErrTooLarge"))
	e.p("*m = %s{}\nreturn %s(b, m, 1)\n}\n", name, e.codec("Parse", m))
}

// usesDepth reports whether appending f needs to know how deep it is.
func usesDepth(f *model.Field) bool {
	return f.Shape == model.Mapping || f.Elem.Kind == model.Struct || f.Elem.Kind == model.Pointer
}

// tagBytes returns a tag as arguments for append.
func tagBytes(tag uint64) string {
	var parts []string
	for tag >= 0x80 {
		parts = append(parts, fmt.Sprintf("%#x", tag&0x7f|0x80))
		tag >>= 7
	}
	return strings.Join(append(parts, fmt.Sprintf("%#x", tag)), ", ")
}

func tagSize(tag uint64) int { return strings.Count(tagBytes(tag), ",") + 1 }

// to converts expr to t, from the basic type with that name.
func (e *emitter) to(t types.Type, from, expr string) string {
	if basic, ok := types.Unalias(t).(*types.Basic); ok && basic.Name() == from {
		return expr
	}
	return e.im.typeName(t) + "(" + expr + ")"
}

// as converts expr of type t to the basic type with that name.
func as(t types.Type, to, expr string) string {
	if basic, ok := types.Unalias(t).(*types.Basic); ok && (basic.Name() == to || basic.Name() == "byte" && to == "uint8") {
		return expr
	}
	return to + "(" + expr + ")"
}

// plusOne returns the expression for one level deeper.
func plusOne(depth string) string {
	if n, err := strconv.Atoi(depth); err == nil {
		return strconv.Itoa(n + 1)
	}
	if before, ok := strings.CutSuffix(depth, "+1"); ok {
		return before + "+2"
	}
	return depth + "+1"
}

// isConstant reports whether depth is known, and thus small.
func isConstant(depth string) bool { return depth[0] <= '9' }
