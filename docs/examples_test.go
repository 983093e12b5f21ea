// SPDX-License-Identifier: MIT

package docs

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestExamplesAreWholePrograms checks that the main packages have examples, and that the reference can show
// each with its actor types. It shows only the function of an example that uses a name from another file.
func TestExamplesAreWholePrograms(t *testing.T) {
	for _, dir := range []string{".", "account", "gate", "gate/live", "history", "jobs", "leaderboard", "mq", "orm", "server", "table"} {
		t.Run(dir, func(t *testing.T) { checkExamples(t, dir) })
	}
}

func checkExamples(t *testing.T, dir string) {
	names, err := filepath.Glob(filepath.Join("..", dir, "example*_test.go"))
	require.NoError(t, err)
	var files []*ast.File
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		require.NoError(t, err)
		files = append(files, file)
	}
	examples := doc.Examples(files...)
	require.NotEmpty(t, examples)
	for _, example := range examples {
		require.NotNil(t, example.Play, "Example%s", example.Name)
	}
}
