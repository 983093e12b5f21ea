// SPDX-License-Identifier: MIT

package content

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReloadKeepsOldTablesWhenFilesAreBad(t *testing.T) {
	dir := t.TempDir()
	c, err := Open(dir)
	require.NoError(t, err)
	before := c.Tables()
	require.NotEmpty(t, before.Shop)

	write := func(text string) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "shop.json"), []byte(text), 0o600))
	}
	write("[1, 999]")
	require.ErrorIs(t, c.Reload(), ErrContent)
	require.Same(t, before, c.Tables())

	write("[2]")
	require.NoError(t, c.Reload())
	require.Len(t, c.Tables().Shop, 1)
	require.Equal(t, "Loaf of Bread", c.Tables().Shop[0].Name)
	require.Len(t, before.Shop, 5, "tables that are in use do not change")
}

func TestCSVOverrides(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "tables"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "tables", "shop.csv"), []byte("Item;#Note\r\n6;pelt\r\n"), 0o600))
	c, err := Open(dir)
	require.NoError(t, err)
	require.Equal(t, []Item{c.Tables().Items[6]}, c.Tables().Shop)

	require.NoError(t, os.WriteFile(filepath.Join(dir, "shop.json"), []byte("[1]"), 0o600))
	require.ErrorContains(t, c.Reload(), "shop.json and shop.csv are the same table")
}
