// SPDX-License-Identifier: MIT

// The data of the templates.

package golang

import (
	"fmt"
	"go/types"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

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
	emitter    *emitter
}

// methodView is what the template sees of a handler.
type methodView struct {
	*model.Method
	Kind                 *kindView
	Var                  string // "playerBuy"
	Params               string // "item int32, count int32"
	Results              string // "(Receipt, error)"
	Literal              string // "Item: item, Count: count"
	Forwarded            string // "item, count"
	Assign               string // "reply.R0, err"
	FromArgs             string // "args.Item, args.Count"
	Returns              string // "reply.R0, err"
	Comment, SendComment string
	ArgNames             string // "item", "count"
	Secrets              string // those of them that are secret
	AccessName           string // "AccessClient"
	// WithoutSeat is the view of a command with the Params and the Literal after its seat. It is nil for other handlers.
	WithoutSeat *methodView
	Dispatches  bool // it is the handler of a room that receives all commands
}

// newKindView returns the view of k. A client has no durable methods, so isClient omits their import.
func newKindView(e *emitter, k *model.Kind, ctx, troupe string, isClient bool) *kindView {
	v := &kindView{Kind: k, Lower: model.Lower(k.Type), Ctx: ctx, Troupe: troupe, emitter: e}
	if !isClient && slices.ContainsFunc(k.Methods, func(m *model.Method) bool { return m.Durable }) {
		v.Time = e.im.use("time", "time")
	}
	for _, m := range k.Methods {
		v.Methods = append(v.Methods, newMethodView(e, v, m))
	}
	return v
}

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
		Method: m, Kind: k, Var: k.Lower + m.Name,
		AccessName: "Access" + model.Upper(string(m.Access)),
		Dispatches: k.Room && m.Name == model.RoomDispatcher,
	}
	taken := map[string]bool{"r": true, "ctx": true, "reply": true, "err": true, k.Ctx: true, k.Troupe: true, k.Time: true}
	if len(m.Reply.Fields) == 0 && m.Shared == nil {
		taken[e.im.use(wirePath, "wire")] = true // a Go client names the codec of wire.Empty beside the parameters
	}
	if m.Command && !e.isClient {
		roomName, fmtName := k.RoomPackage(), k.Import("fmt")
		taken["encoded"], taken[roomName], taken[fmtName] = true, true, true // the names that commands.go.tmpl uses
	}
	for _, other := range k.Kind.Methods {
		taken[k.Lower+other.Name], taken[k.Lower+other.Name+"Args"] = true, true
	}
	var params, literal, forwarded, from, assign, returns, results, names, secrets []string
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
		forwarded = append(forwarded, name+spread)
		from = append(from, "args."+f.Name+spread)
	}
	for _, f := range m.Reply.Fields {
		assign = append(assign, "reply."+f.Name)
		returns = append(returns, "reply."+f.Name)
		results = append(results, e.im.typeName(f.Type))
	}
	v.Params, v.Forwarded = strings.Join(params, ", "), strings.Join(forwarded, ", ")
	v.Literal, v.FromArgs = strings.Join(literal, ", "), strings.Join(from, ", ")
	v.Assign, v.Returns = strings.Join(append(assign, "err"), ", "), strings.Join(append(returns, "err"), ", ")
	v.Results, v.ArgNames = "error", strings.Join(names, ", ")
	if len(results) > 0 {
		v.Results = "(" + strings.Join(append(results, "error"), ", ") + ")"
	}
	v.Comment = comment(fmt.Sprintf("%s calls the handler %s.%s and waits for its reply.", m.Name, k.Type, m.Name), m.Doc)
	v.SendComment = comment(fmt.Sprintf("Send%s sends a one-way message to %s.%s without waiting.", m.Name, k.Type, m.Name), "")
	if m.Command && !e.isClient {
		v.WithoutSeat = new(*v)
		v.WithoutSeat.Params, v.WithoutSeat.Literal = strings.Join(params[1:], ", "), strings.Join(literal[1:], ", ")
	}
	return v
}

// Signature returns the handler as a method of an interface.
func (m *methodView) Signature() string {
	params := "ctx " + m.Kind.Ctx + ".Context"
	if m.Params != "" {
		params += ", " + m.Params
	}
	return m.Name + "(" + params + ") " + m.Results
}

// ArgsType and ReplyType return the names of the structs with the parameters and the results.
func (m *methodView) ArgsType() string  { return m.partName("Args", "") }
func (m *methodView) ReplyType() string { return m.partName("Reply", "") }

// FutureType returns the type that stands for the results in a troupe.Future.
func (m *methodView) FutureType() string {
	im := m.Kind.emitter.im
	if len(m.Reply.Fields) == 1 {
		return im.typeName(m.Reply.Fields[0].Type)
	}
	var fields []string
	for _, f := range m.Reply.Fields {
		fields = append(fields, f.Name+" "+im.typeName(f.Type))
	}
	return "struct{" + strings.Join(fields, "; ") + "}"
}

// ArgStruct and ReplyStruct return the fields of those structs.
func (m *methodView) ArgStruct() string   { return m.Kind.emitter.structBody(m.Args) }
func (m *methodView) ReplyStruct() string { return m.Kind.emitter.structBody(m.Reply) }

// Codec returns the name of the function that does verb, "Append" or "Parse", with part, "Args" or "Reply".
func (m *methodView) Codec(verb, part string) string { return m.partName(part, verb) }

// partName returns the name of the struct for part or, with a verb, of its codec. All empty parts share those of package wire.
func (m *methodView) partName(part, verb string) string {
	message := m.Args
	if part == "Reply" {
		message = m.Reply
	}
	if len(message.Fields) == 0 {
		return m.Kind.emitter.wire(verb + "Empty")
	}
	return m.Var + verb + part
}

// ArgsValue returns a literal of ArgsType with the parameters.
func (m *methodView) ArgsValue() string { return m.ArgsType() + "{" + m.Literal + "}" }

// EncodedArgs returns an expression for the encoding of ArgsValue.
func (m *methodView) EncodedArgs() string {
	if len(m.Args.Fields) == 0 {
		return "nil"
	}
	return m.Codec("Append", "Args") + "(nil, &" + m.ArgsValue() + ")"
}

// MethodType returns the instance of troupe.Method for the handler.
func (m *methodView) MethodType() string {
	return fmt.Sprintf("%s.Method[%s, %s]", m.Kind.Troupe, m.ArgsType(), m.ReplyType())
}

// SharedFunc returns the name of a function that the library has for the handler. The verb is "New", "Call" or "Send".
func (m *methodView) SharedFunc(verb string) string { return m.Kind.emitter.sharedFunc(verb, m.Shared) }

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
