// SPDX-License-Identifier: MIT

package model

import "go/token"

// ReferencesFile is the generated file of a reference package. Because of the hyphen, it is never the
// file <package>_troupe.go.
const ReferencesFile = "actor-refs_troupe.go"

// References is a reference package: the subfolder that //troupe:references names. It has the typed references and the
// method descriptions of its parent's kinds, and does not import its parent.
type References struct {
	Name, Path, Dir string
	Pos             token.Position // of the directive
}

// HandlerFields returns the parameters and results of all handlers.
func (p *Package) HandlerFields() (fields []*Field) {
	for _, k := range p.Kinds {
		for _, m := range k.Methods {
			fields = append(fields, m.Args.Fields...)
			fields = append(fields, m.Reply.Fields...)
		}
	}
	return fields
}

// MessagesIn returns the structs that the fields contain at any depth.
func MessagesIn(fields []*Field) map[*Message]bool {
	found := make(map[*Message]bool)
	var visit func([]*Field)
	visit = func(fields []*Field) {
		for _, f := range fields {
			if m := f.Elem.Msg; m != nil && !found[m] {
				found[m] = true
				visit(m.Fields)
			}
		}
	}
	visit(fields)
	return found
}
