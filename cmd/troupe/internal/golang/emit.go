// SPDX-License-Identifier: MIT

// Package golang prints the Go file of a package: references, method
// descriptions and codecs.
package golang

import (
	"bytes"
	"embed"
	"fmt"
	"go/format"
	"text/template"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

//go:embed *.go.tmpl
var templateFiles embed.FS

// parseTemplates returns the templates, which have the names of their files.
func parseTemplates() (*template.Template, error) {
	return template.ParseFS(templateFiles, "*.go.tmpl")
}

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
		e.untaggedFields(v)
		if v.Event {
			fmt.Fprintf(&e.out, "\n// LiveEvent marks the type as a room.Event.\nfunc (*%s) LiveEvent() {}\n", v.Type)
		}
	}
	writeConstantNames(&e.out, p)
	return e.file("", kinds)
}

// untaggedFields prints the method by which a server hides the untagged fields that the generator has not seen.
func (e *emitter) untaggedFields(v *model.View) {
	list := "nil"
	if len(v.Untagged) > 0 {
		list = fmt.Sprintf("%#v", v.Untagged)
	}
	fmt.Fprintf(&e.out, "\n// LiveUntagged returns the released fields of elements that are visible without a live tag.\nfunc (*%s) LiveUntagged() []string { return %s }\n", v.Type, list)
}

// kinds returns the references and method descriptions of p, and prints the codecs of parameters and results.
func (e *emitter) kinds(p *model.Package) ([]byte, error) {
	if len(p.Kinds) == 0 {
		return nil, nil
	}
	// These come first, so that they keep their own names.
	ctx, troupe := e.im.use("context", "context"), e.im.use(model.TroupePath, "troupe")
	tmpl, err := parseTemplates()
	if err != nil {
		return nil, err
	}
	var body bytes.Buffer
	for _, k := range p.Kinds {
		view := newKindView(e, k, ctx, troupe, false)
		view.IsSeparate = p.References != nil
		if err := tmpl.ExecuteTemplate(&body, "kind.go.tmpl", view); err != nil {
			return nil, fmt.Errorf("kind %s: %w", k.Name, err)
		}
		e.handlerCodecs(k)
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
