// SPDX-License-Identifier: MIT

// These tests check the API reference: the comments and the examples of the public packages.

package docs

import (
	"go/ast"
	"go/doc"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const rootImportPath = "github.com/troupe-go/troupe"

// notForGames has the public packages that games do not import, and their users. They need no example.
var notForGames = map[string]string{
	"wire":                        "generated code",
	"wire/troupewire":             "generated code",
	"gate/gatewire":               "generated code",
	"gate/room/roomwire":          "generated code",
	"matchmaking/matchmakingwire": "generated code",
	"hotfix/live":                 "package hotfix",
	"orm/sqldoc":                  "the SQL stores",
	"transport/transporttest":     "authors of transports",
	"gate/conversations":          "its own tests",
	"observe/otel/collectortest":  "its own tests",
	"web":                         "the build of the pages",
}

// withoutExample has the packages for games that cannot have an example, and the reason.
var withoutExample = map[string]string{
	"flow/flowtest": "Run needs a *testing.T, which an example does not have",
	"gate/gatetest": "Start needs a testing.TB, which an example does not have",
}

func TestPublicPackages(t *testing.T) {
	packages := publicPackages(t)
	for _, exceptions := range []map[string]string{notForGames, withoutExample} {
		for dir := range exceptions {
			assert.NotNil(t, packages[path.Join(rootImportPath, dir)], "%s is not a public package", dir)
		}
	}
	for importPath, pkg := range packages {
		dir := path.Join(".", strings.TrimPrefix(importPath, rootImportPath))
		t.Run(dir, func(t *testing.T) {
			require.True(t, strings.HasPrefix(pkg.Doc, "Package "+pkg.Name+" "), "write a package comment")
			checkDocLinks(t, pkg, packages)
			if notForGames[dir] != "" {
				assert.Contains(t, pkg.Synopsis(pkg.Doc), "games do not import it", "the first sentence")
				return
			}
			assert.True(t, strings.Contains(pkg.Doc, "\n\t"), "show a few lines of use in the package comment")
			if withoutExample[dir] == "" {
				checkExamples(t, dir)
			}
		})
	}
}

// publicPackages returns the packages that other modules can import, by their import paths.
func publicPackages(t *testing.T) map[string]*doc.Package {
	private := []string{"internal", "examples", "bench", "chaos", "tools"}
	fset, files := token.NewFileSet(), map[string][]*ast.File{}
	err := fs.WalkDir(os.DirFS(".."), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (hasNoPackages(name) || slices.Contains(private, d.Name())):
			return fs.SkipDir
		case !isSource(name):
			return nil
		}
		file, err := parser.ParseFile(fset, filepath.Join("..", name), nil, parser.ParseComments)
		if err == nil && file.Name.Name != "main" {
			importPath := path.Join(rootImportPath, path.Dir(name))
			files[importPath] = append(files[importPath], file)
		}
		return err
	})
	require.NoError(t, err)
	packages := map[string]*doc.Package{}
	for importPath := range files {
		packages[importPath], err = doc.NewFromFiles(fset, files[importPath], importPath)
		require.NoError(t, err)
	}
	return packages
}

var bracketedName = regexp.MustCompile(`\B\[[\w./-]*[A-Z]\w*\]`)

// checkDocLinks fails for a name in brackets that does not lead to a declaration.
func checkDocLinks(t *testing.T, pkg *doc.Package, packages map[string]*doc.Package) {
	var check func(blocks []comment.Block)
	check = func(blocks []comment.Block) {
		for _, block := range blocks {
			switch block := block.(type) {
			case *comment.List:
				for _, item := range block.Items {
					check(item.Content)
				}
			case *comment.Paragraph:
				for _, text := range block.Text {
					if plain, ok := text.(comment.Plain); ok {
						assert.Empty(t, bracketedName.FindAllString(string(plain), -1), "these are not links")
					}
					if link, ok := text.(*comment.DocLink); ok && link.Name != "" && packages[link.ImportPath] != nil {
						exists := packages[link.ImportPath].Parser().LookupSym(link.Recv, link.Name)
						assert.True(t, exists, "%s has no %s", link.ImportPath, link.Name)
					}
				}
			}
		}
	}
	check(pkg.Parser().Parse(pkg.Doc).Content)
}

// checkExamples checks that an example of the package runs, and that the reference can show each example
// with its actor types. It shows only the function of an example that uses a name from another file.
func checkExamples(t *testing.T, dir string) {
	names, err := filepath.Glob(filepath.Join("..", dir, "example*_test.go"))
	require.NoError(t, err)
	runs := false
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		require.NoError(t, err)
		for _, example := range doc.Examples(file) {
			assert.NotNil(t, example.Play, "Example%s is not a whole program", example.Name)
			runs = runs || example.Output != ""
		}
	}
	assert.True(t, runs, "add an example with an Output comment to example_test.go")
}

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}

// hasNoPackages reports whether the go command or git ignores the folder.
func hasNoPackages(folder string) bool {
	base := path.Base(folder)
	return strings.ContainsAny(base[:1], "._") || slices.Contains([]string{"testdata", "node_modules", "tmp", "bin"}, base)
}
