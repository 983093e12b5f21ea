// SPDX-License-Identifier: MIT

package load

import (
	"go/ast"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// readInBodies matches the functions whose bodies this package evaluates. Extend it with each new search of bodies.
var readInBodies = regexp.MustCompile(`troupe:|//go:|^func (init|main)\(` +
	`|\b(OnActivate|Start|PublishDurable|Work|Version|Upgrade|UpgradeFrom|TypeOption|AppendWire|ParseWire)\b` +
	`|\b(Doc|Document|Seeker|Room|Player|` + strings.Join(slices.Sorted(maps.Keys(constructors)), "|") + `)\[`)

// Outline returns the source of a file without the function bodies that the generator ignores. An edit that
// keeps the outline keeps the generated code. Without types, Outline cannot follow calls, so the next
// generation can still refuse such an edit: a helper may have lost its call of another helper that calls Start.
func Outline(fset *token.FileSet, file *ast.File, source []byte) []byte {
	if ast.IsGenerated(file) {
		return source
	}
	var outline []byte
	offset, rest := fset.File(file.Pos()).Offset, 0
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		if ok && fn.Body != nil && !readInBodies.Match(source[offset(fn.Pos()):offset(fn.End())]) {
			outline = append(outline, source[rest:offset(fn.Body.Pos())]...)
			rest = offset(fn.End())
		}
	}
	return append(outline, source[rest:]...)
}
