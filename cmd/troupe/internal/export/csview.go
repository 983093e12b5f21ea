// SPDX-License-Identifier: MIT

package export

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

var (
	//go:embed views.cs
	csViews string
	//go:embed spaces.cs
	csSpaces string
	//go:embed smooth.cs
	csSmooth string
	//go:embed events.cs
	csEvents string
)

// csViewRuntime returns what the classes of views are made of.
func csViewRuntime(views []*model.View) string {
	if len(views) == 0 {
		return ""
	}
	runtime := "\n" + csViews
	if slices.ContainsFunc(views, func(v *model.View) bool { return v.Space }) {
		runtime += "\n" + csSpaces + "\n" + csSmooth
	}
	if hasEvents(views) {
		runtime += "\n" + csEvents
	}
	return runtime
}

// view prints the state of a view, and the class that keeps it in a client.
func (p *csPrinter) view(v *model.View) {
	name := model.Upper(v.Type)
	c := csView{state: name + "State", known: make(map[string]string), taken: make(map[string]bool)}
	if v.Event {
		c.state = name + "Event"
	}
	body := c.class(c.state, v.Members, "    ")
	p.printf("\n")
	p.doc("    ", v.Doc)
	p.printf("    public sealed class %s : global::Troupe.ShownStruct\n    {\n%s", c.state, body)
	for _, class := range c.classes {
		p.printf("\n%s", class)
	}
	p.printf("    }\n")
	base, what := "View", fmt.Sprintf("The synchronized state of one %s. Pass it to Views.", v.Type)
	switch {
	case v.Event:
		base, what = "EventView", fmt.Sprintf("Receives each %s that a room emits. Pass it to Views.", v.Type)
		name += "Events"
	case v.Space:
		base, what = "SpaceView", fmt.Sprintf("The synchronized %s entities in the client's area of interest. Pass it to Views.", v.Type)
		p.printf("\n    /// <summary>The field bits that %sSpace.OnChange reports.</summary>\n    public static class %sField\n    {\n", name, name)
		for i, member := range c.members(name+"Field", v.Members) {
			p.printf("        public const int %s = %d;\n", member, 1<<min(i, 30))
		}
		p.printf("    }\n")
		name += "Space"
	default:
		name += "View"
	}
	p.printf("\n")
	p.doc("    ", what)
	p.printf("    public sealed class %s : %s<%s>\n    {\n        public %s() : base(%d) { }\n    }\n", name, base, c.state, name, v.Number)
}

// csView writes the classes of one view. Those of the structs inside it are nested in that
// of its state.
type csView struct {
	state   string
	classes []string
	known   map[string]string // their names, by what they have
	taken   map[string]bool
}

// csShown are the members that each class of a view has, and what these use.
var csShown = wordSet("Version Read Become Field Copy Bit Equals GetHashCode GetType ToString MemberwiseClone Finalize ReferenceEquals")

// members returns the names of the properties in a class.
func (c *csView) members(class string, members []*model.Member) []string {
	taken := map[string]bool{class: true}
	names := make([]string, len(members))
	for i, m := range members {
		name := model.Upper(camel(m.Name))
		for csShown[name] || taken[name] || c.taken[name] {
			name += "_"
		}
		taken[name], names[i] = true, name
	}
	return names
}

// class returns what is in the class of a struct.
func (c *csView) class(name string, members []*model.Member, indent string) string {
	in := indent + "    "
	types, forms := make([]string, len(members)), make([]string, len(members))
	for i, m := range members {
		types[i], forms[i] = c.form(m.Shape, m.Name)
	}
	names := c.members(name, members)
	var b strings.Builder
	for i, m := range members {
		fmt.Fprintf(&b, "%sprivate static readonly Form<%s> form%d = %s;\n", in, types[i], m.Num, forms[i])
	}
	b.WriteString("\n")
	for i, m := range members {
		fmt.Fprintf(&b, "%sprivate %s value%d = form%d.Zero();\n", in, types[i], m.Num, m.Num)
	}
	b.WriteString("\n")
	for i, m := range members {
		fmt.Fprintf(&b, "%spublic %s %s { get { return value%d; } }\n", in, types[i], names[i], m.Num)
	}
	fmt.Fprintf(&b, "\n%sinternal override int Field(global::Troupe.Changes from, ulong tag)\n%s{\n%s    switch (tag >> 3)\n%s    {\n", in, in, in, in)
	for i, m := range members {
		fmt.Fprintf(&b, "%s        case %d: return Bit(from.Read(form%d, tag, ref value%d), %d);\n", in, m.Num, m.Num, m.Num, i)
	}
	fmt.Fprintf(&b, "%s        default: return from.Unknown(tag);\n%s    }\n%s}\n", in, in, in)
	fmt.Fprintf(&b, "\n%sinternal override int Copy(global::Troupe.ShownStruct other)\n%s{\n%s    var from = (%s)other;\n%s    var differs = 0;\n", in, in, in, name, in)
	for i, m := range members {
		fmt.Fprintf(&b, "%s    differs |= Bit(form%d.Become(ref value%d, from.value%d), %d);\n", in, m.Num, m.Num, m.Num, i)
	}
	fmt.Fprintf(&b, "%s    return differs;\n%s}\n", in, in)
	return b.String()
}

