// SPDX-License-Identifier: MIT

package gen

import "github.com/troupe-go/troupe/cmd/troupe/internal/model"

// PackageIn is the package of a Go client.
var PackageIn = packageIn

// RunPackage is what Run does with a package that is loaded already.
func RunPackage(p *model.Package, check bool) error {
	files, err := packageFiles(p, Options{})
	if err != nil {
		return err
	}
	return finish(files, check)
}
