// SPDX-License-Identifier: MIT

package export

import (
	"fmt"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// views prints the schemas as comments, because a message would yield a decoder that misreads the pushes.
func (p *protoPrinter) views(views []*model.View) {
	if len(views) == 0 {
		return
	}
	p.printf("// Synchronized state is not a protobuf message. See \"Schemas\" in troupe's gate/PROTOCOL.md.\n\n")
	for _, v := range views {
		keyword := "view"
		if v.Space {
			keyword = "space"
		}
		if v.Event {
			keyword = "event"
		}
		p.printf("%s\n", comment("", fmt.Sprintf("%s %d %s %s", keyword, v.Number, v.Type, schemaFields(v.Members, ""))))
	}
}

func schemaFields(members []*model.Member, indent string) string {
	var b strings.Builder
	for _, m := range members {
		fmt.Fprintf(&b, "%s  %d %s %s\n", indent, m.Num, m.Name, schemaType(m.Shape, indent+"  "))
	}
	return "{\n" + b.String() + indent + "}"
}

func schemaType(s *model.Shown, indent string) string {
	switch s.Kind {
	case model.ShownUint:
		return "uint32"
	case model.ShownInt:
		return "sint32"
	case model.ShownInt64:
		return "sint64"
	case model.ShownSteps:
		return fmt.Sprintf("steps(%v)", s.Steps)
	case model.ShownPack:
		return fmt.Sprintf("pack(%d, %v)", s.Len, s.Steps)
	case model.ShownStruct:
		return "struct " + schemaFields(s.Members, indent)
	case model.ShownList:
		if s.Len > 0 {
			return fmt.Sprintf("array(%d, %s)", s.Len, schemaType(s.Elem, indent))
		}
		return fmt.Sprintf("list(%s)", schemaType(s.Elem, indent))
	case model.ShownMap:
		return fmt.Sprintf("map(%s, %s)", schemaType(s.Key, indent), schemaType(s.Elem, indent))
	case model.ShownPointer:
		return fmt.Sprintf("pointer(%s)", schemaType(s.Elem, indent))
	}
	return string(s.Kind)
}
