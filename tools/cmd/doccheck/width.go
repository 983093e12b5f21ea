// SPDX-License-Identifier: MIT

package main

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxColumns is the width of code in the site's column. tools/site/site.test.js checks that it fits.
const maxColumns = 80

// checkWidth reports the lines of the manual's code that the site would have to wrap. A line that is
// copied from one of the sources may be longer. So may a program's output, in a block without a language.
func checkWidth(b block, sources []string) (errs []error) {
	isManual := strings.HasPrefix(b.file, "docs/") || b.file == "README.md"
	isCode := !slices.Contains([]string{"", "text", "mermaid"}, b.language)
	if !isManual || !isCode {
		return nil
	}
	for i, line := range strings.Split(b.code, "\n") {
		columns := utf8.RuneCountInString(strings.ReplaceAll(line, "\t", "    "))
		hasLine := func(source string) bool { return strings.Contains(source, line) }
		if columns > maxColumns && !slices.ContainsFunc(sources, hasLine) {
			errs = append(errs, fmt.Errorf("%s:%d: %d columns of code; wrap it at %d", b.file, b.line+i, columns, maxColumns))
		}
	}
	return errs
}
