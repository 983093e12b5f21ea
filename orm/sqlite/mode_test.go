// SPDX-License-Identifier: MIT

//go:build unix

package sqlite_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/orm/sqlite"
)

// modesOf returns the modes of the files that begin with a path.
func modesOf(t *testing.T, path string) (modes []fs.FileMode) {
	files, err := filepath.Glob(path + "*")
	require.NoError(t, err)
	for _, file := range files {
		info, err := os.Stat(file)
		require.NoError(t, err)
		modes = append(modes, info.Mode())
	}
	return modes
}

func TestFilesArePrivate(t *testing.T) {
	for _, name := range []string{"game.db", "link"} {
		dir := t.TempDir()
		file := filepath.Join(dir, "game.db")
		require.NoError(t, os.Symlink(file, filepath.Join(dir, "link")))
		openKeeping := func(opts sqlite.Options) orm.Store {
			s, err := sqlite.Open(filepath.Join(dir, name), opts)
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, s.Close()) })
			return s
		}
		require.NoError(t, openKeeping(sqlite.Options{}).Migrate(t.Context(), []*orm.Table{ormtest.Table()}))
		require.Equal(t, []fs.FileMode{0o600, 0o600, 0o600}, modesOf(t, file), name)

		for _, suffix := range []string{"", "-wal", "-shm"} {
			require.NoError(t, os.Chmod(file+suffix, 0o644))
		}
		openKeeping(sqlite.Options{ReadOnly: true})
		require.Equal(t, []fs.FileMode{0o644, 0o644, 0o644}, modesOf(t, file), name)
		openKeeping(sqlite.Options{})
		require.Equal(t, []fs.FileMode{0o600, 0o600, 0o600}, modesOf(t, file), name)
	}
}
