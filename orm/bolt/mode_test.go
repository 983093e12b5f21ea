// SPDX-License-Identifier: MIT

//go:build unix

package bolt_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/orm/bolt"
)

func TestRestoredFileBecomesPrivate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "game.db")
	modeAfterOpen := func(opts bolt.Options) fs.FileMode {
		s, err := bolt.Open(file, opts)
		require.NoError(t, err)
		require.NoError(t, s.Close())
		info, err := os.Stat(file)
		require.NoError(t, err)
		return info.Mode()
	}
	require.EqualValues(t, 0o600, modeAfterOpen(bolt.Options{}))
	require.NoError(t, os.Chmod(file, 0o644))
	require.EqualValues(t, 0o644, modeAfterOpen(bolt.Options{ReadOnly: true}))
	require.EqualValues(t, 0o600, modeAfterOpen(bolt.Options{}))
}
