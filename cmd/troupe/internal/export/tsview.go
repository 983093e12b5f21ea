// SPDX-License-Identifier: MIT

package export

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// viewImport imports what the classes of views are made of.
func viewImport(views []*model.View) string {
	var classes []string
	for _, class := range []string{"Space", "View"} {
		if slices.ContainsFunc(views, func(v *model.View) bool { return v.Space == (class == "Space") }) {
			classes = append(classes, class)
		}
	}
	return fmt.Sprintf("import { %s } from \"@troupe/client\";\n", strings.Join(classes, ", "))
}

//go:embed events.ts
var tsEvents string

func hasEvents(views []*model.View) bool {
	return slices.ContainsFunc(views, func(v *model.View) bool { return v.Event })
}

// view prints the state of a view, and the class that keeps it in a client.
func (p *tsPrinter) view(v *model.View) {
	name := model.Upper(v.Type)
	if v.Event {
		p.event(v, name)
		return
	}
	if v.Space {
		p.space(v, name)
		return
	}
	p.printf("\n%sexport interface %sState %s\n", jsdoc("", v.Doc), name, viewState(v.Members, ""))
	p.printf("\n/** %sView holds the synchronized state of one %s. Pass it to Views. */\n", name, v.Type)
	p.printf("export class %sView extends View<%sState> {\n  constructor() {\n    super(%d, %s);\n  }\n}\n",
		name, name, v.Number, viewShape(&model.Shown{Kind: model.ShownStruct, Members: v.Members}))
}

// event prints the same for a one-time event.
func (p *tsPrinter) event(v *model.View, name string) {
	p.printf("\n%sexport interface %sEvent %s\n", jsdoc("", v.Doc), name, viewState(v.Members, ""))
	p.printf("\n/** %sEvents receives each %s that a room emits. Pass it to Views. */\n", name, v.Type)
	p.printf("export class %sEvents extends TroupeEventSource<%sEvent> {\n  constructor() {\n    super(%d, %s);\n  }\n}\n",
		name, name, v.Number, viewShape(&model.Shown{Kind: model.ShownStruct, Members: v.Members}))
}

// space prints the same for many values of a type.
func (p *tsPrinter) space(v *model.View, name string) {
	p.printf("\n%sexport interface %sState %s\n", jsdoc("", v.Doc), name, viewState(v.Members, ""))
	var bits []string
	for i, member := range memberNames(v.Members) {
		bits = append(bits, fmt.Sprintf("%s: %d", member, 1<<min(i, 30)))
	}
	p.printf("\n/** %sField has the field bits that Space.onChange reports. */\nexport const %sField = { %s } as const;\n", name, name, strings.Join(bits, ", "))
	p.printf("\n/** %sSpace holds the synchronized %s entities in the client's area of interest. Pass it to Views. */\n", name, v.Type)
	p.printf("export class %sSpace extends Space<%sState> {\n  constructor() {\n    super(%d, %s);\n  }\n}\n",
		name, name, v.Number, viewShape(&model.Shown{Kind: model.ShownStruct, Members: v.Members}))
}

func memberNames(members []*model.Member) []string {
	taken := make(map[string]bool)
	names := make([]string, len(members))
	for i, m := range members {
		name := camel(m.Name)
		for base, n := name, 2; taken[name]; n++ {
			name = fmt.Sprint(base, n)
		}
		taken[name], names[i] = true, name
	}
	return names
}

func viewState(members []*model.Member, indent string) string {
	var b strings.Builder
	b.WriteString("{\n")
	for i, name := range memberNames(members) {
		fmt.Fprintf(&b, "%s  readonly %s: %s;\n", indent, name, viewType(members[i].Shape, indent+"  "))
	}
	return b.String() + indent + "}"
}

func viewType(s *model.Shown, indent string) string {
	switch s.Kind {
	case model.ShownBool:
		return "boolean"
	case model.ShownInt64, model.ShownUint64:
		return "bigint"
	case model.ShownText:
		return "string"
	case model.ShownBytes:
		return "Uint8Array"
	case model.ShownTime:
		return "Date | undefined"
	case model.ShownStruct:
		return viewState(s.Members, indent)
	case model.ShownList:
		return "ReadonlyArray<" + viewType(s.Elem, indent) + ">"
	case model.ShownPack:
		return "readonly [" + strings.Repeat("number, ", int(s.Len)-1) + "number]"
	case model.ShownMap:
		return "ReadonlyMap<" + viewType(s.Key, indent) + ", " + viewType(s.Elem, indent) + ">"
	case model.ShownPointer:
		return viewType(s.Elem, indent) + " | undefined"
	}
	return "number"
}

// viewShape returns s as the Shape of @troupe/client.
func viewShape(s *model.Shown) string {
	switch s.Kind {
	case model.ShownSteps:
		return fmt.Sprintf("{ steps: %v }", s.Steps)
	case model.ShownPack:
		return fmt.Sprintf("{ pack: %d, per: %v }", s.Len, s.Steps)
	case model.ShownStruct:
		parts := make([]string, len(s.Members))
		for i, name := range memberNames(s.Members) {
			parts[i] = fmt.Sprintf("[%d, %q, %s]", s.Members[i].Num, name, viewShape(s.Members[i].Shape))
		}
		return "{ struct: [" + strings.Join(parts, ", ") + "] }"
	case model.ShownList:
		return fmt.Sprintf("{ list: %s, length: %d }", viewShape(s.Elem), s.Len)
	case model.ShownMap:
		return fmt.Sprintf("{ map: [%s, %s] }", viewShape(s.Key), viewShape(s.Elem))
	case model.ShownPointer:
		return fmt.Sprintf("{ pointer: %s }", viewShape(s.Elem))
	}
	return fmt.Sprintf("%q", string(s.Kind))
}
