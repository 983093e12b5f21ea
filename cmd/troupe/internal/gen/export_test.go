// SPDX-License-Identifier: MIT

package gen

import (
	"io"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// PackageIn is the package of a Go client.
var PackageIn = packageIn

// RunPackage is what Run does with a package that is loaded already.
func RunPackage(p *model.Package, check bool) error {
	old, err := lock.Read(p.Dir)
	if err != nil {
		return err
	}
	files, err := serverFiles([]*unit{{pkg: p, old: old}}, Options{}, io.Discard)
	if err != nil {
		return err
	}
	return finish(files, Options{Check: check})
}

// IgnoreHistory keeps the generator from reading git.
func (o *Options) IgnoreHistory() { o.withoutHistory = true }
