// SPDX-License-Identifier: MIT

package flow

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

var biter = &fstest.MapFile{Data: []byte(`{"self": "beast", "root": {"id": "r", "do": "bite"}}`)}

func TestFolder(t *testing.T) {
	other := &fstest.MapFile{Data: []byte("no chart")}
	c, err := Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{
		"a.json": biter, "b.JSON": biter, "a.TRY.json": other, "a.json.bak": other, "notes.txt": other,
		".vscode/settings.json": other, "__MACOSX/a.json": other,
	}})
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b"}, c.Names())
	for _, file := range []string{"a.json.txt", "a.jsonc"} {
		_, err = Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{file: biter}})
		require.ErrorContains(t, err, file+" is not loaded: rename it to a.json")
	}
}

func TestFolderOfConfigMap(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{"..2026/quest/a.json": biter, "..2026/b.json": biter}))
	for link, to := range map[string]string{"..data": "..2026", "quest": "..data/quest", "b.json": "..data/b.json"} {
		if err := os.Symlink(filepath.FromSlash(to), filepath.Join(dir, link)); err != nil {
			t.Skip("no symbolic links:", err)
		}
	}
	c, err := Open(Config{Palettes: []Palette{palette()}, Dir: dir})
	require.NoError(t, err)
	require.Equal(t, []string{"b", "quest/a"}, c.Names())
}

// unreadable is a folder whose files can be listed, but not opened.
type unreadable struct{ fstest.MapFS }

func (unreadable) Open(string) (fs.File, error) { return nil, fs.ErrPermission }

func TestLargeFileIsNotRead(t *testing.T) {
	c, err := Open(Config{Palettes: []Palette{palette()}, Files: unreadable{fstest.MapFS{"a.json": {Data: make([]byte, MaxBytes+1)}}}})
	require.ErrorContains(t, err, "a.json has 262145 bytes")
	_, err = c.prepare(t.Context(), c.Files())
	require.ErrorIs(t, err, ErrCharts, "a version must not simply lack it")
}
