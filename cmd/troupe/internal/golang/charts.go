// SPDX-License-Identifier: MIT

package golang

import (
	"bytes"
	"fmt"
	"go/format"
	"go/types"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Charts returns the formatted source of the function ChartPalette of p, nil if the
// package has nothing for charts.
func Charts(p *model.Package) ([]byte, error) {
	if p.Palette == nil || p.Palette.Empty() {
		return nil, nil
	}
	im := newImports(p.Types)
	w := &chartWriter{im: im, flow: im.use(load.FlowPath, "flow")}
	w.line("// ChartPalette returns the functions and events that this package offers to behavior trees.")
	w.line("func ChartPalette() %s.Palette {", w.flow)
	w.line("return %s.Palette{", w.flow)
	w.line("Package: %q,", p.Name)
	if len(p.Palette.Funcs) > 0 {
		w.line("Funcs: []%s.Func{", w.flow)
		for _, f := range p.Palette.Funcs {
			w.function(f)
		}
		w.line("},")
	}
	if len(p.Palette.Events) > 0 {
		w.line("Events: []%s.Event{", w.flow)
		for _, e := range p.Palette.Events {
			w.event(e)
		}
		w.line("},")
	}
	w.line("}\n}")
	source := fmt.Sprintf("%s\n\npackage %s\n\n%s\n%s", load.Header, p.Name, im.block(), w.out.String())
	formatted, err := format.Source([]byte(source))
	if err != nil {
		return nil, fmt.Errorf("package %s: format generated code: %w\n%s", p.Path, err, source)
	}
	return formatted, nil
}

type chartWriter struct {
	im   *imports
	flow string
	out  bytes.Buffer
}

func (w *chartWriter) line(format string, args ...any) { fmt.Fprintf(&w.out, format+"\n", args...) }

// texts writes the fields that are not empty.
func (w *chartWriter) texts(pairs ...string) {
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			w.line("%s: %q,", pairs[i], pairs[i+1])
		}
	}
}

func (w *chartWriter) function(f *model.ChartFunc) {
	w.line("{")
	w.texts("Self", f.Self, "Name", f.Name, "Title", f.Title, "Help", f.Help)
	if len(f.Was) > 0 {
		w.line("Was: %#v,", f.Was)
	}
	w.params("Params", f.Params)
	args := make([]string, 0, len(f.Params)+1)
	if f.Turn {
		args = append(args, "t")
	}
	for i, p := range f.Params {
		args = append(args, w.argument(i, p))
	}
	turn := "_"
	if len(args) > 0 || f.Result == model.ChartError {
		turn = "t"
	}
	call := fmt.Sprintf("self.(*%s).%s(%s)", f.Self, f.Name, strings.Join(args, ", "))
	head := func(result string) string { return fmt.Sprintf("func(self any, %s *%s.Turn) %s", turn, w.flow, result) }
	switch f.Result {
	case model.ChartBool:
		w.line("Ask: %s { return %s },", head("bool"), "bool("+call+")")
	case model.ChartStatus:
		w.line("Waits: true,\nDo: %s { return %s },", head(w.flow+".Status"), call)
	case model.ChartError:
		w.line("Do: %s { return t.Ended(%s) },", head(w.flow+".Status"), call)
	case model.ChartNothing:
		w.line("Do: %s { %s; return %s.Done },", head(w.flow+".Status"), call, w.flow)
	case model.ChartValue:
		w.line("Result: %s.%s,\nGet: %s { return %s },", w.flow, f.Value, head(w.flow+".Value"), w.value(f.Value, call))
	}
	if f.Tidy {
		w.line("Tidy: true,")
	}
	w.line("},")
}

// plainTypes are what a flow.Turn gives, and what a flow.Value is made of.
var plainTypes = map[model.ChartType]string{
	model.ChartTypeBool: "bool", model.ChartTypeInt: "int64", model.ChartTypeFloat: "float64", model.ChartTypeString: "string",
}

// argument is parameter i, read from the turn.
func (w *chartWriter) argument(i int, p *model.ChartParam) string {
	method := string(p.Type)
	if p.Type == model.ChartTypeString {
		method = "Text"
	}
	text := fmt.Sprintf("t.%s(%d)", method, i)
	if p.Type == model.ChartTypeDuration {
		return text
	}
	if name := w.im.typeName(p.Go); name != plainTypes[p.Type] {
		return name + "(" + text + ")"
	}
	return text
}

// value makes a flow.Value of an expression.
func (w *chartWriter) value(t model.ChartType, expression string) string {
	if plain := plainTypes[t]; plain != "" {
		expression = plain + "(" + expression + ")"
	}
	return fmt.Sprintf("%s.%sOf(%s)", w.flow, t, expression)
}

func (w *chartWriter) params(field string, params []*model.ChartParam) {
	if len(params) == 0 {
		return
	}
	w.line("%s: []%s.Param{", field, w.flow)
	for _, p := range params {
		w.line("{")
		w.line("Name: %q,\nType: %s.%s,", p.Name, w.flow, p.Type)
		w.texts("Help", p.Help, "Default", p.Default, "Min", p.Min, "Max", p.Max, "List", p.List)
		if b, ok := p.Go.Underlying().(*types.Basic); ok {
			bits := map[types.BasicKind]int{types.Int8: 8, types.Uint8: 8, types.Int16: 16, types.Uint16: 16, types.Int32: 32, types.Uint32: 32}[b.Kind()]
			if bits != 0 {
				w.line("Bits: %d,", bits)
			}
			if bits != 0 && b.Info()&types.IsUnsigned != 0 {
				w.line("Unsigned: true,")
			}
		}
		if len(p.Choices) > 0 {
			w.line("Choices: []%s.Choice{", w.flow)
			for _, c := range p.Choices {
				help := ""
				if c.Help != "" {
					help = fmt.Sprintf(", Help: %q", c.Help)
				}
				w.line("{Value: %q, Name: %q%s},", c.Value, c.Name, help)
			}
			w.line("},")
		}
		w.line("},")
	}
	w.line("},")
}

func (w *chartWriter) event(e *model.ChartEvent) {
	w.line("{")
	w.texts("Name", e.Name, "Title", e.Title, "Help", e.Help)
	w.line("Type: %s.TypeFor[%s](),", w.im.use("reflect", "reflect"), e.Name)
	w.params("Fields", e.Fields)
	w.line("Field: func(event any, i int) %s.Value {", w.flow)
	if len(e.Fields) > 0 {
		w.line("e := event.(%s)\nswitch i {", e.Name)
		for i, f := range e.Fields {
			w.line("case %d:\nreturn %s", i, w.value(f.Type, "e."+f.Name))
		}
		w.line("}")
	}
	w.line("return %s.Value{}\n},\n},", w.flow)
}
