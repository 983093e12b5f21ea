// SPDX-License-Identifier: MIT

package docs

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
)

var citedPage = regexp.MustCompile(`\bdocs/([\w/-]+\.md)`)

// TestSourcesCitePages checks the pages that the library's comments and messages name.
func TestSourcesCitePages(t *testing.T) {
	for file, text := range library(t) {
		for _, m := range citedPage.FindAllStringSubmatch(text, -1) {
			assert.FileExists(t, m[1], "cited in %s", file)
		}
	}
}
