// SPDX-License-Identifier: MIT

package golang

import (
	"bytes"
	"fmt"
	"go/format"
	"slices"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Client returns the formatted source of a package that calls the methods of p over
// a session of package gate/client. See export.Surface.Standalone for p.
func Client(p *model.Package) ([]byte, error) {
	im := newImports(p.Types)
	var ctx, client string
	if len(p.Kinds) > 0 { // first, so that they keep their own names
		ctx, client = im.use("context", "context"), im.use(model.TroupePath+"/gate/client", "client")
	}
	tmpl, err := parseTemplates()
	if err != nil {
		return nil, err
	}
	e := &emitter{im: im, isClient: true}
	var body bytes.Buffer
	for _, k := range p.Kinds {
		if err := tmpl.ExecuteTemplate(&body, "client.go.tmpl", newKindView(e, k, ctx, client, true)); err != nil {
			return nil, fmt.Errorf("kind %s: %w", k.Name, err)
		}
		for _, m := range k.Methods {
			name := model.Lower(k.Type) + m.Name
			e.topAppend(m.Args, name, "Args")
			e.topParse(m.Reply, name, "Reply")
		}
	}
	if slices.ContainsFunc(p.Kinds, (*model.Kind).HasCommands) {
		e.carrier(ctx, client)
	}
	for _, m := range p.Messages {
		what := "is used in messages between clients and the server."
		if m.Marked {
			what = "is a message that the server pushes or a client sends. Decode it with ParseWire."
		}
		fmt.Fprintf(&body, "\n// %s %s\ntype %s struct {\n%s}\n\n", m.Name, what, m.Name, e.structBody(m))
		e.nested(m)
	}
	for _, v := range p.Views {
		writeView(&body, im, v)
	}
	for _, enum := range p.Enums {
		writeConstants(&body, enum)
	}
	var file bytes.Buffer
	fmt.Fprintf(&file, "%s\n\n// Package %s is a typed Go client of the game. It uses a session of package gate/client.\npackage %s\n\n%s\n",
		load.Header, p.Name, p.Name, im.block())
	file.Write(body.Bytes())
	file.Write(e.out.Bytes())
	formatted, err := format.Source(file.Bytes())
	if err != nil {
		return nil, fmt.Errorf("format the Go client: %w\n%s", err, file.Bytes())
	}
	return formatted, nil
}
