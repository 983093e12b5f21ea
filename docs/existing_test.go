// SPDX-License-Identifier: MIT

package docs

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestExistingServerIsComplete checks that the page has all code of its program, except for the imports.
func TestExistingServerIsComplete(t *testing.T) {
	page := readPage(t, "start/existing-server.md")
	files, err := filepath.Glob("../examples/studio/small/*.go")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		if !isSource(file) || strings.HasSuffix(file, "_troupe.go") {
			continue
		}
		_, code, hasImports := strings.Cut(readPage(t, file), "\n)\n\n")
		require.True(t, hasImports, file)
		for paragraph := range strings.SplitSeq(code, "\n\n") {
			if !strings.Contains(page, paragraph) {
				t.Errorf("the page lacks this code of %s:\n%s", file, paragraph)
			}
		}
	}
}