// form returns the type of a value, and the expression of its Form. member is the field that
// it is in.
func (c *csView) form(s *model.Shown, member string) (typ, form string) {
	switch s.Kind {
	case model.ShownBool:
		return "bool", "global::Troupe.Forms.Bool"
	case model.ShownUint:
		return "uint", "global::Troupe.Forms.UInt"
	case model.ShownInt:
		return "int", "global::Troupe.Forms.Int"
	case model.ShownUint64:
		return "ulong", "global::Troupe.Forms.ULong"
	case model.ShownInt64:
		return "long", "global::Troupe.Forms.Long"
	case model.ShownFloat:
		return "float", "global::Troupe.Forms.Float"
	case model.ShownDouble:
		return "double", "global::Troupe.Forms.Double"
	case model.ShownText:
		return "string", "global::Troupe.Forms.Text"
	case model.ShownBytes:
		return "byte[]", "global::Troupe.Forms.Bytes"
	case model.ShownTime:
		return "DateTime?", "global::Troupe.Forms.Time"
	case model.ShownDuration:
		return "TimeSpan", "global::Troupe.Forms.Duration"
	case model.ShownSteps:
		if s.Elem != nil && s.Elem.Kind == model.ShownFloat {
			return "float", fmt.Sprintf("global::Troupe.Forms.Steps(%vf)", s.Steps)
		}
		return "double", fmt.Sprintf("global::Troupe.Forms.Steps(%vd)", s.Steps)
	case model.ShownPack:
		return "global::Troupe.Packed", fmt.Sprintf("global::Troupe.Forms.Pack(%d, %vd)", s.Len, s.Steps)
	case model.ShownStruct:
		typ = c.nested(s, member)
		return typ, "global::Troupe.Forms.Struct<" + typ + ">()"
	}
	typ, form = c.form(s.Elem, member)
	switch s.Kind {
	case model.ShownList:
		return "ShownList<" + typ + ">", fmt.Sprintf("global::Troupe.Forms.List(%s, %d)", form, s.Len)
	case model.ShownMap:
		key, keys := c.form(s.Key, member)
		return fmt.Sprintf("ShownMap<%s, %s>", key, typ), fmt.Sprintf("global::Troupe.Forms.Map(%s, %s)", keys, form)
	}
	switch typ { // a pointer
	case "bool", "uint", "int", "ulong", "long", "float", "double", "TimeSpan", "global::Troupe.Packed":
		return typ + "?", fmt.Sprintf("new Maybe<%s>(%s)", typ, form)
	}
	return typ, fmt.Sprintf("new Pointer<%s>(%s)", typ, form)
}

// nested returns the name of the class of a struct; the same ones share it.
func (c *csView) nested(s *model.Shown, member string) string {
	what := s.Type + viewShape(s)
	if name, ok := c.known[what]; ok {
		return name
	}
	base := s.Type
	if base == "" {
		base = member
	}
	name := model.Upper(base) + "State"
	for i := 2; c.taken[name] || name == c.state; i++ {
		name = fmt.Sprintf("%s%dState", model.Upper(base), i)
	}
	c.known[what], c.taken[name] = name, true
	body := c.class(name, s.Members, "        ")
	c.classes = append(c.classes, fmt.Sprintf("        public sealed class %s : global::Troupe.ShownStruct\n        {\n%s        }\n", name, body))
	return name
}
