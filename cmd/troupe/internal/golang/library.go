// SPDX-License-Identifier: MIT

package golang

import (
	"bytes"
	"fmt"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// Library returns the formatted source of a package from load.Libraries.
func Library(p *model.Package) ([]byte, error) {
	e := &emitter{im: newImports(p.Types)}
	tmpl, err := parseTemplates()
	if err != nil {
		return nil, err
	}
	var body bytes.Buffer
	for _, k := range p.Kinds {
		view := newKindView(e, k, e.im.use("context", "context"), e.im.use(model.TroupePath, "troupe"), false)
		if err := tmpl.ExecuteTemplate(&body, "library.go.tmpl", view); err != nil {
			return nil, fmt.Errorf("type %s: %w", k.Type, err)
		}
		e.handlerCodecs(k)
	}
	for _, m := range p.Messages {
		e.nested(m)
	}
	return e.file("", body.Bytes())
}
