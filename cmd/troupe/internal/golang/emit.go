// SPDX-License-Identifier: MIT

// Package golang prints the Go file of a package: references, method
// descriptions and codecs.
package golang

import (
	"bytes"
	_ "embed"
	"fmt"
	"go/format"
	"go/types"
	"slices"
	"strings"
	"text/template"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

//go:embed kind.go.tmpl
var kindTemplate string

// File returns the formatted source for p.
func File(p *model.Package) (source []byte, err error) {
	e := &emitter{im: newImports(p.Types)}
	var kinds []byte
	if p.References != nil {
		e.dispatchers(p)
	} else {
		kinds, err = e.kinds(p)
		if err != nil {
			return nil, err
		}
		for _, m := range p.Messages {
			e.nested(m)
		}
	}
	for _, v := range p.Views {
		fmt.Fprintf(&e.out, "\n// LiveView returns the number that identifies the view to clients.\nfunc (*%s) LiveView() int32 { return %d }\n", v.Type, v.Number)
		if v.Event {
			fmt.Fprintf(&e.out, "\n// LiveEvent marks the type as a room.Event.\nfunc (*%s) LiveEvent() {}\n", v.Type)
		}
	}
	writeConstantNames(&e.out, p)
	return e.file("", kinds)
}

// kinds returns the references and method descriptions of p, and prints the codecs of parameters and results.
func (e *emitter) kinds(p *model.Package) ([]byte, error) {
	if len(p.Kinds) == 0 {
		return nil, nil
	}
	// These come first, so that they keep their own names.
	ctx, troupe := e.im.use("context", "context"), e.im.use(model.TroupePath, "troupe")
	tmpl, err := template.New("kind").Parse(kindTemplate)
	if err != nil {
		return nil, err
	}
	if _, err := tmpl.New("commands").Parse(commandsTemplate); err != nil {
		return nil, err
	}
	var body bytes.Buffer
	for _, k := range p.Kinds {
		view := newKindView(e, k, ctx, troupe)
		view.IsSeparate = p.References != nil
		if err := tmpl.Execute(&body, view); err != nil {
			return nil, fmt.Errorf("kind %s: %w", k.Name, err)
		}
		for _, m := range k.Methods {
			name := model.Lower(k.Type) + m.Name
			e.topLevel(m.Args, name, "Args")
			e.topLevel(m.Reply, name, "Reply")
		}
	}
	return body.Bytes(), nil
}

// file returns a formatted file with the package comment doc, body, and the printed code.
func (e *emitter) file(doc string, body []byte) ([]byte, error) {
	source := fmt.Appendf(nil, "%s\n\n%spackage %s\n\n%s\n%s%s", load.Header, doc, e.im.self.Name(), e.im.block(), body, &e.out)
	formatted, err := format.Source(source)
	if err != nil {
		return nil, fmt.Errorf("package %s: format generated code: %w\n%s", e.im.self.Path(), err, source)
	}
	return formatted, nil
}

// kindView is what the template sees of a kind.
type kindView struct {
	*model.Kind
	Lower   string // "player"
	Ctx     string // name of package context
	Troupe  string // name of package troupe
	Time    string // name of package time, empty if no handler takes durable messages
	Methods []*methodView
	// IsSeparate is true in a reference package, which cannot name the type of the actor.
	IsSeparate bool
	imports    *imports
}

// methodView is what the template sees of a handler.
type methodView struct {
	*model.Method
	Var                  string // "playerBuy"
	Params               string // "item int32, count int32"
	Results              string // "(Receipt, error)"
	Literal              string // "Item: item, Count: count"
	Assign               string // "reply.R0, err"
	FromArgs             string // "args.Item, args.Count"
	Returns              string // "reply.R0, err"
	Comment, SendComment string
	ArgNames             string // "item", "count"
	Secrets              string // those of them that are secret
	AccessName           string // "AccessClient"
	ArgStruct            string
	ReplyStruct          string
	Dispatches           bool // it is the handler of a room that receives all commands
}

func newKindView(e *emitter, k *model.Kind, ctx, troupe string) *kindView {
	v := &kindView{Kind: k, Lower: model.Lower(k.Type), Ctx: ctx, Troupe: troupe, imports: e.im}
	if slices.ContainsFunc(k.Methods, func(m *model.Method) bool { return m.Durable }) {
		v.Time = e.im.use("time", "time")
	}
	for _, m := range k.Methods {
		v.Methods = append(v.Methods, newMethodView(e, v, m))
	}
	return v
}

// Broadcasts reports whether there is a reference to all actors of the kind.
func (k *kindView) Broadcasts() bool { return k.Form == model.Stub || k.Form == model.Pool }

// At returns the name of the method that sends durable messages later: handlers may have it.
func (k *kindView) At() string {
	for _, name := range []string{"At", "Later"} {
		if !slices.ContainsFunc(k.Kind.Methods, func(m *model.Method) bool { return m.Name == name }) {
			return name
		}
	}
	return "DurableAt"
}

// Numbered returns the methods in order of their numbers.
func (k *kindView) Numbered() []*methodView {
	sorted := slices.Clone(k.Methods)
	slices.SortFunc(sorted, func(a, b *methodView) int { return int(a.Number - b.Number) })
	return sorted
}

func newMethodView(e *emitter, k *kindView, m *model.Method) *methodView {
	v := &methodView{
		Method: m, Var: k.Lower + m.Name,
		AccessName:  "Access" + model.Upper(string(m.Access)),
		ArgStruct:   e.structBody(m.Args),
		ReplyStruct: e.structBody(m.Reply),
		Dispatches:  k.Room && m.Name == model.RoomDispatcher,
	}
	taken := map[string]bool{"r": true, "ctx": true, "reply": true, "err": true, k.Ctx: true, k.Troupe: true, k.Time: true}
	for _, other := range k.Kind.Methods {
		taken[k.Lower+other.Name], taken[k.Lower+other.Name+"Args"] = true, true
	}
	var params, literal, from, assign, returns, results, names, secrets []string
	for _, name := range m.Secret {
		secrets = append(secrets, fmt.Sprintf("%q", name))
	}
	v.Secrets = strings.Join(secrets, ", ")
	for i, f := range m.Args.Fields {
		name := f.Param
		if name == "" || name == "_" {
			name = fmt.Sprintf("a%d", i)
		}
		names = append(names, fmt.Sprintf("%q", name))
		for taken[name] || types.Universe.Lookup(name) != nil {
			name += "_"
		}
		taken[name] = true
		text, spread := e.im.typeName(f.Type), ""
		if m.Variadic && i == len(m.Args.Fields)-1 {
			text, spread = "..."+e.im.typeName(f.Elem.Type), "..."
			if f.Elem.Kind == model.Bytes && f.Shape == model.Single {
				text = "...byte"
			}
		}
		params = append(params, name+" "+text)
		literal = append(literal, f.Name+": "+name)
		from = append(from, "args."+f.Name+spread)
	}
	for _, f := range m.Reply.Fields {
		assign = append(assign, "reply."+f.Name)
		returns = append(returns, "reply."+f.Name)
		results = append(results, e.im.typeName(f.Type))
	}
	v.Params = strings.Join(params, ", ")
	v.Literal, v.FromArgs = strings.Join(literal, ", "), strings.Join(from, ", ")
	v.Assign, v.Returns = strings.Join(append(assign, "err"), ", "), strings.Join(append(returns, "err"), ", ")
	v.Results, v.ArgNames = "error", strings.Join(names, ", ")
	if len(results) > 0 {
		v.Results = "(" + strings.Join(append(results, "error"), ", ") + ")"
	}
	v.Comment = comment(fmt.Sprintf("%s calls the handler %s.%s and waits for its reply.", m.Name, k.Type, m.Name), m.Doc)
	v.SendComment = comment(fmt.Sprintf("Send%s sends a one-way message to %s.%s without waiting.", m.Name, k.Type, m.Name), "")
	return v
}

func comment(first, rest string) string {
	text := first
	if rest != "" {
		text += "\n\n" + rest
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight("// "+line, " ")
	}
	return strings.Join(lines, "\n")
}

// structBody lists the fields of parameters or results.
func (e *emitter) structBody(m *model.Message) string {
	var b strings.Builder
	for _, f := range m.Fields {
		fmt.Fprintf(&b, "%s %s `troupe:\"%d\"`\n", f.Name, e.im.typeName(f.Type), f.Num)
	}
	return b.String()
}
