// SPDX-License-Identifier: MIT

// These tests compare contributing/source-map.md with the repository.

package docs

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestMapHasAllPackages(t *testing.T) {
	var packages []string
	err := fs.WalkDir(os.DirFS(".."), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && hasNoPackages(name):
			return fs.SkipDir
		case isSource(name):
			packages = append(packages, path.Dir(name))
		}
		return nil
	})
	require.NoError(t, err)
	slices.Sort(packages)
	compareMap(t, mapColumn(t, "Packages by layer", 0), slices.Compact(packages), func(entry, pkg string) bool {
		folder, isTree := strings.CutSuffix(entry, "/...")
		return pkg == folder || (isTree && strings.HasPrefix(pkg, folder+"/"))
	})
}

func TestMapHasAllRootFiles(t *testing.T) {
	files, err := fs.Glob(os.DirFS(".."), "*.go")
	require.NoError(t, err)
	files = slices.DeleteFunc(files, func(name string) bool { return !isSource(name) })
	compareMap(t, mapColumn(t, "The root package", 1), files, func(entry, file string) bool {
		matches, err := path.Match(entry, file)
		require.NoError(t, err)
		return matches
	})
}

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}

// hasNoPackages reports whether the go command or git ignores the folder.
func hasNoPackages(folder string) bool {
	base := path.Base(folder)
	return strings.ContainsAny(base[:1], "._") || slices.Contains([]string{"testdata", "node_modules", "tmp", "bin"}, base)
}

// mapColumn returns the inline code in one column of the tables under a heading of the map.
func mapColumn(t *testing.T, heading string, column int) (entries []string) {
	_, text, ok := strings.Cut(readPage(t, "contributing/source-map.md"), "\n## "+heading+"\n")
	require.True(t, ok, "contributing/source-map.md has no heading %q", heading)
	text, _, _ = strings.Cut(text, "\n#")
	for _, table := range tablesOf(text) {
		for _, row := range table.rows {
			entries = append(entries, quoted(row[column])...)
		}
	}
	return entries
}

// compareMap fails for a name that no entry covers, and for an entry that covers no name.
func compareMap(t *testing.T, entries, names []string, covers func(entry, name string) bool) {
	t.Helper()
	require.NotEmpty(t, names)
	for _, name := range names {
		listed := slices.ContainsFunc(entries, func(entry string) bool { return covers(entry, name) })
		assert.True(t, listed, "add %s to contributing/source-map.md", name)
	}
	for _, entry := range entries {
		exists := slices.ContainsFunc(names, func(name string) bool { return covers(entry, name) })
		assert.True(t, exists, "contributing/source-map.md has %s, which does not exist", entry)
	}
}
